import { randomUUID } from 'node:crypto';
import type { Emitter } from '../common/emitter';

/** Sends a request with a new id, and passes on the steps that the server reports under that id. */
export async function followRun<Step extends { readonly runId: string }, T>(
  steps: Emitter<Step>,
  onStep: (step: Step) => void,
  request: (runId: string) => Promise<T>,
): Promise<T> {
  const runId = randomUUID();
  const listening = steps.on((step) => {
    if (step.runId === runId) onStep(step);
  });
  try {
    return await request(runId);
  } finally {
    listening.dispose();
  }
}
