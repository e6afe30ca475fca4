/** All YAML files of a module, looked at as `etcd-list lint` looks at them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { placedDiagnostics, type PlacedDiagnostic } from '../../server/cli/lint/report';
import { EMPTY_ANALYSIS } from '../../server/language/model';
import { openDocument } from '../../server/language/openDocument';
import { splitYamlDocuments } from '../../server/language/yaml/splitDocuments';
import { yamlFilesOf } from './moduleFiles';

export interface ModuleFigures {
  readonly files: number;
  /** Those with anything in them. */
  readonly documents: number;
  readonly selectors: number;
  /** Of the analysis alone: reading the files is not counted. */
  readonly milliseconds: number;
  /** Their `file` is the path within the module. */
  readonly reports: readonly PlacedDiagnostic[];
}

export function lintModule(folder: string): ModuleFigures {
  let [documents, selectors, milliseconds] = [0, 0, 0];
  const files = yamlFilesOf(folder);
  const reports: PlacedDiagnostic[] = [];
  for (const name of files) {
    const text = readFileSync(join(folder, name), 'utf8');
    const start = performance.now();
    const { diagnostics, selectorCount: looked } = analyse(name, text);
    milliseconds += performance.now() - start;
    selectors += looked;
    documents += documentsOf(text);
    reports.push(...placedDiagnostics({ name, text, diagnostics }, 'hint'));
  }
  return { files: files.length, documents, selectors, milliseconds, reports };
}

function analyse(name: string, text: string) {
  try {
    const file = openDocument({ uri: name, languageId: '', text });
    return file?.analyze() ?? EMPTY_ANALYSIS;
  } catch (error) {
    throw new Error(`${name} cannot be looked at`, { cause: error });
  }
}

function documentsOf(text: string): number {
  return [...splitYamlDocuments(text)].filter((chunk) =>
    /^[ \t]*[^\s#]/m.test(chunk.text.replace(/^---/, '')),
  ).length;
}
