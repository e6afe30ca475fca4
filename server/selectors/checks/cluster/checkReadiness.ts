/** Explains a Service that gets no traffic although its selector is right. */
import { programWord } from '#common/shell/shellWord';
import { thousands } from '#common/text/numbers';
import { labelSelectorOf } from '#engine/kube/selectors/index';
import { relatedTo, titleOf } from '#selectors/language/across/places';
import { diagnostic, type Diagnostic } from '#selectors/language/diagnostics';
import type { ObjectSummary } from '#selectors/language/manifest/summaries/summary';
import type { AppliedIndex } from './appliedIndex';
import type { KubectlAccess } from './storedObjects';

/** A remark for a stored Service whose workloads want Pods, and have no ready one. */
export function checkReadiness(
  applied: AppliedIndex,
  { stored, selections: [selection] }: ObjectSummary,
  live: KubectlAccess | undefined,
): Diagnostic[] {
  if (live === undefined || !stored?.needsReadyPods || selection === undefined) return [];

  const selected = [...new Set(applied.matches(selection))];
  if (selected.some(({ object }) => object.stored?.readiness?.ready)) return [];

  const waiting = selected.filter(({ object }) => object.stored?.readiness?.wanted);
  const workload = waiting[0]?.object;
  const wanted = workload?.stored?.readiness?.wanted;
  if (workload === undefined || wanted === undefined) return [];

  // The message is only about the workload, since a bare Pod may serve the Service.
  const state =
    wanted === 1
      ? 'its only Pod is not ready. List it'
      : `0 of its ${thousands(wanted)} Pods are ready. List them`;
  const message = `This Service's selector matches ${titleOf(workload)}, but ${state} with "${listPodsCommand(workload, live)}".`;
  const related = waiting.map((each) => relatedTo(each));
  return [{ ...diagnostic('no-ready-pod', message, selection.anchor), related }];
}

function listPodsCommand(
  { namespace = '', selections }: ObjectSummary,
  { context, kubeconfig }: KubectlAccess,
): string {
  const own = selections.find(({ purpose }) => purpose === 'workload');
  const labels = labelSelectorOf(own?.requirements ?? []).toString();
  const words = ['kubectl', 'get', 'pods', '-n', namespace, '-l', labels];
  if (kubeconfig !== undefined) words.push(`--kubeconfig=${kubeconfig}`);
  if (context !== undefined) words.push(`--context=${context}`);
  return words.map((word) => programWord(word)).join(' ');
}
