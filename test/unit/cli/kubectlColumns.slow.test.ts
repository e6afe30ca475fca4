/** `-o kubectl`, the default in a terminal. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Readable } from 'node:stream';
import { runApp } from '#cli/app';
import { utf8 } from '#common/cluster/bytes';
import { MASK } from '#engine/kube/print/printable';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { keptContext } from './support';

const NOW = Date.parse('2026-01-01T00:10:00Z');
const metadata = (name: string) => ({
  name,
  namespace: 'web',
  labels: { app: 'shop' },
  creationTimestamp: '2026-01-01T00:00:00Z',
});

const crashingPod = (name: string) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: metadata(name),
  spec: { containers: [{ name: 'app', image: 'cart:1' }] },
  status: {
    phase: 'Running',
    containerStatuses: [
      { name: 'app', restartCount: 7, state: { waiting: { reason: 'CrashLoopBackOff' } } },
    ],
  },
});

const definition = (plural: string, kind: string) => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `${plural}.example.com` },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { plural, kind },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        additionalPrinterColumns: [
          { name: 'Value', type: 'string', jsonPath: '.spec.value' },
          { name: 'Rare', type: 'string', jsonPath: '.spec.value', priority: 1 },
        ],
      },
    ],
  },
});

const custom = (kind: string, name: string, value: string) => ({
  apiVersion: 'example.com/v1',
  kind,
  metadata: metadata(name),
  spec: { value },
});

const DEFINITIONS = 'apiextensions.k8s.io/customresourcedefinitions';
const ENCRYPTED = 'k8s:enc:kms:v2:vault:xxxx';
const STORED: Readonly<Record<string, object | string>> = {
  'pods/web/a': crashingPod('a'),
  'pods/web/b': crashingPod('b'),
  'events/web/e': {
    apiVersion: 'v1',
    kind: 'Event',
    metadata: metadata('e'),
    involvedObject: { kind: 'Pod', name: 'a' },
    lastTimestamp: '2026-01-01T00:05:00Z',
    firstTimestamp: '2026-01-01T00:05:00Z',
    type: 'Warning',
    reason: 'BackOff',
    message: 'Restarting\nagain',
  },
  'configmaps/web/c': ENCRYPTED,
  'secrets/web/s': {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: metadata('s'),
    type: 'x\u0012hunter2',
  },
  [`${DEFINITIONS}/lamps.example.com`]: definition('lamps', 'Lamp'),
  [`${DEFINITIONS}/secrets.example.com`]: definition('secrets', 'Password'),
  'example.com/lamps/web/a': custom('Lamp', 'a', 'red\u001b[2J'),
  'example.com/lamps/web/b': ENCRYPTED,
  'example.com/secrets/web/db': custom('Password', 'db', 'hunter2'),
};

let etcd: DemoEtcd;

beforeAll(async () => {
  etcd = await startDemoEtcd({ rangeStream: false });
  for (const [key, value] of Object.entries(STORED)) {
    const text = typeof value === 'string' ? value : JSON.stringify(value);
    etcd.store.put(utf8(`/registry/${key}`), utf8(text));
  }
});

afterAll(() => etcd.stop());

/** Runs in a terminal. Each line has its cells between bars, with `#` for a revision and a size. */
async function run(line: string, { isTTY = true, input = '', columns = Infinity } = {}) {
  const argv = line.split(' ');
  const { context, rows, notes } = keptContext({
    env: { ETCDCTL_ENDPOINTS: etcd.endpoint, NO_COLOR: '1' },
    clock: { now: () => NOW, monotonic: () => 0 },
    invocation: { program: 'etcd-list', argv },
    stdin: Readable.from([Buffer.from(input)]),
  });
  const code = await runApp(argv, { ...context, rows: { ...context.rows, isTTY, columns } }, '0');
  const lines = rows.join('').trim().split('\n');
  const table = lines.map((text) =>
    text.replace(/ {3,}/g, '|').replace(/\|\d+\|\d+(?=\||$)/, '|#'),
  );
  return { code, table, said: notes.join('\n') };
}

const POD_HEADER = 'NAME|READY|STATUS|RESTARTS|AGE|REVISION|SIZE';
const PLAIN_HEADER = 'NAME|AGE|REVISION|SIZE';

describe('the default format', () => {
  it.each([
    ['get pods -n web', 'NAME|READY|STATUS|RESTARTS|AGE'],
    ['run -', 'NAME|READY|STATUS|RESTARTS|AGE'],
    ['get pods -n web -o kubectl', POD_HEADER],
  ])('of "%s" in a narrow terminal has %s', async (line, header) => {
    expect((await run(line, { columns: 50, input: 'list pods -n web' })).table[0]).toBe(header);
  });

  it.each([
    ['get pods -n web', true, POD_HEADER],
    ['get pods -n web', false, PLAIN_HEADER],
    ['get pods -n web -o table', true, PLAIN_HEADER],
    ['get pods -n web -o kubectl', false, POD_HEADER],
    ['get /registry/pods/', true, 'KEY|REVISION|SIZE'],
    ['run -', true, POD_HEADER],
    ['run -', false, PLAIN_HEADER],
  ])('of "%s" (terminal: %s) has %s', async (line, isTTY, header) => {
    const { code, table } = await run(line, { isTTY, input: 'list pods -n web' });
    expect([code, table[0]]).toEqual([0, header]);
  });

  it.each([
    ['run -', '--limit=1 --continue='],
    ['run - -o table', '--limit=1 -o table --continue='],
  ])('is named for the next page only if the user named it: %s', async (line, words) => {
    expect((await run(line, { input: 'list pods --limit=1' })).said).toContain(words);
  });
});

describe("kubectl's columns", () => {
  it('show that a Pod crashes', async () => {
    const { table } = await run('get pod a -n web');
    expect(table).toEqual([POD_HEADER, 'a|0/1|CrashLoopBackOff|7|10m|#']);
  });

  it("show the first line of an Event's message, and not its name", async () => {
    expect((await run('get events')).table).toEqual([
      'NAMESPACE|LAST SEEN|TYPE|REASON|OBJECT|MESSAGE|REVISION|SIZE',
      'web|5m|Warning|BackOff|pod/a|Restarting...|#',
    ]);
  });

  it('come from the definition of a custom resource, without control characters', async () => {
    const { code, table } = await run('get lamps -n web');
    expect([code, table]).toEqual([
      0,
      ['NAME|VALUE|REVISION|SIZE', 'a|red\\x1b[2J|#', 'b|<unknown>|#'],
    ]);
  });

  it('are unknown for an encrypted object', async () => {
    const { code, table } = await run('get configmaps -n web');
    expect([code, table[1]]).toEqual([0, 'c|<unknown>|<unknown>|#']);
  });

  it.each(['secrets', 'secrets.example.com'])('of %s are masked until asked', async (resource) => {
    const [, row] = (await run(`get ${resource}`)).table;
    expect(row).toContain(MASK);
    expect(row).not.toContain('hunter2');
    expect((await run(`get ${resource} --show-secrets`)).table[1]).toContain('hunter2');
  });

  it.each([
    ['--show-storage', 'STORED AS|ENCRYPTION'],
    ['--contains cart:1', 'FOUND IN'],
    ['-L app --show-labels', 'APP|LABELS'],
  ])('are followed by those of %s', async (flags, headers) => {
    expect((await run(`get pods -n web ${flags}`)).table[0]).toBe(`${POD_HEADER}|${headers}`);
  });

  it.each([
    ['configmaps --show-storage', 0],
    ['configmap c -n web', 0],
    ['configmaps --serve-from=watch-cache --resource-version=0', 0],
    ['configmaps --contains x', 0],
    ['configmaps -L app', 1],
    ['configmaps -L app -o name', 0],
  ])('leave the exit code of "get %s" at %i', async (words, code) => {
    const [inTerminal, inPipe] = [
      await run(`get ${words}`),
      await run(`get ${words}`, { isTTY: false }),
    ];
    expect([inTerminal.code, inPipe.code]).toEqual([code, code]);
  });
});
