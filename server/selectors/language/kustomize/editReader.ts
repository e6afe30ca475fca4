/** Reads the patch files of kustomizations. */
import { realpathSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { decodeText } from '#common/files/decodedText';
import { readAtOnce } from '#common/files/manifestFiles';
import { parseEdits, UNKNOWN_EDIT, type EditFile, type FieldEdit } from './patchEdits';
import { settingEdits } from './settingEdits';
import { MAX_HANDWRITTEN_LENGTH } from '../manifest/prefilter';
import { cached } from '../cached';

/** Returns the edits of a file that a kustomization names. */
export type ReadEdits = (patch: EditFile, kustomization: string) => readonly FieldEdit[];

/**
 * Returns a function that reads the edits of a patch file, and parses each file once. Like Kustomize, it
 * reads none outside the kustomization's folder.
 */
export function editReader(openTexts?: ReadonlyMap<string, string>): ReadEdits {
  const known = new WeakMap<EditFile, readonly FieldEdit[]>();
  const read: ReadEdits = ({ file, target, isSetting }, kustomization) => {
    const bytes = isInside(file, dirname(kustomization))
      ? readAtOnce(file, MAX_HANDWRITTEN_LENGTH)
      : undefined;
    const text = bytes && (openTexts?.get(file) ?? decodeText(bytes));
    if (text === undefined || text.length > MAX_HANDWRITTEN_LENGTH) {
      return [{ ...UNKNOWN_EDIT, target: { ...target, isUnsure: true } }];
    }

    return parseEdits(text, target, isSetting ? settingEdits : undefined);
  };

  return (patch, kustomization) => cached(known, patch, () => read(patch, kustomization));
}

/** Whether the file is in the folder, also after following links. */
function isInside(file: string, folder: string): boolean {
  const { native } = realpathSync;
  try {
    // Test the written path first, since Windows connects to the host of a path like `//host/share`.
    return file.startsWith(join(folder, sep)) && native(file).startsWith(join(native(folder), sep));
  } catch {
    return false;
  }
}
