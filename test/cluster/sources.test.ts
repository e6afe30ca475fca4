/** The same requests on etcd, on a snapshot of it, and through its API server. */
import { readFileSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { Etcd3 } from 'etcd3';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { utf8 } from '../../server/common/bytes';
import { encodeContinue } from '../../server/store/continueToken';
import { runCommand } from '../cli/inProcess';
import type { CliResult } from '../cli/process';
import { clusterUnderTest } from './cluster';
import { etcdList } from './etcdList';
import { kubectlOutput } from './kubectl';
import type { Cluster } from './setup';

const under = await clusterUnderTest();

/** Older than every object, so that no other test reads at a compacted revision. */
const COMPACTED_TO = 3;

const tokenAt = (revision: bigint): string =>
  encodeContinue(utf8('/pods/press/web-0\0'), utf8('/pods/'), revision);

/** The arguments of `get`, the exit code, and a text that every source prints. */
const EQUAL: readonly (readonly [args: string, code: number, text: string])[] = [
  ['pods -o name', 0, 'pod/web-0'],
  ['pods -n press', 0, 'NAME AGE REVISION'],
  ['pods -l app=web,n!=3 --chunk-size=7 -o wide', 0, 'app=web'],
  ['pods --field-selector=spec.nodeName=rack-2 -o name', 0, 'pod/search-2'],
  ['pods --limit=2 -o json', 0, '"remainingItemCount"'],
  ['pods --limit=2 -o name', 0, 'next page: etcd-list get pods'],
  [`pods --continue=${tokenAt(-1n)} -o name`, 0, 'pod/web-12'],
  ['pods -l app=none', 0, 'no pods found'],
  ['pods web-0 -n press -o yaml', 0, 'name: web-0'],
  ['secret/login -n press -o json', 0, '"password"'],
  ['configmaps -n press -o ndjson', 0, 'settings'],
  ['nodes -n press -o wide', 0, 'nodes are not namespaced'],
  ['deploy.app -o name', 0, 'deployment.apps/web'],
  ['events.events.k8s.io -n press -o name', 0, 'event.events.k8s.io/web.2'],
  ['po -n default -o name', 0, 'could also match lower priority resource presses'],
  ['books -o wide', 0, 'PAGES GENRE'],
  ['bk -o name', 0, '"bk" is books.press.example.com'],
  ['Book.v1.press.example.com -o json', 0, '9007199254740993'],
  ['presses.v1beta1.press.example.com -o yaml', 0, 'press.example.com/v1beta1'],
  ['press north', 0, 'north'],
  ['books --field-selector=spec.pages=300 -o name', 0, 'almanac'],
  ['pods gone -n press', 1, 'pods "gone" not found in namespace "press"'],
  ['pods web-0', 2, 'pods are namespaced'],
  ['pods -l a=(', 2, '--selector is refused'],
  ['pods --field-selector=spec.color=red', 2, 'field label not supported: spec.color'],
  ['books --field-selector=spec.price=1', 2, 'selectableFields'],
  ['books.v9.press.example.com', 2, 'is not served in version v9: use v1'],
  ['boks.press.example.com', 2, 'there is no resource "boks.press.example.com"'],
  ['pods --resource-version-match=Exact', 2, 'invalid options'],
  ['pods --resource-version=2 --resource-version-match=Exact', 3, '410 Expired'],
  ['pods web-0 -n press --resource-version=2 --resource-version-match=Exact', 3, '410 Expired'],
  [`pods --continue=${tokenAt(2n)}`, 3, `continue token: ${tokenAt(-1n)}`],
];

/** What is not compared, and why. */
const DIFFERENCES: readonly (readonly [why: string, text: RegExp])[] = [
  ['each command names its own source', / --(?:context|snapshot)=\S+/g],
  ['only etcd gives a receipt for each request', /^ *(?:#|\d+) {2}.*\n/gm],
  ['an API server has counters instead of totals', /^.*(?:evaluated :|other lists? that).*\n/gm],
  ['only etcd is searched by reading definitions', /^note: reading \d+ definitions? .*\n/gm],
  ['an API server does not show its keys', /, starting right after .*/g],
  ['the command that lists resources differs', /; "[\w -]+resources" lists .*/g],
  ['the fallback transport prints its own error too', /^Error from server .*\n/gm],
  ['the cluster keeps writing', /(?<=^ {2}revision |compacts revision )\d+/gm],
  ['and a token holds the revision', /(?<=more follow, continue token: )\S+/g],
];

/** Without the ages, which change, and the sizes: an API server sends JSON, and etcd has protobuf. */
function comparableRows(stdout: string): string {
  if (!/^NAME/.test(stdout)) {
    return stdout.replace(
      /(?<=^ {2,4}"?(?:resourceVersion|continue)"?: )(?=.*\n(?:.*\n){0,4}$).*/gm,
      '',
    );
  }
  return stdout.replace(/ +/g, ' ').replace(/ \d+[smhd]\w* (\d+) \d+/g, ' $1');
}

function comparable({ code, stdout, stderr }: CliResult): CliResult {
  const token = /more follow, continue token: (\S+)/.exec(stderr)?.[1];
  const notes = DIFFERENCES.reduce((text, [, pattern]) => text.replace(pattern, ''), stderr);
  return { code, stdout: comparableRows(stdout), stderr: token ? notes.replace(token, '') : notes };
}

async function compactAndSave({ etcdUrl, certificates }: Cluster, file: string): Promise<void> {
  const client = new Etcd3({
    hosts: etcdUrl,
    credentials: {
      rootCertificate: readFileSync(certificates.ca),
      certChain: readFileSync(certificates.clientCert),
      privateKey: readFileSync(certificates.clientKey),
    },
  });
  try {
    await client.kv.compact({ revision: COMPACTED_TO, physical: true });
    const stream = await client.maintenance.snapshot();
    const parts: Buffer[] = [];
    await new Promise<void>((resolve, reject) => {
      stream.on('data', ({ blob }) => parts.push(blob));
      stream.on('error', reject).on('end', resolve);
    });
    writeFileSync(file, Buffer.concat(parts));
  } finally {
    client.close();
  }
}

describe.skipIf(under === undefined)('etcd, a snapshot and an API server', () => {
  if (under === undefined) return;
  const { cluster, api } = under;
  const snapshot = join(cluster.certificates.dir, 'sources.db');
  beforeAll(() => compactAndSave(cluster, snapshot));
  afterAll(() => {
    api.close();
  });
  const PATH = [dirname(cluster.kubectl), process.env['PATH']].join(delimiter);
  const env = { PATH, HOME: cluster.certificates.dir, KUBECONFIG: cluster.api.kubeconfig };
  const words = (args: string): string[] => ['get', ...args.split(' ')];
  const onEtcd = (args: string): Promise<CliResult> => etcdList(cluster, words(args));
  const onApiServer = (args: string): Promise<CliResult> =>
    runCommand([...words(args), '--context=test'], { env });

  it.each(EQUAL)('get %s', async (args, code, text) => {
    const results = await Promise.all([
      onEtcd(args),
      runCommand([...words(args), `--snapshot=${snapshot}`]),
      onApiServer(args),
    ]);
    const [etcd, saved, served] = results.map(comparable);
    expect(etcd?.code).toBe(code);
    expect(`${etcd?.stdout}${etcd?.stderr}`).toContain(text);
    expect.soft(saved, 'snapshot').toEqual(etcd);
    expect.soft(served, 'API server').toEqual(etcd);
  });

  it.each([
    'horizontalpodautoscalers.v1.autoscaling',
    'horizontalpodautoscalers',
    'deviceclasses.v1beta2.resource.k8s.io',
  ])('only an API server converts %s to the version that kubectl shows', async (word) => {
    const items = (json: string): unknown => (JSON.parse(json) as { items: unknown }).items;
    const theirs = await kubectlOutput(cluster, words(`${word} -A -o json --show-managed-fields`));
    expect(items(theirs)).not.toEqual([]);
    expect(items((await onApiServer(`${word} -o json`)).stdout)).toEqual(items(theirs));
  });

  it('only an API server has resources that are not stored', async () => {
    expect((await onApiServer('cs -o name')).stdout).toContain('componentstatus/etcd-0');
    expect((await onEtcd('cs -o name')).code).toBe(2);
  });

  it.each([
    ['pods --continue=e30', 'badRequest'],
    [`pods --continue=${tokenAt(2n)}`, 'expiredWithContinue'],
    ['pods gone -n press', 'notFound'],
    ['pods web-0 -n press --resource-version=99999999', 'tooLargeResourceVersion'],
  ])('get %s fails with %s in the JSON receipt', async (args, code) => {
    const json = `${args} --receipt=json`;
    const [etcd, served] = await Promise.all([onEtcd(json), onApiServer(json)]);
    expect(served.code).toBe(etcd.code);
    expect(etcd.stderr).toMatch(new RegExp(`^{"type":"total".*"code":"${code}"`, 'm'));
    expect(served.stderr).toMatch(new RegExp(`^{"type":"apiServer".*"code":"${code}"`, 'm'));
    expect(served.stderr).not.toMatch(/"type":"(?:request|total)"/);
  });
});
