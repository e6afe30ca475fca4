/** Pages of one resource for a sample: ordinary lists with a limit, whatever cannot be read passed over. */
import type { Clock } from '../../common/clock';
import type { Log } from '../../common/log';
import { DecodeError, TransformError } from '../../kube/decode/errors';
import type { StoreMetrics } from '../../metrics/storeMetrics';
import { tokenEffect } from '../../lists/pages';
import { listForTarget, storeConfig, type PreparedList } from '../../lists/prepare';
import type { ListRequest } from '../../lists/request';
import { encodeContinue } from '../../store/continueToken';
import {
  ListFailedError,
  type ItemDecoder,
  type ListStore,
  type ObjectAttributes,
} from '../../store/interfaces';
import { createStore } from '../../store/list';
import { decryptedTarget } from '../../targets/decryptedTarget';
import type { ListTarget, StoredValue } from '../../targets/target';
import type { OpenConnection } from '../openConnection';

export interface PageParts {
  readonly connection: OpenConnection;
  readonly target: ListTarget;
  /** Empty for all. */
  readonly namespace: string;
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: StoreMetrics;
  readonly signal: AbortSignal;
  /** Called with the number of keys read, even if the read fails later. */
  readonly onExamined: (keys: number) => void;
}

export type Problem = DecodeError | TransformError;

export interface SampledItem {
  readonly key: Uint8Array;
  /** The object's labels and fields, or why it cannot be read. */
  readonly object: ObjectAttributes | Problem;
}

export interface Page {
  readonly items: readonly SampledItem[];
  /** Keys that follow. */
  readonly remaining: number;
  readonly bytes: number;
  readonly lastKey: Uint8Array | undefined;
  /** Where the next page begins; empty at the end, and where no token leads on. */
  readonly next: string;
  readonly resourceVersion: bigint;
}

const EVERYTHING: Omit<ListRequest, 'namespace' | 'limit' | 'continueToken'> = {
  resource: '',
  labelSelector: '',
  fieldSelector: '',
  toEnd: false,
  resourceVersion: '',
  resourceVersionMatch: '',
  stream: 'off',
  skipUnreadable: false,
};

export class SamplePages {
  /** The prefix of all keys in the range. */
  readonly keyPrefix: Uint8Array;
  private readonly store: ListStore<SampledItem['object']>;

  /** Throws `FailureError` and `StoreError` for what the API server would refuse. */
  constructor(private readonly parts: PageParts) {
    const list = this.list(1, '');
    this.keyPrefix = list.keyPrefix;
    this.store = storeOf(list, parts);
  }

  /** One list of at most `limit` keys: from the beginning, or from where a token says. */
  async page(limit: number, token: string): Promise<Page> {
    const { signal, onExamined } = this.parts;
    try {
      const result = await this.store.getList(this.list(limit, token).options, {
        signal,
        stream: 'off',
      });
      const { receipt, continueToken, lastKey, remainingItemCount, resourceVersion } = result;
      onExamined(receipt.total.examined);
      const leads = tokenEffect(continueToken, this.keyPrefix, lastKey) === 'exact';
      return {
        items: result.items,
        remaining: Number(remainingItemCount ?? 0n),
        bytes: receipt.requests.reduce((sum, { bytes }) => sum + bytes, 0),
        lastKey,
        next: leads ? continueToken : '',
        resourceVersion,
      };
    } catch (error) {
      if (error instanceof ListFailedError) onExamined(error.receipt.total.examined);
      throw error;
    }
  }

  /** A token for a list at this revision that begins at a key of the range. */
  tokenAt(key: Uint8Array, resourceVersion: bigint): string {
    return encodeContinue(key, this.keyPrefix, resourceVersion);
  }

  private list(limit: number, continueToken: string): PreparedList {
    const { target, namespace } = this.parts;
    return listForTarget({ ...EVERYTHING, namespace, limit: BigInt(limit), continueToken }, target);
  }
}

function storeOf(
  list: PreparedList,
  { connection, target, clock, log, metrics }: PageParts,
): ListStore<SampledItem['object']> {
  const { decoder: decoderFor } = decryptedTarget(target, connection);
  const decoder = decoderFor({ readsFields: true, onNonObject: () => undefined });
  // These gates have no effect here.
  const gates = { etcdRangeStream: false, allowUnsafeMalformedObjectDeletion: false };
  const engine = { clock, log, metrics, gates, guardUnlimitedReads: false };
  return createStore({ ...storeConfig(list, connection, engine), decoder: tolerant(decoder) });
}

/**
 * Returns unreadable objects as errors: skipping them could read the whole resource. Copies labels
 * and fields, so that the reply can be freed.
 */
function tolerant(decoder: ItemDecoder<StoredValue>): ItemDecoder<SampledItem['object']> {
  return {
    transform: (value) => value,
    decode: (value, item) => {
      try {
        const stored = decoder.decode(decoder.transform(value, item), item);
        const { labels, fields } = decoder.attributes(stored);
        return { labels: new Map(labels), fields: new Map(fields) };
      } catch (error) {
        if (error instanceof DecodeError || error instanceof TransformError) return error;
        throw error;
      }
    },
    attributes: (sampled) =>
      sampled instanceof Error ? { labels: new Map(), fields: new Map() } : sampled,
  };
}
