import { expect, it, vi } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { decodeObject, namesOf } from '#engine/kube/decode/object';
import { metadataFields } from '#engine/kube/fields/selectableFields';
import { MisplacedNotes } from '#engine/lists/targets/itemNotes';

/** Checks one object under this key. `isDecoded` says whether that needed the key as text. */
function check(key: Uint8Array, name: string, namespace?: string) {
  const namespaced = namespace !== undefined;
  const value = utf8(
    JSON.stringify({ apiVersion: 'v1', kind: 'A', metadata: { name, namespace } }),
  );
  const object = decodeObject(value, metadataFields(namespaced));
  expect(namesOf(object).name).toBe(name);
  const decode = vi.spyOn(TextDecoder.prototype, 'decode');
  const item = { key, object: { object, value }, modRevision: 1n, size: 1 };
  const notes = new MisplacedNotes({ kind: 'objects', namespaced }).notesFor([item]);
  const isDecoded = decode.mock.calls.some(([bytes]) => bytes === key);
  decode.mockRestore();
  return { isMisplaced: notes.length > 0, isDecoded };
}

it.each([
  ['/registry/pods/shop/web', 'web', 'shop'],
  ['/registry/minions/web', 'web', undefined],
])('accepts %s without making text of it', (key, name, namespace) => {
  expect(check(utf8(key), name, namespace)).toEqual({ isMisplaced: false, isDecoded: false });
});

it('accepts a name that is not ASCII, but only in UTF-8', () => {
  const key = '/registry/roles/shop/é';
  expect(check(utf8(key), 'é', 'shop').isMisplaced).toBe(false);
  expect(check(Buffer.from(key, 'latin1'), 'é', 'shop').isMisplaced).toBe(true);
});

it.each(['shop/api', 'shop/my-web', 'mall/web', 'workshop/web'])(
  'notes shop/web under the key %s',
  (path) => {
    expect(check(utf8(`/registry/pods/${path}`), 'web', 'shop').isMisplaced).toBe(true);
  },
);
