/** Reads `.etcd-list.yaml`. The file is untrusted, so it can name nothing outside its folder. */
import { statSync } from 'node:fs';
import { basename, dirname, join, resolve, win32 } from 'node:path';
import { expand } from 'brace-expansion';
import { mayRead } from '#selectors/helm/find';
import type { Release } from '#selectors/helm/model';
import { namespaceProblem, releaseNameProblem } from '#selectors/helm/release';
import {
  LEVEL_NAMES,
  levelNamed,
  type Diagnostic,
  type DiagnosticLevel,
  type Severities,
} from '#selectors/language/diagnostics';
import { DIAGNOSTICS } from '#selectors/language/rules';
import { parseGlob, type Glob } from './globs';
import { YamlField } from './yamlField';

/** The first that exists in a folder is read. */
export const PROJECT_FILES = ['.etcd-list.yaml', '.etcd-list.yml'];

export const isProjectFile = (path: string): boolean => PROJECT_FILES.includes(basename(path));

/** Each alternative counts as a pattern. */
export const EXCLUDE_LIMITS = { braces: 256, alternatives: 32, patterns: 2000 } as const;

/** For a pattern with a `[` that is not closed soon: the matcher reads the rest again at each. */
export const OPEN_BRACKET_LIMITS = { length: 256, brackets: 16 } as const;

/** Such as `[a-z]` or `[[:digit:]]`. */
const SHORT_CLASS = /\[(?:[^[\]]|\[:[a-z]+:\]){1,64}\]/g;

/** For one chart, whose values are all in memory at once. */
export const MAX_VALUES_MIB = 4;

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

/** Reads the settings of an `.etcd-list.yaml`, and collects its mistakes. `path` is absolute. */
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
  const levels = [...codes].map(([code, level]) => [
    code,
    levelNamed(level.oneOf([...LEVEL_NAMES, 'off'])),
  ]);
  const charts = fields.get('charts')?.entries() ?? [];
  return {
    folder,
    severities: Object.fromEntries(levels.filter(([, level]) => level)) as Severities,
    exclude: readGlobs(fields.get('exclude')?.items() ?? []),
    failOn: levelNamed(fields.get('failOn')?.oneOf(LEVEL_NAMES)),
    charts: new Map(charts.flatMap(([key, value]) => readChart(folder, key, value))),
    problems,
  };
}

/** The mistakes in an `.etcd-list.yaml`, which no comment can silence. Undefined for other files. */
export function projectProblems(path: string, text: string): readonly Diagnostic[] | undefined {
  return isProjectFile(path) ? parseProjectFile(path, text).problems : undefined;
}

function readGlobs(items: readonly YamlField[]): Glob[] {
  const { alternatives, patterns } = EXCLUDE_LIMITS;
  const all: string[] = [];
  for (const item of items) {
    const expanded = expand(item.text(patternProblem) ?? '', { max: alternatives + 1 });
    if (expanded.length <= alternatives) all.push(...expanded);
    else item.report(`Use at most ${alternatives} alternatives in braces.`);
    if (all.length > patterns) {
      item.report(`Use at most ${patterns} patterns. Each alternative in braces counts as one.`);
      return [];
    }
  }

  return all.map(parseGlob);
}

function patternProblem(pattern: string): string | undefined {
  const { length, brackets } = OPEN_BRACKET_LIMITS;
  const open = pattern.replace(SHORT_CLASS, '').split('[').length - 1;
  if (open > brackets || (open > 0 && pattern.length > length)) {
    return `Close each "[" with "]" within 64 characters, or use at most ${brackets} of them in ${length} characters.`;
  }

  if (pattern.split('{').length - 1 > EXCLUDE_LIMITS.braces) {
    return `Use at most ${EXCLUDE_LIMITS.braces} "{" in a pattern.`;
  }

  if (pattern.startsWith('!')) return 'A pattern cannot start with "!": name only what to exclude.';
  return pathProblem(pattern);
}

function pathProblem(path: string): string | undefined {
  // The rules of Windows cover those of the other systems.
  if (win32.parse(path).root !== '' || path.split(/[\\/]/).includes('..')) {
    return 'Use a path inside the folder of this file, without ".." or a leading "/".';
  }

  return path.includes('\\') ? 'Separate folders with "/", also on Windows.' : undefined;
}

function readChart(folder: string, key: YamlField, value: YamlField): [string, ChartSetup][] {
  const fields = value.fields(['values', 'release', 'namespace']);
  const values = readValues(folder, fields.get('values'));
  const release = {
    name: fields.get('release')?.text(releaseNameProblem),
    namespace: fields.get('namespace')?.text(namespaceProblem),
  };
  const chartFile = readPath(folder, key, 'Chart.yaml');
  return chartFile === undefined ? [] : [[dirname(chartFile), { values, release }]];
}

function readValues(folder: string, field: YamlField | undefined): string[] {
  const paths = (field?.items() ?? []).flatMap((item) => readPath(folder, item) ?? []);
  const bytes = paths.reduce((sum, path) => sum + statSync(path).size, 0);
  if (bytes <= MAX_VALUES_MIB * 2 ** 20) return paths;

  field?.report(`The values files of a chart may have at most ${MAX_VALUES_MIB} MiB in all.`);
  return [];
}

/** The absolute path of the file that the field names, or of the file `inside` that folder. */
function readPath(folder: string, field: YamlField, inside = ''): string | undefined {
  const written = field.text(pathProblem);
  if (written === undefined) return undefined;

  const path = resolve(folder, written, inside);
  if (mayRead(folder, path) && statSync(path, { throwIfNoEntry: false })?.isFile()) return path;

  // One message for both, so that it does not tell which files exist elsewhere.
  field.report(
    `${join(written, inside)} is not a file, or a link leads out of the folder of this file. Paths start at that folder.`,
  );
  return undefined;
}
