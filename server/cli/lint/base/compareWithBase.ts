/** `lint --base`: compares the workloads of the checked files with those of a Git revision. Start here. */
import { existsSync, statSync } from 'node:fs';
import { basename, isAbsolute, join, parse, relative, resolve } from 'node:path';
import { isBelow } from '#common/files/localPath';
import { hasManifestExtension, SKIPPED_FOLDERS } from '#common/files/manifestFiles';
import { cellText } from '#common/text/escape';
import type { ProjectFiles } from '#selectors/checks/project/projectFiles';
import {
  alsoChangedIn,
  compareSides,
  type Change,
  type Comparison,
} from '#selectors/checks/revision/compareSides';
import { fileWorkloads, type Tree } from '#selectors/checks/revision/fileWorkloads';
import type { Gap, Side } from '#selectors/checks/revision/model';
import { chartToRender, isTemplate } from '#selectors/helm/find';
import type { Diagnostic } from '#selectors/language/diagnostics';
import type { KustomizeContext } from '#selectors/language/kustomize/kustomizeContext';
import type { LintPlan } from '../../args/lint';
import type { Context } from '../../context';
import { CliError } from '../../exit';
import type { LintedCharts } from '../charts';
import { reportedBelow } from '../files';
import { readProject, type Project } from '../readProject';
import type { BaseGap, BaseReport } from '../report';
import { ChangedFiles } from './changedFiles';
import { changedGitOps, gitOpsTemplates } from './changedGitOps';
import { changeFindings } from './changeFindings';
import { compareChart } from './compareChart';
import { GapInputs } from './gapInputs';
import { namedRevision, type Revision } from './revision';
import { RevisionCopy } from './revisionCopy';

/** What the run has read of today's files. */
interface Today {
  readonly project: Project;
  readonly setups: ProjectFiles;
  readonly kustomize: KustomizeContext;
  readonly helm: LintedCharts | undefined;
}

export interface ComparedBase {
  /** By absolute path. Ignore comments are applied already. */
  readonly findings: Map<string, Diagnostic[]>;
  readonly report: BaseReport;
}

export async function compareWithBase(
  revision: Revision,
  plan: LintPlan,
  context: Context,
  today: Today,
): Promise<ComparedBase> {
  const { project, setups, helm } = today;
  const checked = plan.paths.map((path) => resolve(reportedBelow(path)));
  const read = pathsOf(project);
  const isReported = (path: string): boolean =>
    (read.has(path) || checked.some((it) => isBelow(it, path))) && setups.of(path) !== 'excluded';

  const copy = new RevisionCopy(revision, context);
  try {
    const comparison = await compareAll(plan, today, copy);
    const changes = await withoutThoseInNamed(comparison.changes, plan, today, copy);

    const files = [...read].filter(isReported);
    const changed = new ChangedFiles(copy);
    const gaps = [
      ...(helm
        ? gitOpsTemplates(files.filter((it) => isTemplate(it)))
        : unrenderedCharts(files, checked)),
      ...comparison.gaps,
      ...copy.filtered.map((path): Gap => ({ path, reason: 'filtered' })),
      ...changedGitOps(
        files.filter((it) => !isTemplate(it)),
        comparison.oldFiles,
        changed,
        copy,
      ),
      ...unfollowed(checked, copy),
    ];
    return {
      findings: changeFindings(changes, copy, isReported),
      report: {
        revision: revision.name,
        commit: revision.commit,
        title: revision.title,
        compared: comparison.compared.length,
        notCompared: shownGaps(gaps, plan.paths, today, changed, copy),
      },
    };
  } finally {
    context.notes.clearStatus();
    copy.dispose();
  }
}

interface FileComparison extends Comparison {
  /** The manifests that were read in the copy. */
  readonly oldFiles: readonly string[];
}

/** Compares the files, builds and charts with the revision in `copy`. */
async function compareAll(
  plan: LintPlan,
  today: Today,
  copy: RevisionCopy,
): Promise<FileComparison> {
  const { context } = copy;
  const title = cellText(copy.revision.title);
  context.notes.status(`Comparing with ${title} …`);
  const ofFiles = await compareFiles(plan, context, today, copy);

  const all: Comparison[] = [ofFiles];
  const requests = today.helm?.requests ?? [];
  for (const request of requests) {
    context.notes.status(`Comparing ${cellText(basename(request.chart))} with ${title} …`);
    all.push(await compareChart(request, requests, copy));
  }

  return {
    compared: all.flatMap((it) => it.compared),
    changes: all.flatMap((it) => it.changes),
    gaps: all.flatMap((it) => it.gaps),
    oldFiles: ofFiles.oldFiles,
  };
}

/** Drops the changes that the user's revision has got since the merge base, as a release tag on a side branch can. */
async function withoutThoseInNamed(
  changes: readonly Change[],
  plan: LintPlan,
  today: Today,
  { revision, context }: RevisionCopy,
): Promise<readonly Change[]> {
  if (changes.length === 0 || revision.commit === revision.namedCommit) return changes;

  let copy: RevisionCopy | undefined;
  try {
    copy = new RevisionCopy(await namedRevision(revision, context), context);
    return alsoChangedIn(await compareAll(plan, today, copy), changes);
  } catch (error) {
    // A partial clone may have only the files of the merge base.
    if (error instanceof CliError) return changes;

    throw error;
  } finally {
    copy?.dispose();
  }
}

const pathsOf = ({ files }: Project): Set<string> =>
  new Set(files.map(({ path }) => resolve(path)));

/** Compares plain files and Kustomize builds. */
async function compareFiles(
  plan: LintPlan,
  context: Context,
  { project, setups, kustomize }: Today,
  copy: RevisionCopy,
): Promise<FileComparison> {
  const { nameOf } = copy;
  const treeOf = (read: Project): Tree => ({
    ...read,
    overlays: read.index.overlays,
    paths: pathsOf(read),
    nameOf,
  });

  // Today's project file decides for both sides.
  const withoutExcluded = (side: Side): Side => ({
    ...side,
    workloads: side.workloads.filter(
      ({ build, file }) => setups.of(copy.inWorkTree(build ?? file)) !== 'excluded',
    ),
  });

  const given = plan.paths.map((path) => resolve(path));
  const old = await readOldProject(given, project, context, copy);
  const overlays = await kustomize.overlaysNear(given.map(asFile), project.index);
  const comparison = compareSides(
    withoutExcluded(fileWorkloads(treeOf(old))),
    withoutExcluded(fileWorkloads({ ...treeOf(project), overlays })),
  );
  return { ...comparison, oldFiles: [...pathsOf(old)] };
}

/** False also for a link that is broken or leads to itself. */
const isFolder = (path: string): boolean => existsSync(path) && statSync(path).isDirectory();

/** The file itself, or one in the folder, for the searches that start at a file. */
const asFile = (path: string): string => (isFolder(path) ? join(path, 'kustomization.yaml') : path);

/** Reads the same paths in the revision, and what their kustomizations list. */
async function readOldProject(
  given: readonly string[],
  today: Project,
  context: Context,
  copy: RevisionCopy,
): Promise<Project> {
  // Stay on these drives: on Windows, even checking a path like `//host/share` contacts that host.
  const drives = [...given, copy.folder].map((path) => parse(path).root);
  const listedIn = ({ index: { overlays } }: Project): string[] => {
    const resources = [...overlays.files.values()].flatMap(
      (it) => it.summary.overlay?.resources ?? [],
    );
    return [...resources, ...overlays.editFiles.keys()].filter((it) =>
      drives.includes(parse(it).root),
    );
  };

  // Helm reads the templates. If only a template is given, the copy lacks its Chart.yaml.
  const isSkipped = (path: string): boolean => [path, copy.inWorkTree(path)].some(isTemplate);

  // Old project files do not count.
  const setups = { of: () => undefined, inFolder: () => undefined, isSkipped };

  // The revision usually has the same bases as today's files, which saves a second pass.
  await copy.addManifests([...given, ...listedIn(today)]);
  for (;;) {
    const paths = given.map((path) => copy.inCopy(path)).filter((path) => existsSync(path));
    const old = await readProject(paths, context, setups, true);
    if (!(await copy.addManifests(listedIn(old)))) return old;
  }
}

function unrenderedCharts(files: readonly string[], checked: readonly string[]): Gap[] {
  const parts = files.filter((path) => basename(path) === 'Chart.yaml' || isTemplate(path));
  const charts = parts.flatMap((path) => chartToRender(path, checked) ?? []);
  return charts.map((path) => ({ path, reason: 'needsHelm' }));
}

/** The submodules in the checked folders, and the links that may lead to manifests. */
function unfollowed(checked: readonly string[], copy: RevisionCopy): Gap[] {
  const { entries, unfollowed: ofToday } = copy.revision;
  const all = [...entries, ...ofToday].filter(({ type }) => type !== 'file');
  const inChecked = copy.entriesIn(checked, all);
  const around = all.filter(({ name }) =>
    checked.some((path) => copy.nameOf(path).startsWith(`${name}/`)),
  );

  return [...inChecked, ...around].flatMap(({ name, type }) => {
    const isSearched = !name.split('/').some((step) => SKIPPED_FOLDERS.has(step));

    // The path in the copy keeps the link's own name.
    const path = join(copy.folder, name);
    const mayHaveManifests = hasManifestExtension(name) || isFolder(copy.inWorkTree(path));
    return type !== 'file' && isSearched && mayHaveManifests ? { path, reason: type } : [];
  });
}

/** Names each gap once, by today's path. What is deleted or excluded needs no comparison. */
function shownGaps(
  gaps: readonly Gap[],
  given: readonly string[],
  { setups, helm }: Today,
  changed: ChangedFiles,
  copy: RevisionCopy,
): BaseGap[] {
  const inputs = new GapInputs(copy.revision.root, (chart) => {
    const request = helm?.requests.find((it) => copy.inWorkTree(it.chart) === chart);
    const values = request?.values?.flatMap(({ path }) => path ?? []);
    return values ?? setups.chart(chart)?.values ?? [];
  });

  const shown = new Map<string, BaseGap>();
  for (const { path, reason } of gaps) {
    const whole = copy.inWorkTree(path);
    if (!existsSync(whole) || setups.of(asFile(whole)) === 'excluded') continue;

    const file = given.some(isAbsolute) ? whole : relative('', whole) || '.';
    const key = `${reason} ${file}`;
    if (shown.has(key)) continue;

    // Only `path` keeps the name of a link.
    const names = [path, ...inputs.of(whole)].map(copy.nameOf);
    const mayHaveChanged = names.some((name) => changed.has(name));
    shown.set(key, { file, reason, mayHaveChanged });
  }

  return [...shown.values()];
}
