/** The arguments of `recover`. */
import { cellText } from '#common/text/escape';
import type { RecoveryQuery } from '#recover/found';
import { usageError } from '../exit';
import { CONNECTION_FLAGS, connectionPlan, type ConnectionPlan } from './connection';
import { contextFlags } from './contextFlags';
import { parsed, readFlags, toggle, type CommandSpec, type Values } from './flags';
import { recoverHelp } from './help';
import { REVISION } from './revision';
import { parseNamespace, SKIP_DAMAGE } from './sharedFlags';

const OWN_FLAGS = {
  namespace: parsed('-n, --namespace <name>', 'Namespace; alone, all its objects', parseNamespace),
  revision: { ...REVISION, help: 'Recover from this etcd revision instead of the latest' },
  showSecrets: toggle('--show-secrets', 'Include Secrets, with their values'),
  skipUnreadable: SKIP_DAMAGE,
  verbose: toggle('--verbose', 'Name every object on standard error'),
  yes: toggle('-y, --yes', 'Do not ask before etcd replays old revisions'),
};

const FLAGS = {
  ...OWN_FLAGS,
  // Hidden, and accepted only to say that a context has no history.
  context: { ...contextFlags().context, help: undefined },
  ...CONNECTION_FLAGS,
};

export interface RecoverPlan extends Values<typeof OWN_FLAGS> {
  readonly command: 'recover';
  readonly query: RecoveryQuery;
  readonly connection: ConnectionPlan;
}

export const recoverCommand: CommandSpec<typeof FLAGS, RecoverPlan> = {
  description: 'Print manifests that bring back a deleted object or namespace',
  help: recoverHelp,
  operands: { '[resource]': '', '[name]': '' },
  flags: FLAGS,
  plan([first, ...rest], given, { env }) {
    if (given.context !== undefined) {
      throw usageError('a context has no history: recover needs --snapshot or --endpoints');
    }

    const own = readFlags(OWN_FLAGS, given);
    const { namespace = '', revision } = own;
    if (first === undefined && namespace === '') {
      throw usageError('recover needs an object, such as "deployment web -n shop", or only -n');
    }

    const words = [...(first?.split('/') ?? []), ...rest];
    const [resource, name] = words;
    if (words.length > 2 || words.includes('') || /^all$|,/.test(resource ?? '')) {
      const typed = cellText([first, ...rest].join(' '));
      throw usageError(`"${typed}" is not one resource or object. For a namespace, give only -n`);
    }

    const query = { resource, name, namespace, revision };
    const connection = connectionPlan(given, env);
    return { command: 'recover', ...own, query, connection };
  },
};
