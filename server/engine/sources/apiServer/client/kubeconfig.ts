/** Finds and merges kubeconfig files as kubectl does. */
import { existsSync, statSync } from 'node:fs';
import { delimiter } from 'node:path';
import * as v from 'valibot';
import { decodeText, isUnmarkedUtf16, UNMARKED_UTF16 } from '#common/files/decodedText';
import { kubeFolderPaths } from '#common/files/kubeFolder';
import { readSmallFile } from '#common/files/smallFile';
import { cellText } from '#common/text/escape';
import { lineOfOffset, parseYamlData, YamlDataError } from '#engine/kube/decode/yamlData';
import { KubeconfigFileError, MissingContextError, NeedsKubectlError } from './errors';
import type { KubectlOptions } from './kubectl';
import type { ProgramEnvironment } from '#common/process/searchPath';

export type KubeconfigSource = Pick<KubectlOptions, 'env' | 'signal' | 'kubeconfig'>;

export interface Entry {
  readonly fields: unknown;
  /** The file that defines it. */
  readonly path: string;
}

export interface Kubeconfig {
  /** Where we looked. These files need not exist. */
  readonly paths: readonly string[];
  /** The paths that have any entry. */
  readonly filled: Set<string>;
  /** Made from the files of a Pod's service account. */
  readonly isOfPod?: boolean;
  /** Empty if there is none. */
  currentContext: string;
  readonly contexts: Map<string, Entry>;
  readonly clusters: Map<string, Entry>;
  readonly users: Map<string, Entry>;
}

const MAX_FILE_BYTES = 16 * 1024 ** 2;

const entries = v.nullish(v.array(v.looseObject({ name: v.string() })), []);
const KubeconfigFile = v.nullish(
  v.object({
    'current-context': v.nullish(v.string(), ''),
    contexts: entries,
    clusters: entries,
    users: entries,
  }),
  {},
);

/** The latest content of each path. */
export type ParsedFiles = Map<string, { text: string; file: v.InferOutput<typeof KubeconfigFile> }>;

/** Merges the kubeconfig files: the first that sets a name wins. Starts no program, and contacts no server. */
export async function loadKubeconfig(
  source: KubeconfigSource,
  parsed?: ParsedFiles,
): Promise<Kubeconfig> {
  const config: Kubeconfig = {
    paths: kubeconfigPaths(source),
    filled: new Set(),
    currentContext: '',
    contexts: new Map(),
    clusters: new Map(),
    users: new Map(),
  };
  for (const path of config.paths.filter(existsSync)) {
    const file = await readKubeconfigFile(path, source.signal, parsed);
    config.currentContext ||= file['current-context'];
    for (const kind of ['context', 'cluster', 'user'] as const) {
      const merged = config[`${kind}s`];
      for (const entry of file[`${kind}s`]) {
        config.filled.add(path);

        // A merge key beside the name may bring in all fields. It leads to kubectl, which resolves it.
        const fields = entry[kind] ?? ('<<' in entry ? { '<<': entry['<<'] } : {});
        if (!merged.has(entry.name)) merged.set(entry.name, { fields, path });
      }
    }
  }

  return config;
}

/** The error for a context that the kubeconfig lacks. Without a name, that is the current one. */
export function missingContext({ paths, contexts }: Kubeconfig, name?: string): Error {
  const files = cellText(paths.join(', ') || '~/.kube/config');
  if (!paths.some(existsSync)) return new MissingContextError(`found no kubeconfig at ${files}`);
  if (contexts.size === 0) return new MissingContextError(`found no context in ${files}`);

  const what = name === undefined ? 'current context' : `context ${cellText(name)}`;
  return new MissingContextError(`the kubeconfig has no ${what}`, [...contexts.keys()], name);
}

function kubeconfigPaths({ env, kubeconfig }: KubeconfigSource): string[] {
  if (kubeconfig !== undefined) {
    if (existsSync(kubeconfig)) return [kubeconfig];

    throw new KubeconfigFileError(`the kubeconfig ${cellText(kubeconfig)} does not exist`);
  }

  const listed = env['KUBECONFIG'] ?? '';
  return listed === '' ? inKubeFolder('config', env) : listed.split(delimiter);
}

/** The file of this name in `~/.kube`, if it exists. */
function inKubeFolder(name: string, env: ProgramEnvironment): string[] {
  return kubeFolderPaths(name, env).filter(existsSync).slice(0, 1);
}

/** Reads one kubeconfig file, and parses it only if it differs from its text in `parsed`. */
async function readKubeconfigFile(
  path: string,
  signal: AbortSignal,
  parsed: ParsedFiles | undefined,
): Promise<v.InferOutput<typeof KubeconfigFile>> {
  let text = '';
  try {
    const last = parsed?.get(path);

    // A pipe can be read only once.
    if (last && statSync(path).isFIFO()) return last.file;

    text = decodeText(await readSmallFile(path, { signal, pipes: true, largest: MAX_FILE_BYTES }));
    if (text === last?.text) return last.file;

    const file = v.parse(KubeconfigFile, parseYamlData(text)[0]?.data);
    parsed?.set(path, { text, file });
    return file;
  } catch (error) {
    signal.throwIfAborted();

    if (isUnmarkedUtf16(text)) throw new NeedsKubectlError(`${cellText(path)} ${UNMARKED_UTF16}`);

    // The parser's message may quote a secret.
    const isSyntax = error instanceof YamlDataError && error.kind === 'syntax';
    const where = isSyntax ? ` (line ${lineOfOffset(text, error.offset)})` : '';
    throw new NeedsKubectlError(`${cellText(path)} cannot be read as a kubeconfig${where}`);
  }
}

/** Whether the user's kuberc limits which credential plugins may run. kubectl enforces that. */
export async function restrictsPlugins({ env, signal }: KubeconfigSource): Promise<boolean> {
  const named = env['KUBERC'] ?? '';
  const [path] = named === '' ? inKubeFolder('kuberc', env) : [named];
  if (path === undefined || path === 'off') return false;

  const bytes = await readSmallFile(path, { signal }).catch(() => new Uint8Array());

  // A policy outside a comment restricts plugins, unless it is AllowAll.
  return /^[^#\n]*credentialPluginPolicy(?!["':\s]*AllowAll)/m.test(decodeText(bytes));
}
