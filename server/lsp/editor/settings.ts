/** The settings that the extension sends. Invalid values fall back to their defaults. */
import { nearest } from '#common/input/nearest';
import { plainMessage } from '#engine/notices/failureText';
import { DIAGNOSTICS } from '#selectors/language/rules';
import type { InitializationOptions } from '#protocol/messages/lsp';
import { checkSettings, defaultSettings, type Settings } from '#protocol/settings';

type Current = Omit<InitializationOptions, 'trusted'>;

export class ServerSettings {
  private settings: Current = { ...defaultSettings, schemaCompletion: false };

  /** `warn` is called with a sentence for each wrong value. */
  constructor(private readonly warn: (text: string) => void) {}

  /** A changed byte budget applies to new connections, all others to the next request. */
  get current(): Current {
    return this.settings;
  }

  update(value: unknown): void {
    const given = isRecord(value) ? value : {};
    const { settings, problems } = checkSettings((name) => given[name]);
    for (const problem of problems) this.warn(problem);
    if (typeof given['shell'] === 'string') process.env['ETCD_LIST_SHELL'] = given['shell'];
    this.settings = {
      ...settings,
      'diagnostics.severity': this.knownSeverities(settings['diagnostics.severity']),
      schemaCompletion: given['schemaCompletion'] === true,
      ...(given['isVersionSet'] === true && { isVersionSet: true }),
    };
  }

  private knownSeverities(
    severities: Settings['diagnostics.severity'],
  ): Settings['diagnostics.severity'] {
    const known = Object.entries(severities).filter(([code]) => {
      if (Object.hasOwn(DIAGNOSTICS, code)) return true;

      this.warn(`etcdList.diagnostics.severity: ${unknownCode(code)}.`);
      return false;
    });
    return Object.fromEntries(known);
  }
}

function unknownCode(code: string): string {
  const [suggestion] = nearest(code, Object.keys(DIAGNOSTICS), 1);
  const instead =
    suggestion === undefined ? 'remove it' : `change it to ${suggestion}, or remove it`;
  return `unknown code "${plainMessage(code)}": ${instead}. Each diagnostic shows its code after its text`;
}

/** Whether the client says that its workspace is trusted; only a plain `true` counts. */
export function isTrusted(value: unknown): boolean {
  return isRecord(value) && value['trusted'] === true;
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}
