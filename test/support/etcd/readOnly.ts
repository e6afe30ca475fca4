/** The etcd methods that the product may call. Deliberately not imported from the product. */
export const readOnlyMethods: readonly string[] = [
  '/etcdserverpb.Auth/Authenticate',
  '/etcdserverpb.Auth/RoleGet',
  '/etcdserverpb.Auth/UserGet',
  '/etcdserverpb.Cluster/MemberList',
  '/etcdserverpb.KV/Range',
  '/etcdserverpb.KV/RangeStream',
  '/etcdserverpb.Maintenance/Status',
  '/etcdserverpb.Watch/Watch',
];

/** The gRPC paths that are not in that list. */
export function notReadOnly(paths: Iterable<string>): string[] {
  return [...new Set(paths)].filter((path) => !readOnlyMethods.includes(path));
}
