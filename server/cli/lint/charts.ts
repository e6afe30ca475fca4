/** `lint --helm`: checks the charts of the given files, several at a time. */
import { availableParallelism } from 'node:os';
import { basename, isAbsolute, join, relative, resolve } from 'node:path';
import { checkChart } from '../../helm/checkChart';
import { findChart, findHelm, isInside, NO_HELM, rootOf } from '../../helm/find';
import type { CheckedTemplate } from '../../helm/model';
import type { DocumentAnalysis } from '../../language/documentAnalysis';
import { ManifestFile } from '../../language/manifest/manifestFile';
import type { LintPlan } from '../args/lint';
import type { Context } from '../context';
import { usageError } from '../exit';
import { interruptible } from '../interruptible';
import { readText, STDIN, UnreadableFileError } from '../readText';
import { findFiles } from './files';
import type { LintedChart } from './report';

const MAX_PARALLEL = 8;

export interface LintedCharts {
  readonly charts: readonly LintedChart[];
  /** By absolute path. */
  readonly templates: ReadonlyMap<string, CheckedTemplate>;
}

export async function lintCharts(plan: LintPlan, context: Context): Promise<LintedCharts> {
  const { env, signal } = context;
  const folders = plan.paths.map((path) => resolve(path));
  const helm = findHelm(env, folders);
  if (helm === undefined) throw usageError(NO_HELM);
  const values = await Promise.all(plan.values.map((path) => readValues(path, context)));
  const analyze = (text: string): Promise<DocumentAnalysis> =>
    interruptible(() => new ManifestFile(text).analyze(), signal, text.length);
  const names = await findCharts(plan.paths);
  const waiting = [...names.keys()];
  const failures = new Map<string, string | undefined>();
  const templates = new Map<string, CheckedTemplate>();
  const work = async (): Promise<void> => {
    for (let chart = waiting.shift(); chart !== undefined; chart = waiting.shift()) {
      const root = rootOf(chart, folders);
      const checked = await checkChart({
        helm,
        env,
        chart,
        root,
        values,
        set: plan.set,
        analyze,
        signal,
      });
      failures.set(chart, checked.failure);
      for (const [path, each] of checked.templates) templates.set(path, each);
    }
  };
  const length = Math.min(availableParallelism() + 1, MAX_PARALLEL);
  // After Ctrl-C, each must still remove its folder.
  for (const ended of await Promise.allSettled(Array.from({ length }, work)))
    if (ended.status === 'rejected') throw ended.reason;
  const charts = [...names].map(([path, chart]) => ({
    chart,
    failure: failures.get(path) ?? null,
  }));
  return { charts, templates };
}

function readValues(path: string, context: Context): Promise<string> {
  return readText(path, context).catch((error: unknown) => {
    throw error instanceof UnreadableFileError ? usageError(error.message) : error;
  });
}

/** The name to show for each chart whose Chart.yaml or templates are among the files. */
async function findCharts(paths: readonly string[]): Promise<Map<string, string>> {
  const names = new Map<string, string>();
  for await (const found of findFiles(paths)) {
    if (found instanceof UnreadableFileError || found.path === STDIN) continue;
    const path = resolve(found.path);
    const chart = findChart(path);
    if (chart === undefined) continue;
    if (basename(path) === 'Chart.yaml' || isInside(join(chart, 'templates'), path))
      names.set(chart, isAbsolute(found.path) ? chart : relative('', chart) || '.');
  }
  return names;
}
