/** On a context, the bytes sent come from the matches, and etcd's bytes from the whole range. */
import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { utf8, utf8Lossy } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { ApiServerSource } from '#engine/sources/apiServer/apiServerSource';
import { decodeContinue } from '#engine/store/tokens/continueToken';
import { findBasis } from '#explain/answer/measure/basis';
import { indexedKeys } from '#explain/answer/estimate/estimateSample';
import { explain } from '#explain/answer/explain';
import { measureSource } from '#explain/answer/measure/measureSource';
import { servedBasis } from '#explain/answer/measure/servedRun';
import { summarize, type Summary } from '#explain/answer/summary/summary';
import type { StoredKeys } from '#explain/cost/estimateModel';
import { gatherFacts } from '#explain/facts/gatherFacts';
import { explainRequestOfQuery } from '#explain/ways/explainRequest';
import { open } from '../../selectors/language/query/support';

const origin = { kind: 'context' } as const;
const server = gatherFacts([{ origin, version: 'v1.34.3' }]);
const parse = (query: string) => explainRequestOfQuery(open(query).queries().at(-1)!.request!);

function summaryOf(query: string, stored: StoredKeys | undefined, facts = server): Summary {
  const asked = parse(query);
  const basis = findBasis(asked, facts, stored);
  return summarize({ explanation: explain(asked, facts), facts, asked, basis });
}

const advisesLargerPages = ({ cheaper }: Summary): boolean =>
  cheaper.some(({ name }) => name === 'largerPages');
const sentMegabytes = ({ cost }: Summary): number => cost!.sent.json!.likely / 1e6;

describe('a sample', () => {
  const group = (letter: string, length: number, bytes: number) =>
    Array.from({ length }, (_, i) => ({
      metadata: { namespace: 'shop', name: `${letter}${10 + i}` },
      data: 'x'.repeat(bytes),
    }));

  /** A selector names first letters. The range's sample meets only the objects `a` and `z`. */
  async function measure(
    query: string,
    { isSizeCheck = false, others = 10, budget = -1, facts = server, cCount = 20, first = 0 } = {},
  ) {
    const objects = [
      ...group('A', first === 0 ? 0 : 1, first),
      ...group('a', 3, others),
      ...group('b', 20, 100_000),
      ...group('c', cCount, 10),
      ...group('z', 3, others),
    ];
    const wholeReads: URLSearchParams[] = [];
    const get = (path: string, options?: { readonly accept?: string | undefined }) => {
      const { pathname, searchParams: params } = new URL(path, 'https://server.example');
      const isWhole = !options?.accept?.includes('PartialObjectMetadata');
      if (isWhole) wholeReads.push(params);
      const token = params.get('continue');
      const start = token ? utf8Lossy(decodeContinue(token, utf8('/')).key) : '';
      const prefix = pathname.includes('/shop/') ? '/' : '/shop/';
      const letters = params.get('labelSelector') ?? 'Aabcz';
      const rest = objects.filter(
        ({ metadata: { name } }) => prefix + name >= start && letters.includes(name[0]!),
      );
      const page = rest.slice(0, Number(params.get('limit')));
      const remainingItemCount = rest.length - page.length;
      const more = remainingItemCount > 0 && { continue: 'more', remainingItemCount };
      const items = isWhole ? page : page.map(({ metadata }) => ({ metadata }));
      const reply = { metadata: { resourceVersion: '9', ...more }, items };
      return Readable.from([JSON.stringify(reply)]);
    };
    const source = new ApiServerSource({ get, close: () => undefined }, systemClock, budget);
    const options = { signal: new AbortController().signal, notice: () => undefined, isSizeCheck };
    const list = await measureSource(parse(query), source, facts, options);
    return { ...summaryOf(query, list?.stored, facts), wholeReads };
  }

  it.each(['-n shop', '-A'])('sizes large matches in three more lists, with %s', async (scope) => {
    const all = await measure(`list configmaps ${scope}`);
    const large = await measure(`list configmaps ${scope} -l b`);
    expect(sentMegabytes(large)).toBeCloseTo(2);
    expect(large.answer).not.toContain('is small');
    expect(large.wholeReads).toHaveLength(all.wholeReads.length + 3);
    expect(large.wholeReads.filter((params) => params.has('labelSelector'))).toEqual([]);
  });

  it.each([
    [1200, undefined],
    [20_000, 'wide'],
  ])('with one object of %d bytes among some of 1,000 has the doubt %s', async (first, doubt) => {
    const { cost } = await measure('list pods -n shop', { first, others: 1000 });
    expect(cost?.sent.json?.likely).toBeGreaterThan(0);
    expect(cost?.sent.json?.doubt).toBe(doubt);
  });

  it("that rests on one large object gives way to the whole resource's mean size", async () => {
    const stored = new Map([['pods', { keys: 47, bytes: 100_000 }]]);
    const facts = gatherFacts([{ origin, version: 'v1.34.3', stored }]);
    const { cost } = await measure('list pods -A', { first: 20_000, others: 1000, facts });
    expect(cost?.sent.json?.doubt).toBeUndefined();
    expect(cost?.sent.json?.likely).toBeCloseTo(150_000, -3);
  });

  it("keeps the range's sizes for etcd", async () => {
    const { cost } = await measure('list events -n shop');
    expect((await measure('list events -n shop -l b')).cost?.etcd).toEqual(cost?.etcd);
  });

  it('sizes only the matches of the page, unless the server ignores the limit', async () => {
    const url = 'GET /api/v1/namespaces/shop/configmaps?labelSelector=ab&limit=3';
    expect(sentMegabytes(await measure(url))).toBeCloseTo(0);
    const whole = await measure(`${url}&resourceVersion=0`);
    expect(sentMegabytes(whole)).toBeGreaterThan(1.5);
    expect(whole.informer?.bytes?.likely).toBeGreaterThan(1e6);
  });

  it.each([
    ['configmaps?labelSelector=ab&limit=2', false],
    ['configmaps?limit=2', true],
    ['pods?labelSelector=c&limit=2', true],
  ])('allows larger pages after measuring one page of %s: %s', async (url, isSafe) => {
    expect(advisesLargerPages(await measure(`GET /api/v1/namespaces/shop/${url}`))).toBe(isSafe);
  });

  it('allows larger pages if the measured page has all matches', async () => {
    const facts = gatherFacts([{ origin, version: 'v1.30.3' }]);
    const url = 'GET /api/v1/namespaces/shop/configmaps?labelSelector=z&limit=3';
    expect(advisesLargerPages(await measure(url, { facts, cCount: 1500 }))).toBe(true);
  });

  it("sizes all matches for a page after another query's token", async () => {
    const first = 'list configmaps -n shop -l ab --limit=3';
    const file = `# @name first\n${first}\n###\n${first} --continue={{first.continue}}`;
    expect(sentMegabytes(await measure(file))).toBeGreaterThan(0.1);
  });

  it.each([
    ['matches that it has read', 'configmaps -l az', 2],
    ['no match', 'configmaps -l x', 2],
    ['no matching Secret', 'secrets -l x', 1],
    ['a sample of small Pods', 'pods -l c', 5],
  ])('calls a list small with %s', async (_, list, reads) => {
    const { answer, wholeReads } = await measure(`list ${list} -n shop`);
    expect(answer).toContain('is small');
    expect(wholeReads).toHaveLength(reads);
  });

  it.each(['', '-l c'])('does not call ConfigMaps small if some are unread: %j', async (flag) => {
    const { answer, cost } = await measure(`list configmaps -n shop ${flag}`);
    expect(cost?.sent.json?.high).toBeLessThan(100_000);
    expect(answer).not.toContain('is small');
  });

  const FAR_LARGER = 'Other objects may be far larger.';

  it.each([
    ['configmaps -n shop', 46, 0.14],
    ['configmaps -n shop -l b', 20, 2],
  ])('gives the size of %s with a warning if some are unread', async (list, rows, megabytes) => {
    const summary = await measure(`list ${list}`, { others: 3000 });
    expect(summary.cost?.sent.objects?.likely).toBe(rows);
    expect(sentMegabytes(summary)).toBeCloseTo(megabytes);
    expect(summary.basis).toContain(FAR_LARGER);
    expect(summary.missing).toBeUndefined();
  });

  const stored = new Map([['configmaps', { keys: 46, bytes: 2_000_000 }]]);
  it.each([
    ['Pods', 'list pods -n shop', {}],
    ['matches that were all read', 'list configmaps -n shop -l a', {}],
    [
      'a mean from the metrics',
      'list configmaps -n shop',
      { facts: gatherFacts([{ origin, version: 'v1.34.3', stored }]) },
    ],
  ])('gives the size without a warning for %s', async (_, query, options) => {
    const { cost, basis } = await measure(query, options);
    expect(cost?.sent.json?.likely).toBeGreaterThan(0);
    expect(basis).not.toContain(FAR_LARGER);
  });

  it.each([
    ['Secrets', 'secrets -l ab', {}, 1],
    ['a size check', 'configmaps -l b --resource-version=5', { isSizeCheck: true }, 2],
    ['a spent budget', 'configmaps -l b', { others: 10_000, budget: 35_000 }, 1],
  ])('reads no match and gives no size for %s', async (_, list, options, reads) => {
    const { missing, wholeReads } = await measure(`list ${list} -n shop`, options);
    expect(missing).toBe('objectSize');
    expect(wholeReads).toHaveLength(reads);
  });

  it.each([
    ['c', 10, true],
    ['b', 10, false],
    ['c', 100_000, false],
  ])('allows larger pages of %s among objects of %i bytes: %s', async (label, others, isSafe) => {
    const query = `kubectl get configmaps -n shop -l ${label} --chunk-size=2`;
    expect(advisesLargerPages(await measure(query, { others }))).toBe(isSafe);
  });
});

describe("the resource's mean size", () => {
  const counted = indexedKeys({ keys: 40, objects: 40, places: 1, matched: 30 });
  const withMean = (resource: string, kind: 'context' | 'etcd') => ({
    ...server,
    stored: new Map([[resource, { keys: 40, bytes: 20_000, origin: { kind } }]]),
  });

  it.each([
    ['secrets', '-l a', 'context', false],
    ['secrets', '--field-selector=type=a', 'context', false],
    ['configmaps', '-l a', 'context', false],
    ['carts.example.com', '-l a', 'context', false],
    ['secrets', '', 'context', true],
    ['pods', '-l a', 'context', false],
    ['configmaps', '-l a', 'etcd', false],
  ] as const)('sizes %s %s on %s: %s', (resource, selector, kind, isSized) => {
    const [query, facts] = [`kubectl get ${resource} -A ${selector}`, withMean(resource, kind)];
    const { answer, cost } = summaryOf(query, counted, facts);
    expect(cost?.sent.json !== undefined).toBe(isSized);
    expect(answer.includes('is small')).toBe(isSized);
    expect(advisesLargerPages(summaryOf(`${query} --chunk-size=2`, counted, facts))).toBe(isSized);
  });

  it.each([
    [500, true],
    [600, false],
  ])('calls custom objects of 500 to %i bytes small: %s', (high, isSmall) => {
    const stored = { ...counted, jsonBytes: { likely: 500, low: 500, high } };
    const { answer } = summaryOf('list carts.example.com -A', stored);
    expect(answer.includes('is small')).toBe(isSmall);
  });

  it('needs no warning of larger objects once a run has received them', () => {
    const jsonBytes = { likely: 500, low: 500, high: 600 };
    const asked = parse('list configmaps -A');
    const subject = { explanation: explain(asked, server), facts: server, asked };
    const basis = findBasis(asked, server, { ...counted, jsonBytes });
    const sent = { objects: 40, bytes: 16_000 };
    expect(summarize({ ...subject, basis }).basis).toContain('far larger');
    expect(summarize({ ...subject, basis: { ...basis, sent } }).basis).not.toContain('far larger');
  });

  it('gives way to the size that a run received', () => {
    const [asked, facts] = [parse('list secrets -A -l a'), withMean('secrets', 'context')];
    const basis = servedBasis(asked, facts, {
      servedBy: 'apiServer',
      requests: 1,
      returned: 2,
      bytes: 16_000,
      durationMs: 1,
      resourceVersion: '7',
      continue: '',
      remainingItemCount: null,
    });
    const { cost } = summarize({ explanation: explain(asked, facts), facts, asked, basis });
    expect(cost?.sent.protobuf?.likely).toBeGreaterThan(10_000);
  });
});
