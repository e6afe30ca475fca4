/** The analyses of open documents, one for each version. */
import { isStoredObjectUri } from '#protocol/messages/storedObject';
import { checkFile, type Known } from '#selectors/checks/checkFile';
import type { ClusterView } from '#selectors/checks/cluster/clusterView';
import type { CheckedTemplate } from '#selectors/helm/model';
import type { IndexedPath } from '#selectors/language/across/checkAcross';
import { withCountedSelectors } from '../cluster/countedSelector';
import type { DocumentWorker, HeldDocument, WorkerResult } from '../worker/documentWorker';
import type { OpenCharts } from '../charts/openCharts';
import type { OpenCluster } from '../cluster/openCluster';
import { WorkspaceObjects } from '../workspace/workspaceObjects';
import type { DocumentAnalysis } from '#selectors/language/documentAnalysis';

export type AnalysisResult = WorkerResult<'analyze'>;

interface CachedAnalysis {
  readonly version: number;
  /** The analysis of the document alone, without the checks across files. */
  readonly result: Promise<AnalysisResult>;
  place?: IndexedPath;
  /** The result of `checkFile`, for one version of the index, one render and one state of the cluster. */
  checked?: {
    readonly indexVersion: string;
    readonly rendered: CheckedTemplate | undefined;
    readonly cluster: object | undefined;
    readonly result: Promise<DocumentAnalysis>;
  };
}

export class AnalysisCache {
  private readonly byUri = new Map<string, CachedAnalysis>();

  constructor(
    private readonly worker: DocumentWorker,
    private readonly objects = new WorkspaceObjects(),
    readonly charts?: OpenCharts,
    readonly cluster?: OpenCluster,
  ) {}

  /** Never rejects. */
  async get(document: HeldDocument): Promise<AnalysisResult> {
    const [cached, result, place] = await this.index(document);
    if (!result.answered || place === undefined) return result;

    const indexVersion = this.objects.versionAt(place);
    const rendered = this.charts?.templateOf(document);
    const view = this.cluster?.viewOf(place.path);
    const cluster = view ?? this.cluster?.store.connection;
    let { checked } = cached;
    if (
      checked?.indexVersion !== indexVersion ||
      checked.rendered !== rendered ||
      checked.cluster !== cluster
    ) {
      checked = {
        indexVersion,
        rendered,
        cluster,
        result: this.check(result.value, place, rendered, view),
      };
    }

    cached.checked = checked;
    return { answered: true, value: await checked.result };
  }

  /** Analyzes the document alone, and puts it into the index. An outdated text gets no place there. */
  private async index(
    document: HeldDocument,
  ): Promise<readonly [CachedAnalysis, AnalysisResult, IndexedPath?]> {
    const { uri, version } = document;
    let cached = this.byUri.get(uri);
    if (cached?.version !== version) {
      cached = { version, result: this.worker.request(document, 'analyze', null) };
    }

    this.byUri.set(uri, cached);
    let result = await cached.result;

    // Without selectors, nothing in the document is counted on the open connection.
    if (result.answered && isStoredObjectUri(uri)) {
      result = { ...result, value: { ...result.value, selectors: [] } };
    }

    if (!result.answered || this.byUri.get(uri) !== cached) return [cached, result];

    cached.place ??= this.objects.setOpen(uri, result.value.summary, document.getText());
    return [cached, result, cached.place];
  }

  private async check(
    alone: DocumentAnalysis,
    place: IndexedPath,
    rendered: CheckedTemplate | undefined,
    view: ClusterView | undefined,
  ): Promise<DocumentAnalysis> {
    const known = this.objects.knownAt(place);
    if (view !== undefined) known.onNeedsOthers?.();

    // The findings of a render have no place in a text that has changed since.
    const isOutdated = rendered === undefined && this.charts?.applied.has(place.path) === true;
    const cluster = isOutdated ? undefined : view?.findingsOf(place.path);

    // A code lens shows the note of a template.
    const template = rendered && { ...rendered, note: undefined };
    const checked = await checkFile(alone, { ...known, rendered: template, cluster });
    const matchedInCluster = cluster?.selectors.flatMap((it) => (it.isMatched ? it.start : []));
    const analysis = { ...checked, matchedInCluster };
    return this.cluster ? withCountedSelectors(analysis, place, this.cluster) : analysis;
  }

  /** What is known of the other files at a place. */
  knownAt(place: IndexedPath): Known {
    return this.objects.knownAt(place);
  }

  /** The indexes to search from a place, without a chart's. */
  placesFrom(place: IndexedPath): IndexedPath[] {
    return this.objects.placesFrom(place);
  }

  /** Where the document is in the index, once it is analyzed. */
  placeOf(uri: string): IndexedPath | undefined {
    return this.byUri.get(uri)?.place;
  }

  /** The indexes to search for a document. Completion asks at each keystroke, so it runs no check. */
  async placesOf(document: HeldDocument): Promise<IndexedPath[]> {
    await this.index(document);
    const inChart = this.charts?.placeOf(document);
    if (inChart !== undefined) return [inChart];

    const place = this.placeOf(document.uri);
    return place === undefined ? [] : this.objects.placesFrom(place);
  }

  /** The custom resources have changed, so that each document must be analyzed again. */
  clear(): void {
    this.byUri.clear();
  }

  delete(uri: string): void {
    this.byUri.delete(uri);
    this.worker.forget(uri);
    this.cluster?.close(uri);
    this.objects.close(uri);
  }
}
