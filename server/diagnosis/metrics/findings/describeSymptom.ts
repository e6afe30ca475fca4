/** Words a symptom with the server's own counts. The diagnosis gives every request the mean time. */
import { sum } from '#common/collections/sum';
import { thousands } from '#common/text/numbers';
import { duration } from '#common/text/time';
import {
  ERROR_VERBS,
  hasLists,
  MAX_RESOURCES,
  outcomeText,
  symptomText,
} from '#diagnosis/questions/wording/describeCause';
import { kindsText, listText } from '#diagnosis/questions/wording/kindsText';
import { isFrequent, type Symptom } from '#diagnosis/questions/symptoms/symptoms';
import { countAll, countedRequests, countSlow, REVIEWS } from '../counters/countedRequests';
import { NOUNS } from './describeTime';
import type { Context } from '../model';

/** All requests of the kinds and resources that suffered, and a name that covers exactly these. */
function scopeOf({ kind: fate, affected }: Symptom, { servers }: Context) {
  const kinds = new Set(affected.map(({ traffic }) => traffic.kind));

  // Lists have another objective, so they are not counted with slow gets and writes.
  if (fate === 'slow' && kinds.size > 1) kinds.delete('list');
  const resources = [...new Set(affected.map(({ traffic }) => traffic.resource))];
  const isEveryKind = kinds.has('other') || (fate !== 'slow' && kinds.size > 1);
  const isNamed = resources.length <= MAX_RESOURCES && !resources.includes('');
  const requests = countedRequests(servers).filter(
    ({ kind, resource }) =>
      (isEveryKind || kinds.has(kind)) && (!isNamed || resources.includes(resource)),
  );
  const noun =
    isEveryKind || (isNamed && resources.every((resource) => REVIEWS.test(resource)))
      ? 'requests'
      : listText([...kinds].sort().map((kind) => NOUNS[kind][1]));
  const subject = `${noun} ${noun === 'requests' ? 'for' : 'of'}`;
  const name = (nameOf: (resource: string) => string): string =>
    isNamed ? `${subject} ${listText(resources.map(nameOf))}` : noun;
  return { requests, name, named: isNamed ? resources : [] };
}

/** Says how many requests failed or were slow. `effect` is a clause for a sentence, and `figures` are for a card. */
export function describeSymptom(
  symptom: Symptom,
  context: Context,
): { effect: string; figures: string[]; named: string[] } {
  const { kind, count, meanMs, affected } = symptom;
  const { requests, name, named } = scopeOf(symptom, context);
  if (kind !== 'slow') {
    const total = countAll(requests);

    // The counters of requests miss those that authentication and authorization turn away.
    const hasTotal = total >= count && affected.some(({ traffic }) => traffic.resource !== '');
    const share = `${thousands(count)}${hasTotal ? ` of ${thousands(total)}` : ''}`;
    const figures = [`${share} ${name(kindsText)} ${outcomeText(kind, meanMs)}`];
    return { effect: `${share} ${name(String)} ${ERROR_VERBS[kind]}`, figures, named };
  }

  const { calmMs } = context.diagnosis;
  const { timed, slow, late } = countSlow(requests);
  const [above, bound] = isFrequent(late, timed) ? [late, '1 s'] : [slow, '200 ms'];
  const usual = calmMs === undefined || hasLists(symptom) ? '' : `, usually ${duration(calmMs)}`;
  const effect = `on average, ${symptomText(symptom, context.wording)}`;
  const meanText = (ms: number): string => `${duration(ms)} on average${usual}`;
  if (!isFrequent(above, timed)) {
    return { effect, figures: [`affected ${name(kindsText)} took ${meanText(meanMs)}`], named };
  }

  const share = `${thousands(above)} of ${thousands(timed)}`;
  const mean = meanText(sum(requests.map(({ ms }) => ms)) / timed);
  const figures = [`${share} ${name(kindsText)} took over ${bound}`, mean];
  return { effect: `${effect}, with ${share} above ${bound}`, figures, named };
}
