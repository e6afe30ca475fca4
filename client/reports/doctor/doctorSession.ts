/** Checks a connection for the diagnosis page. */
import { commands as vscodeCommands } from 'vscode';
import { plainText } from '#common/text/escape';
import { DiagnosisAction, type DoctorReport } from '#protocol/connections/connections';
import type { SourceId } from '#protocol/connections/sources';
import { commands } from '#protocol/names';
import { fits } from '#protocol/messages/schema';
import type { Connections } from '../../connections/connections';
import { ReportSession, type ReportTab } from '../reportSession';

export class DoctorSession extends ReportSession<DoctorReport> {
  constructor(
    private readonly source: SourceId,
    private readonly connections: Pick<Connections, 'diagnose'>,
    tab: ReportTab<DoctorReport>,
  ) {
    super(`Diagnosis: ${plainText(source.id)}`, tab);
  }

  refresh(): Promise<void> {
    return this.run('Checking the connection…', async ({ token, show }) => {
      show(null);
      const endpoints = await this.connections.diagnose(this.source, token);
      show({ connection: plainText(this.source.id), endpoints });
    });
  }

  protected override canRead({ kind }: SourceId): boolean {
    return kind === 'etcd';
  }

  protected override async readOther(source: SourceId | undefined): Promise<void> {
    await vscodeCommands.executeCommand(commands.diagnoseConnection, { source });
  }

  protected async act(message: unknown): Promise<void> {
    if (!fits(DiagnosisAction, message)) return;

    await vscodeCommands.executeCommand(commands.editConnection, { source: this.source });
  }
}
