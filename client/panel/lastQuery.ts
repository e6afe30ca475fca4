/** The query that the panel showed last in a workspace. */
import { maskSecrets } from '#common/secrets/maskSecrets';
import type { StoredView } from '#protocol/model';
import { KeptQuery } from '#protocol/queries/keptQuery';
import { valueIfValid } from '#protocol/messages/schema';
import type { Memory } from '../common/memory';

const queryKey = 'etcdList.query';

/** Maximum stored text, in UTF-16 units. The query is saved at every edit. */
const MAX_TEXT_LENGTH = 10_000;

export function readLastQuery(memory: Memory): KeptQuery | undefined {
  return valueIfValid(KeptQuery, memory.get(queryKey));
}

/**
 * Stores the query for the next time that the panel opens. Empties each field that holds a credential,
 * and always the continue token: it expires within minutes, and other kinds of token get pasted there
 * by mistake.
 */
export async function keepLastQuery(memory: Memory, { query, example }: KeptQuery): Promise<void> {
  const emptied = Object.entries(query)
    .filter(([, value]) => typeof value === 'string' && !mayKeep(value))
    .map(([name]) => [name, ''] as const);
  const kept = { ...query, ...Object.fromEntries(emptied), continueToken: '' };
  await memory.update(queryKey, { query: kept, example });
}

/** The view to store, without a filter that holds a credential. */
export const keptView = (view: StoredView): StoredView =>
  mayKeep(view.filter) ? view : { ...view, filter: '' };

function mayKeep(text: string): boolean {
  return text.length <= MAX_TEXT_LENGTH && maskSecrets(text) === text;
}
