/** The decisive parts of messages. The first that matches counts. */
import type { Detail } from './model';

const CERTIFICATE_DETAILS: readonly Detail[] = [
  [/yet valid: current time \S+ is after|tls: expired certificate/, 'a certificate has expired'],
  [/not yet valid: current time \S+ is before/, 'certificate not valid yet'],
  [/certificate has expired or is not yet valid/, 'certificate outside its dates'],
  [/certificate signed by unknown authority/, 'certificate of unknown authority'],
];

export const NO_ANSWER_IN_TIME = 'no answer in time';

export const CONNECTION_DETAILS: readonly Detail[] = [
  ...CERTIFICATE_DETAILS,
  [/x509: (?:certificate is (?:not )?valid for|cannot validate)/, 'certificate for another name'],
  [/\b(?:tls|x509): /, 'TLS fails'],
  [/no endpoints available for service/, 'its Service has no endpoints'],
  [/service "[^"]*" not found/, 'its Service does not exist'],
  [/Address is not allowed/, 'its address is not allowed'],
  [/no such host/, 'host not found'],
  [/connection refused/, 'connection refused'],
  [/no route to host|network is unreachable/, 'no route to host'],
  [/i\/o timeout|deadline exceeded|Client\.Timeout|handshake timeout/, NO_ANSWER_IN_TIME],
  [/context canceled/, 'the caller gave up'],
  [/bad status from \S+ 40[13]/, 'it refuses the API server'],
];

/** etcd's client reports a failed connection as `DeadlineExceeded` too, but adds the error of its balancer. */
export const ETCD_CONNECTION_MEANINGS: readonly Detail[] = [
  [
    /connection closed before server preface|server preface: (?:EOF|.{0,120}?connection reset)/,
    'At least one server closed the connection before it answered. etcd does that if it expects TLS or a client certificate, and the client uses none.',
  ],
  [/latest balancer error: /, 'The client tried to connect until its timeout ended.'],
];

export const ANSWERED = 'it answers with an error';

/**
 * Go's HTTP client starts each of its errors with `Post`, so other words in that place come from the
 * webhook, even if they quote a connection of its own. Pasted errors are often shortened.
 */
const ERROR_OF_CALL =
  /(?:failed to call webhook|Kind=\w+ failed|(?:authorizer|authenticator) request|audit events): /;
const NO_ANSWER =
  /Post\b|dial |(?:read|write) tcp|x509:|tls:|remote error|net\/http|http2:|service "|no endpoints|connection re|context (?:deadline|canceled)|client rate limiter|\w+ error when reading response|(?:unexpected )?EOF/;
/** The API server's own words for an answer that it cannot use. */
const BAD_ANSWER =
  /webhook "[^"]+": (?:received |expected |unsupported patch|the server |an error on the server)|Kind=\w+ (?:returned |failed, )/;

export const WEBHOOK_DETAILS: readonly Detail[] = [
  [new RegExp(`${ERROR_OF_CALL.source}(?!${NO_ANSWER.source})\\w.{3}`), ANSWERED],
  [BAD_ANSWER, ANSWERED],
  ...CONNECTION_DETAILS,
  [/Post "?http|could not get REST client/, 'the connection fails'],
];

export const FAILS_CLOSED = 'Each write that matches its rules fails.';
export const FAILS_OPEN = 'Each write that matches its rules passes unchecked.';

/** etcd's client logs the same line for a slow etcd as for a request whose own time ran out. */
export const MAY_BE_OWN_TIMEOUT = 'etcd is slow, or their timeout is short';

export const ETCD_TIMEOUT_DETAILS: readonly Detail[] = [
  [/due to previous leader failure/, 'possibly after a leader failed'],
  [/due to connection lost/, 'possibly members lost their connection'],
  [/etcd-client.*code = DeadlineExceeded/, MAY_BE_OWN_TIMEOUT],
];

export const RAFT_DETAILS: readonly Detail[] = [
  [/heartbeat on time/, 'the leader sends heartbeats late'],
  [/ReadIndex/, 'a read waits for the leader'],
  [/dropped internal/, 'messages to a member are dropped'],
];

/** With a wrong key, aescbc finds bad padding, aesgcm fails to authenticate, and secretbox blames its array. */
export const ENCRYPTION_DETAILS: readonly Detail[] = [
  [/crypt DEK|DEKSource|rpc error|nil transformer/, 'the KMS plugin fails'],
  [/invalid (?:padding|PKCS7)|authentication failed|output array/, 'the key does not fit'],
  [/no matching key/, 'a key is missing'],
  [/no matching prefix|read encrypted data/, 'key or provider missing'],
];

export const CREDENTIAL_DETAILS: readonly Detail[] = [
  ...CERTIFICATE_DETAILS,
  [/token (?:has|is) expired/, 'the token has expired'],
  [/been invalidated|does not match claim|" not found/, 'token no longer valid'],
];

export const WATCH_END_DETAILS: readonly Detail[] = [
  [/unresponsiveness|interval invalidated/, 'its client reads too slowly'],
  [/Terminating all watchers/, 'the cache restarts or stops'],
  [/client connection lost/, 'the connection was lost'],
];

export const SIZE_DETAILS: readonly Detail[] = [
  [/ConfigMap .*Too long: .* 1048576 bytes/, 'ConfigMaps hold at most 1 MiB'],
  [/Secret .*Too long: .* 1048576 bytes/, 'Secrets hold at most 1 MiB'],
  [/annotations: Too long: /, 'annotations hold at most 256 KiB'],
];

export const QUOTA_DETAILS: readonly Detail[] = [[/must specify/, 'request or limit missing']];

export const NODE_DETAILS: readonly Detail[] = [
  [/no relationship found between node/, 'no Pod there uses the object'],
];

const OWN_READ =
  "The API server's own watch cache logged this while it read etcd, and it tries again. No client sent that request.";
const OWN_COMPACTION =
  'The API server logged this while it compacted etcd, and it tries again later. No client sent that request.';

/** The lines that the API server logs about its own requests, and their meanings. */
export const OWN_LINES: readonly Detail[] = [
  [/\bcacher(?: \(|\.go:\/)/, OWN_READ],
  [/\bcompact\.go:\d/, OWN_COMPACTION],
];
