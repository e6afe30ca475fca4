import { truncate } from '#common/text/escape';
import { asSentence } from '#common/text/sentences';
import { volumeWarning } from '#common/text/volumeWarning';
import type { OpenedObject } from '#protocol/model';

const MAX_TITLE_LENGTH = 120;
const EXTENSION = /\.(?:yaml|json|txt)$/;
/** Fits an editor beside the panel, and ends with its sentence. */
const SHORT_LINE = /\S[^.]{0,36}\.?(?= |$)/g;

export const SHOW_RECOVERY = 'Show manifests for recovery';

/** The kind in an object's YAML. Undefined for another text. */
export const findKind = (text: string): string | undefined =>
  /(?:^|\n)kind: (\w+)\n/.exec(text)?.[1];

/** An object's text for the editor, below comments with its warnings and whether values are masked or revealed. */
export function objectText(
  { text, warning, masked }: Pick<OpenedObject, 'text' | 'warning' | 'masked'>,
  revealed = false,
): string {
  const lines = [
    ...warning.split(/\r?\n/).filter((line) => line.trim() !== ''),
    ...(masked ? ['Values of this Secret are masked.'] : []),
    ...(revealed ? ['Values of this Secret are revealed.'] : []),
  ];
  if (findKind(text) === 'PersistentVolume') {
    lines.push(...(asSentence(volumeWarning(SHOW_RECOVERY)).match(SHORT_LINE) ?? []));
  }

  if (lines.length === 0) return text;
  return `${lines.map((line) => `# ${line}`).join('\n')}\n${text}`;
}

const inPath = (text: string): string =>
  truncate(text.replace(/[\p{C}\p{Z}\\:?*"<>|#%]+/gu, ' ').trim(), MAX_TITLE_LENGTH);

/** The object's name for a tab's title, made safe for a path since it comes from etcd. */
export const tabName = (title: string): string =>
  inPath(objectName(title)).replace(/^\/+/, '') || 'object';

/** A path whose last segment is what the editor's tab says: `web-1 (prod).yaml`. */
export function objectPath(title: string, source: string): string {
  const extension = EXTENSION.exec(title)?.[0] ?? '.yaml';
  return `/${tabName(title)} (${inPath(source.replaceAll('/', ' '))})${extension}`;
}

export function objectName(title: string): string {
  return title.replace(EXTENSION, '');
}
