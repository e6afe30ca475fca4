/** Opens the text of `etcd-list audit --print-query` in a new editor. */
import { window, workspace } from 'vscode';
import { asSentence } from '#common/text/sentences';
import type { QueryEngine } from '#protocol/reports/audit';
import { showWarning } from '../../common/notices';
import type { LspClient } from '../../lsp/lspClient';

const ENGINES: readonly { label: string; description: string; engine: QueryEngine }[] = [
  { label: 'CloudWatch Logs Insights', description: 'EKS, the last hour', engine: 'insights' },
  {
    label: 'CloudWatch Logs Insights: totals of each minute',
    description: 'EKS, the last hour',
    engine: 'insights-totals',
  },
  { label: 'Azure Log Analytics', description: 'AKS, the last hour', engine: 'kql' },
  {
    label: 'Google Cloud Observability Analytics or BigQuery',
    description: 'GKE, the last hour',
    engine: 'bigquery',
  },
  { label: 'Athena or Trino', description: 'Logs in S3', engine: 'athena' },
  { label: 'DuckDB', description: 'Files on this machine', engine: 'duckdb' },
];

export async function openCountingQuery(lsp: Pick<LspClient, 'request'>): Promise<void> {
  const title = 'etcd LIST: Query for a large log';
  const { engine } = (await window.showQuickPick(ENGINES, { title })) ?? {};
  if (engine === undefined) return;

  const logs =
    engine === 'duckdb'
      ? await window.showOpenDialog({ title, openLabel: 'Select logs', canSelectMany: true })
      : null;
  if (logs === undefined) return;

  const files = logs?.map(({ fsPath }) => fsPath) ?? null;
  const { text, warning } = await lsp.request('etcdList/auditQuery', { engine, files });
  const language = ['duckdb', 'athena', 'bigquery'].includes(engine) ? 'sql' : 'plaintext';
  await window.showTextDocument(await workspace.openTextDocument({ content: text, language }));
  if (warning !== null) void showWarning(asSentence(warning));
}
