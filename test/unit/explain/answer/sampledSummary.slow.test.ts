import { expect, it } from 'vitest';
import { exactly } from '#common/text/estimatedFigure';
import { findBasis } from '#explain/answer/measure/basis';
import { estimateOf } from '#explain/answer/estimate/estimate';
import { indexedKeys, measuredKeys } from '#explain/answer/estimate/estimateSample';
import { estimateText } from '#explain/answer/estimate/estimateText';
import { explain } from '#explain/answer/explain';
import { summarize } from '#explain/answer/summary/summary';
import { summaryLines } from '#explain/answer/summary/summaryText';
import { explainRequestOfQuery } from '#explain/ways/explainRequest';
import { request } from '../../selectors/language/query/support';
import { knownServer as facts } from './support';

function explained(query: string, matched: number, isFair = true, objects = 500) {
  const asked = explainRequestOfQuery(request(query)!);
  const sample = indexedKeys({ keys: 9000, objects, places: 1, matched, isFair });
  const stored = { ...sample, bytesPerKey: exactly(2000), revision: '700' };
  const explanation = explain(asked, facts);
  return {
    ...summarize({ explanation, facts, asked, basis: findBasis(asked, facts, stored) }),
    table: estimateText(estimateOf(asked, explanation, stored)!),
  };
}

it.each([
  ['context', 0, undefined],
  ['scrape', 0, undefined],
  ['context', 30, 30],
  ['etcd', 0, 0],
  ['flag', 0, 0],
] as const)('trusts a count of 0 only if it cannot lag: %s, %i', (kind, keys, known) => {
  const asked = explainRequestOfQuery(request('list pods -A')!);
  const stored = new Map([['pods', { keys, bytes: undefined, origin: { kind } }]]);
  expect(findBasis(asked, { ...facts, stored }, undefined).known.keys).toBe(known);
});

it('gives an upper bound for a sample without a match', () => {
  const { answer, costs, cheaper, table } = explained('list pods -l app=web', 0);
  expect(answer).toMatch(/scan 9,000 Pods in its watch cache\. It sends 0 to \d+ Pods/);
  expect(costs[0]?.text).toMatch(/fewer than \d+ objects, size unknown/);
  expect(cheaper.find(({ name }) => name === 'protobuf')?.saves).toBe('bytes and encoding time');
  expect(table).toMatch(/of which fewer than \d+ match/);
  expect(table).toMatch(/This query .* fewer than \d+ /);
});

it('shows ranges for a sample with few matches, and promises no figure as a saving', () => {
  const { answer, costs, cheaper } = explained('list events -l app=web --limit=20', 3);
  expect(answer).toMatch(/read [\d,]+ to [\d,]+ keys/);
  expect(costs[0]?.text).toMatch(/ keys, [\d.]+ [kM]B to [\d.]+ MB/);
  expect(cheaper.find(({ name }) => name === 'oneNamespace')?.saves).not.toMatch(/\d/);
});

it('keeps the notes and the best way when the paragraphs on later pages do not fit', () => {
  const toTheEnd = Array.from({ length: 20 }, () => 'More pages follow.');
  const summary = { ...explained('list pods -l app=web', 400), notes: ['Read me.'], toTheEnd };
  const lines = summaryLines(summary, { maxLines: 20, advice: '', more: 'add --verbose' });
  expect(lines).toHaveLength(20);
  expect(lines.join('\n')).toMatch(/Note: Read me\..*\nCheaper\n.*\n\d+ more notes and 4 more/s);
});

it('shows one figure for a sample with many matches', () => {
  expect(explained('list pods -l app=web', 400).answer).toContain('sends ~7,200 Pods');
});

it('says that the matches of an unfair sample are unknown', () => {
  const { missing, cost, table } = explained('list pods -l app=web', 0, false);
  expect(missing).toBe('matchRate');
  expect(cost?.sent.objects).toBeUndefined();
  expect(table).toMatch(/This query .* unknown /);
});

it('prints a limit of 1,000 whole where nothing is counted', () => {
  const asked = explainRequestOfQuery(request('list events -l app=web --limit=1000')!);
  const basis = findBasis(asked, facts, undefined);
  const { answer } = summarize({ explanation: explain(asked, facts), facts, asked, basis });
  expect(answer).toContain('It sends up to 1,000 Events.');
});

it('shows the range from the first keys to the last if all matches were counted', () => {
  const { answer } = explained('list events -l app=web --limit=20', 400, true, 9000);
  expect(answer).toContain('read 20 to 9,000 keys');
});

it.each([
  ['list pods --resource-version=701', true],
  ['list events --resource-version=701 --resource-version-match=Exact', true],
  ['list pods --resource-version=700', false],
  ['list pods', false],
  ['/api/v1/pods?watch=true&resourceVersion=701', false],
])('says whether "%s" is refused at revision 700', (query, isRefused) => {
  const refusal =
    'This request will be refused: resourceVersion 701 does not exist yet, since the cluster is at 700.';
  expect(explained(query, 3).answer.startsWith(refusal)).toBe(isRefused);
});

it('gives no object size for an empty range', () => {
  const cost = { requests: 1, keys: 0, bytes: 0 };
  const stored = measuredKeys({ keys: 0, places: [], at: [], isFair: true, unreadable: 0, cost });
  expect(stored).not.toHaveProperty('bytesPerKey');
});

it.each([
  ['list events -A', 5, true],
  ['list events -A', 50, false],
  ['GET /api/v1/events?limit=5', 5000, false],
])('says whether %s of %i objects is small', (query, keys, isSmall) => {
  const asked = explainRequestOfQuery(request(query)!);
  const basis = { known: { keys, bytesPerKey: exactly(500) }, text: '' };
  const { answer } = summarize({ explanation: explain(asked, facts), facts, asked, basis });
  expect(answer.includes('This list is small')).toBe(isSmall);
});

it('does not call a list small if its run received much more than estimated', () => {
  const asked = explainRequestOfQuery(request('list events -A')!);
  const known = { keys: 5, bytesPerKey: exactly(500) };
  const basis = { known, text: '', sent: { objects: 5, bytes: 900_000 } };
  const { answer } = summarize({ explanation: explain(asked, facts), facts, asked, basis });
  expect(answer).not.toContain('This list is small');
});

it.each([
  ['kubectl get pods -A', 'otherwise it would read 8,500 keys'],
  ['GET /api/v1/pods?limit=5&resourceVersion=5&resourceVersionMatch=Exact', 'read 5 keys'],
])('gives the keys of both cases if a snapshot decides: %s', (query, keys) => {
  const { answer } = explained(query, 500);
  expect(answer).toContain('if its cache still has the revision, it would read no keys');
  expect(answer).toContain(keys);
});

it.each([
  ['nothing was selected', {}, true],
  ['a run selected by it', { sent: { objects: 1, bytes: 900 } }, false],
  ['a sample selected by it', { known: { matches: { kind: 'all' } } }, false],
] as const)("doubts a custom resource's field unless it worked: %s", (_, more, doubts) => {
  const query = request('list nests.birds.example --field-selector spec.tree=oak')!;
  const asked = { ...explainRequestOfQuery(query), namespaced: true, path: '/birds.example/nests' };
  const basis = { known: {}, text: '', ...more };
  const { answer } = summarize({ explanation: explain(asked, facts), facts, asked, basis });
  expect(answer.includes('selectableFields')).toBe(doubts);
});

it('gives a range of keys if all objects were read across a compaction', () => {
  const places = [{ objects: 400, matched: 40, bytes: 400_000, addedBytes: 0, matchedBytes: 0 }];
  const cost = { requests: 2, keys: 400, bytes: 400_000 };
  const stored = measuredKeys({ keys: 400, places, isFair: true, unreadable: 0, cost });
  const asked = explainRequestOfQuery(request('GET /api/v1/events?labelSelector=a&limit=5')!);
  const basis = findBasis(asked, facts, stored);
  const summary = summarize({ explanation: explain(asked, facts), facts, asked, basis });
  expect(summary.cost?.etcd.keys).toMatchObject({ low: 5, high: 400 });
  expect(summary.basis).toContain('all read while etcd was compacted');
});
