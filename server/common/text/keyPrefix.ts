/** Whether a query names etcd keys instead of a resource: `/registry/pods`, `config/` or `"foo"`. */
export const isKeyPrefix = (word: string): boolean => /^["/]|\/$/.test(word);

export const withoutQuotes = (word: string): string => word.replace(/^"(.*?)"?$/s, '$1');

/** Lists every kind. It is the one prefix that a context can list too. */
export const EVERY_KIND = '/registry/';

export const isEveryKind = ({ resource }: { readonly resource: string }): boolean =>
  resource.trim() === EVERY_KIND;

/** What the panel calls that prefix. */
export const ALL_KINDS = 'all kinds';

export const resourceText = (query: { readonly resource: string }): string =>
  isEveryKind(query) ? ALL_KINDS : query.resource;

/** Why kubectl's `all` is refused. Advice follows it. */
export const ALL_IS_NOT_ALL =
  'kubectl\'s "all" leaves out most kinds, such as ConfigMaps, Secrets and volumes';
