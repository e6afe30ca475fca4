/** Recognizes the files that Git stores in another form, as Git LFS and git-crypt do. We run no filter to restore them. */
import { basename } from 'node:path';
import { decodeText, whyNotText } from '#common/files/decodedText';
import { hasManifestExtension, readAtOnce } from '#common/files/manifestFiles';
import { isKustomization } from '#selectors/language/manifest/fields/kubeObject';
import { MAX_TEXT_BYTES } from '../../files/readText';
import { readText } from './readDocuments';

/** Takes the place of such a file. Neither YAML nor Helm parses it, so all that uses the file is in doubt. */
export const UNKNOWN_CONTENT = 'kind: [\n{{ end }}\n';

const LFS_POINTER = 'version https://git-lfs.github.com/spec/';
const GIT_CRYPT_HEADER = '\0GITCRYPT\0';
const SAMPLE_BYTES = 4096;

const KINDS = /^kind:[ \t]*["']?(\w*)/gm;
/** An empty kind is templated. */
const MAY_CHANGE_WORKLOADS =
  /^(?:Deployment|Kustomization|Component|\w*(?:Set|List|Transformer)|)$/;

/** Whether the `stored` bytes hide a text that may affect workloads. `path` is that of today's file. */
export function hidesWorkloads(stored: Buffer, path: string): boolean {
  if (isReadable(stored)) return false;

  const today = readAtOnce(path, MAX_TEXT_BYTES);
  if (today === undefined) return hasManifestExtension(path);

  // Both sides have the same kind of file, such as an image or a packed chart.
  if (!isReadable(today)) return false;

  // An encrypted Secret must not keep its build from being compared.
  const kinds = [...decodeText(today).matchAll(KINDS)].map(([, kind = '']) => kind);
  return kinds.length === 0 || kinds.some((kind) => MAY_CHANGE_WORKLOADS.test(kind));
}

/** A JSON patch, or a patch with a workload's kind. A whole workload would have a selector. */
const PATCH = /^kind:[ \t]*["']?(?:Deployment|\w+Set)\b|\bop["']?:/m;

/**
 * Whether today's file is a patch that leaves selectors alone, such as one with passwords. Its build
 * can be compared without its old text.
 */
export function isPatchWithoutSelector(path: string): boolean {
  // A kustomization may have a patch inline, and sets selectors with commonLabels.
  if (isKustomization(basename(path))) return false;

  const text = readText(path);
  return PATCH.test(text) && !/selector/i.test(text);
}

function isReadable(bytes: Buffer): boolean {
  if (bytes.toString('latin1', 0, GIT_CRYPT_HEADER.length) === GIT_CRYPT_HEADER) return false;

  const start = decodeText(bytes.subarray(0, SAMPLE_BYTES));
  return !start.startsWith(LFS_POINTER) && whyNotText(start) === undefined;
}
