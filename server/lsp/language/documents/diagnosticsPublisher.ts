/** Publishes diagnostics: at once for a newly opened document, otherwise after a pause in typing. */
import {
  DiagnosticSeverity,
  DiagnosticTag,
  type Diagnostic as LspDiagnostic,
  type PublishDiagnosticsParams,
} from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { localPath } from '#common/files/localPath';
import { withComments } from '#selectors/checks/checkFile';
import { projectProblems } from '#selectors/checks/project/projectFile';
import { onDisk } from '#selectors/language/across/places';
import {
  diagnostic,
  type Diagnostic,
  chosenLevel,
  type Classified,
  type Severities,
  type DiagnosticLevel,
  sumCounts,
  totalCount,
  limitDiagnostics,
  omittedText,
  type LimitedDiagnostics,
} from '#selectors/language/diagnostics';
import { ruleOf } from '#selectors/language/rules';
import { shownMessage } from '#selectors/language/firstSentence';
import type { StoredLabels } from '#selectors/language/stored/storedLabels';
import type { SourceId } from '#protocol/connections/sources';
import { ASK_AGAIN } from '../../editor/failures';
import type { AnalysisCache } from './analysisCache';
import { documentDiagnostics, FIRST_CHARACTER } from './documentDiagnostics';
import { locationOf } from '../features/goToSelected';
import type { MatchCounts } from '../cluster/matchCounts';
import type { SeveritiesOf } from '../workspace/projectSettings';
import { rangeOf } from '../queryFiles/queryFeatures';
import type { After } from '../worker/documentWorker';

/** Shown beside each diagnostic. */
export const SOURCE = 'etcd LIST';

/** Maximum diagnostics shown for one document. An extra one says how many are left. */
export const MAX_DIAGNOSTICS = 1000;

/** Shortest delay. With less, the text would be analyzed between any two keystrokes. */
export const MIN_DELAY_MS = 150;

/** Longest delay, however long an analysis takes. */
export const MAX_DELAY_MS = 500;

/** Share of the time that may go into analyses while the user types without a rest. */
const SHARE = 1 / 2;

/** Delay after a change in the text, by the duration of the last analysis. */
export function diagnosticsDelay(tookMs = 0): number {
  return Math.min(MAX_DELAY_MS, Math.max(MIN_DELAY_MS, tookMs / SHARE));
}

export interface PublisherParts {
  readonly analyses: AnalysisCache;
  readonly stored: StoredLabels;
  readonly counts: MatchCounts;
  readonly severities: SeveritiesOf;
  readonly publish: (params: PublishDiagnosticsParams) => void;
  readonly after: After;
  /** Milliseconds of a monotonic clock. */
  readonly now: () => number;
}

interface OpenDocument {
  readonly document: TextDocument;
  /** Duration of its last analysis; undefined before the first. */
  tookMs?: number;
  /** Cancels the scheduled update. */
  cancel?: () => void;
  /** Number of the latest update: earlier ones are outdated. */
  update: number;
  shown?: LspDiagnostic[];
}

export class DiagnosticsPublisher {
  private readonly open = new Map<string, OpenDocument>();

  constructor(private readonly parts: PublisherParts) {}

  /** Updates these documents, or all, after a change of something else than their text. */
  refresh(uris: Iterable<string> = this.open.keys()): void {
    for (const uri of uris) {
      const open = this.open.get(uri);
      if (open !== undefined) this.schedule(open, diagnosticsDelay(open.tookMs));
    }
  }

  /** Updates all documents without a delay, and returns what is published. */
  async checkNow(): Promise<LspDiagnostic[]> {
    for (const open of this.open.values()) {
      open.cancel?.();
      await this.update(open);
    }

    return [...this.open.values()].flatMap(({ shown = [] }) => shown);
  }

  /** Call it when a document is opened or changed. */
  changed(document: TextDocument): void {
    const known = this.open.get(document.uri);
    if (known?.document === document) {
      this.schedule(known, diagnosticsDelay(known.tookMs));
      return;
    }

    known?.cancel?.();
    const opened: OpenDocument = { document, update: 0 };
    this.open.set(document.uri, opened);
    this.schedule(opened, 0);
  }

  closed(uri: string): void {
    this.open.get(uri)?.cancel?.();
    this.open.delete(uri);
    this.parts.analyses.delete(uri);
    this.parts.publish({ uri, diagnostics: [] });
  }

  /** Replaces the update that is already scheduled. */
  private schedule(open: OpenDocument, ms: number): void {
    open.cancel?.();
    open.cancel = this.parts.after(ms, () => void this.update(open));
  }

  private async update(open: OpenDocument): Promise<void> {
    const { document } = open;
    const { uri, version } = document;
    const update = ++open.update;

    // False once the document is closed, reopened or changed, or a later update has begun.
    const isCurrent = (): boolean =>
      this.open.get(uri) === open && document.version === version && open.update === update;
    const startedAt = this.parts.now();
    const source = this.parts.analyses.cluster?.store.connection?.id;
    const result = await this.parts.analyses.get(document);
    const severities = await this.parts.severities(uri);
    if (!isCurrent()) return;

    const sources = { ...this.parts, severities: () => severities };
    const found = await documentDiagnostics(result, sources, isCurrent);
    if (!isCurrent()) return;

    open.tookMs = this.parts.now() - startedAt;
    const [path, text] = [localPath(uri) ?? '', document.getText()];
    const kept = projectProblems(path, text) ?? withComments(text, path, found);
    const diagnostics = lspDiagnostics(
      document,
      { ...found, diagnostics: kept },
      severities,
      source,
    );
    open.shown = diagnostics;
    this.parts.publish({ uri, version, diagnostics });
  }
}

/** Converts diagnostics for the editor. Keeps the most severe ones, and adds one that says how many more there are. */
export function lspDiagnostics(
  document: TextDocument,
  found: LimitedDiagnostics,
  severities: Severities,
  source?: SourceId,
): LspDiagnostic[] {
  const isShown = (each: Classified): boolean => chosenLevel(each, severities) !== 'off';
  const shown = found.diagnostics.filter(isShown);
  const shownAs = (each: Classified): DiagnosticLevel => {
    const severity = chosenLevel(each, severities);
    return severity === 'off' ? 'hint' : severity;
  };

  const limited = limitDiagnostics(shown, MAX_DIAGNOSTICS, shownAs);
  const omitted = totalCount(sumCounts([limited.omitted, found.omitted]), (code) =>
    isShown({ code }),
  );
  const text = omittedText(limited.diagnostics.length, omitted);
  const more =
    omitted > 0 && isShown({ code: 'more-findings' })
      ? [diagnostic('more-findings', text, FIRST_CHARACTER)]
      : [];
  return [...more, ...limited.diagnostics].map((each) =>
    diagnosticOf(document, each, shownAs(each), source),
  );
}

const severityNumbers: Readonly<Record<DiagnosticLevel, DiagnosticSeverity>> = {
  error: DiagnosticSeverity.Error,
  warning: DiagnosticSeverity.Warning,
  information: DiagnosticSeverity.Information,
  hint: DiagnosticSeverity.Hint,
};

const TAGS = { unnecessary: DiagnosticTag.Unnecessary, deprecated: DiagnosticTag.Deprecated };

/** Words a diagnostic for the editor, where saving again does not repeat a refused read. */
export function editorMessage(found: Diagnostic, document: TextDocument): string {
  const message = shownMessage(found, document.getText());
  return found.lacksPermission ? `${message} ${ASK_AGAIN}` : message;
}

function diagnosticOf(
  document: TextDocument,
  found: Diagnostic,
  severity: DiagnosticLevel,
  source: SourceId | undefined,
): LspDiagnostic {
  const { tag } = ruleOf(found.code);
  return {
    range: rangeOf(document, found.span),
    severity: severityNumbers[severity],
    code: found.code,
    source: SOURCE,
    message: editorMessage(found, document),
    ...(found.related && {
      relatedInformation: found.related.map(onDisk).map((place) => ({
        location: locationOf(place, document.uri, { cluster: found.cluster ?? '', source }),
        message: place.message,
      })),
    }),
    ...(tag && { tags: [TAGS[tag]] }),
  };
}
