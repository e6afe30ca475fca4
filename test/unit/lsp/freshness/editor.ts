/** A whole language server in this process, driven as the extension drives it. */
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { onTestFinished, vi } from 'vitest';
import { ResponseError } from 'vscode-jsonrpc/node';
import type { CodeLens, Diagnostic, PublishDiagnosticsParams } from 'vscode-languageserver/node';
import { ReadQueue } from '#lsp/labelIndexes/readQueue';
import { DiagnosticsPublisher } from '#lsp/language/documents/diagnosticsPublisher';
import { OpenCluster } from '#lsp/language/cluster/openCluster';
import type { HoverText, ListQuery } from '#protocol/model';
import { query, rowsOf, startClient, type Client } from '#test/processes/lspClient';
import { waitFor } from '#test/waitFor';
import { inThisThread } from '../../support/inThisThread';

/** Returns the message of a request that fails. */
export const orRefusal = <T>(request: Promise<T>): Promise<T | string> =>
  request.catch((error: unknown) => {
    if (error instanceof ResponseError) return error.message;
    throw error;
  });

export class Editor {
  /** The texts of the open tabs, by file name. */
  readonly tabs = new Map<string, string>();
  private readonly marks = new Map<string, Diagnostic[]>();
  /** They show when the work in the background has ended, in all language servers of the test. */
  private readonly spies = {
    asked: vi.spyOn(ReadQueue.prototype, 'ask'),
    following: vi.spyOn(OpenCluster.prototype, 'readFor'),
    checked: vi.spyOn(DiagnosticsPublisher.prototype, 'changed'),
  };
  private publisher: DiagnosticsPublisher | undefined;
  private count = 0;

  private constructor(
    readonly client: Client,
    private readonly root: string,
  ) {
    client.rpc.onNotification(
      'textDocument/publishDiagnostics',
      ({ uri, diagnostics }: PublishDiagnosticsParams) => void this.marks.set(uri, diagnostics),
    );
  }

  static async start(root: string, settings: object = {}): Promise<Editor> {
    const client = await startClient({ initialize: false }, inThisThread);
    const editor = new Editor(client, root);
    await client.rpc.sendRequest('initialize', {
      processId: null,
      rootUri: pathToFileURL(root).href,
      capabilities: {},
      initializationOptions: { trusted: true, byteBudgetMiB: 64, deadlineSeconds: 30, ...settings },
    });
    await client.notify('initialized', {});
    onTestFinished(async () => {
      for (const spy of Object.values(editor.spies)) spy.mockRestore();

      // The test may have stopped it.
      await client.stop().catch(() => undefined);
    });
    return editor;
  }

  uriOf(name: string): string {
    return pathToFileURL(join(this.root, name)).href;
  }

  async open(
    name: string,
    text = readFileSync(join(this.root, name), 'utf8'),
    uri = this.uriOf(name),
  ): Promise<void> {
    this.tabs.set(name, text);
    const languageId = name.split('.').at(-1);
    const textDocument = { uri, languageId, version: ++this.count, text };
    await this.client.notify('textDocument/didOpen', { textDocument });

    // Only an answer shows that the server has the notification.
    await this.client.request('etcdList/status', null);
    this.publisher ??= this.spies.checked.mock.contexts.at(-1) as DiagnosticsPublisher | undefined;
  }

  async type(name: string, text: string): Promise<void> {
    this.tabs.set(name, text);
    await this.client.notify('textDocument/didChange', {
      textDocument: { uri: this.uriOf(name), version: ++this.count },
      contentChanges: [{ text }],
    });
  }

  /** Reports files that have changed on the disk. */
  report(...names: string[]): Promise<void> {
    const changes = names.map((name) => ({
      uri: this.uriOf(name),
      type: existsSync(join(this.root, name)) ? 2 : 3,
    }));
    return this.client.notify('workspace/didChangeWatchedFiles', { changes });
  }

  /** The panel's Run. An error of the check ends it, and an empty list is followed by its reasons. */
  run(part: Partial<ListQuery>) {
    const { client } = this;
    const [asked, listId] = [
      query({ namespace: 'shop', limit: '500', ...part }),
      `${++this.count}`,
    ];
    const run = async () => {
      const { problems } = await client.request('etcdList/check', asked);
      const error = problems.find(({ severity }) => severity === 'error');
      if (error) return error.message;

      const how = { listId, query: asked, follow: true, confirmed: true, cells: true };
      const { failure, total } = await client.request('etcdList/list', how);
      if (failure) return failure.sentence;

      const { plan } = await client.request('etcdList/etcdCost', { listId });
      return {
        rows: rowsOf(client, listId).map(({ name }) => name),
        versions: [...new Set(JSON.stringify(plan).match(/(?<![\d.]|:)1\.3\d(?!\d)/g))],
        why: total.returned === 0 ? await client.request('etcdList/checkMatches', asked) : [],
        warnings: (await client.request('etcdList/check', asked)).problems,
      };
    };

    return orRefusal(run());
  }

  /** The side bar's Refresh. */
  refresh() {
    const refresh = async () => {
      const status = await this.client.request('etcdList/probe', null);
      const stored = await this.client.request('etcdList/storedResources', null);
      if (status.state !== 'connected') return status;

      const { kubernetesVersion, notReady } = status;
      return { kubernetesVersion, notReady, stored };
    };

    return orRefusal(refresh());
  }

  checkCluster() {
    const params = { namespace: 'shop', isConfirmed: true };
    const checking = this.client.request('etcdList/checkCluster', params);
    return orRefusal(checking.then((all) => ('problems' in all ? all.problems : all)));
  }

  async checkWorkspace() {
    const result = await this.client.request('etcdList/checkWorkspace', null);
    return { ...result, problems: this.problems };
  }

  /** "Show deleted objects" of the Pods. */
  history() {
    const params = { subject: { resource: 'pods' }, limit: 20, confirmed: true };
    return orRefusal(this.client.request('etcdList/history', params));
  }

  /** "Show manifests for recovery" of the namespace. */
  recover() {
    const params = { subject: { namespace: 'shop' }, confirmed: true, showSecrets: false };
    return orRefusal(this.client.request('etcdList/recover', params));
  }

  /** Follows a link to a stored object. */
  async openNamed(resource: string, name: string) {
    const status = await this.client.request('etcdList/status', null);
    const cluster = status.state === 'connected' ? status.name : '';
    const address = { cluster, resource, namespace: 'shop', name };
    return orRefusal(this.client.request('etcdList/openNamedObject', address));
  }

  /** The Problems view, as `FILE: CODE: MESSAGE`. */
  get problems(): string[] {
    const lines = [...this.marks].flatMap(([uri, marks]) =>
      marks.map(({ code, message }) => `${basename(uri)}: ${code}: ${message as string}`),
    );
    return lines.sort();
  }

  async lenses(name: string): Promise<string[]> {
    const textDocument = { uri: this.uriOf(name) };
    const lenses = await this.client.rpc.sendRequest<CodeLens[]>('textDocument/codeLens', {
      textDocument,
    });
    return lenses.map(({ command }) => command?.title ?? '');
  }

  /** Hovers over the last place where the tab has this text. */
  async hover(name: string, text: string): Promise<string | undefined> {
    const tab = this.tabs.get(name) ?? '';
    const lines = tab.slice(0, tab.lastIndexOf(text)).split('\n');
    const hover = await this.client.rpc.sendRequest<HoverText | null>('textDocument/hover', {
      textDocument: { uri: this.uriOf(name) },
      position: { line: lines.length - 1, character: (lines.at(-1)?.length ?? 0) + 1 },
    });
    return hover?.contents.value;
  }

  /** Looks at each tab until that starts no more reads. Returns the tabs' lenses and problems. */
  async look() {
    const { asked, following } = this.spies;
    const names = [...this.tabs.keys()].filter((name) => existsSync(join(this.root, name)));
    for (;;) {
      const before = asked.mock.calls.length;
      await this.client.request('etcdList/status', null);
      await Promise.all(following.mock.results.map(({ value }) => value as Promise<void>));
      for (const queue of new Set(asked.mock.contexts as ReadQueue[])) await untilIdle(queue);
      const lenses: Record<string, string[]> = {};
      for (const name of names) lenses[name] = await this.lenses(name);

      // Skips the delay of the diagnostics.
      await this.publisher?.checkNow();
      await this.client.request('etcdList/status', null);
      const problems = this.problems.filter((each) =>
        names.some((it) => each.startsWith(`${it}:`)),
      );
      if (asked.mock.calls.length === before) return { lenses, problems };
    }
  }
}

const untilIdle = (queue: ReadQueue) => waitFor(() => queue['running'] === undefined);
