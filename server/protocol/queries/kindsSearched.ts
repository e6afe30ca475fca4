/** What a list of every kind on a context has covered. `wording/kindsText.ts` words it. */
import * as v from 'valibot';
import {
  listOf,
  number,
  oneOf,
  record,
  text,
  texts,
  trueOrAbsent,
  type TypeOf,
} from '../messages/schema';

/** In the order in which they are named. */
export const GAP_REASONS = [
  'forbidden',
  'noAnswer',
  'failed',
  // The server kept failing, so it got no further list.
  'notTried',
  // kubectl cannot ask for metadata, so it would fetch the values of Secrets.
  'throughKubectl',
  // Secrets match, but the output is whole objects, and we fetched only their metadata.
  'wholeSecrets',
  'limit',
] as const;

/** The kinds whose objects may be missing for one reason. */
export const KindsGap = record({
  why: oneOf(GAP_REASONS),
  /** The error, if `why` is `failed` or `notTried`. */
  message: v.exactOptional(text()),
  /** As kubectl names them, such as `secrets` or `deployments.apps`. */
  kinds: texts(Infinity),
  /** The API groups whose discovery failed, so that their kinds are unknown. */
  groups: texts(Infinity),
});
export type KindsGap = TypeOf<typeof KindsGap>;

export const KindsSearched = record({
  /** The kinds that were read to their end. The gaps have all others. */
  searched: number,
  gaps: listOf(KindsGap, Infinity),
  /** Left out, since an aggregated server that cannot watch them probably stores nothing. */
  computed: texts(Infinity),
  /** How many kinds have no namespace, if the list has one. */
  clusterScoped: number,
  /** The kinds whose token expired, so that their later pages have a newer revision. */
  mixed: v.exactOptional(texts(Infinity)),
  /** A search for text saw only the metadata of Secrets. */
  secretsAsMetadata: v.exactOptional(trueOrAbsent),
  /** The list's namespace, if no object was found and the server says that it does not exist. */
  missingNamespace: v.exactOptional(text()),
});
export type KindsSearched = TypeOf<typeof KindsSearched>;

/** Whether objects of this kind may be missing, so that its figures are lower bounds. */
export const isInGap = (record: KindsSearched | undefined, kind: string): boolean =>
  record?.gaps.some(({ kinds }) => kinds.includes(kind)) ?? false;
