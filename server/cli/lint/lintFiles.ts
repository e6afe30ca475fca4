/** Checks the files of a `lint` run, or else the objects of its cluster. */
import { dirname, join, relative, resolve } from 'node:path';
import { checkFile, withComments } from '#selectors/checks/checkFile';
import { isUnmarkedUtf16 } from '#common/files/decodedText';
import { coverSelectors, foundByParents, type CoveredSelector } from '#selectors/checks/coverage';
import type { ProjectFiles } from '#selectors/checks/project/projectFiles';
import { isBelow } from '#common/files/localPath';
import { thousands } from '#common/text/numbers';
import type { CheckedTemplate } from '#selectors/helm/model';
import { KustomizeContext, MAX_FOLDERS } from '#selectors/language/kustomize/kustomizeContext';
import { storedName, titleOf } from '#selectors/language/across/places';
import {
  isForcedChange,
  diagnostic,
  withoutCodes,
  type Diagnostic,
  type DiagnosticCode,
  type Severities,
} from '#selectors/language/diagnostics';
import { EMPTY_ANALYSIS, type DocumentAnalysis } from '#selectors/language/documentAnalysis';
import { codesOf } from '#selectors/language/ignoreComments';
import { openDocument } from '#selectors/language/openDocument';
import type { ClusterPlan, LintPlan } from '../args/lint';
import { warn, type Context } from '../context';
import { interruptible } from '../terminal/interruptible';
import { STDIN, UnreadableFileError } from '../files/readText';
import type { LintedCharts } from './charts';
import type { LintedCluster } from './cluster';
import { readManifest, reportedBelow, type FoundFile } from './files';
import { hiddenSelectors, partlyReadBuild } from './hiddenSelectors';
import { levelsFor, projectFilesOf, withSeverities } from './projectSetup';
import { readProject, type Project } from './readProject';
import {
  countBySeverity,
  reachesLevel,
  moreText,
  omittedCounts,
  placedDiagnostics,
  placedGaps,
  type CheckedFile,
  type LintedFile,
  type LintReport,
  type UnreadFile,
} from './report';
import { lintText } from './text';

/** Lints one file after another, so that each text is freed before the next is read. */
export async function lintFiles(plan: LintPlan, context: Context): Promise<LintReport> {
  const setups = await projectFilesOf(plan, context);

  // A wrong revision ends the run before the long work.
  const revision =
    plan.base === undefined
      ? undefined
      : await (await import('./base/revision')).findRevision(plan.base, plan.paths, context);
  const helm = plan.helm
    ? await (await import('./charts')).lintCharts(plan, context, setups)
    : undefined;
  const templates = new Map(helm?.templates);
  const project = await readProject(plan.paths, context, setups, revision !== undefined);
  const kustomize = new KustomizeContext(context.signal, context.confinement?.mayEnter);
  const texts = new Map<string, string>();
  const known = { project, setups, kustomize, templates, helm, texts };
  const { connection } = plan;
  const cluster = connection && (await readCluster({ ...plan, connection }, context, known));
  const base =
    revision &&
    (await (
      await import('./base/compareWithBase')
    ).compareWithBase(revision, plan, context, known));
  const changes = new Map(base?.findings);
  const state = { ...known, cluster, changes, matched: new Set<DiagnosticCode>() };
  const files = plan.paths.length === 0 ? await lintStored(plan, context, state) : [];
  const unread: UnreadFile[] = [];
  let excluded = 0;
  for (const found of project.files) {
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
  const folders = plan.paths.map(reportedBelow);
  const withResults = [...templates].flatMap(([path, { selectors, diagnostics, note }]) =>
    selectors.length + diagnostics.length > 0 || note ? path : [],
  );
  for (const path of new Set([...withResults, ...changes.keys()])) {
    const given = folders.find((each) => isBelow(resolve(each), path));
    if (given === undefined || setups.of(path) === 'excluded') continue;

    const found = { path: join(given, relative(given, path)), isNamed: false };
    files.push(await lintFile(found, plan, context, state));
  }

  const unused = plan.ignore.filter((code) => !state.matched.has(code));
  for (const code of unused) context.notes.line(`--ignore ${code} matches no diagnostic`);
  return {
    files,
    unread,
    excluded,
    charts: helm?.charts,
    cluster: cluster?.report,
    base: base?.report,
  };
}

interface LintState {
  readonly project: Project;
  readonly setups: ProjectFiles;
  readonly kustomize: KustomizeContext;
  /** The rendered templates that are not reported yet, by absolute path. */
  readonly templates: Map<string, CheckedTemplate>;
  readonly helm: LintedCharts | undefined;
  /** The texts that were read ahead, by their paths as given. A pipe can be read only once. */
  readonly texts: Map<string, string>;
  readonly cluster: LintedCluster | undefined;
  /** The findings of `--base` that are not reported yet, by absolute path. */
  readonly changes: Map<string, Diagnostic[]>;
  /** Codes of `--ignore` that left something out. */
  readonly matched: Set<DiagnosticCode>;
}

/** Reads the cluster to check the files against. Indexes the named files first: they say which namespaces to read. */
async function readCluster(
  plan: ClusterPlan,
  context: Context,
  {
    project,
    setups,
    kustomize,
    templates,
    texts,
  }: Omit<LintState, 'cluster' | 'changes' | 'matched'>,
): Promise<LintedCluster> {
  const { index } = project;
  const { paths } = plan;
  for (const found of project.files) {
    if (found instanceof UnreadableFileError || !found.isNamed) continue;

    // An unreadable file is reported where it is checked.
    const text = await readManifest(found.path, context).catch(() => undefined);
    if (text === undefined) continue;

    texts.set(found.path, text);
    const analyze = (): DocumentAnalysis => analyzeAlone({ ...found, text }, project);
    project.analyses.set(found.path, await interruptible(analyze, context.signal, text.length));
  }

  const onDisk = [...index.overlays.files.keys()].filter((path) => path !== resolve(nameOf(STDIN)));
  const overlays = await kustomize.overlaysNear(onDisk, index);

  // A file that a missed overlay changes would count as compared with the cluster.
  if (kustomize.isCutShort) {
    warn(
      context,
      `only the nearest ${thousands(MAX_FOLDERS)} folders were searched for kustomizations: if an overlay further away changes these files, name its folder too`,
    );
  }

  const isReported =
    paths.length > 0 ? (path: string) => setups.of(path) !== 'excluded' : undefined;
  const { lintCluster } = await import('./cluster');
  return lintCluster(plan, { index, overlays, rendered: templates, isReported }, context);
}

async function lintStored(
  plan: LintPlan,
  context: Context,
  state: LintState,
): Promise<LintedFile[]> {
  const { cluster } = state;
  const linted: LintedFile[] = [];
  if (cluster === undefined) return linted;

  for (const entry of cluster.entries) {
    const { path, object } = entry;
    const diagnostics = cluster.view
      .check(path)
      .map((each) => ({ anchor: each.span, ...each, span: NOWHERE }));
    const file = { name: titleOf(object), object: storedName(object), text: '', omitted: {} };
    const cover: Cover = (kept, severities) => cluster.view.cover(entry, kept, severities);
    const reported = await reportOn({ ...file, diagnostics, cover }, STDIN, plan, context, state);
    linted.push({ ...reported, hidden: { selectors: 0, commands: [] }, isFullyChecked: true });
  }

  return linted;
}

async function lintFile(
  { path, isNamed }: FoundFile,
  plan: LintPlan,
  context: Context,
  state: LintState,
): Promise<LintedFile> {
  const { project, kustomize, templates, helm, texts, cluster, changes } = state;
  const text = texts.get(path) ?? (await readManifest(path, context));
  if (path === STDIN && text.trim() === '') {
    warn(context, 'standard input is empty: did the command before the pipe fail?');
  }

  const rendered = templates.get(resolve(path));
  templates.delete(resolve(path));
  const analyze = (): DocumentAnalysis => analyzeAlone({ path, isNamed, text }, project);
  const alone = await interruptible(analyze, context.signal, text.length);
  const known = {
    place: { index: project.index, path: resolve(nameOf(path)) },
    kustomize: path === STDIN ? undefined : kustomize,
    builds: project.builds,
    rendered,
    cluster: cluster?.view.findingsOf(resolve(nameOf(path))),
  };
  const built = await checkFile(alone, known);
  const inParents = foundByParents(known.place.path, helm?.parents ?? []);
  const more = inParents.filter(({ code }) => !plan.ignore.includes(code));
  const cover: Cover = (kept, levels) => coverSelectors(built, known, [...kept, ...more], levels);
  const { omitted, selectorCount, summary, buildFolders } = built;
  const file = { name: nameOf(path), text: isText(text) ? text : '', omitted };
  const changed = changes.get(resolve(path)) ?? [];
  changes.delete(resolve(path));
  const diagnostics = [...withComments(file.text, resolve(path), built), ...changed];
  const unknown = project.builds.verdictsOn(known.place.path).filter(({ found }) => !found);
  let builds = buildFolders ?? partlyReadBuild(path, summary, plan.paths, project.index);
  if (unknown.length > 0) builds = [...unknown.map(({ top }) => dirname(top)), ...(builds ?? [])];
  const reported = await reportOn({ ...file, diagnostics, cover }, path, plan, context, state);
  if (reported.selectors.some(({ reason }) => reason === 'overlay')) {
    builds ??= project.index.overlays.topsOf(known.place.path).map((top) => dirname(top));
  }

  return {
    ...reported,
    hidden:
      helm?.isRendered(resolve(path)) === true
        ? { selectors: rendered?.hiddenSelectors ?? 0, commands: [], chart: 'rendered' }
        : await hiddenSelectors(path, selectorCount, summary, builds, state),
    needsBuild: unknown.length > 0,
    isFullyChecked: isText(text) && !built.diagnostics.some(isUnchecked),
  };
}

type Cover = (kept: readonly Diagnostic[], severities: Severities) => CoveredSelector[];

/** Builds a file's report by the flags and the project file of `path`. Text output is printed at once. */
async function reportOn(
  file: CheckedFile & { readonly cover: Cover },
  path: string,
  plan: LintPlan,
  context: Context,
  { setups, matched }: LintState,
): Promise<Omit<LintedFile, 'hidden' | 'isFullyChecked'>> {
  const isIgnored = (code: DiagnosticCode): boolean => plan.ignore.includes(code);
  const { severities, failOn, least } = levelsFor(path, plan, setups);
  const kept = file.diagnostics.filter((found) => !codesOf(found).some(isIgnored));
  const checked = {
    ...file,
    diagnostics: withSeverities(kept, severities),
    omitted: withoutCodes(file.omitted, isIgnored),
    severities,
  };

  // A change that Flux forces is applied, so it fails no job, whatever `failOn` is.
  const unforced = kept.filter((found) => !isForcedChange(found));
  const deciding = { ...checked, diagnostics: withSeverities(unforced, severities) };

  for (const code of file.diagnostics.flatMap(codesOf)) if (isIgnored(code)) matched.add(code);
  const isPrinted = plan.output === 'text';
  const columns = context.rows.isTTY ? (context.rows.columns ?? Infinity) : undefined;
  const selectors = file.cover(kept, severities);
  if (isPrinted) await context.rows.write(lintText(checked, least, context.rowStyle, columns));
  return {
    name: file.name,
    object: file.object,
    selectors,
    gaps: plan.verbose ? placedGaps(file, selectors) : [],
    failOn,
    failsRun: reachesLevel(deciding, failOn),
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
  // A file that the user named is meant as a manifest. In a folder, it may be anything.
  return isNamed && isUnmarkedUtf16(text)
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
