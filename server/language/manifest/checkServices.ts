/** Finds Services and PodDisruptionBudgets whose selector matches no Pod of the same file. */
import { requirementMatcher, type Span } from '../../kube/selectors';
import { diagnostic, type Diagnostic } from '../diagnostics';
import type { SelectorRequirement } from '../model';
import { TOO_MANY_SERVICES } from './limits';

/** The Services and Pods of one document. */
export interface ServicesAndPods {
  readonly services: readonly ServiceSelector[];
  readonly pods: readonly PodLabels[];
}

export interface ServiceSelector {
  readonly namespace: string | undefined;
  /** A template decides which namespace it is. */
  readonly isNamespaceTemplated: boolean;
  readonly selector: ReadonlyMap<string, string>;
  /** The `matchExpressions` of a PodDisruptionBudget. */
  readonly expressions?: readonly SelectorRequirement[];
  readonly span: Span;
}

export interface PodLabels {
  readonly namespace: string | undefined;
  readonly isNamespaceTemplated: boolean;
  /** Undefined if unknown. */
  readonly labels: ReadonlyMap<string, string> | undefined;
}

/** Represents the Pods that an unchecked document may create. */
export const UNKNOWN_POD: PodLabels = {
  namespace: undefined,
  isNamespaceTemplated: true,
  labels: undefined,
};

/** Labels that are compared in one file; only a file made for that has more. */
export const MAX_LABELS_COMPARED = 2_000_000;

/** `shift` is what is added to a document's own offsets. */
export function checkServices(
  documents: readonly { readonly facts: ServicesAndPods; readonly shift: number }[],
): Diagnostic[] {
  const pods = new PodIndex(documents.flatMap(({ facts }) => facts.pods));
  const hints: Diagnostic[] = [];
  for (const { facts, shift } of documents) {
    for (const service of facts.services) {
      const span = { start: service.span.start + shift, end: service.span.end + shift };
      if (pods.hasNoMatch(service)) hints.push(diagnostic('selects-no-pod', MATCHES_NO_POD, span));
      if (!pods.isExhausted) continue;
      hints.push(diagnostic('not-checked', TOO_MANY_SERVICES, span));
      return hints;
    }
  }
  return hints;
}

const MATCHES_NO_POD =
  'Compare this selector with the labels of the Pods: none in this file matches.';

/** Labels that the controllers of workloads give to their Pods. */
export const CONTROLLER_LABEL =
  /^(?:(?:statefulset|apps|batch)\.kubernetes\.io\/.*|controller-revision-hash|pod-template-hash|pod-template-generation|controller-uid|job-name)$/;

interface Namespace {
  hasUnknown: boolean;
  readonly all: ReadonlyMap<string, string>[];
  /** By one of their labels. */
  readonly byLabel: Map<string, ReadonlyMap<string, string>[]>;
}

function newNamespace(): Namespace {
  return { hasUnknown: false, all: [], byLabel: new Map<string, ReadonlyMap<string, string>[]>() };
}

class PodIndex {
  private readonly namespaces = new Map<string | undefined, Namespace>();

  /** Some Pod's namespace is unknown. */
  private hasUnknownNamespace = false;

  /** Labels that may still be compared. */
  private comparisonsLeft = MAX_LABELS_COMPARED;

  constructor(pods: readonly PodLabels[]) {
    for (const pod of pods) this.add(pod);
  }

  get isExhausted(): boolean {
    return this.comparisonsLeft < 0;
  }

  /** Pods are made in the Service's namespace, and none of them has the labels; never once exhausted. */
  hasNoMatch({
    namespace,
    isNamespaceTemplated,
    selector,
    expressions = [],
  }: ServiceSelector): boolean {
    if (this.hasUnknownNamespace || isNamespaceTemplated) return false;
    const there = this.namespaces.get(namespace);
    const asked = [...selector].filter(([key]) => !CONTROLLER_LABEL.test(key));
    const matchers = expressions
      .filter(({ key }) => !CONTROLLER_LABEL.test(key))
      .map((each) => requirementMatcher(each));
    const count = asked.length + matchers.length;
    if (there === undefined || there.hasUnknown || count === 0) return false;
    const lists = asked.map((label) => there.byLabel.get(label.join('=')) ?? []);
    const fewest = lists.reduce(
      (least, list) => (list.length < least.length ? list : least),
      there.all,
    );
    return fewest.every((labels) => {
      this.comparisonsLeft -= count;
      const isMet =
        asked.every(([key, value]) => labels.get(key) === value) &&
        matchers.every((matches) => matches(labels));
      return !isMet && !this.isExhausted;
    });
  }

  private add({ namespace, isNamespaceTemplated, labels }: PodLabels): void {
    if (isNamespaceTemplated) {
      this.hasUnknownNamespace = true;
      return;
    }
    const there = this.namespaces.get(namespace) ?? newNamespace();
    this.namespaces.set(namespace, there);
    if (labels === undefined) {
      there.hasUnknown = true;
      return;
    }
    there.all.push(labels);
    for (const label of labels) {
      const same = there.byLabel.get(label.join('='));
      if (same === undefined) there.byLabel.set(label.join('='), [labels]);
      else same.push(labels);
    }
  }
}
