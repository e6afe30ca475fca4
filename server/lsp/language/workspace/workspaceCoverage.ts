/** Counts the workspace's selectors, and lists those without a match. An open document replaces its saved file. */
import { pathToFileURL } from 'node:url';
import type { TextDocuments } from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import {
  countStates,
  coverSelectors,
  foundByParents,
  gapText,
  type CoveredSelector,
} from '#selectors/checks/coverage';
import { systemClock } from '#common/time/clock';
import { localPath } from '#common/files/localPath';
import { LineIndex } from '#common/sourceText/lines';
import { Turns } from '#common/time/turns';
import { withoutIgnored } from '#selectors/language/ignoreComments';
import type { CheckedWorkspace, SelectorGap } from '#protocol/queries/check';
import type { AnalysisCache } from '../documents/analysisCache';
import type { ClosedProblems } from './closedProblems';
import type { OpenCharts } from '../charts/openCharts';
import type { ProjectSettings } from './projectSettings';
import type { WorkspaceObjects } from './workspaceObjects';

export interface CoverageParts {
  readonly documents: TextDocuments<TextDocument>;
  readonly analyses: AnalysisCache;
  readonly objects: WorkspaceObjects;
  readonly closed: ClosedProblems;
  readonly charts: OpenCharts;
  readonly projects: ProjectSettings;
}

export async function workspaceCoverage(
  parts: CoverageParts,
  paths: readonly string[],
  signal: AbortSignal,
): Promise<Pick<CheckedWorkspace, 'coverage' | 'gaps'>> {
  const open = new Map(parts.documents.all().map((each) => [localPath(each.uri), each]));
  const selectors: CoveredSelector[][] = [];
  const gaps: SelectorGap[][] = [];
  const turns = new Turns(systemClock);
  const chartFiles = paths.filter((path) => path.endsWith('Chart.yaml'));
  const parents = chartFiles.flatMap((path) => parts.charts.renderedAt(path) ?? []);
  for (const path of paths) {
    if (turns.due()) await turns.give();
    signal.throwIfAborted();
    const document = open.get(path);
    const file = await (document
      ? checkOpen(parts, document, path)
      : parts.closed.checkSaved(path));
    if (file === undefined) continue;

    const severities = await parts.projects.severities(pathToFileURL(path).href);
    const own = withoutIgnored(file.text, file.analysis.diagnostics);
    const reported = [...own, ...foundByParents(path, parents)];
    const covered = coverSelectors(file.analysis, file.known, reported, severities);
    selectors.push(covered);
    gaps.push(gapsIn(path, file.text, covered));
  }

  return { coverage: countStates(selectors.flat()), gaps: gaps.flat() };
}

function gapsIn(path: string, text: string, selectors: readonly CoveredSelector[]): SelectorGap[] {
  const gaps = selectors.filter(({ state }) => state !== 'matched');
  if (gaps.length === 0) return [];

  const lines = new LineIndex(text);
  return gaps.map((gap) => ({
    path,
    ...lines.positionAt(gap.offset),
    state: gap.state,
    text: gapText(gap),
  }));
}

async function checkOpen(
  { analyses, objects, charts }: CoverageParts,
  document: TextDocument,
  path: string,
): ReturnType<ClosedProblems['checkSaved']> {
  const result = await analyses.get(document);
  const known = {
    ...objects.knownAt({ index: objects.index, path }),
    rendered: charts.templateOf(document),
  };
  return result.answered ? { text: document.getText(), analysis: result.value, known } : undefined;
}
