/** The small lists that measure a resource through an API server. */
import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { utf8, utf8Lossy } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { silentLog } from '#common/process/log';
import { ContextConnection } from '#lsp/connections/contextConnection';
import { LabelStore } from '#lsp/labelIndexes/labelStore';
import { ServerSettings } from '#lsp/editor/settings';
import { plainRequest, type ListRequest } from '#engine/lists/request';
import type { SampleRequest } from '#engine/lists/servedSample';
import { explainRequestOf } from '#explain/ways/explainRequest';
import { findBasis } from '#explain/answer/measure/basis';
import { knownWork, resourceKeysOf } from '#explain/cost/knownWork';
import { planRequest } from '#explain/cost/plan';
import { exactly } from '#common/text/estimatedFigure';
import { measureSource } from '#explain/answer/measure/measureSource';
import type { Evidence } from '#explain/facts/evidence';
import { gatherFacts } from '#explain/facts/gatherFacts';
import { ApiServerSource } from '#engine/sources/apiServer/apiServerSource';
import { decodeContinue, encodeContinue } from '#engine/store/tokens/continueToken';

const NAMESPACES = ['a', 'b', 'c', 'd', 'e'];
const ROOT = utf8('/');

/** 400 objects in each namespace. Every second one has the label `even`, and 4 have `rare`. */
const objectsOf = (bytes: number) =>
  Array.from({ length: 2000 }, (_, i) => ({
    metadata: {
      namespace: NAMESPACES[Math.floor(i / 400)] ?? '',
      name: `o${String(i).padStart(4, '0')}`,
      labels: { ...(i % 2 === 1 && { even: 'y' }), ...(i % 500 === 7 && { rare: 'y' }) },
    },
    data: 'x'.repeat(bytes),
  }));

function reply({ pathname, searchParams: query }: URL, isMetadata: boolean, bytes: number): object {
  if (pathname === '/api/v1/namespaces') {
    return { items: NAMESPACES.map((name) => ({ metadata: { name } })) };
  }
  const namespace = /namespaces\/(\w+)\//.exec(pathname)?.[1];
  const keyOf = ({ metadata }: { metadata: { namespace: string; name: string } }): string =>
    `${namespace === undefined ? `/${metadata.namespace}` : ''}/${metadata.name}`;
  const [token, label] = [query.get('continue'), query.get('labelSelector')];
  const start = token === null ? '' : utf8Lossy(decodeContinue(token, ROOT).key);
  const matching = objectsOf(bytes)
    .filter((each) => (namespace ?? each.metadata.namespace) === each.metadata.namespace)
    .filter((each) => keyOf(each) >= start && (label === null || label in each.metadata.labels));
  const items = matching.slice(0, Number(query.get('limit')));
  const remaining = matching.length - items.length;
  const last = items.at(-1);
  const more = last &&
    remaining > 0 && {
      continue: encodeContinue(utf8(`${keyOf(last)}\0`), ROOT, 9n),
      ...(label === null && { remainingItemCount: remaining }),
    };
  return {
    kind: 'List',
    metadata: { resourceVersion: '9', ...more },
    items: isMetadata ? items.map(({ metadata }) => ({ metadata })) : items,
  };
}

function recordedSource(bytes: number, byteBudget = Infinity) {
  const sent: { readonly query: URLSearchParams; readonly isMetadata: boolean }[] = [];
  const get = (path: string, options?: { readonly accept?: string | undefined }) => {
    const url = new URL(path, 'https://server.example');
    const isMetadata = options?.accept?.includes('PartialObjectMetadata') ?? false;
    sent.push({ query: url.searchParams, isMetadata });
    return Readable.from([JSON.stringify(reply(url, isMetadata, bytes))]);
  };
  const source = new ApiServerSource({ get, close: () => undefined }, systemClock, byteBudget);
  return { source, sent };
}

async function sample(
  resource: string,
  changed: Partial<SampleRequest> = {},
  bytes = 1000,
  byteBudget = Infinity,
) {
  const { source, sent } = recordedSource(bytes, byteBudget);
  const { signal } = new AbortController();
  const target = await source.findTarget(
    { resource, namespace: '' },
    { signal, notice: () => undefined },
  );
  const request = {
    target,
    namespace: '',
    labelSelector: '',
    fieldSelector: '',
    continueToken: '',
    isCached: true,
    limit: 0,
    storedBytes: undefined,
  };
  const found = await source.sampleServed({ ...request, ...changed }, signal);
  const whole = sent
    .filter(({ isMetadata }) => !isMetadata)
    .map(({ query }) => Number(query.get('limit')));
  return { ...found, sent, whole };
}

describe('a sample through an API server', () => {
  it('counts all objects, reads a few in full, and reports its own requests', async () => {
    const { keys, sizes, sent, whole, cost } = await sample('configmaps');
    expect(keys).toBe(2000);
    expect(whole).toEqual([3, 3, 3, 3, 3, 3]);
    expect(sizes.map(({ bytes, objects }) => Math.floor(bytes / objects / 100))).toEqual([
      10, 10, 10, 10, 10,
    ]);
    expect(cost.requests).toBe(sent.length);
    expect(sent.filter(({ query }) => !query.has('limit'))).toEqual([]);
  });

  it('counts a namespace and the whole resource', async () => {
    expect(await sample('pods', { namespace: 'b' })).toMatchObject({
      keys: 400,
      resourceKeys: 2000,
    });
  });

  it.each([
    ['rare', { objects: 2000, matched: 4 }],
    ['even', { objects: 2000, matched: 1000 }],
  ])('lets the cache apply the selector %s', async (labelSelector, matches) => {
    expect((await sample('pods', { labelSelector })).matches).toMatchObject({
      ...matches,
    });
  });

  it('sends no selector that would make etcd read many large objects', async () => {
    const large = { isCached: false, labelSelector: 'even' };
    const { matches, sent } = await sample('events', large, 20_000);
    expect(matches).toBeUndefined();
    expect(sent.filter(({ query }) => query.has('labelSelector'))).toEqual([]);
  });

  it('leaves the matches unknown if their metadata exceeds the byte budget', async () => {
    expect((await sample('pods', { labelSelector: 'even' }, 10, 50_000)).matches).toBeUndefined();
    expect((await sample('pods', { labelSelector: 'rare' }, 10, 50_000)).matches?.matched).toBe(4);
  });

  it.each([
    ['', 'rare', undefined],
    ['b', 'rare', 'b'],
    ['b', 'none', undefined],
  ])(
    'finds the namespace of all matches, but no size in one Secret: %j, %s',
    async (namespace, labelSelector, shared) => {
      const asked = explainRequestOf({ ...plainRequest('secrets', namespace, 0n), labelSelector });
      const options = { signal: new AbortController().signal, notice: () => undefined };
      const { stored } = (await measureSource(
        asked,
        recordedSource(10).source,
        gatherFacts([]),
        options,
      ))!;
      expect(stored!.namespaceOfMatches).toBe(shared);
      expect(stored!.jsonBytes).toBeUndefined();
    },
  );

  it('reads one Secret in full, and none if the metrics have the size', async () => {
    expect((await sample('secrets', { labelSelector: 'rare' })).whole).toEqual([1]);
    expect((await sample('secrets', { labelSelector: 'rare', storedBytes: 900 })).whole).toEqual(
      [],
    );
  });
});

describe('a label index from an API server', () => {
  async function index(resource: string, exactUpTo = 5000, byteBudget = Infinity) {
    const { source, sent } = recordedSource(10, byteBudget);
    const connection = new ContextConnection(
      {
        name: 'x',
        id: { kind: 'context', id: 'x' },
        source,
        clock: systemClock,
        onChange: () => undefined,
      },
      { context: 'x' },
    );
    const settings = new ServerSettings(() => undefined);
    settings.update({ 'completion.exactUpTo': exactUpTo });
    const holder = { usable: () => ({ connection }) };
    const store = new LabelStore({ holder, settings, clock: systemClock, log: silentLog });
    const found = await store.whenReady(resource, undefined, new AbortController().signal, 20_000);
    expect(sent.every(({ isMetadata }) => isMetadata)).toBe(true);
    return { found, queries: sent.map(({ query }) => String(query)), turns: connection.turns };
  }

  it('has all objects, from one list that the watch cache answers', async () => {
    const { found, queries } = await index('pods');
    expect(found).toMatchObject({ isExact: true, isFair: true, coverage: { objects: 2000 } });
    expect(queries).toEqual(['limit=8', 'limit=4000&resourceVersion=0']);
  });

  it.each(['events', 'events.events.k8s.io'])(
    'has only a few %s, and is not fair',
    async (name) => {
      const { found, turns } = await index(name);
      expect(found).toMatchObject({ isFair: false, coverage: { objects: 500, total: 2000 } });
      expect(found?.fieldValues('metadata.name')?.size).toBe(500);
      expect(turns.sampleNotes).toEqual([
        `The counters include the lists that this VS Code window sent for suggestions and selector checks: 5 lists of ${name} (500 objects).`,
      ]);
    },
  );

  it('is not fair beyond the setting or the byte budget', async () => {
    expect((await index('pods', 499)).found?.isFair).toBe(false);
    expect((await index('pods', 5000, 50_000)).found?.isFair).toBe(false);
  });
});

const runs = (version: string): Evidence => ({ origin: { kind: 'context' }, version });
const FLAG = { kind: 'flag' } as const;

it.each<[string, Evidence[], boolean]>([
  ['pods', [runs('v1.34.3')], true],
  ['pods', [], false],
  ['pods', [runs('v1.30.2'), { origin: FLAG, version: '1.34' }], false],
  ['events', [runs('v1.34.3'), { origin: FLAG, watchCache: true }], false],
])('sends a selector of %s only to a proven cache (%#)', async (resource, evidence, isSent) => {
  const { source, sent } = recordedSource(20_000);
  const asked = explainRequestOf({ ...plainRequest(resource, '', 0n), labelSelector: 'rare' });
  const options = { signal: new AbortController().signal, notice: () => undefined };
  const measured = await measureSource(asked, source, gatherFacts(evidence), options);
  expect(measured?.stored?.keys).toBe(2000);
  expect(sent.some(({ query }) => query.has('labelSelector'))).toBe(isSent);
});

it('does not take a sample of equal objects for their exact mean size', async () => {
  const { source } = recordedSource(1000);
  const asked = explainRequestOf(plainRequest('configmaps', '', 0n));
  const options = { signal: new AbortController().signal, notice: () => undefined };
  const list = await measureSource(asked, source, gatherFacts([]), options);
  const { low, likely, high } = list!.stored!.jsonBytes!;
  expect([low / likely, high / likely]).toEqual([expect.closeTo(0.9), expect.closeTo(1.1)]);
});

describe('the positions of the matches', () => {
  /** The server answers its n-th list from `namesAt(n)`. Names that end in `web` match. */
  async function measure(
    namesAt: (list: number) => readonly string[],
    changed: Partial<ListRequest> = {},
    byteBudget = Infinity,
  ) {
    let lists = 0;
    const get = (path: string) => {
      const query = new URL(path, 'https://server.example').searchParams;
      const all = namesAt(lists++).filter(
        (name) => !query.has('labelSelector') || name.endsWith('web'),
      );
      const items = all
        .slice(0, Number(query.get('limit')))
        .map((name) => ({ metadata: { name } }));
      const remainingItemCount = all.length - items.length;
      const metadata = remainingItemCount > 0 ? { continue: 'more', remainingItemCount } : {};
      return Readable.from([JSON.stringify({ metadata, items })]);
    };
    const source = new ApiServerSource({ get, close: () => undefined }, systemClock, byteBudget);
    const request = { ...plainRequest('nodes', '', 2n), labelSelector: 'web', ...changed };
    const options = { signal: new AbortController().signal, notice: () => undefined };
    const facts = gatherFacts([runs('v1.34.3')]);
    const list = await measureSource(explainRequestOf(request), source, facts, options);
    return { matches: list?.stored?.matches, lists };
  }

  const named = (others: number, matches = 3): string[] =>
    Array.from({ length: others + matches }, (_, i) => `${i}-${i < others ? 'db' : 'web'}`);

  it('are exact in a small range, for one more list', async () => {
    expect(await measure(() => named(97))).toEqual({
      matches: { kind: 'known', at: [98, 99, 100] },
      lists: 3,
    });
  });

  it.each<[string, string[], Partial<ListRequest>, number?]>([
    ['a large range', named(1998), {}],
    ['a range above the byte budget', named(97), {}, 2000],
    ['a list without a limit', named(97), { limit: 0n }],
    ['a list that the matches cannot fill', named(97), { limit: 4n }],
    ['a range in which all match', named(0, 9), {}],
  ])('are not read for %s', async (_, names, changed, byteBudget) => {
    expect(await measure(() => names, changed, byteBudget)).toMatchObject({
      matches: { kind: 'share', counted: true },
      lists: 2,
    });
  });

  it.each([
    ['added', [...named(97), 'new']],
    ['deleted', named(97).slice(1)],
    ['replaced', named(97).with(99, 'new')],
  ])('stay unknown if an object is %s meanwhile', async (_, later) => {
    const { matches } = await measure((list) => (list < 2 ? named(97) : later));
    expect(matches).toMatchObject({ kind: 'share', counted: true });
  });
});

it("keeps the cluster's revision with a sample", async () => {
  const asked = explainRequestOf(plainRequest('configmaps', '', 0n));
  const options = { signal: new AbortController().signal, notice: () => undefined };
  const list = await measureSource(asked, recordedSource(10).source, gatherFacts([]), options);
  expect(list?.stored?.revision).toBe('9');
});

describe('a list with a continue token', () => {
  /** 992 of the 2,000 objects follow the token. The next `rare` one is the 500th of them. */
  async function measure(resource: string, bytes: number, toEnd = false) {
    const { source, sent } = recordedSource(bytes);
    const continueToken = encodeContinue(utf8('/c/o1007\0'), ROOT, 3n);
    const request = { ...plainRequest(resource, '', 1n), labelSelector: 'rare', continueToken };
    const asked = { ...explainRequestOf(request), toEnd };
    const facts = gatherFacts([runs('v1.34.3')]);
    const options = { signal: new AbortController().signal, notice: () => undefined };
    const list = await measureSource(asked, source, facts, options);
    const { known } = findBasis(asked, facts, list?.stored);
    return { known, plan: planRequest(asked, facts)!.likely, sent };
  }

  it('is measured from its key on, at the latest revision', async () => {
    const { known, plan, sent } = await measure('events', 10);
    expect(known).toMatchObject({ keys: 992, resourceKeys: 2000, matches: { at: [500] } });
    expect(decodeContinue(sent[0]?.query.get('continue') ?? '', ROOT).resourceVersion).toBe(-1n);
    expect(knownWork(plan, known)).toMatchObject({ etcdRequests: exactly(9), keys: exactly(511) });
    expect(resourceKeysOf(plan, { ...known, resourceKeys: undefined })).toBeUndefined();
  });

  it('includes its first page in a walk', async () => {
    const { known, plan } = await measure('events', 10, true);
    expect(knownWork(plan, known)).toMatchObject({ lists: exactly(2), returned: exactly(1) });
  });

  it('sends no selector that would make etcd read many large objects', async () => {
    const { known, sent } = await measure('pods', 20_000);
    expect(known.matches).toEqual({ kind: 'unknown' });
    expect(sent.filter(({ query }) => query.has('labelSelector'))).toEqual([]);
  });
});

describe('a range that is too large to locate its matches', () => {
  /** This budget holds the metadata of the four rare objects, but not of all. */
  const SMALL_BUDGET = 50_000;
  const sampleRare = (limit: number) =>
    sample('pods', { labelSelector: 'rare', limit }, 10, SMALL_BUDGET);

  it('counts the keys of the first page in one more request for one row', async () => {
    const [counted, uncounted] = [await sampleRare(2), await sampleRare(0)];
    expect(counted.firstPage).toEqual({ keys: 508, matched: 2 });
    expect(counted.sent).toHaveLength(uncounted.sent.length + 1);

    const { query, isMetadata } = counted.sent.at(-1)!;
    expect([query.get('limit'), query.has('labelSelector'), isMetadata]).toEqual([
      '1',
      false,
      true,
    ]);
  });

  it('counts nothing if the matches cannot fill a page', async () => {
    const [unfilled, uncounted] = [await sampleRare(5), await sampleRare(0)];
    expect(unfilled.firstPage).toBeUndefined();
    expect(unfilled.sent).toHaveLength(uncounted.sent.length);
  });

  it('gives the exact keys of the first page, and a range for all pages', async () => {
    const request = { ...plainRequest('pods', '', 2n), labelSelector: 'rare' };
    const asked = explainRequestOf(request);
    const facts = gatherFacts([{ origin: { kind: 'context' }, version: 'v1.34.3' }]);
    const { source } = recordedSource(10, SMALL_BUDGET);
    const options = { signal: new AbortController().signal, notice: () => undefined };
    const { stored } = (await measureSource(asked, source, facts, options))!;
    const keysOf = (toEnd: boolean) =>
      knownWork(planRequest({ ...asked, toEnd }, { ...facts, watchCache: false })!.likely, stored!)
        .keys!;

    // Pages of 2, 4, … 256 keys reach the 508th.
    expect(keysOf(false)).toEqual(exactly(510));

    // The next page evaluates 1,000 keys and reads 1,022. The last one reads the other 492.
    const { low, high } = keysOf(true);
    expect(low).toBeLessThanOrEqual(510 + 1022 + 492);
    expect(high).toBeGreaterThanOrEqual(510 + 1022 + 492);
    expect(low).toBeLessThan(high);
  });
});
