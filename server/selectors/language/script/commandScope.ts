/** Gives a selector in a script the cluster and namespace that its command reads, as a query file does. */
import { contains } from '#common/sourceText/span';
import { goParseBool } from '#engine/kube/goNumbers';
import { findResource } from '#engine/kube/resources/resources';
import type { SelectorTarget } from '../model';
import { textOf } from './scriptCommands';
import type { KubectlCall } from './scriptGets';
import { hasUnknown, SOME_FLAGS } from './scriptVariables';

/** Returns the target of the selector at `offset`, with the scope of the call that has it. */
export function inCommandScope(
  target: SelectorTarget,
  offset: number,
  calls: readonly KubectlCall[],
): SelectorTarget {
  const call = calls.findLast(({ span }) => contains(span, offset));
  const unknown = { ...target, isScopeUnknown: true } as const;
  if (call === undefined) return unknown;

  const { flags, elsewhere } = call;
  const mayHaveMoreFlags = flags.operands.some((word) => textOf(word).includes(SOME_FLAGS));
  if (mayHaveMoreFlags) return unknown;

  // Only a context that is named can be compared with the open one.
  const context = elsewhere?.by === 'context' ? elsewhere.name : undefined;
  if (elsewhere && (context === undefined || hasUnknown(context))) return unknown;

  const inCluster = { ...target, ...(context && { cluster: { context } }) };
  if (findResource(target.resource ?? '')?.resource.namespaced === false) return inCluster;

  // `drain` applies its `--pod-selector` only to the Pods of the Nodes that it drains.
  if (flags.uses.some(({ flag }) => flag.name === 'pod-selector')) {
    return { ...inCluster, isOnSomeNodes: true };
  }

  const all = flags.uses.findLast(({ flag }) => flag.name === 'all-namespaces');
  const isAll = all ? goParseBool(all.value?.text ?? 'true') : { value: false };
  if (!('value' in isAll)) return { ...inCluster, isScopeUnknown: true };
  if (isAll.value) return inCluster;

  const namespace = flags.uses.findLast(({ flag }) => flag.value === 'namespace')?.value?.text;
  if (!namespace) return { ...inCluster, namespace: 'default', usesContextNamespace: true };

  return hasUnknown(namespace)
    ? { ...inCluster, isScopeUnknown: true }
    : { ...inCluster, namespace };
}
