/** Shows what a slow read has found so far. */

/** A read that ends sooner sends nothing: rows that keep moving are hard to click. */
const INTERVAL_MS = 500;

/** Runs `read`, and sends its newest partial result at intervals until it ends. */
export async function withPartialResults<Part, Whole>(
  send: (soFar: Part) => void,
  read: (onPartial: (soFar: Part) => void) => Promise<Whole>,
): Promise<Whole> {
  let unsent: Part | undefined;
  const timer = setInterval(() => {
    if (unsent !== undefined) send(unsent);
    unsent = undefined;
  }, INTERVAL_MS);
  try {
    return await read((soFar) => (unsent = soFar));
  } finally {
    clearInterval(timer);
  }
}
