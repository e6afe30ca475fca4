/** Shows a value that another program stored, as JSON or as text. */
import { utf8Strict } from '#common/cluster/bytes';
import { detectEncoding } from '#engine/kube/decode/encoding';
import type { OpenedObject } from '#protocol/model';

/** Longer JSON stays as it is stored: indenting deep nesting multiplies its size. */
const MAX_INDENTED_LENGTH = 20_000;

/** Shows a value that is no Kubernetes object as text or JSON. Undefined for a binary or encrypted value. */
export function plainDocument(name: string, value: Uint8Array): OpenedObject | undefined {
  const text = utf8Strict(value);
  if (text === undefined || text.includes('\0') || detectEncoding(value).kind === 'encrypted') {
    return undefined;
  }

  const json = indentedJson(text);
  return {
    title: `${name}.${json ? 'json' : 'txt'}`,
    text: json ?? text,
    warning: '',
    masked: false,
  };
}

function indentedJson(text: string): string | undefined {
  try {
    const parsed: unknown = JSON.parse(text);

    // Parsing may round numbers and drop repeated members.
    const canIndent = text.length <= MAX_INDENTED_LENGTH && JSON.stringify(parsed) === text;
    return canIndent ? JSON.stringify(parsed, null, 2) : text;
  } catch {
    return undefined;
  }
}
