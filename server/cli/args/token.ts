/** The arguments of `token decode`, `token check` and `token encode`. */
import { cellText } from '#common/text/escape';
import { usageError } from '../exit';
import { parseTokenRevision } from './quantities';
import { LIVE_CONNECTION_FLAGS } from './connection';
import { contextFlags, sourcePlan } from './contextFlags';
import { givenFlags, text, type CommandSpec } from './flags';
import type { TokenPlan } from './plan';
import { refuseRewrittenPath } from './gitBash';
import { tokenCheckHelp, tokenDecodeHelp, tokenEncodeHelp } from './help';

const DECODE_FLAGS = {
  prefix: text('--prefix <prefix>', 'etcd prefix of the list, such as /registry/pods/'),
};

export const decodeCommand: CommandSpec<typeof DECODE_FLAGS, TokenPlan> = {
  description: 'Decode a continue token',
  help: tokenDecodeHelp,
  operands: { '<token>': '' },
  flags: DECODE_FLAGS,
  plan: ([token = ''], { prefix }) => ({
    command: 'token decode',
    token,
    prefix: prefix === undefined ? undefined : parsePrefix(prefix),
  }),
};

const CHECK_FLAGS = { ...DECODE_FLAGS, ...contextFlags(), ...LIVE_CONNECTION_FLAGS };

export const checkCommand: CommandSpec<typeof CHECK_FLAGS, TokenPlan> = {
  description: 'Check whether a continue token can be used',
  help: tokenCheckHelp,
  operands: { '<token>': '' },
  flags: CHECK_FLAGS,
  plan([token = ''], given, { env, isDemo = false }) {
    const prefix = parsePrefix(given.prefix);

    // `ETCDCTL_ENDPOINTS` alone does not make it read etcd: only a flag does.
    const source = given.endpoints ?? given.fromManifest ?? given.context ?? given.kubeconfig;
    const hasSource = source !== undefined || isDemo;
    const [unused] = hasSource ? [] : givenFlags(LIVE_CONNECTION_FLAGS, given);
    if (unused) throw usageError(`${unused.name} needs --endpoints`);

    const connection = hasSource ? sourcePlan(given, env) : undefined;
    return { command: 'token check', token, prefix, connection };
  },
};

const ENCODE_FLAGS = {
  rv: text('--rv <revision>', 'Revision of the list, -1 for the latest'),
  start: text('--start <key>', 'First key to read, below the prefix'),
  key: text('--key <key>', 'Last key that was read, with its prefix'),
  prefix: text('--prefix <prefix>', 'etcd prefix of --key'),
};

export const encodeCommand: CommandSpec<typeof ENCODE_FLAGS, TokenPlan> = {
  description: 'Encode a continue token',
  help: tokenEncodeHelp,
  flags: ENCODE_FLAGS,
  plan(_operands, given) {
    if (given.rv === undefined) {
      throw usageError('token encode needs --rv, the revision of the list');
    }

    const revision = parseTokenRevision('--rv', given.rv);
    if (given.start !== undefined) {
      if (given.key !== undefined) {
        throw usageError(
          'use either --start (the first key to read) or --key (the last key that was read)',
        );
      }

      if (given.start === '') throw usageError('--start must not be empty');

      if (given.start.startsWith('/')) {
        throw usageError(
          `--start "${cellText(given.start)}" must not begin with a slash: use the key below the prefix, such as web/nginx-1`,
        );
      }

      const prefix = parsePrefix(given.prefix);
      return { command: 'token encode', revision, key: prefix + given.start, prefix };
    }

    if (given.key === undefined || given.prefix === undefined) {
      throw usageError('token encode needs --start KEY, or --key FULLKEY with --prefix PREFIX');
    }

    return {
      command: 'token encode',
      revision,
      // As in Kubernetes, the next page starts at the smallest key after the last one read.
      key: `${given.key}\0`,
      prefix: parsePrefix(given.prefix),
    };
  },
};

function parsePrefix(prefix = '/'): string {
  refuseRewrittenPath(prefix);
  if (prefix.startsWith('/')) return prefix.endsWith('/') ? prefix : `${prefix}/`;

  throw usageError(
    `--prefix "${cellText(prefix)}" must be a full etcd prefix, such as /registry/pods/`,
  );
}
