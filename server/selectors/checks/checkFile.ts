/**
 * The one check of a file, for `lint`, MCP, and open and closed files in the editor. It starts from
 * the analysis of the file alone, and adds and removes diagnostics by what else is known.
 */
import { dirname, relative } from 'node:path';
import { isRenderedFrom } from '#selectors/helm/find';
import type { CheckedTemplate } from '#selectors/helm/model';
import { withRendered } from '#selectors/helm/withRendered';
import { awaitsBuild, type Builds } from '#selectors/language/kustomize/builds';
import { isVersionWarning, type IndexedPath } from '#selectors/language/across/checkAcross';
import { compareWithWorkspace } from '#selectors/language/across/rules/probablyMisspelled';
import {
  dependsOnKustomize,
  withoutFilledIn,
  type KustomizeContext,
} from '#selectors/language/kustomize/kustomizeContext';
import { sortByPosition, totalCount } from '#selectors/language/diagnostics';
import type { Diagnostic, LimitedDiagnostics } from '#selectors/language/diagnostics';
import type { DocumentAnalysis } from '#selectors/language/documentAnalysis';
import { inTemplate, isSame, withCluster, type ClusterFindings } from './cluster/withCluster';
import { withoutIgnored } from '#selectors/language/ignoreComments';
import { runRules } from '#selectors/language/across/runRules';

export interface Known {
  /** The index must hold the file's summary. */
  readonly place: IndexedPath;
  /** For a text that has an index of its own: the workspace, whose labels it may misspell. */
  readonly workspace?: IndexedPath | undefined;
  /** Set while the index is being filled. A diagnostic waits if an unread file may disprove it. */
  readonly readSoFar?: 'nothing' | 'folder' | undefined;
  /** Finds kustomizations on the disk. Without it, only those of the index count. */
  readonly kustomize?: KustomizeContext | undefined;
  /** The Kustomize builds of the place's index. */
  readonly builds?: Builds | undefined;
  /** What Helm made of this very text. */
  readonly rendered?: CheckedTemplate | undefined;
  /** What a cluster shows about the file's objects. */
  readonly cluster?: ClusterFindings | undefined;
  /** Called if a change of another file may change the result. */
  readonly onNeedsOthers?: () => void;
}

export async function checkFile(alone: DocumentAnalysis, known: Known): Promise<DocumentAnalysis> {
  const built = await withBuilds(await withKustomize(withWorkspace(alone, known), known), known);
  const { rendered, cluster } = known;
  let { diagnostics } = built;
  if (rendered) diagnostics = withRendered(diagnostics, rendered).concat(rendered.note ?? []);
  if (cluster) {
    diagnostics = withCluster(diagnostics, rendered ? inTemplate(cluster, rendered) : cluster);
  }

  return { ...built, diagnostics };
}

/** Drops the diagnostics that the file's ignore comments silence, and reports comments that silence nothing. */
export function withComments(
  text: string,
  path: string,
  { diagnostics, omitted }: LimitedDiagnostics,
): readonly Diagnostic[] {
  // A comment in a chart may be meant for what only its rendered form shows.
  return withoutIgnored(text, diagnostics, totalCount(omitted) === 0 && !isRenderedFrom(path));
}

/**
 * Adds what the workspace's other files show. While they are being read, adds only what no unread
 * file can disprove.
 */
function withWorkspace(alone: DocumentAnalysis, known: Known): DocumentAnalysis {
  const { place, workspace, readSoFar } = known;
  const verdicts = compareWithWorkspace(alone.selectors, workspace ? [place, workspace] : [place]);
  const met = [...verdicts].filter(([, verdict]) => verdict === 'met');
  if (verdicts.size > 0 || alone.diagnostics.some(isVersionWarning)) known.onNeedsOthers?.();
  const inWorkspace = readSoFar === undefined ? verdicts : new Map(met);
  if (readSoFar === 'nothing') return { ...alone, inWorkspace };

  const own = new Set(alone.diagnostics);
  const isProven = (found: Diagnostic): boolean => {
    if (own.has(found)) return true;
    if (awaitsBuild(found, place)) return false;

    // Only this file's folder has been read.
    return found.related?.every(({ path }) => dirname(path) === dirname(place.path)) === true;
  };

  const checked = runRules({ ...alone, inWorkspace }, place);
  if (readSoFar === undefined) return checked;
  return { ...checked, diagnostics: checked.diagnostics.filter(isProven) };
}

/** Corrects the diagnostics by the Kustomize builds that use the file, once all files are read. */
async function withBuilds(analysis: DocumentAnalysis, known: Known): Promise<DocumentAnalysis> {
  const { place, builds, readSoFar } = known;

  // A file may become a patch later.
  if (analysis.summary !== undefined) known.onNeedsOthers?.();
  if (builds === undefined || readSoFar !== undefined) return analysis;

  const diagnostics = builds.apply(analysis.diagnostics, place.path);
  for (const { top, found = [] } of builds.verdictsOn(place.path)) {
    const added = found.filter((it) => !diagnostics.some((old) => isSame(old, it)));

    // An overlay outside the checked folder may repair this build.
    const onDisk = added[0] && (await known.kustomize?.overlaysNear([top], place.index));
    if (onDisk?.usersOf(top).length) continue;

    const advice = `In the build of ${relative(dirname(place.path), top)}:`;
    diagnostics.push(...added.map((it) => ({ ...it, advice })));
  }

  return { ...analysis, diagnostics: sortByPosition(diagnostics) };
}

/**
 * Adjusts the analysis to what kustomizations fill in. Looks for them on the disk if it can, or
 * else in the index.
 */
function withKustomize(
  analysis: DocumentAnalysis,
  { place, kustomize, onNeedsOthers }: Known,
): DocumentAnalysis | Promise<DocumentAnalysis> {
  if (dependsOnKustomize(analysis, place.path)) onNeedsOthers?.();
  if (kustomize !== undefined) return kustomize.apply(analysis, place);
  return withoutFilledIn(analysis, place.index.overlays, place.path);
}
