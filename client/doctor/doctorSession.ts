/** Checks a connection for the diagnosis page. */
import { commands as vscodeCommands } from 'vscode';
import { plainText } from '#common/text/escape';
import { DiagnosisAction, type DoctorReport } from '#protocol/connections/connections';
import { commands } from '#protocol/names';
import { fits } from '#protocol/messages/schema';
import type { Connections } from '../connections/connections';
import { ReportSession, type ReportTab } from '../reports/reportSession';

export class DoctorSession extends ReportSession<DoctorReport> {
  constructor(
    private readonly name: string,
    private readonly connections: Pick<Connections, 'diagnose' | 'nameOf'>,
    tab: ReportTab<DoctorReport>,
  ) {
    super(`Diagnosis: ${plainText(name)}`, tab);
  }

  refresh(): Promise<void> {
    return this.run('Checking the connection…', async ({ token, show }) => {
      show(null);
      const endpoints = await this.connections.diagnose(this.name, token);

      // The connection may have been renamed since the page opened.
      const name = this.connections.nameOf({ kind: 'etcd', id: this.name });
      show({ connection: plainText(name), endpoints });
    });
  }

  protected async act(message: unknown): Promise<void> {
    if (!fits(DiagnosisAction, message)) return;

    const node = { source: { kind: 'etcd', id: this.name } };
    await vscodeCommands.executeCommand(commands.editConnection, node);
  }
}
