/**
 * Filters are the list options that select objects. Every source and front end reads this table.
 */

/** As the user wrote them; empty when not set. `lists/request.ts` parses them. */
export interface Filters {
  readonly labelSelector: string;
  readonly fieldSelector: string;
  /** Absent or empty when not set. */
  readonly shardSelector?: string | undefined;
  /** Absent or empty when not set. */
  readonly contains?: string | undefined;
}

export type FilterName = keyof Filters;

export interface Filter {
  /** Also its field in YAML query files, its input in MCP, and its parameter in a URL. */
  readonly name: FilterName;
  readonly flag: `--${string}`;
  readonly shortFlag?: `-${string}`;
  /** Names the flag's value in help and messages. */
  readonly argument: string;
  /** How the editor completes and colours the value. */
  readonly syntax: 'labels' | 'fields' | 'text';
  /** Names the filter in a one-line summary of a request. */
  readonly label: string;
  readonly description: string;
  /** Shown in the panel's empty input. If it is '', the panel has no input for the filter. */
  readonly placeholder: string;
  /** Completes the sentence "etcd cannot filter by …". */
  readonly noun: string;
  /** Whether an API server has the filter. If not, we apply it on a context, and `serve` does not offer it. */
  readonly inApiServer: boolean;
  /** Whether MCP's `run_list` offers it. Never offer a filter that tests an object's content. */
  readonly inMcp: boolean;
}

export const LABEL_FILTER = {
  name: 'labelSelector',
  flag: '--selector',
  shortFlag: '-l',
  argument: 'selector',
  syntax: 'labels',
  label: 'labels',
  description: "Label selector, such as 'app=nginx,tier in (web,api)'",
  placeholder: 'app=nginx,tier in (web,api)',
  noun: 'label',
  inApiServer: true,
  inMcp: true,
} as const satisfies Filter;

export const FIELD_FILTER = {
  name: 'fieldSelector',
  flag: '--field-selector',
  argument: 'selector',
  syntax: 'fields',
  label: 'fields',
  description: 'Field selector, such as spec.nodeName=node-1',
  placeholder: 'spec.nodeName=node-1',
  noun: 'field',
  inApiServer: true,
  inMcp: true,
} as const satisfies Filter;

export const TEXT_FILTER = {
  name: 'contains',
  flag: '--contains',
  argument: 'text',
  syntax: 'text',
  label: 'contains',
  description:
    "Keep objects with this exact text in a value or a map's key; kubectl has no such flag",
  placeholder: 'in any field',
  noun: 'content',
  inApiServer: false,
  // An assistant could guess an object's content piece by piece, from the names that match.
  inMcp: false,
} as const satisfies Filter;

export const SHARD_FILTER: Filter = {
  name: 'shardSelector',
  flag: '--shard-selector',
  argument: 'selector',
  syntax: 'text',
  label: 'shard',
  description:
    "Keep one shard: shardRange(object.metadata.uid, '0x0000000000000000', '0x8000000000000000') is half of the objects",
  placeholder: '',
  noun: 'shard',
  inApiServer: true,
  inMcp: false,
};

export const FILTERS: readonly Filter[] = [LABEL_FILTER, FIELD_FILTER, SHARD_FILTER, TEXT_FILTER];

/** The filters that are parameters of a list's URL. */
export const SERVER_FILTERS = FILTERS.filter(({ inApiServer }) => inApiServer);

/** The filters that only we apply. On a context, the server sends every object for them. */
export const OWN_FILTERS = FILTERS.filter(({ inApiServer }) => !inApiServer);

/** The filters that are neither a label nor a field selector. kubectl has no flags for them. */
export const OTHER_FILTERS = FILTERS.filter((one) => one !== LABEL_FILTER && one !== FIELD_FILTER);

/** The filters in effect. A selector of only spaces selects everything, but a search may look for a space. */
export const appliedFilters = (filters: Filters): Filter[] =>
  FILTERS.filter(({ name, syntax }) => (syntax === 'text' ? filters[name] : filters[name]?.trim()));

/** The first filter in use that an API server does not support, if any. */
export const findOwnFilter = (filters: Partial<Filters>): Filter | undefined =>
  OWN_FILTERS.find(({ name }) => filters[name]);

/** A filter of the list that kubectl has no flag for. */
export const findOtherFilter = (filters: Partial<Filters>): Filter | undefined =>
  OTHER_FILTERS.find(({ name }) => filters[name]);

/** An object with a member for each of these filters. Its type also names the filters left out. */
export const byFilter = <T>(
  filters: readonly Filter[],
  valueOf: (filter: Filter) => T,
): Record<FilterName, T> =>
  Object.fromEntries(filters.map((each) => [each.name, valueOf(each)])) as Record<FilterName, T>;

/** Collects the text of each filter. Leaves out the optional filters that are not set. */
export function readFilters(textOf: (name: FilterName) => string | undefined): Filters {
  const texts = FILTERS.map(({ name }) => [name, textOf(name)] as const).filter(([, text]) => text);
  return { labelSelector: '', fieldSelector: '', ...Object.fromEntries(texts) };
}
