/** Checks a connection for the diagnosis page. */
import { commands as vscodeCommands } from 'vscode';
import { plainText } from '#common/text/escape';
import { DiagnosisAction, type DoctorReport } from '#protocol/connections/connections';
import type { SourceId } from '#protocol/connections/sources';
import { commands } from '#protocol/names';
import { fits } from '#protocol/messages/schema';
import type { Connections } from '../connections/connections';
import { ReportSession, type ReportTab } from '../reports/reportSession';

const titleOf = (name: string): string => `Diagnosis: ${plainText(name)}`;

export class DoctorSession extends ReportSession<DoctorReport> {
  constructor(
    private readonly source: SourceId,
    private readonly connections: Pick<Connections, 'diagnose' | 'nameOf'>,
    tab: ReportTab<DoctorReport>,
  ) {
    super(titleOf(connections.nameOf(source)), tab);
  }

  refresh(): Promise<void> {
    return this.run('Checking the connection…', async ({ token, show }) => {
      show(null);
      const endpoints = await this.connections.diagnose(this.source, token);

      // The connection may have been renamed since the page opened.
      const name = this.connections.nameOf(this.source);
      this.title = titleOf(name);
      show({ connection: plainText(name), endpoints });
    });
  }

  protected async act(message: unknown): Promise<void> {
    if (!fits(DiagnosisAction, message)) return;

    await vscodeCommands.executeCommand(commands.editConnection, { source: this.source });
  }
}
