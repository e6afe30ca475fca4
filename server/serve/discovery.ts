/** Version, health and discovery. Clients that ask for aggregated discovery accept this older form. */
import { compareUtf8 } from '#common/go/goText';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { BUILT_IN } from '#engine/kube/resources/resources';
import { compareApiVersions } from '#engine/kube/resources/versionPriority';
import {
  definitionNames,
  readCrd,
  readCrds,
  type StorageRead,
} from '#engine/lists/targets/definitions';
import { hasVersion } from '#engine/lists/targets/matchCrds';
import { MAX_DEFINITIONS_MIB } from '#engine/lists/targets/resolveResource';
import { NEWEST_VERSION } from '#protocol/kubernetes';
import type { Source } from '#engine/sources/source';
import {
  builtInResources,
  customResource,
  customResources,
  isAggregated,
  type ApiResource,
} from './apiResources';

export const READ_VERBS: readonly string[] = ['get', 'list', 'watch'];

/** What discovery says about a resource. */
type Offered = Omit<ApiResource, 'listKind' | 'word'> & { readonly verbs?: readonly string[] };

/** The only review that we answer. Some clients take its absence from discovery for a refusal. */
export const ACCESS_REVIEWS: Offered = {
  group: 'authorization.k8s.io',
  version: 'v1',
  resource: 'selfsubjectaccessreviews',
  singular: 'selfsubjectaccessreview',
  kind: 'SelfSubjectAccessReview',
  namespaced: false,
  shortNames: [],
  verbs: ['create'],
};

const HEALTH_PATHS = ['/healthz', '/livez', '/readyz'];
const DISCOVERY_PATH = /^\/(?:version|api|api\/v1|apis(?:\/[^/]+){0,2})$/;

export const isDiscoveryPath = (path: string): boolean =>
  HEALTH_PATHS.includes(path) || DISCOVERY_PATH.test(path);

export class Discovery {
  /** What the last answer to `/apis` left out. */
  warnings: readonly string[] = [];
  private resources: readonly ApiResource[] | undefined;

  constructor(private readonly source: Source) {}

  /** A string is plain text. Undefined if there is no such document. */
  async document(path: string, signal: AbortSignal): Promise<JsonObject | string | undefined> {
    if (!isDiscoveryPath(path)) return undefined;

    // Ready means that etcd answers: this small read throws if it does not.
    if (path === '/readyz') await definitionNames(this.storage(signal), 1n);
    if (HEALTH_PATHS.includes(path)) return 'ok';
    if (path === '/version') return versionInfo((await this.source.describeServer(signal)).version);

    if (path === '/api') {
      return { kind: 'APIVersions', versions: ['v1'], serverAddressByClientCIDRs: [] };
    }

    // Clients start at /apis, and then ask for all groups at once.
    const mayBeStale = path === '/apis' && this.source.cannot.changes === undefined;
    if (this.resources === undefined || mayBeStale) this.resources = await this.readAll(signal);

    // An API server lists the reviews' group just before this one.
    const at = this.resources.findIndex(({ group }) => group === 'autoscaling');
    const offered: readonly Offered[] = this.resources;
    return describePath(path, offered.toSpliced(at < 0 ? Infinity : at, 0, ACCESS_REVIEWS));
  }

  /**
   * Also finds a version that discovery leaves out, since some objects may be stored in it. A string
   * says why we refuse the resource. Undefined if the cluster does not have it.
   */
  async find(
    group: string,
    version: string,
    resource: string,
    signal: AbortSignal,
  ): Promise<ApiResource | string | undefined> {
    const isNamed = (each: Pick<ApiResource, 'group' | 'resource'>): boolean =>
      each.group === group && each.resource === resource;
    const from = this.storage(signal);
    const builtIn = BUILT_IN.find(isNamed);
    if (builtIn !== undefined) {
      const known = this.resources?.filter(isNamed) ?? [];
      const offered = known.length > 0 ? known : await builtInResources(from, builtIn);
      const versions = [...builtIn.versions, ...offered.map((each) => each.version)];
      return offered[0] && versions.includes(version) ? { ...offered[0], version } : undefined;
    }

    const definition = await readCrd(from, `${resource}.${group}`);
    if (definition?.plural === resource && hasVersion(definition, version)) {
      return customResource(definition, version);
    }

    if (!(await isAggregated(from, `${version}.${group}`))) return undefined;
    return `${group}/${version} is an aggregated API, which only its own server can answer`;
  }

  /** Built-in resources come first, since kubectl gives a name to the first group that has it. */
  private async readAll(signal: AbortSignal): Promise<ApiResource[]> {
    const from = this.storage(signal);
    const names = await definitionNames(from);
    const { definitions } = await readCrds(from, names, names, MAX_DEFINITIONS_MIB * 2 ** 20);
    const missing = names.length - definitions.length;
    const warning = `left out ${missing} of ${names.length} custom resources: their CRDs are encrypted, damaged, or beyond the first ${MAX_DEFINITIONS_MIB} MiB`;
    this.warnings = missing > 0 ? [warning] : [];
    const plurals = new Set(definitions.map(({ plural }) => plural));
    const builtIns: ApiResource[] = [];
    for (const each of BUILT_IN) {
      builtIns.push(...(await builtInResources(from, each, plurals.has(each.resource))));
    }

    const custom = definitions.flatMap(customResources);
    return [...builtIns, ...custom.sort((a, b) => compareUtf8(a.group, b.group))];
  }

  private storage(signal: AbortSignal): StorageRead {
    const { etcd, root } = this.source;
    if (etcd === undefined) throw new Error('discovery needs an etcd or a snapshot');
    return { etcd: etcd.reader, root, encryption: etcd.encryption, signal };
  }
}

/** Upstream's OpenAPI requires these, but etcd does not have them. */
const UNKNOWN_BUILD = {
  gitCommit: '',
  gitTreeState: '',
  buildDate: '',
  goVersion: '',
  compiler: '',
  platform: '',
};

/** The reply to `/version`. Clients fail on one that they cannot parse, so an unknown one is our engine's, marked. */
function versionInfo(
  version = `${NEWEST_VERSION}.0+etcd-list.cluster-version-unknown`,
): JsonObject {
  const gitVersion = version.replace(/^v?/, 'v');
  const [major = '', minor = ''] = gitVersion.slice(1).split('.');
  return { major, minor, gitVersion, ...UNKNOWN_BUILD };
}

function describePath(path: string, all: readonly Offered[]): JsonObject | undefined {
  const [group, version] = path === '/api/v1' ? ['', 'v1'] : path.split('/').slice(2);
  if (group === undefined) {
    const names = new Set(all.map((each) => each.group).filter((name) => name !== ''));
    const groups = [...names].map((name) => describeGroup(name, all));
    return { kind: 'APIGroupList', apiVersion: 'v1', groups };
  }

  const found = all.filter(
    (each) => each.group === group && (version === undefined || each.version === version),
  );
  if (found.length === 0) return undefined;

  if (version === undefined) {
    return { kind: 'APIGroup', apiVersion: 'v1', ...describeGroup(group, all) };
  }

  const groupVersion = group === '' ? version : `${group}/${version}`;
  const resources = found.map(describeResource);
  return { kind: 'APIResourceList', apiVersion: 'v1', groupVersion, resources };
}

function describeGroup(name: string, all: readonly Offered[]): JsonObject {
  const names = new Set(all.filter(({ group }) => group === name).map(({ version }) => version));
  const versions = [...names]
    .sort(compareApiVersions)
    .map((version) => ({ groupVersion: `${name}/${version}`, version }));
  return { name, versions, preferredVersion: versions[0] ?? null };
}

function describeResource(each: Offered): JsonObject {
  const { namespaced, kind, shortNames, categories = [], verbs = READ_VERBS } = each;
  const names = { name: each.resource, singularName: each.singular };
  return { ...names, namespaced, kind, verbs, shortNames, categories };
}
