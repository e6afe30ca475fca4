/** Fake timers, documents and workers for the language tests. */
import { TextDocument } from 'vscode-languageserver-textdocument';
import type { PublishDiagnosticsParams } from 'vscode-languageserver/node';
import { DiagnosticsPublisher } from '#lsp/language/documents/diagnosticsPublisher';
import type { Severities } from '#selectors/language/diagnostics';
import { MatchCounts } from '#lsp/language/cluster/matchCounts';
import { AnalysisCache } from '#lsp/language/documents/analysisCache';
import { DocumentWorker, type StartThread } from '#lsp/language/worker/documentWorker';
import { RequestHandler } from '#selectors/language/worker/requestHandler';
import type { ToWorker } from '#selectors/language/worker/messages';
import { openDocument } from '#selectors/language/openDocument';
import type { LabelIndex } from '#engine/labelIndex/labelIndex';
import type { StoredLabels } from '#selectors/language/stored/storedLabels';

export class Timers {
  private readonly timers = new Set<{ readonly at: number; readonly action: () => void }>();
  private time = 0;

  readonly now = (): number => this.time;

  readonly after = (ms: number, action: () => void): (() => void) => {
    const timer = { at: this.time + ms, action };
    this.timers.add(timer);
    return () => {
      this.timers.delete(timer);
    };
  };

  get size(): number {
    return this.timers.size;
  }

  /** Advances the clock and runs the timers that are due, earliest first. */
  pass(ms: number): void {
    const until = this.time + ms;
    for (;;) {
      const [next] = [...this.timers].filter(({ at }) => at <= until).sort((a, b) => a.at - b.at);
      if (next === undefined) break;
      this.timers.delete(next);
      this.time = next.at;
      next.action();
    }
    this.time = Math.max(this.time, until);
  }
}

interface DiagnosticsOf {
  readonly timers?: Timers;
  readonly severities?: () => Severities;
}

/** A publisher on fake timers, without stored labels. Records what it publishes. */
export function diagnosticsOf(
  analyses: AnalysisCache,
  { timers = new Timers(), severities = () => ({}) }: DiagnosticsOf = {},
) {
  const published: PublishDiagnosticsParams[] = [];
  const diagnostics = new DiagnosticsPublisher({
    analyses,
    stored: nothingStored,
    counts: new MatchCounts(),
    severities,
    publish: (params) => published.push(params),
    after: timers.after,
    now: timers.now,
  });
  return { diagnostics, timers, published };
}

export const documentOf = (text: string, uri = 'file:///a/b.yaml', languageId = 'yaml') =>
  TextDocument.create(uri, languageId, 1, text);

/** Replaces the whole text and increments the version. */
export function change(document: TextDocument, text: string): void {
  TextDocument.update(document, [{ text }], document.version + 1);
}

/** A worker's thread that is this one. `deliver` decides when each reply arrives. */
export function inProcessThread(deliver: (pass: () => void) => void = queueMicrotask): StartThread {
  const handler = new RequestHandler(openDocument);
  return ({ received }) => ({
    send: (message: ToWorker) => {
      const answer = handler.handle(message);

      // A real thread's answers are copies.
      if (answer !== undefined) deliver(() => received(structuredClone(answer)));
    },
    cancel: () => undefined,
    end: () => undefined,
  });
}

/** A worker in the same thread. Its replies wait between `hold` and `letGo`. */
export function inProcessWorker(timers = new Timers()) {
  const held: (() => void)[] = [];
  let isHolding = false;
  const worker = new DocumentWorker({
    startThread: inProcessThread((pass) => (isHolding ? held.push(pass) : queueMicrotask(pass))),
    after: timers.after,
    fault: (text) => {
      throw new Error(text);
    },
  });
  return {
    worker,
    analyses: new AnalysisCache(worker),
    readWorkspace: () => Promise.resolve(),
    hold: () => {
      isHolding = true;
    },
    letGo: () => {
      isHolding = false;
      for (const pass of held.splice(0)) pass();
    },
  };
}

/** A label store without any data. */
export const nothingStored: StoredLabels = {
  isFrom: () => false,
  isMetadataOnly: false,
  listsSecrets: () => false,
  index: () => undefined,
  whenReady: () => Promise.resolve(undefined),
  state: () => ({ state: 'idle' }),
  requestIndex: () => undefined,
  ageMs: () => undefined,
  isOld: () => false,
  forget: () => undefined,
  whenNamespaces: () => Promise.resolve(undefined),
  customResources: [],
  whenCustomResources: () => Promise.resolve([]),
  whenDefinition: () => Promise.resolve([]),
  unservedBuiltIns: undefined,
  keysRead: 0,
  onChanged: () => () => undefined,
};

/** A label store that returns the same index for every resource. */
export const storedIn = (index: LabelIndex | undefined): StoredLabels => ({
  ...nothingStored,
  index: () => index,
  whenReady: () => Promise.resolve(index),
  requestIndex: () => index,
});
