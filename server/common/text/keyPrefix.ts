/** Whether a query names etcd keys instead of a resource: `/registry/pods`, `config/` or `"foo"`. */
export const isKeyPrefix = (word: string): boolean => /^["/]|\/$/.test(word);

export const withoutQuotes = (word: string): string => word.replace(/^"(.*?)"?$/s, '$1');
