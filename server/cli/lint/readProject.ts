/** Reads all files once before any is reported on, for what they say about each other. */
import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { ProjectFiles } from '#selectors/checks/project/projectFiles';
import { Builds } from '#selectors/language/kustomize/builds';
import { ObjectIndex } from '#selectors/language/across/objectIndex';
import { mayHaveSummary } from '#selectors/language/manifest/summaries/summarizeFile';
import { mergeDefinitions } from '#selectors/language/knownResources';
import { customDefinitions } from '#selectors/language/manifest/fields/customDefinitions';
import { openDocument } from '#selectors/language/openDocument';
import type { KnownCustomResource } from '#selectors/language/query/options';
import { note, type Context } from '../context';
import { interruptible } from '../terminal/interruptible';
import { STDIN, UnreadableFileError } from '../files/readText';
import { readManifest, type FoundFile } from './files';
import { findFilesAndBases } from './localBases';
import { EMPTY_ANALYSIS, type DocumentAnalysis } from '#selectors/language/documentAnalysis';

export interface Project {
  readonly files: readonly (FoundFile | UnreadableFileError)[];
  /** The custom resources that the files define. */
  readonly customResources: readonly KnownCustomResource[];
  readonly index: ObjectIndex;
  readonly builds: Builds;
  /** By path, the analyses that need no definitions from other files. */
  readonly analyses: Map<string, DocumentAnalysis>;
}

/** A file with more is parsed again, which limits the memory of a run. */
const MAX_KEPT_DIAGNOSTICS = 10;

/** With `indexesAll`, even a single named file is indexed at once. */
export async function readProject(
  paths: readonly string[],
  context: Context,
  setups: Pick<ProjectFiles, 'of' | 'inFolder' | 'isSkipped'>,
  indexesAll = false,
): Promise<Project> {
  const files: (FoundFile | UnreadableFileError)[] = [];
  const definitions: KnownCustomResource[][] = [];
  const index = new ObjectIndex();
  const analyses = new Map<string, DocumentAnalysis>();
  const onLink = (listed: string, by: string): void => {
    if (setups.of(resolve(by)) !== 'excluded') {
      note(context, `${by} is checked without ${listed}: symbolic links are not followed`);
    }
  };

  for await (const file of findFilesAndBases(paths, index, onLink, context.confinement?.mayEnter)) {
    context.signal.throwIfAborted();
    if (setups.isSkipped(resolve(file.path))) continue;

    // The search yields an error only for a folder, which a pattern such as `data/` may exclude.
    if (file instanceof UnreadableFileError && setups.inFolder(resolve(file.path)) === 'excluded') {
      continue;
    }

    files.push(file);

    // A wrong project file ends the run before any output. Excluded files still count for others.
    setups.of(resolve(file.path));
    if (file instanceof UnreadableFileError || file.path === STDIN) continue;

    const text = await readRegularFile(file, context);

    // A single file needs no other, and its summary is indexed when it is checked.
    const isAlone = file.isNamed && paths.length === 1 && !indexesAll;
    const isIndexed = !isAlone && mayHaveSummary(file.path, text);
    const [defined, analysis] = await interruptible(
      () => [customDefinitions(text), isIndexed ? analyze(file, text) : undefined] as const,
      context.signal,
      text.length,
    );
    definitions.push(defined);
    if (analysis === undefined) continue;

    // The copy does not keep the file's text in memory.
    const kept = structuredClone(analysis.alone);
    index.set(resolve(file.path), kept.summary);
    const isKept = analysis.isFinal && kept.diagnostics.length <= MAX_KEPT_DIAGNOSTICS;
    if (isKept && !index.isLeftOut(resolve(file.path))) analyses.set(file.path, kept);
  }

  const customResources = mergeDefinitions(definitions.flat());
  return { files, customResources, index, builds: new Builds(index), analyses };
}

/** Analyzes a file by itself. The result is final unless it asked for the definitions of custom resources. */
function analyze(
  { path, isNamed }: FoundFile,
  text: string,
): { readonly alone: DocumentAnalysis; readonly isFinal: boolean } {
  let isFinal = true;
  const document = openDocument({ uri: path, languageId: '', text, isNamed }, undefined, () => {
    isFinal = false;
    return [];
  });
  const alone = document?.analyze() ?? EMPTY_ANALYSIS;
  return { alone, isFinal };
}

/**
 * Reads a file's text. Empty for a pipe, which can be read only once, and for an unreadable file,
 * which is reported where it is checked.
 */
async function readRegularFile({ path, isNamed }: FoundFile, context: Context): Promise<string> {
  try {
    // Only a named path can be a pipe: the search of a folder finds regular files.
    return !isNamed || (await stat(path)).isFile() ? await readManifest(path, context) : '';
  } catch (error) {
    context.signal.throwIfAborted();
    const isSystemError = error instanceof Error && 'code' in error;
    if (error instanceof UnreadableFileError || isSystemError) return '';

    throw error;
  }
}
