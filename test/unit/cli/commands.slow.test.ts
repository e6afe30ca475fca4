/** Whole commands in this process, on an etcd in memory. */
import { status } from '@grpc/grpc-js';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { runApp } from '#cli/app';
import { StoppedError } from '#cli/exit';
import { systemClock } from '#common/time/clock';
import { concatBytes, utf8 } from '#common/cluster/bytes';
import type { CallRecord } from '#engine/sources/demo/grpc/calls';
import { CallFailure } from '#engine/sources/demo/store/failures';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { longDialTimeout } from '#test/processes/longDialTimeout';
import { keptContext, type KeptContext } from './support';

let etcd: DemoEtcd;
let onCall: (call: CallRecord) => void | Promise<void>;

beforeAll(async () => {
  etcd = await startDemoEtcd({ rangeStream: false, onCall: () => onCall(etcd.calls.at(-1)!) });
  const put = (key: string, value: string | object): unknown =>
    etcd.store.put(utf8(key), utf8(typeof value === 'string' ? value : JSON.stringify(value)));
  const object = (kind: string, name: string, extra: object = {}) => ({
    apiVersion: 'v1',
    kind,
    metadata: { name, namespace: 'v' },
    ...extra,
  });
  for (const name of ['a', 'b', 'c', 'd', 'e']) {
    put(`/registry/pods/v/${name}`, object('Pod', name));
  }
  put('/registry/configmaps/v/01enc', 'k8s:enc:aescbc:v1:key1:xxxx');
  put(
    '/registry/services/specs/v/big',
    '{"apiVersion":"v1","kind":"Service","metadata":{},"n":1e400}',
  );
  put('/registry/secrets/ns0/s1', object('ConfigMap', 's1', { data: { password: 'hunter2' } }));
  for (const tail of ['a', 'b', 'c']) {
    etcd.store.put(
      concatBytes(utf8('/registry/odd/'), Uint8Array.of(0xff, 0xfe), utf8(tail)),
      utf8('v'),
    );
  }
});

afterAll(() => etcd.stop());

beforeEach(() => {
  onCall = () => undefined;
});

interface Ran extends KeptContext {
  readonly code: number;
  readonly said: string;
  readonly printed: string;
  readonly total: Record<string, unknown> | undefined;
}

async function run(argv: readonly string[], extra: Parameters<typeof keptContext>[0] = {}) {
  const kept = keptContext({
    env: { ...longDialTimeout, ETCDCTL_ENDPOINTS: etcd.endpoint },
    clock: systemClock,
    invocation: { program: 'etcd-list', argv },
    ...extra,
  });
  const code = await runApp(argv, kept.context, '0');
  const line = kept.notes.find((note) => note.startsWith('{"type":"total"'));
  const ran: Ran = {
    ...kept,
    code,
    said: kept.notes.join('\n'),
    printed: kept.rows.join(''),
    total: line === undefined ? undefined : (JSON.parse(line) as Record<string, unknown>),
  };
  return ran;
}

const isRange = ({ method }: CallRecord): boolean => method.endsWith('/Range');
const refusal = (code: status, details: string): Error => new CallFailure(code, details);

/** Lets `reads` reads succeed, then fails all later ones. */
function failAfter(reads: number, error: Error): void {
  let served = 0;
  onCall = (call) => {
    if (isRange(call) && ++served > reads) throw error;
  };
}

describe('the totals of a command that failed', () => {
  const pages = ['get', 'pods', '--chunk-size=2', '-o', 'name'];

  it('report that paging stopped at a token', async () => {
    const { code, total, said } = await run([
      'get',
      '/registry/odd/',
      '--limit=2',
      '--follow',
      '--receipt=json',
    ]);
    expect(code).toBe(1);
    expect(total?.['error']).toMatchObject({
      code: 'tokenLeadsBack',
      message: expect.stringContaining('stopped: the continue token cannot carry') as string,
    });
    expect(said).toContain('error: stopped: the continue token');
  });

  it('report that rows could not be written', async () => {
    const full = Object.assign(new Error('full'), { code: 'ENOSPC', syscall: 'write' });
    const rows = { isTTY: false, columns: undefined, write: () => Promise.reject(full) };
    const { code, total, said } = await run([...pages, '--receipt=json'], { rows });
    expect([code, total?.['error']]).toEqual([1, { code: 'ENOSPC', message: 'full' }]);
    expect(said).toContain('error: cannot write to standard output: no space left');
  });

  it('report a missing object', async () => {
    const { code, total } = await run(['get', 'pods', 'x', '-n', 'v', '--receipt=json']);
    expect([code, total?.['error']]).toMatchObject([1, { code: 'notFound' }]);
  });

  it('have no error after a successful command', async () => {
    const { code, total } = await run([...pages, '--receipt=json']);
    expect([code, total?.['returned'], total?.['continue']]).toEqual([0, 5, '']);
    expect(total).not.toHaveProperty('error');
  });

  it('contain the token to resume with after a broken connection', async () => {
    failAfter(2, refusal(status.UNAVAILABLE, 'gone'));
    const broken = await run([...pages, '--receipt=json']);
    expect([broken.code, broken.total?.['error']]).toMatchObject([1, { code: 'unavailable' }]);
    expect(broken.printed).toBe('pod/a\npod/b\npod/c\npod/d\n');
    onCall = () => undefined;
    const rest = await run([...pages, `--continue=${String(broken.total?.['continue'])}`]);
    expect([rest.code, rest.printed]).toEqual([0, 'pod/e\n']);
  });

  it('are followed by the command to resume with', async () => {
    failAfter(1, refusal(status.UNAVAILABLE, 'gone'));
    const { said } = await run(pages);
    const command = /to resume: etcd-list (.*)/.exec(said)?.[1] ?? '';
    onCall = () => undefined;
    const rest = await run(command.split(' '));
    expect([rest.code, rest.printed]).toEqual([0, 'pod/c\npod/d\npod/e\n']);
  });

  it('have no token if the first page fails', async () => {
    failAfter(0, refusal(status.UNAVAILABLE, 'gone'));
    const { said, total } = await run([...pages, '--receipt=json']);
    expect([total?.['continue'], said.includes('to resume')]).toEqual(['', false]);
  });

  it('contain the token that a 410 offers', async () => {
    const text = 'etcdserver: mvcc: required revision has been compacted';
    failAfter(1, refusal(status.OUT_OF_RANGE, text));
    const expired = await run([...pages, '--receipt=json']);
    const error = expired.total?.['error'] as Record<string, string>;
    expect([expired.code, error['code']]).toEqual([3, 'expiredWithContinue']);
    onCall = () => undefined;
    const rest = await run([...pages, `--continue=${error['continue'] ?? ''}`]);
    expect([rest.code, rest.printed]).toEqual([0, 'pod/c\npod/d\npod/e\n']);
  });

  it('are followed by a command with that token only if it takes one', async () => {
    const text = 'etcdserver: mvcc: required revision has been compacted';
    failAfter(1, refusal(status.OUT_OF_RANGE, text));
    expect((await run(pages)).said).toMatch(/latest revision .*: etcd-list get pods .*--continue=/);

    failAfter(0, refusal(status.OUT_OF_RANGE, text));
    expect((await run([...pages, '--revision=2'])).said).toContain('leave out --revision');
  });

  it('report that the terminal closed', async () => {
    const stop = new AbortController();
    onCall = (call) => {
      if (isRange(call)) stop.abort(new StoppedError('hangUp'));
    };
    const { code, total } = await run([...pages, '--receipt=json'], { signal: stop.signal });
    expect([code, total?.['error']]).toMatchObject([129, { code: 'cancelled' }]);
  });
});

describe('unreadable objects', () => {
  it.each([[[]], [['--skip-unreadable']]])(
    'does not report an unreadable object as not found, with %j',
    async (more) => {
      const { code, said } = await run([
        'get',
        'configmaps',
        '01enc',
        '-n',
        'v',
        '-o',
        'yaml',
        ...more,
      ]);
      expect(code).toBe(1);
      expect(said).toContain(
        'error: /registry/configmaps/v/01enc cannot be read: encrypted by aescbc (key1)',
      );
      expect(said).not.toContain('not found');
      expect(said).not.toContain('--skip-unreadable');
    },
  );

  it('says so when every object of a list was skipped', async () => {
    const { code, said } = await run(['get', 'configmaps', '-o', 'json', '--skip-unreadable']);
    expect(code).toBe(0);
    expect(said).toContain('no configmaps that can be read: 1 left out');
  });

  it('fails on a number that is too large for a double', async () => {
    const { code, said, printed } = await run(['get', 'services', '-o', 'json']);
    expect([code, printed]).toEqual([1, '']);
    expect(said).toContain('malformed JSON: a number is out of range');
  });
});

describe('a prefix that is a key', () => {
  const keyed = ['get', '/registry/secrets/ns0/s1'];

  it('lists that key', async () => {
    const { code, said, printed } = await run(keyed);
    expect(code).toBe(0);
    expect(printed).toMatch(/^\/registry\/secrets\/ns0\/s1 /m);
    expect(said).toContain('this prefix is itself a key, and has no keys below it');
  });

  it('masks a value under the key of a Secret', async () => {
    for (const output of ['json', 'yaml', 'ndjson', 'wide']) {
      const { printed } = await run([...keyed, '-o', output]);
      expect(printed).toContain('s1');
      expect(printed).not.toContain('hunter2');
    }
    expect((await run([...keyed, '-o', 'json', '--show-secrets'])).printed).toContain('hunter2');
  });

  it('does not look for the key after a trailing slash, or when the prefix has keys', async () => {
    for (const [prefix, reads] of [
      ['/registry/secrets/ns0/s1/', 1],
      ['/registry/pods', 1],
      ['/registry/none', 2],
    ] as const) {
      const before = etcd.calls.length;
      const { code } = await run(['get', prefix]);
      const made = etcd.calls.slice(before).filter(isRange);
      expect([prefix, code, made.length]).toEqual([prefix, 0, reads]);
    }
  });
});

describe('messages', () => {
  it('names the user and the prefix when permission is denied', async () => {
    failAfter(0, refusal(status.PERMISSION_DENIED, 'etcdserver: permission denied'));
    const env = {
      ETCDCTL_ENDPOINTS: etcd.endpoint,
      ETCDCTL_USER: 'x:y',
    };
    const { code, said } = await run(['get', 'pods'], { env });
    expect(code).toBe(1);
    expect(said).toContain(
      `error: The etcd user "x" may not read the prefix "/registry/pods/" at ${etcd.endpoint}: this needs a role with read access. If the user may read some prefix, list that one.`,
    );
  });

  it.each(['get pods', 'get widgets', 'get pod a -n v', 'resources', 'explain pods --measure'])(
    'suggests another storage root when the given one is empty: %s',
    async (words) => {
      const { said } = await run([...words.split(' '), '--root=/kubernetes.io']);
      expect(said).toContain('Nothing is stored below /kubernetes.io/. Try --root /registry.');
    },
  );

  it('points to --prefix on an etcd without Kubernetes', async ({ onTestFinished }) => {
    const plain = await startDemoEtcd();
    onTestFinished(() => plain.stop());
    plain.store.put(utf8('leader'), utf8('worker-1'));
    const env = { ...longDialTimeout, ETCDCTL_ENDPOINTS: plain.endpoint };
    expect((await run(['resources'], { env })).said).toContain('use "get --prefix="');
    expect((await run(['get', '--prefix=', '-o', 'name'], { env })).printed).toBe('leader\n');
  });

  it('does not mention the storage root when it has keys', async () => {
    const { said } = await run(['get', 'leases']);
    expect(said).toContain('no leases.coordination.k8s.io found');
    expect(said).not.toContain('stored below');
  });

  it('suggests only resources with a similar name', async () => {
    const far = await run(['get', 'xylophones']);
    expect(far.said).toBe(
      'error: there is no resource "xylophones"; to list the resources, run "etcd-list resources"\n' +
        'If you mean etcd keys, name their common start and add --prefix.',
    );
    expect((await run(['get', 'deploymnets'])).said).toContain('the closest name is deployments;');
  });

  it('shortens a very long resource name', async () => {
    const { code, said } = await run(['get', `pods${'x'.repeat(9000)}`]);
    expect([code, said.includes('there is no resource "podsxxx')]).toEqual([2, true]);
    expect(said.length).toBeLessThan(400);
  });

  it('warns once about unsupported etcdctl variables', async () => {
    const env = {
      ETCDCTL_ENDPOINTS: etcd.endpoint,
      ETCDCTL_DISCOVERY_SRV: 'example.com',
      ETCDCTL_AUTH_JWT_TOKEN: 'hunter2',
    };
    const { code, notes } = await run(['get', 'pods'], { env });
    const warnings = notes.filter((note) => note.startsWith('warning:'));
    expect([code, warnings.length]).toEqual([0, 1]);
    expect(warnings[0]).toContain(
      'ETCDCTL_DISCOVERY_SRV and ETCDCTL_AUTH_JWT_TOKEN have no effect here',
    );
    expect(warnings[0]).not.toContain('hunter2');
  });

  it.each([
    [{ ETCDCTL_CACERT: '.' }, [], 'ETCDCTL_CACERT . cannot be read: it is a folder'],
    [{}, ['--cacert=.'], '--cacert . cannot be read: it is a folder'],
    [{ ETCDCTL_ENDPOINTS: '::1:2379' }, [], 'ETCDCTL_ENDPOINTS is invalid: The IPv6 address'],
    [{}, ['--endpoints=::1:2379'], '--endpoints is invalid: The IPv6 address'],
    [{}, ['--endpoints', 'a:2379 b:2379'], '--endpoints is invalid: A comma is missing'],
    [{}, ['--endpoints', 'http://a:1 http://b:1'], '--endpoints is invalid: A comma is missing'],
    [
      { ETCDCTL_ENDPOINTS: 'http://a', ETCDCTL_CERT: 'cert' },
      ['--cacert=ca', '--insecure-transport=false'],
      'http:// and --cacert, --insecure-transport=false ask for TLS',
    ],
  ])('names the flag or variable that set a bad value: %j %j', async (env, more, sentence) => {
    const folder = Object.assign(new Error('folder'), { code: 'EISDIR' });
    const readFile = () => Promise.reject(folder);
    const { code, said } = await run(['get', 'pods', ...more], { env, readFile });
    expect(code).toBe(2);
    expect(said).toContain(sentence);
  });

  it('reports a timeout the same way for probe and get', async () => {
    const open: (() => void)[] = [];
    onCall = () => new Promise((resolve) => open.push(resolve));
    const sentences = [];
    for (const command of [['probe'], ['get', 'pods']]) {
      const { said } = await run([...command, '--command-timeout=300ms']);
      sentences.push(/error: .*/.exec(said)?.[0].replace(/\d+ ms/, 'N ms'));
    }
    for (const release of open) release();
    expect(sentences[0]).toBe(
      `error: etcd at ${etcd.endpoint} timed out (no answer within N ms): try again, or raise --command-timeout.`,
    );
    expect(sentences[1]).toBe(sentences[0]);
  });

  it('prints the revision of a token once, without thousands separators', async () => {
    const small = await run(['token', 'encode', '--rv', '5', '--start', 'a']);
    const decoded = await run(['token', 'decode', small.printed.trim()]);
    expect(decoded.printed).toContain(
      'revision   5 (the token fails with 410 Gone once etcd compacts this revision)',
    );
    const large = await run(['token', 'encode', '--rv', '26320', '--start', 'a']);
    const grouped = await run(['token', 'decode', large.printed.trim()]);
    expect(grouped.printed).toContain('revision   26320 (the token fails with 410');
  });

  it('uses the singular for one object', async () => {
    const { said } = await run(['get', 'pods', '--limit=4']);
    expect(said).toContain('1 more object follows');
  });
});
