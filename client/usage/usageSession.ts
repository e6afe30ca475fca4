/** Measures an etcd or a context for the usage page, and runs the page's actions. */
import { randomUUID } from 'node:crypto';
import { commands as vscodeCommands } from 'vscode';
import type { CancellationToken } from 'vscode';
import { plainText } from '../../server/common/text/escape';
import { bytesText, counted } from '../../server/common/text/numbers';
import { commands } from '../../server/protocol/names';
import { fits } from '../../server/protocol/schema';
import { UsageAction, type RowList, type StorageUsage } from '../../server/protocol/usage';
import { confirmed } from '../common/notices';
import type { ConnectionNode, ContextNode } from '../explorer/nodes';
import type { LspClient } from '../lsp/lspClient';
import { ReportSession, type ReportTab, type ReportWork } from '../reports/reportSession';

export type UsageSource = Pick<ConnectionNode, 'kind' | 'name'> | ContextNode;

export const sourceName = (source: UsageSource): string =>
  plainText(source.kind === 'context' ? source.context : (source.name ?? 'Demo cluster'));

export interface UsageSetup {
  readonly lsp: Pick<LspClient, 'request' | 'usageProgress'>;
  /** Connects to this etcd unless it is the open one. Undefined names the demo cluster. */
  readonly ensureOpen: (name: string | undefined, token?: CancellationToken) => Promise<void>;
}

export class UsageSession extends ReportSession<StorageUsage> {
  constructor(
    private readonly source: UsageSource,
    private readonly setup: UsageSetup,
    tab: ReportTab<StorageUsage>,
  ) {
    super(`What fills etcd: ${sourceName(source)}`, tab);
  }

  refresh(): Promise<void> {
    return this.measure(false);
  }

  protected async act(message: unknown): Promise<void> {
    if (!fits(UsageAction, message)) return;
    await (message.kind === 'list' ? this.list(message.list) : this.readAll());
  }

  private measure(isExact: boolean): Promise<void> {
    return this.run('Measuring…', async (page) => {
      const usage = await this.read(isExact, page);
      if (!page.token.isCancellationRequested) page.show(usage);
    });
  }

  private async read(
    isExact: boolean,
    { token, progress }: ReportWork<StorageUsage>,
  ): Promise<StorageUsage> {
    const { source } = this;
    const { lsp, ensureOpen } = this.setup;
    if (source.kind === 'context') {
      return lsp.request('etcdList/contextUsage', { context: source.context }, token);
    }
    await ensureOpen(source.name, token);
    const runId = randomUUID();
    const listening = lsp.usageProgress.on(({ runId: id, resource, keys }) => {
      if (id !== runId) return;
      const read = keys === 0 ? '' : `, ${counted(keys, 'object')} so far`;
      progress(`Measuring ${plainText(resource)}${read}…`);
    });
    try {
      return await lsp.request('etcdList/usage', { runId, isExact }, token);
    } finally {
      listening.dispose();
    }
  }

  private async readAll(): Promise<void> {
    if (this.report === null) return;
    const { keys, bytes: size = 0 } = this.report.total;
    const question = `Read all values of ${sourceName(this.source)}? etcd will send ${counted(keys, 'object')}, about ${bytesText(size)}.`;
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
      this.showFailure(error);
    }
  }
}
