import { expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { prefixTarget } from '#engine/lists/targets/target';
import type { ListChange } from '#engine/store/watch/watchList';
import { ChangedObjects, MAX_KEPT_BYTES } from '#lsp/lists/changedObjects';

const FIRST_SEEN = [{ text: '(first change seen)', count: 1 }];
const decoder = prefixTarget('/').decoder({ readsFields: false, onNonObject: () => undefined });

function startWatch() {
  const changed = new ChangedObjects({ asStored: true });
  const add = (type: ListChange<unknown>['type'], name: string, text: string) => {
    const kv = { key: utf8(name), value: utf8(text), modRevision: 1n };
    const object = decoder.decode(kv.value, kv);
    return changed.add({ type, item: { ...kv, size: text.length, object } });
  };
  const write = (name: string, data: object, manager = '') =>
    add('MODIFIED', name, configMap(data, manager));
  return { changed, add, write };
}

function configMap(data: object, manager = ''): string {
  const managedFields = [{ manager, fieldsV1: { 'f:data': { 'f:level': {} } } }];
  return JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { managedFields }, data });
}

it('counts the changes of two writers that fight over a field', () => {
  const { write } = startWatch();
  expect(write('a', { level: '0' }, 'restorer')).toEqual(FIRST_SEEN);
  write('a', { level: '1' }, 'tuner');
  write('a', { level: '0' }, 'restorer');
  write('a', { level: '1' }, 'tuner');
  expect(write('a', { level: '2' }, 'tuner')).toEqual([
    { text: 'owned by tuner: data.level', count: 1 },
    { text: 'by tuner: data.level', count: 2 },
    { text: 'by restorer: data.level', count: 1 },
  ]);
});

it('keeps only the 20 latest texts', () => {
  const { write } = startWatch();
  const all = Array.from({ length: 23 }, (_, i) => write('a', { level: String(i) }, `m${i}`));
  expect(all.at(-1)).toHaveLength(20);
  expect(all.at(-1)?.at(-1)?.text).toBe('by m3: data.level');
});

it.each([
  [{ status: { ready: 1 } }, true],
  [{ status: { ready: 1 }, spec: 1 }, undefined],
  [{ statusPage: 1 }, undefined],
])('tells whether %j changes only the status', (fields, isStatus) => {
  const { add } = startWatch();
  const type = { apiVersion: 'bake.io/v1', kind: 'Kiln' };
  add('ADDED', 'a', JSON.stringify(type));
  expect(add('MODIFIED', 'a', JSON.stringify({ ...type, ...fields }))[0]?.isStatus).toBe(isStatus);
});

it('compares with an added object, but not with a deleted one or across a gap', () => {
  const { changed, add, write } = startWatch();
  expect(add('ADDED', 'a', configMap({ level: '0' }))).toEqual([]);
  expect(write('a', { level: '1' })).toEqual([{ text: 'data.level', count: 1 }]);
  expect(add('DELETED', 'a', configMap({ level: '1' }))).toEqual([]);
  expect(write('a', { level: '2' })).toEqual(FIRST_SEEN);
  changed.clear();
  expect(write('a', { level: '3' })).toEqual(FIRST_SEEN);
});

it('says nothing about a value that is no object', () => {
  expect(startWatch().add('MODIFIED', 'a', 'plain')).toEqual([]);
});

it('drops the object that changed longest ago when it is full', () => {
  const { write } = startWatch();
  const large = { level: 'x'.repeat(MAX_KEPT_BYTES * 0.4) };
  for (const name of ['a', 'b', 'a', 'c']) write(name, large);
  expect(write('a', {})).not.toEqual(FIRST_SEEN);
  expect(write('b', {})).toEqual(FIRST_SEEN);
});
