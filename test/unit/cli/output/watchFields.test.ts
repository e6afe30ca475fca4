/** The line that names the writer and the fields of each change of `get -w`. */
import { readFile } from 'node:fs/promises';
import type { ServerResponse } from 'node:http';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { runApp } from '#cli/app';
import { StoppedError } from '#cli/exit';
import { utf8 } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { kubeconfigText, startFakeApiServer } from '#test/apiServer/fakeApiServer';
import { longDialTimeout } from '#test/processes/longDialTimeout';
import { tempFolder } from '#test/tempFolder';
import { PATIENT } from '../runningWatch';
import { keptContext } from '../support';

const TYPE = { apiVersion: 'v1', kind: 'ConfigMap' };

function dial(revision: number, manager: string, data: object, name = 'dial'): object {
  const fieldsV1 = { 'f:data': { 'f:level': {} } };
  const managedFields = [{ manager, operation: 'Update', time: '2026-01-01T10:00:00Z', fieldsV1 }];
  const metadata = { name, namespace: 'loop', resourceVersion: String(revision), managedFields };
  return { metadata, data };
}

const FIRST = dial(2, 'installer', { level: 'zero', other: 'same' });
const CHANGES = [
  dial(3, 'tuner', { level: 'hot', other: 'same' }),
  dial(4, 'tuner', { level: 'hotter', other: 'same' }),
  dial(5, 'tuner', { level: 'hotter' }),
  dial(6, 'restorer\x1b[2J', { level: 'zero' }),
].map((object) => ({ type: 'MODIFIED', object: { ...TYPE, ...object } }));
const LAST = { type: 'ADDED', object: { ...TYPE, ...dial(7, 'tuner', {}, 'last') } };
const LINES = [
  '  3 by tuner: data.level',
  '  4, possibly by tuner: data.level',
  '  5: data.other',
  '  6 by restorer…: data.level',
];

async function startEtcd(): Promise<string> {
  const put = (name: string, object: object): unknown =>
    etcd.store.put(utf8(`/registry/configmaps/loop/${name}`), utf8(JSON.stringify(object)));
  const etcd = await startDemoEtcd({
    onCall: (method) => {
      if (!method.includes('Watch')) return undefined;

      for (const { object } of CHANGES) put('dial', object);
      put('last', LAST.object);
      return undefined;
    },
  });
  onTestFinished(() => etcd.stop());
  put('dial', { ...TYPE, ...FIRST });
  return `--endpoints=${etcd.endpoint}`;
}

/** An API server whose lists have these items in turn, and whose watches send these events in turn. */
async function startContext(
  lists: object[][] = [[FIRST]],
  watches: object[][] = [[...CHANGES, LAST]],
): Promise<string> {
  const sendJson = (response: ServerResponse, body: object): unknown =>
    response.end(JSON.stringify(body));
  const server = await startFakeApiServer(({ url = '' }, response) => {
    response.setHeader('content-type', 'application/json');
    if (url.includes('watch=true')) {
      for (const event of watches.shift() ?? []) response.write(`${JSON.stringify(event)}\n`);
    } else if (url.includes('/configmaps')) {
      const metadata = { resourceVersion: '2' };
      sendJson(response, { ...TYPE, kind: 'ConfigMapList', metadata, items: lists.shift() });
    } else {
      const resources = [{ name: 'configmaps', kind: 'ConfigMap', namespaced: true }];
      sendJson(response, { resources, groups: [], gitVersion: 'v1.34.3' });
    }
  });
  const folder = tempFolder({ config: kubeconfigText({ server: server.url }) });
  return `--kubeconfig=${join(folder, 'config')}`;
}

/** Watches until the object `last` is printed. */
async function watch(
  source: string,
  flags: string[],
  { stdout = true, stderr = true } = {},
  list = ['configmaps', '-n', 'loop'],
) {
  const { context, rows, notes, stop } = keptContext({
    clock: systemClock,
    readFile,
    env: longDialTimeout,
  });
  const outputs = {
    rows: { ...context.rows, isTTY: stdout },
    notes: { ...context.notes, isTTY: stderr },
  };
  const argv = ['get', ...list, '-w', source, ...flags];
  const ended = runApp(argv, { ...context, ...outputs }, '0');
  await expect.poll(() => rows.join('') + notes.join('\n'), PATIENT).toMatch(/last\b|error:/);
  stop.abort(new StoppedError('interrupt'));
  expect(await ended, notes.join('\n')).toBe(130);
  return { rows: rows.join(''), lines: notes.filter((line) => /^ {2}\d+(?:,|:| by)/.test(line)) };
}

describe.each([
  ['etcd', startEtcd],
  ['a context', () => startContext()],
])('get -w on %s', (_, start) => {
  it('names the writer and the fields of each change in a terminal', async () => {
    const { lines, rows } = await watch(await start(), []);
    expect(lines).toEqual(LINES);
    expect(rows).not.toContain('tuner');
  });
});

it.each([
  ['a pipe with --verbose', ['--verbose'], { stdout: false, stderr: false }, LINES],
  ['YAML with --verbose', ['-oyaml', '--verbose'], {}, LINES],
  ['a pipe', [], { stdout: false }, []],
  ['redirected messages', [], { stderr: false }, []],
  ['YAML', ['-oyaml'], {}, []],
  ['names, even with --verbose', ['-oname', '--verbose'], {}, []],
  ['a JSON receipt', ['--receipt=json'], {}, []],
])('decides about the lines for %s', async (_, flags, terminals, expected) => {
  expect((await watch(await startContext(), flags, terminals)).lines).toEqual(expected);
});

it('prints no line for a deletion', async () => {
  const deletion = { ...CHANGES[0], type: 'DELETED' };
  expect((await watch(await startContext([[FIRST]], [[deletion, LAST]]), [])).lines).toEqual([]);
});

it('prints no line for the first change of an object that was not listed', async () => {
  const source = await startContext([[]], [[...CHANGES.slice(0, 2), LAST]]);
  expect((await watch(source, [])).lines).toEqual([LINES[1]]);
});

it('prints no line for a value that is no object', async () => {
  const put = (key: string, value: string): unknown => etcd.store.put(utf8(key), utf8(value));
  const etcd = await startDemoEtcd({
    onCall: (method) => {
      if (method.includes('Watch')) for (const key of ['/app/a', '/app/last']) put(key, 'two');
      return undefined;
    },
  });
  onTestFinished(() => etcd.stop());
  put('/app/a', 'one');

  const { rows, lines } = await watch(`--endpoints=${etcd.endpoint}`, [], {}, ['/app/']);
  expect(rows.match(/app\/a/g)).toHaveLength(2);
  expect(lines).toEqual([]);
});

it('prints a kept object whole if it is gone after a gap, and names nobody for the gap', async () => {
  const gone = dial(1, 'installer', { big: 'kept' }, 'gone');
  const expired = { type: 'ERROR', object: { code: 410, reason: 'Expired', message: 'too old' } };
  const later = dial(4, 'tuner', { level: 'hotter', other: 'same' });
  const source = await startContext([[FIRST, gone], [later]], [[expired], [CHANGES[2]!, LAST]]);

  const flags = ['-ondjson', '--output-watch-events', '--watch-only', '--verbose'];
  const { rows, lines } = await watch(source, flags);
  expect(JSON.parse(rows.split('\n')[0]!)).toMatchObject({
    type: 'DELETED',
    object: { ...TYPE, metadata: { name: 'gone', resourceVersion: '1' }, data: { big: 'kept' } },
  });
  expect(lines).toEqual(['  4: data.level', '  5: data.other']);
});
