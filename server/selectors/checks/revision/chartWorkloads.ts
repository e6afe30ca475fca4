/** Lists the workloads that a Helm chart applies with the user's values. */
import { join } from 'node:path';
import { RELEASE, type ChartRequest } from '#selectors/helm/model';
import { Origins } from '#selectors/helm/origins';
import type { Output } from '#selectors/helm/output';
import type { ChartFiles } from '#selectors/helm/readChart';
import { renderAsGiven } from '#selectors/helm/renderAsGiven';
import { TEMPLATE } from '#selectors/helm/template';
import type { ObjectSummary } from '#selectors/language/manifest/summaries/summary';
import { hasImmutableSelector, type Refusal } from '../cluster/checkImmutable';
import { isKnown, isWorkload, type Gap, type Mark, type Side, type Workload } from './model';

const HAS_WORKLOAD = /\bkind["']?\s*:\s*["']?(?:Deployment|(?:Stateful|Daemon|Replica)Set|\{\{)/;

/** Such a chart can keep the installed selector, which no render without a cluster shows. */
const READS_WORKLOAD = /\blookup\s+"apps\/v1"/;

/** Rejects only with the signal's reason, or if the temporary folder cannot be written. */
export async function chartWorkloads(request: ChartRequest, chart: ChartFiles): Promise<Side> {
  const folder = request.chart;
  const asksCluster = [...chart.files.keys()].some(
    (name) => TEMPLATE.test(name) && READS_WORKLOAD.test(chart.text(name)),
  );
  const render = asksCluster ? undefined : await renderAsGiven(request, chart);
  if (render === undefined) return { workloads: [], gaps: [{ path: folder, reason: 'render' }] };

  // A packed dependency has no files to name.
  const pathOf = (name: string): string => (chart.own.has(name) ? join(folder, name) : folder);
  const gaps: Gap[] = [];
  for (const { name, keys } of render.templates) {
    const hasWorkload = keys.some(({ kind = '' }) => hasImmutableSelector({ kind }));
    const mayHaveWorkload = hasWorkload || keys.some(({ kind, isCall }) => isCall ?? kind === '');
    const isPrinted = render.outputs.some((it) => it.template.name === name && it.hasObjects);
    if (render.failed.has(name)) {
      if (mayHaveWorkload) gaps.push({ path: pathOf(name), reason: 'render' });
    } else if (hasWorkload && !isPrinted && chart.own.has(name)) {
      gaps.push({ path: pathOf(name), reason: 'turnedOff' });
    }
  }

  const origins = new Origins(chart, request);
  const workloads: Workload[] = [];
  for (const output of render.outputs) {
    const { name } = output.template;
    if (render.failed.has(name) || !HAS_WORKLOAD.test(output.text)) continue;

    const objects = (await request.analyze(output.text)).summary?.objects ?? [];
    const shownPath = pathOf(name);
    if (objects.some(({ role }) => role === 'unread')) {
      gaps.push({ path: shownPath, reason: 'unknown' });
    }

    const file = join(folder, name);
    for (const object of objects.filter(isWorkload)) {
      const namespace = object.namespace ?? request.release?.namespace ?? RELEASE.namespace;
      const marksOf = (refusal: Refusal): Mark[] =>
        chart.own.has(name)
          ? marksInChart(refusal, object, output, file, origins)
          : [{ path: join(folder, 'Chart.yaml') }];
      const doubt = isKnown(object) ? undefined : 'unknown';
      const applied = { ...object, namespace, anyRelease: RELEASE.name };
      workloads.push({ object: applied, file, folder, group: '', shownPath, doubt, marksOf });
    }
  }

  return { workloads, gaps };
}

/** The line of a helper or of the values that wrote the label, if only one fits. Then the template's lines. */
function marksInChart(
  { span, anchor }: Refusal,
  { offset }: ObjectSummary,
  output: Output,
  path: string,
  origins: Origins,
): Mark[] {
  const label = { start: span.start + offset, end: span.end + offset };
  const marks: Mark[] = [
    { path, span: output.literal(label) ?? output.nearestKey(label.start) },
    { path, span: output.nearestKey(anchor.start + offset) },
  ];
  if (span === anchor || output.hasOwnKey(label.start)) return marks;

  const line = output.text.slice(label.start, label.end);
  const [key = '', value = ''] = line.replace(/["']/g, '').split(/:\s+/);
  const origin = origins.ofLabel(key, value) ?? origins.ofLine(line, value);
  return origin ? [{ path: origin.path, span: origin.span }, ...marks] : marks;
}
