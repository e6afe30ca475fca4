/** `serve` and `get` on the backup of an upgraded cluster, beside its last API server. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { etcdMissing } from '#test/etcd/etcdServer';
import { makeCertificates } from '#test/network/certificates';
import { runCommand } from '#test/processes/inProcess';
import { requireOrSkip } from '#test/requireOrSkip';
import { qualified, type ServedResource } from '../cluster/discovery';
import { kubectl, kubectlOutput } from '../cluster/kubectl';
import {
  findApiServer,
  kubernetesRelease,
  minorOf,
  upgradeReleases,
} from '../cluster/programs.mjs';
import { startServing } from '../cluster/startServe';
import { changedColumns } from '../cluster/tables';
import { byName, Comparison, KNOWN_DIFFERENCES, nameOf, parseTable, type ByName } from './compare';
import { CUSTOM_GROUP } from './customKinds';
import {
  clusterAt,
  nameWithVersion,
  runUpgrade,
  snapshotAfter,
  type Answer,
  type Upgrade,
} from './runUpgrade';
import { decodeStored, recordSample, storedValueOf } from './sample';
import { manifestsFor } from './writeObjects';

const FOLDER = join(import.meta.dirname, '../../build/upgrade');
const snapshot = snapshotAfter(FOLDER, kubernetesRelease);
const AS_JSON = ['-o', 'json', '--show-managed-fields'];

const isMissing =
  etcdMissing('3.6') ||
  upgradeReleases.some((release) =>
    requireOrSkip(
      `kube-apiserver ${release}`,
      findApiServer(release),
      'see node test/programs/get.mjs',
    ),
  );

const hasWebhook = ({ kind }: ServedResource): boolean => ['Lamp', 'Oven'].includes(kind);

/** Without a version where users leave it out. `serve` prefers the v1 that 1.34 lacks to a beta. */
function typedName(served: ServedResource): string {
  const isUsual = served.preferred && !served.version.includes('beta') && !hasWebhook(served);
  return isUsual ? qualified(served) : nameWithVersion(served);
}

const parseList = (json: string): ByName => byName((JSON.parse(json) as Answer).items);

async function get(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runCommand(['get', ...args, '--snapshot', snapshot]);
  if (code !== 0) throw new Error(`etcd-list get ${args.join(' ')}: ${stderr}`);
  return stdout;
}

/** Keeps the columns for which `isCompared` holds. */
function columns(table: ByName, isCompared: (header: string) => boolean): ByName {
  const narrow = (row: JsonObject) => Object.entries(row).filter(([header]) => isCompared(header));
  return new Map([...table].map(([name, row]) => [name, Object.fromEntries(narrow(row))]));
}

/** What the releases wrote of built-in kinds, for `recordSample()`. */
const writtenNames = (): string[][] =>
  upgradeReleases.map((release) =>
    manifestsFor(minorOf(release))
      .filter(({ apiVersion }) => !String(apiVersion).startsWith(CUSTOM_GROUP))
      .map((manifest) => `${manifest.kind} ${nameOf(manifest)}`),
  );

describe.skipIf(isMissing)('a cluster that went through four releases', async () => {
  if (isMissing) return;
  if (process.env['UPGRADE_REUSE'] !== '1') await runUpgrade(FOLDER);
  const upgrade = JSON.parse(readFileSync(join(FOLDER, 'upgrade.json'), 'utf8')) as Upgrade;
  if (process.env['UPGRADE_RECORD'] === '1') recordSample(upgrade, writtenNames());

  const certificates = makeCertificates();
  const noServer = { port: 0, kubeconfig: '', caFile: '' };
  const { cluster, stop } = await startServing(clusterAt(noServer, certificates), { snapshot });
  const [objects, rows] = [new Comparison(), new Comparison()];

  afterAll(async () => {
    await stop();
    certificates.remove();
    console.log(`Objects: ${objects.score()}\nTable rows: ${rows.score()}`);
  });

  const answersWhere = (isWanted: (served: ServedResource) => boolean) =>
    upgrade.answers
      .filter(({ served }) => isWanted(served))
      .map((answer) => [nameWithVersion(answer.served), answer] as const);

  const isStoredVersion = (object: JsonObject): boolean =>
    decodeStored(storedValueOf(upgrade, object)).apiVersion === object['apiVersion'];

  /** The server's objects of this kind, each in the version that it is stored in. */
  const inStoredVersions = (kind: string): JsonObject[] =>
    upgrade.answers
      .filter(({ served }) => served.kind === kind)
      .flatMap(({ items }) => items.filter(isStoredVersion))
      .sort((a, b) => nameOf(a).localeCompare(nameOf(b)));

  function tableFaults({ served, table }: Answer, ours: ByName): string[] {
    const changed = changedColumns(cluster.minor)[qualified(served)] ?? [];
    const isCompared = (header: string): boolean => !changed.includes(header);
    return rows.faults(
      served.kind,
      columns(ours, isCompared),
      columns(parseTable(table), isCompared),
    );
  }

  it('accepted every object', () => {
    expect(upgrade.refusals).toEqual([]);
  });

  it('has an old object of each resource whose storage version changed', () => {
    const withOld = upgrade.answers
      .filter(({ served, items }) => served.preferred && !items.every(isStoredVersion))
      .map(({ served }) => qualified(served));
    expect(upgrade.moved).not.toEqual([]);
    expect(upgrade.moved.filter((name) => !withOld.includes(name))).toEqual([]);
  });

  describe('serve', () => {
    it.each(answersWhere((served) => !hasWebhook(served)))(
      'returns the objects of %s',
      async (_, { served, items }) => {
        const json = await kubectlOutput(cluster, ['get', typedName(served), '-A', ...AS_JSON]);
        expect(objects.faults(served.kind, parseList(json), byName(items))).toEqual([]);
      },
    );

    // Discovery has no version that only the webhook could reach.
    const isOffered = ({ kind, version }: ServedResource) => kind !== 'Oven' || version !== 'v1';

    it.each(answersWhere(isOffered))('returns the table of %s', async (_, answer) => {
      const table = await kubectlOutput(cluster, [
        'get',
        typedName(answer.served),
        '-A',
        '-o',
        'wide',
      ]);
      expect(tableFaults(answer, parseTable(table))).toEqual([]);
    });

    it.each(['Lamp', 'Oven'])('returns each %s in its stored version', async (kind) => {
      const theirs = byName(inStoredVersions(kind));
      const ours: JsonObject[] = [];
      for (const [path, { apiVersion }] of theirs) {
        const [namespace, name] = path.split('/');
        const version = (apiVersion as string).split('/')[1]!;
        const args = ['get', `${kind}.${version}.${CUSTOM_GROUP}`, name!, '-n', namespace!];
        ours.push(JSON.parse(await kubectlOutput(cluster, [...args, ...AS_JSON])) as JsonObject);
      }
      expect(ours).toHaveLength(upgradeReleases.length);
      expect(objects.faults(kind, byName(ours), theirs)).toEqual([]);
    });

    it('fails a list that needs the webhook, and names the command that prints the object', async () => {
      const { code, stdout, stderr } = await kubectl(cluster, ['get', 'lamps', '-A', ...AS_JSON]);
      expect(code).toBe(1);
      expect(stdout).not.toContain('"Lamp"');
      expect(stderr).toContain(`etcd-list get lamps.${CUSTOM_GROUP} a -n r21`);
    });

    it.each(upgradeReleases)(
      'lets kubectl describe the endpoints that %s wrote',
      async (release) => {
        const args = ['describe', 'service', 'web', '-n', `r${minorOf(release)}`];
        expect(await kubectlOutput(cluster, args)).toMatch(/^Endpoints: +198\.51\.100\.7:80,/m);
      },
    );
  });

  describe('get', () => {
    it.each(answersWhere((served) => !hasWebhook(served)))(
      'prints the objects of %s',
      async (_, { served, items }) => {
        const json = await get(
          served.preferred ? qualified(served) : typedName(served),
          '-o',
          'json',
        );
        expect(objects.faults(served.kind, parseList(json), byName(items))).toEqual([]);
      },
    );

    it.each(answersWhere((served) => served.preferred && !hasWebhook(served)))(
      'prints the table of %s',
      async (_, answer) => {
        const ours = parseTable(await get(qualified(answer.served), '-o', 'wide'));
        // `get` has more columns, and an age in every table.
        const table = parseTable(answer.table);
        const [first] = table.values();
        const isCompared = (header: string): boolean => header in first! && header !== 'CREATED AT';
        // It keeps the order of the keys, where the server sorts FlowSchemas by precedence.
        const inKeyOrder = new Map(
          answer.items.map(nameOf).map((name) => [name, table.get(name)!]),
        );
        const theirs = columns(inKeyOrder, isCompared);
        expect(rows.faults(answer.served.kind, columns(ours, isCompared), theirs)).toEqual([]);
      },
    );

    it.each(['Lamp', 'Oven'])('prints each %s in its stored version', async (kind) => {
      const json = await get(`${kind.toLowerCase()}s`, '-o', 'json');
      expect(objects.faults(kind, parseList(json), byName(inStoredVersions(kind)))).toEqual([]);
    });
  });

  it('shows each known difference', () => {
    const unmet = KNOWN_DIFFERENCES.filter((each) => !objects.met.has(each) && !rows.met.has(each));
    expect(unmet).toEqual([]);
  });
});
