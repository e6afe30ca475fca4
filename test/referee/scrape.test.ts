/** Reads upstream's own `/metrics`, and compares our report with the lists that upstream ran. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { metricsReport } from '#diagnosis/metrics/report';
import { ScrapeReader } from '#engine/scrape/read/scrapeReader';
import { etcdMissing } from '#test/etcd/etcdServer';
import { sharedEtcd, type SharedEtcd } from '#test/etcd/sharedEtcd';
import { Engine } from './engine';
import { tell } from './enough';
import { Oracle, oracleMissing, type Change, type ListAnswer, type ListAsk } from './oracle';
import type { EtcdRow } from '#diagnosis/metrics/reportModel';

let etcd: SharedEtcd;

const ask = (more: Partial<ListAsk>): ListAsk => ({
  root: etcd.root.slice(1),
  resourcePrefix: '/pods',
  stream: false,
  aggregate: false,
  forget: false,
  key: '/pods',
  recursive: true,
  resourceVersion: '',
  match: '',
  limit: '0',
  labelSelector: '',
  fieldSelector: '',
  continue: '',
  brief: true,
  disturb: 0,
  changes: [],
  compact: false,
  ...more,
});

const PODS = 2000;

const pod = (i: number): Change => ({
  key: Buffer.from(`${etcd.root}/pods/web/pod-${String(i).padStart(5, '0')}`).toString('base64'),
  pod: {
    namespace: 'web',
    name: `pod-${String(i).padStart(5, '0')}`,
    labels: [['app', i % 100 === 99 ? 'rare' : 'often']],
  },
});

/** One list of each cost: doubling pages, full pages, streams, one key, no match. */
const LISTS: readonly Partial<ListAsk>[] = [
  { labelSelector: 'app=rare', limit: '10' },
  { labelSelector: 'app=rare', limit: '5' },
  { labelSelector: 'app=none', limit: '100' },
  { labelSelector: 'app=rare' },
  { limit: '300' },
  {},
  { stream: true },
  { stream: true, labelSelector: 'app=rare' },
  { stream: true, labelSelector: 'app=rare', limit: '3' },
  { key: '/pods/web/pod-00007', recursive: false },
];

function read(text: string) {
  const reader = new ScrapeReader('oracle');
  reader.push(text);
  const scrape = reader.end();
  const options = { sort: 'fetched', byServer: false, top: undefined, seconds: undefined } as const;
  return { scrape, report: metricsReport([scrape], [], options) };
}

/** Adds up one metric from our engine's lines for the same lists. */
function sum(lines: readonly string[], name: string): number {
  return lines
    .filter((line) => line.startsWith(`${name}{`))
    .reduce((total, line) => total + Number(line.slice(line.lastIndexOf(' ') + 1)), 0);
}

const readsOfLists = ({ requests }: ListAnswer): number => requests.length;

describe.skipIf(oracleMissing() || etcdMissing('3.7'))('upstream’s metrics', () => {
  let oracle: Oracle;
  let engine: Engine;
  beforeAll(async () => {
    etcd = sharedEtcd('3.7');
    oracle = await Oracle.start(etcd.endpoint);
    engine = await Engine.start(etcd.endpoint);
    await oracle.apply(Array.from({ length: PODS }, (_, i) => pod(i)));
  });
  afterAll(async () => {
    etcd.close();
    await oracle.stop();
    await engine.stop();
  });

  it('add up to the lists that were run', async (context) => {
    const answers: ListAnswer[] = [];
    const lines: string[] = [];
    for (const [i, list] of LISTS.entries()) {
      answers.push(await oracle.list(ask({ ...list, keep: i > 0 })));
      lines.push(...(await engine.list(ask(list))).outcome.metrics);
    }
    const { scrape, report } = read(await oracle.scrape());
    expect([scrape.faultCount, scrape.openEnd, report.cache]).toEqual([0, undefined, []]);
    expect(report.servers).toMatchObject([{ dialect: 'storage', name: 'oracle' }]);
    expect(report.servers[0]?.startedAt).toBeGreaterThan(1.7e9);
    const single = 1;
    expect(report.etcd).toEqual([
      expect.objectContaining({
        resource: 'pods',
        lists: LISTS.length,
        returned: answers.reduce((total, { items }) => total + items.length, 0),
        requests: answers.reduce((total, answer) => total + readsOfLists(answer), 0) - single,
        fetched: sum(lines, 'apiserver_storage_list_fetched_objects_total'),
        evaluated: sum(lines, 'apiserver_storage_list_evaluated_objects_total'),
        streamed: 2,
        timedLists: LISTS.length,
      } satisfies Partial<EtcdRow>),
    ]);
    tell(context, 'lists read back from metrics', LISTS.length);
  });

  it('get the verdicts spiral, scan and fine for the matching lists', async () => {
    const verdictOf = async (list: Partial<ListAsk>) => {
      for (let i = 0; i < 3; i++) await oracle.list(ask({ ...list, keep: i > 0 }));
      return read(await oracle.scrape()).report.etcd[0]?.verdict;
    };
    expect(await verdictOf({ labelSelector: 'app=rare', limit: '10' })).toBe('spiral');
    expect(await verdictOf({ labelSelector: 'app=rare' })).toBe('scan');
    expect(await verdictOf({ stream: true, labelSelector: 'app=rare' })).toBe('scan');
    expect(await verdictOf({})).toBe('fine');
  });

  it('give the increase between two scrapes', async () => {
    const list = ask({ labelSelector: 'app=rare', limit: '10' });
    await oracle.list(list);
    const before = read(await oracle.scrape()).scrape;
    const { items } = await oracle.list({ ...list, keep: true });
    const after = read(await oracle.scrape()).scrape;
    const options = { sort: 'fetched', byServer: false, top: undefined, seconds: 10 } as const;
    const { etcd, notes } = metricsReport([after], [before], options);
    expect(etcd).toMatchObject([{ lists: 1, returned: items.length }]);
    expect(notes).toEqual([]);
    expect(() => metricsReport([before], [after], options)).toThrow('swap the two scrapes');
  });

  it('keep the watch cache separate from etcd', async () => {
    const cached = ask({ cached: true, labelSelector: 'app=rare' });
    await oracle.list(cached);
    await oracle.list({ ...cached, keep: true });
    await oracle.list({ ...cached, resourceVersion: '0', keep: true });
    const { etcd, cache } = read(await oracle.scrape()).report;
    expect(etcd).toEqual([]);
    expect(cache).toMatchObject([
      {
        resource: 'pods',
        lists: 3,
        fetched: 3 * PODS,
        returned: (3 * PODS) / 100,
        consistent: 2,
        fellBack: 0,
        failed: 0,
        verdict: 'filtered',
      },
    ]);
  });
});
