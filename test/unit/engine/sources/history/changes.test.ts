import { expect, it } from 'vitest';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { changedPaths, findAuthor, findWriter, pathText } from '#engine/sources/history/changes';

it('ignores the metadata that the API server changes by itself', () => {
  const object = (n: number) => ({
    metadata: { resourceVersion: `${n}`, generation: n, managedFields: [n], labels: { n: `${n}` } },
    spec: { generation: n },
  });
  expect(changedPaths(object(1), object(2)).map(pathText)).toEqual([
    'metadata.labels.n',
    'spec.generation',
  ]);
});

it.each<[JsonObject, JsonObject, string[]]>([
  [{}, { annotations: { note: 'a' } }, ['metadata.annotations.note']],
  [{ labels: { app: 'a', tier: 'b' } }, {}, ['metadata.labels.app', 'metadata.labels.tier']],
  [{}, { annotations: {} }, ['metadata.annotations']],
  [{ labels: { app: 'a' } }, { labels: 'damaged' }, ['metadata.labels']],
  [{}, { data: 'text' }, ['metadata.data']],
  [{}, { affinity: { nodeAffinity: {} } }, ['metadata.affinity']],
])("names the keys of a user's map that comes or goes: %j to %j", (older, newer, fields) => {
  expect(changedPaths({ metadata: older }, { metadata: newer }).map(pathText)).toEqual(fields);
});

const entry = (manager: string, fieldsV1: JsonObject, time = '2026-01-01T10:00:00Z') => ({
  manager,
  time,
  fieldsV1,
});
const pod = (...managedFields: JsonObject[]): JsonObject => ({
  metadata: { managedFields },
  spec: { containers: [{ image: 'registry.example/web:1' }] },
  status: { phase: 'Running' },
});
const ofItem = (fields: JsonObject) => ({ 'f:spec': { 'f:containers': { 'k:{}': fields } } });
const helm = entry('helm', ofItem({ 'f:image': {} }));
const kubelet = entry('kubelet', { 'f:status': {} });
const injector = entry('injector', {
  'f:spec': { 'f:containers': { '.': {}, 'k:{}': { 'f:env': {} } } },
});

it.each([
  ['spec.containers.[].image', 'helm'],
  ['status.phase', 'kubelet'],
  ['spec', undefined],
  ['metadata.labels', undefined],
])('names the only owner of %s as its writer, if no entry has a new time', (path, writer) => {
  const object = pod(helm, kubelet, injector, entry('', { 'f:status': {} }));
  expect(findWriter(object, object, [path.split('.')])).toBe(writer);
});

it('prefers the manager whose entry has a new time', () => {
  const later = pod(helm, { ...kubelet, time: '2026-01-02T10:00:00Z' });
  expect(findWriter(pod(helm, kubelet), later, [['spec']])).toBe('kubelet');
});

it('names the owner of the largest field as the author, whatever the size of managedFields', () => {
  expect(findAuthor(pod(helm, entry('k'.repeat(100), { 'f:status': {} })))).toBe('helm');
});

it('prefers the manager that names a field to one that has only its emptied map', () => {
  const object = pod(kubelet, entry('prober', { 'f:status': { 'f:phase': {} } }));
  expect(findWriter(object, object, [['status', 'phase']])).toBe('prober');
});

it("names a list's manager for a new order", () => {
  const object = pod(helm, kubelet);
  const paths = changedPaths({ spec: { containers: [1, 2] } }, { spec: { containers: [2, 1] } });
  expect(findWriter(object, object, paths)).toBe('helm');
});
