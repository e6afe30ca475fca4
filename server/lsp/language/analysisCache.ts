/** The analyses of open documents, one for each version. */
import type { DocumentAnalysis } from '../../language/model';
import type { DocumentWorker, HeldDocument, NoResultReason } from './documentWorker';

export type AnalysisResult =
  | { readonly done: true; readonly analysis: DocumentAnalysis }
  | { readonly done: false; readonly why: NoResultReason };

export class AnalysisCache {
  private readonly byUri = new Map<
    string,
    { readonly version: number; readonly result: Promise<AnalysisResult> }
  >();

  constructor(private readonly worker: DocumentWorker) {}

  /** Never rejects. */
  get(document: HeldDocument): Promise<AnalysisResult> {
    const { uri, version } = document;
    const known = this.byUri.get(uri);
    if (known?.version === version) return known.result;
    const result = this.analyze(document);
    this.byUri.set(uri, { version, result });
    return result;
  }

  /** The custom resources have changed, so that each document must be analyzed again. */
  clear(): void {
    this.byUri.clear();
  }

  delete(uri: string): void {
    this.byUri.delete(uri);
    this.worker.forget(uri);
  }

  private async analyze(document: HeldDocument): Promise<AnalysisResult> {
    const answer = await this.worker.request(document, 'analyze', null);
    return answer.answered
      ? { done: true, analysis: answer.value }
      : { done: false, why: answer.why };
  }
}
