/** The pages "Audit log", one for each choice of logs. */
import { Uri, window } from 'vscode';
import type { AuditPageReport } from '#protocol/reports/auditPage';
import { refused } from '../../common/failure';
import { ResultDocuments, type ResultKind } from '../../results/resultDocuments';
import { ReportPages } from '../reportPages';
import { openCountingQuery } from './countingQuery';
import { AuditSession, type AuditSetup, type Logs } from './auditSession';

const requestPages: ResultKind = {
  scheme: 'etcd-list-audit-requests',
  title: 'requests.log',
  gone: 'These requests are from an earlier session. Show them again.\n',
  takesFocus: true,
};

export class AuditPages extends ReportPages<Logs, AuditPageReport> {
  constructor(
    private readonly setup: Omit<AuditSetup, 'texts'>,
    private readonly texts = new ResultDocuments(requestPages),
  ) {
    super(
      setup.extension,
      'audit',
      (logs, tab) => new AuditSession(logs, { ...setup, texts }, tab),
    );
  }

  override dispose(): void {
    super.dispose();
    this.texts.dispose();
  }

  /** The Explorer passes the clicked file, and all that are selected. */
  async analyze(clicked: unknown, selected: unknown): Promise<void> {
    const given = (Array.isArray(selected) ? selected : []).filter((each) => each instanceof Uri);
    if (given.length === 0 && clicked instanceof Uri) given.push(clicked);
    const uris = given.length > 0 ? given : await chooseLogs(this.setup);
    if (uris === null) return this.show(null);

    if (uris.some(({ scheme }) => scheme !== 'file')) {
      throw refused('Save the log to a disk, then analyze that file.');
    }

    if (uris.length > 0) await this.show(uris.map(({ fsPath }) => fsPath).sort());
  }
}

/** Asks which audit logs to analyze. Null for the sample log; empty if the user cancels or wants a counting query. */
async function chooseLogs({ lsp }: Pick<AuditSetup, 'lsp'>): Promise<readonly Uri[] | null> {
  const title = 'etcd LIST: Analyze audit log';

  // One dialog cannot offer both files and folders on Windows and Linux.
  const browse = (isFolder: boolean) => async (): Promise<Uri[]> =>
    (await window.showOpenDialog({
      title,
      openLabel: 'Analyze',
      canSelectMany: true,
      canSelectFiles: !isFolder,
      canSelectFolders: isFolder,
    })) ?? [];
  const active = window.activeTextEditor?.document.uri;
  const choices: { label: string; detail?: string; ask: () => Promise<Uri[] | null> }[] = [
    { label: '$(files) Files…', detail: 'Logs, exports or archives', ask: browse(false) },
    { label: '$(folder-opened) Folder…', ask: browse(true) },
    { label: '$(beaker) Sample log of the demo cluster', ask: () => Promise.resolve(null) },
    {
      label: '$(database) Query for a large log…',
      detail: 'Let CloudWatch, Log Analytics, Athena or DuckDB count it, then analyze the result',
      ask: () => openCountingQuery(lsp).then(() => []),
    },
  ];
  if (active?.scheme === 'file') {
    const name = active.path.replace(/.*\//, '').replaceAll('$(', '$ (');
    const ask = (): Promise<Uri[]> => Promise.resolve([active]);
    choices.unshift({ label: `$(file) ${name}`, detail: 'The file of the active editor', ask });
  }

  const picked = await window.showQuickPick(choices, { title });
  return picked === undefined ? [] : picked.ask();
}
