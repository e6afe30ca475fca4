/** Lists the files that decide what an uncompared file, build or chart applies. It errs towards more. */
import { existsSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { isBelow, withParents } from '#common/files/localPath';
import { cached } from '#selectors/language/cached';
import { isKustomization } from '#selectors/language/manifest/fields/kubeObject';
import { parseDocuments, readText } from './readDocuments';

const KUSTOMIZATIONS = ['kustomization.yaml', 'kustomization.yml', 'Kustomization'];

/** With these fields, Kustomize reads files of the folder that the kustomization does not name. */
const READS_UNNAMED = /^["']?(?:helmChart\w+|generators|transformers)\b/m;

export class GapInputs {
  private readonly named = new Map<string, readonly string[]>();

  /** `valuesOf` returns the values files with which a chart is rendered. */
  constructor(
    private readonly root: string,
    private readonly valuesOf: (chart: string) => readonly string[],
  ) {}

  /** The absolute paths of the files and folders that `path` is made from, including itself. */
  of(path: string): string[] {
    const charts = withParents(path).filter((it) => isBelow(this.root, it) && isChart(it));
    const inputs = new Set([path, ...charts, ...charts.flatMap(this.valuesOf)]);
    for (const each of inputs) {
      for (const input of cached(this.named, each, () => this.namedBy(each))) inputs.add(input);
    }

    return [...inputs];
  }

  private namedBy(path: string): string[] {
    if (!isBelow(this.root, path)) return [];
    if (isKustomization(basename(path))) return namedByKustomization(path);
    return isChart(path) ? localDependencies(path) : [];
  }
}

const isChart = (folder: string): boolean => existsSync(join(folder, 'Chart.yaml'));

/** Takes each text in the kustomization for a path, so that no field is missed. Most name no file. */
function namedByKustomization(path: string): string[] {
  const [folder, text] = [dirname(path), readText(path)];

  // A generator writes its files as `KEY=PATH`.
  const texts = textsIn(parseDocuments(text)).map((it) => it.replace(/^[\w.-]+=/, ''));
  const paths = texts.filter(mayBePath).map((it) => resolve(folder, it));

  // Of a base, only what its own kustomization names is built.
  const inputs = paths.map(
    (it) => KUSTOMIZATIONS.map((name) => join(it, name)).find((file) => existsSync(file)) ?? it,
  );
  return READS_UNNAMED.test(text) ? [...inputs, folder] : inputs;
}

const MAX_PATH_LENGTH = 255;

/** An absolute path is that of a field. On Windows, even checking one may contact another host. */
const mayBePath = (text: string): boolean =>
  text.length <= MAX_PATH_LENGTH && /^[^:*?"<>|\p{Cc}]+$/u.test(text) && !isAbsolute(text);

function localDependencies(chart: string): string[] {
  const files = ['Chart.yaml', 'requirements.yaml'].map((name) => readText(join(chart, name)));
  const texts = textsIn(files.map(parseDocuments));
  const paths = texts.flatMap((it) => /^file:\/\/(.+)/.exec(it)?.[1] ?? []);
  return paths.filter(mayBePath).map((it) => resolve(chart, it));
}

/** All strings in a parsed value. With an alias, a value may contain itself. */
function textsIn(value: unknown): string[] {
  const all = new Set([value]);
  for (const each of all) {
    if (typeof each === 'object' && each !== null) {
      for (const part of Object.values(each)) all.add(part);
    }
  }

  return [...all].filter((each) => typeof each === 'string');
}
