/** Work-done progress that never makes the work wait for the client. */
import type { WorkDoneProgressServerReporter } from 'vscode-languageserver/node';

export interface Progress {
  /** Aborts when the user cancels the progress notification. */
  readonly signal: AbortSignal;
  report(text: string): void;
  end(): void;
}

/** Work that ends within `delayMs` shows no progress. */
export type StartProgress = (title: string, isCancellable?: boolean, delayMs?: number) => Progress;

/**
 * Returns a function that starts a progress indicator in the editor. `create` asks the client for a
 * reporter; a client without progress gives one that does nothing.
 */
export function progressStarter(
  create: () => Promise<WorkDoneProgressServerReporter>,
): StartProgress {
  return (title, isCancellable = true, delayMs = 0) => {
    const stop = new AbortController();
    let reporter: WorkDoneProgressServerReporter | undefined;
    let latest: string | undefined;
    let ended = false;
    const begin = async (): Promise<void> => {
      const created = await create();
      created.begin(title, undefined, latest, isCancellable);
      created.token.onCancellationRequested(() => stop.abort());
      if (ended) created.done();
      else reporter = created;
    };

    // A client that refuses has no progress to show; the work goes on.
    const start = (): void => void begin().catch(() => undefined);
    const timer = delayMs > 0 ? setTimeout(start, delayMs) : undefined;
    if (timer === undefined) start();
    return {
      signal: stop.signal,
      report: (text) => {
        latest = text;
        reporter?.report(text);
      },
      end: () => {
        ended = true;
        clearTimeout(timer);
        reporter?.done();
        reporter = undefined;
      },
    };
  };
}
