/** Measures a source for the usage page, and runs the page's actions. */
import { randomUUID } from 'node:crypto';
import { commands as vscodeCommands } from 'vscode';
import { plainText } from '../../server/common/text/escape';
import { bytesText, counted } from '../../server/common/text/numbers';
import { commands } from '../../server/protocol/names';
import { fits } from '../../server/protocol/schema';
import type { SourceId } from '../../server/protocol/sources';
import { UsageAction, type RowList, type StorageUsage } from '../../server/protocol/usage';
import { confirmed } from '../common/notices';
import type { Connections } from '../connections/connections';
import type { LspClient } from '../lsp/lspClient';
import { ReportSession, type ReportTab, type ReportWork } from '../reports/reportSession';

export interface UsageSetup {
  readonly lsp: Pick<LspClient, 'request' | 'usageProgress'>;
  readonly connections: Pick<Connections, 'ensureOpen' | 'nameOf'>;
}

export class UsageSession extends ReportSession<StorageUsage> {
  constructor(
    private readonly source: SourceId,
    private readonly setup: UsageSetup,
    tab: ReportTab<StorageUsage>,
  ) {
    super(`What fills etcd: ${plainText(setup.connections.nameOf(source))}`, tab);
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
    const { lsp, connections } = this.setup;
    await connections.ensureOpen(this.source, token);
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
    const name = plainText(this.setup.connections.nameOf(this.source));
    const question = `Read all values of ${name}? That is ${counted(keys, 'object')}, about ${bytesText(size)}.`;
    if (await confirmed(question, 'Read all')) await this.measure(true);
  }

  private async list(list: RowList): Promise<void> {
    try {
      // The user may have switched to another source since the report.
      await this.setup.connections.ensureOpen(this.source);
      const objects = { ...list, labelSelector: '', fieldSelector: '' };
      await vscodeCommands.executeCommand(commands.listSelected, objects);
    } catch (error) {
      this.showFailure(error);
    }
  }
}
