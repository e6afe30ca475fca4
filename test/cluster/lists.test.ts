/** Every resource of the API server, printed by `etcd-list get` and by `kubectl get`. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { clusterUnderTest, notStored } from './cluster';
import { putBack } from './putBack';
import { inStoredVersion, qualified } from './discovery';
import { closedGaps, isKnownGap } from './gaps';
import { compareLists, type Compared } from './lists';
import { changedColumns, compareTable } from './tables';

const under = await clusterUnderTest();

type Verdict = 'equal' | 'different' | 'undecoded';

interface Row {
  readonly resource: string;
  readonly objects: number;
  readonly verdict: Verdict;
}

const changed = Object.entries(under ? changedColumns(under.cluster.minor) : {})
  .map(([resource, columns]) => `${columns.join(' and ')} of ${resource}`)
  .join(', ');

const IGNORED = `Not compared:
  the order of members and the layout of the text: values are compared
  metadata of the List itself: kubectl leaves it empty, etcd-list gives revision and token
  NAME, AGE and CREATED AT: etcd-list shows them in columns of its own
  columns that Kubernetes changed since this server: ${changed || 'none'}
  the slash in continue tokens that the server's watch cache writes: both sides take both
  ${notStored.join(', ')}: the API server makes them up and stores nothing`;

function isUndecoded({ ours }: Compared): boolean {
  return JSON.stringify(ours.objects, (_, value: unknown) =>
    typeof value === 'bigint' ? String(value) : value,
  ).includes('"x-undecoded"');
}

function printTable(rows: readonly Row[]): void {
  const width = Math.max(...rows.map(({ resource }) => resource.length));
  const lines = rows.map(({ resource, objects, verdict }) =>
    [resource.padEnd(width), String(objects).padStart(7), verdict].join('  '),
  );
  const count = (wanted: Verdict): string =>
    `${rows.filter(({ verdict }) => verdict === wanted).length} ${wanted}`;
  const sum = `${rows.length} kinds: ${count('equal')}, ${count('different')}, ${count('undecoded')}`;
  const closed = closedGaps(
    'lists',
    rows.flatMap(({ resource, verdict }) => (verdict === 'equal' ? [resource] : [])),
  );
  const closedLine = closed.length === 0 ? [] : [`Remove from gaps.json: ${closed.join(', ')}`];
  const head = ['RESOURCE'.padEnd(width), 'OBJECTS', 'LIKE KUBECTL'].join('  ');
  console.log([head, ...lines, sum, ...closedLine, IGNORED].join('\n'));
}

describe.skipIf(under === undefined)('etcd-list get matches kubectl get', () => {
  if (under === undefined) return;
  const { cluster, api, resources } = under;
  const rows: Row[] = [];
  let compared: Map<string, Compared>;

  beforeAll(async () => {
    const stored = resources.map((served) => inStoredVersion(served, cluster.minor));
    const all = await compareLists(cluster, stored);
    compared = new Map(all.map((each) => [qualified(each.served), each]));
  });

  afterAll(() => {
    api.close();
    printTable(rows);
  });

  it.each(resources.map(qualified))('%s', async (resource) => {
    const list = compared.get(resource)!;
    const faults = [
      ...(list.ours.names.join() === list.theirs.names.join() ? [] : ['-o name differs']),
      ...list.json,
      ...list.yaml.map((text) => `YAML: ${text}`),
      ...(await putBack(api, list)),
      ...(await compareTable(api, list.served, cluster.minor)),
    ];
    const wrong = isUndecoded(list) ? 'undecoded' : 'different';
    const verdict = faults.length === 0 ? 'equal' : wrong;
    rows.push({ resource, objects: list.theirs.objects.length, verdict });
    expect(list.theirs.objects).not.toEqual([]);
    if (!isKnownGap('lists', resource)) expect(faults).toEqual([]);
  });
});
