/** Kept apart from the report, so that parsing arguments does not load the cost model. */
export const SORTS = ['fetched', 'evaluated', 'requests', 'time', 'bytes'] as const;
/** By fetched : returned, by evaluated : returned, by requests to etcd, by their time and bytes. */
export type MetricsSort = (typeof SORTS)[number];
