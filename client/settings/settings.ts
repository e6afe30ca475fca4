import { ConfigurationTarget, workspace, type LogOutputChannel } from 'vscode';
import { plainText } from '#common/text/escape';
import { settingsSection } from '#protocol/names';
import { showWarning } from '../common/notices';
import {
  checkSettings,
  type ConnectionSetting,
  type FeatureGate,
  type Settings,
} from '#protocol/settings';
import { refused } from '../common/failure';

/** The setting of the extension Kubernetes Tools. */
export const toolsSetting = 'vs-kubernetes';

const showLog = 'Show log';
/** Problems written into the log at a time. */
const MAX_LOGGED_PROBLEMS = 100;

export class SettingsReader {
  /** Problems already reported in this session. */
  private said = '';

  constructor(private readonly log: Pick<LogOutputChannel, 'warn' | 'show'>) {}

  /** Never throws. Reports an invalid value once, logs it, and uses the default. */
  read(): Settings {
    const configuration = workspace.getConfiguration(settingsSection);
    const { settings, problems } = checkSettings((name) => configuration.get(name));
    const all = problems.join('\n');
    if (all !== '' && all !== this.said) void this.report(problems);
    this.said = all;
    return settings;
  }

  /** Whether the user or the workspace gives the setting a value. */
  isSet(name: keyof Settings): boolean {
    const inspected = workspace.getConfiguration(settingsSection).inspect(name);
    return (inspected?.workspaceValue ?? inspected?.globalValue) !== undefined;
  }

  /** The file that Kubernetes Tools uses. It can start programs, so a workspace cannot name it. */
  toolsKubeconfig(): string | undefined {
    const own = workspace.getConfiguration().inspect<unknown>(toolsSetting)?.globalValue;
    const members = (own ?? {}) as Partial<Record<string, unknown>>;

    // That extension repeats its prefix inside the object. People also write the key without one.
    const path = members[`${toolsSetting}.kubeconfig`] ?? members['kubeconfig'];
    return typeof path === 'string' ? path : undefined;
  }

  addConnection(connection: ConnectionSetting): Promise<void> {
    return this.changeList('connections', (entries) => [...entries, connection]);
  }

  /** Without a name, the context gets its default label again. */
  async setContextName(context: string, name: string | undefined): Promise<void> {
    const inspected = workspace.getConfiguration(settingsSection).inspect<unknown>('contextNames');

    // The workspace's name for a context would hide one in the user's settings, so change that.
    const inWorkspace = workspace.isTrusted && hasMember(inspected?.workspaceValue, context);
    const before = (inWorkspace ? inspected?.workspaceValue : inspected?.globalValue) ?? {};
    const others = Object.entries(before).filter(([key]) => key !== context);
    const names = Object.fromEntries(
      name === undefined ? others : [...others, [context, name]],
    ) as object;
    await this.write('contextNames', names, inWorkspace);
  }

  removeContext(context: string): Promise<void> {
    return this.changeList('contexts', (entries) => entries.filter((entry) => entry !== context));
  }

  /**
   * Replaces a connection where it is written, or removes it without `next`. Other entries stay as they
   * are.
   */
  async changeConnection(name: string, next?: ConnectionSetting): Promise<void> {
    const configuration = workspace.getConfiguration(settingsSection);
    const setting = 'connections' satisfies keyof Settings;
    const inspected = configuration.inspect<unknown>(setting);
    for (const inWorkspace of [true, false]) {
      const before = inWorkspace ? inspected?.workspaceValue : inspected?.globalValue;
      if (!Array.isArray(before)) continue;

      const entries: readonly unknown[] = before;
      const at = entries.findIndex((entry) => isNamed(entry, name));
      if (at < 0) continue;

      const changed = entries.toSpliced(at, 1, ...(next === undefined ? [] : [next]));
      await this.write(setting, changed, inWorkspace);
      return;
    }

    throw refused(
      `The connection "${plainText(name)}" is not in the user or workspace settings. Change it in the settings.json of its folder.`,
    );
  }

  /** If `featureGates` names the gate, sets it there, because that takes priority. */
  async setRangeStream(on: boolean): Promise<void> {
    const configuration = workspace.getConfiguration(settingsSection);
    const named = 'featureGates' satisfies keyof Settings;
    const gates = configuration.inspect<unknown>(named);
    const inWorkspace = namesStream(gates?.workspaceValue);
    if (inWorkspace || namesStream(gates?.globalValue)) {
      const before = (inWorkspace ? gates?.workspaceValue : gates?.globalValue) as object;
      await this.write(named, { ...before, EtcdRangeStream: on }, inWorkspace);
      return;
    }

    const name = 'rangeStream' satisfies keyof Settings;
    const inspected = configuration.inspect(name);
    await this.write(name, on, inspected?.workspaceValue !== undefined);
  }

  /** Changes the workspace's list if it has one, else the user's. Keeps invalid entries. */
  private async changeList(
    name: 'connections' | 'contexts',
    change: (entries: readonly unknown[]) => unknown[],
  ): Promise<void> {
    const inspected = workspace.getConfiguration(settingsSection).inspect<unknown>(name);
    const inWorkspace = workspace.isTrusted && inspected?.workspaceValue !== undefined;
    const before = (inWorkspace ? inspected.workspaceValue : inspected?.globalValue) ?? [];
    if (!Array.isArray(before)) throw refused(`The setting etcdList.${name} must be an array.`);

    await this.write(name, change(before), inWorkspace);
  }

  private async write(name: keyof Settings, value: unknown, inWorkspace: boolean): Promise<void> {
    const target = inWorkspace ? ConfigurationTarget.Workspace : ConfigurationTarget.Global;
    try {
      await workspace.getConfiguration(settingsSection).update(name, value, target);
    } catch (error) {
      const why = error instanceof Error ? error.message : String(error);
      throw refused(
        `The settings could not be written (${plainText(why).replace(/\.$/, '')}). Fix settings.json, then try again.`,
      );
    }
  }

  private async report(problems: readonly string[]): Promise<void> {
    for (const problem of problems.slice(0, MAX_LOGGED_PROBLEMS)) this.log.warn(problem);
    const more = problems.length - MAX_LOGGED_PROBLEMS;
    if (more > 0) this.log.warn(`${more} more settings are invalid.`);
    const actions = problems.length > 1 ? [showLog] : [];
    const choice = await showWarning(summary(problems), ...actions);
    if (choice === showLog) this.log.show();
  }
}

function isNamed(entry: unknown, name: string): boolean {
  return typeof entry === 'object' && entry !== null && 'name' in entry && entry.name === name;
}

function hasMember(value: unknown, name: string): boolean {
  return typeof value === 'object' && value !== null && Object.hasOwn(value, name);
}

const namesStream = (gates: unknown): boolean =>
  hasMember(gates, 'EtcdRangeStream' satisfies FeatureGate);

/** The notification text: the first problem, and how many more there are. */
function summary(problems: readonly string[]): string {
  const [first = '', ...others] = problems;
  if (others.length === 0) return first;
  return `${first} (${others.length} more in the log.)`;
}
