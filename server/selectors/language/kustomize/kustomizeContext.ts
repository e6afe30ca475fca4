/** Finds the kustomizations that build a file, and leaves out the diagnostics that they make wrong. */
import { readdir, realpath } from 'node:fs/promises';
import { basename, dirname, join, parse } from 'node:path';
import { decodeText } from '#common/files/decodedText';
import { readAtOnce, SKIPPED_FOLDERS } from '#common/files/manifestFiles';
import { MAX_FILE_BYTES, readSmallFile } from '#common/files/smallFile';
import { isVersionWarning, type IndexedPath } from '../across/checkAcross';
import type { ObjectIndex } from '../across/objectIndex';
import { ANY_FILE } from '../across/readers';
import { Overlays, touchesKey, type Changes } from './overlays';
import { hasLabelledFields, Reach } from './buildSteps';
import { withLabelLink } from './labelLink';
import { findRepair } from './repairs';
import { foldersAbove } from './repository';
import { versionText } from '../manifest/checks/checkVersionLabels';
import { summarizeFile } from '../manifest/summaries/summarizeFile';
import type { FileSummary } from '../manifest/summaries/summary';
import { withoutCodes, type DiagnosticCode, type Omission, severityOf } from '../diagnostics';
import type { LabelDiagnostic } from '../manifest/diagnosticCollector';
import { isKustomization } from '../manifest/fields/kubeObject';
import type { DocumentAnalysis } from '../documentAnalysis';
import { cached } from '../cached';
import { editReader, type ReadEdits } from './editReader';

/** Levels that are searched below each folder above the file. */
const MAX_DEPTH = 4;
/** Maximum folders to search for one file, besides those on its own path. */
export const MAX_FOLDERS = 2_000;

interface Folder {
  readonly folders: readonly string[];
  readonly kustomizations: readonly string[];
}

type Analysis = Pick<DocumentAnalysis, 'diagnostics' | 'omitted' | 'buildFolders'>;

/** Whether a kustomization could make one of the diagnostics wrong. */
export function dependsOnKustomize({ diagnostics }: Analysis, path: string): boolean {
  if (isKustomization(path) && diagnostics.some(isVersionWarning)) return true;
  return hasFillable(diagnostics, path);
}

function hasFillable(diagnostics: Analysis['diagnostics'], path: string): boolean {
  return diagnostics.some(
    ({ code, omission, faults }: LabelDiagnostic) =>
      omission !== undefined ||
      (faults !== undefined && (code === 'probably-invalid' || isRepairable(code, path))),
  );
}

/** Whether Kustomize goes on after this error, so that a later step may repair it. */
function isRepairable(code: DiagnosticCode, path: string): boolean {
  // Kustomize copies the label values of a kustomization to objects.
  if (isKustomization(path)) return code === 'label-value';

  const isError = severityOf(code) === 'error' && code !== 'syntax' && code !== 'query';
  return isError && /\.(?:ya?ml|json)$/i.test(path);
}

/** Drops the diagnostics about fields that a patch may omit, and about faults that every build repairs. */
export function withoutFilledIn<T extends Analysis>(
  analysis: T,
  overlays: Overlays,
  path: string,
  read: ReadEdits = editReader(),
): T & Analysis {
  const { labels, mayChangeAnything } = overlays.buildsOf(path);
  const mayFillSelector = touchesKey(overlays.anywhere, 'namespaceSelector');
  const isFilledIn = (omission: Omission, code: DiagnosticCode): boolean =>
    (omission.isNamespace === true && overlays.isMoved(path)) ||
    (omission.hasNamespaceSelector === true &&
      (mayFillSelector || overlays.maySilence(code, path))) ||
    (omission.patchedKeys !== undefined && overlays.maySilence(code, path)) ||
    labels.some(({ key }) => omission.patchedKeys?.includes(key)) ||
    overlays.changesTo(path).some((each) => addsLabel(each, omission));
  const buildFolders = overlays.buildsThatRelabel(path, read);
  const mayFillEmpty = ({ span }: LabelDiagnostic): boolean => {
    const owner = overlays.files
      .get(path)
      ?.summary.objects.findLast((it) => it.offset <= span.start);
    const getsLabels = owner !== undefined && hasLabelledFields(owner.kind);
    return buildFolders.length > 0 || (getsLabels && labels.some((it) => it.isInSelectors));
  };

  const isPatch = overlays.isPatch(path);
  const diagnostics = analysis.diagnostics.flatMap((found: LabelDiagnostic): LabelDiagnostic[] => {
    const { code, omission, faults } = found;

    // A patch may leave out whatever its base has.
    if (omission && isPatch) return [];
    if (code === 'empty-selector' && mayFillEmpty(found)) return [];

    if (!faults || !isRepairable(code, path)) {
      return omission && isFilledIn(omission, code) ? [] : [found];
    }

    if (faults[0]?.isQuotedByBuild && overlays.above(path).size > 0) return [];

    // The base of a patch may have the labels that the patch lacks.
    const own = faults.filter(({ mismatch: it }) => !isPatch || !it || it.label !== undefined);
    const repair = Math.min(...own.map((fault) => findRepair(fault, path, overlays, read)));
    if (repair === Reach.maybe) {
      const caveat = 'Invalid, unless Kustomize repairs it: check the build.';
      return [{ ...found, code: 'probably-invalid', doubtedCode: code, caveat }];
    }

    return repair === Reach.none ? [found] : [];
  });
  const isChanged =
    mayChangeAnything ||
    isPatch ||
    labels.some(({ isInTemplates }) => isInTemplates) ||
    diagnostics.length < analysis.diagnostics.length;

  // Findings over the limit are only counted, so we cannot test them. Drop a count if the build
  // changes labels or repairs findings, and none with that code is left.
  const omitted = withoutCodes(
    analysis.omitted,
    (code) => isChanged && isRepairable(code, path) && diagnostics.every((it) => it.code !== code),
  );
  const linked = diagnostics.map((it) => withLabelLink(it, path, overlays));
  return {
    ...analysis,
    diagnostics: linked,
    omitted,
    ...(buildFolders.length > 0 && { buildFolders }),
  };
}

function addsLabel({ labels }: Changes, { label, isSelector }: Omission): boolean {
  return labels.some((each) =>
    isSelector === true ? each.isInSelectors : each.isInTemplates && each.key === label,
  );
}

/** Searches the disk only for what the index does not explain, and reads each folder once. */
export class KustomizeContext {
  /** Whether a search left out folders, and so may have missed an overlay. */
  isCutShort = false;
  private readonly folders = new Map<string, Promise<Folder>>();
  private readonly summaries = new Map<string, Promise<FileSummary | undefined>>();
  private readonly charts = new Map<string, Promise<boolean>>();
  /** The last result of `overlaysNear`, which costs a pass over the whole index. */
  private near: { base: Overlays; key: string; all: Overlays } | undefined;

  constructor(
    private readonly signal: AbortSignal = new AbortController().signal,
    private readonly mayEnter: (folder: string) => boolean = () => true,
  ) {}

  async apply<T extends Analysis>(analysis: T, place: IndexedPath): Promise<T & Analysis> {
    const { index, path } = place;
    const diagnostics = await this.withBuiltSelectors(analysis.diagnostics, place);
    const check = (overlays: Overlays): T & Analysis =>
      withoutFilledIn({ ...analysis, diagnostics }, overlays, path, index.overlays.read);
    const left = check(index.overlays);
    if (!hasFillable(left.diagnostics, path)) return left;

    const overlays = await this.overlaysNear([path], index);
    return overlays === index.overlays ? left : check(overlays);
  }

  /** The kustomizations of the index, and those on the disk that may build these files. */
  async overlaysNear(
    paths: readonly string[],
    { overlays, version }: ObjectIndex,
  ): Promise<Overlays> {
    const more = new Map<string, { readonly summary: FileSummary }>();
    for (const path of new Map(paths.map((each) => [dirname(each), each])).values()) {
      const found = (await this.foldersNear(path)).flatMap((each) => each.kustomizations);

      // The index has the unsaved edits.
      for (const at of found.filter((each) => !overlays.at(each))) {
        const summary = await this.summarize(at);
        if (summary !== undefined) more.set(at, { summary });
      }
    }

    if (more.size === 0) return overlays;

    // The index does not know which files these kustomizations use.
    overlays.readers?.read(ANY_FILE);
    const key = [version, ...more.keys()].join('\0');
    if (this.near?.base === overlays && this.near.key === key) return this.near.all;

    const all = new Overlays(new Map([...overlays.files, ...more]), overlays.readers);
    this.near = { base: overlays, key, all };
    return all;
  }

  /** Whether the build of a folder renders a Helm chart. */
  hasCharts(folder: string): Promise<boolean> {
    return cached(this.charts, folder, () => this.findCharts(folder));
  }

  private async findCharts(top: string): Promise<boolean> {
    const folders = new Set([top]);
    for (const folder of folders) {
      if (folders.size > MAX_FOLDERS || (await this.realPath(folder, top)) === undefined) continue;

      const overlay = (await this.kustomizationIn(folder))?.[1].overlay;
      if (overlay?.hasCharts === true) return true;

      for (const each of overlay?.resources ?? []) folders.add(each);
    }

    return false;
  }

  /** A version in the labels of a kustomization harms only the selectors that it builds. */
  private async withBuiltSelectors(
    diagnostics: readonly LabelDiagnostic[],
    place: IndexedPath,
  ): Promise<readonly LabelDiagnostic[]> {
    if (!isKustomization(place.path) || !diagnostics.some(isVersionWarning)) return diagnostics;

    let hasService = false;
    for await (const kind of this.builtKinds(place)) {
      if (MAY_HAVE_IMMUTABLE_SELECTOR.test(kind)) return diagnostics;

      hasService ||= kind === 'Service';
    }

    if (!hasService) return diagnostics.filter((each) => !isVersionWarning(each));

    return diagnostics.map((each) =>
      isVersionWarning(each) ? { ...each, message: versionText(each.label ?? '', true) } : each,
    );
  }

  /** The kinds that get the labels of a kustomization. Reads the disk, since the index skips most kinds. */
  private async *builtKinds({ index, path }: IndexedPath): AsyncGenerator<string> {
    // A component labels the objects of the kustomizations that use it.
    const isComponent = index.summaryOf(path)?.overlay?.isComponent === true;
    const builders = isComponent ? [...index.overlays.above(path)] : [path];
    if (isComponent && builders.length === 1) yield UNKNOWN_KIND;
    const resources = new Set(builders.map((each) => dirname(each)));
    for (const resource of resources) {
      index.readers?.read(resource);
      const real = await this.realPath(resource, path);
      if (real === undefined || resources.size > MAX_FOLDERS) {
        yield UNKNOWN_KIND;
        return;
      }

      const [at = resource, saved] = (await this.kustomizationIn(resource)) ?? [];
      const { overlay, objects } = index.summaryOf(at) ?? saved ?? {};
      if (overlay === undefined) {
        yield* objects?.length ? objects.map(({ kind }) => kind) : kindsInFile(real);
      } else if (overlay.hasUnknownSelectors) yield UNKNOWN_KIND;
      for (const each of overlay?.resources ?? []) resources.add(each);
    }
  }

  /** Undefined if it is missing, must not be entered, or is on another drive or host than `from`. */
  private async realPath(path: string, from: string): Promise<string | undefined> {
    if (parse(path).root !== parse(from).root) return undefined;

    const real = await realpath(path).catch(() => undefined);
    return real !== undefined && this.mayEnter(real) ? real : undefined;
  }

  /** Stays in the file's repository. Without one, only the folders above the file count. */
  private async foldersNear(file: string): Promise<Folder[]> {
    const { tops, isRepository } = foldersAbove(file);
    const found: Folder[] = [];
    let left = isRepository ? MAX_FOLDERS : 0;
    for (const [i, top] of tops.filter((each) => this.mayEnter(each)).entries()) {
      const own = await this.read(top);
      found.push(own);
      let level = own.folders.filter((folder) => folder !== tops[i - 1]);
      for (let depth = 0; depth < MAX_DEPTH; depth++) {
        if (isRepository && level.length > left) this.isCutShort = true;
        const read: Folder[] = [];
        for (const folder of level.slice(0, left)) read.push(await this.read(folder));
        left -= read.length;
        found.push(...read);
        level = read.flatMap((each) => each.folders);
      }
    }

    return found;
  }

  private read(folder: string): Promise<Folder> {
    this.signal.throwIfAborted();
    return cached(this.folders, folder, () => readFolder(folder));
  }

  private async kustomizationIn(folder: string): Promise<[string, FileSummary] | undefined> {
    for (const path of (await this.read(folder)).kustomizations) {
      const summary = await this.summarize(path);
      if (summary !== undefined) return [path, summary];
    }

    return undefined;
  }

  /** Parses a saved kustomization. Undefined if it cannot be read. */
  private summarize(path: string): Promise<FileSummary | undefined> {
    this.signal.throwIfAborted();
    return cached(this.summaries, path, async () => {
      const bytes = await readSmallFile(path, { signal: this.signal }).catch(() => undefined);
      const place = { fileName: basename(path), folder: dirname(path) };
      return bytes && summarizeFile(decodeText(bytes), place, []);
    });
  }
}

/** Also the kind of an unread or templated object in the index. */
const UNKNOWN_KIND = '';

const MAY_HAVE_IMMUTABLE_SELECTOR = /^(?:Deployment|StatefulSet|DaemonSet|ReplicaSet|\w*List|)$/;

/** Unindented in YAML, since a nested `kind` only refers to an object. */
const KIND_LINE = /(?:^kind|"kind")[ \t]*:[ \t]*["']?(\w*)/gm;

function kindsInFile(path: string): string[] {
  const text = decodeText(readAtOnce(path, MAX_FILE_BYTES) ?? new Uint8Array());
  const kinds = [...text.matchAll(KIND_LINE)].map(([, kind = UNKNOWN_KIND]) => kind);
  return kinds.length > 0 ? kinds : [UNKNOWN_KIND];
}

/** Lists a folder's kustomizations and subfolders. Follows no links, and skips what cannot be read. */
async function readFolder(folder: string): Promise<Folder> {
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
  return {
    folders: entries
      .filter((entry) => entry.isDirectory() && !SKIPPED_FOLDERS.has(entry.name))
      .map(({ name }) => join(folder, name)),
    kustomizations: entries
      .filter((entry) => entry.isFile() && isKustomization(entry.name))
      .map(({ name }) => join(folder, name)),
  };
}
