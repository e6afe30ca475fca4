/** Quotes what an object says is wrong with it. */
import { cellText, plainText, truncate } from '#common/text/escape';
import type { JsonObject, JsonValue } from '#engine/kube/decode/jsonValue';
import { listAt, textAt, valueAt } from '#engine/lists/targets/jsonFields';
import { readDeletion, tallyDeletions } from '#engine/sources/deletionTally';
import type { ObjectProblem } from '#protocol/messages/links';
import { deletionSentences } from '#protocol/wording/deletionText';
import { MAX_CELL_LENGTH } from '#protocol/rows/columns';

const MAX_PROBLEMS = 20;

/** Only its type says whether a condition should be true. Other types are never quoted. */
const BAD_IF_TRUE =
  /(?:Failure|Failed|Error|Degraded|Stalled|Denied|Pressure|Unavailable|Unhealthy|Remaining|DisruptionTarget)$/;
const GOOD_IF_TRUE =
  /(?:Ready|Available|Healthy|Synced|Succeeded|Reconciled|Scheduled|Initialized|Established|Accepted|Programmed|ResolvedRefs|AbleToScale|ScalingActive|DisruptionAllowed)$/;
const NEGATED = /Not?[A-Z]/;

/**
 * Lists the trouble in an object's deletion and status, causes before effects. `object` must be masked
 * already. Without `now`, as for a snapshot, no Pod is past its grace period.
 */
export function objectProblems(object: JsonObject, now = -Infinity): ObjectProblem[] {
  const status = valueAt(object, 'status');
  const phase = textAt(status, 'phase');
  const problems: ObjectProblem[] = [];
  if (/^(?:Failed|Error|Degraded|Pending)$/.test(phase) && wordsOf(status) !== '') {
    problems.push({ subject: phase, text: wordsOf(status) });
  }

  // A Pod that has finished its work is not ready, and that is no problem.
  if (phase !== 'Succeeded') {
    problems.push(...containerProblems(status), ...conditionProblems(status));
  }

  const quoted = problems.slice(0, MAX_PROBLEMS).map(({ subject, text }) => ({
    subject: plainText(subject),
    text: cellText(truncate(text.replaceAll(/\s+/g, ' '), MAX_CELL_LENGTH)),
  }));
  return [...deletionProblems(object, now), ...quoted];
}

const wordsOf = (value: JsonValue | undefined): string =>
  [textAt(value, 'reason'), textAt(value, 'message').trim()].filter(Boolean).join(': ');

function deletionProblems(object: JsonObject, now: number): ObjectProblem[] {
  const isPod = textAt(object, 'kind') === 'Pod' && textAt(object, 'apiVersion') === 'v1';
  const isOverdue = isPod && Date.parse(textAt(object, 'metadata', 'deletionTimestamp')) <= now;

  // A Namespace's conditions are quoted with those of all other kinds.
  const { finalizers = [] } = readDeletion(object) ?? {};
  const sentences = deletionSentences(tallyDeletions([{ finalizers, isOverdue }]));
  if (sentences.length === 0) return [];

  return [{ subject: `This object is being deleted. ${sentences.join('. ')}.`, text: '' }];
}

function containerProblems(status: JsonValue | undefined): ObjectProblem[] {
  const problems: ObjectProblem[] = [];
  const lists = ['initContainerStatuses', 'containerStatuses'];
  for (const container of lists.flatMap((name) => listAt(status, name))) {
    const name = `Container ${textAt(container, 'name')}`;
    const waiting = wordsOf(valueAt(container, 'state', 'waiting'));

    // With this reason it only waits for an init container, which has its own line.
    if (waiting !== '' && waiting !== 'PodInitializing') {
      problems.push({ subject: `${name} is waiting`, text: waiting });
    }

    const current = valueAt(container, 'state', 'terminated');
    const end = current ?? valueAt(container, 'lastState', 'terminated');
    const code = valueAt(end, 'exitCode');

    // Exit code 0 is a problem only if the container now waits, as in a restart loop.
    if (typeof code !== 'number' || (code === 0 && waiting === '')) continue;

    const subject = `${name} ${current ? 'exited' : 'last exited'} with code ${code}`;
    problems.push({ subject, text: wordsOf(end) });
  }

  return problems;
}

function conditionProblems(status: JsonValue | undefined): ObjectProblem[] {
  // A route of the Gateway API has conditions for each of its gateways.
  const failing = [status, ...listAt(status, 'parents')]
    .flatMap((holder) => listAt(holder, 'conditions'))
    .filter(isFailing);

  // A bad state such as DiskPressure=True usually explains a missing one such as Ready=False.
  const isCause = (condition: JsonValue): boolean => textAt(condition, 'status') === 'True';
  return failing
    .toSorted((a, b) => Number(isCause(b)) - Number(isCause(a)))
    .map((condition) => ({
      subject: `${textAt(condition, 'type')}=${textAt(condition, 'status')}`,
      text: wordsOf(condition),
    }));
}

function isFailing(condition: JsonValue): boolean {
  const type = textAt(condition, 'type');
  const status = textAt(condition, 'status');

  // Ready repeats it.
  if (type === 'ContainersReady') return false;

  // Many operators set this to False when their work is done.
  if (type === 'Progressing') return textAt(condition, 'reason') === 'ProgressDeadlineExceeded';

  // A type such as NotReady or NoError means the opposite of its last word.
  const [bad, good] = NEGATED.test(type)
    ? [GOOD_IF_TRUE, BAD_IF_TRUE]
    : [BAD_IF_TRUE, GOOD_IF_TRUE];
  return (status === 'True' ? bad : good).test(type);
}
