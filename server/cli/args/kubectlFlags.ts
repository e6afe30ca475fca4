/** kubectl's flags that `etcd-list` does not have, and what to do instead. */

const CONNECTS =
  'connect to etcd with --endpoints or --from-manifest. Only get, usage and metrics can ask an API server, with --context';
const ONCE = 'a list is read once. To see changes, run it again';
const AS_JSON = 'use -o json and jq';
const LABELS = 'use -o wide to see the labels';
const BY_NAME = 'name a resource, such as pods. For a query file, use "etcd-list run FILE"';
const NOT_NEEDED = 'leave it out';

const ADVICE: ReadonlyMap<string, string> = new Map([
  ['-w', ONCE],
  ['--watch', ONCE],
  ['--watch-only', ONCE],
  ['--sort-by', 'rows come in the order of their keys. To sort them, use -o json and jq'],
  ['--context', CONNECTS],
  ['--kubeconfig', CONNECTS],
  ['--cluster', CONNECTS],
  ['--server', CONNECTS],
  ['-s', CONNECTS],
  ['--token', CONNECTS],
  ['--as', CONNECTS],
  ['--as-group', CONNECTS],
  ['--certificate-authority', 'use --cacert'],
  ['--client-certificate', 'use --cert'],
  ['--client-key', 'use --key'],
  ['--username', 'use --user'],
  ['--request-timeout', 'use --command-timeout'],
  ['--show-labels', LABELS],
  ['-L', LABELS],
  ['--label-columns', LABELS],
  ['--show-kind', 'use -o name'],
  ['--no-headers', 'use -o name or -o ndjson, which have no headers'],
  ['--template', AS_JSON],
  ['-f', BY_NAME],
  ['--filename', BY_NAME],
  ['--raw', 'run the request as a query: echo "GET /api/v1/pods" | etcd-list run -'],
  ['--ignore-not-found', 'if the object is missing, the exit code is 1'],
  ['--show-managed-fields', '-o json and -o yaml always have them'],
  ['--allow-missing-template-keys', NOT_NEEDED],
  ['--server-print', NOT_NEEDED],
  ['--v', NOT_NEEDED],
  ['-v', NOT_NEEDED],
]);

/** What to do instead of a flag, written as on the command line. */
export function kubectlFlagAdvice(given: string): string | undefined {
  return ADVICE.get(given) ?? (/^-[^-]/.test(given) ? ADVICE.get(given.slice(0, 2)) : undefined);
}
