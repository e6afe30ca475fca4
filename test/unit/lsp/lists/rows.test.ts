import { expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { findResource } from '#engine/kube/resources/resources';
import { builtInTarget } from '#engine/lists/targets/target';
import { customColumns } from '#engine/kube/columns/customColumns';
import { decodeObject } from '#engine/kube/decode/object';
import { metadataFields } from '#engine/kube/fields/selectableFields';
import { createCellReader, toRow, wideHeaders } from '#lsp/lists/rows';

it.each([
  ['config/text', utf8('on'), 'on'],
  ['config/empty', utf8(''), ''],
  ['config/long', utf8('x'.repeat(5000)), `${'x'.repeat(1000)}…`],
  ['config/bytes', Uint8Array.of(0xff, 0), '(binary)'],
  ['/registry/configmaps/a/b', utf8('k8s:enc:aescbc:v1:k:abc'), '(encrypted)'],
  ['/registry/secrets/a/b', utf8('hunter2'), '(masked)'],
  ['backup/damaged', utf8('{"kind":"Secret","data":'), '(masked)'],
])('gives the row of %s the value that may be shown', (key, value, shown) => {
  const object = { object: undefined, value };
  expect(toRow({ key: utf8(key), modRevision: 1n, size: value.length, object }).value).toBe(shown);
});

it('names the columns that kubectl shows only with -o wide', () => {
  expect(wideHeaders(builtInTarget(findResource('services')!, '/registry'))).toEqual(['SELECTOR']);
});

it("gives a row its key's lease in hex", () => {
  const item = {
    key: utf8('a'),
    modRevision: 1n,
    size: 0,
    object: { object: undefined, value: utf8('') },
  };
  expect(toRow({ ...item, lease: 255n }).lease).toBe('00000000000000ff');
  expect(toRow(item)).not.toHaveProperty('lease');
});

const [FIRST, LAST] = ['2026-03-01T10:00:00Z', '2026-03-01T11:00:00Z'];
const columnsOf = (name: string) => builtInTarget(findResource(name)!, '/registry').columns!;
const renewed = customColumns([
  { name: 'Count', type: 'string', jsonPath: '.count' },
  { name: 'Renewed', type: 'date', jsonPath: '.renewed' },
]);

it.each([
  [
    columnsOf('events'),
    { firstTimestamp: FIRST, lastTimestamp: LAST },
    { 'LAST SEEN': LAST, 'FIRST SEEN': FIRST },
  ],
  [
    columnsOf('events'),
    { eventTime: FIRST, series: { lastObservedTime: LAST } },
    { 'LAST SEEN': LAST, 'FIRST SEEN': FIRST },
  ],
  [columnsOf('cronjobs'), { status: { lastScheduleTime: LAST } }, { 'LAST SCHEDULE': LAST }],
  [renewed, { count: '3', renewed: LAST }, { RENEWED: LAST }],
  [renewed, { renewed: 'soon' }, {}],
  [renewed, { renewed: '2999-01-01T00:00:00Z' }, { RENEWED: '2999-01-01T00:00:00Z' }],
])('gives a row the times behind its ages (%#)', (columns, fields, wanted) => {
  const value = utf8(
    JSON.stringify({ apiVersion: 'v1', kind: 'X', metadata: { name: 'x' }, ...fields }),
  );
  const object = { object: decodeObject(value, metadataFields(true)), value };
  const item = { key: utf8('/registry/x/x'), modRevision: 1n, size: 1, object };
  const { times = [] } = toRow(item, createCellReader(columns, Date.parse(LAST)));
  const named = times.flatMap((time, at) => (time ? [[columns.headers[at], time] as const] : []));
  expect(Object.fromEntries(named)).toEqual(wanted);
});

it("masks the labels and cells of another kind under a Secret's key", () => {
  const metadata = { namespace: 'a', name: 'b', labels: { password: 'hunter2' } };
  const value = utf8(JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata }));
  const object = { object: decodeObject(value, metadataFields(true)), value };
  const item = { key: utf8('/registry/secrets/a/b'), modRevision: 1n, size: 1, object };
  expect(toRow(item, () => ({ cells: ['hunter2'] }))).toMatchObject({
    labels: [['password', '(masked)']],
    cells: ['(masked)'],
  });
});
