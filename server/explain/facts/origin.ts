/** Where a fact about the API server came from. */
import { cellText } from '#common/text/escape';
import type { Gates } from '#engine/store/cache/versions/gates';

/** Best first: of two origins that disagree, the earlier one counts. */
export const ORIGIN_KINDS = [
  'flag',
  'setting',
  'context',
  'scrape',
  'manifest',
  'auditLog',
  'etcd',
  'snapshot',
  'text',
  'assumed',
] as const;

export interface FactOrigin {
  readonly kind: (typeof ORIGIN_KINDS)[number];
  /** The unescaped name of the flag, setting, context or file. Absent if the kind says enough. */
  readonly name?: string;
}

export interface Origins {
  readonly version: FactOrigin;
  /** Only gates that differ from the version's default. */
  readonly gates: Readonly<Partial<Record<keyof Gates, FactOrigin>>>;
  /** The origin of `watchCache` and `watchCacheSizes`. */
  readonly watchCache: FactOrigin;
  readonly etcdVersion: FactOrigin;
}

export const ASSUMED: FactOrigin = { kind: 'assumed' };

/** Whether the user gave the fact, as a flag or a setting. */
export const isGiven = ({ kind }: FactOrigin): boolean => kind === 'flag' || kind === 'setting';

/** The other kinds are their own nouns. */
const NOUNS: Partial<Record<FactOrigin['kind'], string>> = {
  flag: '',
  auditLog: 'log',
  assumed: 'default',
};

/** Names an origin, such as `context prod`, `--kubernetes-version` or `the log`. */
export function originName({ kind, name }: FactOrigin): string {
  const noun = NOUNS[kind] ?? kind;
  if (name !== undefined) return `${noun} ${cellText(name)}`.trim();
  return kind === 'etcd' ? noun : `the ${noun}`;
}

/** An origin as a phrase, such as `from context prod` or `assumed`. */
export const originText = (origin: FactOrigin): string =>
  origin.kind === 'assumed' ? 'assumed' : `from ${originName(origin)}`;
