/** Values that more than one command takes. */
import { nearest } from '../../common/nearest';
import { cellText } from '../../common/text/escape';
import { usageError } from '../exit';
import { outputFormats, type OutputFormat } from './plan';

export function oneOf<T extends string>(flag: string, text: string, allowed: readonly T[]): T {
  const found = allowed.find((value) => value === text);
  if (found !== undefined) return found;
  const close = nearest(text, allowed, 1)[0];
  const hint = close === undefined ? '' : `; did you mean ${close}?`;
  throw usageError(`${flag} "${cellText(text)}" must be one of ${allowed.join(', ')}${hint}`);
}

/** Formats of kubectl that print parts of an object. */
const PARTS = /^(?:jsonpath|go-template|template|custom-columns)/;

export function outputFormatOf(text: string | undefined): OutputFormat {
  const [parts] = PARTS.exec(text ?? '') ?? [];
  if (parts === undefined) return oneOf('--output', text ?? 'table', outputFormats);
  throw usageError(`-o ${parts} is not supported: use -o json and jq`);
}

export function namespaceOf(text: string): string {
  if (text === '' || text === '.' || text === '..' || text.includes('/')) {
    throw usageError(`--namespace "${cellText(text)}" is not a valid namespace name`);
  }
  return text;
}
