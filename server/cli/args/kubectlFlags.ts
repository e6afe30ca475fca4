/** Flags of kubectl, or of our other commands, that a command does not have, and what to do instead. */
import { CliError, ExitCode } from '../exit';
import type { Advise } from './advice';
import { etcdctlAdvice } from './etcdctlFlags';

const CONNECTS =
  'connect to etcd with --endpoints or --from-manifest, or put it in a kubeconfig and use --context';
const AS_JSON = 'use -o json and jq';
const BY_NAME = 'name a resource, such as pods. For a query file, use "etcd-list run FILE"';
const NOT_NEEDED = 'leave it out';

/** The user asked for something that only kubectl can do, with the arguments `args`. */
export class KubectlOnlyError extends CliError {
  /** Replaces the message on a context, which `serve` refuses. */
  readonly onContext: string;
  /** The message, given a `serve` command with the user's source. */
  readonly withServe: (serve: string) => string;

  constructor(problem: string, args: string) {
    const start = `${problem}. Or run kubectl itself:`;
    const served = `"etcd-list serve -- kubectl ${args}", with your etcd or snapshot flags before "--"`;
    super(`${start} ${served}`, ExitCode.usage);
    this.withServe = (serve) => `${start} "${serve} -- kubectl ${args}"`;
    this.onContext = `${start} "kubectl ${args}", on the same context`;
  }
}

/** These flags of `kubectl get` work through `serve`. */
export const SERVED_FLAG =
  /^(?:-[fk]|--(?:sort-by|show-kind|template|filename|kustomize|raw|ignore-not-found|allow-missing-template-keys|server-print)$)/;

const ADVICE: ReadonlyMap<string, string> = new Map([
  ['--sort-by', 'rows come in the order of their keys. To sort them, use -o json and jq'],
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
  ['--show-kind', 'use -o name'],
  ['--template', AS_JSON],
  ['-f', BY_NAME],
  ['--filename', BY_NAME],
  ['-k', BY_NAME],
  ['--kustomize', BY_NAME],
  ['--raw', 'run the request as a query: echo "GET /api/v1/pods" | etcd-list run -'],
  ['--ignore-not-found', 'if the object is missing, the exit code is 1'],
  ['--show-managed-fields', '-o json and -o yaml always have them'],
  ['--allow-missing-template-keys', NOT_NEEDED],
  ['--server-print', NOT_NEEDED],
  ['--v', NOT_NEEDED],
  ['-v', NOT_NEEDED],
]);

/** Why a command that connects to etcd cannot use a context. */
const NO_CONTEXT: ReadonlyMap<string, string> = new Map([
  ['serve', 'kubectl can use a context directly. Use --snapshot, --endpoints or --from-manifest'],
  [
    'compare',
    'an API server decides by itself how it reads etcd, so there are no ways to compare. Use --endpoints or --snapshot',
  ],
  [
    'probe',
    'an API server does not show the members of its etcd. Use --endpoints or --from-manifest',
  ],
  [
    'doctor',
    'it checks connections to etcd. To try a context, run "etcd-list resources --context NAME"',
  ],
]);

const NO_SNAPSHOT =
  'it needs a running etcd. To look into a snapshot, use "etcd-list usage --snapshot FILE"';

/** What to do instead of a flag, written as on the command line. */
export function flagAdvice(command: string, given: string, advise: Advise): string | undefined {
  if (given === '--context' || given === '--kubeconfig') return NO_CONTEXT.get(command);
  if (given === '--snapshot') return NO_SNAPSHOT;

  // Such a flag is probably meant for the program that `serve` runs, so our advice would mislead.
  if (command === 'serve') return undefined;

  // A short flag may have its value attached, as in `-v6`.
  const flag = /^-[^-]/.test(given) ? given.slice(0, 2) : given;
  if (['-w', '--watch', '--watch-only'].includes(flag)) {
    return `to see changes, use "${advise('get RESOURCE --watch')}"`;
  }

  return ADVICE.get(flag) ?? (command === 'get' ? etcdctlAdvice(flag, advise) : undefined);
}

/** Commands of kubectl and etcdctl, and what to type instead. */
export const commandAdvice = (advise: Advise): ReadonlyMap<string, string> =>
  new Map([
    ['describe', `use "${advise('get RESOURCE NAME -o yaml')}"`],
    ['api-resources', `use "${advise('resources')}"`],
    ['top', `use "${advise('usage')}" for space in etcd, or "${advise('metrics')}" for load`],
    ['events', `use "${advise('get events')}"`],
    ['endpoint', `use "${advise('probe')}"`],
    ['snapshot', 'use "etcd-list usage --snapshot FILE" to look into one'],
  ]);
