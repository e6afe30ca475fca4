/** What the explorer view shows, without a tie to VS Code. */
import { describeCut } from '#common/text/prefixCut';
import { describeFailedGroups } from '#common/text/failedGroups';
import { withoutQuotes } from '#common/text/keyPrefix';
import { plainText } from '#common/text/escape';
import { bytesText, thousands, counted } from '#common/text/numbers';
import { asSentence } from '#common/text/sentences';
import { MAX_LEVEL_ENTRIES, type KeyLevel, type StoredResource } from '#protocol/messages/explorer';
import { defaultQuery, type ListQuery } from '#protocol/model';
import type { QueryToExplain } from '#protocol/queries/queryToExplain';
import { coverageText, nameErrors } from '#protocol/connections/members';
import { sameSource, type SourceId } from '#protocol/connections/sources';
import type { ConnectionStatus } from '#protocol/connections/status';
import type { RowList } from '#protocol/reports/usage';
import { DEMO, type KnownSource } from '../connections/knownSource';

export interface ConnectionNode extends KnownSource {
  readonly kind: 'connection';
  readonly state: 'open' | 'opening' | 'closed';
  /** Open, but the server does not answer or reports an error, or the file is damaged. */
  readonly hasWarning?: true;
  readonly description: string;
}

export interface StoredNode {
  readonly kind: 'resource' | 'namespace' | 'prefix' | 'key';
  readonly resource: string;
  /** Empty for all. */
  readonly namespace: string;
  /** The node's key prefix. Empty if the source does not show keys. */
  readonly prefix: string;
  /** Undefined if the source does not know. */
  readonly keys?: number;
  /** When `keys` arrived, in milliseconds since 1970. */
  readonly countedAt?: number;
  /** Undefined until it was estimated. */
  bytes?: number;
  readonly namespaced: boolean;
  readonly isUncached?: true;
  /** A prefix that the user's etcd role grants. It has no parent rows, so its label is the whole prefix. */
  readonly isGrant?: true;
}

export interface MoreNode {
  readonly kind: 'more';
  readonly nodes: readonly StoredNode[];
}

/** Holds the keys outside the storage root. */
export interface OtherKeysNode {
  readonly kind: 'otherKeys';
}

/** Stands in for the resources of a source that is not open. */
export interface ConnectNode {
  readonly kind: 'connect';
  readonly source: SourceId;
}

/** Something that a person should know, with a command that helps. */
export interface MessageNode {
  readonly kind: 'message';
  readonly text: string;
  /** The source that failed. */
  readonly failed?: SourceId;
  /** The path of the snapshot, if it must be opened again. */
  readonly replacedSnapshot?: string;
  readonly needsPassword?: true;
  /** The rows beside it are only a part, and more are being read. */
  readonly isBusy?: true;
}

export type ExplorerNode =
  ConnectionNode | StoredNode | MoreNode | OtherKeysNode | ConnectNode | MessageNode;

/** Resources shown before the rest is folded, unless the everyday ones need more rows. */
const USUALLY_SHOWN = 12;
/** If sizes are known, this many largest resources come before those with the most objects. */
const MAX_LARGEST = 6;
/** The largest of the other resources are shown however many everyday ones there are. */
const MIN_OTHERS = 2;

/** These come first, always in this order. */
const EVERYDAY = [
  ...['pods', 'deployments.apps', 'services', 'nodes', 'namespaces', 'events', 'configmaps'],
  ...['secrets', 'replicasets.apps', 'statefulsets.apps', 'daemonsets.apps', 'jobs.batch'],
  ...['cronjobs.batch', 'persistentvolumeclaims'],
];

/** Shown alone without counts, since a user who may not read those often has only one namespace. */
const IN_NAMESPACE = ['pods', 'deployments.apps', 'services', 'events', 'configmaps', 'jobs.batch'];

/** Every API server creates objects of these for itself, so their counts say little about a cluster. */
const OF_API_SERVER: ReadonlySet<string> = new Set([
  'apiservices.apiregistration.k8s.io',
  'flowschemas.flowcontrol.apiserver.k8s.io',
  'prioritylevelconfigurations.flowcontrol.apiserver.k8s.io',
  'clusterroles.rbac.authorization.k8s.io',
  'clusterrolebindings.rbac.authorization.k8s.io',
  'roles.rbac.authorization.k8s.io',
  'rolebindings.rbac.authorization.k8s.io',
  'priorityclasses.scheduling.k8s.io',
  'ipaddresses.networking.k8s.io',
  'servicecidrs.networking.k8s.io',
  'storageversions.internal.apiserver.k8s.io',
]);
/** With more objects, even such a resource may be what fills etcd. */
const MAX_OWN_OBJECTS = 1000;

const isOfApiServer = ({ resource, keys = 0 }: StoredNode): boolean =>
  OF_API_SERVER.has(resource) && keys <= MAX_OWN_OBJECTS;

export const isUncounted = (stored: readonly StoredResource[]): boolean =>
  stored.every(({ keys }) => keys === undefined);

/** The side bar's top rows, one for each source. Empty if none is known or open, which shows the welcome view. */
export function connectionNodes(
  sources: readonly KnownSource[],
  status: ConnectionStatus,
  requested?: SourceId,
): ConnectionNode[] {
  if (sources.length === 0 && status.state === 'disconnected') return [];

  return [...sources, ...unlisted(sources, status), DEMO].map((known): ConnectionNode => {
    const node = { kind: 'connection', ...known, description: plainText(known.detail) } as const;
    if (status.state === 'connected' && sameSource(status.source, known.source)) {
      return { ...node, state: 'open', ...openState(status) };
    }

    const isOpening =
      status.state === 'connecting' && requested && sameSource(requested, known.source);
    return { ...node, state: isOpening ? 'opening' : 'closed' };
  });
}

/** The open source if it has left the kubeconfig or the settings, so that it keeps its row. */
function unlisted(sources: readonly KnownSource[], status: ConnectionStatus): KnownSource[] {
  if (status.state !== 'connected') return [];

  const { source, name } = status;
  const isListed = [...sources, DEMO].some((each) => sameSource(each.source, source));
  return isListed ? [] : [{ source, name, detail: status.endpoints.join(', ') }];
}

function openState({
  members,
  coverage,
  unreachable,
  notReady,
  damage,
  kubernetesVersion,
}: Extract<ConnectionStatus, { state: 'connected' }>): Pick<
  ConnectionNode,
  'description' | 'hasWarning'
> {
  if (unreachable) return { description: 'unreachable', hasWarning: true };
  if (notReady) return { description: 'not ready', hasWarning: true };
  if (damage !== undefined) return { description: 'damaged', hasWarning: true };
  if (kubernetesVersion) return { description: `Kubernetes ${plainText(kubernetesVersion)}` };

  const errors = nameErrors(members);
  if (errors !== '') return { description: errors, hasWarning: true };

  // They answer, or the connection would be unreachable.
  const doAllRefuse = members.length > 0 && members.every(({ problem }) => problem !== '');
  if (doAllRefuse) return { description: 'refused', hasWarning: true };

  const versions = new Set(members.flatMap(({ version }) => version || []));
  if (versions.size === 0) return { description: 'connected' };

  const version = [...versions].sort().join(', ');
  if (coverage) return { description: `etcd ${plainText(version)} · ${coverageText(coverage)}` };

  const up = members.filter(({ problem }) => problem === '').length;
  const count = up === members.length ? `${up}` : `${up} of ${members.length}`;
  const ofMembers = members.length > 1 ? ` · ${count} members` : '';
  return { description: `etcd ${plainText(version)}${ofMembers}` };
}

const mayHaveObjects = ({ keys }: StoredNode): boolean => keys !== 0;

export function resourceNodes(stored: readonly StoredResource[], hasKeys: boolean): ExplorerNode[] {
  if (stored.length === 0) return [{ kind: 'message', text: 'No objects were found.' }];

  const nodes = stored.map((each): StoredNode => ({
    kind: 'resource',
    namespace: '',
    ...each,
    // An API server does not say when it counted.
    ...(hasKeys ? { countedAt: Date.now() } : { prefix: '' }),
  }));
  const others = nodes.filter((node) => !isOfApiServer(node));
  const largest = others
    .filter(({ bytes = 0 }) => bytes > 0)
    .sort((a, b) => (b.bytes ?? 0) - (a.bytes ?? 0))
    .slice(0, MAX_LARGEST);
  const named = (names: readonly string[]): StoredNode[] =>
    names.flatMap((name) => nodes.find(({ resource }) => resource === name) ?? []);
  const first = isUncounted(stored) ? named(IN_NAMESPACE) : [];
  const everyday = named(EVERYDAY).filter(mayHaveObjects);
  const ranked = [...new Set([...first, ...everyday, ...largest, ...others])];
  const filled = ranked.filter(mayHaveObjects);
  const room = first.length || Math.max(USUALLY_SHOWN, everyday.length + MIN_OTHERS);

  // "More" takes a row itself, so folding a single resource would save nothing.
  const rows: ExplorerNode[] = nodes.length <= room + 1 ? filled : filled.slice(0, room);
  const rest = [
    ...filled.slice(rows.length),
    ...nodes.filter(isOfApiServer).filter(mayHaveObjects),
  ];
  const folded = [...rest, ...nodes.filter((node) => !mayHaveObjects(node))];
  if (folded.length > 0) rows.push({ kind: 'more', nodes: folded });

  // The first resource carries the warnings about the whole read.
  const { cut, failedGroups } = stored[0] ?? {};
  if (cut) rows.push({ kind: 'message', text: `There are ${describeCut(cut)}.` });
  if (failedGroups) {
    rows.push({ kind: 'message', text: asSentence(describeFailedGroups(failedGroups)) });
  }

  return rows;
}

/** The first resources of a read that is still running, below a row that says so. */
export function partialNodes(soFar: readonly StoredResource[]): ExplorerNode[] {
  const text = `Reading… ${counted(soFar.length, 'resource')} so far`;
  const rows = resourceNodes(soFar, true).filter(({ kind }) => kind === 'resource');
  return [{ kind: 'message', text, isBusy: true }, ...rows];
}

export function keyNodes(level: KeyLevel, isDamaged: boolean): ExplorerNode[] {
  const { entries, keysLeft, notes } = level;
  const none = isDamaged
    ? 'The damaged snapshot shows no keys, but it may have lost some.'
    : 'No keys were found.';
  if (entries.length === 0 && !notes) return [{ kind: 'message', text: none }];

  const nodes = entries.map((entry): StoredNode => ({
    ...entry,
    kind: entry.keys === undefined ? 'key' : 'prefix',
    prefix: withoutQuotes(entry.resource),
    namespace: '',
    namespaced: false,
    countedAt: Date.now(),
  }));
  if (notes) return [...nodes, ...notes.map((text): MessageNode => ({ kind: 'message', text }))];

  const text = `${counted(keysLeft, 'more key')}: a level shows ${MAX_LEVEL_ENTRIES} rows. List the prefix to see all.`;
  return keysLeft === 0 ? nodes : [...nodes, { kind: 'message', text }];
}

/**
 * The texts of a side bar row for a resource, namespace, prefix or key. The group comes last, so that
 * a narrow view cuts it and not the figures.
 */
export function storedTexts(node: StoredNode): { label: string; description: string } {
  const { kind, resource, namespace, keys, bytes } = node;

  // A source without keys is an API server, which counts its objects only now and then.
  const mark = node.prefix === '' ? '~' : '';
  const figures = keys === undefined ? [] : [mark + thousands(keys)];
  if (bytes !== undefined && keys !== 0) figures.push(`~${bytesText(bytes)}`);
  if (kind === 'prefix' || kind === 'key') {
    const lastPart = node.isGrant ? node.prefix : node.prefix.replace(/^.+\/(?=.)/, '');
    return { label: plainText(lastPart), description: kind === 'key' ? '' : figures.join(' · ') };
  }

  if (kind === 'namespace') {
    return { label: plainText(namespace), description: figures.join(' · ') };
  }

  if (node.isUncached) figures.push('no watch cache by default');
  const [, name = resource, group] = /^([^./]+)\.(.+)$/.exec(resource) ?? [];
  if (group !== undefined) figures.push(plainText(group));
  return { label: plainText(name), description: figures.join(' · ') };
}

export const listOfNode = ({
  resource,
  namespace,
}: Pick<StoredNode, 'resource' | 'namespace'>): ListQuery => ({
  ...defaultQuery,
  resource,
  namespace,
});

/**
 * Narrows a resource's row without a count to the context's namespace, as kubectl would: a user who
 * may not read the counts is often limited to one namespace. A row with a count stands for all
 * namespaces.
 */
export function withContextNamespace(node: StoredNode, status: ConnectionStatus): StoredNode {
  const namespace = status.state === 'connected' ? status.contextNamespace : undefined;
  const mayBeLimited = node.namespaced && node.keys === undefined;
  return mayBeLimited && namespace !== undefined ? { ...node, namespace } : node;
}

/** The objects of a resource's or a namespace's row. Undefined for any other argument of a command. */
export function scopeOfRow(row: unknown, status: ConnectionStatus): RowList | undefined {
  const { kind } = (row ?? {}) as Partial<StoredNode>;
  if (kind !== 'resource' && kind !== 'namespace') return undefined;

  const { resource, namespace } = withContextNamespace(row as StoredNode, status);
  return { resource, namespace };
}

/** The query to explain, with the count and the average size that the row shows. */
export function explanationOf(node: StoredNode): QueryToExplain {
  const { keys, bytes } = node;
  const query = listOfNode(node);
  if (keys === undefined) return { query };

  const size = bytes && keys > 0 ? { objectSize: `${Math.ceil(bytes / keys)}B` } : {};
  return { query, counts: { keys: String(keys), ...size } };
}
