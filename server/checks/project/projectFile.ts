/** Reads `.etcd-list.yaml`. The file is untrusted, so it can name nothing outside its folder. */
import { statSync } from 'node:fs';
import { basename, dirname, join, resolve, win32 } from 'node:path';
import { mayRead } from '../../helm/find';
import type { Release } from '../../helm/model';
import { namespaceProblem, releaseNameProblem } from '../../helm/release';
import {
  SEVERITIES,
  type Diagnostic,
  type DiagnosticLevel,
  type Severities,
} from '../../language/diagnostics';
import { DIAGNOSTICS } from '../../language/rules';
import { MAX_ALTERNATIVES, parseGlob, type Glob } from './globs';
import { YamlField } from './yamlField';

export const PROJECT_FILE = '.etcd-list.yaml';

export const isProjectFile = (path: string): boolean => basename(path) === PROJECT_FILE;

export interface ChartSetup {
  /** Absolute paths. */
  readonly values: readonly string[];
  readonly release: Release;
}

/** The valid parts of the file, and a diagnostic for each of the others. */
export interface ProjectFile {
  readonly folder: string;
  readonly severities: Severities;
  readonly exclude: readonly Glob[];
  readonly failOn: DiagnosticLevel | undefined;
  /** By the absolute path of the chart's folder. */
  readonly charts: ReadonlyMap<string, ChartSetup>;
  readonly problems: readonly Diagnostic[];
}

/** `path` is absolute. */
export function parseProjectFile(path: string, text: string): ProjectFile {
  const folder = dirname(path);
  const problems: Diagnostic[] = [];
  const fields = YamlField.parse(text, problems).fields([
    'severity',
    'exclude',
    'failOn',
    'charts',
  ]);
  const codes = fields.get('severity')?.fields(Object.keys(DIAGNOSTICS), 'code') ?? [];
  const levels = [...codes].map(([code, level]) => [code, level.oneOf([...SEVERITIES, 'off'])]);
  const charts = fields.get('charts')?.entries() ?? [];
  return {
    folder,
    severities: Object.fromEntries(levels.filter(([, level]) => level)) as Severities,
    exclude: (fields.get('exclude')?.items() ?? []).flatMap((item) => readGlob(item) ?? []),
    failOn: fields.get('failOn')?.oneOf(SEVERITIES),
    charts: new Map(charts.flatMap(([key, value]) => readChart(folder, key, value))),
    problems,
  };
}

/** Undefined for other files. No comment silences these. */
export function projectProblems(path: string, text: string): readonly Diagnostic[] | undefined {
  return isProjectFile(path) ? parseProjectFile(path, text).problems : undefined;
}

function readGlob(field: YamlField): Glob | undefined {
  const pattern = field.text(patternProblem);
  if (pattern === undefined) return undefined;
  const glob = parseGlob(pattern);
  if (glob === undefined) field.report(`Use at most ${MAX_ALTERNATIVES} alternatives in braces.`);
  return glob;
}

function patternProblem(pattern: string): string | undefined {
  if (pattern.startsWith('!')) return 'A pattern cannot start with "!": name only what to exclude.';
  return pathProblem(pattern);
}

function pathProblem(path: string): string | undefined {
  // The rules of Windows cover those of the other systems.
  if (win32.parse(path).root !== '' || path.split(/[\\/]/).includes('..'))
    return `Use a path inside the folder of ${PROJECT_FILE}, without ".." or a leading "/".`;
  return path.includes('\\') ? 'Separate folders with "/", also on Windows.' : undefined;
}

function readChart(folder: string, key: YamlField, value: YamlField): [string, ChartSetup][] {
  const fields = value.fields(['values', 'release', 'namespace']);
  const files = fields.get('values')?.items() ?? [];
  const values = files.flatMap((item) => readPath(folder, item) ?? []);
  const release = {
    name: fields.get('release')?.text(releaseNameProblem),
    namespace: fields.get('namespace')?.text(namespaceProblem),
  };
  const chartFile = readPath(folder, key, 'Chart.yaml');
  return chartFile === undefined ? [] : [[dirname(chartFile), { values, release }]];
}

/** The absolute path of the file that the field names, or of the file `inside` that folder. */
function readPath(folder: string, field: YamlField, inside = ''): string | undefined {
  const written = field.text(pathProblem);
  if (written === undefined) return undefined;
  const path = resolve(folder, written, inside);
  if (mayRead(folder, path) && statSync(path, { throwIfNoEntry: false })?.isFile()) return path;
  // One message for both, so that it does not tell which files exist elsewhere.
  field.report(
    `${join(written, inside)} is not a file, or a link leads out of the folder of ${PROJECT_FILE}. Paths start at that folder.`,
  );
  return undefined;
}
