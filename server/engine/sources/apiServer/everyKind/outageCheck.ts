/** Stops a list of every kind if the API server itself keeps failing, and not just some of its kinds. */
import type { ListTarget } from '#engine/lists/targets/target';
import { asError } from '#engine/store/errors';
import { isForbidden } from '../client/errors';
import { isCustomGroup } from '../discovery';

const MAX_FAILURES_IN_A_ROW = 8;

/** Nothing was sent, since the server keeps failing. */
export class OutageError extends Error {
  constructor(override readonly cause: Error) {
    super(cause.message);
  }
}

/** Whether a failure of this kind shows that the server fails. Secrets can fail alone, if their KMS is down. */
const speaksForServer = ({ name, groupResource }: ListTarget): boolean =>
  !isCustomGroup(groupResource.group) && name !== 'secrets';

/** After many failures in a row, tests the server with a built-in kind: one dead webhook can fail many kinds. */
export class OutageCheck {
  private failures = 0;
  /** The built-in kind that last answered, or else one that was not forbidden. */
  private witness: ListTarget | undefined;
  /** The check that is running, or has failed. */
  private outage: Promise<Error | undefined> | undefined;

  /** `ask` sends the smallest list of a kind. */
  constructor(private readonly ask: (kind: ListTarget) => Promise<unknown>) {}

  /** Waits for a running check. Throws `OutageError` once a check has failed. */
  async requireServer(): Promise<void> {
    const cause = await this.outage;
    if (cause) throw new OutageError(cause);
  }

  noteAnswer(kind: ListTarget): void {
    this.failures = 0;
    if (speaksForServer(kind)) this.witness = kind;
  }

  noteFailure(kind: ListTarget, error: unknown): void {
    // A server that has lost its etcd still answers 403, so that shows neither health nor a fault.
    if (isForbidden(error)) return;

    this.failures++;
    if (speaksForServer(kind)) this.witness ??= kind;
    const { witness } = this;
    if (this.failures >= MAX_FAILURES_IN_A_ROW && witness) this.outage ??= this.check(witness);
  }

  private async check(witness: ListTarget): Promise<Error | undefined> {
    try {
      await this.ask(witness);
      this.failures = 0;
      this.outage = undefined;
      return undefined;
    } catch (error) {
      return asError(error);
    }
  }
}
