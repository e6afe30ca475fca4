/** Remembers the paths that an API server refused, since each 403 is in the cluster's audit log. */
import type { Clock } from '#common/time/clock';
import { isForbidden, lacksPermission, type StatusError } from './client/errors';
import type { GetPath } from './client/kubectl';

/** A refusal can pass unnoticed: an API server that starts refuses everybody until it has read the roles. */
const REMEMBERED_MS = 15 * 60_000;

/** `/version`, and the documents that list the groups, versions and resources. */
const DISCOVERY_PATH = /^\/(?:version|api(?:\/[^/]+)?|apis(?:\/[^/]+){0,2})$/;

/**
 * A role that may list none of these rarely allows any other resource. Namespaces
 * would prove nothing: many clusters let everybody list them.
 */
export const EVERYDAY_RESOURCES: ReadonlySet<string> = new Set([
  'pods',
  'services',
  'configmaps',
  'deployments.apps',
  'nodes',
  'persistentvolumes',
]);

interface Refusal {
  readonly error: StatusError;
  /** By the wall clock, which also runs during a sleep. */
  readonly until: number;
}

const withoutQuery = (url: string): string => url.replace(/\?.*/s, '');

/** Whether the error shows that the user lacks a permission, so that asking again will not help. */
function isLasting(path: string, error: unknown): error is StatusError {
  // Every user may read the discovery, and nearly nothing works without it.
  return lacksPermission(error) && !DISCOVERY_PATH.test(path);
}

export class Refusals {
  /** Called when a read that was refused may now succeed. */
  onForgotten: () => void = () => undefined;
  /** The paths of the user's own lists and watches whose latest answer was a 403. */
  readonly ofUser = new Set<string>();
  private readonly byPath = new Map<string, Refusal>();

  /** `beforeRead` may call `forget`. */
  constructor(
    private readonly clock: Clock,
    private readonly beforeRead?: () => Promise<void> | undefined,
  ) {}

  /** Wraps `get` to learn from its replies. An automatic read of a refused path fails without a request. */
  track(get: GetPath, isAutomatic: boolean): GetPath {
    const { byPath, clock, forget, beforeRead } = this;
    return async function* (url, options) {
      if (!options?.isFollowUp) await beforeRead?.();

      // Watching and listing are separate permissions.
      if (options?.onStream) {
        yield* get(url, options);
        return;
      }

      const path = withoutQuery(url);
      const refusal = byPath.get(path);
      if (isAutomatic && refusal && clock.now() < refusal.until) throw refusal.error;

      try {
        yield* get(url, options);
      } catch (error) {
        if (isLasting(path, error)) byPath.set(path, { error, until: clock.now() + REMEMBERED_MS });
        throw error;
      }

      // A list of all namespaces proves the permission for each, but not the other way round.
      forget((each) => each === path || each.replace(/\/namespaces\/[^/]+\//, '/') === path);
    };
  }

  /** Wraps the `get` of the user's own list or watch, to keep `ofUser` current. */
  trackUser(get: GetPath): GetPath {
    const { ofUser } = this;
    return async function* (url, options) {
      try {
        yield* get(url, options);
        ofUser.delete(withoutQuery(url));
      } catch (error) {
        if (isForbidden(error)) ofUser.add(withoutQuery(url));
        throw error;
      }
    };
  }

  readonly forget = (matches: (path: string) => boolean = () => true): void => {
    const paths = [...this.byPath.keys()].filter(matches);
    for (const path of paths) this.byPath.delete(path);
    if (paths.length > 0) this.onForgotten();
  };
}
