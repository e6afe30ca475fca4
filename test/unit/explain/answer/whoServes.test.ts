import { describe, expect, it } from 'vitest';
import { findResource } from '#engine/kube/resources/resources';
import { plainRequest, type ListRequest } from '#engine/lists/request';
import { builtInTarget } from '#engine/lists/targets/target';
import type { ServerDescription } from '#engine/store/cache/versions/serverDescription';
import { explain } from '#explain/answer/explain';
import { etcdVerdict } from '#explain/answer/etcdVerdict';
import { summarize } from '#explain/answer/summary';
import { gatherFacts } from '#explain/facts/gatherFacts';
import { explainRequestOf } from '#explain/ways/explainRequest';
import { whoServes } from '#explain/answer/whoServes';
import type { EtcdPages, ServerCounts } from '#protocol/costs/served';

const pages = [5, 10, 20, 40, 80].map((keys) => ({ limit: keys, keys }));
const WORK: EtcdPages = { keys: 250, evaluated: 148, pages };
const FROM_ETCD = 'From etcd, it takes 5 requests and 155 keys.';
const MORE = 'etcd may send more keys than are evaluated.';
const CACHE = 'answers this list from its watch cache by default';
const IF_KEPT = 'answers this list from its watch cache if the cache still has the revision';
const LATER =
  'Later pages come from the cache if it still has the revision, and otherwise from etcd';

type Arguments = Parameters<typeof whoServes>;

function onServer(
  listed: Arguments[0],
  server: ServerDescription,
  run: Arguments[2],
  work?: EtcdPages,
  options?: Arguments[4],
) {
  const facts = gatherFacts([{ ...server, origin: { kind: 'context' } }]);
  return whoServes(listed, facts, run, work, options);
}

const summaryOf = (...args: Parameters<typeof onServer>): string => onServer(...args).summary;

function list(overrides: Partial<ListRequest> = {}) {
  const request = { ...plainRequest('pods', 'shop', 5n), labelSelector: 'app=web', ...overrides };
  const found = findResource(request.resource);
  if (found === undefined) throw new Error(`no resource ${request.resource}`);
  return { request, target: builtInTarget(found, '/registry') };
}

describe('whoServes', () => {
  it("names no cache for a resource that is not built in and has other tokens than etcd's", () => {
    const pods = list();
    const request = { ...pods.request, resource: 'nests.herons.example' };
    const target = { ...pods.target, name: request.resource, group: 'herons.example' };
    const run = [{ version: 'v1.34.3' }, { requests: 1 }, undefined] as const;
    expect(summaryOf({ request, target }, ...run, { why: 'otherStorage' })).toBe('');
    expect(summaryOf({ request, target }, ...run, { why: 'timeout' })).toContain(CACHE);
    expect(summaryOf(pods, ...run, { why: 'otherStorage' })).toContain(CACHE);
  });

  it("returns the cache's scan, unless etcd serves the list or the scan is unknown", () => {
    const scan = (version: string, overrides: Partial<ListRequest> = {}, run = {}) =>
      onServer(list(overrides), { version }, { requests: 1, ...run }, WORK).scanned;
    expect(scan('v1.34.3')).toBe(250);
    expect(scan('v1.38.0')).toBe(149);
    expect(scan('v1.34.3', {}, { counts: { watchCache: {}, otherLists: 2 } })).toBe(250);
    expect(scan('v1.34.3', {}, { counts: { etcd: {}, otherLists: 2 } })).toBeUndefined();
    expect(scan('v1.34.3', { resource: 'events' })).toBeUndefined();
    expect(scan('v1.34.3', { fieldSelector: 'spec.nodeName=a' })).toBeUndefined();
    expect(scan('v1.34.3', {}, { requests: 2 })).toBeUndefined();
    expect(onServer(list(), {}, { requests: 1 }, WORK).scanned).toBeUndefined();
  });

  it('predicts no keys from etcd if its counters stood still', () => {
    const run = { requests: 1, counts: { watchCache: {}, otherLists: 2 } };
    const { cluster } = onServer(list(), { version: 'v1.30.2' }, run, WORK);
    expect(cluster?.cases).toEqual([{ versions: {}, work: { keys: 0 } }]);
  });

  it('takes the rows of a whole list by an indexed field for its scan', () => {
    const scan = (labelSelector: string, token: string) => {
      const run = { requests: 1, returned: 11, continue: token };
      const byNode = list({ fieldSelector: 'spec.nodeName=a', labelSelector, limit: 500n });
      return onServer(byNode, { version: 'v1.34.3' }, run, WORK).scanned;
    };
    expect(scan('', '')).toBe(11);
    expect(scan('', 'more')).toBeUndefined();
    expect(scan('app=web', '')).toBeUndefined();
  });

  it("leaves etcd's cost to a chart, and the scan to its headline", () => {
    expect(
      onServer(list(), { version: 'v1.34.3' }, { requests: 1 }, WORK, { hasChart: true }),
    ).toMatchObject({ summary: `Kubernetes 1.34 ${CACHE}.`, scanned: 250 });
  });

  it.each<[string, Partial<ListRequest>, string]>([
    ['v1.34.3-eks-1', {}, `1.34 ${CACHE}: it scans 250 Pods`],
    ['v1.38.0', {}, `1.38 ${CACHE}: it scans 149 Pods`],
    ['v1.38.0', { labelSelector: '' }, `1.38 ${CACHE}: it scans 5 Pods`],
    [
      'v1.45.0',
      {},
      `1.45, if it works like the nearest version that we know, ${CACHE}: it scans 149 Pods`,
    ],
    ['v1.34.3', { fieldSelector: 'spec.nodeName=a' }, `1.34 ${CACHE}`],
    ['v1.30.2', { resource: 'secrets', resourceVersion: '0' }, `1.30 ${CACHE}`],
    [
      'v1.34.3',
      { resourceVersion: '7', resourceVersionMatch: 'Exact' },
      `1.34 ${IF_KEPT}: it scans 250 Pods. Otherwise it reads etcd`,
    ],
    [
      'v1.34.3',
      { resource: 'secrets', resourceVersion: '7', resourceVersionMatch: 'Exact' },
      `1.34 ${IF_KEPT}, and otherwise from etcd`,
    ],
  ])('follows the rules of %s for %o', (version, overrides, expected) => {
    expect(summaryOf(list(overrides), { version }, { requests: 1 }, WORK)).toBe(
      `Kubernetes ${expected}. ${FROM_ETCD}`,
    );
  });

  it.each([
    [
      'v1.31.0',
      '1.31 answers the first page from its watch cache by default, and reads later pages from etcd',
    ],
    ['v1.38.0', `1.38 ${CACHE}. ${LATER}`],
  ])('gives only the sum of keys for a walk on %s', (version, expected) => {
    expect(
      summaryOf(list(), { version }, { requests: 3 }, { keys: 250, evaluated: 250, pages: [] }),
    ).toBe(`Kubernetes ${expected}. From etcd, it would evaluate 250 keys in all. ${MORE}`);
  });

  it('knows that etcd sends no extra keys for a walk without a selector', () => {
    const walk = { ...WORK, pages: [] };
    expect(summaryOf(list({ labelSelector: '' }), {}, { requests: 3 }, walk)).toMatch(/in all\.$/);
  });

  it.each([
    ['1.30', 'pods', undefined, 'Kubernetes 1.30 serves this list from etcd by default'],
    [
      '1.29',
      'pods',
      undefined,
      'Kubernetes 1.29, if it works like the nearest version that we know, serves this list from etcd by default',
    ],
    ['1.34', 'events', undefined, 'Kubernetes 1.34 serves this list from etcd by default'],
    [
      '1.34',
      'pods',
      { etcd: {}, otherLists: 0 },
      "By the server's counters, it read this from etcd",
    ],
  ])('names etcd once if it serves the list: %s, %s', (minor, resource, counts, who) => {
    const run = { requests: 1, ...(counts && { counts }) };
    expect(summaryOf(list({ resource }), { version: `v${minor}.2` }, run, WORK)).toBe(
      `${who}. There, it takes 5 requests and 155 keys.`,
    );
  });

  it('says of Events what etcd does, and not what it would do', () => {
    const walk = (resource: string) =>
      onServer(list({ resource }), { version: 'v1.34.3' }, { requests: 3 }, { ...WORK, pages: [] });
    expect(walk('events')).toMatchObject({
      summary: `Kubernetes 1.34 serves this list from etcd by default. There, it evaluates 148 keys in all. ${MORE}`,
      isFromEtcd: true,
    });
    expect(walk('secrets').isFromEtcd).toBeUndefined();
    expect(walk('secrets')).toMatchObject({
      summary: `Kubernetes 1.34 answers the first page from its watch cache by default. ${LATER}. From etcd, it would evaluate 148 keys in all. ${MORE}`,
    });
  });

  it('does not guess who serves a list if the server hides its version', () => {
    expect(summaryOf(list(), {}, { requests: 1 }, WORK)).toBe(FROM_ETCD);
    expect(summaryOf(list(), {}, { requests: 1 })).toBe('');
  });

  it.each<[ServerCounts, string]>([
    [{ etcd: {}, otherLists: 2 }, "By the server's counters, it read this from etcd."],
    [{ watchCache: {}, otherLists: 2 }, "By the server's counters, its watch cache answered this."],
    [
      { etcd: {}, watchCache: {}, otherLists: 0 },
      "By the server's counters, its watch cache and etcd both served this.",
    ],
    [{ etcd: {}, watchCache: {}, otherLists: 1 }, `Kubernetes 1.34 ${CACHE}.`],
  ])('prefers the counters %o if they are clear', (counts, expected) => {
    expect(summaryOf(list(), { version: 'v1.34.3' }, { requests: 1, counts })).toBe(expected);
  });
});

describe('the answer of explain', () => {
  function explained(version: string, overrides: Partial<ListRequest>, watchCache?: boolean) {
    const facts = gatherFacts([{ origin: { kind: 'context' }, version, watchCache }]);
    const asked = explainRequestOf({ ...list().request, toEnd: false, ...overrides });
    const explanation = explain(asked, facts);
    const { answer } = summarize({ explanation, facts, asked, basis: { known: {}, text: '' } });
    return { answer, verdict: etcdVerdict(explanation).answer };
  }

  it.each(['pods', 'secrets'])('states the condition for an exact revision of %s', (resource) => {
    const exact = { resource, resourceVersion: '7', resourceVersionMatch: 'Exact' };
    const { answer, verdict } = explained('v1.34.3', exact);
    expect(answer).toContain(IF_KEPT);
    expect(answer).not.toMatch(/probably|likely/);
    expect(verdict).toBe('reads etcd if its cache lacks the revision');
  });

  it('says "by default" only if no input shows the cache', () => {
    expect(explained('v1.34.3', {}).answer).toContain(CACHE);
    expect(explained('v1.34.3', {}, true).answer).not.toContain('by default');
  });

  it("begins with the server's counters if they contradict the default", () => {
    const origin = { kind: 'context' } as const;
    const lists = { lists: 9, fetched: 900, fromCache: 0, consistentFromCache: 0 };
    const counted = { origin, fromEtcd: new Map([['pods', lists]]) };
    const facts = { ...gatherFacts([{ origin, version: 'v1.34.3' }]), counted };
    const asked = explainRequestOf(list().request);
    const basis = { known: {}, text: '' };
    expect(summarize({ explanation: explain(asked, facts), facts, asked, basis }).answer).toMatch(
      /^By its counters, this server reads such lists from etcd, so the following does not hold for it\. Kubernetes .* by default/,
    );
  });

  it('does not call an older server 1.30', () => {
    const { answer } = explained('v1.29.4', {});
    expect(answer).toMatch(/^Kubernetes 1\.29 \(from the context\) serves this list from etcd/);
    expect(answer).not.toContain('1.30');
  });

  it('names the older server in the note on an ignored shard', () => {
    const shardSelector =
      "shardRange(object.metadata.uid, '0x0000000000000000', '0x8000000000000000')";
    const facts = gatherFacts([{ version: 'v1.29.4', origin: { kind: 'context' } }]);
    const { notes } = explain(explainRequestOf(list({ shardSelector }).request), facts);
    expect(notes.join(' ')).toContain('Kubernetes 1.29 ignores shardSelector');
  });

  it('says that it holds for a custom resource if no definition was read', () => {
    expect(explained('v1.34.3', { resource: 'nests.herons.example' }).answer).toContain(
      'That holds for a custom resource',
    );
  });
});
