/** `lint`: what the API server would refuse, and what cannot be meant, in the selectors of files. */
import { basename, dirname, join, relative, resolve } from 'node:path';
import { isBelow } from '../../common/localPath';
import { checkFile, withComments } from '../../checks/checkFile';
import { PROJECT_FILE } from '../../checks/project/projectFile';
import type { ProjectFiles } from '../../checks/project/projectFiles';
import type { CheckedTemplate } from '../../helm/model';
import {
  diagnostic,
  withoutCodes,
  type Diagnostic,
  type DiagnosticCode,
} from '../../language/diagnostics';
import { codesOf } from '../../language/ignoreComments';
import { KustomizeContext } from '../../language/across/kustomizeContext';
import { openDocument } from '../../language/openDocument';
import type { LintPlan } from '../args/lint';
import { warn, type Context } from '../context';
import { ExitCode, failure } from '../exit';
import { interruptible } from '../interruptible';
import type { LintedCharts } from '../lint/charts';
import { findFiles, readManifest, type FoundFile } from '../lint/files';
import { levelsFor, projectFilesOf, withSeverities } from '../lint/projectSetup';
import { readProject, type Project } from '../lint/readProject';
import { hiddenSelectors, partlyReadBuild } from '../lint/hiddenSelectors';
import { lintJson } from '../lint/json';
import {
  countBySeverity,
  failsRun,
  moreText,
  placedDiagnostics,
  totalCounts,
  omittedCounts,
  type LintedFile,
  type LintReport,
  type UnreadFile,
} from '../lint/report';
import { sarif } from '../lint/sarif';
import { chartFailures, hiddenLines, lintSummary, lintText } from '../lint/text';
import { STDIN, UnreadableFileError } from '../readText';
import { EMPTY_ANALYSIS, type DocumentAnalysis } from '../../language/documentAnalysis';

export async function runLint(
  plan: LintPlan,
  context: Context,
  version: string,
): Promise<ExitCode> {
  // The exit code is the result, also in `lint | head`.
  context.outliveReader();
  const report = await lintFiles(plan, context);
  const { files, unread, excluded } = report;
  if (files.length + unread.length + excluded === 0) {
    throw failure('no .yaml, .yml, .json or .etcdlist files found');
  }
  if (plan.output === 'json') await context.rows.write(lintJson(report));
  if (plan.output === 'sarif') await context.rows.write(sarif(report, version));
  for (const { text } of chartFailures(report)) warn(context, text);
  const failing = files.find(failsRun);
  const lines = hiddenLines(files, plan.helm);
  if (failing !== undefined && plan.failOn === undefined && totalCounts(files).error === 0)
    lines.push(`The check fails, because ${PROJECT_FILE} has failOn: ${failing.failOn}.`);
  lines.push(lintSummary(report));
  for (const line of lines) context.notes.line(line);
  const isClean = failing === undefined && unread.length === 0;
  return isClean ? ExitCode.done : ExitCode.failed;
}

/** Lints one file after another, so that each text is freed before the next is read. */
async function lintFiles(plan: LintPlan, context: Context): Promise<LintReport> {
  const setups = projectFilesOf(plan.paths, context);
  const helm = plan.helm
    ? await (await import('../lint/charts')).lintCharts(plan, context, setups)
    : undefined;
  const templates = new Map(helm?.templates);
  const project = await readProject(plan.paths, context, setups);
  const kustomize = new KustomizeContext(context.signal, context.confinement?.mayEnter);
  const state = { project, setups, kustomize, templates, helm, matched: new Set<DiagnosticCode>() };
  const files: LintedFile[] = [];
  const unread: UnreadFile[] = [];
  let excluded = 0;
  for await (const found of findFiles(plan.paths)) {
    context.signal.throwIfAborted();
    if (found.path !== STDIN && setups.of(resolve(found.path)) === 'excluded') {
      excluded += 1;
      continue;
    }
    try {
      if (found instanceof UnreadableFileError) throw found;
      files.push(await lintFile(found, plan, context, state));
    } catch (error) {
      if (!(error instanceof UnreadableFileError)) throw error;
      unread.push({ file: nameOf(error.path), reason: error.why });
      context.notes.line(`${context.style.red('error:')} ${error.message}`);
    }
  }
  // A search of folders passes over links, and over templates with endings such as `.tpl`.
  // A Chart.yaml stands for its templates.
  const folders = plan.paths.map((each) =>
    basename(each) === 'Chart.yaml' ? dirname(each) : each,
  );
  for (const [path, { selectors, diagnostics, note }] of templates) {
    const given = folders.find((each) => isBelow(resolve(each), path));
    if (given === undefined || (selectors.length + diagnostics.length === 0 && !note)) continue;
    if (setups.of(path) === 'excluded') continue;
    const found = { path: join(given, relative(given, path)), isNamed: false };
    files.push(await lintFile(found, plan, context, state));
  }
  const unused = plan.ignore.filter((code) => !state.matched.has(code));
  for (const code of unused) context.notes.line(`--ignore ${code} matches no diagnostic`);
  return { files, unread, excluded, charts: helm?.charts };
}

interface LintState {
  readonly project: Project;
  readonly setups: ProjectFiles;
  readonly kustomize: KustomizeContext;
  /** The rendered templates that are not reported yet, by absolute path. */
  readonly templates: Map<string, CheckedTemplate>;
  readonly helm: LintedCharts | undefined;
  /** Codes of `--ignore` that left something out. */
  readonly matched: Set<DiagnosticCode>;
}

async function lintFile(
  { path, isNamed }: FoundFile,
  plan: LintPlan,
  context: Context,
  { project, setups, kustomize, templates, helm, matched }: LintState,
): Promise<LintedFile> {
  const text = await readManifest(path, context);
  if (path === STDIN && text.trim() === '')
    warn(context, 'standard input is empty: did the command before the pipe fail?');
  const rendered = templates.get(resolve(path));
  templates.delete(resolve(path));
  const analyze = (): DocumentAnalysis => analyzeAlone({ path, isNamed, text }, project);
  const built = await checkFile(await interruptible(analyze, context.signal, text.length), {
    place: { index: project.index, path: resolve(nameOf(path)) },
    kustomize: path === STDIN ? undefined : kustomize,
    rendered,
  });
  const { omitted, selectorCount, summary, buildFolders } = built;
  const isFullyChecked = isText(text) && !built.diagnostics.some(isUnchecked);
  const diagnostics = withComments(isText(text) ? text : '', resolve(path), built);
  const isIgnored = (code: DiagnosticCode): boolean => plan.ignore.includes(code);
  const { severities, failOn, least } = levelsFor(path, plan, setups);
  const kept = diagnostics.filter((found) => !codesOf(found).some(isIgnored));
  const checked = {
    name: nameOf(path),
    text: isText(text) ? text : '',
    diagnostics: withSeverities(kept, severities),
    omitted: withoutCodes(omitted, isIgnored),
    severities,
  };
  for (const code of diagnostics.flatMap(codesOf)) if (isIgnored(code)) matched.add(code);
  const builds = buildFolders ?? partlyReadBuild(path, summary, plan.paths);
  const isPrinted = plan.output === 'text';
  if (isPrinted) await context.rows.write(lintText(checked, least, context.rowStyle));
  return {
    name: checked.name,
    selectors: Math.max(
      selectorCount,
      new Set(rendered?.selectors.map(({ anchor }) => anchor.start)).size,
    ),
    hidden:
      helm?.isRendered(resolve(path)) === true
        ? { selectors: rendered?.hiddenSelectors ?? 0, commands: [], chart: 'rendered' }
        : await hiddenSelectors(path, selectorCount, summary, builds, kustomize),
    isFullyChecked,
    failOn,
    counts: countBySeverity(checked),
    diagnostics: isPrinted ? [] : placedDiagnostics(checked, least),
    omitted: omittedCounts(checked, least),
    more: moreText(checked, least),
  };
}

const nameOf = (path: string): string => (path === STDIN ? 'stdin' : path);

function isText(text: string): boolean {
  return !text.includes('\0');
}

const NOWHERE = { start: 0, end: 0 };

const isUnchecked = ({ code }: Diagnostic): boolean => code === 'not-checked';

function binaryFile(text: string, isNamed: boolean): Diagnostic {
  const isUtf16 = /^(?:[^\0]\0){4}|^(?:\0[^\0]){4}/.test(text);
  return isUtf16 && isNamed
    ? diagnostic('syntax', 'Save this file as UTF-8: it is UTF-16 without its mark.', NOWHERE)
    : diagnostic('not-checked', 'Not checked: this is a binary file.', NOWHERE);
}

/** Analyzes a file, and indexes it if it was not read before, such as standard input. */
function analyzeAlone(
  { path, isNamed, text }: FoundFile & { text: string },
  { customResources, index, analyses }: Project,
): DocumentAnalysis {
  if (!isText(text)) return { ...EMPTY_ANALYSIS, diagnostics: [binaryFile(text, isNamed)] };
  const known = analyses.get(path);
  if (known !== undefined) return known;
  const document = { uri: path, languageId: '', text, isNamed };
  const analysis =
    openDocument(document, undefined, () => customResources)?.analyze() ?? EMPTY_ANALYSIS;
  index.set(resolve(nameOf(path)), analysis.summary);
  return analysis;
}
