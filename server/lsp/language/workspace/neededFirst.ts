/** Which files can change what an open file's selectors find in its own folder. */
import { dirname } from 'node:path';
import type { IndexedPath } from '#selectors/language/across/checkAcross';
import { isKustomization } from '#selectors/language/manifest/fields/kubeObject';
import {
  CONTROLLER_LABEL,
  NAMESPACE_NAME_LABEL,
} from '#selectors/language/manifest/summaries/roles';

/** Tests a file. Calling `text` reads it. */
export type FileTest = (file: string, text: () => string) => boolean;

/** For each selector, the keys and values that a file must contain to match it. */
export function wordsOf({ index, path }: IndexedPath): string[][] {
  const selections = index.summaryOf(path)?.objects.flatMap((each) => each.selections) ?? [];

  // A policy for all Pods misses nothing, so no file is needed for it.
  const asking = selections.filter(
    (each) => each.purpose !== 'policy' || each.requirements.length > 0,
  );
  return asking.map(({ requirements }) =>
    requirements
      .filter(({ key, operator }) => ['=', 'in'].includes(operator) && !CONTROLLER_LABEL.test(key))
      .flatMap(({ key, values }) => (values.length === 1 ? [key, ...values] : [key]))
      // A Namespace has this label without saying so.
      .filter((word) => word !== NAMESPACE_NAME_LABEL),
  );
}

/**
 * Yields two tests that pick the files to index first, because this file's checks need them. Take
 * the second test after the files of the first are indexed: it needs the kustomizations.
 */
export function* neededFirst({ index, path }: IndexedPath): Generator<FileTest, void> {
  const wanted = wordsOf({ index, path });
  const mayMatch = (text: string): boolean =>
    mayPatchAnyFile(text) || wanted.some((words) => words.every((word) => text.includes(word)));
  yield (file, text) =>
    dirname(file) === dirname(path) || isKustomization(file) || mayMatch(text());

  // Ask once: the index may rebuild its overlays after each file that it gets.
  const { overlays } = index;
  yield (file) => overlays.usesAsPatch(file) || overlays.shared(file, path).length > 0;
}

function mayPatchAnyFile(text: string): boolean {
  return text.includes('patches:') && /^apiVersion:.*(?:fluxcd|argoproj)\.io\//m.test(text);
}
