/** Passes the question of a paused list or watch to the user. */
import type { PanelClient } from '#protocol/messages/panelRpc';
import { handleOfRun, type Run } from './run';

/** Lets the read with this id go on if the user agrees. Otherwise it returns false, and the caller stops the read. */
export async function askToReadOn(
  rpc: PanelClient,
  run: Run,
  id: string,
  text: string,
): Promise<boolean> {
  const question = { text, resource: run.query.resource, handle: handleOfRun(run), isRest: true };
  try {
    const { yes } = await rpc.call('confirmUnlimited', question);
    if (yes) await rpc.call('readOn', { id });
    return yes;
  } catch {
    // Without an answer, the read would wait for ever.
    return false;
  }
}
