/** Measures an etcd or a context for the usage page, and runs the page's actions. */
import { randomUUID } from 'node:crypto';
import { CancellationTokenSource, commands as vscodeCommands } from 'vscode';
import type { CancellationToken } from 'vscode';
import { bytes, counted } from '../../server/protocol/format';
import { commands, settingIn } from '../../server/protocol/names';
import { plainText } from '../../server/protocol/plainText';
import { fits } from '../../server/protocol/schema';
import {
  UsageAction,
  type RowList,
  type StorageUsage,
  type UsageMessage,
  type UsageStatus,
} from '../../server/protocol/usage';
import { confirmed, openSetting } from '../common/notices';
import type { ConnectionNode, ContextNode } from '../explorer/nodes';
import { failureOf } from '../lsp/failure';
import type { LspClient } from '../lsp/lspClient';

export type UsageSource = Pick<ConnectionNode, 'kind' | 'name'> | ContextNode;

export const sourceName = (source: UsageSource): string =>
  plainText(source.kind === 'context' ? source.context : (source.name ?? 'Demo cluster'));

export interface UsageSetup {
  readonly lsp: Pick<LspClient, 'request' | 'usageProgress'>;
  /** Connects to this etcd unless it is the open one. Undefined names the demo cluster. */
  readonly ensureOpen: (name: string | undefined, token?: CancellationToken) => Promise<void>;
}

export class UsageSession {
  private usage: StorageUsage | null = null;
  private status: UsageStatus = { kind: 'status', state: 'idle', text: '' };
  private running: CancellationTokenSource | undefined;
  private isDisposed = false;

  constructor(
    private readonly source: UsageSource,
    private readonly setup: UsageSetup,
    private readonly post: (message: UsageMessage) => void,
  ) {}

  /** Handles a message of the page. Failures appear on the page. */
  async receive(action: unknown): Promise<void> {
    if (!fits(UsageAction, action)) return;
    if (action.kind === 'list') return this.list(action.list);
    switch (action.command) {
      case 'ready':
        this.postReport();
        this.post(this.status);
        return;
      case 'refresh':
        return this.measure();
      case 'readAll':
        return this.readAll();
      case 'cancel':
        if (this.running !== undefined) this.setStatus('idle', 'Cancelled.');
        this.stop();
        return;
      case 'openSetting':
        return openSetting(settingIn(this.status.text));
    }
  }

  async measure(isExact = false): Promise<void> {
    if (this.running !== undefined || this.isDisposed) return;
    const running = (this.running = new CancellationTokenSource());
    const { token } = running;
    this.setStatus('running', 'Measuring…');
    try {
      const usage = await this.read(isExact, token);
      if (token.isCancellationRequested) return;
      this.usage = usage;
      this.postReport();
      this.setStatus('idle', '');
    } catch (error) {
      if (!token.isCancellationRequested) this.setStatus('failed', failureOf(error).sentence);
    } finally {
      if (this.running === running) this.running = undefined;
      running.dispose();
    }
  }

  dispose(): void {
    this.isDisposed = true;
    this.stop();
  }

  private stop(): void {
    this.running?.cancel();
    this.running = undefined;
  }

  private async read(isExact: boolean, token: CancellationToken): Promise<StorageUsage> {
    const { source } = this;
    const { lsp, ensureOpen } = this.setup;
    if (source.kind === 'context') {
      return lsp.request('etcdList/contextUsage', { context: source.context }, token);
    }
    await ensureOpen(source.name, token);
    const runId = randomUUID();
    const progress = lsp.usageProgress.on(({ runId: id, resource, keys }) => {
      if (id !== runId || token.isCancellationRequested) return;
      const read = keys === 0 ? '' : `, ${counted(keys, 'object')} so far`;
      this.setStatus('running', `Measuring ${plainText(resource)}${read}…`);
    });
    try {
      return await lsp.request('etcdList/usage', { runId, isExact }, token);
    } finally {
      progress.dispose();
    }
  }

  private async readAll(): Promise<void> {
    if (this.usage === null) return;
    const { keys, bytes: size = 0 } = this.usage.total;
    const question = `Read all values of ${sourceName(this.source)}? etcd will send ${counted(keys, 'object')}, about ${bytes(size)}.`;
    if (await confirmed(question, 'Read all')) await this.measure(true);
  }

  private async list(list: RowList): Promise<void> {
    const { source } = this;
    if (source.kind === 'context') {
      await vscodeCommands.executeCommand(commands.listContext, { ...source, ...list });
      return;
    }
    try {
      // The user may have switched to another etcd since the report.
      await this.setup.ensureOpen(source.name);
      const objects = { ...list, labelSelector: '', fieldSelector: '' };
      await vscodeCommands.executeCommand(commands.listSelected, objects);
    } catch (error) {
      this.setStatus('failed', failureOf(error).sentence);
    }
  }

  private postReport(): void {
    this.post({ kind: 'report', source: sourceName(this.source), usage: this.usage });
  }

  private setStatus(state: UsageStatus['state'], text: string): void {
    this.status = { kind: 'status', state, text };
    if (!this.isDisposed) this.post(this.status);
  }
}
