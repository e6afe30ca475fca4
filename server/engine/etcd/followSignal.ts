/** Aborts `own` when `outer` aborts. Returns a function that removes the listener. */
export function followSignal(own: AbortController, outer: AbortSignal | undefined): () => void {
  const follow = (): void => own.abort(outer?.reason);
  if (outer?.aborted === true) follow();
  outer?.addEventListener('abort', follow, { once: true });
  return () => outer?.removeEventListener('abort', follow);
}
