/** Joins what is known of a list's objects, and says where it came from. */
import { bytesText, counted, thousands } from '#common/text/numbers';
import { activeFilters } from '#engine/lists/request';
import { knownFromCounts } from '#explain/cost/knownFromCounts';
import { originName } from '#explain/facts/origin';
import { otherEtcdOf } from '../otherEtcd';
import type { StoredKeys } from '#explain/cost/estimateModel';
import { keysText, storedText } from '../estimate/estimateText';
import type { ServerFacts } from '#explain/facts/serverFacts';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import { requestedResourceOf } from '#explain/ways/parseRequest';
import type { EstimateBasis } from '../summary/summary';
import { SPARED_SECRETS } from '../estimate/assumptions';

/** The counts and sizes that an estimate rests on, and their origin. `stored` takes precedence over `facts`. */
export function findBasis(
  asked: ExplainRequest | undefined,
  facts: ServerFacts,
  stored: StoredKeys | undefined,
): EstimateBasis {
  // An empty main etcd says nothing about a resource in another one. If we found objects, the
  // override may name this etcd by a second address.
  const isFromEtcd = stored?.source.kind === 'measured' || stored?.source.kind === 'index';
  const foundNothing = isFromEtcd && stored.keys === 0;
  if (foundNothing && asked && otherEtcdOf(asked, facts)) return { known: {}, text: '' };

  // No mean gives the size of one object.
  const ofFacts = asked && !asked.named ? countedBasis(asked, facts) : { known: {}, text: '' };
  const text = stored ? sourceText(stored, asked) : ofFacts.text;

  // The user's figures may be for another cluster.
  if (stored?.source.kind === 'given') return { known: stored, text };

  const known = { ...ofFacts.known, ...stored };

  // The resource's mean size is also that of a namespace that has all of its objects.
  const hasAll = known.keys !== undefined && known.keys === known.resourceKeys;
  if (hasAll) known.bytesPerKey ??= known.resourceBytesPerKey;

  const cost = stored?.source.kind === 'served' ? stored.source.cost : undefined;
  const ownReads = cost && `${counted(cost.requests, 'list')} of our own, ${bytesText(cost.bytes)}`;
  if (!asked?.labelSelector && !asked?.fieldSelector) return { known, text, ownReads };

  // A selector's matches may be far from the mean size, so only a sample of them gives their size.
  return { known: { matchSizes: 'unknown', ...known }, text, ownReads };
}

function countedBasis(asked: ExplainRequest, { stored }: ServerFacts): EstimateBasis {
  const { name } = requestedResourceOf(asked);
  const all = stored.get(name);
  const own = asked.namespace === '' ? all : stored.get(`${name}/${asked.namespace}`);
  const count = own ?? all;
  if (count === undefined) return { known: {}, text: '' };

  // Metrics lag, so objects may have been created since they counted none.
  if (count.keys === 0 && ['context', 'scrape'].includes(count.origin.kind)) {
    return { known: {}, text: '' };
  }

  const known = knownFromCounts(stored, name, asked.namespace);
  const sized = known.bytesPerKey ? ` of about ${bytesText(known.bytesPerKey.likely)}` : '';
  const where = own ? '' : ', in all namespaces';
  const text = `${counted(count.keys, 'object')}${sized} in ${originName(count.origin)}${where}`;
  return { known, text };
}

function sourceText(stored: StoredKeys, asked: ExplainRequest | undefined): string {
  const { source, keys } = stored;
  if (source.kind === 'given') {
    if (asked?.named) return 'one object';

    const isFiltered = asked !== undefined && activeFilters(asked).length > 0;
    const hasRate = isFiltered && stored.matches.kind !== 'unknown';
    return `your figures: ${hasRate ? storedText(stored) : keysText(stored)}`;
  }

  const count = `a count of ${counted(keys, 'object')}`;
  if (source.kind === 'index') return `${count}, and labels that were read before`;

  if (source.kind === 'served') {
    if (source.sparedSecrets) return `${count} and ${SPARED_SECRETS}`;
    return `${count} and ${source.objects === 0 ? 'metadata' : `a sample of ${thousands(source.objects)}`}`;
  }

  const sample = `${count} and a sample of ${thousands(source.objects)}`;
  if (source.unreadable > 0) {
    return `${sample}, of which ${thousands(source.unreadable)} cannot be read`;
  }

  if (source.objects < keys) return sample;

  // At one revision, a read of all objects would have placed the matches.
  const when = stored.matches.kind === 'share' ? ' while etcd was compacted' : '';
  return `${count}, which ${keys === 1 ? 'was' : 'were all'} read${when}`;
}
