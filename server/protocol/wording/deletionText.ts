/** Says what the objects that are being deleted have, which may keep them from going away. */
import { cellText, plainText, truncate } from '#common/text/escape';
import { thousands } from '#common/text/numbers';

const MAX_COUNTED_FINALIZERS = 3;
const MAX_NAMES_LENGTH = 1000;
/** Kubernetes has five types of condition for a Namespace. */
const MAX_CONDITIONS = 5;
const PVC_PROTECTION = 'kubernetes.io/pvc-protection';
const PVC_PROTECTION_MEANING =
  'With pvc-protection, a PVC stays while a Pod uses it, even a finished Pod; then the PVC is deleted, and its volume can be erased';
/** A Namespace's conditions are not enough: since Kubernetes 1.33, all can be False while it waits for Pods. */
const LIST_NAMESPACE =
  '"etcd-list get /registry/ -n NAME" shows what keeps a namespace Terminating';

/** A finalizer or a type of condition, and the objects that have it. */
export interface Hold {
  readonly name: string;
  readonly objects: number;
  /** The name of one of these objects, if we kept any. */
  readonly example?: string | undefined;
  /** Only for a condition: the message of `example`. */
  readonly message?: string | undefined;
}

/** Objects that are being deleted. Each list has the commonest first. */
export interface Deletions {
  readonly objects: number;
  readonly finalizers: readonly Hold[];
  /** The true conditions of the Namespaces among them. */
  readonly conditions: readonly Hold[];
  readonly hasNamespaces: boolean;
  /** The Pods that are past their grace period, and have no finalizer. */
  readonly overduePods: number;
  /** There were too many different finalizers to keep, so their counts may be too low. */
  readonly isLowerBound: boolean;
}

/**
 * The sentences that follow one such as "3 objects are being deleted", each without its full stop.
 * They say "has" and never "is held by": a Pod with a finalizer may also wait for its kubelet. We
 * never advise removing a finalizer.
 */
export function holdSentences(deletions: Deletions, isSampled = false): string[] {
  const isOne = Math.round(deletions.objects) === 1;
  return isOne ? describeOne(deletions) : describeMany(deletions, isSampled);
}

/** `holdSentences`, followed by what happens next to a PVC, and how to look into a Namespace. */
export function deletionSentences(deletions: Deletions, isSampled = false): string[] {
  const sentences = holdSentences(deletions, isSampled);
  const hasClaims = deletions.finalizers.some(({ name }) => name === PVC_PROTECTION);
  if (hasClaims) sentences.push(PVC_PROTECTION_MEANING);
  if (deletions.hasNamespaces) sentences.push(LIST_NAMESPACE);
  return sentences;
}

function describeOne({ finalizers, conditions, overduePods }: Deletions): string[] {
  const names = finalizers.map(({ name }) => plainText(name));
  const sentences: string[] = [];
  if (overduePods > 0) sentences.push('It is past its grace period, and has no finalizer');
  if (names.length > 0) {
    sentences.push(
      `It has the finalizer${names.length > 1 ? 's' : ''} ${truncate(names.join(', '), MAX_NAMES_LENGTH)}`,
    );
  }

  for (const condition of conditions.slice(0, MAX_CONDITIONS)) {
    sentences.push(`It has the condition ${plainText(condition.name)}${quote(condition)}`);
  }

  return sentences;
}

function describeMany(deletions: Deletions, isSampled: boolean): string[] {
  const { finalizers, conditions, overduePods, isLowerBound } = deletions;
  const bound = `${isLowerBound ? 'at least ' : ''}${isSampled ? '~' : ''}`;
  const parts = finalizers
    .slice(0, MAX_COUNTED_FINALIZERS)
    .map((finalizer) => `${bound}${whoHas(finalizer)} the finalizer ${plainText(finalizer.name)}`);
  if (finalizers.length > MAX_COUNTED_FINALIZERS) parts.push('some have other finalizers');
  if (overduePods > 0) parts.push(describeOverdue(overduePods));

  const sentences = conditions.slice(0, MAX_CONDITIONS).map(describeCondition);
  if (parts.length > 0) sentences.unshift(`Of these, ${new Intl.ListFormat('en').format(parts)}`);
  return sentences;
}

/** Such as `300 have`. A single object is named, so that nobody looks for the finalizer on another. */
function whoHas({ objects, example }: Hold): string {
  const count = Math.round(objects);
  if (count !== 1) return `${thousands(count)} have`;
  return example === undefined ? '1 has' : `1 (${plainText(example)}) has`;
}

function describeOverdue(pods: number): string {
  if (pods === 1) return '1 Pod is past its grace period without a finalizer';
  return `${thousands(pods)} Pods are past their grace period without a finalizer`;
}

function describeCondition(condition: Hold): string {
  const { name, objects, example = '' } = condition;
  const [type, namespace] = [plainText(name), plainText(example)];
  if (objects === 1) {
    return `The namespace ${namespace} has the condition ${type}${quote(condition)}`;
  }

  return `${thousands(objects)} namespaces have the condition ${type}, such as ${namespace}${quote(condition)}`;
}

const quote = ({ message }: Hold): string => (message ? `: "${cellText(message)}"` : '');
