/** The same resource as `etcd-list get` and `kubectl get` print it. */
import { qualified, type ServedResource } from './discovery';
import { differences } from './differences';
import { etcdList } from './etcdList';
import { itemsOf, kubectlOutput, parseObject, readYaml } from './kubectl';
import type { Cluster } from './setup';
import type { JsonObject } from '#engine/kube/decode/jsonValue';

export interface Printed {
  /** Lines of `-o name`. */
  readonly names: readonly string[];
  readonly objects: readonly JsonObject[];
}

export interface Ours extends Printed {
  /** The `-o yaml` output. */
  readonly yaml: string;
}

const NAMES = ['-A', '-o', 'name'];
const JSON_OBJECTS = ['-A', '-o', 'json', '--show-managed-fields'];

/** `deployments.v1.apps`, which names the version too. */
function exactName({ resource, version, group }: ServedResource): string {
  return group === '' ? resource : `${resource}.${version}.${group}`;
}

/** What kubectl prints of each resource, by its qualified name. Two calls for all of them. */
export async function listWithKubectl(
  cluster: Cluster,
  resources: readonly ServedResource[],
): Promise<Map<string, Printed>> {
  const get = ['get', resources.map(exactName).join(',')];
  const names = (await kubectlOutput(cluster, [...get, ...NAMES])).split('\n');
  const list = parseObject(await kubectlOutput(cluster, [...get, ...JSON_OBJECTS]));
  return new Map(
    resources.map((served) => {
      const { group, version, kind } = served;
      const apiVersion = group === '' ? version : `${group}/${version}`;
      const type = `${kind.toLowerCase()}${group === '' ? '' : `.${group}`}/`;
      const printed = {
        names: names.filter((line) => line.startsWith(type)),
        objects: itemsOf(list).filter(
          (object) => object['apiVersion'] === apiVersion && object['kind'] === kind,
        ),
      };
      return [qualified(served), printed];
    }),
  );
}

async function output(cluster: Cluster, args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await etcdList(cluster, ['get', ...args, '--show-secrets']);
  if (code !== 0) throw new Error(`etcd-list get ${args.join(' ')}: ${stderr}`);
  return stdout;
}

/** The three outputs show one revision. */
export async function listWithEtcdList(cluster: Cluster, served: ServedResource): Promise<Ours> {
  const list = parseObject(await output(cluster, [qualified(served), '-o', 'json']));
  const { resourceVersion } = list['metadata'] as { resourceVersion: string };
  const pinned = [
    qualified(served),
    `--resource-version=${resourceVersion}`,
    '--resource-version-match=Exact',
  ];
  const names = await output(cluster, [...pinned, '-o', 'name']);
  return {
    names: names.split('\n').filter((line) => line !== ''),
    objects: itemsOf(list),
    yaml: await output(cluster, [...pinned, '-o', 'yaml']),
  };
}

const versions = ({ objects }: Printed): string =>
  objects
    .map(({ metadata }) => (metadata as { resourceVersion: string }).resourceVersion)
    .join(' ');

export interface Compared {
  readonly served: ServedResource;
  readonly ours: Ours;
  readonly theirs: Printed;
  /** Differences in the values of `-o json`. */
  readonly json: readonly string[];
  /** Differences between our YAML, as kubectl reads it, and our JSON. */
  readonly yaml: readonly string[];
}

/** Lists every resource with both tools, and retries any that changed in between. */
export async function compareLists(
  cluster: Cluster,
  resources: readonly ServedResource[],
): Promise<Compared[]> {
  const theirs = await listWithKubectl(cluster, resources);
  const pairs: Omit<Compared, 'yaml'>[] = [];
  for (const served of resources) {
    const name = qualified(served);
    let pair = { ours: await listWithEtcdList(cluster, served), theirs: theirs.get(name)! };
    for (let tries = 0; tries < 5 && versions(pair.ours) !== versions(pair.theirs); tries++) {
      const again = await listWithKubectl(cluster, [served]);
      pair = { ours: await listWithEtcdList(cluster, served), theirs: again.get(name)! };
    }
    pairs.push({ served, ...pair, json: differences(pair.ours.objects, pair.theirs.objects) });
  }
  const read = await readYaml(cluster, pairs.map(({ ours }) => ours.yaml).join('---\n'));
  let at = 0;
  return pairs.map((pair) => {
    const { objects } = pair.ours;
    const fromYaml = read.slice(at, (at += objects.length));
    return { ...pair, yaml: differences(fromYaml, objects) };
  });
}
