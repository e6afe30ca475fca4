/** The terminal, the panel and MCP give one command the same advice. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { CheaperRow } from '#protocol/messages/explain';
import { runCommand } from '#test/processes/inProcess';
import { useServer } from '#test/processes/lspClient';
import { connectMcp, type McpSession } from '#test/processes/mcpClient';

interface Advice {
  /** MCP leaves out an empty list. */
  readonly cheaper?: readonly Pick<CheaperRow, 'title' | 'saves' | 'changes'>[];
}

const server = useServer();
let mcp: McpSession;
beforeAll(async () => {
  mcp = await connectMcp(['mcp']);
});
afterAll(() => mcp.client.close());

const adviceLines = ({ cheaper = [] }: Advice): string[] =>
  cheaper.map(({ title, saves, changes }) => `${title}: saves ${saves}. ${changes}`);

async function inPanel(text: string): Promise<Advice> {
  const client = await server.start();
  const uri = 'file:///a/q.etcdlist';
  const textDocument = { uri, languageId: 'etcdlist', version: 1, text };
  await client.notify('textDocument/didOpen', { textDocument });
  const opened = await client.request('etcdList/explain', { uri, version: 1, index: 0 });
  const given = { keys: '', matchRate: '', objectSize: '', clustered: false };
  const params = { ...opened!, follow: true, measure: false, given };
  return (await client.request('etcdList/explainList', params)).summary;
}

it("tells the extension who sends a query, for the panel's Run", async () => {
  const client = await server.start();
  const uri = 'file:///a/q.etcdlist';
  const text = 'kubectl get pods\nlist pods\n';
  const textDocument = { uri, languageId: 'etcdlist', version: 1, text };
  await client.notify('textDocument/didOpen', { textDocument });
  const file = await client.request('etcdList/queries', { uri });
  const clients = file?.queries.map((query) => query.client);
  expect(clients).toEqual([{ isKubectl: true, toEnd: true, asksTable: true }, undefined]);
});

it.each([
  ['kubectl get events -n shop --sort-by=.lastTimestamp', '--chunk-size=500 instead of --sort-by'],
  ['kubectl get events -n shop --field-selector type=Warning', 'here reads all of them. List'],
  ['kubectl get pods -A -l app=web', 'Use -n NAMESPACE instead of -A.'],
  ['kubectl get --raw /api/v1/namespaces/shop/events', 'As protobuf'],
  ['GET /api/v1/pods?limit=500', 'Metadata only'],
])('%s', async (command, advice) => {
  const { stdout } = await runCommand(['explain', '--verbose', '-'], { input: command });
  const printed = stdout.replaceAll(/\s+/g, ' ');
  const { json } = await mcp.call('explain', { query: command });
  const panel = await inPanel(command);
  expect(printed).toContain(advice);
  expect(JSON.stringify(panel)).toContain(advice);
  expect(JSON.stringify(json)).toContain(advice);
  expect(printed).toContain(adviceLines(panel).join(' '));
  expect((json['answers'] as Advice[]).map(adviceLines)).toEqual([adviceLines(panel)]);
});
