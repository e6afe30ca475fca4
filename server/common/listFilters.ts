/** Filters are the list options that select objects. Flags, query files and `explain` read this table. */

/** As the user wrote them; empty when not set. `lists/request.ts` parses them. */
export interface Filters {
  readonly labelSelector: string;
  readonly fieldSelector: string;
}

export type FilterName = keyof Filters;

export interface Filter {
  /** Also its field in YAML query files. */
  readonly name: FilterName;
  readonly flag: `--${string}`;
  readonly shortFlag?: `-${string}`;
  /** Names the flag's value in help. */
  readonly argument: string;
  /** How the editor completes and colours the value. */
  readonly syntax: 'labels' | 'fields' | 'text';
  /** Names the filter in a one-line summary of a request. */
  readonly label: string;
  readonly description: string;
}

export const FILTERS: readonly Filter[] = [
  {
    name: 'labelSelector',
    flag: '--selector',
    shortFlag: '-l',
    argument: 'selector',
    syntax: 'labels',
    label: 'labels',
    description: "Label selector, such as 'app=nginx,tier in (web,api)'",
  },
  {
    name: 'fieldSelector',
    flag: '--field-selector',
    argument: 'selector',
    syntax: 'fields',
    label: 'fields',
    description: 'Field selector, such as spec.nodeName=node-1',
  },
];

export const readFilters = (textOf: (name: FilterName) => string | undefined): Required<Filters> =>
  Object.fromEntries(FILTERS.map(({ name }) => [name, textOf(name) ?? ''])) as Record<
    FilterName,
    string
  >;
