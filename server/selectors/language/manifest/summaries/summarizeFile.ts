/** Joins the objects of a file's documents, and reads what the file changes in other files. */
import { foldOwned } from './foldOwned';
import { isKustomization } from '../fields/kubeObject';
import { parseKustomization, unreadKustomization } from '../../kustomize/kustomization';
import { MAX_HANDWRITTEN_LENGTH } from '../prefilter';
import { LineIndex } from '#common/sourceText/lines';
import type { Span } from '#common/sourceText/span';
import { DELETION, type DocumentObject, type FileSummary } from './summary';

export interface SummarizedDocument {
  readonly offset: number;
  readonly objects: readonly DocumentObject[];
}

/** Collects what the index keeps of a file: its objects, and what it patches. Undefined if there is nothing. */
export function summarizeFile(
  text: string,
  { fileName = '', folder = '' }: { readonly fileName?: string; readonly folder?: string },
  documents: readonly SummarizedDocument[],
): FileSummary | undefined {
  if (!mayHaveSummary(fileName, text)) return undefined;

  let lines: LineIndex | undefined;
  const written = documents.flatMap(({ offset, objects }) =>
    objects.map((object) => {
      const at = ({ start }: Span) => (lines ??= new LineIndex(text)).positionAt(offset + start);
      const selections = object.selections.map((it) => ({ ...it, position: at(it.anchor) }));
      return { ...object, selections, offset, position: at(object.span) };
    }),
  );
  const objects = foldOwned(written);
  if (isKustomization(fileName)) return { objects, ...summarizeKustomization(text, folder) };

  const editsAnyFile = GITOPS_OBJECT.test(text) && /^[ \t]+patches:/m.test(text);
  const isPatch = editsAnyFile || JSON_PATCH.test(text) || DELETES.test(text);
  const editedKeys = isPatch && text.length <= MAX_HANDWRITTEN_LENGTH ? findEditedKeys(text) : [];
  if (objects.length + editedKeys.length === 0 && !editsAnyFile) return undefined;
  return { objects, editedKeys, ...(editsAnyFile && { editsAnyFile }) };
}

function summarizeKustomization(text: string, folder: string): Omit<FileSummary, 'objects'> {
  if (text.length > MAX_HANDWRITTEN_LENGTH) {
    return { editedKeys: ['*'], overlay: unreadKustomization(text, folder) };
  }

  return {
    editedKeys: /^transformers:/im.test(text) ? ['*'] : findEditedKeys(text),
    overlay: parseKustomization(text, folder),
  };
}

/** Whether the file may have something for the index. Decides without parsing. */
export function mayHaveSummary(path: string, text: string): boolean {
  return isKustomization(path) || HAS_KIND.test(text) || JSON_PATCH.test(text);
}

const HAS_KIND = /\bkind["']?[ \t]*:/;

const JSON_PATCH = /\bpath["']?:[ \t]*["']?\/(?:spec|metadata)\b/;

const DELETES = /\$patch["']?:[ \t]*["']?delete/;

const GITOPS_OBJECT = /^apiVersion:[ \t]*["']?(?:kustomize\.toolkit\.fluxcd\.io|argoproj\.io)\//m;

/** A label key in a path: `/spec/selector/app` (JSON patch), `metadata.labels.[a.io/b]`. */
const KEY_IN_PATH = /[/.](?:labels|(?:selector[/.])?matchLabels|selector)[/.]\[?([\w./~-]{1,317})/g;

/** A whole map: at the end of a path, or in an inline patch. */
const WHOLE_MAP =
  /[/.](?:labels|matchLabels|selector)["']?[,\s]|^[ \t]{4,}(?:labels|selector):|(?:pod|namespace)Selector["':,\s]/m;

/**
 * The label keys that a patch may change. Errs towards more keys: where a whole map is patched,
 * every key of the text counts.
 */
function findEditedKeys(text: string): string[] {
  const inPaths = [...text.matchAll(KEY_IN_PATH)].map(([, key = '']) => key.replaceAll('~1', '/'));
  const inMaps = WHOLE_MAP.test(text) ? text.match(/(?<![\w./-])[\w./-]{1,317}(?=["']?:)/g) : null;
  const keys = new Set([...inPaths, ...(inMaps ?? []), ...(DELETES.test(text) ? [DELETION] : [])]);
  if (text.includes('namespaceSelector')) keys.add('namespaceSelector');
  const isInExpressions = inPaths.some((path) => path.startsWith('matchExpressions'));

  // An expression has its key as a value, which the patterns above do not find.
  return keys.has('matchExpressions') || isInExpressions ? ['*'] : [...keys];
}
