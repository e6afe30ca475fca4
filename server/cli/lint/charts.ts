/** `lint --helm`: checks the charts of the given files, several at a time. */
import { availableParallelism } from 'node:os';
import { basename, isAbsolute, join, relative, resolve } from 'node:path';
import pLimit from 'p-limit';
import type { ProjectFiles } from '#selectors/checks/project/projectFiles';
import { isBelow } from '#common/files/localPath';
import { atOrigins } from '#selectors/helm/atOrigins';
import { checkRelease } from '#selectors/helm/checkRelease';
import { chartToRender, findHelm, isTemplate, rootOf } from '#selectors/helm/find';
import {
  ChartError,
  type ChartRequest,
  type CheckedTemplate,
  type Finding,
  type ValuesFile,
} from '#selectors/helm/model';
import { isError } from '#selectors/language/diagnostics';
import type { DocumentAnalysis } from '#selectors/language/documentAnalysis';
import { ManifestFile } from '#selectors/language/manifest/manifestFile';
import type { LintPlan } from '../args/lint';
import type { Context } from '../context';
import { StoppedError, usageError } from '../exit';
import { interruptible } from '../terminal/interruptible';
import { readTextFile, shownName, STDIN, UnreadableFileError } from '../files/readText';
import { findFiles, reportedBelow } from './files';
import type { LintedChart } from './report';

const MAX_PARALLEL = 8;

export interface LintedCharts {
  readonly charts: readonly LintedChart[];
  /** How each of them was rendered. */
  readonly requests: readonly ChartRequest[];
  /** By absolute path. */
  readonly templates: ReadonlyMap<string, CheckedTemplate>;
  /** The results for the Chart.yaml files. */
  readonly parents: readonly CheckedTemplate[];
  /** Whether an absolute path is among the templates of a chart that Helm has rendered. */
  readonly isRendered: (path: string) => boolean;
}

export async function lintCharts(
  plan: LintPlan,
  context: Context,
  setups: ProjectFiles,
): Promise<LintedCharts> {
  const { env } = context;
  const stop = new AbortController();
  const signal = AbortSignal.any([context.signal, stop.signal]);
  const folders = plan.paths.map((path) => resolve(path));
  const packed = plan.paths.find((path) => /\.tgz$/i.test(path));
  if (packed !== undefined) {
    throw usageError(
      `${shownName(packed)} is packed: unpack it with tar -xzf, and name the chart's folder`,
    );
  }

  const helm = helmOf(env, folders);
  const values = await Promise.all(plan.values.map((path) => readValues(path, context)));
  const analyze = (text: string): Promise<DocumentAnalysis> =>
    interruptible(() => new ManifestFile(text).analyze(), signal, text.length).catch(
      (error: unknown) => {
        // Ctrl-C during an analysis reaches no handler, and must end all runs of Helm.
        if (error instanceof StoppedError) stop.abort(error);
        throw error;
      },
    );
  const charts = await findCharts(plan.paths, folders, setups);
  const requests = new Map<string, ChartRequest>();
  const templates = new Map<string, CheckedTemplate>();
  const ofContext = await contextNamespace(plan, context);
  const request = { helm, env, set: plan.set, analyze, signal };
  const reported = folders.map(reportedBelow);

  // A finding moves to another file only if that file is reported on, or it would be lost.
  const mayMove = (from: string, to: string): boolean =>
    reported.some((each) => isBelow(each, to)) &&
    [from, to].every((path) => setups.of(path) !== 'excluded');
  const lintChart = async (chart: string, linted: LintedChart): Promise<void> => {
    const setup = setups.chart(chart);
    const shared = await Promise.all(
      (setup?.values ?? []).map((path) => readValues(path, context)),
    );
    const ofChart = {
      ...request,
      chart,
      root: rootOf(chart, folders),
      // The last values win.
      values: [...shared, ...values],
      release: {
        name: plan.release ?? setup?.release.name,
        namespace: plan.namespace ?? setup?.release.namespace ?? ofContext,
      },
    };
    requests.set(chart, ofChart);
    const checked = await checkRelease(ofChart);
    if (checked.hasWrongValues) throw usageError(checked.failure ?? '');

    charts.set(chart, { ...linted, failure: checked.failure ?? null });
    for (const [path, each] of atOrigins(checked.templates, mayMove)) templates.set(path, each);
  };

  const concurrency = Math.min(availableParallelism() + 1, MAX_PARALLEL);
  const limit = pLimit({ concurrency, rejectOnClear: true });
  const jobs = [...charts].map(([chart, linted]) => limit(lintChart, chart, linted));
  Promise.all(jobs).catch(() => limit.clearQueue());

  // After Ctrl-C, each running job must still remove its folder.
  for (const ended of await Promise.allSettled(jobs)) {
    if (ended.status === 'rejected') throw ended.reason;
  }

  // A dependency's own fault is reported once, not for each chart that uses it.
  const isNew = (found: Finding): boolean => {
    if (found.inDependency === undefined) return true;

    const { path, span } = found.inDependency;

    // An excluded dependency reports nothing itself, so its errors stay with the chart.
    if (setups.of(path) === 'excluded') return isError(found);

    const { diagnostics = [], moved = [] } = templates.get(path) ?? {};
    const own = [...diagnostics, ...moved];
    return !own.some((it) => it.code === found.code && it.span.start === span.start);
  };

  for (const [path, each] of templates) {
    templates.set(path, { ...each, diagnostics: each.diagnostics.filter(isNew) });
  }

  const isRendered = (path: string): boolean =>
    isTemplate(path) && charts.get(chartToRender(path, folders) ?? '')?.failure === null;
  const parents = [...charts.keys()].flatMap((at) => templates.get(join(at, 'Chart.yaml')) ?? []);
  const inOrder = [...charts.keys()].flatMap((chart) => requests.get(chart) ?? []);
  return { charts: [...charts.values()], requests: inOrder, templates, parents, isRendered };
}

/** The default namespace of the chosen context, if there is one. Reads the kubeconfig, and contacts no server. */
async function contextNamespace(
  { connection }: LintPlan,
  context: Context,
): Promise<string | undefined> {
  if (connection?.context === undefined) return undefined;

  const [{ withSource }, { defaultNamespace }] = [
    await import('../sources/session'),
    await import('./cluster'),
  ];
  return withSource(connection, context, (source) => defaultNamespace(source));
}

function helmOf(env: Context['env'], folders: readonly string[]): string {
  try {
    return findHelm(env, folders);
  } catch (error) {
    throw error instanceof ChartError ? usageError(error.message) : error;
  }
}

async function readValues(path: string, context: Context): Promise<ValuesFile> {
  const text = await readTextFile(path, context);
  return { name: shownName(path), text, path: path === STDIN ? undefined : resolve(path) };
}

/** By absolute path, each chart whose Chart.yaml or templates are among the files. */
async function findCharts(
  paths: readonly string[],
  folders: readonly string[],
  setups: ProjectFiles,
): Promise<Map<string, LintedChart>> {
  const charts = new Map<string, LintedChart>();
  for await (const found of findFiles(paths)) {
    if (found instanceof UnreadableFileError || found.path === STDIN) continue;

    const path = resolve(found.path);
    const isPart = basename(path) === 'Chart.yaml' || isTemplate(path);
    const chart = isPart ? chartToRender(path, folders) : undefined;
    if (chart === undefined || setups.of(path) === 'excluded') continue;

    const name = isAbsolute(found.path) ? chart : relative('', chart) || '.';
    charts.set(chart, { chart: name, failure: null });
  }

  return charts;
}
