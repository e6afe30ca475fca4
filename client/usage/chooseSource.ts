/** Finds the etcd or context that "Show what fills etcd" measures. */
import { chooseValue, withoutIcons } from '../commands/choices';
import { contextOf, type ConnectionNode } from '../explorer/nodes';
import type { StatusFacts } from '../status/statusText';
import { sourceName, type UsageSource } from './usageSession';

const etcd = (name: string | undefined): UsageSource => ({ kind: 'connection', name });
const cluster = (context: string): UsageSource => ({ kind: 'context', context });

/** Undefined if the argument is not a connection or context of the explorer. */
export function sourceOf(node: unknown): UsageSource | undefined {
  const context = contextOf(node);
  if (context !== undefined) return cluster(context);
  const { kind, name } = (node ?? {}) as Partial<ConnectionNode>;
  return kind === 'connection' ? etcd(name) : undefined;
}

/** Offers the contexts and the open etcd, or every etcd if none is open. */
export async function chooseSource(
  { status, trusted }: StatusFacts,
  connections: readonly string[],
  contexts: readonly string[],
): Promise<UsageSource | undefined> {
  const isOpen = status.state === 'connected';
  const clusters = trusted ? contexts.map(cluster) : [];
  const sources = isOpen
    ? [etcd(status.isDemo ? undefined : status.name), ...clusters]
    : [...(trusted ? connections.map(etcd) : []), ...clusters, etcd(undefined)];
  if (isOpen && sources.length === 1) return sources[0];
  return chooseValue(
    'etcd LIST: Show what fills etcd',
    sources.map((value) => ({
      label: withoutIcons(sourceName(value)),
      description: value.kind === 'context' ? 'kubeconfig context' : 'etcd',
      value,
    })),
  );
}
