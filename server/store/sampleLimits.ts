/** Read limits for all samples of stored objects. */

/** Keys read first to learn the value size. At etcd's limit of 1.5 MiB each, that is 12 MiB. */
export const FIRST_PAGE = 8;
export const LARGEST_PAGE = 1000;
/** Target size of one reply, in bytes. */
export const PAGE_BYTES = 4 * 1024 * 1024;
/** Maximum bytes per sample, so samples of large objects have fewer of them. */
export const MOST_BYTES = 16 * 1024 * 1024;
/** Maximum number of positions to sample, besides the first. */
export const MOST_PLACES = 8;
