import { expect, it } from 'vitest';
import { plainRequest, type ListRequest } from '#engine/lists/request';
import { explain } from '#explain/answer/explain';
import { summarize } from '#explain/answer/summary/summary';
import { summaryLines } from '#explain/answer/summary/summaryText';
import type { KnownObjects } from '#explain/cost/model';
import { gatherFacts } from '#explain/facts/gatherFacts';
import { explainRequestOf } from '#explain/ways/explainRequest';
import { laneLabels } from '#protocol/wording/planLabels';

function summaryOf(version: string, request: Partial<ListRequest>, known: KnownObjects = {}) {
  const facts = gatherFacts([{ origin: { kind: 'context' }, version }]);
  const asked = explainRequestOf({ ...plainRequest('pods', '', 100n), toEnd: false, ...request });
  return summarize({
    explanation: explain(asked, facts),
    facts,
    asked,
    basis: { known, text: '' },
  });
}

function printed(drawingColumns: number, ...args: Parameters<typeof summaryOf>): string {
  const layout = { maxLines: 20, advice: '', more: '', drawingColumns };
  return summaryLines(summaryOf(...args), layout).join('\n');
}

it.each<[string, Partial<ListRequest>, string, string, string]>([
  ['v1.34.3', {}, '0 keys', 'up to 100 Pods', 'no keys from etcd'],
  ['v1.30.2', {}, 'one page', 'up to 100 Pods', 'one page of keys from etcd'],
  ['v1.30.2', { limit: 0n }, 'all Pods', 'all matches', 'all Pods from etcd'],
  [
    'v1.30.2',
    { labelSelector: 'a' },
    'some or all Pods',
    'up to 100 Pods',
    'until the page is full',
  ],
  ['v1.32.0', { toEnd: true }, 'later pages', 'all matches', 'its later pages from etcd'],
  [
    'v1.34.3',
    { toEnd: true },
    '0 or more keys',
    'all matches',
    'otherwise it would read its later',
  ],
])('says in words what %s reads for %o without counts', (version, request, keys, rows, said) => {
  const [lane] = laneLabels(summaryOf(version, request).plan!);
  expect(lane).toMatchObject({ keys, rows });
  expect(lane?.sentence).toContain(said);
});

it('counts one key in the singular', () => {
  const { plan } = summaryOf('v1.30.2', {}, { keys: 1 });
  expect(laneLabels(plan!)).toMatchObject([{ keys: '1 key', rows: '1 Pod' }]);
});

it('gives a range, and not the worst case, if the matches are unknown', () => {
  const { plan } = summaryOf('v1.30.2', { labelSelector: 'a' }, { keys: 5000 });
  expect(laneLabels(plan!)).toMatchObject([{ keys: '100 to 5,000 keys' }]);
});

it('has no plan for a get or a prefix', () => {
  expect(summaryOf('v1.34.3', { namespace: 'shop', name: 'web' }).plan).toBeUndefined();
  expect(summaryOf('v1.34.3', { resource: '/registry/pods/' }).plan).toBeUndefined();
});

it('draws the plan in place of the answer, and keeps the origin of the version', () => {
  const text = printed(80, 'v1.34.3', {}, { keys: 5000 });
  expect(text).toMatch(
    /^etcd ─+ 0 keys ─+> Your API server 1\.34 ─+> 100 Pods\n.* would scan 5,000/m,
  );
  expect(text).toMatch(/^For Kubernetes 1\.34\.3 \(from the context\)/m);
  expect(text).not.toContain('would read');
  expect(printed(60, 'v1.34.3', {}, { keys: 5000 })).toContain('would read no keys from etcd');
});

it.each(['pods', 'secrets'])(
  'guesses nothing about the later pages of %s in a pipe',
  (resource) => {
    const text = printed(0, 'v1.34.3', { resource, toEnd: true }, { keys: 500 });
    expect(text.replaceAll('\n', ' ')).toMatch(
      /changed in the last minutes, it would read no keys .*; otherwise it would read 400 keys/,
    );
    expect(text).not.toMatch(/^ {2}etcd /m);
  },
);

it.each(['pods', 'secrets'])('has both cases for %s in the texts of JSON and MCP', (resource) => {
  const { answer, costs } = summaryOf('v1.34.3', { resource, toEnd: true }, { keys: 500 });
  expect(answer).toMatch(/no keys from etcd, and scan 1,500 .*otherwise .* 400 keys.*scan 500 /);
  expect(costs.map(({ payer }) => payer)).toEqual(['Client', 'Flow control']);
});

it('lets the cache answer all pages since 1.38', () => {
  const { answer } = summaryOf('v1.38.0', { toEnd: true }, { keys: 500 });
  expect(answer).toContain('would read no keys from etcd, and scan 500 Pods');
});

it('keeps the origin of the version beside both cases', () => {
  expect(printed(0, 'v1.34.3', { toEnd: true })).toContain(
    'For Kubernetes 1.34.3 (from the context).',
  );
});

it.each<[number, Partial<ListRequest>]>([
  [0, { toEnd: true }],
  [100, { toEnd: true }],
  [100, { resourceVersion: '0' }],
  [100, {}],
])('names aggregated APIs once beside another note, in %i columns for %o', (columns, request) => {
  const text = printed(columns, 'v1.34.3', { resource: 'nests.herons.example', ...request });
  expect(text.replaceAll('\n', ' ').match(/not for an aggregated API/g)).toHaveLength(1);
});
