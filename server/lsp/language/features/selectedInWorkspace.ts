/** The part of a selector's hover that is about the workspace's files. */
import { dirname, relative } from 'node:path';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { asSentence, firstOf } from '#common/text/sentences';
import type { Known } from '#selectors/checks/checkFile';
import { selectionsOf } from '#selectors/checks/cluster/withCluster';
import { coverSelectors, gapText, type CoveredSelector } from '#selectors/checks/coverage';
import { findSelectedFrom } from '#selectors/language/across/checkAcross';
import { placeOfEntry } from '#selectors/language/across/places';
import { isMissExplained } from '#selectors/language/across/rules/probablyMisspelled';
import { isKustomization } from '#selectors/language/manifest/fields/kubeObject';
import { isTarget } from '#selectors/language/manifest/summaries/summary';
import type { SelectorInfo } from '#selectors/language/model';
import { selectsText } from '#selectors/language/stored/selectorHover';
import { escapeMarkdown } from '#selectors/language/tokenMarkdown';
import type { Editor } from '../../editor/editor';
import type { AnalysisCache } from '../documents/analysisCache';
import { foldersToNameFrom, NO_PATH } from '../workspace/workspaceObjects';

export interface WorkspaceParts {
  readonly analyses: AnalysisCache;
  readonly editor?: Pick<Editor, 'folders'>;
  /** False if reading the workspace takes too long for a hover. */
  readonly isWorkspaceRead?: () => Promise<boolean>;
}

/**
 * Says which objects of the workspace a selector matches, and what "Check selectors in workspace"
 * finds wrong with it. Undefined if the workspace cannot tell, or if a diagnostic says that it misses.
 */
export async function selectedInWorkspace(
  { analyses, editor, isWorkspaceRead }: WorkspaceParts,
  document: TextDocument,
  selector: SelectorInfo,
): Promise<{ readonly text: string; readonly isMatch: boolean } | undefined> {
  const { isComplete, target, form, anchor } = selector;
  const isIndexed = isTarget(target.resource) || isKustomization(document.uri);
  if (!isComplete || !isIndexed || !(await isWorkspaceRead?.())) return undefined;

  const result = await analyses.get(document);
  const place = analyses.placeOf(document.uri);
  if (!result.answered || place === undefined) return undefined;
  if (isMissExplained(selector, result.value.diagnostics)) return undefined;

  const selected = findSelectedFrom(analyses.placesFrom(place), selector)?.entries;
  const folders = await foldersToNameFrom(place.path, editor);
  const selects = selected && selectsText(selected.map(placeOfEntry), place.path, folders);

  // An untitled document or a Git version is in no build, and a query or a command is meant for a cluster.
  const isApplied = place.path !== NO_PATH && form !== 'text' && selector.requirements.length > 0;
  if (!isApplied) return selects === undefined ? undefined : { text: selects, isMatch: true };

  const known = analyses.knownAt(place);
  const covered = coverSelectors(result.value, known, [], {}).find(
    ({ offset }) => offset === anchor.start,
  );
  const doubt = covered && doubtText(covered, known);
  if (selects !== undefined) {
    const text = doubt ? `${selects}\n\n${doubt}` : selects;
    return { text, isMatch: true };
  }

  if (covered?.state === 'matched') {
    // Without a build, the match is of a kind that we do not name, such as Istio's WorkloadEntry.
    const isInBuild = known.builds?.isInBuild(place.path) === true;
    return isInBuild ? { text: 'Matches once it is built.', isMatch: true } : undefined;
  }

  const isUnsure = covered?.state === 'notChecked';
  return { text: (isUnsure && doubt) || 'Found no match in the workspace.', isMatch: false };
}

/** Says why a selector does not count as matched, and names the builds that may break it. */
function doubtText(covered: CoveredSelector, { place, builds }: Known): string | undefined {
  if (covered.state === 'matched' || covered.state === 'formOnly') return undefined;

  const { index, path } = place;
  const written = selectionsOf(index.entriesOf(path)).find(({ start }) => start === covered.offset);
  const isBuilt = written && builds?.outcomeOf(path, written.selection.anchor);
  if (covered.state === 'notChecked' || !isBuilt) {
    return escapeMarkdown(asSentence(gapText(covered)));
  }

  const tops = index.overlays.topsOf(path).map((top) => relative(dirname(path), top));
  const which = tops.length > 1 ? 'at least one of ' : '';
  return `But it breaks when Kustomize builds ${which}${escapeMarkdown(firstOf(tops))}.`;
}
