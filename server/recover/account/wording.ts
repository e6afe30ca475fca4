/** What all parts of a recovery's summary share: the front end's advice, sections, and names of objects. */
import { createHash } from 'node:crypto';
import { qualifiedName } from '#common/cluster/groupResource';
import { cellText } from '#common/text/escape';
import { thousands } from '#common/text/numbers';
import { utcMoment } from '#common/text/utcTime';
import { wrapText } from '#common/text/wrapText';
import type { ObjectName, RecoveryQuery } from '../found';
import { builtInKindOf } from '../verdict';

/** The sentences say what to do in this front end. */
export interface AccountOptions {
  readonly query: RecoveryQuery;
  /** The user asked for the Secrets' values. */
  readonly hasSecrets: boolean;
  /** Name every object and edit, and add general advice. */
  readonly verbose: boolean;
  readonly nameAll?: string;
  readonly showSecrets: string;
  readonly addKey: string;
  readonly searchFurther: string;
  /** How to allow the search, if nothing can be printed without it. */
  readonly allowSearch?: readonly Item[];
  /** Quotes the words into a command of etcd-list that reads the same source. */
  readonly command: (words: readonly string[]) => string;
}

export type ListObjects = (objects: readonly ObjectName[]) => string;

/** A text is wrapped, and skipped if empty. A command is already quoted, and stays on one line. */
export type Item = string | { readonly command: string };

/** The numbers of the steps in docs/backups.md. A summary skips those that it does not need. */
export const STEP = { keepDisks: 1, print: 2, wait: 3, free: 4, create: 5, check: 6 } as const;

export interface Step {
  readonly number: number;
  readonly heading: string;
  readonly items: readonly Item[];
}

/** Without `verbose`, longer lists are counted or cut. */
export const MAX_NAMED = 3;

export function section(heading: string, items: readonly Item[]): string[] {
  const lines = items.flatMap((item) => {
    if (typeof item !== 'string') return `  ${cellText(item.command)}`;
    return item ? wrapText(cellText(item), '  ', '    ') : [];
  });
  return lines.length > 0 ? [heading, ...lines] : [];
}

export const numbered = (steps: readonly Step[]): string[] =>
  steps.flatMap(({ number, heading, items }) => section(`${number}. ${heading}:`, items));

export const utcTime = (at: number | undefined): string =>
  at === undefined ? 'an unknown time' : utcMoment(at);

/** The arguments of `etcd-list` for a recovery, without its source. */
export function recoverWords(
  { resource = '', name = '', namespace }: RecoveryQuery,
  revision: number | bigint | undefined,
  hasSecrets: boolean,
): string[] {
  const words = ['recover', resource, name].filter(Boolean);
  if (namespace !== '') words.push('-n', namespace);
  if (revision !== undefined) words.push(`--revision=${revision}`);
  if (hasSecrets) words.push('--show-secrets');
  return words;
}

/**
 * The command that prints another recovery from the same source. The shell empties the file even if
 * the command fails, so each command gets its own file name. A hash keeps them apart, since an
 * object's name may have a colon, which Windows refuses.
 */
export function recoverIntoNewFile(
  query: RecoveryQuery,
  revision: number | undefined,
  { command, hasSecrets }: AccountOptions,
): { command: string } {
  const line = command(recoverWords(query, revision, hasSecrets));
  const hash = createHash('sha256').update(line).digest('hex').slice(0, 6);
  return { command: `${line} > recovered-${revision ?? 'latest'}-${hash}.yaml` };
}

/** Writes `label: names`. Empty if there are no names. */
export const labelled = (label: string, names: string): string => names && `${label}: ${names}`;

/** Names objects, or counts many by resource unless `verbose`: `deployment/web, 4 pods`. */
export function listObjects(
  objects: readonly ObjectName[],
  verbose: boolean,
  withNamespace: boolean,
): string {
  const byResource = new Map<string, string[]>();
  for (const object of objects) {
    const { resource, namespace, name } = object;
    const kind = builtInKindOf(object);
    const plural = kind ? resource : qualifiedName(object);
    const place = withNamespace && namespace !== '' ? ` in ${namespace}` : '';
    const names = byResource.get(plural) ?? [];
    names.push(`${kind?.toLowerCase() ?? plural}/${name}${place}`);
    byResource.set(plural, names);
  }

  const namesAll = verbose || objects.length <= MAX_NAMED;
  return [...byResource]
    .flatMap(([plural, names]) =>
      namesAll || names.length === 1 ? names : `${thousands(names.length)} ${plural}`,
    )
    .join(', ');
}

export const volumeNamed = (name: string): ObjectName => ({
  group: '',
  resource: 'persistentvolumes',
  namespace: '',
  name,
});
