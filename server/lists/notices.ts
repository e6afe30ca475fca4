/** Notes and warnings about a list. */
import { keyText } from '../kube/print/keyText';
import type { ListOptions } from '../store/interfaces';
import { isUnfiltered } from '../store/predicate';
import { mayStream } from '../store/streamRule';
import type { ListRequest } from './request';

export type ListNotice =
  /** From looking up the resource. */
  | { readonly kind: 'lookup'; readonly text: string }
  | { readonly kind: 'notNamespaced'; readonly name: string }
  /** An API server would not ask etcd for this list. */
  | { readonly kind: 'forWatchCache'; readonly resourceVersion: string }
  /** The user asked for a stream, but pages are read. */
  | { readonly kind: 'notStreamed'; readonly because: 'oneKey' | 'limitAndSelector' }
  | { readonly kind: 'fallback'; readonly reason: string }
  | {
      readonly kind: 'inexactToken';
      readonly key: Uint8Array;
      readonly effect: 'skipsKeys' | 'repeatsKeys';
    }
  /** The prefix is itself a key, with none below it. */
  | { readonly kind: 'prefixIsKey' }
  | { readonly kind: 'encrypted'; readonly text: string; readonly needsConfig: boolean }
  | { readonly kind: 'misplaced'; readonly text: string }
  | { readonly kind: 'nonObjects'; readonly values: number; readonly encoded: number };

/** Notices that are known before anything is read. */
export function readingNotices(
  options: ListOptions,
  { stream }: Pick<ListRequest, 'stream'>,
): ListNotice[] {
  const { resourceVersion, recursive, predicate } = options;
  const notices: ListNotice[] = [];
  if (isForWatchCache(options)) notices.push({ kind: 'forWatchCache', resourceVersion });
  if (stream === 'auto' || stream === 'off') return notices;
  const { limit } = predicate;
  if (!recursive) notices.push({ kind: 'notStreamed', because: 'oneKey' });
  else if (!mayStream({ recursive, limit, filtered: !isUnfiltered(predicate) })) {
    notices.push({ kind: 'notStreamed', because: 'limitAndSelector' });
  }
  return notices;
}

/**
 * Whether an API server always serves this list from its watch cache, whatever etcd supports.
 * Upstream: `ShouldDelegateList` of `pkg/storage/cacher/delegator`.
 */
function isForWatchCache({
  resourceVersion,
  resourceVersionMatch,
  predicate,
}: ListOptions): boolean {
  if (resourceVersion === '' || predicate.continueToken !== '') return false;
  if (resourceVersionMatch === 'NotOlderThan') return true;
  return resourceVersionMatch === '' && (resourceVersion === '0' || predicate.limit <= 0n);
}

/** What to do, in the words of the front end. */
export interface NoticeAdvice {
  /** A sentence: how to read encrypted objects. */
  readonly addConfig: string;
  /** How to list without a limit, such as `leave out the limit`. */
  readonly dropLimit: string;
}

/** Begins in lower case and has no period at its end. Holds untrusted text. */
export function noticeText(notice: ListNotice, advice: NoticeAdvice): string {
  switch (notice.kind) {
    case 'notNamespaced':
      return `${notice.name} are not namespaced: the namespace has no effect`;
    case 'forWatchCache':
      return `with resourceVersion=${notice.resourceVersion} an API server answers from its watch cache, not from etcd: this is what etcd would have to read`;
    case 'notStreamed':
      if (notice.because === 'oneKey') return 'one key is read without a stream';
      return `a list with both a limit and a selector is never streamed, so pages are read: ${advice.dropLimit} to stream it`;
    case 'fallback':
      return notice.reason;
    case 'inexactToken':
      return `the continue token cannot carry the key ${keyText(notice.key)}, which is not UTF-8 or not a clean path: the next page ${EFFECTS[notice.effect]}`;
    case 'prefixIsKey':
      return 'this prefix is itself a key, and has no keys below it';
    case 'encrypted':
      return notice.needsConfig ? `${notice.text} ${advice.addConfig}` : notice.text;
    case 'nonObjects':
      return nonObjectsText(notice.values, notice.encoded);
    default:
      return notice.text;
  }
}

const EFFECTS = { skipsKeys: 'may skip keys', repeatsKeys: 'repeats keys' } as const;

function nonObjectsText(values: number, encoded: number): string {
  const count = (number: number): string => number.toLocaleString('en-US');
  const some = encoded > 0 ? `, ${count(encoded)} of them encrypted or CBOR` : '';
  return `no selector selects ${count(values)} of the values read, because they are not objects that can be decoded${some}`;
}
