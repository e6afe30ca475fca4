/** Variables for `etcd-list`: a busy machine may need more than the default 2 s to connect. */
export const longDialTimeout = { ETCDCTL_DIAL_TIMEOUT: '60s' };
