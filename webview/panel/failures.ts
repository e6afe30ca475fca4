/** Reports failures of requests other than lists. */
import { isElsewhere } from './run/run';
import { nameOf } from './state';
import type { Store } from './store';
import { otherConnectionText } from './texts';
import { failureIn, type Failure } from '#protocol/messages/errors';

/** Runs an action. If it fails, shows the failure and returns undefined. A cancellation is not shown. */
export async function attempt<T>(store: Store, action: () => Promise<T>): Promise<T | undefined> {
  try {
    return await action();
  } catch (error) {
    const failure = failureOfError(error);
    if (failure.code !== 'cancelled') store.dispatch({ type: 'trouble', failure });
    return undefined;
  }
}

/** Shows an error and returns true if the rows came from another connection. */
export function reportOtherConnection(store: Store, run = store.state.run): boolean {
  const { status } = store.state;
  if (!run || !isElsewhere(run, status)) return false;

  const sentence = otherConnectionText(run, nameOf(status));
  store.dispatch({ type: 'trouble', failure: { code: 'notConnected', sentence } });
  return true;
}

export function failureOfError(error: unknown): Failure {
  const text = error instanceof Error ? error.message : String(error);
  return (
    failureIn(error) ?? {
      code: 'internal',
      sentence: `Unexpected error in the panel: ${text}.`,
    }
  );
}
