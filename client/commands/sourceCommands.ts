/** The commands that open, change or measure a source. */
import { commands as vscodeCommands, Uri, window } from 'vscode';
import { plainText } from '#common/text/escape';
import { FailureError } from '#protocol/messages/errors';
import { commands, views } from '#protocol/names';
import { withAddress, type SourceId } from '#protocol/connections/sources';
import type { ConnectionStatus } from '#protocol/connections/status';
import { LISTS_SECRETS } from '#protocol/reports/usage';
import { askChoice, askText, confirmed } from '../common/notices';
import { DEMO, sourceIn } from '../connections/knownSource';
import { scopeOfRow } from '../explorer/nodes';
import { refused } from '../common/failure';
import { chooseConnection, chooseKubeconfig, chooseSource } from '../connections/choices';
import type { Services } from './services';

type Kind = SourceId['kind'];

export class SourceCommands {
  constructor(private readonly services: Services) {}

  /** An argument is a row of the view, or anything, since keybindings hand them over too. */
  handlers() {
    const { connections } = this.services;
    return {
      [commands.connect]: () => this.connect(),
      [commands.connectTo]: async (row: unknown) => {
        const source = sourceIn(row);
        if (!source) await this.connect();

        // A second click must not restart a login.
        else if (!connections.isInUse(source)) await connections.ensureOpen(source);
      },
      [commands.enterPassword]: () => this.enterPassword(),
      [commands.connectDemo]: () => settled(connections.open(DEMO.source)),
      [commands.addConnection]: () => settled(connections.add()),
      [commands.importConnection]: () => settled(connections.import()),
      [commands.openSnapshot]: (file: unknown) => this.openSnapshot(file),
      [commands.openKubeconfig]: () => this.openKubeconfig(),
      [commands.removeKubeconfig]: (row: unknown) => this.removeKubeconfig(row),
      [commands.editConnection]: async (row: unknown) => {
        const source = await this.choose(row, 'Edit connection', ['etcd', 'snapshot']);
        if (source) await connections.edit(source);
      },
      [commands.renameConnection]: async (row: unknown) => {
        const source = await this.choose(row, 'Rename connection', ['etcd', 'context']);
        if (source) await connections.rename(source);
      },
      [commands.removeConnection]: (row: unknown) => this.remove(row),
      [commands.diagnoseConnection]: async (row: unknown) => {
        connections.requireTrust();
        const source = await this.choose(row, 'Diagnose connection', ['etcd']);
        if (source) await this.services.diagnoses.show(withAddress(source, connections.all()));
      },
      [commands.showOverview]: (row: unknown) => this.showOverview(row),
      [commands.showUsage]: (row: unknown) => this.showUsage(row),
      [commands.showNamespaceUsage]: (row: unknown) => this.showNamespaceUsage(row),
      [commands.listContext]: (row: unknown) => this.listContext(row),
      [commands.analyzeContext]: (row: unknown) => this.analyzeContext(row),
      [commands.removeContext]: (row: unknown) => this.unpinContext(row),
    };
  }

  private async connect(): Promise<void> {
    const { connections } = this.services;
    const hasOpenedFiles = connections.contexts.opened().length > 0;
    const choice = await chooseConnection(connections.findSources(), hasOpenedFiles);
    if (choice !== undefined) await settled(connections.open(choice));
  }

  /** Connects to the open etcd again, which asks for a password that etcd no longer accepts. */
  private async enterPassword(): Promise<void> {
    const { status } = this.services.status;
    if (status.state !== 'connected' || status.source.kind !== 'etcd') {
      throw refused('That connection was closed. Connect to it again to enter its password.');
    }

    await settled(this.services.connections.open(status.source));
  }

  private async openSnapshot(given: unknown): Promise<void> {
    this.services.connections.requireTrust();

    // On Linux and Windows, a dialog picks either files or folders.
    const title = 'Open etcd snapshot, or member/snap/db of a data directory';
    const options = { title, openLabel: 'Open snapshot' };
    const [file] = given instanceof Uri ? [given] : ((await window.showOpenDialog(options)) ?? []);
    if (file === undefined) return;
    if (file.scheme !== 'file') throw refused('Save the snapshot to a disk, then open that file.');

    await settled(this.services.connections.open({ kind: 'snapshot', id: file.fsPath }));
    await vscodeCommands.executeCommand(`${views.connections}.focus`);
  }

  /** Takes no argument: only the user's own choice in the dialog adds a file. */
  private async openKubeconfig(): Promise<void> {
    const { connections } = this.services;
    connections.requireTrust();
    const title = 'Open a kubeconfig that you trust: it can start programs';
    const [file] = (await window.showOpenDialog({ title, openLabel: 'Open kubeconfig' })) ?? [];
    if (file === undefined) return;

    if (file.scheme !== 'file') {
      throw refused('Save the kubeconfig to a disk, then open that file.');
    }

    const all = await connections.contexts.addFile(file.fsPath);
    const source = all.length === 1 ? all[0]?.source : await chooseSource('Connect', all);
    if (source) await settled(connections.open(source));
  }

  private async removeKubeconfig(row: unknown): Promise<void> {
    const { connections } = this.services;
    connections.requireTrust();
    const opened = connections.contexts.opened();
    const path = sourceIn(row)?.kubeconfig ?? (await chooseKubeconfig(opened));
    if (path === undefined) return;

    // The only file that the view shows without the user opening it is that of Kubernetes Tools.
    if (!opened.includes(path)) {
      throw refused(
        'Kubernetes Tools names this file. Remove it from vs-kubernetes.kubeconfig in your settings.',
      );
    }

    const question = `Remove the contexts of ${plainText(path)} from the view? The file is not deleted.`;
    if (await confirmed(question, 'Remove')) await connections.removeKubeconfig(path);
  }

  private async remove(row: unknown): Promise<void> {
    const source = await this.choose(row, 'Remove connection', ['etcd', 'snapshot']);
    if (source === undefined) return;

    const { connections } = this.services;
    const name = plainText(connections.nameOf(source));
    const question =
      source.kind === 'snapshot'
        ? `Remove "${name}" from the view? The file is not deleted.`
        : `Remove the connection "${name}" from the settings?`;
    const saved = connections.savedSecrets(source);
    if (saved.length === 0) {
      if (await confirmed(question, 'Remove')) await connections.remove(source);
      return;
    }

    const secrets = saved.join(' and ');
    const withSecrets = `Remove and delete ${secrets}`;
    const note = `Another workspace may use its saved ${secrets} too.`;
    const choice = await askChoice(`${question} ${note}`, withSecrets, 'Remove only');
    if (choice !== undefined) await connections.remove(source, choice === withSecrets ? saved : []);
  }

  private async showOverview(row: unknown): Promise<void> {
    const source = await this.openToRead(row, 'Show overview');
    if (source) await this.services.overviews.show(source);
  }

  private async showUsage(row: unknown): Promise<void> {
    const source = await this.openToRead(row, 'Show what fills etcd');
    const scope = scopeOfRow(row, this.services.status.status);
    if (source) await this.services.usage.show(scope ? { ...source, scope } : source);
  }

  private async showNamespaceUsage(row: unknown): Promise<void> {
    const title = 'Show what fills a namespace';
    const source = await this.openToRead(row, title);
    if (!source) return;

    const { status } = this.services.status;
    const typed =
      scopeOfRow(row, status)?.namespace ??
      (await askText({
        title: `etcd LIST: ${title}`,
        prompt: `Namespace to measure. This ${LISTS_SECRETS}.`,
        value: (status.state === 'connected' && status.defaultNamespace) || '',
      }));
    const namespace = typed?.trim();
    if (!namespace) return;

    await this.services.usage.show({ ...source, scope: { resource: '', namespace } });
  }

  /** The source for a page: that of the row, the open one, or else the one that the user picks. */
  private async openToRead(row: unknown, title: string): Promise<SourceId | undefined> {
    const { connections } = this.services;
    const { status } = this.services.status;
    const all = () => connections.findSources().then((sources) => [...sources, DEMO]);
    const source =
      sourceIn(row) ??
      (status.state === 'connected' ? status.source : await chooseSource(title, all()));
    if (!source) return undefined;

    return (await connections.ensureOpen(source)).source ?? undefined;
  }

  private async listContext(row: unknown): Promise<void> {
    const { connections, panel, explorer } = this.services;
    const source = await this.chooseContext(row, 'Open kubeconfig context');
    if (source === undefined) return;

    await connections.ensureOpen(source);
    const { resource } = (row ?? {}) as { readonly resource?: unknown };
    if (typeof resource === 'string') await explorer.list({ resource, namespace: '' });
    else panel.show();
  }

  private async analyzeContext(row: unknown): Promise<void> {
    const source = await this.chooseContext(row, 'Analyze metrics of context');
    if (source) await this.services.metrics.readContext(source);
  }

  private async unpinContext(row: unknown): Promise<void> {
    const { connections, settings } = this.services;
    const pinned = connections.all().filter(({ source }) => connections.contexts.isPinned(source));
    const source = sourceIn(row) ?? (await chooseSource('Unpin context', pinned));
    if (source?.kind === 'context') await settings.removeContext(source.id);
  }

  private async chooseContext(row: unknown, title: string): Promise<SourceId | undefined> {
    const { connections } = this.services;
    const { contexts } = connections;
    connections.requireTrust();
    await contexts.find();

    // An empty result may be from an earlier session. Reading again also finds the reason.
    if (contexts.all().length === 0) await contexts.find(true);
    if (contexts.all().length > 0 || sourceIn(row)) return this.choose(row, title, ['context']);

    const advice =
      'Check ~/.kube/config, or KUBECONFIG as VS Code sees it. For another file, choose "Open kubeconfig…".';
    throw refused(
      ['Found no kubeconfig contexts.', contexts.problem, advice].filter(Boolean).join(' '),
    );
  }

  /** The source of the row, or else the one that the user picks. */
  private async choose(
    row: unknown,
    title: string,
    kinds: readonly Kind[],
  ): Promise<SourceId | undefined> {
    const { connections } = this.services;
    const given = sourceIn(row);
    if (given && kinds.includes(given.kind)) return given;

    const all = kinds.includes('context') ? await connections.findSources() : connections.sources();
    const sources = all.filter(({ source }) => kinds.includes(source.kind));
    if (!given && sources.length > 0) return chooseSource(title, sources);

    throw refused(`"${title}" needs ${kinds.map((kind) => KIND_NAMES[kind]).join(' or ')}.`);
  }
}

const KIND_NAMES: Readonly<Record<Kind, string>> = {
  etcd: 'a saved etcd connection',
  demo: 'the demo cluster',
  snapshot: 'an opened snapshot',
  context: 'a kubeconfig context',
};

/** Waits for a connection to open. Throws if it failed, so that the command shows a notification. */
async function settled(opening: Promise<ConnectionStatus>): Promise<void> {
  const status = await opening;
  if (status.state === 'disconnected' && status.failure) throw new FailureError(status.failure);
}
