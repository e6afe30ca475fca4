/** A real API server and its controllers judge what `lint` says about a cluster. */
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import type { ClusterReport, PlacedDiagnostic } from '#cli/lint/report';
import {
  budget,
  deployment,
  namespace,
  needing,
  object,
  policy,
  service,
  type KubeJson,
} from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';
import { requireOrSkip } from '#test/requireOrSkip';
import { etcdList } from '../cluster/etcdList';
import { compactAndSave } from '../cluster/snapshot';
import { METADATA } from '../helm/charts';
import { findHelm, newestHelm } from '../helm/helm.mjs';
import { folderWith, lintHelm } from '../helm/support';
import { soon } from './installedApp';
import { labelChanges } from './labelChanges';
import { listItems, liveClusterMissing, startLiveCluster, type LiveCluster } from './liveCluster';

interface Report {
  readonly findings: PlacedDiagnostic[];
  readonly cluster: ClusterReport;
}

const helm = findHelm(newestHelm);
const helmMissing = requireOrSkip('Helm', helm, 'see node test/programs/get.mjs');

const yaml = (objects: KubeJson[]) =>
  objects.map((each) => stringify(each, { aliasDuplicateObjects: false })).join('---\n');

const among = (key: string, ...values: string[]) => ({ key, operator: 'In', values });

const STORED = {
  matchLabels: { app: 'a', tier: 'web' },
  matchExpressions: [among('zone', 'x', 'z'), among('track', 'stable')],
};

const SELECTORS = {
  same: STORED,
  'labels-reordered': { ...STORED, matchLabels: { tier: 'web', app: 'a' } },
  'label-added': { ...STORED, matchLabels: { ...STORED.matchLabels, zone: 'x' } },
  'label-removed': { ...STORED, matchLabels: { app: 'a' } },
  'labels-removed': { matchExpressions: STORED.matchExpressions },
  'label-as-expression': {
    matchLabels: { app: 'a' },
    matchExpressions: [...STORED.matchExpressions, among('tier', 'web')],
  },
  'expressions-removed': { matchLabels: STORED.matchLabels },
  'expressions-reordered': { ...STORED, matchExpressions: STORED.matchExpressions.toReversed() },
  'values-reordered': {
    ...STORED,
    matchExpressions: [among('zone', 'z', 'x'), among('track', 'stable')],
  },
};

/** It runs no Pod. */
function idleWorkload(kind: string, name: string, selector: object): KubeJson {
  const template = {
    metadata: { labels: { app: 'a', tier: 'web', zone: 'x', track: 'stable' } },
    spec: { nodeSelector: { pool: 'none' }, containers: [{ name: 'main', image: 'none' }] },
  };
  const spec = { selector, template, ...(kind !== 'DaemonSet' && { replicas: 0 }) };
  return object(`apps/v1 ${kind}`, name, spec, { namespace: undefined });
}

const barePod = (name: string, labels: object) =>
  object('v1 Pod', name, { containers: [{ name: 'main', image: 'none' }] }, { labels });

const asleep = deployment('asleep', { app: 'asleep' });
const SHOP = [
  deployment('cart', { app: 'cart' }, { tier: 'web' }),
  deployment('till', { app: 'till' }),
  { ...asleep, spec: { ...(asleep['spec'] as object), replicas: 0 } },
  barePod('db-1', { cluster: 'ledger', role: 'primary' }),
  service('asleep', { app: 'asleep' }),
  service('front', { tier: 'web' }),
  service('db-rw', { cluster: 'ledger', role: 'primary' }),
  service('db-ro', { cluster: 'ledger', role: 'replica' }),
  service('cart', { app: 'catr' }),
  service('till', { app: 'till', active: 'true' }),
  service('till-pinned', { app: 'till', 'pod-template-hash': 'gone' }),
  service('db', { cluster: 'ledgre' }),
  budget('cart', { app: 'cart' }),
  budget('till', { app: 'till', part: 'api' }),
];

describe.skipIf(liveClusterMissing())('lint with a real cluster', () => {
  let cluster: LiveCluster;

  const fileOf = (name: string, objects: KubeJson[]): string => {
    writeFileSync(join(cluster.dir, name), yaml(objects));
    return join(cluster.dir, name);
  };

  /** Reads with the role of SECURITY.md, which may only list. */
  async function lint(...args: string[]): Promise<Report> {
    const connection = ['--kubeconfig', cluster.env.KUBECONFIG, '--context=reader'];
    return JSON.parse(
      (await runCommand(['lint', '-ojson', ...connection, ...args])).stdout,
    ) as Report;
  }

  async function servicesWithPods(): Promise<string[]> {
    const slices = await listItems<{
      metadata: { labels: Record<string, string> };
      endpoints?: unknown[];
    }>(cluster.api, '/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices');
    return slices
      .filter(({ endpoints }) => endpoints?.length)
      .map(({ metadata }) => metadata.labels['kubernetes.io/service-name']!)
      .sort();
  }

  beforeAll(async () => {
    cluster = await startLiveCluster();
    const security = readFileSync(join(import.meta.dirname, '../../SECURITY.md'), 'utf8');
    const [, role] = /```yaml\n([^`]*ClusterRole[^`]*)```/.exec(security)!;
    await cluster.kubectl(['create', '-f', '-'], role);
    const binding = ['lint', '--clusterrole=etcd-list-lint', '--user=reader'];
    await cluster.kubectl(['create', 'clusterrolebinding', ...binding]);
    await cluster.kubectl(['apply', '-f', '-'], yaml([namespace('shop'), ...SHOP]));
    await soon(async () => expect(await servicesWithPods()).toEqual(['db-rw', 'front']));
    const ready = [
      '--for=condition=Available',
      'deployment/cart',
      'deployment/till',
      '--timeout=300s',
    ];
    await cluster.kubectl(['wait', '-n', 'shop', ...ready]);
    return () => cluster.stop();
  });

  it('warns only of Services and budgets for which the controllers find no Pod', async () => {
    const { findings, cluster: report } = await lint('-n', 'shop');
    expect(report).toMatchObject({ notChecked: [], undecided: 0 });
    expect(findings.map(({ file, code }) => `${file} ${code}`)).toEqual([
      'PodDisruptionBudget shop/till selects-no-pod',
      'Service shop/cart selects-no-pod',
      'Service shop/db selects-no-pod',
      'Service shop/db-ro selects-nothing',
      'Service shop/till selects-no-pod',
      'Service shop/till-pinned selects-no-pod',
    ]);
    expect(await servicesWithPods()).toEqual(['db-rw', 'front']);
    const columns = '-ojsonpath={range .items[*]}{.metadata.name}={.status.expectedPods} {end}';
    await soon(async () =>
      expect(await cluster.kubectl(['get', 'pdb', '-n', 'shop', columns])).toBe('cart=1 till=0 '),
    );
  });

  it.each([
    ['create', ['create'], ['apply']],
    ['apply', ['apply'], ['apply']],
    ['server-side', ['apply', '--server-side'], ['apply', '--server-side']],
  ])('agrees with a dry run on which changes are refused after %s', async (name, first, next) => {
    const workloads = (selectorOf: (selector: object) => object) =>
      ['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet'].flatMap((kind) =>
        Object.entries(SELECTORS).map(([change, selector]) =>
          idleWorkload(kind, `${kind.toLowerCase()}-${change}`, selectorOf(selector)),
        ),
      );
    await cluster.kubectl(['create', 'namespace', name]);
    await cluster.kubectl(
      [...first, '-n', name, '-f', '-'],
      yaml([...workloads(() => STORED), ...labelChanges('before')]),
    );
    const changed = [...workloads((selector) => selector), ...labelChanges('after')];
    const file = fileOf(`${name}.yaml`, changed);
    const accepted = await cluster
      .kubectl([...next, '-n', name, '-f', file, '--dry-run=server', '-oname'])
      .catch((error: unknown) => (error as { stdout: string }).stdout);
    const refused = changed
      .map(({ metadata }) => metadata.name)
      .filter((each) => !accepted.includes(`/${each}\n`));
    expect(refused).toContain('deployment-label-added');
    expect(refused).not.toContain('deployment-same');
    const { findings } = await lint('-n', name, file);
    const errors = findings.filter(({ severity }) => severity === 'error');
    expect(errors.map(({ related }) => related?.[0]?.object?.name)).toEqual(refused);
    await cluster.kubectl(['delete', '-n', name, '-f', file, '--wait=false']);
  });

  it('finds the same in a context, its etcd and its snapshot', async () => {
    const snapshot = join(cluster.dir, 'lint.db');
    await compactAndSave(cluster, 1, snapshot);
    const next = deployment('cart', { app: 'cart', tier: 'edge' });
    const said = ({ findings }: Report) =>
      findings.map(({ file, code, start, message, cluster: name = '' }) =>
        [file, start.line, code, message.replace(name, '')].join(' '),
      );
    for (const args of [['-n', 'shop'], [fileOf('next.yaml', [next])]]) {
      const live = await etcdList(cluster, ['lint', '-ojson', '--live', ...args]);
      const saved = await runCommand(['lint', '-ojson', '--snapshot', snapshot, ...args]);
      const expected = said(await lint(...args));
      expect(expected.length).toBeGreaterThan(1);
      for (const { stdout } of [live, saved]) {
        expect(said(JSON.parse(stdout) as Report)).toEqual(expected);
      }
      // A snapshot may be of another cluster or time.
      expect([live.code, saved.code]).toEqual([args.length === 1 ? 1 : 0, 0]);
    }
  });

  it('remarks on a Service whose Pods stay Pending, but not in a snapshot', async () => {
    const idle = idleWorkload('Deployment', 'stuck', { matchLabels: { app: 'a' } });
    const stuck = { ...idle, spec: { ...(idle['spec'] as object), replicas: 2 } };
    const front = service('stuck', { tier: 'web' }, { namespace: undefined });
    await cluster.kubectl(['create', 'namespace', 'stuck']);
    await cluster.kubectl(['apply', '-n', 'stuck', '-f', '-'], yaml([stuck, front]));
    const messages = async () => (await lint('-n', 'stuck')).findings.map((it) => it.message);
    await soon(async () => expect(await messages()).toEqual([expect.stringMatching(/0 of its 2/)]));

    const live = await etcdList(cluster, ['lint', '--live', '-n', 'stuck']);
    const [, listPods = ''] = /"kubectl (.*)"/.exec(live.stdout) ?? [];
    await soon(async () =>
      expect((await cluster.kubectl(listPods.split(' '))).match(/Pending/g)).toHaveLength(2),
    );

    const snapshot = join(cluster.dir, 'stuck.db');
    await compactAndSave(cluster, 1, snapshot);
    const saved = await runCommand(['lint', '--snapshot', snapshot, '-n', 'stuck']);
    expect(saved.stderr).toContain('0 errors, 0 warnings. 2 of 3 selectors match');
  });

  it('names the Service that loses its Pods once the file is applied', async () => {
    const file = fileOf('cart.yaml', [deployment('cart', { app: 'cart' }, { tier: 'edge' })]);
    const { findings } = await lint(file);
    expect(findings).toMatchObject([
      { code: 'breaks-selector', related: [{ object: { kind: 'Service', name: 'front' } }] },
    ]);
    await cluster.kubectl(['apply', '-f', file]);
    await soon(async () => expect(await servicesWithPods()).toEqual(['db-rw']));
  });

  /** The workloads whose Pods are ready endpoints of the Service. */
  async function backends(name: string): Promise<string[]> {
    const slices = await listItems<{
      endpoints?: { conditions: { ready: boolean }; targetRef: { name: string } }[];
    }>(
      cluster.api,
      `/apis/discovery.k8s.io/v1/endpointslices?labelSelector=kubernetes.io/service-name=${name}`,
    );
    return slices
      .flatMap(({ endpoints }) => endpoints ?? [])
      .filter(({ conditions }) => conditions.ready)
      .map(({ targetRef }) => targetRef.name.replace(/-\w+-\w+$/, ''))
      .sort();
  }

  const hasBackends = (name: string, expected: string[]) =>
    soon(async () => expect(await backends(name)).toEqual(expected));

  it('warns of a Service that has no endpoints until the rollout ends', async () => {
    const app = { app: 'search' };
    const first = fileOf('search.yaml', [deployment('search', app), service('search', app)]);
    await cluster.kubectl(['apply', '-f', first]);
    await hasBackends('search', ['search']);
    expect((await lint(first)).findings).toEqual([]);
    await cluster.kubectl(['rollout', 'pause', '-n', 'shop', 'deployment/search']);
    const part = { part: 'query' };
    const file = fileOf('search.yaml', [
      deployment('search', app, part),
      service('search', { ...app, ...part }),
    ]);
    expect((await lint(file)).findings.map(({ message }) => message)).toEqual([
      expect.stringContaining('drops all Pods of this Service'),
    ]);
    await cluster.kubectl(['apply', '-f', file]);
    await hasBackends('search', []);
    await cluster.kubectl(['rollout', 'resume', '-n', 'shop', 'deployment/search']);
    await hasBackends('search', ['search']);
  });

  it('names the workload that a Service loses, and the one that it keeps', async () => {
    const member = (app: string, pool: string) => deployment(app, { app }, { pool });
    const both = service('pool', { pool: 'open' });
    await cluster.kubectl(
      ['apply', '-f', '-'],
      yaml([member('east', 'open'), member('west', 'open'), both]),
    );
    await hasBackends('pool', ['east', 'west']);
    const file = fileOf('east.yaml', [member('east', 'closed'), both]);
    expect((await lint(file)).findings.map(({ message }) => message)).toEqual([
      expect.stringMatching(/loses Deployment east: .* still selects Deployment shop\/west\./),
    ]);
    await cluster.kubectl(['apply', '-f', file]);
    await hasBackends('pool', ['west']);
  });

  const apply = (objects: KubeJson[], verb = ['apply']) =>
    cluster.kubectl([...verb, '-f', '-'], yaml(objects));
  const warnings = async (file: string) =>
    (await lint(file)).findings.filter((it) => it.severity === 'warning').map((it) => it.message);
  const selecting = (name: string, labels: Record<string, string>) =>
    [service, budget, policy].map((make) => make(name, labels));
  const orphan = (name: string) =>
    cluster.kubectl(['delete', '-n', 'shop', `deployment/${name}`, '--cascade=orphan']);

  it.each([
    ['made', ['create'], ['apply'], ['Service', 'NetworkPolicy']],
    ['applied', ['apply'], ['apply'], []],
    ['served', ['apply', '--server-side'], ['apply', '--server-side'], []],
  ])(
    'knows which selectors keep a key that the file lacks: %s',
    async (app, first, next, keeping) => {
      const old = { app, side: 'left' };
      await apply([deployment(app, old), ...selecting(app, old)], first);
      await hasBackends(app, [app]);
      await orphan(app);
      const file = fileOf('kept.yaml', [deployment(app, { app }), ...selecting(app, { app })]);
      expect(await warnings(file)).toEqual(
        keeping.map((kind): unknown => expect.stringMatching(`${kind} .*keeps side=left`)),
      );
      const { items } = JSON.parse(await cluster.kubectl([...next, '-f', file, '-ojson'])) as {
        items: KubeJson[];
      };
      const withKey = items.filter(({ spec }) => JSON.stringify(spec).includes('"side"'));
      expect(withKey.map(({ kind }) => kind)).toEqual(keeping);
      if (keeping.length > 0) await hasBackends(app, []);
    },
  );

  it('names the workload that changed selectors lose', async () => {
    const [app, stable] = [{ app: 'feed' }, { app: 'feed', track: 'stable' }];
    const trial = deployment('trial', { ...app, track: 'trial' });
    await apply([deployment('feed', stable), trial, ...selecting('feed', app)]);
    await hasBackends('feed', ['feed', 'trial']);
    const file = fileOf('feed.yaml', selecting('feed', stable));
    expect(await warnings(file)).toEqual(
      ['Service', 'PodDisruptionBudget', 'NetworkPolicy'].map((kind): unknown =>
        expect.stringMatching(`${kind} feed .* loses Deployment shop/trial`),
      ),
    );
    await cluster.kubectl(['apply', '-f', file]);
    await hasBackends('feed', ['feed']);
  });

  it('warns of the required affinity that leaves new Pods Pending', async () => {
    const [app, old] = [{ app: 'store' }, { app: 'store', disk: 'fast' }];
    await apply([
      deployment('store', old),
      needing('clerk', old),
      service('clerk', { app: 'clerk' }),
    ]);
    await hasBackends('clerk', ['clerk']);
    await orphan('store');
    const file = fileOf('store.yaml', [deployment('store', app)]);
    expect(await warnings(file)).toEqual([expect.stringMatching(/shop\/clerk .* stay Pending/)]);
    await cluster.kubectl(['apply', '-f', file]);
    const pods = (...args: string[]) => cluster.kubectl(['get', 'pods', '-n', 'shop', ...args]);
    await soon(async () => expect(await pods('-ldisk=fast', '-oname')).toBe(''));
    await cluster.kubectl(['scale', '-n', 'shop', 'deployment/clerk', '--replicas=2']);
    await soon(async () =>
      expect(await pods('-lapp=clerk', '-ojson')).toContain("didn't match pod affinity rules"),
    );
  });

  it.skipIf(helmMissing)('warns of the Service whose workload an upgrade renames', async () => {
    const chart = (app: string) =>
      folderWith({
        'Chart.yaml': METADATA,
        'templates/all.yaml': yaml([deployment(app, { app }), service('post', { app: 'post' })]),
      });
    const upgrade = (folder: string) =>
      promisify(execFile)(helm!, ['upgrade', '--install', '-n', 'shop', 'blue', folder], {
        env: cluster.env,
      });
    const args = ['--kubeconfig', cluster.env.KUBECONFIG, '--context=reader', '--release=blue'];
    const messages = async (folder: string) =>
      (await lintHelm(helm!, [folder, ...args, '-n', 'shop'])).findings.map((it) => it.message);
    await upgrade(chart('post'));
    await hasBackends('post', ['post']);
    expect(await messages(chart('post'))).toEqual([]);
    expect(await messages(chart('courier'))).toEqual([
      expect.stringMatching(/^This Service selects no Pod: Deployment courier/),
    ]);
    await upgrade(chart('courier'));
    await hasBackends('post', []);
  });
});
