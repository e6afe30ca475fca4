/** Lets VS Code bring back each kind of report page after a reload. */
import type { Disposable } from 'vscode';
import { LogPaths } from '#protocol/reports/auditPage';
import { CompareParams } from '#protocol/reports/compare';
import { SourceId } from '#protocol/connections/sources';
import type { Services } from './services';
import type { WaysComparison } from '../reports/compare/comparison';
import { subjectFormat } from '../reports/metrics/subjectFormat';
import { UsageSubject } from '../reports/usage/usageSession';
import { formatOf, sourceFormat } from '../reports/storedPage';

export function registerPages(services: Services, comparison: WaysComparison): Disposable[] {
  const { context, connections, overviews, usage, audits, metrics, diagnoses } = services;
  const { version } = context.extension.packageJSON as { readonly version: string };
  return [
    overviews.register(version, sourceFormat(formatOf(SourceId), connections)),
    usage.register(version, sourceFormat(formatOf(UsageSubject), connections)),
    audits.register(version, formatOf(LogPaths)),
    metrics.pages.register(version, subjectFormat),
    diagnoses.register(version, sourceFormat(formatOf(SourceId), connections)),
    comparison.register(version, formatOf(CompareParams)),
  ];
}
