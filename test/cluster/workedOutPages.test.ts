/** The pages that are inferred on a context are those that the engine reads from its etcd. */
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import * as fc from 'fast-check';
import { expect, inject, it, onTestFinished } from 'vitest';
import type { WorkedOut } from '#protocol/costs/served';
import { startEtcd } from '#test/etcd/etcdServer';
import { startKine } from '#test/etcd/kineServer';
import { runCommand } from '#test/processes/inProcess';
import { bySize } from '#test/testSize';
import { pathOf, startOwnCluster } from './ownCluster';

/** `PAGES_RELEASE=1.31.4`, `PAGES_KINE=1` and `PAGES_LISTS=200` choose another run. */
const { PAGES_RELEASE, PAGES_KINE, PAGES_LISTS = bySize(12, 25) } = process.env;

const NAMESPACES = ['a', 'a-b', 'b'];
const OBJECTS = 45;
const KINDS = {
  pods: ['v1', 'Pod', { spec: { containers: [{ name: 'main', image: 'web' }] } }],
  events: ['v1', 'Event', {}],
  carts: ['shop.example.com/v1', 'Cart', {}],
} as const;
type Resource = keyof typeof KINDS;
const RESOURCES = Object.keys(KINDS) as Resource[];

async function ownCluster() {
  const etcd = await (PAGES_KINE ? startKine() : startEtcd('3.7'));
  onTestFinished(() => etcd.stop());
  const { api, create, kubeconfig } = await startOwnCluster({
    etcdUrl: etcd.url,
    release: PAGES_RELEASE,
    namespaces: NAMESPACES,
    resources: RESOURCES,
  });
  const add = (resource: Resource, i: number): Promise<void> => {
    const [apiVersion, kind, rest] = KINDS[resource];
    const namespace = NAMESPACES[i % 3]!;
    const labels = { app: `app${(i * i) % 7}`, ...(i % 19 === 4 && { rare: 'yes' }) };
    const about = resource === 'events' && { involvedObject: { namespace } };
    const metadata = { name: `o${i}`, labels };
    return create(pathOf(resource, namespace), { apiVersion, kind, metadata, ...rest, ...about });
  };
  const remove = (resource: Resource, i: number) =>
    api.send('DELETE', `${pathOf(resource, NAMESPACES[i % 3]!)}/o${i}`);
  await Promise.all(
    RESOURCES.flatMap((resource) => Array.from({ length: OBJECTS }, (_, i) => add(resource, i))),
  );
  return {
    add,
    remove,
    kubeconfig,
    etcd: `--endpoints=${etcd.url}`,
    context: `--kubeconfig=${kubeconfig}`,
  };
}

interface Line {
  readonly type: string;
  readonly operation: string;
  readonly limit: number;
  readonly keys: number;
  readonly evaluated: number;
  readonly continue: string;
  readonly resourceVersion: string;
  readonly workedOut: WorkedOut;
}

async function receipt(args: readonly string[]): Promise<Line[]> {
  const { code, stderr } = await runCommand(['get', ...args, '-oname', '--receipt=json']);
  expect(code, stderr).toBe(0);
  const lines = stderr.split('\n').filter((line) => line.startsWith('{'));
  return lines.map((line) => JSON.parse(line) as Line);
}

const lists = fc.record({
  resource: fc.constantFrom(...RESOURCES),
  scope: fc.constantFrom('-A', '-na', '-nb'),
  labels: fc.constantFrom('', 'app=app1', 'app!=app2', 'rare', 'app=none'),
  fields: fc.constantFrom(
    '',
    '',
    'metadata.namespace=a',
    'metadata.namespace!=a',
    'metadata.name!=o3',
  ),
  limit: fc.constantFrom(0, 1, 2, 3, 5, 8, 100),
});

it.skipIf(inject('cluster') === undefined)(
  'agrees with the engine on etcd for random lists, while objects come and go',
  { timeout: 600_000 },
  async ({ annotate }) => {
    const { add, remove, etcd, context } = await ownCluster();
    let [changes, compared, doubled] = [0, 0, 0];
    await fc.assert(
      fc.property(lists, async ({ resource, scope, labels, fields, limit }) => {
        const selectors = [`--selector=${labels}`, `--field-selector=${fields}`];
        const list = [resource, scope, ...selectors, `--limit=${limit}`];
        let token: string[] = [];
        for (let page = 1; page <= 2; page++) {
          const [served] = await Promise.all([
            receipt([...list, ...token, context, '--context=reader']),
            add(resource, OBJECTS + ++changes),
            remove(resource, changes),
          ]);
          const { workedOut, resourceVersion, continue: next } = served.at(-1)!;
          const at = page === 1 ? [`--revision=${resourceVersion}`] : token;
          const truth = await receipt([...list, ...at, '--stream=off', etcd]);
          const pages = truth.filter(({ operation }) => operation === 'list');
          expect(workedOut).toMatchObject({
            etcd: {
              evaluated: truth.at(-1)!.evaluated,
              pages: pages.map((each) => ({ limit: each.limit, keys: each.keys })),
            },
          });
          compared++;
          if (pages.length > 1) doubled++;
          if (next === '') break;
          token = [`--continue=${next}`];
        }
      }),
      {
        numRuns: Number(PAGES_LISTS),
        endOnFailure: true,
        examples: [
          [
            {
              resource: 'pods',
              scope: '-A',
              labels: 'rare',
              fields: 'metadata.namespace=a',
              limit: 1,
            },
          ],
        ],
      },
    );
    expect(doubled).toBeGreaterThan(0);
    await annotate(`${compared} pages agree, of which ${doubled} took several requests`);
  },
);

it.skipIf(inject('cluster') === undefined)(
  'measures the exact cost of a later page, on a context and on etcd',
  async () => {
    const { etcd, context } = await ownCluster();
    const list = ['events', '-A', '--selector=app=app1', '--limit=3'];
    const first = await receipt([...list, etcd]);
    const later = [...list, `--continue=${first.at(-1)!.continue}`];
    const pages = (await receipt([...later, etcd])).filter(({ operation }) => operation === 'list');
    const keys = pages.reduce((sum, page) => sum + page.keys, 0);
    expect(pages.length).toBeGreaterThan(1);
    for (const source of [[etcd], [context, '--context=reader']]) {
      const query = `list ${later.join(' ')}`;
      const { stdout, stderr } = await runCommand([
        'explain',
        query,
        '--measure',
        '-ojson',
        ...source,
      ]);
      expect(JSON.parse(stdout || '{}'), stderr).toMatchObject({
        cost: {
          etcd: {
            requests: { low: pages.length, high: pages.length },
            keys: { low: keys, high: keys },
          },
        },
      });
    }
  },
);

it.skipIf(inject('cluster') === undefined)(
  'keeps the pages and the usage of a custom resource, directly and through kubectl',
  { timeout: 600_000 },
  async () => {
    const { kubeconfig } = await ownCluster();
    // A user with an unknown field is left to kubectl. The reader may not read the definition.
    const asReader = '"as":"reader","as-groups":["readers"],"only-for-kubectl":true,"token"';
    writeFileSync(kubeconfig, readFileSync(kubeconfig, 'utf8').replace('"token"', asReader));
    const env = { PATH: dirname(inject('cluster')!.kubectl), HOME: dirname(kubeconfig) };
    for (const context of ['reader', 'test']) {
      const flags = [`--kubeconfig=${kubeconfig}`, `--context=${context}`];
      const run = (line: string) => runCommand([...line.split(' '), ...flags], { env });
      const { stderr } = await run('get carts -A -l app=none --limit=8 -oname');
      expect(stderr).toMatch(/^ +3 +32 +21 +█/m);
      expect(stderr).toMatch(/watch\s+cache/);
      expect(stderr).not.toContain('aggregated');
      expect((await run('usage --top=0')).stdout).toMatch(/^carts\.shop\.example\.com +45\b/m);
    }
  },
);
