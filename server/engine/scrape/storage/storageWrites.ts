/** Counts the writes that an API server made to etcd since it started. */
import { qualifiedName } from '#common/cluster/groupResource';
import { resourceOfLabels, type Counter } from '../names/families';
import { samplesNamed, type ServerScrape } from '../model';
import type { Sample } from '../read/sampleParser';
import { API_REQUESTS } from '../names/storageRoles';

export type WriteOperation = 'create' | 'update' | 'delete';

export interface WriteCount {
  readonly resource: string;
  readonly operation: WriteOperation;
  /** Negative for writes that an earlier entry counts, but that changed nothing. */
  readonly count: number;
}

const OPERATIONS: readonly WriteOperation[] = ['create', 'update', 'delete'];

const VERBS: ReadonlyMap<string, WriteOperation> = new Map([
  ['POST', 'create'],
  ['PUT', 'update'],
  ['PATCH', 'update'],
  ['APPLY', 'update'],
  ['DELETE', 'delete'],
]);

/** Subresources whose writes are stored. Others, such as `token` and `exec`, store nothing. */
const STORED_PARTS = /^(?:status|scale|binding|eviction|approval|finalize|resize|ephemeral\w+)$/;
const REVIEW_GROUPS = /\.(?:authentication|authorization)\.k8s\.io$/;

/** A series' resource as `PLURAL.GROUP`. Both APIs of Events store the same objects, and so get one name. */
export function storedName(labels: Sample['labels']): string {
  const name = qualifiedName(resourceOfLabels(labels));
  return name === 'events.events.k8s.io' ? 'events' : name;
}

function etcdRequests(
  { counters }: ServerScrape,
  role: string,
  wants: (counter: Counter) => boolean = () => true,
): WriteCount[] {
  return [...counters.values()].flatMap((counter) => {
    const operation = OPERATIONS.find((each) => each === counter.operation);
    if (counter.role !== role || operation === undefined || !wants(counter)) return [];
    return [{ resource: qualifiedName(counter), operation, count: counter.value }];
  });
}

function clientWrite({ labels, value }: Sample): WriteCount[] {
  const label = (name: string): string => labels.get(name) ?? '';
  const [operation, part, resource] = [
    VERBS.get(label('verb')),
    label('subresource'),
    storedName(labels),
  ];
  const isReview = resource.includes('reviews.') && REVIEW_GROUPS.test(resource);
  if (operation === undefined || resource === '' || isReview || label('dry_run') !== '') return [];
  if (part === '') return [{ resource, operation, count: value }];
  return STORED_PARTS.test(part) ? [{ resource, operation: 'update', count: value }] : [];
}

function clientWrites(server: ServerScrape, code: RegExp): WriteCount[] {
  return samplesNamed([server], API_REQUESTS)
    .filter(({ labels, value }) => code.test(labels.get('code') ?? '200') && value >= 0)
    .flatMap(clientWrite);
}

/** Whether a counter is of writes to an object that already exists or has changed. They count as errors since 1.38. */
const isConflict = ({ status }: Counter): boolean => status === 'Conflict';

/** Counts the writes that etcd refused or did not answer, without conflicts. */
export const failedWrites = (server: ServerScrape): WriteCount[] =>
  etcdRequests(server, 'requestErrors', (counter) => !isConflict(counter));

/** Whether the server's metrics count its writes to etcd, as they do since Kubernetes 1.28. */
export const countsEtcdWrites = (server: ServerScrape): boolean =>
  etcdRequests(server, 'requests').length > 0;

/** Counts writes to etcd, or else clients' writes, whose updates may change nothing. */
export function storageWrites(server: ServerScrape): WriteCount[] {
  if (!countsEtcdWrites(server)) return clientWrites(server, /^2/);

  // Only etcd finds out that an object exists already. Most conflicts of updates never reach it.
  const duplicates = clientWrites(server, /^409$/).filter((each) => each.operation === 'create');
  const conflicts = etcdRequests(server, 'requestErrors', isConflict);
  const lost = [...failedWrites(server), ...(conflicts.length > 0 ? conflicts : duplicates)];
  return [
    ...etcdRequests(server, 'requests'),
    ...lost.map((each) => ({ ...each, count: -each.count })),
  ];
}
