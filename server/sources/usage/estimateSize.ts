/**
 * Estimates how much a resource takes. Objects of one namespace are often alike, and those of another
 * much larger, so each namespace has a sample of its own.
 */
import { prefixEnd } from '../../common/bytes';
import { CountingReader } from './countingReader';
import type { SampleShape } from '../../store/spreadSample';
import { totalOf, type NamespaceUsage, type Usage } from './model';
import { readSizes } from './readSizes';
import { countNamespaces, type NamespaceKeys } from './namespaces';
import { sampleSize, type SampledSize, type SizedRange } from './sampleSize';

/** Bytes. Resources that seem to take less are read whole. */
const SMALL = 4 * 1024 * 1024;
/** Objects whose size tells that. */
const FIRST = 8n;
/** To count a namespace, etcd steps over all keys from there on. This many steps are acceptable. */
const MOST_STEPS = 20_000_000;
/** Of all keys. A namespace with more is sampled in several places. */
const LARGE_PART = 0.05;
/** What is read of each other namespace. */
const FEW: SampleShape = { objects: 12, places: 6, probes: 8 };
const MANY: SampleShape = { objects: 200, places: 16, probes: 24 };
const FEW_BYTES = 256 * 1024;

/** Requests and bytes that the samples of one resource may take. */
const MOST_REQUESTS = 2000;
const MOST_BYTES = 64 * 1024 * 1024;

export async function estimateSize(range: SizedRange): Promise<SampledSize> {
  const { start, end: rangeEnd, namespaced, signal } = range;
  if (!namespaced) return sampleSize(range);
  const etcd = new CountingReader(range.etcd);
  const first = await etcd.range({ key: start, rangeEnd, limit: FIRST }, { signal });
  const count = Number(first.count);
  if (count * (first.bytes / Math.max(1, first.kvs.length)) <= SMALL) {
    const { isWhole, ...size } = await readSizes(range, undefined, 2 * SMALL);
    if (isWhole) return size;
  }
  const most = Math.floor(MOST_STEPS / count);
  const { namespaces, truncated } = await countNamespaces(etcd, start, signal, most);
  if (truncated) return sampleSize(range);
  const measured: NamespaceUsage[] = [];
  for (const one of namespaces) {
    const { requests, bytes: read } = etcd.cost;
    if (requests > MOST_REQUESTS || read > MOST_BYTES) return sampleSize(range);
    const isLarge = one.keys >= LARGE_PART * count;
    const size = await sampleNamespace({ ...range, etcd }, one, isLarge);
    const { keys, bytes, marginBytes, largestBytes } = size;
    measured.push({ namespace: one.namespace, keys, bytes, marginBytes, largestBytes });
  }
  return { ...totalOf(measured), namespaces: measured.toSorted((a, b) => b.bytes - a.bytes) };
}

/** Small namespaces have a small sample. */
function sampleNamespace(
  { etcd, signal }: SizedRange,
  { prefix: start }: NamespaceKeys,
  isLarge: boolean,
): Promise<Usage> {
  const range = { etcd, start, end: prefixEnd(start), namespaced: false, signal };
  if (isLarge) return sampleSize({ ...range, sample: MANY });
  const sparing = { range: etcd.range.bind(etcd), byteBudget: FEW_BYTES };
  return sampleSize({ ...range, etcd: sparing, sample: FEW });
}
