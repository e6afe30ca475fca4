/** Transport failures in one sentence for a person: what happened, where, what to do. */
import { CHECK_QUORUM } from '#common/text/quorum';
import { ConnectionConfigError } from './configError';
import { equalBytes } from '#common/cluster/bytes';
import { rawPrefixWord } from '#common/cluster/rawPrefix';
import {
  errorText,
  EtcdError,
  isLearnerRefusal,
  isNoLeader,
  type ConnectionFault,
  type DeniedRead,
  type EtcdErrorCode,
  type Grant,
} from './errors';

/** What happened, and what to do. The advice names no flag or setting. */
export type EtcdErrorParts = readonly [problem: string, advice?: string];

type DescribeError = (error: EtcdError) => EtcdErrorParts;

const CHECK_TUNNEL = 'if it is a tunnel or proxy, check that etcd is running behind it';
export const CHECK_BEHIND = 'check that etcd is running, and any tunnel or proxy that leads to it';

const UNREACHABLE_ADVICE: Partial<Record<ConnectionFault, string>> = {
  closedOnPlainText: `if the port expects TLS, write https:// before the endpoint; ${CHECK_TUNNEL}`,
  closedAtOnce: CHECK_BEHIND,
};

const DESCRIPTIONS: Readonly<Record<EtcdErrorCode, DescribeError>> = {
  compacted: ({ endpoint }) => [
    `etcd at ${endpoint} has compacted this revision`,
    'list again without it',
  ],
  futureRevision: ({ endpoint }) => [
    `etcd at ${endpoint} has not reached this revision yet`,
    'use an older one, or wait',
  ],
  unimplemented: ({ endpoint, message, method }) => {
    const why = clean(message);
    if (message.endsWith('by kine')) {
      return [`kine at ${endpoint} does not support this read (${why})`, 'upgrade kine'];
    }

    return method === 'rangeStream'
      ? [
          `${endpoint} does not support this request (${why})`,
          'RangeStream needs etcd 3.7 or later',
        ]
      : [`The server at ${endpoint} is not etcd, or older than 3.0 (${why})`, 'check the address'];
  },
  notEtcd: ({ endpoint, message }) => [
    `The server at ${endpoint} is not an etcd client port (${clean(message)})`,
    'check the address and whether it needs https://',
  ],
  unavailable: (error) => {
    const { endpoint, message, fault } = error;
    if (isLearnerRefusal(error)) return learnerParts(endpoint);

    if (isNoLeader(error)) {
      const cause = 'the cluster has lost its quorum, or this member is cut off';
      return [`etcd at ${endpoint} has no leader (${cause})`, CHECK_QUORUM];
    }

    const why = clean(message);
    if (why.startsWith('etcdserver:')) {
      return [`etcd at ${endpoint} cannot answer now (${why})`, "check the member's health"];
    }

    return [
      `etcd at ${endpoint} cannot be reached (${why})`,
      (fault && UNREACHABLE_ADVICE[fault]) ?? "check the address and the member's health",
    ];
  },
  deadline: ({ endpoint, message }) => [
    `etcd at ${endpoint} timed out (${clean(message)})`,
    'try again, or raise the timeout',
  ],
  cancelled: ({ endpoint }) => [`The request to ${endpoint} was cancelled`],
  tls: ({ endpoint, message, fault }) => [
    `The TLS connection to ${endpoint} failed (${clean(message.replace(NODE_ADVICE, ''))})`,
    fault === 'closedInHandshake'
      ? CHECK_BEHIND
      : 'check the certificates, the server name, and that the port uses TLS',
  ],
  authentication: ({ endpoint }) => [`etcd at ${endpoint} refused this user name and password`],
  permissionDenied: ({ endpoint, denied, method }) => {
    if (method === 'status') {
      return [`etcd at ${endpoint} does not show its version and size to this user`];
    }

    if (denied?.unknownUser !== undefined) {
      return [
        `etcd at ${endpoint} ${unknownUserText(denied.unknownUser)}`,
        'set a user name and password',
      ];
    }

    const place = denied === undefined ? 'this range' : placeOf(denied);
    return [`${whoOf(denied)} may not read ${place} at ${endpoint}`, grantsText(denied?.grants)];
  },
  userEmpty: ({ endpoint }) => [
    `etcd at ${endpoint} requires a user`,
    'set a user name and password',
  ],
  invalidAuthToken: ({ endpoint }) => [
    `etcd at ${endpoint} accepted the password but refused the session twice`,
    "check the member's clock and auth settings",
  ],
  replyTooLarge: ({ endpoint, message }) => [
    `The reply from ${endpoint} is larger than the byte budget (${clean(message)})`,
    'use a smaller page, or raise the byte budget',
  ],
  malformedReply: ({ endpoint, message }) => [
    `The reply from ${endpoint} cannot be decoded (${clean(message)})`,
    'check for a proxy between you and etcd',
  ],
  other: (error) => {
    const { endpoint, message } = error;
    const why = clean(message);
    if (error.isSnapshot) return [`Cannot read ${clean(endpoint)}: ${why}`];
    if (isLearnerRefusal(error)) return learnerParts(endpoint);

    return requestTooLarge.test(message)
      ? [`etcd at ${endpoint} refused the request as too large (${why})`, 'use shorter keys']
      : [`etcd at ${endpoint} refused the call (${why})`, "see etcd's own log for more"];
  },
};

const learnerParts = (endpoint: string): EtcdErrorParts => [
  `The member at ${endpoint} is a learner`,
  'connect to another member, or use serializable reads',
];

export const etcdErrorParts = (error: EtcdError): EtcdErrorParts => DESCRIPTIONS[error.code](error);

/** Node.js 24 suggests a flag that our users cannot pass. */
const NODE_ADVICE = /; if the root CA is installed locally, .*--use-system-ca/;

/** grpc-go's error for a request that is too large. */
const requestTooLarge = /^grpc: received message .*larger than max/;

function whoOf(denied: DeniedRead | undefined): string {
  if (denied?.user === undefined) return 'The user of this connection';
  return `The etcd user ${JSON.stringify(clean(denied.user))}`;
}

export const unknownUserText = (name: string): string =>
  `has no user ${JSON.stringify(clean(name))}, the name in the client certificate`;

const MAX_NAMED_GRANTS = 10;
/** As a key it is the first one, and as a range's end it means no end. */
const EDGE = Uint8Array.of(0);

/** What a refused user may read instead. */
export function grantsText(grants: readonly Grant[] | undefined): string {
  if (grants === undefined) {
    return 'this needs a role with read access. If the user may read some prefix, list that one';
  }

  if (grants.length === 0) return 'none of its roles allows reading';

  const names = grants.slice(0, MAX_NAMED_GRANTS).map(grantText);
  if (grants.length > names.length) names.push(`${grants.length - names.length} more`);
  return `its roles allow reading ${new Intl.ListFormat('en-GB').format(names)}`;
}

function grantText(grant: Grant): string {
  const start = rawPrefixWord(grant.key);
  if (grant.kind !== 'range') return `the ${grant.kind} ${start}`;

  const end = equalBytes(grant.rangeEnd, EDGE)
    ? 'on'
    : `to before ${rawPrefixWord(grant.rangeEnd)}`;
  return `the keys from ${start} ${end}`;
}

/** Names what a denied read asked for, in the words of a grant: a key, the prefix around the range, or the range. */
function placeOf({ key, rangeEnd }: DeniedRead): string {
  if (rangeEnd === undefined) return grantText({ kind: 'key', key });
  if (equalBytes(key, EDGE) && equalBytes(rangeEnd, EDGE)) return 'all keys';

  const last = rangeEnd.at(-1) ?? 0;
  const prefix = Uint8Array.of(...rangeEnd.subarray(0, -1), last - 1);
  const within = last > 0 && prefix.every((byte, i) => byte === key[i]);
  return grantText(within ? { kind: 'prefix', key: prefix } : { kind: 'range', key, rangeEnd });
}

/**
 * Words an error for the user. Never holds a password or token; a server's own text is cut to one line
 * of 300 characters.
 */
export function describeEtcdError(error: unknown): string {
  if (error instanceof ConnectionConfigError) return error.message;
  if (error instanceof EtcdError) return `${etcdErrorParts(error).join(': ')}.`;
  return errorText(error);
}

/** Cuts a server's text to one short line without control characters, since it may hold anything. */
function clean(text: string): string {
  const oneLine = text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\s]+/gu, ' ').trim();
  const short = oneLine.length > 300 ? `${oneLine.slice(0, 300)}…` : oneLine;
  return short.replace(/\.$/, '');
}
