/**
 * Takes the place of `@grpc/proto-loader` in what ships. `etcd3` would compile its proto files as it
 * is loaded, which takes longer than a list. Our calls bring their own codecs, so the clients of
 * `etcd3` need no methods.
 */
const services = ['KV', 'Watch', 'Lease', 'Cluster', 'Maintenance', 'Auth'];

export function loadSync(): Readonly<Record<string, object>> {
  return Object.fromEntries(services.map((service) => [`etcdserverpb.${service}`, {}]));
}
