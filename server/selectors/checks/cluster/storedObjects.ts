/** What was read from a cluster, and what was not. */
import type { ObjectSummary, Target } from '#selectors/language/manifest/summaries/summary';

/** Stands for all namespaces, and for the namespace of an object that has none. */
export const ALL = '';

/** A check that the user did not start gives up on a kind after this much. */
export const MAX_AUTOMATIC_BYTES = 16_000_000;

export interface Unread {
  readonly resource: string;
  /** What its objects are selected as. Undefined if they only select. */
  readonly target: Target | undefined;
  readonly namespace: string;
  readonly reason: 'forbidden' | 'skipped' | 'unreadable' | 'failed' | 'tooMany' | 'tooLarge';
}

/** What kubectl needs to reach a cluster. Empty for its defaults, and for an etcd. */
export interface KubectlAccess {
  readonly context?: string | undefined;
  readonly kubeconfig?: string | undefined;
}

export class StoredObjects {
  /** Not yet folded into their owners. */
  readonly objects: ObjectSummary[] = [];
  readonly unread: Unread[] = [];
  /** The namespaces whose workloads and Services were asked for. */
  readonly namespaces = new Set<string>();
  readonly podNamespaces = new Set<string>();
  /** The lists that were read to their end, as `NAMESPACE/RESOURCE`. */
  private readonly lists = new Set<string>();

  constructor(
    /** Names the context, the etcd or the snapshot. */
    readonly cluster: string,
    /** Whether the user has said that the files will be applied to it. */
    readonly isTarget: boolean,
    /** Absent for a backup, in which the status of each object is old. */
    readonly live?: KubectlAccess,
  ) {}

  /** Grows with each list that is read. */
  get version(): number {
    const { objects, unread, namespaces, podNamespaces } = this;
    return objects.length + unread.length + namespaces.size + podNamespaces.size;
  }

  has(namespace: string): boolean {
    return this.namespaces.has(ALL) || this.namespaces.has(namespace);
  }

  /** Adds a whole list, except for the namespaces in which its resource was read before. */
  addList(resource: string, namespace: string, found: readonly ObjectSummary[]): void {
    for (const each of found) if (!this.hasList(resource, each.namespace)) this.objects.push(each);
    this.lists.add(`${namespace}/${resource}`);
  }

  hasList(resource: string, namespace = ALL): boolean {
    return [ALL, namespace].some((each) => this.lists.has(`${each}/${resource}`));
  }

  /** The namespaces in which every list got 403, as it does for a tenant who misspells the name. */
  get refusedNamespaces(): string[] {
    const isRefused = ({ reason }: Unread): boolean => ['forbidden', 'skipped'].includes(reason);
    const listed = new Set([...this.lists].map((each) => each.split('/')[0]));
    return [...Map.groupBy(this.unread, ({ namespace }) => namespace)]
      .filter(([name, gaps]) => name !== ALL && !listed.has(name) && gaps.every(isRefused))
      .map(([name]) => name);
  }

  /** Whether every object is known that a selector could select there. */
  isComplete(target: Target, namespace: string): boolean {
    const isRead = target === 'pods' ? this.podNamespaces.has(namespace) : this.has(namespace);
    const isMissing = (each: Unread): boolean =>
      each.target === target && (namespace === ALL || [ALL, namespace].includes(each.namespace));
    const isNamespaced = target === 'pods' || target === 'services';
    return (isRead || !isNamespaced) && !this.unread.some(isMissing);
  }
}
