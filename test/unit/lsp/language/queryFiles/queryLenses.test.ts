import { expect, it } from 'vitest';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { LastRuns } from '#client/queries/lastRuns';
import { fileRequestOf } from '#lsp/queries/fileRequest';
import { fileQueries } from '#lsp/language/queryFiles/fileQueries';
import { MAX_QUERIES_WITH_LENSES, queryLenses } from '#lsp/language/queryFiles/queryLenses';
import { query } from '../../../client/support';
import { inProcessWorker } from '../support';

function document(text: string, name = 'q.etcdlist') {
  const languageId = name.endsWith('yaml') ? 'yaml' : 'etcdlist';
  return TextDocument.create(`file:///a/${name}`, languageId, 7, text);
}

const text = `### Pods
# @name first
list pods -n web -l app=nginx --limit=100

###
GET /api/v1/pods?limit=10&continue={{first.continue}}
###
kubectl get pods -A
###
list /registry/pods/
###
GET /api/v1/pods?labelSelector=a%3D%3D%3Db
`;

async function titlesByLine(text: string, name?: string): Promise<Map<number, string[]>> {
  const lenses = await queryLenses(inProcessWorker().worker, document(text, name));
  const byLine = new Map<number, string[]>();
  for (const { range, command } of lenses) {
    const { line } = range.start;
    byLine.set(line, [...(byLine.get(line) ?? []), command!.title]);
  }
  return byLine;
}

it('shows Run and Explain above each valid query, with its position as the argument', async () => {
  const actions = ['Run', 'Explain'];
  expect([...(await titlesByLine(text))]).toEqual(
    [2, 5, 7, 9].map((line) => [line, line === 2 ? ['Run all', ...actions] : actions]),
  );
  const [all, lens] = await queryLenses(inProcessWorker().worker, document(text));
  expect(all?.command).toMatchObject({
    command: 'etcdList.runAllQueries',
    arguments: lens?.command?.arguments,
  });
  expect(lens).toEqual({
    range: { start: { line: 2, character: 0 }, end: { line: 2, character: 4 } },
    command: {
      title: 'Run',
      command: 'etcdList.runQuery',
      arguments: [{ uri: 'file:///a/q.etcdlist', version: 7, index: 0 }],
    },
  });
});

it('shows Run all only above the first of several queries, even if that has an error', async () => {
  expect([...(await titlesByLine('set -e\nlist pods'))]).toEqual([[1, ['Run', 'Explain']]]);
  expect((await titlesByLine('set -e\nkubectl get all\nlist pods')).get(1)).toEqual(['Run all']);
});

it('tells the extension why a line cannot run, and whether a run stops there', async () => {
  const found = await fileQueries(inProcessWorker().worker, document('kubens shop'));
  expect(found?.queries).toMatchObject([{ request: null, changesTarget: true }]);
  expect(found?.queries[0]?.problem).toContain('changes the cluster or namespace');
});

it('tells the extension that a run stops below a list with a switch', async () => {
  const text = 'kubectl get ns | fzf | xargs kubens\nlist pods';
  const found = await fileQueries(inProcessWorker().worker, document(text));
  expect(found?.queries[0]).not.toHaveProperty('stopReason');
  expect(found?.queries[1]?.stopReason).toMatch(/^Line 1 changes the cluster/);
});

it('shows lenses only for valid queries in query files', async () => {
  expect((await titlesByLine('kind: Pod\n', 'a.yaml')).size).toBe(0);
  const yaml = 'resource: pods\nlimit: 5\n---\nresource: nodes\n';
  expect([...(await titlesByLine(yaml, 'q.etcdlist.yaml')).keys()]).toEqual([0, 3]);
  expect((await titlesByLine('list\n###\nlist pods -l "\n')).size).toBe(0);
});

it('limits the number of queries with lenses', async () => {
  const many = 'list pods\n###\n'.repeat(MAX_QUERIES_WITH_LENSES + 5);
  const titles = await titlesByLine(many);
  expect(titles.size).toBe(MAX_QUERIES_WITH_LENSES + 1);
  expect(titles.get(2 * MAX_QUERIES_WITH_LENSES)).toEqual([
    'Only the first 500 queries have actions above them. Run others from the context menu',
  ]);
  expect((await titlesByLine('list pods\n###\n'.repeat(MAX_QUERIES_WITH_LENSES))).size).toBe(
    MAX_QUERIES_WITH_LENSES,
  );
});

it('returns the queries in the form that the extension host runs', async () => {
  const file = await fileQueries(inProcessWorker().worker, document(text));
  expect(file?.version).toBe(7);
  expect(file?.queries.map(({ name }) => name)).toEqual(['first', '', '', '', '']);
  const [first, second, third, fourth, fifth] = file!.queries;
  expect(first).toMatchObject({
    range: { start: { line: 0, character: 0 } },
    anchor: { start: { line: 2, character: 0 } },
    request: { continueOf: null, follow: false },
  });
  expect(first?.request?.query).toEqual({ ...query, namespace: 'web' });
  expect(second?.request).toMatchObject({ continueOf: 0, query: { continueToken: '' } });
  expect(third?.request).toMatchObject({ follow: true, query: { limit: '500' } });
  expect(fourth?.request?.query).toMatchObject({ resource: '/registry/pods/', limit: '' });
  expect(fifth?.request).toBeNull();
});

it('labels a query by its name, its title, or its masked request', async () => {
  const labels = async (written: string, name?: string) =>
    (await fileQueries(inProcessWorker().worker, document(written, name)))?.queries.map(
      ({ label }) => label,
    );
  const pasted = '### A\n# @name a\nlist pods\n### B\nlist pods\nkubectl get pods --token=hunter2';
  expect(await labels(pasted)).toEqual([
    'a',
    'B',
    expect.stringMatching(/^kubectl get pods --token=(?!hunter2)/),
  ]);
  expect(await labels('limit: 5\nresource: pods', 'q.etcdlist.yaml')).toEqual(['pods limit 5']);
});

it('returns null for a document that changed meanwhile', async () => {
  const changing = document(text);
  const asked = fileQueries(inProcessWorker().worker, changing);
  TextDocument.update(changing, [{ text: 'list pods' }], 8);
  expect(await asked).toBeNull();
});

it('treats a negative limit as none, and keeps a literal token', () => {
  const request = fileRequestOf({
    ...query,
    limit: '-5',
    continue: { kind: 'token', token: 'eyJ2' },
    paging: 'one',
    named: false,
    watch: true,
  });
  const want = { ...query, limit: '', continueToken: 'eyJ2' };
  expect(request).toEqual({ query: want, continueOf: null, follow: false });
});

it.each([
  ['kubectl get wd -n shop', true],
  ['kubectl get widgets', true],
  ['kubectl get widget', false],
  ['list widgets.example.com -n shop', false],
  ['GET /apis/example.com/v1/widgets', true],
])('keeps the last run of %j once its CRD is known (namespaced: %s)', async (line, namespaced) => {
  const { worker } = inProcessWorker();
  const file = document(`${line}\n###\nkubectl get gadgets -n shop\n`);
  const read = async () => ({ ...(await fileQueries(worker, file))!, uri: file.uri });
  const runs = new LastRuns();
  const run = { at: 1, connection: 1 };
  const before = await read();
  runs.put({ file: before, index: 0 }, run);

  const widgets = { group: 'example.com', plural: 'widgets', otherNames: ['widget', 'wd'] };
  worker.setCustomResources([{ ...widgets, namespaced, selectablePaths: [] }]);
  const after = await read();
  expect(after.queries[0]?.request).not.toEqual(before.queries[0]?.request);
  expect([0, 1].map((index) => runs.of({ file: after, index }))).toEqual([run, undefined]);
});
