/** Reads a chart into memory, with the dependencies that are at hand and nothing from outside the root. */
import { readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, posix, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { isMap, isSeq, parseDocument, type YAMLMap } from 'yaml';
import { SKIPPED_FOLDERS } from '../common/manifestFiles';
import { readAtMost } from '../common/smallFile';
import { tarEntries } from '../common/tarEntries';
import { mebibytes, thousands } from '../common/text/numbers';
import { unpackGzip } from '../common/unpackGzip';
import { mayRead } from './find';
import { CHART_LIMITS, ChartError, type ChartRequest } from './model';
import { parseValues, valueAt } from './switches';
import { normalizeLineBreaks } from '../language/yaml/templates';
import { decodeText, markedEncodingOf } from '../common/decodedText';

/** Helm loads whatever a schema's `$ref` names, also from the network. The rest only costs time. */
const LEFT_OUT = /(?:^|\/)(?:values\.schema\.json|NOTES\.txt|README\.md)$|^crds\//i;
const LEAVES_FOLDER = /(?:^|\/)\.\.(?:\/|$)|[\\:]/;
const LIBRARY = /^type:\s*["']?library\b/m;

/** The chart, or one use of a subchart. The three prefixes are empty for the chart itself. */
export interface Part {
  /** Such as `charts/cache/`. */
  readonly folder: string;
  /** What Helm calls that folder, by the subchart's name or alias. */
  readonly printedAs: string;
  /** Such as `cache.`. */
  readonly values: string;
  /** The values that turn it and its parents on. */
  readonly conditions: readonly string[];
  /** Its values.yaml. Only for a part that is not packed or taken from nearby, which the user edits. */
  readonly defaults?: unknown;
}

export class ChartFiles {
  /** By their paths in the chart, with slashes. */
  readonly files = new Map<string, Buffer>();
  /** The names of the dependencies that are neither downloaded nor found nearby. */
  readonly missing: string[] = [];
  /** Parents come before their subcharts. */
  readonly parts: Part[] = [];
  /** The folders in which dependencies were looked for. */
  readonly nearby: string[] = [];
  /** The names of the files that are at the same place in the chart's folder. */
  readonly own = new Set<string>();
  private readonly limits: typeof CHART_LIMITS;
  private readonly used = { files: 0, bytes: 0 };

  constructor(private readonly request: ChartRequest) {
    this.limits = { ...CHART_LIMITS, ...request.limits };
  }

  get isLibrary(): boolean {
    return LIBRARY.test(this.text('Chart.yaml'));
  }

  text(name: string): string {
    return sourceText(this.files.get(name) ?? Buffer.alloc(0));
  }

  async read(): Promise<void> {
    const { chart, root } = this.request;
    if (!mayRead(root, chart)) throw new ChartError('a link leads out of the checked folder');
    await this.addFolder(chart, '', []);
    await this.addPart({ folder: '', printedAs: '', values: '', conditions: [] });
  }

  /** The default of a value. A parent's wins over its subchart's. */
  defaultOf(path: string): unknown {
    return this.parts
      .filter(({ values }) => path.startsWith(values))
      .map(({ values, defaults }) => valueAt(defaults, path.slice(values.length)))
      .find((value) => value !== undefined);
  }

  /** The file that Helm means by a path. */
  fileOf(printed: string): string {
    const part = this.parts.findLast(({ printedAs }) => printed.startsWith(printedAs));
    return part ? part.folder + printed.slice(part.printedAs.length) : printed;
  }

  private async addPart(part: Part): Promise<void> {
    const { folder, printedAs, values, conditions } = part;
    this.count(0);
    const isOwn = this.own.has(`${folder}Chart.yaml`);
    this.parts.push({ ...part, defaults: isOwn && parseValues(this.text(`${folder}values.yaml`)) });
    const listed = [
      ...(await this.resolveDependencies(folder, 'Chart.yaml')),
      ...(await this.resolveDependencies(folder, 'requirements.yaml')),
    ];
    for (const [name, subfolder] of this.subcharts(folder)) {
      const uses = listed.filter((item) => item.get('name') === name);
      for (const use of uses.length > 0 ? uses : [undefined]) {
        const alias = textOf(use, 'alias') || name;
        const condition = /^[\w.-]+/.exec(textOf(use, 'condition')) ?? [];
        await this.addPart({
          folder: subfolder,
          printedAs: `${printedAs}charts/${alias}/`,
          values: `${values}${alias}.`,
          conditions: [...conditions, ...condition.map((path) => values + path)],
        });
      }
    }
  }

  /** The folders of a chart's subcharts, by their names. */
  private subcharts(folder: string): Map<string, string> {
    const found = [...this.files.keys()]
      .filter((file) => file.startsWith(folder))
      .filter((file) => /^charts\/[^/]+\/Chart\.yaml$/.test(file.slice(folder.length)));
    const nameOf = (file: string): string =>
      /^name:\s*["']?([\w.-]+)/m.exec(this.text(file))?.[1] ?? '';
    return new Map(found.map((file) => [nameOf(file), `${posix.dirname(file)}/`]));
  }

  /** `above` has the real paths of the folders that lead here, to which a link may lead back. */
  private async addFolder(folder: string, prefix: string, above: string[]): Promise<void> {
    const real = realpathSync.native(folder);
    if (above.includes(real)) return;
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      const [path, name] = [join(folder, entry.name), prefix + entry.name];
      if (LEFT_OUT.test(name) || (entry.isSymbolicLink() && !mayRead(this.request.root, path)))
        continue;
      const found = statSync(path);
      this.count(found.isFile() ? found.size : 0);
      if (found.isFile()) {
        if (path === join(this.request.chart, name)) this.own.add(name);
        const unsaved = this.request.unsaved?.get(path);
        await this.add(name, unsaved === undefined ? readFileSync(path) : Buffer.from(unsaved));
      } else if (found.isDirectory() && !SKIPPED_FOLDERS.has(entry.name)) {
        await this.addFolder(path, `${name}/`, [...above, real]);
      }
    }
  }

  /** Unpacks subcharts, so that Helm never sees their schemas. */
  private async add(written: string, content: Buffer): Promise<void> {
    const name = posix.normalize(written);
    if (LEFT_OUT.test(name) || LEAVES_FOLDER.test(written)) return;
    if (!/\.tgz$/i.test(name)) this.files.set(name, content);
    else if (posix.basename(posix.dirname(name)) === 'charts') {
      for await (const entry of tarEntries(unpackGzip(Readable.from([content])))) {
        const unpacked = await readAtMost(entry.pieces, this.limits.bytes);
        this.count(unpacked.length);
        await this.add(`${posix.dirname(name)}/${entry.name}`, unpacked);
      }
    }
  }

  private count(size: number): void {
    this.request.signal.throwIfAborted();
    const { files, bytes } = this.limits;
    this.used.bytes += size;
    if (++this.used.files > files || this.used.bytes > bytes)
      throw new ChartError(`it has more than ${thousands(files)} files or ${mebibytes(bytes)}`);
  }

  /** Helm refuses a chart that lacks a dependency, or that asks for another Kubernetes. */
  private async resolveDependencies(at: string, file: string): Promise<YAMLMap[]> {
    const document = parseDocument(this.text(at + file), { uniqueKeys: false });
    if (document.errors.length > 0 || !isMap(document.contents)) return [];
    document.delete('kubeVersion');
    const present = this.subcharts(at);
    const list = document.get('dependencies');
    const items = isSeq(list) ? list.items.splice(0).filter(isMap) : [];
    for (const item of items) {
      const name = textOf(item, 'name');
      const isPresent = present.has(name);
      const folder = isPresent ? undefined : this.findNearby(at, name, textOf(item, 'repository'));
      if (folder !== undefined) await this.addFolder(folder, `${at}charts/${basename(name)}/`, []);
      if (isPresent || folder !== undefined) document.addIn(['dependencies'], item);
      else this.missing.push(name);
    }
    this.files.set(at + file, Buffer.from(document.toString()));
    return items;
  }

  /** The folder that a `file://` repository names, or a library chart of that name beside or above. */
  private findNearby(at: string, name: string, repository: string): string | undefined {
    const { root } = this.request;
    const chart = resolve(this.request.chart, at);
    const metadata = (folder: string): string => {
      this.nearby.push(folder);
      const path = join(folder, 'Chart.yaml');
      const isFile = mayRead(root, folder) && mayRead(root, path) && statSync(path).isFile();
      return isFile ? sourceText(readFileSync(path)) : '';
    };
    const named = resolve(chart, repository.slice('file://'.length));
    if (repository.startsWith('file://') && metadata(named) !== '') return named;
    return [dirname(chart), dirname(dirname(chart))]
      .flatMap((at) => ['', 'charts', 'library'].map((folder) => join(at, folder, name)))
      .find((folder) => LIBRARY.test(metadata(folder)));
  }
}

/** As `lint` reads a file, so that the offsets agree. */
const sourceText = (bytes: Buffer): string =>
  normalizeLineBreaks(decodeText(bytes, markedEncodingOf(bytes)));

function textOf(item: YAMLMap | undefined, key: string): string {
  const value = item?.get(key);
  return typeof value === 'string' ? value : '';
}
