import { expect, it } from 'vitest';
import { defaultQuery, type ListColumns, type ListRow } from '../../../server/protocol/model';
import type { Controller } from '../../../webview/controller';
import { rowMenuEntries } from '../../../webview/views/rowMenu';
import * as data from '../support/data';

function linksOf(row: ListRow, columns: ListColumns): string {
  const controller = { store: { state: { run: { columns, query: defaultQuery } } } } as Controller;
  return rowMenuEntries([row], controller, () => undefined)
    .flatMap((entry) => /^Show (?!history)(.+)/.exec(entry?.text ?? '')?.[1] ?? [])
    .join(' ');
}

it.each([
  ['events', 'Event', 'object'],
  ['events.events.k8s.io', 'Event', 'object'],
  ['events.example.com', 'Event', 'Events owner'],
  ['deployments.apps', 'Deployment', 'Pods ReplicaSets Events owner'],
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
