/** Our own reads, such as samples, counts and completion, fetch at most one whole Secret. */
import { NeedsAcceptError } from './client/errors';
import type { GetPath } from './client/kubectl';

const SECRETS_PATH = /^\/api\/v1\/(?:namespaces\/[^/]+\/)?secrets$/;

/**
 * Wraps `get` so that our own lists do not download Secrets in bulk. Use one for each job. Its first
 * list of whole Secrets gets a limit of 1. A second one throws `NeedsAcceptError`, and so does a list
 * of metadata or of table rows through kubectl.
 */
export function sparingSecrets(get: GetPath): GetPath {
  let hasReadOne = false;
  return (path, options) => {
    const { pathname, searchParams: query } = new URL(path, 'https://server.invalid');
    const namesOne = query.get('fieldSelector')?.startsWith('metadata.name=') === true;
    if (!SECRETS_PATH.test(pathname) || (namesOne && pathname.includes('/namespaces/'))) {
      return get(path, options);
    }

    if (options?.accept?.includes(';as=') === true) {
      return get(path, { ...options, needsAccept: true });
    }

    if (hasReadOne) throw new NeedsAcceptError('our own reads fetch at most one whole Secret');

    hasReadOne = true;
    query.set('limit', '1');
    return get(`${pathname}?${query.toString()}`, options);
  };
}
