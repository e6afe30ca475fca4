/** Remembers the paths that an API server refused, since each 403 is in the cluster's audit log. */
import { isForbidden, needsLogin, type StatusError } from './client/errors';
import type { GetPath } from './client/kubectl';

export class Refusals {
  /** Called when a read that was refused may now succeed. */
  onForgotten: () => void = () => undefined;
  private readonly byPath = new Map<string, StatusError>();

  /** `beforeRead` may call `forget`. */
  constructor(private readonly beforeRead?: () => Promise<void> | undefined) {}

  /** Wraps `get` to learn from its replies. An automatic read of a refused path fails without a request. */
  track(get: GetPath, isAutomatic: boolean): GetPath {
    const { byPath, forget, beforeRead } = this;
    return async function* (url, options) {
      await beforeRead?.();
      // Watching and listing are separate permissions.
      if (options?.onStream) {
        yield* get(url, options);
        return;
      }
      const path = url.replace(/\?.*/s, '');
      const refusal = byPath.get(path);
      if (isAutomatic && refusal) throw refusal;
      try {
        yield* get(url, options);
      } catch (error) {
        // A user who is not logged in may get a 403 too, and only another request renews the login.
        if (isForbidden(error) && !needsLogin(error)) byPath.set(path, error);
        throw error;
      }
      // A list of all namespaces proves the permission for each, but not the other way round.
      forget((each) => each === path || each.replace(/\/namespaces\/[^/]+\//, '/') === path);
    };
  }

  readonly forget = (matches: (path: string) => boolean = () => true): void => {
    const paths = [...this.byPath.keys()].filter(matches);
    for (const path of paths) this.byPath.delete(path);
    if (paths.length > 0) this.onForgotten();
  };
}
