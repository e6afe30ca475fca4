/** The documents that the language server holds. */
import type { TextDocument } from 'vscode';
import { serverLanguages } from '#protocol/names';

/**
 * The server marks closed files by these extensions. So it must also get their edits if another
 * extension gives them a language, such as `ansible`.
 */
const EXTENSIONS = ['yaml', 'yml', 'json', 'etcdlist'];

export const SERVER_DOCUMENTS = [
  ...serverLanguages.map((language) => ({ language })),
  { scheme: 'file', pattern: `**/*.{${EXTENSIONS.join()}}` },
  // A chart's helpers are plain text, unless another extension gives them a language.
  { scheme: 'file', pattern: '**/templates/**/_*.tpl' },
];

export const hasCheckedExtension = (path: string): boolean =>
  EXTENSIONS.some((extension) => path.endsWith(`.${extension}`));

/** Whether the language server answers the hovers of this document. */
export function hasServerHovers({ languageId, uri }: TextDocument): boolean {
  if (serverLanguages.includes(languageId)) return true;
  return uri.scheme === 'file' && hasCheckedExtension(uri.path);
}
