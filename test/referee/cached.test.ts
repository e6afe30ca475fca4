/** Compares upstream's watch cache, run by the oracle, with the data in etcd. */
import * as fc from 'fast-check';
import { beforeAll, describe, expect, it } from 'vitest';
import { etcdMissing } from '#test/etcd/etcdServer';
import { Court } from './court';
import { tell } from './enough';
import { oracleMissing, type Change, type ListAsk, type ListAnswer } from './oracle';
import { showRequest, type Outcome } from './outcome';
import { refereeSettings, timeoutFor } from './settings';

const { cases, seed, seeded } = refereeSettings();

const ask = (more: Partial<ListAsk>): ListAsk => ({
  root: 'cached',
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
  brief: false,
  disturb: 0,
  changes: [],
  compact: false,
  ...more,
});

const change = (namespace: string, name: string, app: string): Change => ({
  key: Buffer.from(`/cached/pods/${namespace}/${name}`).toString('base64'),
  pod: {
    namespace,
    name,
    uid: `${namespace}.${name}`,
    labels: [['app', app]],
    node: `node-${app}`,
  },
});

const remove = (namespace: string, name: string): Change => {
  const { key } = change(namespace, name, '');
  return { key, delete: true };
};

const query = fc.record({
  key: fc.constantFrom('/pods', '/pods/web', '/pods/web/', '/pods/none'),
  limit: fc.constantFrom('0', '1', '2', '7', '100', '500'),
  labelSelector: fc.constantFrom('', 'app=a', 'app in (a,b)', '!app', 'app notin (a)'),
  fieldSelector: fc.constantFrom('', '', 'spec.nodeName=node-b', 'metadata.namespace=web'),
});

/** The cache gets etcd's current revision by reading the prefix as a key. */
const revisionRead = 'Range /cached/pods ..  limit=1 rev=(0)';

/** Every read that reached etcd. */
const readsOf = ({ requests }: ListAnswer): string[] =>
  requests.map(({ method, message }) => showRequest(method, Buffer.from(message, 'base64')));

/** The storage label and count from upstream's list metric. */
const servedBy = ({ metrics }: ListAnswer): string[] =>
  metrics.flatMap((line) => /^apiserver_storage_list_total\{.*(storage=.*)$/.exec(line)?.[1] ?? []);

const fromCache = ['storage=watchcache} 1'];
const fromEtcd = ['storage=etcd} 1'];

/** Checks that the cache served the list, with the same result as our engine. */
function expectAlike(asked: ListAsk, theirs: ListAnswer, ours: Outcome): void {
  const remaining = theirs.remaining === null ? null : String(theirs.remaining);
  const upstream = {
    items: theirs.items,
    resourceVersion: theirs.resourceVersion,
    continue: theirs.continue,
    remaining,
    error: null,
  };
  const { items, resourceVersion, continue: token, error } = ours;
  const engine = { items, resourceVersion, continue: token, error };
  expect({ ...engine, remaining: ours.remaining }, JSON.stringify(asked)).toEqual(upstream);
  // A token names a revision that the cache has, so it needs no read.
  expect(readsOf(theirs)).toEqual(asked.continue === '' ? [revisionRead] : []);
  expect(servedBy(theirs)).toEqual(fromCache);
}

describe.skipIf(oracleMissing() || etcdMissing('3.7'))('upstream’s watch cache', () => {
  let court: Court;
  beforeAll(async () => {
    court = await Court.open('3.7');
    const close = (): Promise<void> => court.close();
    const pods = ['default', 'web', 'web-2'].flatMap((namespace) =>
      Array.from({ length: 40 }, (_, i) => change(namespace, `pod-${i}`, 'abc'.charAt(i % 3))),
    );
    // A failed setup must not leave an etcd running.
    await court.oracle.apply(pods).catch(async (error: unknown) => {
      await close();
      throw error;
    });
    return close;
  });

  const cached = (more: Partial<ListAsk>): Promise<ListAnswer> =>
    court.oracle.list(ask({ ...more, cached: true }));

  /** Compares a list and its later pages. Returns the number of pages. */
  async function comparePages(query: Partial<ListAsk>): Promise<number> {
    let token = '';
    let pages = 0;
    do {
      const asked = ask({ ...query, continue: token });
      const theirs = await cached(asked);
      expectAlike(asked, theirs, (await court.engine.list(asked)).outcome);
      token = theirs.continue;
      pages++;
    } while (token !== '');
    return pages;
  }

  // Fewer lists may include none with a second page.
  const few = Math.max(20, Math.ceil(cases / 25));
  it(
    `returns the same pages as our engine for ${String(few)} consistent lists${seeded}`,
    async (context) => {
      let pages = 0;
      for (const random of await fc.sample(query, { seed, numRuns: few })) {
        pages += await comparePages(random);
      }
      console.log(`referee: watch cache, ${String(few)} lists in ${String(pages)} pages`);
      tell(context, 'pages through the watch cache', pages);
      expect(pages - few).toBeGreaterThan(few / 10);
    },
    timeoutFor(few * 4),
  );

  it('ignores the limit at resourceVersion 0, and sends no request to etcd', async () => {
    const answer = await cached({ resourceVersion: '0', limit: '2' });
    expect(answer.items).toHaveLength(120);
    expect([answer.continue, answer.remaining, answer.requests]).toEqual(['', null, []]);
    expect(servedBy(answer)).toEqual(fromCache);
  });

  it('serves a list right after upstream’s feature checker is reset', async () => {
    await court.oracle.list(ask({ forget: true }));
    const theirs = await cached({ limit: '2', labelSelector: 'app=a' });
    expect(servedBy(theirs)).toEqual(fromCache);
  });

  it('is as fresh as etcd right after a write', async () => {
    for (let round = 0; round < 10; round++) {
      await court.oracle.apply([change('web', 'late', 'z'), remove('default', `pod-${round}`)]);
      const theirs = await cached({});
      const { outcome } = await court.engine.list(ask({}));
      expectAlike(ask({}), theirs, outcome);
      await court.oracle.apply([remove('web', 'late')]);
    }
  });

  it('passes an older revision to the store, which sends the same requests as our engine', async () => {
    const { oracle, engine } = court;
    const before = await oracle.revision();
    await oracle.endCaches();
    await oracle.apply([change('web', 'after', 'z')]);
    await cached({});
    const old = { resourceVersion: String(before), match: 'Exact', limit: '50' };
    const theirs = await cached(old);
    expect(theirs.items).toHaveLength(50);
    expect(theirs.requests).toEqual((await oracle.list(ask(old))).requests);
    expect(servedBy(theirs)).toEqual(fromEtcd);
    const { outcome } = await engine.list(ask(old));
    expect(outcome.items).toEqual(theirs.items);
    expect(outcome.continue).toBe(theirs.continue);
    expect(outcome.requests).toEqual(readsOf(theirs));
  });
});
