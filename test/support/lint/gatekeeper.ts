/** Holds calls of one method until released. */
export class Gatekeeper {
  private held: string | undefined;
  private release: () => void = () => undefined;
  private open: Promise<void> = Promise.resolve();

  hold(method: string): void {
    this.held = method;
    this.open = new Promise((resolve) => {
      this.release = resolve;
    });
  }

  letGo(): void {
    this.held = undefined;
    this.release();
  }

  readonly onCall = (method: string): Promise<void> | undefined =>
    this.held !== undefined && method.endsWith(this.held) ? this.open : undefined;
}
