/** The mean size of an object in each format, from whichever size is known. */
import type { Figure } from '../explain/estimateModel';
import type { ListedResource } from '../explain/parseRequest';
import { times } from './figures';
import type { Format, KnownObjects } from './model';

export type Sizes = Readonly<Record<Format | 'stored', Figure | undefined>>;

/** Bytes of JSON per stored byte. Field names make JSON larger, and base64 adds a third. */
const JSON_RATIOS = {
  storedAsJson: { likely: 1, low: 0.8, high: 1.1 },
  secrets: { likely: 1.35, low: 1.1, high: 1.6 },
  configmaps: { likely: 1.1, low: 1, high: 1.6 },
  other: { likely: 1.5, low: 1, high: 2.2 },
} as const;

/** A list leaves out the key and the type of each object. */
const PROTOBUF_RATIO: Figure = { likely: 0.95, low: 0.7, high: 1.05 };

const STORED_AS_JSON = ['apiextensions.k8s.io', 'apiregistration.k8s.io'];

export function sizesOf(resource: ListedResource, known: KnownObjects): Sizes {
  const ratio = jsonRatio(resource);
  const inverse = { likely: 1 / ratio.likely, low: 1 / ratio.high, high: 1 / ratio.low };
  const stored = known.bytesPerKey ?? times(known.jsonBytes, inverse);
  const json = known.jsonBytes ?? times(stored, ratio);
  return {
    stored,
    json,
    protobuf: resource.isCustom ? undefined : times(stored, protobufRatio(resource)),
    metadata: known.metadataBytes ?? (json && metadataSize(json)),
  };
}

function jsonRatio({ isCustom, group, name }: ListedResource): Figure {
  if (isCustom || STORED_AS_JSON.includes(group)) return JSON_RATIOS.storedAsJson;
  return name === 'secrets' || name === 'configmaps' ? JSON_RATIOS[name] : JSON_RATIOS.other;
}

const protobufRatio = ({ group }: ListedResource): Figure =>
  STORED_AS_JSON.includes(group) ? { likely: 0.7, low: 0.4, high: 1 } : PROTOBUF_RATIO;

/** A name, a UID and a timestamp. */
const MIN_METADATA_BYTES = 200;
/** With the `managedFields` of a few writers. */
const USUAL_METADATA_BYTES = 3000;

/** Annotations can hold most of an object, so the range is wide. */
function metadataSize(json: Figure): Figure {
  const low = Math.min(json.low, MIN_METADATA_BYTES);
  const likely = Math.min(Math.round(json.likely * 0.6), USUAL_METADATA_BYTES);
  return { likely: Math.max(low, likely), low, high: json.high };
}
