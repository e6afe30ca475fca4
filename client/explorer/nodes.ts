/** What the explorer view shows, without a tie to VS Code. */
import { plainText } from '../../server/common/text/escape';
import { bytesText, thousands } from '../../server/common/text/numbers';
import type { StoredResource } from '../../server/protocol/explorer';
import { defaultQuery, type ListQuery } from '../../server/protocol/model';
import type { ConnectionStatus } from '../../server/protocol/status';
import type { UsageRow } from '../../server/protocol/usage';
import type { NamedEndpoints } from '../connections/connections';

export interface ConnectionNode {
  readonly kind: 'connection';
  /** Undefined for the demo cluster. */
  readonly name: string | undefined;
  readonly state: 'open' | 'opening' | 'closed';
  /** Open, but etcd does not answer. */
  readonly unreachable?: true;
  readonly description: string;
}

export interface StoredNode {
  readonly kind: 'resource' | 'namespace';
  readonly resource: string;
  /** Empty for all. */
  readonly namespace: string;
  /** Of its keys. */
  readonly prefix: string;
  readonly keys: number;
  /** Undefined until it was estimated. */
  bytes?: number;
  readonly namespaced: boolean;
}

export interface ContextNode {
  readonly kind: 'context';
  /** Its name in the kubeconfig. */
  readonly context: string;
}

/** A resource as the API server of a context counts it. */
export interface ServedNode extends Pick<StoredNode, 'resource' | 'keys' | 'bytes'> {
  readonly kind: 'served';
  readonly context: string;
}

export interface MoreNode {
  readonly kind: 'more';
  readonly nodes: readonly (StoredNode | ServedNode)[];
}

/** Something that a person should know, with a command that helps. */
export interface MessageNode {
  readonly kind: 'message';
  readonly text: string;
  /** Of the connection that failed. */
  readonly failed?: ConnectionNode | ContextNode;
}

export type ExplorerNode =
  ConnectionNode | ContextNode | StoredNode | ServedNode | MoreNode | MessageNode;

/** The context that a command's argument names, if any. */
export function contextOf(node: unknown): string | undefined {
  const { context } = (node ?? {}) as Partial<ContextNode>;
  return typeof context === 'string' ? context : undefined;
}

/** Resources shown before the rest is folded. */
const MOST_SHOWN = 12;

export const DEMO_NAME = 'demo';

/** None without a connection, so that VS Code shows the welcome view. */
export function connectionNodes(
  listed: readonly NamedEndpoints[],
  status: ConnectionStatus,
  contexts: readonly string[] = [],
): (ConnectionNode | ContextNode)[] {
  const isDemoOpen = status.state === 'connected' && status.isDemo;
  const isOpen = status.state !== 'disconnected';
  if (listed.length + contexts.length === 0 && !isOpen) return [];
  const nodes = listed.map(({ name, endpoints }): ConnectionNode => {
    const state = isDemoOpen ? 'closed' : stateOf(name, status);
    const shown =
      state === 'open' ? openState(status) : { description: plainText(endpoints.join(', ')) };
    return { kind: 'connection', name, state, ...shown };
  });
  const isOpeningDemo = status.state === 'connecting' && status.name === DEMO_NAME;
  const isNamedDemo = listed.some(({ name }) => name === DEMO_NAME);
  const demo: ConnectionNode = {
    kind: 'connection',
    name: undefined,
    state: isDemoOpen ? 'open' : isOpeningDemo && !isNamedDemo ? 'opening' : 'closed',
    ...(isDemoOpen ? openState(status) : { description: 'an etcd inside this extension' }),
  };
  return [
    ...nodes,
    ...contexts.map((context): ContextNode => ({ kind: 'context', context })),
    demo,
  ];
}

function stateOf(name: string, status: ConnectionStatus): ConnectionNode['state'] {
  if (status.state === 'disconnected' || status.name !== name) return 'closed';
  return status.state === 'connected' ? 'open' : 'opening';
}

function openState(status: ConnectionStatus): Pick<ConnectionNode, 'description' | 'unreachable'> {
  if (status.state !== 'connected') return { description: '' };
  const { members, unreachable } = status;
  if (unreachable) return { description: 'unreachable', unreachable: true };
  const version = members.find((member) => member.version !== '')?.version;
  if (version === undefined) return { description: 'connected' };
  const up = members.filter(({ problem }) => problem === '').length;
  const count = up === members.length ? `${up}` : `${up} of ${members.length}`;
  const ofMembers = members.length > 1 ? ` · ${count} members` : '';
  return { description: `etcd ${plainText(version)}${ofMembers}` };
}

export function resourceNodes(stored: readonly StoredResource[]): (StoredNode | MoreNode)[] {
  return folded(stored.map((each): StoredNode => ({ kind: 'resource', namespace: '', ...each })));
}

export function servedNodes(context: string, rows: readonly UsageRow[]): (ServedNode | MoreNode)[] {
  return folded(
    rows.map((row): ServedNode => ({ ...row, kind: 'served', context, resource: row.name })),
  );
}

function folded<N extends StoredNode | ServedNode>(nodes: N[]): (N | MoreNode)[] {
  if (nodes.length <= MOST_SHOWN + 1) return nodes;
  return [...nodes.slice(0, MOST_SHOWN), { kind: 'more', nodes: nodes.slice(MOST_SHOWN) }];
}

/** Resources that API servers keep out of their watch caches by default. */
const WITHOUT_CACHE: ReadonlySet<string> = new Set(['events', 'events.events.k8s.io']);

export function storedText({ kind, resource, keys, bytes: size }: StoredNode | ServedNode): string {
  const parts = [thousands(keys)];
  if (size !== undefined) parts.push(bytesText(size));
  if (kind !== 'namespace' && WITHOUT_CACHE.has(resource)) parts.push('no watch cache');
  return parts.join(' · ');
}

export const listOf = ({
  resource,
  namespace,
}: Pick<StoredNode, 'resource' | 'namespace'>): ListQuery => ({
  ...defaultQuery,
  resource,
  namespace,
});
