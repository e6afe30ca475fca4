import { CancellationTokenSource, type CancellationToken } from 'vscode-jsonrpc';

/**
 * Debounces requests and delivers only the newest response.
 */
export class Latest<Q, A> {
  private timer: ReturnType<typeof setTimeout> | undefined;
  private newest = new CancellationTokenSource();

  constructor(
    private readonly delayMs: number,
    private readonly ask: (question: Q, token: CancellationToken) => Promise<A>,
    private readonly take: (question: Q, answer: A) => void,
    private readonly fail: (error: unknown) => void,
  ) {}

  /** Cancels the previous request and ignores its response. */
  request(question: Q, now = false): void {
    this.cancel();
    const { newest } = this;
    const go = (): void => {
      this.ask(question, newest.token).then(
        (answer) => {
          if (newest === this.newest) this.take(question, answer);
        },
        (error: unknown) => {
          if (newest === this.newest) this.fail(error);
        },
      );
    };

    if (now) go();
    else this.timer = setTimeout(go, this.delayMs);
  }

  /** Cancels the request and reports it as failed. */
  stop(): void {
    this.newest.cancel();
  }

  cancel(): void {
    clearTimeout(this.timer);
    this.stop();
    this.newest = new CancellationTokenSource();
  }
}
