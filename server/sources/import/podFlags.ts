/** Reads the flags of containers from the manifests of Pods, with the files of the node that they name. */
import { posix } from 'node:path';
import { lineOfOffset, parseYamlData, YamlDataError } from '../../kube/decode/yamlData';
import { splitShell } from '../../language/shell/splitCommand';
import {
  ContainerVariables,
  MAX_EXPANDED_CHARACTERS,
  type ExpansionBudget,
} from './containerVariables';
import { ImportError } from './importedConnection';

export interface PodContainer {
  /** Of the node or else of the Pod. */
  readonly podName: string;
  readonly image: string;
  /** Last value of a flag; undefined without it. */
  flag(name: string): string | undefined;
  /** All values of a flag that adds up when it is repeated, joined by commas. */
  listFlag(name: string): string | undefined;
  variable(name: string): string | undefined;
  /** Says why a value still has a `$(NAME)`; undefined if it has none. */
  whyUnresolved(value: string): string | undefined;
  /** The file of the node that is mounted at this path. */
  hostPath(path: string): string;
}

type Fields = Readonly<Record<string, unknown>>;

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const fieldsOf = (value: unknown): Fields => (isFields(value) ? value : {});
const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const textOf = (value: unknown): string =>
  typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean'
    ? String(value)
    : '';

/** Takes YAML and JSON, also several documents and lists. Throws `ImportError`. */
export function podContainers(text: string): PodContainer[] {
  const budget = { characters: MAX_EXPANDED_CHARACTERS };
  return documents(text).flatMap((document) => containersOf(document, budget));
}

function documents(text: string): unknown[] {
  try {
    return parseYamlData(text).map(({ data }) => data);
  } catch (error) {
    if (!(error instanceof YamlDataError)) throw error;
    if (error.kind === 'depth') throw new ImportError('The YAML is nested too deeply.');
    if (error.kind === 'aliases') throw new ImportError('The YAML aliases cannot be resolved.');
    const line = lineOfOffset(text, error.offset);
    throw new ImportError(`Line ${line} is not valid YAML: ${error.message}`);
  }
}

/** Of a Pod, of a template with one, and of a List. */
function containersOf(value: unknown, budget: ExpansionBudget): PodContainer[] {
  const { metadata, spec, items } = fieldsOf(value);
  if (Array.isArray(items)) return items.flatMap((item) => containersOf(item, budget));
  const outer = fieldsOf(spec);
  const pod = isFields(outer['template']) ? fieldsOf(outer['template']['spec']) : outer;
  const podName = textOf(pod['nodeName']) || textOf(fieldsOf(metadata)['name']);
  return listOf(pod['containers']).map((container) =>
    containerOf(fieldsOf(container), pod, podName, budget),
  );
}

function containerOf(
  container: Fields,
  pod: Fields,
  podName: string,
  budget: ExpansionBudget,
): PodContainer {
  const variables = new ContainerVariables(budget);
  for (const { name, value, valueFrom } of listOf(container['env']).map(fieldsOf)) {
    variables.define(textOf(name), textOf(value), isFields(valueFrom));
  }
  const words = [...listOf(container['command']), ...listOf(container['args'])].flatMap((word) =>
    commandWords(variables.expand(textOf(word))),
  );
  const mounts = listOf(container['volumeMounts']).map(fieldsOf);
  return {
    podName,
    image: textOf(container['image']),
    flag: (name) => flagValues(words, name).at(-1) || undefined,
    listFlag: (name) => flagValues(words, name).filter(Boolean).join(',') || undefined,
    variable: (name) => variables.get(name) || undefined,
    whyUnresolved: (value) => variables.whyUnresolved(value),
    hostPath: (path) => hostPath(path, mounts, pod),
  };
}

/** Some manifests start the program by a shell, so that its flags are one word. */
function commandWords(word: string): string[] {
  if (!/\s--?[a-z]/.test(word)) return [word];
  return word
    .split(/\r?\n/)
    .flatMap((line) => splitShell(line, 0, line.length).words.map(({ text }) => text.text));
}

/** `--flag=value`, `--flag value`, and the same with one dash, as Go reads them. */
function flagValues(words: readonly string[], name: string): string[] {
  return words.flatMap((word, i) => {
    const [, flag, value] = /^--?([^=]+)(?:=(.*))?$/s.exec(word) ?? [];
    return flag === name ? [value ?? words[i + 1] ?? ''] : [];
  });
}

function hostPath(path: string, mounts: readonly Fields[], pod: Fields): string {
  const covers = (folder: string): boolean =>
    folder !== '' && (path === folder || path.startsWith(`${folder.replace(/\/$/, '')}/`));
  const [mount] = mounts
    .filter(({ mountPath }) => covers(textOf(mountPath)))
    .sort((a, b) => textOf(b['mountPath']).length - textOf(a['mountPath']).length);
  if (mount === undefined) return path;
  const volume = listOf(pod['volumes'])
    .map(fieldsOf)
    .find(({ name }) => name === mount['name']);
  const source = textOf(fieldsOf(volume?.['hostPath'])['path']);
  if (source === '') return path;
  const below = path.slice(textOf(mount['mountPath']).length);
  return posix.join(source, textOf(mount['subPath']), below);
}
