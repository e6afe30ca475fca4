/**
 * Checks the Helm charts that have an open file, or that the user has asked for, after a pause in
 * typing and with unsaved edits.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isBelow, localPath, withParents } from '#common/files/localPath';
import { atOrigins } from '#selectors/helm/atOrigins';
import { chartToRender, findHelm, isTemplate, mayRead, rootOf } from '#selectors/helm/find';
import {
  type CheckedChart,
  type CheckedTemplate,
  failedChart,
  type RenderSummaries,
} from '#selectors/helm/model';
import type { IndexedPath } from '#selectors/language/across/checkAcross';
import { ObjectIndex } from '#selectors/language/across/objectIndex';
import { forAnyRelease } from '#selectors/language/across/places';
import { cached } from '#selectors/language/cached';
import type { DocumentAnalysis } from '#selectors/language/documentAnalysis';
import type { Settings } from '#protocol/settings';
import type { DocumentWorker, HeldDocument, After } from '../worker/documentWorker';
import { FormerLabels } from '../workspace/formerLabels';
import type { ProjectSettings } from '../workspace/projectSettings';
import { decodeText } from '#common/files/decodedText';

const CHART_DELAY_MS = 500;

export interface ChartParts {
  readonly worker: DocumentWorker;
  readonly settings: () => Pick<
    Settings,
    'helm.enabled' | 'helm.valuesFiles' | 'diagnostics.closedFiles'
  >;
  readonly projects: ProjectSettings;
  readonly whyNoHelm: () => string | undefined;
  readonly after: After;
  readonly folders: () => Promise<string[]>;
  /** Receives the open documents that a new result concerns, and all files of it and of the last. */
  readonly checked: (uris: readonly string[], paths: ReadonlySet<string>) => void;
}

interface OpenChart {
  /** Cancels the check that is scheduled or running. */
  cancel?: () => void;
  result?: CheckedChart | undefined;
  /** From the project file, at the last check. */
  values?: readonly string[] | undefined;
  /** Stays up to date without an open file. */
  isKept?: true;
  /** From the last render that worked: a selector that is half typed may break the next. */
  labels?: ObjectIndex | undefined;
}

export class OpenCharts {
  /** All open files, by path. */
  private readonly files = new Map<string, { document: HeldDocument; chart: string | undefined }>();
  private readonly charts = new Map<string, OpenChart>();
  /** By way to render, and then by chart: the labels and selectors that it gave at first. */
  private readonly firstRendered = new Map<string, Map<string, FormerLabels>>();
  /** One chart at a time. */
  private queue = Promise.resolve();
  /** By path, the templates of the charts whose release is known. Replaced after each render. */
  applied: ReadonlyMap<string, CheckedTemplate> = new Map();

  constructor(private readonly parts: ChartParts) {}

  /** Call it when a document is opened or changed. */
  changed(document: HeldDocument): void {
    const path = localPath(document.uri);
    if (path === undefined) return;

    const { chart } = this.files.get(path) ?? { chart: chartToRender(path) };
    this.files.set(path, { document, chart });
    if (chart !== undefined && !this.charts.has(chart)) this.charts.set(chart, {});
    this.refresh([path]);
  }

  closed(uri: string): void {
    const path = localPath(uri) ?? '';
    const chart = this.files.get(path)?.chart ?? '';
    this.files.delete(path);
    const open = this.charts.get(chart);
    if (open !== undefined && !open.isKept && this.urisOf(chart).length === 0) {
      open.cancel?.();
      this.charts.delete(chart);
      this.setResult(chart, open, undefined);
    }

    // Its unsaved edits are gone.
    this.refresh([path]);
  }

  /** Checks the charts that use these files again, or all charts. */
  refresh(paths?: readonly string[]): void {
    // Windows and macOS ignore letter case.
    const changed = new Set(paths?.map((path) => path.toLowerCase()));
    const touched = new Set([...changed].flatMap(withParents));
    for (const [chart, open] of this.charts) {
      const read = [chart, ...this.valuesFiles(chart, open), ...(open.result?.nearby ?? [])];

      // Of a deleted folder, the editor reports no files.
      const isInChanged = withParents(chart.toLowerCase()).some((each) => changed.has(each));
      if (paths && !isInChanged && !read.some((each) => touched.has(each.toLowerCase()))) continue;

      open.cancel?.();
      const stop = new AbortController();
      const stopTimer = this.parts.after(
        CHART_DELAY_MS,
        () => void this.enqueue(chart, open, stop.signal),
      );
      open.cancel = () => {
        stopTimer();
        stop.abort();
      };
    }
  }

  /** Checks a chart now, and after each later change. Undefined if the settings turn Helm off. */
  async keep(chart: string, signal: AbortSignal): Promise<CheckedChart | undefined> {
    const open = this.kept(chart);
    await this.enqueue(chart, open, signal);
    return open.result;
  }

  /** Call it for each Chart.yaml that is read. Once charts are kept, so is one that is renamed or added. */
  found(chartFile: string): void {
    const keepsCharts = [...this.charts.values()].some(({ isKept }) => isKept);
    const chart = keepsCharts ? chartToRender(chartFile) : undefined;
    if (chart === undefined) return;

    this.kept(chart);
    this.refresh([chartFile]);
  }

  private kept(chart: string): OpenChart {
    const open = cached(this.charts, chart, (): OpenChart => ({}));
    open.isKept = true;
    return open;
  }

  /** The latest result for a file. Several charts may use it, so one with findings comes first. */
  renderedAt(path: string): CheckedTemplate | undefined {
    const all = [...this.charts.values()].flatMap(
      ({ result }) => result?.templates.get(path) ?? [],
    );
    return all.find(({ diagnostics }) => diagnostics.length > 0) ?? all[0];
  }

  /** Undefined unless this very text was rendered. */
  templateOf(document: HeldDocument): CheckedTemplate | undefined {
    const template = this.renderedAt(localPath(document.uri) ?? '');
    return template?.text === document.getText() ? template : undefined;
  }

  /** The latest result for the chart that a file belongs to. */
  chartWith(path: string): CheckedChart | undefined {
    return this.charts.get(this.files.get(path)?.chart ?? '')?.result;
  }

  /** Why the chart of a template was not checked. */
  failureOf(document: HeldDocument): string | undefined {
    return this.find(document).open?.result?.failure;
  }

  /** The rendered objects of a template's chart. */
  placeOf(document: HeldDocument): IndexedPath | undefined {
    const { path, open } = this.find(document);
    return open?.labels && { index: open.labels, path };
  }

  private find({ uri }: HeldDocument): { path: string; open: OpenChart | undefined } {
    const path = localPath(uri) ?? '';
    const chart = this.files.get(path)?.chart;
    return { path, open: chart && isTemplate(path) ? this.charts.get(chart) : undefined };
  }

  private urisOf(chart: string, otherPaths?: ReadonlySet<string>): string[] {
    return [...this.files].flatMap(([path, each]) =>
      each.chart === chart || otherPaths?.has(path) ? each.document.uri : [],
    );
  }

  /** The last one wins. */
  private valuesFiles(chart: string, { values = [] }: OpenChart): string[] {
    const own = this.parts.settings()['helm.valuesFiles'].map((name) => resolve(chart, name));
    return [...values, ...own];
  }

  private enqueue(chart: string, open: OpenChart, stop: AbortSignal): Promise<void> {
    const signal = AbortSignal.any([stop, this.parts.worker.disposed]);
    return (this.queue = this.queue.then(() => this.update(chart, open, signal)));
  }

  private async update(chart: string, open: OpenChart, signal: AbortSignal): Promise<void> {
    const isOn = this.parts.settings()['helm.enabled'] && !signal.aborted;
    const result = isOn ? await this.check(chart, open, signal).catch(failedChart) : undefined;
    if (!signal.aborted) this.setResult(chart, open, result);
  }

  private setResult(chart: string, open: OpenChart, result: CheckedChart | undefined): void {
    const paths = new Set(
      [open.result, result].flatMap((each) => [...(each?.templates.keys() ?? [])]),
    );
    open.result = result;
    if (result?.failure === undefined) open.labels = result && indexOfLabels(chart, result);
    const all = [...this.charts.values()].flatMap((each) => [...(each.result?.templates ?? [])]);
    this.applied = new Map(all.filter(([, { applied }]) => applied));
    this.parts.checked(this.urisOf(chart, paths), paths);
  }

  private async check(chart: string, open: OpenChart, signal: AbortSignal): Promise<CheckedChart> {
    const refusal = this.parts.whyNoHelm();
    if (refusal !== undefined) return failedChart(refusal);

    const folders = await this.parts.folders();
    if (!folders.some((folder) => isBelow(folder, chart))) {
      return failedChart(`${join(chart, 'Chart.yaml')} is outside the folders of this workspace`);
    }

    const setups = await this.parts.projects.files();
    if (setups.inFolder(chart) === 'excluded') return { templates: new Map() };

    const setup = setups.chart(chart);
    open.values = setup?.values;
    const helm = findHelm(process.env, folders);
    const root = rootOf(chart, folders);
    const unsaved = new Map(
      [...this.files].map(([path, { document }]) => [path, document.getText()]),
    );

    // The setting is for all charts, and not each has each file.
    const values = this.valuesFiles(chart, open)
      .filter((path) => mayRead(root, path))
      .map((name) => ({
        name,
        path: name,
        text: unsaved.get(name) ?? decodeText(readFileSync(name)),
      }));
    const { checkRelease } = await import('#selectors/helm/checkRelease');
    const analyze = (text: string): Promise<DocumentAnalysis> => this.analyze(text);
    const { env } = process;
    const release = setup?.release;
    const request = { helm, env, chart, root, unsaved, values, release, analyze, signal };
    const withFormerLabels = this.withFormerLabels.bind(this, chart);
    const checked = await checkRelease({ ...request, withFormerLabels });
    const mayMove = (from: string, to: string): boolean =>
      (this.files.has(to) || this.parts.settings()['diagnostics.closedFiles']) &&
      [from, to].every((path) => setups.of(path) !== 'excluded');
    return { ...checked, templates: atOrigins(checked.templates, mayMove) };
  }

  /** Adds the labels that the objects had in the first render with this key. */
  private withFormerLabels(
    chart: string,
    key: string,
    summaries: RenderSummaries,
  ): RenderSummaries {
    const byChart = cached(this.firstRendered, key, () => new Map<string, FormerLabels>());
    const known = byChart.get(chart) ?? beforeRename(byChart, summaries);
    const former = known ?? new FormerLabels('chart');
    byChart.set(chart, former);

    for (const [path, summary] of summaries) {
      if (summary && !known) former.rememberStart(path, summary);
      if (summary) former.remember(path, summary);
    }

    return new Map([...summaries].map(([path, each]) => [path, each && former.addTo(path, each)]));
  }

  /** The worker limits the time and memory that a chart's output may take. */
  private async analyze(text: string): Promise<DocumentAnalysis> {
    const analysis = await this.parts.worker.requestOnce('analyze', 'rendered:', text);
    if (analysis === undefined) throw new Error('its output is too large or nested too deeply');
    return analysis;
  }
}

/** What is remembered of a chart that is gone, and whose templates printed these objects. */
function beforeRename(
  byChart: ReadonlyMap<string, FormerLabels>,
  summaries: RenderSummaries,
): FormerLabels | undefined {
  const gone = [...byChart].filter(([chart]) => !existsSync(join(chart, 'Chart.yaml')));
  return gone
    .map(([, former]) => former)
    .find((former) => [...summaries].some(([path, each]) => each && former.formerPath(path, each)));
}

/** Indexes a chart's rendered labels for completion, in a form that is right for every release. */
function indexOfLabels(chart: string, { templates }: CheckedChart): ObjectIndex {
  const index = new ObjectIndex(undefined, () => chart);
  for (const [path, { summary }] of templates) {
    const objects = summary?.objects.map((each) => ({
      ...each,
      ...(each.keysOfLines && { selectorKeys: each.keysOfLines }),
      labels: new Map([...each.labels].map(([key, value]) => [key, forAnyRelease(value, each)])),
    }));
    index.set(path, objects && { objects, editedKeys: [] });
  }

  return index;
}
