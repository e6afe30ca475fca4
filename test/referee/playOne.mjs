// Replays one plan, for `npm run test:referee -- --replay FILE` and `--seed N --case NAME:N`.
import { pathToFileURL } from 'node:url';

/**
 * Resolves to the exit code. `prepare` gets etcd and the oracle, and returns nonzero if it cannot.
 */
export async function playOne({ replay, seed, case: name }, prepare) {
  // Imported late: the packages may only just have been installed.
  const { bundle } = await import('./bundle.mjs');
  const file = await bundle('test/referee/replay.ts', 'replay', { plainGrpc: true });
  const { default: player } = await import(pathToFileURL(file).href);
  const plan = await planFor(player, { replay, seed, name });
  if (plan === undefined) return 2;
  return prepare() || (await player.replay(plan));
}

/** Prints the reason and returns undefined if there is no such plan. */
async function planFor({ planFrom, planOfCase, ReplayRefusal }, { replay, seed, name }) {
  try {
    return await (replay === undefined ? planOfCase(name, Number(seed)) : planFrom(replay));
  } catch (error) {
    if (!(error instanceof ReplayRefusal)) throw error;
    console.error(`referee: ${error.message}`);
    return undefined;
  }
}
