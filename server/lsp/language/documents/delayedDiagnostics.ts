/** Keeps half-typed text free of marks: new diagnostics wait for a pause, and old ones clear at once. */
import type { Diagnostic, PublishDiagnosticsParams } from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { localPath } from '#common/files/localPath';
import type { After } from '../worker/documentWorker';

/** How long new diagnostics of any file wait after the last keystroke. @internal */
export const HOLD_MS = 1000;

export class DelayedDiagnostics {
  private readonly opened = new WeakSet<TextDocument>();
  private readonly shown = new Map<string, readonly Diagnostic[]>();
  private readonly held = new Map<string, PublishDiagnosticsParams>();
  /** Set while the user is typing. Call it at shutdown. */
  cancelTimer: (() => void) | undefined;

  constructor(
    private readonly send: (params: PublishDiagnosticsParams) => void,
    private readonly after: After,
  ) {}

  /** Call it when a document is opened or changed. */
  changed(document: TextDocument): void {
    // The first call for a document reports its opening, which is no keystroke.
    if (!this.opened.has(document)) return void this.opened.add(document);

    // These are about the text before the keystroke.
    this.held.delete(fileOf(document));
    this.cancelTimer?.();
    this.cancelTimer = this.after(HOLD_MS, () => this.showAll());
  }

  publish(params: PublishDiagnosticsParams): void {
    const [file, all] = [fileOf(params), params.diagnostics];
    const before = this.shown.get(file) ?? [];
    const kept = this.cancelTimer === undefined ? all : alreadyShown(all, before);
    if (kept.length < all.length) this.held.set(file, params);
    else this.held.delete(file);

    // A partial list is worth sending only if it clears a mark.
    if (kept.length < all.length && kept.length === before.length) return;

    if (kept.length > 0) this.shown.set(file, kept);
    else this.shown.delete(file);
    this.send({ ...params, diagnostics: kept });
  }

  /** Ends the wait until the next keystroke. */
  showAll(): void {
    this.cancelTimer?.();
    this.cancelTimer = undefined;
    for (const params of this.held.values()) this.publish(params);
  }
}

/**
 * Identifies a document by its path, if it has one. The editor may spell the URI of an open file
 * differently than we do for a closed one.
 */
const fileOf = ({ uri }: { readonly uri: string }): string => localPath(uri) ?? uri;

function alreadyShown(all: readonly Diagnostic[], shown: readonly Diagnostic[]): Diagnostic[] {
  const left = shown.map(identityOf);
  return all.filter((mark) => {
    const at = left.indexOf(identityOf(mark));
    if (at >= 0) left.splice(at, 1);
    return at >= 0;
  });
}

/** Identifies a diagnostic across edits. Ignores its position and line numbers, which typing above it changes. */
function identityOf({ code, message }: Diagnostic): string {
  return JSON.stringify([code, message]).replace(/(?:line |:)\d+/g, '');
}
