import { expect, it, vi } from 'vitest';
import { defaultQuery, type ListColumns, type ListRow } from '#protocol/model';
import type { Controller } from '../../../../webview/panel/controller';
import { initialState } from '../../../../webview/panel/state/state';
import { rowMenuEntries } from '../../../../webview/panel/views/rows/rowMenu';
import * as data from '../../support/data';

function menuOf(row: ListRow, columns: ListColumns, status = data.connected()): string[] {
  const state = { ...initialState(), status, run: { columns, query: defaultQuery } };
  const controller: unknown = { store: { state } };
  const entries = rowMenuEntries([row], controller as Controller, () => undefined);
  return entries.map((entry) => entry?.text ?? '');
}

function linksOf(row: ListRow, columns: ListColumns): string {
  return menuOf(row, columns)
    .flatMap((text) => /^Show (?!history|manifests|what fills)(.+)/.exec(text)?.[1] ?? [])
    .join(' ');
}

it('offers history only where the source has it', () => {
  const columns = { resource: 'pods', headers: [] };
  const without = Object.assign(data.connected(), { cannot: { history: 'it keeps none' } });
  expect(menuOf(data.row(1), columns)).toContain('Show history');
  expect(menuOf(data.row(1), columns, without)).not.toContain('Show history');
});

it.each([
  ['namespaces', 'Namespace', true],
  ['namespaces.bus.example.com', 'Namespace', false],
  ['nodes', 'Node', false],
])('offers what fills a row of %s only for a Namespace', (resource, one, isOffered) => {
  const columns = { resource, headers: [], kind: { one, many: `${one}s` } };
  expect(menuOf(data.row(1), columns).join().includes('Show what fills etcd')).toBe(isOffered);
});

it('offers a kubectl command for each decoded object', () => {
  const columns = { resource: 'pods', headers: [] };
  expect(menuOf(data.row(0), columns)).toContain('Copy as kubectl');
  expect(menuOf(data.row(0, { created: '' }), columns)).not.toContain('Copy as kubectl');
  const state = {
    ...initialState(),
    status: data.connected(),
    run: { query: defaultQuery, served: true },
  };
  const copyCommandOf = vi.fn();
  const controller: unknown = { store: { state }, outputs: { copyCommandOf } };
  const entries = rowMenuEntries([data.row(0)], controller as Controller, () => undefined);
  for (const entry of entries) if (entry?.text.startsWith('Copy as')) entry.act();
  const query = { namespace: 'web', fieldSelector: 'metadata.name=nginx-000000', named: true };
  expect(copyCommandOf.mock.calls).toMatchObject([
    [query, 'kubectl', 'kubectl command'],
    [query, 'kubectlRaw', 'kubectl command'],
  ]);
});

it('offers a recovery only for an object of a source with history', () => {
  const columns = { resource: 'pods', headers: [] };
  const without = Object.assign(data.connected(), { cannot: { history: 'it keeps none' } });
  const item = 'Show manifests for recovery';
  expect(menuOf(data.row(1), columns)).toContain(item);
  expect(menuOf(data.row(1), columns, without)).not.toContain(item);
  expect(menuOf(data.row(1, { value: 'hello' }), columns)).not.toContain(item);
});

it.each([
  ['events', 'Event', 'object'],
  ['events.events.k8s.io', 'Event', 'object'],
  ['events.example.com', 'Event', 'Events owner'],
  ['deployments.apps', 'Deployment', 'Pods ReplicaSets Events owner'],
  ['statefulsets.apps', 'StatefulSet', 'Pods PVCs Events owner'],
  ['statefulsets.example.com', 'StatefulSet', 'Events owner'],
  ['namespaces', 'Namespace', 'all kinds, including Secrets Events owner'],
  ['namespaces.example.com', 'Namespace', 'Events owner'],
  ['deployments.example.com', 'Deployment', 'Events owner'],
])('offers the links that fit a row of %s', (resource, one, links) => {
  const columns = { resource, headers: [], kind: { one, many: `${one}s` } };
  expect(linksOf(data.row(1), columns)).toBe(links);
});

it.each([
  ['v1', 'Event', 'object'],
  ['example.com/v1', 'Event', 'Pods Events owner'],
  ['apps/v1', 'Deployment', 'Pods ReplicaSets Events owner'],
  ['example.com/v1', 'Deployment', 'Pods Events owner'],
])('offers the links that fit %s %s in a list of several kinds', (version, kind, links) => {
  const row = data.row(1, { cells: [kind], storage: [version, ''] });
  expect(linksOf(row, { resource: '/registry/', headers: ['KIND'] })).toBe(links);
});

it.each([
  ['a label', 'done', '', ['', 'Filter by app=web']],
  ['no label that the list selects already', 'done', 'app == web', []],
  ['no label while the list runs', 'running', '', []],
])('offers to filter by %s', (_, phase, labelSelector, last) => {
  const run = { phase, query: { ...defaultQuery, labelSelector } };
  const controller: unknown = {
    store: { state: { ...initialState(), status: data.connected(), run } },
  };
  const row = data.row(1, { labels: [['app', 'web']] });
  const entries = rowMenuEntries([row], controller as Controller, () => undefined);
  const texts = entries.map((entry) => entry?.text ?? '');
  expect(texts.slice(texts.indexOf('Copy as kubectl --raw') + 1, -2)).toEqual(last);
});

it("offers to add or remove the column of each of the row's labels", () => {
  const run = { query: defaultQuery, columns: { resource: 'pods', headers: [] } };
  const columnChoices = { pods: { widths: [], labels: ['app'] } };
  const showLabel = vi.fn();
  const controller: unknown = {
    store: { state: { ...initialState(), run, columnChoices } },
    rows: { showLabel },
  };
  const row = data.row(0, { labels: Object.entries({ app: 'web', tier: '' }) });
  const entries = rowMenuEntries([row], controller as Controller, () => undefined).slice(-2);
  expect(entries.map((entry) => entry?.text)).toEqual([
    'Remove column label:app',
    'Add column label:tier',
  ]);
  for (const entry of entries) entry?.act();
  expect(showLabel.mock.calls).toEqual([
    ['app', false],
    ['tier', true],
  ]);
  expect(menuOf(data.row(0, { labels: [] }), run.columns).at(-1)).toBe('Copy as kubectl --raw');
});
