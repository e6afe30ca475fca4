/** Which run of a file's query goes to the Explain tab. */
import { expect, it, vi } from 'vitest';
import type { LastRun } from '#client/common/lastRun';
import { LastRuns } from '#client/queries/lastRuns';
import { Queries, type QueriesSetup } from '#client/queries/queries';
import type { FileRequest } from '#protocol/queries/queryFiles';
import type { QueryToExplain } from '#protocol/queries/queryToExplain';
import { connected, FakeServer, total } from '../support';
import { fileOf, request, uri } from './support';

vi.mock('vscode', () => import('#test/vscode/fake'));

async function explainedRun(over: Partial<LastRun>, asked: FileRequest = request()) {
  vi.spyOn(LastRuns.prototype, 'of').mockReturnValue({ at: 0, connection: 1, total, ...over });
  const lsp = new FakeServer({
    'etcdList/queries': () => fileOf(asked),
    'etcdList/explain': () => ({ query: asked.query }),
  });
  const explainQuery = vi.fn<(given: QueryToExplain) => void>();
  const setup = { lsp, status: { status: connected }, panel: { explainQuery } };
  await new Queries(setup as unknown as QueriesSetup).explain({ uri, version: 1, index: 0 });
  expect(explainQuery).toHaveBeenCalledOnce();
  return explainQuery.mock.calls[0]?.[0].lastRun;
}

it("passes on a query's last run on the open connection", async () => {
  const etcdCost = { lists: [] };
  expect(await explainedRun({ etcdCost })).toEqual({ connectionNumber: 1, total, etcdCost });
});

it.each<[string, Partial<LastRun>, FileRequest]>([
  ['ran on another connection', { connection: 2 }, request()],
  ['was stopped', { failure: { code: 'cancelled', sentence: 'Stopped.' } }, request()],
  ['began at a token', {}, request({}, { continueToken: 'eyJ2' })],
  ['continued another query', {}, request({ continueOf: 0 })],
])('leaves out a run that %s', async (_, run, asked) => {
  expect(await explainedRun(run, asked)).toBeUndefined();
});
