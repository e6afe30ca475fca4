/**
 * Reads the resources of all groups with one kubectl. `get --raw` cannot ask for aggregated discovery,
 * and `api-resources` prints only one version of each resource, so we read the cache that it writes.
 */
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import * as v from 'valibot';
import { ClusterError } from './errors';
import {
  fillDiscoveryCache,
  getRaw,
  type GetOptions,
  type KubectlOptions,
  type KubectlTarget,
} from './kubectl';

const Version = v.object({ groupVersion: v.string() });
const Groups = v.object({
  groups: v.array(v.looseObject({ name: v.string(), versions: v.array(Version) })),
});
const Resources = v.object({ groupVersion: v.string(), resources: v.array(v.unknown()) });

/** kubectl's log, a group that is down, or a wrapper without the command. Other errors may be a credential plugin's. */
const DISCOVERY_NOISE =
  / (?:memcache|request)\.go:\d+\] |^error: (?:unable to retrieve the complete list|unknown command)/;

/** Like `getRaw`, but adds the resources to the reply if we asked for aggregated discovery. */
export async function* getWithKubectl(
  target: KubectlTarget,
  path: string,
  options: KubectlOptions,
  { accept = '', onWarning }: GetOptions,
): AsyncGenerator<Uint8Array> {
  const wantsAllGroups = accept.includes('as=APIGroupDiscoveryList');
  const groups = wantsAllGroups ? await discover(target.context, options) : undefined;
  if (groups === undefined) yield* getRaw(target, path, options, onWarning);
  else yield Buffer.from(groups);
}

/**
 * The reply to `/apis`, in which each version also has its `resources`, unless kubectl could not read
 * them. Undefined if this kubectl leaves no cache that we know.
 */
async function discover(context: string, options: KubectlOptions): Promise<string | undefined> {
  const folder = await mkdtemp(join(tmpdir(), 'etcd-list-discovery-')).catch(() => undefined);
  if (folder === undefined) return undefined;

  const onStderr = (line: string): void => {
    if (!DISCOVERY_NOISE.test(line)) options.onStderr(line);
  };

  try {
    const failure = await fillDiscoveryCache(context, folder, { ...options, onStderr }).catch(
      (error: unknown) => {
        if (error instanceof ClusterError) return error;

        throw error;
      },
    );
    const groups = await readCache(folder).catch(() => undefined);
    const wouldFailAgain = failure?.kind === 'login' || failure?.kind === 'unreachable';
    if (groups !== undefined || !wouldFailAgain) return groups;

    throw failure;
  } finally {
    // A kubectl that we have just ended may still hold a file.
    await rm(folder, { recursive: true, force: true, maxRetries: 3 }).catch(() => undefined);
  }
}

/**
 * Builds the reply to `/apis` from kubectl's discovery cache. Undefined if the cache has no list
 * of groups.
 */
async function readCache(folder: string): Promise<string | undefined> {
  const paths = await readdir(folder, { recursive: true });
  const readAll = async (name: string): Promise<unknown[]> => {
    const documents: unknown[] = [];
    for (const path of paths.filter((each) => basename(each) === name)) {
      documents.push(JSON.parse(await readFile(join(folder, path), 'utf8')));
    }

    return documents;
  };

  const [list] = await readAll('servergroups.json');
  if (!v.is(Groups, list)) return undefined;

  const lists = (await readAll('serverresources.json')).filter((each) => v.is(Resources, each));
  const resources = new Map(lists.map((each) => [each.groupVersion, each.resources]));
  const groups = list.groups.map((group) => ({
    ...group,
    versions: group.versions.map(({ groupVersion }) => ({
      groupVersion,
      resources: resources.get(groupVersion),
    })),
  }));

  // The cache also has the core group, which `/apis` lacks.
  return JSON.stringify({ groups: groups.filter(({ name }) => name !== '') });
}
