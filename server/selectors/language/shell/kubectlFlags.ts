/**
 * Flags of `kubectl get`.
 *
 * Upstream (Kubernetes 1.37): `NewCmdGet` and its print flags in `kubectl/pkg/cmd/get`, `ConfigFlags`
 * of `cli-runtime/pkg/genericclioptions`, logging and profiling flags of kubectl itself.
 */
import {
  OUTPUT_HAS_NO_EFFECT,
  otherFlag,
  requestFlag,
  type ShellFlag,
  type FlagNames,
  type FlagUse,
  type FlagValue,
} from './flags';

const WATCH_FLAGS: readonly string[] = ['watch', 'watch-only', 'output-watch-events'];

/** The values of `--output` that print a part of each object. Unlike the table, they ask for all of it. */
export const PARTIAL_OUTPUT = /^(?:name|jsonpath|custom-columns|go-template)/;

/** Whether `kubectl get` has the server print its table. */
export function asksForTable(uses: readonly FlagUse[]): boolean {
  const valueOf = (name: string): string =>
    uses.findLast(({ flag }) => flag.name === name)?.value?.text ?? '';
  const isTable = ['', 'wide'].includes(valueOf('output')) && valueOf('template') === '';
  return isTable && !/^[0fF]/.test(valueOf('server-print'));
}

export const RUNS_FIRST_LIST = 'A query file runs only the first list of a watch.';
const FILES = 'Files are not supported: name a resource.';
const SUBRESOURCE = 'A subresource is not stored by itself: leave it out to read the object.';

const ignoredFlag = (names: FlagNames, value: FlagValue): ShellFlag =>
  otherFlag(names, value, 'ignored', '');
const refusedFlag = (names: FlagNames, value: FlagValue, why: string): ShellFlag =>
  otherFlag(names, value, 'refused', why);
const outputFlag = (names: FlagNames, value: FlagValue = 'text'): ShellFlag =>
  otherFlag(names, value, 'noEffect', OUTPUT_HAS_NO_EFFECT);
const connectionFlag = (names: FlagNames, value: FlagValue = 'text'): ShellFlag =>
  otherFlag(names, value, 'callerOnly', '');

export const KUBECTL_GET_FLAGS: readonly ShellFlag[] = [
  requestFlag('-n --namespace', 'namespace', 'Namespace'),
  requestFlag('-A --all-namespaces', 'switch', 'All namespaces, also if -n is given'),
  requestFlag('-l --selector', 'labels', 'Label selector'),
  requestFlag('--field-selector', 'fields', 'Field selector'),
  requestFlag('--chunk-size', 'int', 'Page size (default: 500); 0 reads all at once'),
  requestFlag('--raw', 'url', 'Request URI'),
  requestFlag('--sort-by', 'text', 'Sort by this field; reads all objects at once'),
  outputFlag('-o --output'),
  outputFlag('--template'),
  outputFlag('-L --label-columns', 'text'),
  outputFlag('--show-labels', 'switch'),
  outputFlag('--show-kind', 'switch'),
  outputFlag('--show-managed-fields', 'switch'),
  outputFlag('--no-headers', 'switch'),
  ignoredFlag('--allow-missing-template-keys', 'switch'),
  ignoredFlag('--server-print', 'switch'),
  ignoredFlag('--ignore-not-found', 'switch'),
  otherFlag('-w --watch', 'switch', 'noEffect', RUNS_FIRST_LIST),
  otherFlag('--watch-only', 'switch', 'noEffect', RUNS_FIRST_LIST),
  outputFlag('--output-watch-events', 'switch'),
  refusedFlag('-f --filename', 'text', FILES),
  refusedFlag('-k --kustomize', 'text', FILES),
  refusedFlag('-R --recursive', 'switch', FILES),
  refusedFlag('--subresource', 'text', SUBRESOURCE),
  requestFlag('--context', 'text', 'Run the query on this kubeconfig context'),
  connectionFlag('--kubeconfig'),
  connectionFlag('--kuberc'),
  connectionFlag('--cluster'),
  connectionFlag('--user'),
  connectionFlag('-s --server'),
  connectionFlag('--as'),
  connectionFlag('--as-group'),
  connectionFlag('--as-uid'),
  connectionFlag('--as-user-extra'),
  connectionFlag('--token'),
  connectionFlag('--username'),
  connectionFlag('--password'),
  connectionFlag('--certificate-authority'),
  connectionFlag('--client-certificate'),
  connectionFlag('--client-key'),
  connectionFlag('--tls-server-name'),
  connectionFlag('--insecure-skip-tls-verify', 'switch'),
  connectionFlag('--request-timeout'),
  connectionFlag('--cache-dir'),
  ignoredFlag('--disable-compression', 'switch'),
  ignoredFlag('--match-server-version', 'switch'),
  ignoredFlag('--warnings-as-errors', 'switch'),
  ignoredFlag('--profile', 'text'),
  ignoredFlag('--profile-output', 'text'),
  ignoredFlag('--log-flush-frequency', 'text'),
  ignoredFlag('-v --v', 'text'),
  ignoredFlag('--vmodule', 'text'),
];

// Flags of kubectl's commands, as far as one of them takes a value or is written as a letter: what has
// to be known to tell flags from what stands beside them.
//
// Upstream (Kubernetes 1.37): `kubectl/pkg/cmd`, `pkg/cmd/util/helpers.go`, `pkg/cmd/delete`.
//

const valued = (names: FlagNames): ShellFlag => requestFlag(names, 'text', '');
const switched = (names: FlagNames): ShellFlag => requestFlag(names, 'switch', '');

/** Flags whose meaning depends on the kubectl command. */
const FLAGS_BY_VERB: ReadonlyMap<string, readonly ShellFlag[]> = new Map([
  ['logs', [switched('-f --follow'), switched('-p --previous')]],
  ['expose', [valued('-l --labels')]],
]);

const SHARED_FLAGS: readonly ShellFlag[] = [
  requestFlag('--pod-selector', 'labels', ''),
  valued('-c --container'),
  valued('-e --env'),
  valued('-p --patch'),
  switched('-i --stdin'),
  switched('-q --quiet'),
  switched('-t --tty'),
  // These have a default when no `=value` follows.
  switched('--cascade'),
  switched('--dry-run'),
  switched('--validate'),
  ...[
    ...['current-replicas', 'field-manager', 'for', 'from', 'grace-period', 'image', 'labels'],
    ...['limit-bytes', 'max-log-requests', 'patch-file', 'pod-running-timeout', 'port'],
    ...['prune-allowlist', 'replicas', 'resource-version', 'revision', 'since', 'since-time'],
    ...['skip-wait-for-delete-timeout', 'tail', 'target-port', 'timeout', 'to-revision', 'type'],
  ].map((name) => valued(`--${name}`)),
];

const ALL_FLAGS: readonly ShellFlag[] = [...KUBECTL_GET_FLAGS, ...SHARED_FLAGS];

/** The flags that kubectl takes with a verb, including the common ones. `verb` is empty while it is not known. */
export function flagsOfVerb(verb: string): readonly ShellFlag[] {
  return [...(FLAGS_BY_VERB.get(verb) ?? []), ...ALL_FLAGS];
}

/** Enough of `kubectl events` to find its list. kubectl itself filters by `--types`. Upstream: `kubectl/pkg/cmd/events`. */
export const EVENTS_FLAGS: readonly ShellFlag[] = [
  ...KUBECTL_GET_FLAGS.filter(({ name }) => !/selector|raw|sort-by/.test(name)),
  valued('--for'),
  ignoredFlag('--types', 'text'),
];

/** Enough of `kubectl delete` to find its list. Upstream: `kubectl/pkg/cmd/delete`. */
export const DELETE_FLAGS: readonly ShellFlag[] = [
  ...KUBECTL_GET_FLAGS.filter(
    ({ name }) => ![...WATCH_FLAGS, 'chunk-size', 'sort-by'].includes(name),
  ),
  requestFlag('--all', 'switch', 'Delete all objects'),
  ignoredFlag('--force', 'switch'),
  ignoredFlag('--now', 'switch'),
  ignoredFlag('--wait', 'switch'),
  ignoredFlag('-i --interactive', 'switch'),
  ignoredFlag('--grace-period', 'text'),
  ignoredFlag('--timeout', 'text'),
  ignoredFlag('--cascade', 'optional'),
  ignoredFlag('--dry-run', 'optional'),
];
