/** Compares each chart with its version in the revision. Both are rendered with today's flags and project file. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, posix, relative } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { decodeText } from '#common/files/decodedText';
import { isBelow, withParents } from '#common/files/localPath';
import { hasManifestExtension, readAtOnce } from '#common/files/manifestFiles';
import { chartWorkloads } from '#selectors/checks/revision/chartWorkloads';
import { compareSides, type Comparison } from '#selectors/checks/revision/compareSides';
import type { GapReason } from '#selectors/checks/revision/model';
import { mayRead } from '#selectors/helm/find';
import { CHART_LIMITS, type ChartRequest, type ValuesFile } from '#selectors/helm/model';
import { ChartFiles } from '#selectors/helm/readChart';
import { parseValues, valueAt } from '#selectors/helm/switches';
import { isPartial, TEMPLATE } from '#selectors/helm/template';
import { gitIgnored } from '../gitIgnored';
import type { RevisionCopy } from './revisionCopy';

interface ReadChart {
  readonly request: ChartRequest;
  readonly files: ChartFiles;
}

const NOTHING: Comparison = { compared: [], changes: [], gaps: [] };

/** The revision's manifests must be in the copy already. */
export async function compareChart(
  request: ChartRequest,
  all: readonly ChartRequest[],
  copy: RevisionCopy,
): Promise<Comparison> {
  const notCompared = (reason: GapReason): Comparison => ({
    ...NOTHING,
    gaps: [{ path: request.chart, reason }],
  });

  const today = await readChart(request);
  if (today === undefined) return notCompared('render');
  if (today.files.isLibrary) return NOTHING;

  const folder = await findOldChart(request.chart, all, copy);
  if (folder === undefined) return NOTHING;

  const unfollowed = findUnfollowed(folder, copy);
  if (unfollowed !== undefined) return notCompared(unfollowed);
  if (today.files.skippedLinks.some(mayBeRendered)) return notCompared('link');

  const old = await readOldChart(folder, today, copy);
  if (old === undefined) return notCompared('render');
  if (await lacksIgnoredInput(old, today, copy)) return notCompared('ignored');

  // A dependency brings helpers and values, so its absence from one side could look like a change.
  if (!isDeepStrictEqual(old.files.missing, today.files.missing)) return notCompared('dependency');

  const after = await chartWorkloads(today.request, today.files);
  const before = isSameInput(old, today) ? after : await chartWorkloads(old.request, old.files);

  // A workload that was off in the revision is new.
  const oldGaps = before.gaps.filter(({ reason }) => reason !== 'turnedOff');
  const comparison = compareSides({ ...before, gaps: oldGaps }, after);

  // The chart may have moved, and gaps are named by today's paths.
  const gaps = comparison.gaps.map((gap) =>
    isBelow(folder, gap.path)
      ? { ...gap, path: join(request.chart, relative(folder, gap.path)) }
      : gap,
  );
  if (today.files.missing.length > 0) gaps.push({ path: request.chart, reason: 'dependency' });
  return { ...comparison, gaps };
}

/** Undefined if the chart cannot be read. */
async function readChart(request: ChartRequest): Promise<ReadChart | undefined> {
  const files = new ChartFiles(request);
  try {
    await files.read();
    return { request, files };
  } catch {
    request.signal.throwIfAborted();
    return undefined;
  }
}

function isSameInput(a: ReadChart, b: ReadChart): boolean {
  const inputOf = ({ request, files }: ReadChart): unknown[] => [
    files.files,
    request.values?.map(({ text }) => text),
  ];
  return isDeepStrictEqual(inputOf(a), inputOf(b));
}

/** The chart's folder in the copy: the same one, or else that of the only chart of its name that has gone. */
async function findOldChart(
  chart: string,
  all: readonly ChartRequest[],
  copy: RevisionCopy,
): Promise<string | undefined> {
  const isNew = (folder: string): boolean => !copy.has(join(folder, 'Chart.yaml'));
  await copy.addAll([join(chart, 'Chart.yaml')]);
  if (!isNew(chart)) return copy.inCopy(chart);

  const nameIn = (folder: string): unknown => valueAt(readYaml(folder, 'Chart.yaml'), 'name');
  const hasSameName = (folder: string): boolean => nameIn(folder) === nameIn(chart);
  const arrived = all
    .map((it) => it.chart)
    .filter(isNew)
    .filter(hasSameName);
  const gone = copy.revision.entries
    .filter(({ name }) => posix.basename(name) === 'Chart.yaml')
    .map(({ name }) => join(copy.folder, name))
    .filter((path) => copy.has(path) && !existsSync(copy.inWorkTree(path)))
    .map(dirname)
    .filter(hasSameName);
  return gone.length === 1 && arrived.length === 1 ? gone[0] : undefined;
}

/** The type of an entry that Helm would render from, and that the copy cannot have. */
function findUnfollowed(chart: string, copy: RevisionCopy): GapReason | undefined {
  const top = copy.nameOf(chart);
  for (const { name, type } of copy.entriesIn([chart])) {
    const inChart = posix.relative(`/${top}`, `/${name}`);
    if (type !== 'file' && mayBeRendered(inChart)) return type;
  }

  return undefined;
}

/** Whether a chart's file or folder may hold templates, subcharts or values. */
const mayBeRendered = (name: string): boolean =>
  TEMPLATE.test(`${name}/`) || /^charts(?:\/[^/]+)?$/.test(name) || hasManifestExtension(name);

/** Whether Git ignores the chart's values or helpers, as it does if a build generates them. */
async function lacksIgnoredInput(
  old: ReadChart,
  today: ReadChart,
  copy: RevisionCopy,
): Promise<boolean> {
  const { chart } = today.request;
  const isInput = (name: string): boolean =>
    name === 'values.yaml' || (TEMPLATE.test(name) && isPartial(name));
  const added = [...today.files.own].filter((name) => isInput(name) && !old.files.files.has(name));
  if (added.length === 0) return false;

  const ignored = await gitIgnored([chart], copy.context);
  return added.flatMap((name) => withParents(join(chart, name))).some((it) => ignored.has(it));
}

async function readOldChart(
  chart: string,
  today: ReadChart,
  copy: RevisionCopy,
): Promise<ReadChart | undefined> {
  const { values = [], root } = today.request;
  await copy.addAll([chart, ...values.flatMap(({ path }) => path ?? [])]);
  borrowDependencies(chart, today.request, copy);

  const request = {
    ...today.request,
    chart,
    // Today's chart may have a package of a `file://` dependency from outside the checked folders.
    root: today.files.missing.length === 0 ? copy.folder : copy.inCopy(root),
    values: values.map((file) => oldValues(file, copy)),
  };
  for (;;) {
    const old = await readChart(request);
    const nearby = (old?.files.nearby ?? []).filter((folder) => isChart(folder, copy));
    if (!(await copy.addAll(nearby))) return old;
  }
}

function isChart(folder: string, copy: RevisionCopy): boolean {
  const metadata = copy.nameOf(join(folder, 'Chart.yaml'));
  return copy.revision.entries.some(({ name }) => name === metadata);
}

/** A values file that the revision lacks, such as one outside Git, serves both sides. */
function oldValues(file: ValuesFile, copy: RevisionCopy): ValuesFile {
  if (file.path === undefined || !copy.has(file.path)) return file;

  const path = copy.inCopy(file.path);
  return { ...file, path, text: decodeText(readFileSync(path)) };
}

const PACKAGE = /^(?<name>.+?)-(?<version>v?\d+\.\d+\.\d+.*)\.tgz$/;

/** Downloaded dependencies are in no revision, so this copies today's packages that the old chart asks for too. */
function borrowDependencies(chart: string, today: ChartRequest, copy: RevisionCopy): void {
  const tracked = packagesIn(chart, copy.folder).map(({ name }) => name);
  for (const { path, name, version } of packagesIn(today.chart, today.root)) {
    const asked = findDependency(chart, 'yaml', name);

    // The package of a local folder has today's text, whatever its version.
    const isLocal = String(valueAt(asked, 'repository')).startsWith('file://');
    if (asked === undefined || isLocal || tracked.includes(name)) continue;

    const range = valueAt(asked, 'version');
    const locked = valueAt(findDependency(chart, 'lock', name), 'version');
    const isSameRange = range === valueAt(findDependency(today.chart, 'yaml', name), 'version');
    const fits = locked === undefined ? isSameRange || range === version : locked === version;
    const content = fits ? readAtOnce(path, CHART_LIMITS.bytes) : undefined;
    if (content) copy.write(`${copy.nameOf(chart)}/charts/${basename(path)}`, content);
  }
}

function packagesIn(
  chart: string,
  root: string,
): { path: string; name: string; version: string }[] {
  const folder = join(chart, 'charts');
  if (!mayRead(root, folder) || !statSync(folder).isDirectory()) return [];

  return readdirSync(folder).flatMap((file) => {
    const { name, version } = PACKAGE.exec(file)?.groups ?? {};
    const path = join(folder, file);
    return name && version && mayRead(root, path) ? { path, name, version } : [];
  });
}

/** A chart's entry for a dependency, in its list or in its lock file. */
function findDependency(chart: string, ending: 'yaml' | 'lock', name: string): unknown {
  return [`Chart.${ending}`, `requirements.${ending}`]
    .flatMap((file) => valueAt(readYaml(chart, file), 'dependencies'))
    .find((each) => valueAt(each, 'name') === name);
}

function readYaml(folder: string, file: string): unknown {
  const bytes = readAtOnce(join(folder, file), CHART_LIMITS.bytes);
  return bytes && parseValues(decodeText(bytes));
}
