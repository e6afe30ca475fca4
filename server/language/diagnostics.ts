/** Diagnostics and code actions as plain data with offsets, and how many of them a document shows. */
import { thousands } from '../common/text/numbers';
import type { LinePosition } from '../common/sourceText/lines';
import type { Edit, Span } from '../common/sourceText/span';
import { editsInDocument, type MappedText } from '../common/sourceText/mappedText';
import { sum } from '../common/sum';
import { groupBy } from '../common/groupBy';

export type DiagnosticLevel = 'error' | 'warning' | 'information' | 'hint';

export interface CodeAction {
  readonly title: string;
  readonly edits: readonly Edit[];
  /** The action to choose if there are several. */
  readonly isPreferred: boolean;
}

/**
 * All diagnostic codes with their default severities. An error means that the API server refuses
 * the input.
 */
export const DIAGNOSTICS = {
  syntax: { severity: 'error', about: 'YAML or JSON that cannot be parsed' },
  'label-selector': { severity: 'error', about: 'a label selector that cannot be parsed' },
  'field-selector': { severity: 'error', about: 'a field selector that cannot be parsed' },
  'label-key': { severity: 'error', about: 'an invalid label key' },
  'label-value': { severity: 'error', about: 'an invalid label value' },
  operator: { severity: 'error', about: 'an unknown operator' },
  values: { severity: 'error', about: 'values that the operator does not allow' },
  'not-a-string': {
    severity: 'error',
    about: 'a label or value that YAML reads as a number, a boolean or null',
  },
  'read-as-other': {
    severity: 'warning',
    about: 'an unquoted value that YAML converts, such as 0755',
  },
  'unsupported-field': {
    severity: 'error',
    about: 'a field that field selectors of this resource do not support',
  },
  'field-as-label': { severity: 'warning', about: 'a field in a label selector' },
  request: { severity: 'error', about: 'a request that the API server refuses' },
  query: { severity: 'error', about: 'a query that cannot be parsed' },
  'template-labels': {
    severity: 'error',
    about: 'a selector that does not match the labels of its own template',
  },
  'probably-invalid': {
    severity: 'warning',
    about:
      'an invalid selector in Helm values or an unknown kind, or one that Kustomize may repair',
  },
  contradiction: { severity: 'warning', about: 'a selector that can match nothing' },
  'duplicate-requirement': { severity: 'hint', about: 'a requirement that appears twice' },
  'empty-selector': {
    severity: 'information',
    about: 'an empty selector, and whether it means all or none here',
  },
  'selects-nothing': { severity: 'hint', about: 'a selector that matches nothing known' },
  'probably-misspelled': {
    severity: 'warning',
    about: "a likely typo of a known label, in the editor or in a patch's target",
  },
  'selects-no-pod': {
    severity: 'warning',
    about:
      'a workload, Service, PodDisruptionBudget, PodMonitor, NetworkPolicy, anti-affinity term or spread constraint that misses its Pods',
  },
  'selects-no-service': { severity: 'warning', about: 'a ServiceMonitor that misses its Service' },
  'selects-no-namespace': {
    severity: 'warning',
    about: 'a peer of a NetworkPolicy that misses its Namespace',
  },
  'overlapping-budgets': {
    severity: 'warning',
    about: 'two PodDisruptionBudgets that select the same Pods',
  },
  'budget-selects-job': {
    severity: 'warning',
    about:
      'a PodDisruptionBudget with a percentage or maxUnavailable that also selects the Pods of a Job, CronJob or DaemonSet',
  },
  'selects-other-workload': {
    severity: 'warning',
    about: "a Service that selects another Service's workload instead of its own",
  },
  'selects-extra-pods': {
    severity: 'warning',
    about: 'a Service that also sends traffic to a Job, a CronJob or a workload without its port',
  },
  'lists-extra-pods': {
    severity: 'information',
    about: 'a Service that also selects Pods without its port, but is headless or names the port',
  },
  'scraped-twice': {
    severity: 'warning',
    about: 'a ServiceMonitor that reaches the same Pods through two Services',
  },
  'scaffold-selector': {
    severity: 'information',
    about: 'a Service or monitor that selects only control-plane=controller-manager',
  },
  'version-in-selector': {
    severity: 'warning',
    about: 'a version or chart label in the selector of a workload or a Service',
  },
  'pod-labels-in-selector': {
    severity: 'warning',
    about: 'in a chart, a selector that includes podLabels',
  },
  'selector-lacks-release': {
    severity: 'information',
    about: 'in a chart, a selector that also matches the Pods of another release',
  },
  'template-fails': {
    severity: 'warning',
    about: "in a chart, a template on which Helm fails with one of the chart's own switches",
  },
  'unset-value': {
    severity: 'information',
    about: 'in a chart, a label that is empty until the user sets a value',
  },
  'namespace-name-label': {
    severity: 'information',
    about: 'a namespace selector on the label name, which no known Namespace has',
  },
  'no-effect': {
    severity: 'warning',
    about: 'a part that has no effect, or not the expected one',
  },
  'idle-flag': {
    severity: 'hint',
    about: 'a kubectl flag that does not change the list, such as an output format',
  },
  'unknown-resource': { severity: 'warning', about: 'a resource that is not built in' },
  'assumed-namespace': {
    severity: 'hint',
    about: 'a missing namespace, and the one that is used',
  },
  deprecated: { severity: 'warning', about: 'a deprecated form' },
  'not-checked': {
    severity: 'information',
    about: 'a file or part that is too large to check, or that Helm does not render',
  },
  'more-findings': {
    severity: 'information',
    about: 'the number of diagnostics that are not shown',
  },
} as const satisfies Record<string, { readonly severity: DiagnosticLevel; readonly about: string }>;

export type DiagnosticCode = keyof typeof DIAGNOSTICS;

/** Numbers of diagnostics over the limit, by code. */
export type OmittedCounts = Readonly<Partial<Record<DiagnosticCode, number>>>;

export interface Diagnostic {
  readonly code: DiagnosticCode;
  /** The error that this warning stands for. A comment may name either. */
  readonly doubtedCode?: DiagnosticCode;
  /** One sentence, upstream's own where it has one. */
  readonly message: string;
  readonly span: Span;
  /** The selector or requirement, if `span` is one of its words. A comment above either silences it. */
  readonly anchor?: Span;
  readonly fixes: readonly CodeAction[];
  /** A sentence to show before the message. */
  readonly advice?: string | undefined;
  /** For errors that still let the request be explained. */
  readonly reason?: ErrorReason;
  /** Other objects that the message names. */
  readonly related?: readonly RelatedPlace[];
  readonly omission?: Omission;
}

/** Marks a diagnostic about something missing. A patch may leave it out, and Kustomize may add labels. */
export interface Omission {
  /** The key of the label that the Pods lack. */
  readonly label?: string | undefined;
  /** The workload's selector is empty or missing. */
  readonly isSelector?: boolean;
  /** The selected object is in another namespace, unless a kustomization moves it. */
  readonly isNamespace?: boolean;
  /** A patch may fill in a monitor's placeholder, such as `matchNames: []`. */
  readonly hasNamespaceSelector?: boolean;
}

export interface RelatedPlace {
  /** The file's path in the index of objects. */
  readonly path: string;
  readonly start: LinePosition;
  readonly end: LinePosition;
  readonly message: string;
}

export type ErrorReason =
  /** The API server answers 404, and the message is ours. */
  | 'notFound'
  /** A valid request that we do not run, such as a delete. */
  | 'notRun'
  /** The objects are not in etcd. */
  | 'notStored'
  /** etcd only counts keys. */
  | 'countOnly';

export const withReason = (reason: ErrorReason, found: Diagnostic): Diagnostic => ({
  ...found,
  reason,
});

export function diagnostic(
  code: DiagnosticCode,
  message: string,
  span: Span,
  fixes: readonly CodeAction[] = [],
): Diagnostic {
  return { code, message, span, fixes };
}

export const notFound = (why: string, span: Span, fixes: readonly CodeAction[] = []): Diagnostic =>
  withReason('notFound', diagnostic('request', `The API server answers 404: ${why}`, span, fixes));

/** A fix that replaces one span of the document. */
export function spanFix(title: string, span: Span, text: string, isPreferred = true): CodeAction {
  return { title, edits: [{ span, text }], isPreferred };
}

/** Empty without `edits`, as when the document cannot hold the new text. */
export function optionalFix(
  title: string,
  edits: readonly Edit[] | undefined,
  isPreferred = true,
): CodeAction[] {
  return edits === undefined ? [] : [{ title, edits, isPreferred }];
}

/** A fix for each name that may be meant. The first is preferred. */
export function changeFixes(
  names: readonly string[],
  editsFor: (name: string) => readonly Edit[] | undefined,
): CodeAction[] {
  return names.flatMap((name, i) => optionalFix(`Change to ${name}`, editsFor(name), i === 0));
}

export function replaceValue(value: MappedText, text: string): Edit[] | undefined {
  return editsInDocument(value, [{ span: { start: 0, end: value.text.length }, text }]);
}

// Limits the number of diagnostics.

export interface LimitedDiagnostics {
  /** In the order of their places. */
  readonly diagnostics: readonly Diagnostic[];
  readonly omitted: OmittedCounts;
}

/** The most severe comes first. */
export const SEVERITIES = ['error', 'warning', 'information', 'hint'] as const;

export const severityOf = (code: DiagnosticCode): DiagnosticLevel => DIAGNOSTICS[code].severity;

export const isError = ({ code }: Diagnostic): boolean => severityOf(code) === 'error';

/**
 * Keeps up to `most` diagnostics, the most severe first. Those about unchecked parts come before all
 * others, and at least one of each such message is kept, whatever `most` is.
 */
export function limitDiagnostics(
  diagnostics: readonly Diagnostic[],
  limit: number,
  shownAs = severityOf,
): LimitedDiagnostics {
  const sorted = sortByPosition(diagnostics);
  if (sorted.length <= limit) return { diagnostics: sorted, omitted: {} };
  const limits = sorted.filter(({ code }) => code === 'not-checked');
  const byMessage = groupBy(limits, ({ message }) => message);
  const shown = new Set([...byMessage.values()].map(([first]) => first));
  const bySeverity = groupBy(sorted, ({ code }) => shownAs(code));
  for (const each of limits.concat(...SEVERITIES.map((level) => bySeverity.get(level) ?? []))) {
    if (shown.size >= limit) break;
    shown.add(each);
  }
  const omitted: Partial<Record<DiagnosticCode, number>> = {};
  for (const each of sorted)
    if (!shown.has(each)) omitted[each.code] = (omitted[each.code] ?? 0) + 1;
  return { diagnostics: sorted.filter((each) => shown.has(each)), omitted };
}

export function sortByPosition(diagnostics: readonly Diagnostic[]): Diagnostic[] {
  return [...diagnostics].sort((a, b) => a.span.start - b.span.start || a.span.end - b.span.end);
}

export function sumCounts(all: readonly OmittedCounts[]): OmittedCounts {
  const counts: Partial<Record<DiagnosticCode, number>> = {};
  for (const each of all) {
    for (const [code, count] of countEntries(each)) counts[code] = (counts[code] ?? 0) + count;
  }
  return counts;
}

function countEntries(counts: OmittedCounts): [DiagnosticCode, number][] {
  return Object.entries(counts) as [DiagnosticCode, number][];
}

export function withoutCodes(
  omitted: OmittedCounts,
  isLeftOut: (code: DiagnosticCode) => boolean,
): OmittedCounts {
  return Object.fromEntries(countEntries(omitted).filter(([code]) => !isLeftOut(code)));
}

export function totalCount(
  omitted: OmittedCounts,
  isCounted: (code: DiagnosticCode) => boolean = () => true,
): number {
  return sum(countEntries(omitted).map(([code, count]) => (isCounted(code) ? count : 0)));
}

/** The message that replaces diagnostics over the limit. */
export function omittedText(shown: number, omitted: number): string {
  const all = thousands(shown + omitted);
  return `Only ${thousands(shown)} of ${all} findings are shown, the most severe ones.`;
}
