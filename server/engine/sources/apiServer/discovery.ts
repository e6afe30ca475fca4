/** An API server's discovery, as the catalog that resource names are resolved from. */
import { listAt, textAt, valueAt } from '#engine/lists/targets/jsonFields';
import { getJson, versionPath } from './apiPath';
import { ClusterError, StatusError } from './client/errors';
import type { GetPath } from './client/kubectl';
import { compareUtf8 } from '#common/go/goText';
import { cellText } from '#common/text/escape';
import { isObject } from '#engine/kube/decode/jsonText';
import { DOTTED_GROUPS } from '#engine/kube/resources/builtIn';
import { isNotStored } from '#engine/kube/resources/notStored';
import { BUILT_IN, DEFAULT_ROOT, type Resource } from '#engine/kube/resources/resources';
import type { Catalog } from '#engine/lists/targets/catalog';
import { toCustomDefinition, type Crd } from '#engine/lists/targets/crd';
import type { DefinitionsRead } from '#engine/lists/targets/definitions';
import type { LookupNotice } from '#engine/lists/targets/lookupNotice';
import {
  definitionName,
  matchCrds,
  mayMatch,
  splitDefinitionName,
} from '#engine/lists/targets/matchCrds';
import { customTarget, type ListTarget } from '#engine/lists/targets/target';
import type { JsonValue } from '#engine/kube/decode/jsonValue';

const MAX_PARALLEL_GROUPS = 8;

const DEFINITIONS_PATH = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';

/** Aggregated discovery, beta before Kubernetes 1.30. Other servers send the plain list, and so does kubectl, but with each version's resources. */
const ACCEPT_AGGREGATED = ['v2', 'v2beta1']
  .map((version) => `application/json;g=apidiscovery.k8s.io;v=${version};as=APIGroupDiscoveryList`)
  .concat('application/json')
  .join(',');

type ServedBy = Crd['servedBy'];
type FoundServer = Pick<ListTarget, 'servedBy' | 'definitionError'>;

interface GroupVersion {
  readonly version: string;
  /** The resources from aggregated discovery, or from kubectl. If absent, the version needs its own request. */
  readonly entries?: readonly JsonValue[];
}

/** Reads each group at most once, so make a new one for each lookup. */
export class Discovery implements Catalog {
  /** The versions of each group, once `/apis` has been read. */
  private groups: ReadonlyMap<string, readonly GroupVersion[]> | undefined;
  private readonly resources = new Map<string, Promise<Crd[]>>();
  private readonly plainEntries = new Map<string, Promise<readonly JsonValue[]>>();
  /** The groups that were skipped, or of which a version was, with the errors of their discovery. */
  readonly failedGroups = new Map<string, ClusterError>();
  /** Resources that cannot be listed, such as `tokenreviews`. */
  private readonly unlistable = new Set<string>();

  constructor(private readonly get: GetPath) {}

  async definitionNames(): Promise<string[]> {
    const groups = (await this.groupNames()).filter(isCustomGroup);
    return (await this.readGroups(groups)).map(definitionName).sort(compareUtf8);
  }

  /** The resources of all groups that can be listed, sorted by name. Skips groups whose discovery fails. */
  async listableResources(): Promise<Crd[]> {
    const all = await this.readGroups(['', ...(await this.groupNames())]);
    return all
      .filter((each) => !this.unlistable.has(definitionName(each)))
      .sort((a, b) => compareUtf8(definitionName(a), definitionName(b)));
  }

  async readDefinition(name: string): Promise<Crd | undefined> {
    const [plural, group] = splitDefinitionName(name);
    const definition = (await this.readGroup(group)).find((each) => each.plural === plural);

    // The version that failed may have it.
    const failure = this.failedGroups.get(group);
    if (definition === undefined && failure) throw failure;
    return definition;
  }

  async readDefinitions(names: readonly string[]): Promise<DefinitionsRead> {
    const definitions = await Promise.all(names.map((name) => this.readDefinition(name)));
    return { definitions: definitions.filter((each) => each !== undefined), left: 0 };
  }

  async isServed(resource: Resource): Promise<boolean> {
    return (await this.builtInVersions(resource)).length > 0;
  }

  async builtInVersions({ group, resource }: Resource): Promise<readonly string[]> {
    if (group === '') return ['v1'];

    const definition = await this.readDefinition(`${resource}.${group}`);
    return definition?.versions.map(({ name }) => name) ?? [];
  }

  /** Kubernetes' own groups have resources that are not stored, or are newer than our table. */
  async findOther(
    word: string,
    _names: readonly string[],
    notice: (notice: LookupNotice) => void,
  ): Promise<ListTarget | undefined> {
    const mayMatchGroup = (group: string): boolean => mayMatch(word, `.${group}`);
    const groups = ['', ...(await this.groupNames())].filter((each) => !isCustomGroup(each));
    const match = matchCrds(word, await this.readGroups(groups.filter(mayMatchGroup)));
    if (match !== undefined) return customTarget(match.definition, match.version, DEFAULT_ROOT);

    const failed = [...this.failedGroups.keys()].filter(mayMatchGroup).sort(compareUtf8);
    if (failed.length > 0) notice({ kind: 'failedGroups', groups: failed });
    return undefined;
  }

  findEmptyRoot(): Promise<undefined> {
    return Promise.resolve(undefined);
  }

  isReadFailure(error: unknown): error is ClusterError {
    return error instanceof ClusterError;
  }

  /** Includes columns and selectable fields. Undefined for an aggregated API server's resource. */
  async readFullDefinition(name: string): Promise<Crd | undefined> {
    const reply = await this.getIfFound(`${DEFINITIONS_PATH}/${encodeURIComponent(name)}`);
    const definition = isObject(reply) ? toCustomDefinition(reply) : undefined;

    // The API server calls the webhook, so every served version can be shown.
    return definition && { ...definition, hasWebhook: false };
  }

  /** Tells a custom resource from an aggregated API, where the verbs and the name do not. */
  async resolveServer(name: string, version: string, known: ServedBy): Promise<FoundServer> {
    if (known !== 'unknown') return { servedBy: known };

    const [plural, group] = splitDefinitionName(name);
    if (await this.hasStorageHash(group, version, plural)) return { servedBy: undefined };

    // Some servers and proxies publish no hashes at all.
    if (!(await this.hasStorageHash('', 'v1', 'pods'))) return { servedBy: 'unknown' };

    // A custom resource has no hash either if its storage version is not served.
    try {
      return { servedBy: (await this.readFullDefinition(name)) ? undefined : 'otherServer' };
    } catch (error) {
      if (!this.isReadFailure(error)) throw error;
      return { servedBy: 'otherServer', definitionError: error.message };
    }
  }

  /** Reads the version's own document, since aggregated discovery has no `storageVersionHash`. */
  private async hasStorageHash(group: string, version: string, plural: string): Promise<boolean> {
    return (await this.readVersion(group, version)).some(
      (entry) => textAt(entry, 'name') === plural && textAt(entry, 'storageVersionHash') !== '',
    );
  }

  private readVersion(group: string, version: string): Promise<readonly JsonValue[]> {
    const path = versionPath(group, version);
    const read =
      this.plainEntries.get(path) ??
      getJson(this.get, path).then((reply) => requireList(reply, 'resources', path));
    this.plainEntries.set(path, read);
    return read;
  }

  private async groupNames(): Promise<string[]> {
    const get: GetPath = (path) => this.get(path, { accept: ACCEPT_AGGREGATED });
    this.groups ??= parseGroups(await getJson(get, '/apis'));
    return [...this.groups.keys()];
  }

  /** Skips groups that fail, as kubectl does: an aggregated API server is often down. */
  private async readGroups(groups: readonly string[]): Promise<Crd[]> {
    const definitions: Crd[] = [];
    const waiting = groups.values();
    const work = async (): Promise<void> => {
      for (const group of waiting) {
        try {
          definitions.push(...(await this.readGroup(group)));
        } catch (error) {
          if (!this.isReadFailure(error)) throw error;

          this.failedGroups.set(group, error);
        }
      }
    };

    await Promise.all(Array.from({ length: MAX_PARALLEL_GROUPS }, work));
    return definitions;
  }

  private readGroup(group: string): Promise<Crd[]> {
    const read = this.resources.get(group) ?? this.fetchGroup(group);
    this.resources.set(group, read);
    return read;
  }

  private async fetchGroup(group: string): Promise<Crd[]> {
    const byPlural = new Map<string, Crd>();
    for (const { version, entries } of await this.readVersions(group)) {
      for (const entry of entries) {
        const definition = parseResource(entry, group, version);
        if (definition === undefined) continue;

        const verbs = valueAt(entry, 'verbs');
        if (Array.isArray(verbs) && !verbs.includes('list')) {
          this.unlistable.add(definitionName(definition));
        }

        const before = byPlural.get(definition.plural);
        const versions = [...(before?.versions ?? []), ...definition.versions];
        byPlural.set(definition.plural, { ...(before ?? definition), versions });
      }
    }

    return [...byPlural.values()];
  }

  /** Skips a version that fails, as kubectl does: each may have another server. */
  private async readVersions(group: string): Promise<Required<GroupVersion>[]> {
    const read: Required<GroupVersion>[] = [];
    for (const { version, entries } of await this.groupVersions(group)) {
      try {
        read.push({ version, entries: entries ?? (await this.readVersion(group, version)) });
      } catch (error) {
        // The API server itself has all versions of its own groups.
        if (!this.isReadFailure(error) || !isCustomGroup(group)) throw error;

        this.failedGroups.set(group, error);
      }
    }

    return read;
  }

  /** For one group, its own documents are far smaller than aggregated discovery. */
  private async groupVersions(group: string): Promise<readonly GroupVersion[]> {
    if (group === '') return [{ version: 'v1' }];
    if (this.groups !== undefined) return this.groups.get(group) ?? [];

    const path = `/apis/${encodeURIComponent(group)}`;
    const reply = await this.getIfFound(path);
    if (reply === undefined) return [];

    requireList(reply, 'versions', path);
    return plainVersions(reply);
  }

  private async getIfFound(path: string): Promise<JsonValue | undefined> {
    try {
      return await getJson(this.get, path);
    } catch (error) {
      if (error instanceof StatusError && error.status === 404) return undefined;

      throw error;
    }
  }
}

export function ignoreReadFailure(error: unknown): undefined {
  if (!(error instanceof ClusterError)) throw error;
}

/** Whether CRDs or an aggregated server have this API group, and not Kubernetes itself. */
export const isCustomGroup = (group: string): boolean =>
  group.includes('.') && !DOTTED_GROUPS.has(group);

function requireList(reply: JsonValue, name: string, path: string): readonly JsonValue[] {
  if (valueAt(reply, name) !== undefined) return listAt(reply, name);

  throw new ClusterError(`the reply to ${cellText(path)} is not a discovery document`);
}

function parseGroups(reply: JsonValue): Map<string, GroupVersion[]> {
  if (textAt(reply, 'kind') !== 'APIGroupDiscoveryList') {
    const groups = requireList(reply, 'groups', '/apis');
    return new Map(groups.map((group) => [textAt(group, 'name'), plainVersions(group)]));
  }

  return new Map(
    listAt(reply, 'items').map((group) => [
      textAt(group, 'metadata', 'name'),
      listAt(group, 'versions').map(aggregatedVersion),
    ]),
  );
}

/**
 * Reads one version of a group, with its resources, from aggregated discovery. Upstream:
 * `SplitGroupsAndResources` in `client-go/discovery/aggregated_discovery.go`.
 */
function aggregatedVersion(entry: JsonValue): GroupVersion {
  const version = textAt(entry, 'version');

  // The resources of a stale version may be outdated. Without them, it gets its own request.
  if (textAt(entry, 'freshness') === 'Stale') return { version };

  // A resource without a kind only holds subresources.
  const resources = listAt(entry, 'resources').filter(
    (each) => textAt(each, 'responseKind', 'kind') !== '',
  );
  return { version, entries: resources.map(toPlainResource) };
}

function toPlainResource(resource: JsonValue): JsonValue {
  return {
    name: textAt(resource, 'resource'),
    singularName: textAt(resource, 'singularResource'),
    kind: textAt(resource, 'responseKind', 'kind'),
    namespaced: textAt(resource, 'scope') === 'Namespaced',
    shortNames: listAt(resource, 'shortNames'),
    verbs: listAt(resource, 'verbs'),
  };
}

/** The group's versions, the preferred one first. */
function plainVersions(group: JsonValue): GroupVersion[] {
  const versions = new Map<string, GroupVersion>();
  for (const each of [valueAt(group, 'preferredVersion') ?? null, ...listAt(group, 'versions')]) {
    const version = textAt(each, 'groupVersion').split('/')[1] ?? '';
    const hasResources = valueAt(each, 'resources') !== undefined;
    versions.set(version, { version, ...(hasResources && { entries: listAt(each, 'resources') }) });
  }

  versions.delete('');
  return [...versions.values()];
}

/** Converts a discovery entry into a resource's definition. Undefined for a subresource. */
function parseResource(entry: JsonValue, group: string, version: string): Crd | undefined {
  const [plural, kind] = [textAt(entry, 'name'), textAt(entry, 'kind')];
  if (!/^[^./]+$/.test(plural)) return undefined;

  return {
    group,
    plural,
    singular: textAt(entry, 'singularName') || kind.toLowerCase(),
    kind,
    shortNames: listAt(entry, 'shortNames').filter((name) => typeof name === 'string'),
    namespaced: valueAt(entry, 'namespaced') === true,
    versions: [{ name: version, served: true, storage: false, selectablePaths: [], columns: [] }],
    hasWebhook: false,
    servedBy: findServer(entry, group, plural),
  };
}

/**
 * Guesses whether an aggregated server serves the resource. Whatever the API server stores can be
 * watched, and so can many aggregated APIs.
 */
function findServer(entry: JsonValue, group: string, plural: string): ServedBy {
  if (BUILT_IN.some((each) => each.group === group && each.resource === plural)) return undefined;

  const verbs = listAt(entry, 'verbs');
  const lacksWatch = verbs.length > 0 && !verbs.includes('watch');
  if (lacksWatch || isNotStored(`${plural}.${group}`)) return 'otherServer';
  return isCustomGroup(group) ? 'unknown' : undefined;
}
