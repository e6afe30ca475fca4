/** Recognizes the files that Git stores in another form, as Git LFS and git-crypt do. We run no filter to restore them. */
import { decodeText, whyNotText } from '#common/files/decodedText';
import { hasManifestExtension, readAtOnce } from '#common/files/manifestFiles';
import { MAX_TEXT_BYTES } from '../../files/readText';

/** Takes the place of such a file. Neither YAML nor Helm parses it, so all that uses the file is in doubt. */
export const UNKNOWN_CONTENT = 'kind: [\n{{ end }}\n';

const LFS_POINTER = 'version https://git-lfs.github.com/spec/';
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

function isReadable(bytes: Buffer): boolean {
  const start = decodeText(bytes.subarray(0, SAMPLE_BYTES));
  return !start.startsWith(LFS_POINTER) && whyNotText(start) === undefined;
}
