/** The words for the lists that a client repeats while its watches are refused. */
import { sum } from '#common/collections/sum';
import { counted, roughBytes } from '#common/text/numbers';
import { MAX_RESOURCES } from '#diagnosis/questions/wording/describeCause';
import { kindsText, listText } from '#diagnosis/questions/wording/kindsText';
import type { Relists } from '#diagnosis/questions/model';
import { informerOfWatches, relistsOf } from '#diagnosis/questions/demand/relists';
import { countOf } from '#diagnosis/questions/traffic/rows';
import type { Symptom } from '#diagnosis/questions/symptoms/symptoms';
import { advice, ALLOW_WATCH } from './advise';
import type { FindingContext } from './findingContext';
import type { DescribedProgram } from './programFinding';

/** Adds to the finding on a refusal the lists that go with its watches, and the advice that ends them. */
export function withRelists(
  described: DescribedProgram,
  symptom: Symptom,
  context: FindingContext,
): DescribedProgram {
  const { input } = context.diagnosis;
  const lists = relistsOf(symptom, input);
  if (lists.length === 0) return described;

  const objects = listedKindsText(lists, context);
  const firstPages = lists.filter(({ traffic }) => !context.rowOf(traffic).shape.isContinued);
  const count = `${counted(sum(firstPages.map(countRequests)), 'list')} of ${objects}`;
  const listsFigure = `${count} succeeded${bytesText(lists, context)}`;
  const behavior = `${described.behavior}, and sends ${count}`;
  const title = refusedWatchText(symptom, context);
  if (title !== undefined) {
    return {
      ...described,
      titleParts: [title],
      figures: [`${counted(symptom.count, 'watch', 'watches')} got 403`, listsFigure],
      behavior,
      advice: ALLOW_WATCH,
    };
  }

  // Its other refusals keep their title and their advice.
  return {
    ...described,
    figures: [...described.figures, listsFigure],
    facts: [`It lacks the permission to watch ${objects}, and keeps listing them.`],
    behavior,
    advice: advice(`${described.advice.change} ${ALLOW_WATCH.change}`),
  };
}

/** What a client does whose only refused requests are watches that it replaces with lists. */
export function refusedWatchText(symptom: Symptom, context: FindingContext): string | undefined {
  const { input } = context.diagnosis;
  const lists = relistsOf(symptom, input);
  const areAllWatches = symptom.affected.every((each) => informerOfWatches(each, input));
  if (lists.length === 0 || !areAllWatches) return undefined;
  return `lacks the permission to watch ${listedKindsText(lists, context)}, and keeps listing them`;
}

function listedKindsText(lists: readonly Relists[], { rowOf }: FindingContext): string {
  const kinds = [...new Set(lists.map(({ traffic }) => kindsText(rowOf(traffic).shape.resource)))];
  return kinds.length > MAX_RESOURCES ? `${kinds.length} kinds` : listText(kinds);
}

const countRequests = ({ rows, ownCount }: Relists): number => Math.min(countOf(rows), ownCount);

/** What the lists sent, such as ` (about 40 MB as JSON)`. Empty unless the sizes of all are known. */
function bytesText(lists: readonly Relists[], { rowOf }: FindingContext): string {
  const bytes = sum(
    lists.map((each) => {
      const { price, processed } = rowOf(each.traffic);
      return ((price.sentBytes ?? NaN) * countRequests(each)) / processed;
    }),
  );
  return bytes > 0 ? ` (about ${roughBytes(bytes)} as JSON)` : '';
}
