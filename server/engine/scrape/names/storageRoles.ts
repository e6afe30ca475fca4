/** The metrics that say how much an API server stores and writes. */
import type { MetricRole } from './metricRole';

/** Our name for the figures of `uniq -c`. */
export const COUNTED_KEYS = 'etcd_counted_keys';

export const COUNTS: readonly string[] = [
  COUNTED_KEYS,
  'apiserver_resource_objects',
  'apiserver_storage_objects',
  // Up to Kubernetes 1.22.
  'etcd_object_counts',
];
export const SIZES: readonly string[] = ['apiserver_resource_size_estimate_bytes'];
/** Newest name first. */
export const DATABASE_SIZES: readonly string[] = [
  'apiserver_storage_size_bytes',
  'apiserver_storage_db_total_size_in_bytes',
  'etcd_db_total_size_in_bytes',
];
export const API_REQUESTS = 'apiserver_request_total';

/** Metric names in etcd's own `/metrics`. */
export const MEMBER = {
  size: 'etcd_mvcc_db_total_size_in_bytes',
  oldSize: 'etcd_debugging_mvcc_db_total_size_in_bytes',
  inUse: 'etcd_mvcc_db_total_size_in_use_in_bytes',
  quota: 'etcd_server_quota_backend_bytes',
  alarm: 'etcd_debugging_server_alarms',
  hasLeader: 'etcd_server_has_leader',
  leaderChanges: 'etcd_server_leader_changes_seen_total',
} as const;
/** The names of etcd's own latency histograms. */
export const DELAYS = {
  fsync: 'etcd_disk_wal_fsync_duration_seconds',
  commit: 'etcd_disk_backend_commit_duration_seconds',
  peer: 'etcd_network_peer_round_trip_time_seconds',
} as const;
export type Delay = keyof typeof DELAYS;
export const MEMBER_METRICS: readonly string[] = [
  ...Object.values(MEMBER),
  ...Object.values(DELAYS).flatMap((name) => [`${name}_bucket`, `${name}_sum`, `${name}_count`]),
];

const WHOLE = [...COUNTS, ...SIZES, ...DATABASE_SIZES, API_REQUESTS, ...MEMBER_METRICS];

export const STORAGE_ROLES: ReadonlyMap<string, MetricRole> = new Map<string, MetricRole>([
  ...WHOLE.map((name): [string, MetricRole] => [name, 'sample']),
  ['etcd_requests_total', 'requests'],
  ['etcd_request_errors_total', 'requestErrors'],
  ['kubernetes_build_info', 'build'],
  ['process_start_time_seconds', 'start'],
  ['go_memstats_last_gc_time_seconds', 'lastGc'],
]);
