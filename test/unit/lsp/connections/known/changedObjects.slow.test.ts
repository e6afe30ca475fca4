import type { RunRecord } from '#protocol/model';
import { describe, expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { prefixTarget } from '#engine/lists/targets/target';
import type { ListChange } from '#engine/store/watch/watchList';
import { ChangedObjects, MAX_KEPT_BYTES, RecentLists } from '#lsp/connections/known/changedObjects';
import { query } from '../../../client/support';

const NOW = 5000;
const FORM = { asStored: true };
const decoder = prefixTarget('/').decoder({ readsFields: false, onNonObject: () => undefined });

function configMap(data: object, manager = '', time?: string): string {
  const managedFields = [{ manager, time, fieldsV1: { 'f:data': { 'f:level': {} } } }];
  return JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { managedFields }, data });
}

const level = (value: number, manager?: string) => configMap({ level: String(value) }, manager);

/** Lists the objects, and returns ways to change them. Each returns the object's changes. */
function startWatch(
  objects: Record<string, string> = { a: level(0) },
  labelSelector = query.labelSelector,
) {
  const changed = new ChangedObjects({ ...query, labelSelector }, () => undefined);
  let latest = 0n;
  const item = (name: string, text: string, modRevision = ++latest) => {
    const kv = { key: utf8(name), value: utf8(text), modRevision };
    return { ...kv, size: text.length, object: decoder.decode(kv.value, kv) };
  };
  const changesOf = (name: string) =>
    changed.changesOf(utf8(name))?.map(({ text, count }) => `${count}× ${text}`);
  const send = (type: ListChange<unknown>['type'], name: string, text: string, at?: bigint) => {
    changed.add(changed.kept.apply({ type, item: item(name, text, at) }), FORM, NOW);
    return changesOf(name);
  };
  const write = (name: string, text: string, at?: bigint) => send('MODIFIED', name, text, at);
  const listAgain = (...rows: [name: string, text: string, revision?: bigint][]) => {
    changed.kept.beginList();
    for (const row of rows) {
      const change = changed.kept.applyListed(item(...row));
      if (change) changed.add(change, FORM, NOW);
    }
    changed.endList();
  };

  changed.kept.addRows(Object.entries(objects).map(([name, text]) => item(name, text)));
  return { changed, changesOf, send, write, listAgain };
}

it('counts every change of two writers that fight over a field, from the first', () => {
  const { write } = startWatch();
  write('a', level(1, 'tuner'));
  write('a', level(0, 'restorer'));
  write('a', level(1, 'tuner'));
  expect(write('a', level(2, 'tuner'))).toEqual([
    '1× possibly by tuner: data.level',
    '2× by tuner: data.level',
    '1× by restorer: data.level',
  ]);
});

it("takes a change's time from managedFields, or else says when it was seen", () => {
  const { changed, write } = startWatch();
  const time = '2026-01-01T10:00:00Z';
  write('a', configMap({ level: '1' }, 'tuner', time));
  write('a', configMap({ level: '2' }, 'tuner', time));
  expect(changed.changesOf(utf8('a'))).toEqual([
    { text: 'possibly by tuner: data.level', count: 1, at: NOW },
    { text: 'by tuner: data.level', count: 1, at: Date.parse(time), isStated: true },
  ]);
});

it('forgets the writers of an object that was deleted and created again during a gap', () => {
  const withUid = (uid: string, text: string) => text.replace('"metadata":{', `$&"uid":"${uid}",`);
  const { write, listAgain, changesOf } = startWatch({ a: withUid('old', level(0)) });
  write('a', withUid('old', level(1, 'tuner')));
  listAgain(['a', withUid('new', level(0))]);
  expect(changesOf('a')).toEqual(['1× while not watching: deleted and created again']);
});

it('keeps only the 20 latest texts', () => {
  const { write } = startWatch();
  const all = Array.from({ length: 23 }, (_, i) => write('a', level(i + 1, `m${i}`)));
  expect(all.at(-1)).toHaveLength(20);
  expect(all.at(-1)?.at(-1)).toBe('1× by m3: data.level');
});

it('compares with an added object, but not with a deleted one', () => {
  const { send, write } = startWatch({}, '');
  expect(send('ADDED', 'a', level(0))).toEqual(['1× created']);
  expect(write('a', level(1))).toEqual(['1× data.level', '1× created']);
  expect(send('DELETED', 'a', level(1))).toBeUndefined();
  expect(write('a', level(2))).toEqual(['1× (the state before was not kept)']);
});

it('says nothing about a value that is no object', () => {
  expect(startWatch().write('a', 'plain')).toBeUndefined();
  expect(startWatch().send('ADDED', 'b', 'plain')).toBeUndefined();
});

it('does not claim that an object is new, if it may only be new to the list', () => {
  const { send, listAgain, changesOf } = startWatch({}, 'app=web');
  expect(send('ADDED', 'a', level(0))).toEqual(['1× created or began to match']);
  listAgain(['b', level(0)]);
  expect(changesOf('b')).toBeUndefined();
  listAgain(['c', level(0)]);
  expect(changesOf('c')).toEqual(['1× while not watching: created or began to match']);
});

describe('a resumed watch', () => {
  it('counts no event twice', () => {
    const { write } = startWatch();
    write('a', level(1), 5n);
    write('a', level(2), 6n);
    write('a', level(1), 5n);
    expect(write('a', level(2), 6n)).toEqual(['2× data.level']);
    expect(write('a', level(3), 7n)).toEqual(['3× data.level']);
  });

  it('keeps the changes of an object whose namesake is deleted once more', () => {
    const { send, write } = startWatch({ a: level(0) }, '');
    send('DELETED', 'a', level(0), 5n);
    send('ADDED', 'a', level(1), 6n);
    write('a', level(2), 7n);
    expect(send('DELETED', 'a', level(0), 5n)).toEqual(['1× data.level', '1× created']);
  });

  it('counts every event of an API without revisions', () => {
    const { write } = startWatch();
    write('a', level(1), 0n);
    expect(write('a', level(2), 0n)).toEqual(['2× data.level']);
  });

  it('accepts a deletion with the revision of the last write', () => {
    const { send, write } = startWatch();
    write('a', level(1), 5n);
    expect(send('DELETED', 'a', level(1), 5n)).toBeUndefined();
  });
});

describe('a new list', () => {
  it('keeps the writers, and names the fields of a change in the gap without one', () => {
    const { changesOf, write, listAgain } = startWatch({ a: level(0), b: level(0) });
    write('a', level(1, 'tuner'), 5n);
    listAgain(['a', level(1, 'tuner'), 5n], ['b', level(7, 'last'), 9n], ['c', level(0), 10n]);
    expect(['a', 'b', 'c'].map(changesOf)).toEqual([
      ['1× by tuner: data.level'],
      ['1× while not watching: data.level'],
      undefined,
    ]);
  });

  it('forgets an object that is gone', () => {
    const { changesOf, write, listAgain } = startWatch();
    write('a', level(1));
    listAgain();
    expect(changesOf('a')).toBeUndefined();
    expect(write('a', level(2))).toEqual(['1× (the state before was not kept)']);
  });
});

describe('beyond the budget', () => {
  const NOT_COMPARED = '1× (not compared: Watch keeps 64 MB of objects)';
  const large = configMap({ level: 'x'.repeat(MAX_KEPT_BYTES * 0.4) });

  it('keeps the first objects of the list, and says so for the others', () => {
    const { write } = startWatch({ a: large, b: large, c: large, small: level(0) });
    expect(write('small', level(1))).toEqual(['1× data.level']);
    expect(write('c', level(1))).toEqual([NOT_COMPARED]);
    expect(write('c', level(2))).toEqual(['1× data.level', NOT_COMPARED]);
  });

  it('drops the object that changed longest ago', () => {
    const { send, write } = startWatch({ a: large, b: level(0), c: large });
    send('ADDED', 'd', large);
    expect(write('b', level(1))).toEqual(['1× data.level']);
    expect(write('a', level(1))).toEqual([NOT_COMPARED]);
  });
});

it.each([
  ['the same list', query, 10n, true],
  ['a later change of it', query, 11n, true],
  ['a new list of it', query, 0n, true],
  ['an older run of it', query, 9n, false],
  ['another list', { ...query, namespace: 'other' }, 10n, false],
])('tells whether it fits a watch of %s', (_, watched, revision, fits) => {
  const { changed } = startWatch();
  changed.revision = 10n;
  expect(changed.isStartOf(watched, revision)).toBe(fits);
});

describe('after Back', () => {
  const events = { ...query, resource: 'events' };

  /** Lists Pods of this size, and then an Event of two bytes. */
  function leavePods(bytes: number) {
    const lists = new RecentLists();
    const pods = lists.forList({ query, listId: 'pods' });
    pods.kept.bytes = bytes;
    const event = { key: utf8('event'), value: utf8('{}'), modRevision: 1n };
    const latest = lists.forList({ query: events, listId: 'events' });
    latest.kept.addRows([{ ...event, size: 2, object: decoder.decode(event.value, event) }]);
    return { lists, pods, latest };
  }

  it('watches and continues the earlier list with its objects', () => {
    const { lists, pods } = leavePods(MAX_KEPT_BYTES - 2);
    const more = { run: { listId: 'pods' } as RunRecord };
    expect(lists.forList({ query, listId: 'next', more })).toBe(pods);
    lists.forList({ query: events, listId: 'events again' });
    expect(lists.forWatch(query, 5n)).toBe(pods);
  });

  it('forgets an earlier list when the latest needs its room', () => {
    const { lists, pods, latest } = leavePods(MAX_KEPT_BYTES - 1);
    expect(lists.forWatch(events, 5n)).toBe(latest);
    expect(lists.forWatch(query, 5n)).not.toBe(pods);
  });

  it('keeps only the latest list of a query', () => {
    const { lists, pods } = leavePods(1);
    lists.forList({ query, listId: 'again' }).revision = 9n;
    expect(lists.forWatch(query, 5n)).not.toBe(pods);
  });
});
