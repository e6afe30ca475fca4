/** Reads a chart into memory, with the dependencies that are at hand and nothing from outside the root. */
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, posix, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { isMap, isSeq, parseDocument } from 'yaml';
import { SKIPPED_FOLDERS } from '../common/manifestFiles';
import { readAtMost } from '../common/smallFile';
import { tarEntries } from '../common/tarEntries';
import { mebibytes, thousands } from '../common/text/numbers';
import { unpackGzip } from '../common/unpackGzip';
import { isInside } from './find';
import { CHART_LIMITS, ChartError, type ChartRequest } from './model';

/** Helm loads whatever a schema's `$ref` names, also from the network. The rest only costs time. */
const LEFT_OUT = /(?:^|\/)(?:values\.schema\.json|NOTES\.txt|README\.md)$|^crds\//i;
const LEAVES_FOLDER = /(?:^|\/)\.\.(?:\/|$)|[\\:]/;
const LIBRARY = /^type:\s*["']?library\b/m;

export class ChartFiles {
  /** By their paths in the chart, with slashes. */
  readonly files = new Map<string, Buffer>();
  /** The names of the dependencies that are neither downloaded nor found nearby. */
  readonly missing: string[] = [];
  private readonly limits: typeof CHART_LIMITS;
  private readonly used = { files: 0, bytes: 0 };

  constructor(private readonly request: ChartRequest) {
    this.limits = { ...CHART_LIMITS, ...request.limits };
  }

  get isLibrary(): boolean {
    return LIBRARY.test(this.text('Chart.yaml'));
  }

  text(name: string): string {
    return (this.files.get(name)?.toString() ?? '').replace(/^\ufeff/, '');
  }

  async read(): Promise<void> {
    const { chart } = this.request;
    if (!this.mayRead(chart)) throw new ChartError('a link leads out of the checked folder');
    await this.addFolder(chart, '', []);
    for (const name of ['Chart.yaml', 'requirements.yaml']) await this.resolveDependencies(name);
  }

  private mayRead(path: string): boolean {
    return existsSync(path) && isInside(realpathSync(this.request.root), realpathSync(path));
  }

  /** `above` has the real paths of the folders that lead here, to which a link may lead back. */
  private async addFolder(folder: string, prefix: string, above: string[]): Promise<void> {
    const real = realpathSync(folder);
    if (above.includes(real)) return;
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      const [path, name] = [join(folder, entry.name), prefix + entry.name];
      if (LEFT_OUT.test(name) || (entry.isSymbolicLink() && !this.mayRead(path))) continue;
      const found = statSync(path);
      this.count(found.isFile() ? found.size : 0);
      if (found.isFile()) {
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
  private async resolveDependencies(file: string): Promise<void> {
    const document = parseDocument(this.text(file), { uniqueKeys: false });
    if (document.errors.length > 0 || !isMap(document.contents)) return;
    document.delete('kubeVersion');
    const present = [...this.files.keys()]
      .filter((name) => /^charts\/[^/]+\/Chart\.yaml$/.test(name))
      .map((name) => /^name:\s*["']?([\w.-]+)/m.exec(this.text(name))?.[1]);
    const list = document.get('dependencies');
    for (const item of isSeq(list) ? list.items.splice(0).filter(isMap) : []) {
      const name = String(item.get('name'));
      const isPresent = present.includes(name);
      const folder = isPresent ? undefined : this.findNearby(name, String(item.get('repository')));
      if (folder !== undefined) await this.addFolder(folder, `charts/${basename(name)}/`, []);
      if (isPresent || folder !== undefined) document.addIn(['dependencies'], item);
      else this.missing.push(name);
    }
    this.files.set(file, Buffer.from(document.toString()));
  }

  /** The folder that a `file://` repository names, or a library chart of that name beside or above. */
  private findNearby(name: string, repository: string): string | undefined {
    const { chart, root } = this.request;
    const metadata = (folder: string): string => {
      const path = join(folder, 'Chart.yaml');
      // The first test keeps Windows from contacting a share that the chart names.
      const isFile = isInside(root, path) && this.mayRead(path) && statSync(path).isFile();
      return isFile && this.mayRead(folder) ? readFileSync(path, 'utf8') : '';
    };
    const named = resolve(chart, repository.slice('file://'.length));
    if (repository.startsWith('file://') && metadata(named) !== '') return named;
    return [dirname(chart), dirname(dirname(chart))]
      .flatMap((at) => ['', 'charts', 'library'].map((folder) => join(at, folder, name)))
      .find((folder) => LIBRARY.test(metadata(folder)));
  }
}
