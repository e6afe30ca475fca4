/** Completes key prefixes in the query bar, one level at a time. */
import { useRef, useState } from 'preact/hooks';
import { isKeyPrefix, withoutQuotes } from '#common/text/keyPrefix';
import { counted } from '#common/text/numbers';
import type { KeyEntry } from '#protocol/messages/explorer';
import { lacks } from '../../query/query';
import type { Suggestion } from '../controls/combobox';
import type { ViewProps } from '../view';

/**
 * Suggests the keys and prefixes below the typed prefix. The result reads the typed level when it is
 * first called, so a closed list reads nothing.
 */
export function useKeySuggestions(
  { state, controller }: ViewProps,
  typed: string,
): () => Suggestion[] {
  const { status, resources, connectionChanges } = state;
  const [found, setFound] = useState<{ id: string; entries: readonly KeyEntry[] }>();
  const asked = useRef('');
  const text = withoutQuotes(typed);
  const level = text.slice(0, text.lastIndexOf('/') + 1);
  const id = `${connectionChanges} ${level}`;

  // An etcd that stores no Kubernetes resource can only be listed by its keys.
  const isPlainEtcd = resources.length > 0 && !resources.some(({ stored }) => stored);
  const wantsKeys = isPlainEtcd || level !== '' || isKeyPrefix(typed);
  return () => {
    if (!wantsKeys || status.state !== 'connected' || lacks(status, 'keys')) return [];

    if (asked.current !== id) {
      asked.current = id;
      void controller.names
        .keysBelow(`"${level}"`)
        .then((entries) => asked.current === id && setFound({ id, entries }));
    }

    return (found?.id === id ? found.entries : []).map(({ resource, keys }) => ({
      value: resource,
      detail: keys === undefined ? 'key' : counted(keys, 'key'),
      // Keep the cursor before the closing quote, so that the user can type the next level.
      cursor: resource.length - 1,
      // The level itself is a complete prefix, which Tab must not extend.
      aliases: [level.toLowerCase(), `"${level.toLowerCase()}"`],
    }));
  };
}
