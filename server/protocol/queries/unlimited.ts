/** When to confirm a read of a whole list, and the text of the prompt. */
import { isEveryKind } from '#common/text/keyPrefix';
import { counted, mebibytes, roughBytes, thousands } from '#common/text/numbers';
import type { ConnectionHandle } from '../messages/handle';
import type { ListQuery, Measure } from '../model';

/** Reads up to this size need no confirmation. */
export const MAX_LIGHT_BYTES = 20e6;
/** So few objects are a light read even at etcd's limit of 1.5 MB each. */
export const MAX_LIGHT_OBJECTS = Math.floor(MAX_LIGHT_BYTES / 1.5e6);
/** kubectl's own page has this many objects, so a mere upper bound of their size is no reason to ask. */
export const MAX_UNASKED_OBJECTS = 500;
/** About the most data that Kubernetes accepts in a Secret. */
export const MAX_SECRET_BYTES = 1e6;

/** The language server's request to the client, for a list or a watch that waits for the user's answer. */
export const CONFIRM_READ = 'etcdList/confirmRead';

export interface ReadQuestion {
  readonly text: string;
  readonly resource: string;
  /** The connection that reads. A yes holds for no other. */
  readonly handle: ConnectionHandle;
  /** The question is whether to go on with a paused run, and not whether to start one large read. */
  readonly isRest?: boolean;
  readonly fillsCache?: boolean;
}

export type ConfirmRead = (question: ReadQuestion) => Promise<boolean>;

/** `tooHeavy` is over the budget: the engine refuses it, with its receipt and what can be done instead. */
export type ListWeight = 'light' | 'heavy' | 'tooHeavy';

export function weightOf(measure: Measure): ListWeight {
  const { keys, bytes, budget, isFiltered, isSizeUnknown, mostBytes = bytes } = measure;
  if (budget >= 0 && bytes > budget) return 'tooHeavy';
  if (measure.loadsNoServer) return 'light';

  const isEstimate = !isFiltered && !isSizeUnknown;
  const seemsLarge = isEstimate && bytes > MAX_LIGHT_BYTES;
  const mayBeLarge = Number(keys) > MAX_UNASKED_OBJECTS && mostBytes > MAX_LIGHT_BYTES;
  return seemsLarge || mayBeLarge ? 'heavy' : 'light';
}

const whereText = ({ namespace }: ListQuery): string =>
  namespace === '' ? '' : ` of namespace ${namespace}`;

function unknownSizeText(query: ListQuery, { keys }: Measure): string {
  return `This may read ${thousands(keys)} ${query.resource.trim()}${whereText(query)}, of up to ${roughBytes(MAX_SECRET_BYTES)} each. We do not sample Secrets, so their size is unknown.`;
}

/** The confirmation text for a read without a limit. */
export function readsAll(query: ListQuery, measure: Measure): string {
  const { keys, bytes, streams, isFiltered, isSizeUnknown, mostBytes } = measure;
  if (isSizeUnknown) return unknownSizeText(query, measure);

  if (mostBytes !== undefined) {
    return `This reads all ${thousands(keys)} keys of ${query.resource} without a limit: up to ${roughBytes(mostBytes)}, which is etcd's size in use.`;
  }

  // This takes a request for each resource, so it is neither one reply nor one stream.
  if (isEveryKind(query) && query.namespace !== '') {
    return `This reads all ${thousands(keys)} objects${whereText(query)} without a limit: about ${roughBytes(bytes)}.`;
  }

  const all = `all ${thousands(keys)} ${query.resource}${whereText(query)}`;
  const why =
    query.resourceVersion === '0' && Number(query.limit) > 0
      ? 'since resourceVersion=0 ignores the limit'
      : 'without a limit';
  if (isFiltered) {
    return `This scans ${all}, ${why}. The matches come in one reply of up to about ${roughBytes(bytes)}.`;
  }

  const how = streams ? 'as a stream' : 'in one reply';
  return `This reads ${all} ${how} of about ${roughBytes(bytes)}, ${why}.`;
}

/** The confirmation text for filling a watch cache. */
export function fillsCacheText(query: ListQuery, { keys, bytes, budget }: Measure): string {
  const objects = counted(Number(keys), 'object');
  const all = keys === '1' ? objects : `all ${objects}`;
  return `A watch cache of ${query.resource.trim()} reads ${all}, about ${mebibytes(bytes)} of at most ${mebibytes(budget)}, and keeps watching them until you stop it.`;
}
