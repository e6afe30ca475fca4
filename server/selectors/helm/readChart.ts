/** Reads a chart into memory, with the dependencies that are at hand and nothing from outside the root. */
import { readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, posix, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { isScalar, parseDocument, stringify } from 'yaml';
import { manifestFiles, SKIPPED_FOLDERS } from '#common/files/manifestFiles';
import { readAtMost } from '#common/files/smallFile';
import { tarEntries } from '#common/archives/tarEntries';
import { mebibytes, thousands } from '#common/text/numbers';
import { unpackGzip } from '#common/archives/unpackGzip';
import { mayRead } from './find';
import { parseHelmIgnore, type IsIgnored } from './helmIgnore';
import { CHART_LIMITS, ChartError, type ChartRequest } from './model';
import { parseValues, valueAt } from './switches';
import { TEMPLATE } from './template';
import { UNPACKED } from '#selectors/language/across/places';
import { normalizeLineBreaks } from '#selectors/language/yaml/templates';
import { decodeText } from '#common/files/decodedText';

/**
 * Helm loads whatever a schema's `$ref` names, also from the network. It would apply a .helmignore to
 * the files that we add. The rest only costs time.
 */
const LEFT_OUT = /(?:^|\/)(?:values\.schema\.json|templates\/NOTES\.txt|\.helmignore)$|^crds\//i;
const LEAVES_FOLDER = /(?:^|\/)\.\.(?:\/|$)|[\\:]/;
const LIBRARY = /^type:\s*["']?library\b/m;

/** Also that of a subchart. Helm skips those that start with `_` or a dot. */
const PACKED = /^(?:charts\/[^/]+\/)*charts\/[^/_.][^/]*\.tgz$/;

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
  /** Where each file that is not packed was read, by its name. */
  readonly paths = new Map<string, string>();
  /** The names of the links that are broken or lead out of the root. */
  readonly skippedLinks: string[] = [];
  /** The paths of the templates that .helmignore names. */
  readonly ignored: string[] = [];
  private readonly limits: typeof CHART_LIMITS;
  private readonly used = { files: 0, bytes: 0 };

  constructor(private readonly request: ChartRequest) {
    this.limits = { ...CHART_LIMITS, ...request.limits };
  }

  get isLibrary(): boolean {
    return LIBRARY.test(this.text('Chart.yaml'));
  }

  get name(): string {
    return this.nameIn('Chart.yaml');
  }

  text(name: string): string {
    return sourceText(this.files.get(name) ?? Buffer.alloc(0));
  }

  async read(): Promise<void> {
    const { chart, root } = this.request;
    if (!mayRead(root, chart)) throw new ChartError('a link leads out of the checked folder');

    await this.addChart(chart, '');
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
      const uses = listed.filter((item) => textOf(item, 'name') === name);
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
      .filter((file) => /^charts\/[^/_.][^/]*\/Chart\.yaml$/.test(file.slice(folder.length)));
    return new Map(found.map((file) => [this.nameIn(file), `${posix.dirname(file)}/`]));
  }

  private nameIn(file: string): string {
    return /^name:\s*["']?([\w.-]+)/m.exec(this.text(file))?.[1] ?? '';
  }

  /** Only this .helmignore counts, not those of the unpacked subcharts. */
  private async addChart(chart: string, prefix: string): Promise<void> {
    const isIgnored = parseHelmIgnore(this.textAt(join(chart, '.helmignore')));
    await this.addFolder(chart, prefix, [], (name, isFolder) =>
      isIgnored(name.slice(prefix.length), isFolder),
    );
  }

  /** `above` has the real paths of the folders that lead here, to which a link may lead back. */
  private async addFolder(
    folder: string,
    prefix: string,
    above: string[],
    isIgnored: IsIgnored,
  ): Promise<void> {
    const real = realpathSync.native(folder);
    if (above.includes(real)) return;

    const entries = readdirSync(folder, { withFileTypes: true });

    // The templates come first, since they show which other folders are needed.
    entries.sort((a, b) => Number(b.name === 'templates') - Number(a.name === 'templates'));
    for (const entry of entries) {
      const [path, name] = [join(folder, entry.name), prefix + entry.name];
      if (LEFT_OUT.test(name)) continue;

      if (entry.isSymbolicLink() && !mayRead(this.request.root, path)) {
        if (!isIgnored(name, true)) this.skippedLinks.push(name);
        continue;
      }

      const found = statSync(path);
      if (isIgnored(name, found.isDirectory())) {
        if (TEMPLATE.test(name) && !entry.isSymbolicLink()) {
          for await (const each of found.isFile() ? [path] : manifestFiles(path)) {
            if (typeof each === 'string') this.ignored.push(each);
          }
        }

        continue;
      }

      this.count(found.isFile() ? found.size : 0);
      if (found.isFile()) {
        if (path === join(this.request.chart, name)) this.own.add(name);
        this.paths.set(name, path);
        const unsaved = this.request.unsaved?.get(path);
        await this.add(name, unsaved === undefined ? readFileSync(path) : Buffer.from(unsaved));
      } else if (found.isDirectory() && this.isNeededFolder(name)) {
        await this.addFolder(path, `${name}/`, [...above, real], isIgnored);
      }
    }
  }

  /** A folder such as `vendor` may be huge, so Helm gets it only if it may use it. */
  private isNeededFolder(name: string): boolean {
    const last = posix.basename(name);
    if (!SKIPPED_FOLDERS.has(last) || /^(?:templates|charts)\//.test(name)) return true;
    return [...this.files].some(([file, text]) => TEMPLATE.test(file) && text.includes(`${last}/`));
  }

  /** Unpacks subcharts, so that Helm never sees their schemas. */
  private async add(written: string, content: Buffer): Promise<void> {
    const name = posix.normalize(written);
    if (LEFT_OUT.test(name) || LEAVES_FOLDER.test(written)) return;

    if (!/\.tgz$/i.test(name)) this.files.set(name, content);
    else if (PACKED.test(name)) {
      for await (const entry of tarEntries(unpackGzip(Readable.from([content])))) {
        const unpacked = await readAtMost(entry.pieces, this.limits.bytes);
        this.count(unpacked.length);

        // Helm drops the first folder of each entry, whatever its name.
        await this.add(`${name}${UNPACKED}/${entry.name.replace(/^[^/]*\//, '')}`, unpacked);
      }
    }
  }

  /** Empty unless the path is a file that may be read. */
  textAt(path: string): string {
    const found = mayRead(this.request.root, path) ? statSync(path) : undefined;
    return found?.isFile() && found.size <= this.limits.bytes ? sourceText(readFileSync(path)) : '';
  }

  /** Counts one more file of `size` bytes. Throws `ChartError` once the chart exceeds a limit. */
  private count(size: number): void {
    this.request.signal.throwIfAborted();
    const { files, bytes } = this.limits;
    this.used.bytes += size;
    this.used.files += 1;
    if (this.used.files > files || this.used.bytes > bytes) {
      throw new ChartError(`it has more than ${thousands(files)} files or ${mebibytes(bytes)}`);
    }
  }

  /** Helm refuses a chart that lacks a dependency, or that asks for another Kubernetes. */
  private async resolveDependencies(at: string, file: string): Promise<unknown[]> {
    const document = parseDocument(this.text(at + file), { uniqueKeys: false, merge: true });
    const metadata: unknown = document.errors.length > 0 ? undefined : document.toJS();
    if (typeof metadata !== 'object' || metadata === null) return [];

    const present = this.subcharts(at);
    const list = valueAt(metadata, 'dependencies');
    const items: unknown[] = Array.isArray(list) ? list : [];
    const dependencies: unknown[] = [];
    for (const item of items) {
      const name = textOf(item, 'name');
      const isPresent = present.has(name);
      const folder = isPresent ? undefined : this.findNearby(at, name, textOf(item, 'repository'));
      if (folder !== undefined) await this.addChart(folder, `${at}charts/${basename(name)}/`);
      if (isPresent || folder !== undefined) dependencies.push(item);
      else this.missing.push(name);
    }

    // The node keeps the text of `1.0`, which our advice quotes.
    const appVersion = document.get('appVersion', true);
    const changed = {
      ...metadata,
      ...(isScalar(appVersion) && { appVersion }),
      kubeVersion: undefined,
      ...(items.length > 0 && { dependencies }),
    };
    this.files.set(at + file, Buffer.from(stringify(changed)));
    return items;
  }

  /** The folder that a `file://` repository names, or a library chart of that name beside or above. */
  private findNearby(at: string, name: string, repository: string): string | undefined {
    const chart = dirname(
      this.paths.get(`${at}Chart.yaml`) ?? join(this.request.chart, at, 'Chart.yaml'),
    );
    const metadata = (folder: string): string => {
      this.nearby.push(folder);
      return mayRead(this.request.root, folder) ? this.textAt(join(folder, 'Chart.yaml')) : '';
    };

    const named = resolve(chart, repository.slice('file://'.length));
    if (repository.startsWith('file://') && metadata(named) !== '') return named;

    return [dirname(chart), dirname(dirname(chart))]
      .flatMap((at) => ['', 'charts', 'library'].map((folder) => join(at, folder, name)))
      .find((folder) => LIBRARY.test(metadata(folder)));
  }
}

/** Decodes a file the way `lint` does, so that the offsets agree. */
const sourceText = (bytes: Buffer): string => normalizeLineBreaks(decodeText(bytes));

function textOf(item: unknown, key: string): string {
  const value = valueAt(item, key);
  return typeof value === 'string' ? value : '';
}
