import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { compareVersions } from '#engine/sources/history/compareStates';

const TIME = '2026-01-01T10:00:00Z';
const entry = (manager: string, spec: object, time = TIME) => ({
  manager,
  operation: 'Update',
  time,
  fieldsV1: { 'f:spec': spec },
});

const kiln = (spec: object, managedFields: object[], apiVersion = 'bake.io/v1') => ({
  apiVersion,
  kind: 'Kiln',
  metadata: { name: 'a', managedFields },
  spec,
});

const compare = (before: object, after: object, key = '/registry/bake.io/kilns/a') =>
  compareVersions(utf8(JSON.stringify(before)), utf8(JSON.stringify(after)), { key: utf8(key) });

const HEAT = entry('tuner', { 'f:heat': {} });
const FAN = entry('blower', { 'f:fan': {} });

it('names the writer whose entry has a new time, and no owner beside it', () => {
  const later = entry('tuner', { 'f:heat': {} }, '2026-01-01T10:00:01Z');
  expect(compare(kiln({ heat: 1 }, [HEAT]), kiln({ heat: 2 }, [later]))).toEqual({
    fields: ['spec.heat'],
    writer: 'tuner',
    time: later.time,
  });
});

it('names only the owner of a second write within one second', () => {
  const [before, after] = [1, 2].map((heat) => kiln({ heat, fan: 1 }, [HEAT, FAN]));
  expect(compare(before!, after!)).toEqual({ fields: ['spec.heat'], owner: 'tuner' });
});

it.each([
  ['two managers own the changed fields', { heat: 1, fan: 1 }, { heat: 2, fan: 2 }, [HEAT, FAN]],
  ['two managers share the field', { heat: 1 }, { heat: 2 }, [HEAT, { ...HEAT, manager: 'b' }]],
  ['a changed field has no owner', { heat: 1, fan: 1 }, { heat: 2, fan: 2 }, [HEAT]],
  ['a field was removed', { heat: { low: 1, high: 2 } }, { heat: { low: 1 } }, [HEAT]],
  ['an item was removed', { heat: [1, 2] }, { heat: [1] }, [HEAT]],
  ['one item lost a field', { heat: [{ a: 1 }, { a: 1 }] }, { heat: [{ a: 1 }, {}] }, [HEAT]],
  ['nothing changed', { heat: 1 }, { heat: 1 }, [HEAT]],
])('names nobody if %s', (_, before, after, managers) => {
  expect(Object.keys(compare(kiln(before, managers), kiln(after, managers)))).toEqual(['fields']);
});

it('names the owner although another manager lost its entry', () => {
  const change = compare(kiln({ heat: [1] }, [HEAT, FAN]), kiln({ heat: [1, 2] }, [HEAT]));
  expect(change).toEqual({ fields: ['spec.heat'], owner: 'tuner' });
});

describe('beside a manager whose map has no entries left', () => {
  const creator = entry('creator', { 'f:dials': {} });
  const ownerOf = (...managers: object[]) =>
    compare(kiln({ dials: { a: 1 } }, managers), kiln({ dials: { a: 2 } }, managers)).owner;

  it('names the manager that names the field', () => {
    expect(ownerOf(creator, entry('tuner', { 'f:dials': { 'f:a': {} } }))).toBe('tuner');
  });

  it('names the owner of the whole map if nobody names the field', () => {
    expect(ownerOf(creator, FAN)).toBe('creator');
  });

  it('names nobody if two own the whole map', () => {
    expect(ownerOf(creator, { ...creator, manager: 'second' })).toBeUndefined();
  });
});

it.each([
  ['two items swap', [{ a: 1 }, { a: 2 }], [{ a: 2 }, { a: 1 }], ['spec.list (order only)']],
  ['texts rotate', ['a', 'b', 'c'], ['c', 'a', 'b'], ['spec.list (order only)']],
  ['items swap, and one changes', [{ a: 1 }, { a: 2 }], [{ a: 3 }, { a: 1 }], ['spec.list[].a']],
  ['an item takes the place of a repeated one', [1, 1, 2], [2, 2, 1], ['spec.list[]']],
  ['an inner list is reordered', [{ a: [1, 2] }], [{ a: [2, 1] }], ['spec.list[].a (order only)']],
  ['nothing moves', [1, 2], [1, 2], []],
])('names the fields if %s', (_, before, after, fields) => {
  expect(compare(kiln({ list: before }, []), kiln({ list: after }, [])).fields).toEqual(fields);
});

describe('in a list whose items have keys', () => {
  const tray = (name: string, heat = 1) => ({ name, heat });
  const owning = (manager: string, ...names: string[]) => {
    const items = names.map((name) => [`k:{"name":"${name}"}`, { 'f:name': {}, 'f:heat': {} }]);
    return entry(manager, { 'f:trays': Object.fromEntries(items) as object });
  };
  const ownerOf = (before: object[], after: object[], ...managers: object[]) =>
    compare(kiln({ trays: before }, managers), kiln({ trays: after }, managers)).owner;
  const [top, low] = [tray('top'), tray('low')];

  it("names the changed item's owner, although another owns that field of another item", () => {
    const managers = [owning('maker', 'top'), owning('tuner', 'low')];
    expect(ownerOf([top, low], [top, tray('low', 2)], ...managers)).toBe('tuner');
  });

  it('names nobody for an item without an owner, as an eviction adds one to conditions', () => {
    expect(ownerOf([top], [top, low], owning('maker', 'top'))).toBeUndefined();
    expect(ownerOf([top, low], [top, tray('low', 2)], owning('maker', 'top'))).toBeUndefined();
  });

  it('names nobody for a new order', () => {
    expect(ownerOf([top, low], [low, top], owning('maker', 'top', 'low'))).toBeUndefined();
  });

  it('reads each key of a long list only once', () => {
    const names = Array.from({ length: 300 }, (_, i) => `tray-${i}`);
    const [cold, hot] = [1, 2].map((heat) => names.map((name) => tray(name, heat)));
    const parse = vi.spyOn(JSON, 'parse');
    onTestFinished(() => parse.mockRestore());

    expect(ownerOf(cold!, hot!, owning('maker', ...names))).toBe('maker');
    expect(parse.mock.calls.length).toBeLessThan(2 * names.length);
  });

  it('names nobody if the key is damaged', () => {
    expect(ownerOf([top], [tray('top', 2)], owning('maker', '"top'))).toBeUndefined();
  });
});

it('ignores the version in which the object is stored', () => {
  const change = compare(kiln({ heat: 1 }, [], 'bake.io/v1beta1'), kiln({ heat: 2 }, []));
  expect(change.fields).toEqual(['spec.heat']);
});

it("names a Secret's changed key, but nothing inside a masked value", () => {
  const secret = (phrase: string, inner: string) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'a' },
    data: { phrase: btoa(phrase), same: btoa('same') },
    extra: { outer: { [inner]: 1 } },
  });
  const change = compare(secret('one', 'first'), secret('two', 'second'), '/registry/secrets/a/a');
  expect(change).toEqual({ fields: ['data.phrase', 'extra.outer'] });
});

it("names nothing inside another kind under a Secret's key", () => {
  const change = compare(kiln({ one: 1 }, []), kiln({ two: 1 }, []), '/registry/secrets/a/a');
  expect(change).toEqual({ fields: ['spec'] });
});

it('says that it cannot compare encrypted values', () => {
  const value = utf8('k8s:enc:aescbc:v1:one:0123');
  expect(compareVersions(value, value, { key: utf8('/a') })).toEqual({ unknown: 'unreadable' });
});
