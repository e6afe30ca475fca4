/** Runs `etcd-list` on the etcd of the cluster. */
import type { CliResult } from '#test/processes/cli';
import { runCommand } from '#test/processes/inProcess';
import type { Cluster } from './setup';

export function etcdList(
  {
    etcdUrl,
    certificates: { ca, clientCert, clientKey },
  }: Pick<Cluster, 'etcdUrl' | 'certificates'>,
  args: readonly string[],
): Promise<CliResult> {
  const env = {
    ETCDCTL_ENDPOINTS: etcdUrl,
    ETCDCTL_CACERT: ca,
    ETCDCTL_CERT: clientCert,
    ETCDCTL_KEY: clientKey,
  };
  return runCommand(args, { env });
}
