/** Test files often copy a workload. A plain reading of the YAML confirms each such overlap. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import type { PlacedDiagnostic } from '#cli/lint/report';

type Labels = Readonly<Record<string, unknown>>;

interface Workload {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly spec?: {
    readonly selector?: Labels & { readonly matchLabels?: Labels };
    readonly template?: { readonly metadata: { readonly labels: Labels } };
  };
}

function workloadAt(path: string, start: PlacedDiagnostic['start']): Workload {
  const text = readFileSync(path, 'utf8');
  const offset = text.split('\n', start.line - 1).join('\n').length + 1;
  const document = parseAllDocuments(text).find(({ range }) => offset < range[2]);
  return document?.toJS() as Workload;
}

/** Whether the report names another workload whose Pods have all labels of the selector. */
export function isTrueOverlap(folder: string, report: PlacedDiagnostic): boolean {
  const [related] = report.related ?? [];
  if (report.code !== 'overlapping-workloads' || related === undefined) return false;
  const one = workloadAt(join(folder, report.file), report.start);
  const other = workloadAt(related.file, related.start);
  const selector = one.spec?.selector;
  const labels = other.spec?.template?.metadata.labels;
  if (!selector || !labels || selector['matchExpressions'] !== undefined) return false;
  const namespaces = [one, other].flatMap(({ metadata }) => metadata.namespace ?? []);
  return (
    (one.kind !== other.kind || one.metadata.name !== other.metadata.name) &&
    new Set(namespaces).size <= 1 &&
    Object.entries(selector.matchLabels ?? selector).every(([key, value]) => labels[key] === value)
  );
}
