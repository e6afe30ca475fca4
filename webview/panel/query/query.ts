/** The query bar's initial query, and the options behind its ⋯ button. */
import { EVERY_KIND } from '#common/text/keyPrefix';
import { appliedFilters, byFilter, FILTERS } from '#common/text/listFilters';
import type { QueryField, QueryFix } from '#protocol/queries/check';
import type { Extent } from '#protocol/queries/panelList';
import { defaultQuery, type ListQuery, type ResourceEntry } from '#protocol/model';
import { asksEachKind, type Ability } from '#protocol/connections/sources';
import type { ConnectionStatus } from '#protocol/connections/status';

export const emptyQuery: ListQuery = {
  ...byFilter(FILTERS, () => undefined),
  ...defaultQuery,
  serveFrom: undefined,
  named: undefined,
};

/** Whether both choose the same objects, however they read them. */
export function sameSelection(a: ListQuery, b: ListQuery): boolean {
  const names = ['resource', 'namespace', ...FILTERS.map(({ name }) => name)] as const;
  return names.every((name) => (a[name] ?? '') === (b[name] ?? ''));
}

export const fixEdit = (
  field: QueryField,
  { text, fieldSelector }: QueryFix,
): Partial<ListQuery> => ({
  [field]: text,
  ...(fieldSelector !== undefined && { fieldSelector }),
});

/** The label selector is always visible; a narrow panel has the other filters behind ⋯. */
const moreFilters = FILTERS.filter(({ name }) => name !== 'labelSelector');

/** An option behind ⋯ that is set, and the edit that resets it. */
export interface SetOption {
  readonly text: string;
  readonly clear: Partial<ListQuery>;
}

/** The options behind ⋯ that differ from their defaults. */
export function setOptions(query: ListQuery): readonly SetOption[] {
  const { readMode, resourceVersion, resourceVersionMatch } = query;
  const options: readonly (readonly [name: keyof ListQuery, text: string])[] = [
    ...moreFilters.map(({ name, label }) => [name, `${label} ${query[name]}`] as const),
    ['readMode', readMode === 'stream' ? 'read as a stream' : 'read in pages'],
    ['serveFrom', 'from the watch cache'],
    ['resourceVersion', `resourceVersion ${resourceVersion}`],
    ['resourceVersionMatch', resourceVersionMatch],
    ['continueToken', 'continue token'],
    ['skipUnreadable', 'skip unreadable objects'],
  ];
  return options
    .filter(([name]) => (query[name] ?? '') !== (emptyQuery[name] ?? ''))
    .map(([name, text]) => ({ text, clear: { [name]: emptyQuery[name] } }));
}

/** The options that a source may lack. */
export const optionNeeds = {
  readMode: 'chooseStream',
  serveFrom: 'watchCache',
  skipUnreadable: 'skipUnreadable',
} as const satisfies Partial<Record<keyof ListQuery, Ability>>;

export const lacks = (status: ConnectionStatus, ability: Ability): boolean =>
  status.state === 'connected' && status.cannot[ability] !== undefined;

/** The prefix that lists all kinds of this source. */
export const allKindsPrefix = (status: ConnectionStatus): string =>
  status.state === 'connected' && !lacks(status, 'keys')
    ? `/${status.root}/`.replaceAll(/\/+/g, '/')
    : EVERY_KIND;

/**
 * How far Run reads. On a context, a selector on every kind of a namespace reads past the default
 * limit: Pods and Events would fill it, and hide the kinds after them.
 */
export function firstExtent(query: ListQuery, status: ConnectionStatus): Extent {
  const isNarrow = query.namespace !== '' && appliedFilters(query).length > 0;
  const isOfAllKinds = status.state === 'connected' && asksEachKind(query, status);
  return isOfAllKinds && isNarrow && query.limit === defaultQuery.limit ? 'all' : 1;
}

/** The edit that resets the options that are set although the source lacks them. */
export function resetUnsupported(query: ListQuery, status: ConnectionStatus): Partial<ListQuery> {
  const names = Object.keys(optionNeeds) as (keyof typeof optionNeeds)[];
  const unsupported = names.filter(
    (name) => lacks(status, optionNeeds[name]) && query[name] !== emptyQuery[name],
  );
  return Object.fromEntries(unsupported.map((name) => [name, emptyQuery[name]]));
}

/** Resolves a name such as `po` or `Pod` to `pods`. An unknown one stays as it is. */
export function fullResourceName({ resource }: ListQuery, known: readonly ResourceEntry[]): string {
  const typed = resource.trim();
  const hasAlias = ({ name, kind, shortNames = [] }: ResourceEntry): boolean =>
    [name.split('.')[0], kind.toLowerCase(), ...shortNames].includes(typed.toLowerCase());
  return (known.find(({ name }) => name === typed) ?? known.find(hasAlias))?.name ?? typed;
}
