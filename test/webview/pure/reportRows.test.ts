/** The order of a report's rows, and what they do. */
import { expect, it, vi } from 'vitest';
import { ProgramTable } from '../../../webview/reports/audit/programs';
import { actionOf } from '../../../webview/reports/usage/resourceTree';

it.each([
  ['pods', 'Measure pods'],
  ['secrets', 'Measure secrets, which downloads their values'],
])('offers to measure %s whose objects were not read, and not to list them', (resource, title) => {
  const list = { resource, namespace: '' };
  const bar = { live: 1, history: 0, margin: 0, isEstimated: false };
  const cells = [{ value: resource, text: resource, certainty: 'measured' }] as const;
  const send = vi.fn();
  const action = actionOf({ cells, item: { bar, list, measure: list } }, send);
  action?.run();
  expect(action?.title).toBe(title);
  expect(send.mock.calls).toEqual([[{ kind: 'measure', list }]]);
});

it.each([
  ['secrets', true, 'List secrets, which downloads their values'],
  ['pods', true, 'List pods'],
  ['secrets', false, 'List secrets'],
])('offers to list %s; Secrets were only counted: %s', (resource, areUnsized, title) => {
  const list = { resource, namespace: 'shop' };
  const bar = { live: 0, history: 0, margin: 0, isEstimated: false };
  const cells = [{ value: resource, text: resource, certainty: 'measured' }] as const;
  const unsized = areUnsized ? { ...list, resource: 'secrets' } : undefined;
  expect(actionOf({ cells, item: { bar, list } }, vi.fn(), unsized)?.title).toBe(title);
});

it.each([
  [true, 9],
  [false, 11],
])('shows a quiet program with a remark before "Show more": %s', (showsNotableRows, place) => {
  const rows = Array.from({ length: 12 }, (_, n) => ({
    item: { caller: `p${n}`, counts: { load: 12 - n }, ...(n === 11 && { notable: 'remark' }) },
  }));
  const report = { shown: { tables: [{ columns: [], rows }] } };
  const props: unknown = { report, measure: 'load', showsNotableRows };
  const view = ProgramTable(props as Parameters<typeof ProgramTable>[0]);
  expect(view.props).toHaveProperty(['table', 'rows', place, 'item', 'caller'], 'p11');
});
