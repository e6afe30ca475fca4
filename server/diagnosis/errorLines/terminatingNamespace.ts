/** Recognizes a Terminating Namespace in the output of kubectl, even if its conditions name no cause. */
import { NAMESPACE_HAS_CONTENT } from '#diagnosis/reasons/listReasons';
import type { FoundReason, Reason } from '#diagnosis/reasons/model';

/** In YAML, JSON or `describe`. For a Pod or a volume, `describe` adds how long it has lasted. */
const PHASE = /^"?(?:phase|Status)"?: *"?Terminating"?,?$/;
/** Custom resources can have that phase too. `describe` shows no kind, but this label. */
const NAMESPACE = /^"?kind"?: *"?Namespace"?,?$|\bkubernetes\.io\/metadata\.name=/;
/** The columns NAME, STATUS and AGE. */
const TABLE_ROW = /^[a-z\d-]+ +Terminating +\d[\dsmhdy]*$/;
/** The reason of a condition that only the deletion of a Namespace sets. */
const CONDITION = /\bContentHasNoFinalizers\b/;
/** The label that repeats a Namespace's name. Only a valid name matches, since it goes into a command. */
const NAME_LABEL =
  /^(?:Labels: +)?"?kubernetes\.io\/metadata\.name"?(?:=|: *)"?([a-z\d](?:[a-z\d-]{0,61}[a-z\d])?)"?,?$/;

/** These say more, and lead to the same list. */
const NAMED_CAUSES = [NAMESPACE_HAS_CONTENT.id, 'namespace-has-finalizers'];

const TERMINATING: Reason = {
  ...NAMESPACE_HAS_CONTENT,
  title: () => 'a namespace is Terminating',
  meaning:
    'It stays until all its objects are gone. Since Kubernetes 1.33, its conditions can all be False while it waits for Pods.',
};

/** Adds a Terminating Namespace to the reasons of a text, whose `lines` must be trimmed. */
export function withTerminatingNamespace(
  reasons: FoundReason[],
  lines: readonly string[],
): FoundReason[] {
  const name = soleName(lines);
  if (reasons.some(isNamedCause)) {
    return reasons.map((each) => (isNamedCause(each) ? withName(each, name) : each));
  }

  const hasNamespace = lines.some((line) => NAMESPACE.test(line));
  const sign = lines.find(
    (line) => (hasNamespace && PHASE.test(line)) || TABLE_ROW.test(line) || CONDITION.test(line),
  );
  if (sign === undefined) return reasons;

  return [...reasons, withName({ found: { reason: TERMINATING, name: '' }, lines: [sign] }, name)];
}

const isNamedCause = ({ found }: FoundReason): boolean => NAMED_CAUSES.includes(found.reason.id);

/** The name of the text's only Namespace, if that is Terminating. */
function soleName(lines: readonly string[]): string | undefined {
  const [name, second] = lines.flatMap((line) => NAME_LABEL.exec(line)?.[1] ?? []);
  return second === undefined && lines.some((line) => PHASE.test(line)) ? name : undefined;
}

function withName({ found, lines }: FoundReason, name = 'NAMESPACE'): FoundReason {
  const advice = found.reason.advice.replace('NAMESPACE', name);
  return { found: { ...found, reason: { ...found.reason, advice } }, lines };
}
