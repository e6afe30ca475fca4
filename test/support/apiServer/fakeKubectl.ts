/** A kubectl that answers from a shell script and records its arguments. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const page = (name: string, token: string): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'SecretList',
    metadata: { resourceVersion: '7', continue: token },
    items: [
      { metadata: { namespace: 'web', name }, type: 'Opaque', data: { key: 'aHVudGVyMg==' } },
    ],
  });

/** Each list of Secrets fetches 700 keys. The size of events is unknown. */
const CLUSTER = `case "$*" in
config*) printf 'prod\\nstaging\\n' ;;
*/metrics) lists=$(grep -c /secrets "$0.log"); cat <<END
process_start_time_seconds 1000
apiserver_resource_objects{group="",resource="events"} 9000
apiserver_resource_objects{group="",resource="nodes"} 0
apiserver_resource_objects{group="",resource="pods"} 3000
apiserver_resource_objects{group="",resource="secrets"} 700
apiserver_resource_size_estimate_bytes{group="",resource="events"} -1
apiserver_resource_size_estimate_bytes{group="",resource="pods"} 9e+06
apiserver_resource_size_estimate_bytes{group="",resource="secrets"} 2.7e+07
apiserver_storage_list_total{group="",resource="secrets"} $((lists + 5))
apiserver_storage_list_fetched_objects_total{group="",resource="secrets"} $((700 * (lists + 5)))
apiserver_storage_list_evaluated_objects_total{group="",resource="secrets"} $((650 * (lists + 5)))
apiserver_storage_list_returned_objects_total{group="",resource="secrets"} $((lists + 5))
etcd_requests_total{group="",operation="list",resource="secrets"} $((3 * (lists + 5)))
END
;;
*continue=*) echo '${page('second', '')}' ;;
*) echo '${page('first', 'next')}' ;;
esac`;

/** Answers the lookup of the server's URL, which precedes the first request. */
export const CONFIG_VIEW = `[ "$1 $2" = 'config view' ] && echo server=https://cluster.test && exit`;

/** `before` runs first, and may exit. Returns a function that reads the calls so far, except `config view`. */
export function writeFakeKubectl(folder: string, before = ''): () => string[] {
  const program = join(folder, 'kubectl');
  mkdirSync(folder, { recursive: true });
  writeFileSync(`${program}.log`, '');
  writeFileSync(
    program,
    `#!/bin/sh\n${CONFIG_VIEW}\necho "$*" >> "$0.log"\n${before}\n${CLUSTER}\n`,
    {
      mode: 0o755,
    },
  );
  return () => readFileSync(`${program}.log`, 'utf8').split('\n').filter(Boolean);
}
