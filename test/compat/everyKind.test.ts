/** What `get /registry/` and `usage -n` print on a context, and how they say that kinds are missing. */
import { describe, expect, it } from 'vitest';
import { GAP_REASONS } from '#protocol/queries/kindsSearched';
import { refusal, startKindsCluster, type Override } from '#test/apiServer/kindsCluster';
import { object } from '#test/objects/kubeObjects';
import { cli } from '#test/processes/cli';
import { exitCodes, usageOfNamespace } from './contract';
import { expectShape, words } from './shape';
import { jsonOf, recordsOf } from './support';

const labels = { app: 'web' };
const objects = [
  object('v1 ConfigMap', 'web', {}, { labels }),
  object('v1 Secret', 'web', undefined, { labels }),
  object('v1 Service', 'web', {}, { labels }),
];

async function get(flags: string, override?: Override, stored = objects) {
  const moreKinds = Array.from({ length: 16 }, (_, i) => `group${i}.example.com/v1 Crate`);
  const { kubeconfig } = await startKindsCluster(stored, override, moreKinds);
  const args = words(`get /registry/ -l app=web --receipt=json ${flags}`);
  const { code, stdout, stderr } = await cli.run([...args, `--kubeconfig=${kubeconfig}`]);
  return { code, stdout, receipt: recordsOf(stderr)['apiServer'] };
}

it('prints the objects of all kinds, and counts the kinds in the receipt', async () => {
  const { code, stdout, receipt } = await get('-n shop -oname');
  expect([code, stdout]).toEqual([exitCodes.done, 'configmap/web\nsecret/web\nservice/web\n']);
  expectShape(receipt, {
    kinds: { searched: 'number', clusterScoped: 'number', computed: 'array' },
  });
  expect(receipt).toMatchObject({ kinds: { gaps: [] } });
});

it.each([
  [403, 'Forbidden', { why: 'forbidden' }],
  [400, 'BadRequest', { why: 'failed', message: expect.any(String) as unknown }],
])('prints the other rows, and exits with 1, if a kind gets %i', async (status, reason, gap) => {
  const { code, stdout, receipt } = await get('-n shop -oname', ({ pathname }) =>
    pathname.endsWith('/configmaps') ? refusal(status, reason) : undefined,
  );
  expect([code, stdout]).toEqual([exitCodes.failed, 'secret/web\nservice/web\n']);
  expect(receipt).toMatchObject({
    kinds: { gaps: [{ ...gap, kinds: ['configmaps'], groups: [] }] },
  });
});

it.each([
  ['-ojson', exitCodes.failed, ['ConfigMap', 'Service'], [{ why: 'wholeSecrets' }]],
  ['-ojson --show-secrets', exitCodes.done, ['ConfigMap', 'Secret', 'Service'], []],
])(
  'with %s exits with %i, and prints a List without a revision',
  async (flags, code, kinds, gaps) => {
    const result = await get(`-n shop ${flags}`);
    expect(result).toMatchObject({ code, receipt: { kinds: { gaps } } });
    expect(JSON.parse(result.stdout)).toMatchObject({
      items: kinds.map((kind) => ({ kind })),
      metadata: { resourceVersion: '' },
    });
  },
);

it.each([
  ['-n shop --contains=web', { secretsAsMetadata: true }],
  ['-n shpo', { missingNamespace: 'shpo' }],
])('with %s has the kinds %j', async (flags, kinds) => {
  const { receipt } = await get(`${flags} -oname`, ({ pathname }) =>
    pathname === '/api/v1/namespaces/shpo' ? refusal(404, 'NotFound') : undefined,
  );
  expect(receipt).toMatchObject({ kinds });
});

it.each([
  ['', ''],
  ['--yes', 'ledger.red.example.com/web\n'],
])(
  'with "%s" prints %j, and exits with 1, if only a custom kind is allowed',
  async (flag, rows) => {
    const ledger = object('red.example.com/v1 Ledger', 'web', {}, { labels });
    const refuseOthers: Override = ({ pathname }) =>
      /\/shop\/(?!ledgers)/.test(pathname) ? refusal(403, 'Forbidden') : undefined;
    const result = await get(`-n shop -oname ${flag}`, refuseOthers, [ledger]);
    expect(result).toMatchObject({ code: exitCodes.failed, stdout: rows });
  },
);

it('has the kinds that it did not try as a gap, and exits with 1, if the server keeps failing', async () => {
  const { code, receipt } = await get('-n shop -oname', ({ pathname }) =>
    pathname.includes('/shop/') ? refusal(500, 'InternalError') : undefined,
  );
  expect(code).toBe(exitCodes.failed);
  expect(receipt).toHaveProperty(
    'kinds.gaps',
    expect.arrayContaining([expect.objectContaining({ why: 'notTried' })]),
  );
});

it('keeps the reasons for a gap', () => {
  const released = words('forbidden noAnswer failed throughKubectl wholeSecrets limit notTried');
  expect(GAP_REASONS).toEqual(expect.arrayContaining([...released]));
});

describe('usage -n', () => {
  const finishedPods = Array.from({ length: 120 }, (_, i) => ({
    ...object('v1 Pod', `import-${i}`, {}),
    status: { phase: 'Succeeded' },
  }));

  async function usage(override?: Override) {
    const { kubeconfig, lists } = await startKindsCluster([...objects, ...finishedPods], override);
    const result = await cli.run([...words('usage -n shop -ojson'), `--kubeconfig=${kubeconfig}`]);
    return { ...result, lists };
  }

  it('measures every kind, but reads only the metadata of Secrets', async () => {
    const result = await usage();
    const report = jsonOf(result);
    expectShape(report, usageOfNamespace);
    expect(report).toMatchObject({
      exact: false,
      total: { objects: 123, unsizedObjects: 1 },
      kinds: { gaps: [] },
    });

    const secrets = expect.objectContaining({
      resource: 'secrets',
      objects: 1,
      bytes: null,
    }) as unknown;
    expect(report).toHaveProperty('resources', expect.arrayContaining([secrets]));
    expect(result.lists.filter(({ name }) => name === 'secrets')).toMatchObject([
      { isWhole: false },
    ]);
  });

  it('has the cause finished, and counts the finished Pods without an owner', async () => {
    expect(jsonOf(await usage())).toMatchObject({
      verdict: { cause: 'finished' },
      families: [{ resource: 'pods', finished: 120, withoutOwner: 120 }],
    });
  });

  it.each([
    [exitCodes.done, 403, 'Forbidden', 'forbidden'],
    [exitCodes.failed, 400, 'BadRequest', 'failed'],
  ])('exits with %i, and has a gap, if a kind gets %i', async (wanted, status, reason, why) => {
    const { code, stdout } = await usage(({ pathname }) =>
      pathname.endsWith('/configmaps') ? refusal(status, reason) : undefined,
    );
    expect(code).toBe(wanted);
    expect(JSON.parse(stdout)).toMatchObject({
      total: { objects: 122 },
      kinds: { gaps: [{ kinds: ['configmaps'], why }] },
    });
  });
});
