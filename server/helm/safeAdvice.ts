/** Adds what one render does not show, so that advice holds for the chart as it is written. */
import type { ChartObject } from '../language/across/checkTooMuch';
import type { DocumentAnalysis } from '../language/documentAnalysis';
import { isJob } from '../language/manifest/roles';
import { RELEASE } from './model';
import type { Output } from './output';
import { steadyLabels } from './steadyLabels';
import { mayBe, type Key, type Template } from './template';
import { withWrittenNumber } from './writtenNumber';

export function withSafeAdvice(
  analysis: DocumentAnalysis,
  output: Output,
  chart: { templates: readonly Template[]; unprinted: readonly Key[]; values: readonly string[] },
  release: string = RELEASE.name,
): DocumentAnalysis {
  const { templates, unprinted, values } = chart;
  const { summary } = analysis;
  const diagnostics = analysis.diagnostics.map((each) =>
    withWrittenNumber(each, output, templates, values),
  );
  if (summary === undefined) return { ...analysis, diagnostics };
  // A workload that is off may serve too, or in the place of another, and its labels are unknown.
  const hasOthers = unprinted.some(({ kind }) => mayBe(kind, 'pods') && !isJob(kind ?? ''));
  const objects = summary.objects.map((each): ChartObject => ({
    ...each,
    steadyKeys: hasOthers ? [] : steadyLabels(each, output, templates, release),
  }));
  return { ...analysis, diagnostics, summary: { ...summary, objects } };
}
