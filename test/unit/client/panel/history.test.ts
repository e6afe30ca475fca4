import { describe, expect, it } from 'vitest';
import { bounded, History, maxRuns, maxSize } from '#client/panel/history';
import { maxRequests } from '#protocol/messages/keptRequests';
import type { HistoryEntry, RequestEntry } from '#protocol/model';
import { FakeMemory, query, total } from '../support';

const request = (n: number): RequestEntry => ({
  n,
  operation: 'list',
  endpoint: 'a:1',
  serializable: false,
  startKey: `/registry/pods/${'x'.repeat(100)}`,
  endKey: null,
  limit: 100,
  revision: '7',
  keys: 100,
  matched: 1,
  bytes: 1,
  durationMs: 1,
});

const entry = (at: number, requests = 1): HistoryEntry => ({
  at,
  connection: 'prod',
  query,
  requests: Array.from({ length: requests }, (_, index) => request(index + 1)),
  total,
});

describe('History', () => {
  it('keeps the last runs, newest first', async () => {
    const history = new History(new FakeMemory());
    for (let at = 0; at < maxRuns + 5; at += 1) await history.add(entry(at));
    const times = history.entries().map(({ at }) => at);
    expect(times).toHaveLength(maxRuns);
    expect([times[0], times.at(-1)]).toEqual([maxRuns + 4, 5]);
  });

  it.each([
    { query: { ...query, continueToken: 'second' } },
    { query: { ...query, continueToken: 'first', resourceVersionMatch: 'Exact' as const } },
    { follow: true },
    { source: { kind: 'context' as const, id: 'prod', kubeconfig: '/shop.yaml' } },
  ])('keeps a run that differs in %j when another is removed', async (change) => {
    const history = new History(new FakeMemory());
    const removed = { ...entry(1), query: { ...query, continueToken: 'first' } };
    await history.add(removed);
    await history.add({ ...removed, at: 2, ...change });
    await history.remove(removed);
    expect(history.entries().map(({ at }) => at)).toEqual([2]);
  });

  it('shows only the newest run of a query in Recent, and removes its runs together', async () => {
    const history = new History(new FakeMemory());
    const elsewhere = { ...entry(2), connection: 'dev' };
    const other = { ...entry(3), query: { ...query, namespace: 'mill' } };
    for (const each of [entry(1), elsewhere, other, entry(4)]) await history.add(each);
    expect(history.withoutRepeats().map(({ at }) => at)).toEqual([4, 3, 2]);
    await history.remove(entry(4));
    expect(history.entries().map(({ at }) => at)).toEqual([3, 2]);
    await history.clear();
    expect(history.entries()).toEqual([]);
  });

  it('keeps one entry for a continued list', async () => {
    const history = new History(new FakeMemory());
    await history.add(entry(1));
    await history.add(entry(2));
    const longer = { ...entry(1, 3), isContinued: true, follow: true };
    await history.add(longer);
    expect(history.entries()).toEqual([longer, entry(2)]);
  });

  it('gives a filter only to the run that has it', async () => {
    const history = new History(new FakeMemory());
    for (const at of [1, 2]) await history.add({ ...entry(at), listId: `list-${at}` });
    const view = { filter: 'web', sort: null };
    await history.update('list-1', { view });
    expect(history.entries().map((each) => each.view)).toEqual([undefined, view]);
  });

  it('ignores stored values that are not runs', () => {
    const memory = new FakeMemory();
    memory.values.set('etcdList.history', [null, 1, {}, { at: 1 }, entry(1)]);
    expect(new History(memory).entries()).toEqual([entry(1)]);
    memory.values.set('etcdList.history', 'x');
    expect(new History(memory).entries()).toEqual([]);
  });

  it('ignores stored runs with a missing or invalid field', () => {
    const whole = { ...entry(1), failure: { code: 'etcd', sentence: 'Gone.' } };
    const [asked] = whole.requests;
    const broken: readonly object[] = [
      { ...whole, at: NaN },
      { ...whole, query: null },
      { ...whole, query: [] },
      { ...whole, query: { ...query, limit: 5 } },
      { ...whole, query: { ...query, skipUnreadable: 'no' } },
      { ...whole, total: null },
      { ...whole, total: { ...total, fetched: '7' } },
      { ...whole, total: { ...total, resourceVersion: 7 } },
      { ...whole, total: { ...total, naiveRequests: undefined } },
      { ...whole, total: { ...total, error: 'lost' } },
      { ...whole, requests: [null] },
      { ...whole, requests: [{ ...asked, keys: null }] },
      { ...whole, requests: [{ ...asked, startKey: null }] },
      { ...whole, requests: [{ ...asked, endKey: {} }] },
      { ...whole, requests: [{ ...asked, error: {} }] },
      { ...whole, bytes: '1' },
      { ...whole, follow: 'yes' },
      { ...whole, failure: null },
      { ...whole, failure: { code: 'etcd' } },
    ];
    const memory = new FakeMemory();
    for (const each of broken) {
      memory.values.set('etcdList.history', [each, whole]);
      expect(new History(memory).entries(), JSON.stringify(each)).toEqual([whole]);
    }
  });
});

describe('bounded', () => {
  it('keeps the start and the end of a long receipt', () => {
    const [kept] = bounded([entry(1, 1000)]);
    expect(kept?.requests).toHaveLength(maxRequests);
    expect(kept?.requests.map(({ n }) => n).slice(0, 2)).toEqual([1, 2]);
    expect(kept?.requests.at(-1)?.n).toBe(1000);
  });

  it('drops the receipts of the oldest runs when all are too large', () => {
    const kept = bounded(Array.from({ length: maxRuns }, (_, at) => entry(at, 190)));
    expect(JSON.stringify(kept).length).toBeLessThan(maxSize * 1.1);
    expect(kept).toHaveLength(maxRuns);
    expect(kept[0]?.requests).toHaveLength(190);
    expect(kept.at(-1)?.requests).toEqual([]);
  });
});

describe('the runs on a saved etcd', () => {
  const byName = { kind: 'etcd', id: 'prod' } as const;
  const at = (address: string) => ({ ...byName, address });

  function setup(formerNames: string[] = []) {
    const saved = { source: at('a'), name: 'prod', detail: '' };
    const connections = { all: () => [saved], formerNames: () => formerNames };
    return { saved, history: new History(new FakeMemory(), connections) };
  }

  it('stay apart from those on another address of that name', async () => {
    const { history } = setup();
    for (const address of ['a', 'b', 'a']) await history.add({ ...entry(1), source: at(address) });
    expect(history.withoutRepeats().map(({ source }) => source)).toEqual([at('a'), at('b')]);
  });

  it.each([{ source: byName }, {}])(
    'get the address of their name, and keep it, if stored as %j',
    async (stored) => {
      const { history, saved } = setup(['dev']);
      await history.add({ ...entry(1), connection: 'prod', ...stored });
      await history.add({ ...entry(2), source: at('a') });
      saved.source = at('b');
      expect(history.entries().map(({ source }) => source)).toEqual([at('a'), at('a')]);
    },
  );

  it('get no address of a name that an earlier release saw renamed', async () => {
    const { history } = setup(['prod']);
    await history.add({ ...entry(1), source: byName });
    await history.add({ ...entry(2), source: at('a') });
    expect(history.entries().map(({ source }) => source)).toEqual([at('a'), at('unknown')]);
  });
});
