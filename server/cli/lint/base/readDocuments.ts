import { parseAllDocuments } from 'yaml';
import { decodeText } from '#common/files/decodedText';
import { readAtOnce } from '#common/files/manifestFiles';
import { MAX_TEXT_BYTES } from '../../files/readText';

/** A file's text. Empty if it cannot be read. */
export function readText(path: string): string {
  const bytes = readAtOnce(path, MAX_TEXT_BYTES);
  return bytes ? decodeText(bytes) : '';
}

/** The values of a text's YAML documents, as far as they can be parsed. The checks report what is wrong. */
export function parseDocuments(text: string): unknown[] {
  try {
    const documents = parseAllDocuments(text, {
      merge: true,
      uniqueKeys: false,
      logLevel: 'error',
    });
    return documents.map((each) => each.toJS() as unknown);
  } catch {
    return [];
  }
}
