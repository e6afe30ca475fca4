/** The result of one `lint` run, for all output formats. */
import { isAbsolute, relative } from 'node:path';
import {
  type Diagnostic,
  type RelatedPlace,
  type StoredName,
  type DiagnosticLevel,
  type OmittedCounts,
  sortByPosition,
  totalCount,
  omittedText,
  levelOf,
  chosenLevel,
  type Severities,
  SEVERITIES,
} from '#selectors/language/diagnostics';
import type { Uncertainty } from '#selectors/checks/cluster/appliedFiles';
import type { ReadCost } from '#selectors/checks/cluster/clusterReader';
import type { Unread } from '#selectors/checks/cluster/storedObjects';
import { countStates, type CoveredSelector } from '#selectors/checks/coverage';
import type { GapReason } from '#selectors/checks/revision/model';
import type { Coverage } from '#common/text/coverageText';
import { onDisk } from '#selectors/language/across/places';
import { shownMessage } from '#selectors/language/firstSentence';
import { sum } from '#common/collections/sum';
import { LineIndex, type LinePosition } from '#common/sourceText/lines';

/** A file with its text and diagnostics. */
export interface CheckedFile {
  /** As it was given; `stdin` for standard input. */
  readonly name: string;
  /** Set if this is an object of a cluster. It has no text. */
  readonly object?: StoredName | undefined;
  readonly text: string;
  readonly diagnostics: readonly Diagnostic[];
  /** Counts of the diagnostics over the limit. */
  readonly omitted: OmittedCounts;
  /** Those of the project file, for `omitted`. The diagnostics have theirs already. */
  readonly severities?: Severities;
}

/** The result for one file, without its text. */
export interface LintedFile {
  readonly name: string;
  readonly object?: StoredName | undefined;
  readonly selectors: readonly CoveredSelector[];
  /** With `--verbose`, all but those that match. */
  readonly gaps: readonly Gap[];
  readonly hidden: HiddenSelectors & {
    /** Set for a template. Says whether Helm has rendered its chart. */
    readonly chart?: 'rendered' | 'unrendered';
    /** The one of `commands` that renders the chart. */
    readonly helmCommand?: string | undefined;
  };
  /** Only Kustomize's output shows whether its objects have a Prometheus, a Node or a changed label. */
  readonly needsBuild?: boolean;
  /** False if it got `not-checked`, even if that is hidden or ignored. */
  readonly isFullyChecked: boolean;
  /** The lowest severity at which the file fails the run. */
  readonly failOn: DiagnosticLevel;
  readonly failsRun: boolean;
  /** Counts all diagnostics, including hidden ones. */
  readonly counts: Counts;
  /** The diagnostics to print. */
  readonly diagnostics: readonly PlacedDiagnostic[];
  /** Counts the diagnostics that are severe enough to show, but over the limit. */
  readonly omitted: Counts;
  /** A sentence about the omitted diagnostics; empty if there are none. */
  readonly more: string;
}

type Gap = Omit<CoveredSelector, 'offset'> & Pick<PlacedDiagnostic, 'file' | 'object' | 'start'>;

export function placedGaps(
  { name, object, text }: CheckedFile,
  selectors: readonly CoveredSelector[],
): Gap[] {
  const lines = new LineIndex(text);
  return selectors
    .filter(({ state }) => state !== 'matched')
    .sort((a, b) => a.offset - b.offset)
    .map(({ offset, ...rest }) => ({
      file: name,
      ...(object && { object }),
      start: lines.positionAt(object ? 0 : offset),
      ...rest,
    }));
}

/** Selectors that a template or an overlay may change, and the commands that check the result. */
export interface HiddenSelectors {
  readonly selectors: number;
  readonly commands: readonly string[];
}

/** A file that could not be read. */
export interface UnreadFile {
  readonly file: string;
  readonly reason: string;
}

export interface LintedChart {
  readonly chart: string;
  /** Why it was not checked. */
  readonly failure: string | null;
}

export interface ClusterReport {
  readonly name: string;
  /** Without files, the namespace that was checked. Empty for all. */
  readonly namespace?: string;
  /** A snapshot that may lack objects, or hold old ones. */
  readonly isDamaged?: true;
  /** The server's error for a list, which fails the run. */
  readonly error?: string;
  readonly read: ReadCost;
  readonly notChecked: readonly Omit<Unread, 'target'>[];
  /** The namespaces in which every list got 403. */
  readonly refusedNamespaces: readonly string[];
  /** Number of selectors that match nothing that was read, but may match what was not. */
  readonly undecided: number;
  readonly notCompared: readonly {
    readonly file: string;
    readonly reason: Exclude<Uncertainty, 'fragment'>;
  }[];
}

/** What `--base` has compared. */
export interface BaseReport {
  /** As the user gave it. */
  readonly revision: string;
  /** Its merge base with HEAD. */
  readonly commit: string;
  /** Names both in a sentence. */
  readonly title: string;
  /** Number of workloads. Each build of one counts. */
  readonly compared: number;
  readonly notCompared: readonly BaseGap[];
}

export interface BaseGap {
  readonly file: string;
  readonly reason: GapReason;
  /** False only if all that it is made from equals the revision. */
  readonly mayHaveChanged: boolean;
}

/** The result of one `lint` run. */
export interface LintReport {
  readonly base?: BaseReport | undefined;
  readonly cluster?: ClusterReport | undefined;
  /** Only with `--helm`. */
  readonly charts?: readonly LintedChart[] | undefined;
  readonly files: readonly LintedFile[];
  readonly unread: readonly UnreadFile[];
  /** Number of files that a project file excludes. */
  readonly excluded: number;
}

export interface PlacedDiagnostic {
  readonly file: string;
  readonly cluster?: string;
  readonly object?: StoredName;
  readonly code: Diagnostic['code'];
  readonly severity: DiagnosticLevel;
  readonly message: string;
  readonly start: LinePosition;
  readonly end: LinePosition;
  /** Titles of the fixes that an editor offers. */
  readonly fixes: readonly string[];
  /** Other objects that the message names. */
  readonly related?: readonly (Omit<RelatedPlace, 'path'> & { readonly file: string })[];
}

/** Diagnostics of at least this severity, sorted by position. */
export function placedDiagnostics(
  {
    name,
    object,
    text,
    diagnostics,
  }: Pick<CheckedFile, 'name' | 'object' | 'text' | 'diagnostics'>,
  least: DiagnosticLevel,
): PlacedDiagnostic[] {
  if (diagnostics.length === 0) return [];

  const lines = new LineIndex(text);
  return shown(diagnostics, least).map((found) => ({
    file: name,
    ...(found.cluster !== undefined && { cluster: found.cluster }),
    ...(object && { object }),
    code: found.code,
    severity: levelOf(found),
    message: shownMessage(found, text),
    start: lines.positionAt(found.span.start),
    end: lines.positionAt(found.span.end),
    fixes: found.fixes.map(({ title }) => title),
    ...(found.related && {
      related: found.related.map(onDisk).map(({ path, ...rest }) => ({
        file: rest.object || isAbsolute(name) ? path : relative('', path),
        ...rest,
      })),
    }),
  }));
}

export function shown(diagnostics: readonly Diagnostic[], least: DiagnosticLevel): Diagnostic[] {
  return sortByPosition(diagnostics.filter((found) => isShown(levelOf(found), least)));
}

function isShown(severity: DiagnosticLevel, least: DiagnosticLevel): boolean {
  return SEVERITIES.indexOf(severity) <= SEVERITIES.indexOf(least);
}

/** Counts the diagnostics that are severe enough to show, but over the limit. */
export function omittedCounts(file: CheckedFile, least: DiagnosticLevel): Counts {
  return countEach((severity) => (isShown(severity, least) ? omittedCount(file, severity) : 0));
}

/** The sentence about omitted diagnostics; empty if there are none. */
export function moreText(file: CheckedFile, least: DiagnosticLevel): string {
  const omitted = sum(Object.values(omittedCounts(file, least)));
  return omitted === 0 ? '' : omittedText(shown(file.diagnostics, least).length, omitted);
}

function omittedCount(
  { omitted, severities = {} }: Pick<CheckedFile, 'omitted' | 'severities'>,
  severity: DiagnosticLevel,
): number {
  return totalCount(omitted, (code) => chosenLevel({ code }, severities) === severity);
}

export type Counts = Readonly<Record<DiagnosticLevel, number>>;

/** Counts a file's diagnostics of one severity, including those over the limit. */
export function diagnosticCount(
  file: Omit<CheckedFile, 'name' | 'text'>,
  severity: DiagnosticLevel,
): number {
  const listed = file.diagnostics.filter((found) => levelOf(found) === severity).length;
  return listed + omittedCount(file, severity);
}

export function countBySeverity(file: CheckedFile): Counts {
  return countEach((severity) => diagnosticCount(file, severity));
}

/** Whether the file has a diagnostic of this severity, or a worse one. */
export function reachesLevel(file: CheckedFile, least: DiagnosticLevel): boolean {
  return SEVERITIES.some((level) => isShown(level, least) && diagnosticCount(file, level) > 0);
}

export function totalCounts(files: readonly LintedFile[]): Counts {
  return countEach((severity) => sum(files.map(({ counts }) => counts[severity])));
}

function countEach(count: (severity: DiagnosticLevel) => number): Counts {
  return Object.fromEntries(SEVERITIES.map((severity) => [severity, count(severity)])) as Counts;
}

export function totalHidden(files: readonly LintedFile[]): HiddenSelectors {
  const all = files.map(({ hidden }) => hidden);
  const commands = new Set(all.flatMap(({ commands }) => commands));
  return { selectors: sum(all.map(({ selectors }) => selectors)), commands: [...commands] };
}

export const selectorCount = (files: readonly LintedFile[]): number =>
  sum(files.map(({ selectors }) => selectors.length));

export const totalCoverage = (files: readonly LintedFile[]): Coverage =>
  countStates(files.flatMap(({ selectors }) => selectors));

/** The selectors of a file that were not checked because a chart's templates hide their labels. */
export function hiddenByChart({ hidden, selectors }: LintedFile): CoveredSelector[] {
  if (hidden.chart === undefined) return [];
  return selectors.filter(({ reason }) => reason === 'template' || reason === 'unrendered');
}

export const fileCount = (files: readonly LintedFile[]): number =>
  files.filter(({ object }) => object === undefined).length;
