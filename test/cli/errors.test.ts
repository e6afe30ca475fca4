import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { concatBytes, utf8 } from '#common/cluster/bytes';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { encodeContinue } from '#engine/store/tokens/continueToken';
import { deadEndpoint } from '#test/network/ports';
import { expectCalm, receiptOf, type CliResult } from '#test/processes/cli';
import { runCommand } from '#test/processes/inProcess';

let etcd: DemoEtcd;
let web: Server;
let compacted: bigint;

const prefix = utf8('/registry/pods/');

const red = '\u001b[31m';
const redAsWell = '\u009b31m';

/** A protobuf object with an end-group tag that has no start. */
function brokenProtobuf(kind: string): Uint8Array {
  const text = WireType.LengthDelimited;
  const type = new BinaryWriter().tag(1, text).string('apps/v1').tag(2, text).string(kind).finish();
  const raw = Uint8Array.of(0x0c);
  const envelope = new BinaryWriter().tag(1, text).bytes(type).tag(2, text).bytes(raw).finish();
  return concatBytes(utf8('k8s\0'), envelope);
}

const withLabel = (label: string): Uint8Array =>
  utf8(
    JSON.stringify({
      apiVersion: 'apps/v1',
      kind: 'ReplicaSet',
      metadata: { name: 'a', labels: { [label]: 7 } },
    }),
  );

/** Unreadable values whose error messages contain a terminal color code. */
const hostileValues: ReadonlyMap<string, Uint8Array> = new Map([
  ['kind', brokenProtobuf(`${red}${redAsWell}ReplicaSet`)],
  ['label', withLabel(`${red}x`)],
  ['label2', withLabel(`${redAsWell}x`)],
  ['provider', utf8(`k8s:enc:${red}aescbc:v1:${redAsWell}key:xxxx`)],
]);

beforeAll(async () => {
  etcd = await startDemoEtcd();
  const put = (kind: string, path: string, value?: Uint8Array): bigint => {
    const [name, namespace] = path.split('/').reverse();
    const object = { apiVersion: 'v1', kind, metadata: { name, namespace } };
    return etcd.store.put(utf8(`/registry/${path}`), value ?? utf8(JSON.stringify(object)));
  };
  for (let i = 0; i < 300; i++) put('Pod', `pods/web/pod-${i.toString().padStart(3, '0')}`);
  for (const name of ['a', 'b', 'c']) put('ConfigMap', `configmaps/web/${name}`);
  put('ConfigMap', 'configmaps/web/b', utf8('k8s\0 broken'));
  put('Secret', 'secrets/web/s', utf8('k8s:enc:aescbc:v1:key1:xxxx'));
  for (const [name, value] of hostileValues) put('', `replicasets/web/${name}`, value);
  for (const byte of [0x80, 0xff]) {
    const key = concatBytes(utf8(`/registry/odd/${byte}/`), Uint8Array.of(byte));
    for (const tail of [0x61, 0x62, 0x63]) {
      etcd.store.put(concatBytes(key, Uint8Array.of(tail)), utf8('v'));
    }
  }
  compacted = etcd.store.revision - 2n;
  etcd.store.compact(etcd.store.revision - 1n);
  web = createServer((_, response) => response.writeHead(404).end('no'));
  await new Promise<void>((resolve) => web.listen(0, '127.0.0.1', resolve));
});

afterAll(async () => {
  await etcd.stop();
  web.close();
});

const get = async (...args: string[]): Promise<CliResult> => {
  const result = await runCommand(['get', ...args, '--endpoints', etcd.endpoint]);
  expectCalm(result);
  return result;
};
const token = (revision: bigint, key = 'web/pod-010\0'): string =>
  encodeContinue(concatBytes(prefix, utf8(key)), prefix, revision);

describe('usage errors exit with 2', () => {
  it.each([
    ['an unknown resource', ['podz'], 'there is no resource "podz": the closest name is pods'],
    [
      'an unknown custom resource',
      ['gadgets.example.com'],
      'there is no resource "gadgets.example.com"',
    ],
    [
      'a token that is not base64',
      ['pods', '--continue=%%%'],
      'illegal base64 data at input byte 0',
    ],
    ['a token that is not JSON', ['pods', '--continue=YWJj'], 'invalid character'],
    [
      'a token of another version',
      ['pods', '--continue=eyJ2IjoieCJ9'],
      'does not recognize this encoded version x',
    ],
    [
      'a token without a revision',
      ['pods', '--continue=eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6MCwic3RhcnQiOiJhIn0'],
      'incorrect encoded start resourceVersion',
    ],
    [
      'a token without a start',
      ['pods', '--continue=eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6MX0'],
      'encoded start key empty',
    ],
    [
      'a token whose key is outside its prefix',
      ['pods', '--continue=eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6MSwic3RhcnQiOiIuLi9hIn0'],
      'continue key is not valid: ../a',
    ],
    [
      'a resource version together with a token',
      ['pods', `--continue=${token(5n)}`, '--resource-version=4'],
      'specifying resource version is not allowed when using continue',
    ],
    ['an invalid resource version', ['pods', '--resource-version=new'], 'invalid resource version'],
    [
      'a match without a version',
      ['pods', '--resource-version-match=Exact'],
      'is forbidden unless resourceVersion',
    ],
    [
      'an unknown match',
      ['pods', '--resource-version=1', '--resource-version-match=Any'],
      'Unsupported value: "Any"',
    ],
    [
      'a field that the resource lacks',
      ['pods', '--field-selector=spec.x=1'],
      'field label not supported: spec.x',
    ],
    ['a name without its namespace', ['pods', 'pod-001'], 'add -n with the namespace of "pod-001"'],
    ['an invalid name', ['pods', 'a%2Fb', '-n', 'web'], '"a%2Fb" is not a valid name'],
    ['a path that leaves the prefix', ['/registry/../x/'], 'invalid key'],
    ['an empty prefix', ['/'], 'an empty prefix would read every key'],
    ['a limit in words', ['pods', '--limit=ten'], '--limit: "ten" is not a whole number'],
    [
      'a missing certificate file',
      ['pods', '--cacert=/no/such.pem'],
      '--cacert /no/such.pem cannot be read: there is no such file',
    ],
    [
      'a user without a terminal for the password prompt',
      ['pods', '--user=root'],
      'there is no terminal to ask on',
    ],
  ])('%s', async (_, args, sentence) => {
    const { code, stdout, stderr } = await get(...args);
    expect(stderr).toContain(sentence);
    expect([code, stdout]).toEqual([2, '']);
  });

  it('points to the error in a selector with wide characters and line breaks', async () => {
    const { code, stderr } = await get('pods', '-l', 'app=日本,\n tier in (a,\u001b');
    expect(code).toBe(2);
    const [sentence, line, carets] = stderr.split('\n');
    expect(sentence).toContain('error: --selector is refused at line ');
    expect(line).toMatch(/^ {2}/);
    expect(carets).toMatch(/^ +\^+$/);
  });

  it.each([
    [['get', 'pods\u001b[31m']],
    [['get', 'pods', '--x\u001b[31m']],
    [['ge\u001b[31mt']],
    [['get', 'pods', '-o', 'x\u001b[31m']],
  ])('escapes control characters when it repeats %j', async (args) => {
    const result = await runCommand(args, { env: { ETCDCTL_ENDPOINTS: etcd.endpoint } });
    expectCalm(result);
    expect(result.code).toBe(2);
  });

  it('reports a port that is in use', async () => {
    const result = await runCommand(['demo', '--port', etcd.endpoint.split(':')[1] ?? '']);
    expect(result.stderr).toContain('the port is taken; give another with --port');
    expect([result.code, result.stderr.trim().split('\n').length]).toEqual([1, 1]);
  });

  it('never repeats a password', async () => {
    const { code, stderr } = await get('pods', '--password', 'hunter2', '--user', 'root:hunter2');
    expect(code).toBe(2);
    expect(stderr).not.toContain('hunter2');
  });
});

describe('failed reads exit with 1', () => {
  it('reports a missing object', async () => {
    const { code, stderr } = await get('pods', 'nope', '-n', 'web');
    expect([code, stderr.includes('error: pods "nope" not found in namespace "web"')]).toEqual([
      1,
      true,
    ]);
  });

  it('reports a future revision', async () => {
    const { code, stderr } = await get('pods', '--limit=1', '--resource-version=99999');
    expect(code).toBe(1);
    expect(stderr).toContain('Too large resource version: 99999, current: ');
  });

  it('names the key of a value that cannot be decoded', async () => {
    const { code, stdout, stderr } = await get('configmaps', '-o', 'name');
    expect(code).toBe(1);
    expect(stderr).toContain('error: /registry/configmaps/web/b cannot be read: ');
    expect(stdout).toBe('configmap/a\nconfigmap/c\n');
    const gate = '--feature-gates=AllowUnsafeMalformedObjectDeletion=false';
    expect((await get('configmaps', '-o', 'name', gate)).stdout).not.toContain('configmap/c');
    const skipped = await get('configmaps', '-o', 'name', '--skip-unreadable');
    expect([skipped.code, skipped.stdout]).toEqual([0, 'configmap/a\nconfigmap/c\n']);
    expect(skipped.stderr).toContain(
      'warning: /registry/configmaps/web/b cannot be read and was skipped',
    );
  });

  it.each(['text', 'json'])(
    'escapes control characters from unreadable values (%s)',
    async (form) => {
      const hostile = ['replicasets', '-o', 'name', `--receipt=${form}`];
      const skipped = await get(...hostile, '--skip-unreadable');
      // The name of an encrypted object comes from its key.
      expect([skipped.code, skipped.stdout]).toEqual([0, 'replicaset.apps/provider\n']);
      const unreadable = [...hostileValues.keys()].filter((name) => name !== 'provider');
      for (const name of unreadable) {
        expect(skipped.stderr).toContain(
          `warning: /registry/replicasets/web/${name} cannot be read and was skipped: `,
        );
      }
      const reasons = skipped.stderr.split('\n').filter((line) => line.startsWith('warning: '));
      expect(reasons).toHaveLength(unreadable.length);
      for (const reason of reasons) expect(reason).toMatch(/31m/);
      const stopped = await get(...hostile);
      expect(stopped.code).toBe(1);
      expect(stopped.stderr).toContain('cannot be read: ');
    },
  );

  it('says that a value is encrypted', async () => {
    const { code, stderr } = await get('secrets', '-o', 'wide');
    expect(code).toBe(1);
    expect(stderr).toContain(
      '/registry/secrets/web/s cannot be read: encrypted by aescbc (key1). Add --encryption-config FILE',
    );
  });

  it('refuses a page over the byte budget, before the read or on arrival', async () => {
    const before = await get('pods', '--chunk-size=0', '--stream=off', '--byte-budget=20kB');
    expect(before.code).toBe(1);
    expect(before.stderr).toContain(
      'more than the byte budget of 20.0 kB: raise --byte-budget, or use smaller pages',
    );
    const arrived = await get('pods', '--limit=3', '--stream=off', '--byte-budget=100B');
    expect(arrived.code).toBe(1);
    expect(arrived.stderr).toMatch(
      /a reply is larger than the byte budget \(.*\): raise --byte-budget, /m,
    );
  });

  it.each([
    ['an endpoint that is not listening', deadEndpoint, 'cannot be reached'],
    [
      'a server that is not etcd',
      () => `127.0.0.1:${(web.address() as AddressInfo).port}`,
      'is not an etcd client port',
    ],
    [
      'an https:// endpoint that does not use TLS',
      () => `https://${etcd.endpoint}`,
      'The TLS connection to',
    ],
  ])('%s', async (_, endpoint, sentence) => {
    const at = await endpoint();
    const result = await runCommand(['get', 'pods', '--endpoints', at, '--receipt=json']);
    expectCalm(result);
    expect(result.code).toBe(1);
    expect(result.stderr).toContain(sentence);
    expect(receiptOf(result.stderr).total).toMatchObject({ returned: 0 });
    const probe = await runCommand(['probe', '--endpoints', at]);
    expectCalm(probe);
    expect([probe.code, probe.stdout]).toEqual([1, '']);
  });
});

describe('compacted revisions exit with 3', () => {
  it('reports a compacted resource version', async () => {
    const exact = ['--resource-version-match=Exact', `--resource-version=${compacted}`];
    const { code, stderr } = await get('pods', ...exact);
    expect(code).toBe(3);
    expect(stderr).toContain('410 Gone: The resourceVersion for the provided list is too old.');
  });

  it('prints a command that continues after an expired token', async () => {
    const { code, stderr } = await get(
      'pods',
      '--limit=5',
      '-o',
      'name',
      `--continue=${token(compacted)}`,
    );
    expect(code).toBe(3);
    const next =
      /to continue at the latest revision \(may miss changes to the earlier pages\): etcd-list (.*)/
        .exec(stderr)?.[1]
        ?.split(' ') ?? [];
    const { code: goneOn, stdout, stderr: notes } = await runCommand(next);
    expect([goneOn, stdout.split('\n')[0]]).toEqual([0, 'pod/pod-011']);
    expect(notes).toContain('note: This list mixes revisions');
  });
});

describe('keys that are not UTF-8', () => {
  it('fails if a token inside the root may have skipped some', async () => {
    const { code, stdout, stderr } = await get('/registry/odd/128/', '--chunk-size=1');
    expect(stdout).toContain('/registry/odd/128/\\x80a');
    expect(stderr).toContain(
      'warning: the continue token cannot carry the key /registry/odd/128/\\x80a, which is not UTF-8',
    );
    expect(code).toBe(1);
  });

  it('stops paging when a token points backwards', async () => {
    const { code, stderr } = await get('/registry/odd/255/', '--chunk-size=1', '--receipt=json');
    expect(code).toBe(1);
    expect(stderr).toContain(
      'stopped: the continue token cannot carry the key /registry/odd/255/\\xffa',
    );
    const second = await get('/registry/odd/255/', '--chunk-size=0', '--receipt=json');
    expect(receiptOf(second.stderr).total).toMatchObject({ returned: 3 });
  });
});
