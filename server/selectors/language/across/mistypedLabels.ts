/** Keeps completion from copying another selector's typo, or the half-typed word at another cursor. */
import type { LabelIndex } from '#engine/labelIndex/labelIndex';
import type { ManifestCompletionContext } from '../manifest/editing/completion';
import type { LabelSource } from '../manifest/editing/ownLabels';
import { filterCandidates } from '../stored/completionItems';
import { slipsOf } from '../stored/similarLabels';
import type { Mention } from './mentionedLabels';
import { standardLabels } from './standardLabels';

/** More than the list shows at once. Each of them is compared with every real label. */
const MAX_COMPARED = 20;

/**
 * Drops the first rows that ask for a key or value that no object has, if it is nearly a real one.
 * `objects` and `stored` have the real labels. A later place in the list would not be enough, since
 * VS Code sorts the rows again by what is typed.
 */
export function withoutTypos(
  mentions: readonly Mention[],
  context: ManifestCompletionContext,
  objects: readonly LabelSource[],
  stored: LabelIndex | undefined,
): Mention[] {
  const { kind, typed, target } = context;
  const labels = [...objects.flatMap((it) => [...it.labels]), ...standardLabels(target.resource)];
  const inFiles = Map.groupBy(labels, ([key]) => key);
  const realKeys = [...inFiles.keys(), ...(stored?.labelKeys.all ?? [])];

  // A pool of Nodes may be scaled to zero, so `m5.large` is no typo of `m5.xlarge`.
  const storedValues = target.resource === 'nodes' ? undefined : stored;
  const realValues = (key: string): string[] => [
    ...(inFiles.get(key) ?? []).flatMap(([, ...values]) => values),
    ...(storedValues?.labelValues(key)?.all ?? []),
  ];

  const hasTypo = (mention: Mention): boolean => {
    const isTypo = (word: string, real: readonly string[], isAtCursor: boolean): boolean => {
      if (real.includes(word)) return false;
      if (mention.mayHaveCursor && isAtCursor && word === typed) return true;

      // Someone who has typed `mss` wants `mssql`, even if only `mysql` is known.
      const meant = slipsOf(word, real).map((text) => ({ text, detail: '' }));
      return filterCandidates(meant, isAtCursor ? typed : '', 1).length > 0;
    };

    return copiedLabels(mention, context).some(
      ([key, value]) =>
        isTypo(key, realKeys, kind === 'labelKey') ||
        isTypo(value, realValues(key), kind === 'labelValue'),
    );
  };

  const typos = new Set(firstRows(mentions, context).filter(hasTypo));
  return mentions.filter((each) => !typos.has(each));
}

/** The labels of another selector that completion may insert at the cursor. */
function copiedLabels(
  { labels }: Mention,
  { kind, key }: ManifestCompletionContext,
): [key: string, value: string][] {
  return [...labels.labels].filter(([each]) => kind !== 'labelValue' || each === key);
}

/** The selectors that may lead the list: those of same-named objects, and the best for what is typed. */
function firstRows(mentions: readonly Mention[], context: ManifestCompletionContext): Mention[] {
  const rows = mentions.flatMap((mention) =>
    copiedLabels(mention, context).map(([key, value]) => {
      const text = context.kind === 'labelValue' ? value : `${key} ${value}`;
      return { text, detail: '', mention };
    }),
  );

  // Without a cursor in a label, the typed text is the start of `matchLabels`.
  const typed = context.kind === 'labelKey' || context.kind === 'labelValue' ? context.typed : '';
  const best = new Set(filterCandidates(rows, typed, MAX_COMPARED));
  return rows.filter((row) => row.mention.isOfNamesake || best.has(row)).map((it) => it.mention);
}
