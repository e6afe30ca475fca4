/** Parses an EncryptionConfiguration and finds the line of an error. */
import { LineCounter, parseDocument, type Document } from 'yaml';
import { isNestedTooDeeply } from '../decode/yamlDepth';
import { configProblem, type ConfigPath, type EncryptionConfiguration } from './configRules';

/** `message` never repeats the file's text, which holds keys. */
export class EncryptionConfigError extends Error {
  override readonly name = 'EncryptionConfigError';
}

/** Takes YAML and JSON. Throws `EncryptionConfigError`. */
export function parseEncryptionConfig(text: string): EncryptionConfiguration {
  if (isNestedTooDeeply(text)) throw new EncryptionConfigError('its YAML is nested too deeply');
  const lines = new LineCounter();
  // Pretty errors would quote the file.
  const document = parseDocument(text, { lineCounter: lines, prettyErrors: false });
  const [syntax] = document.errors;
  if (syntax !== undefined) {
    throw new EncryptionConfigError(`line ${lines.linePos(syntax.pos[0]).line}: not valid YAML`);
  }
  const data = dataOf(document);
  const problem = configProblem(data);
  if (problem === undefined) return data as EncryptionConfiguration;
  const { path, message } = problem;
  const line = lines.linePos(offsetOf(document, path)).line;
  throw new EncryptionConfigError(`line ${line}: ${message}`);
}

function dataOf(document: Document): unknown {
  try {
    return document.toJS();
  } catch {
    throw new EncryptionConfigError('its YAML aliases cannot be resolved');
  }
}

/** The offset of the value, or of its nearest parent if it is missing. */
function offsetOf(document: Document, path: ConfigPath): number {
  for (let length = path.length; length > 0; length--) {
    const node = document.getIn(path.slice(0, length), true) as { range?: [number] } | undefined;
    if (node?.range) return node.range[0];
  }
  return 0;
}
