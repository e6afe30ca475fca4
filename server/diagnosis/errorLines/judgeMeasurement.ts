/** What the figures of one request show, and what its sender or the operator can do. */
import { duration } from '#common/text/time';
import { findBuiltIn } from '#diagnosis/audit/log/forms/keyRef';
import { isOwnRequest } from '#diagnosis/audit/log/loggedRequest';
import {
  askedTimeoutMs,
  EARLIEST_END,
  reachedTimeLimit,
  REQUEST_TIMEOUT_MS,
} from '#diagnosis/audit/log/timeLimit';
import { reasonById } from '#diagnosis/reasons/findReason';
import { usualCause } from '#diagnosis/reasons/statuses';
import { readField } from './cleanPaste';
import type { Measurement, Phase } from './readMeasurements';

/** The API server logs a trace from this time on. */
export const SLOW_MS = 500;
/** etcd's default `--warning-apply-duration`. */
export const SLOW_ETCD_MS = 100;
/** A range below this size is slow because it waits, not because it is large. */
const LARGE_BYTES = 1e6;
/** A large range that etcd reads more slowly than this has also waited. */
const MIN_BYTES_PER_MS = 5000;

type Verdict = readonly [meaning: string, advice: string];

const CHECK_ETCD = "Check etcd's disk, CPU and network, and its log for large reads at that time.";
const ASK_FOR_LESS = 'Make the client ask for less: a selector, only metadata, or a watch.';
const HOLD_LESS = 'Make the informer hold less: a selector or only metadata.';
const SEE_USAGE = '"etcd-list usage" shows what is large.';
const FIND_CLIENT = `Find the client in the audit log of that time ("etcd-list audit"). If it has none, the API server may have read for itself. ${SEE_USAGE}`;
const READ_LESS =
  'Make the client use an informer or resourceVersion=0. If small reads are slow too, check etcd.';
export const CHECK_SERVER = "Check the API server's CPU, and etcd's log of that time.";
const CHECK_WEBHOOKS = 'Find the webhooks whose rules match this request, and check their servers.';
const FIND_TRACE = "The API server's trace of this request (-v=2) may show the slow step.";

/** Each meaning follows "Of that time, 2 s went into". */
const PHASES: Readonly<Record<Phase, Verdict>> = {
  queue: [
    'waiting for a seat of flow control: other requests filled its priority level',
    'Find the clients that fill that priority level, with "etcd-list audit".',
  ],
  authentication: [
    'authentication, before the request reached storage',
    "Check what verifies this client's login: a token webhook, an OIDC provider, or etcd for a service account.",
  ],
  validating: ['validating webhooks', CHECK_WEBHOOKS],
  mutating: ['mutating webhooks', CHECK_WEBHOOKS],
  admission: ['mutating and validating webhooks', CHECK_WEBHOOKS],
  raft: [
    "waiting for etcd's members to agree, so this request is a victim of a slow disk, network or leader",
    CHECK_ETCD,
  ],
  index: [
    "walking etcd's index, which covers the whole range even with a limit",
    'See what has many keys with "etcd-list usage", and check the CPU of etcd.',
  ],
  values: ["reading the values from etcd's database", FIND_CLIENT],
  store: ["storing the value in this member's database", CHECK_ETCD],
  etcdList: ['reading from etcd and decoding: the watch cache did not serve this list', READ_LESS],
  revision: ['waiting for etcd, which only had to report its revision', CHECK_ETCD],
  etcd: ['waiting for etcd', CHECK_ETCD],
  cacheWait: [
    'waiting for the watch cache to catch up with etcd, or for its lock',
    "Check the API server's CPU, etcd's latency, and who writes this resource most.",
  ],
  cache: [
    'the watch cache, which waits until it is fresh and then scans the objects',
    `Check the API server's CPU. ${ASK_FOR_LESS}`,
  ],
  send: [
    'encoding and sending the answer, not into etcd: it is large, or the client or the network is slow',
    ASK_FOR_LESS,
  ],
  storage: ['reading from storage, which is etcd or the watch cache', CHECK_ETCD],
  cpu: [
    "the client's own CPU, not into waiting for the server",
    'List fewer objects, or print less.',
  ],
  list: ['waiting for the objects', HOLD_LESS],
  write: [
    'the write to storage, which also runs admission webhooks and encryption, and repeats after a conflict',
    "Check the latency of etcd or of kine's database, then the admission webhooks of this resource.",
  ],
  other: ['the step', 'Check what the API server calls in that step, and its CPU.'],
};

/** The server waits for etcd or a webhook, so the advice is the same whoever asked. */
const OUTSIDE_SERVER: readonly Phase[] = [
  'authentication',
  'revision',
  'etcd',
  'storage',
  'write',
  'validating',
  'mutating',
  'admission',
];

/** Advises an informer to hold less. Suggests a namespace unless the request is known to have one, or to allow none. */
export function adviseInformer({ objectRef: target }: Partial<Measurement> = {}): string {
  const isNarrow = target && (target.namespace !== '' || findBuiltIn(target)?.namespaced === false);
  return isNarrow ? HOLD_LESS : `${HOLD_LESS} If it reads all namespaces, one may be enough.`;
}

export const isRefused = ({ code = 0 }: Measurement): boolean => [401, 403, 429].includes(code);

/**
 * Says that a refused request read or wrote nothing, where that is sure. Admission may refuse a write
 * after a read. A kubelet may refuse a Pod's log that late too, and a PodDisruptionBudget an eviction.
 */
export function refusedText(one: Measurement): string {
  if (!isRefused(one) || one.verb === '' || one.objectRef?.subresource !== '') return '';
  if (/^(?:get|list|watch)$/.test(one.verb)) return 'It was refused, and never reached storage.';
  return one.verb === 'deletecollection' ? '' : 'It was refused, so nothing was written.';
}

export const isLarge = ({ verb, bytes = 0 }: Measurement): boolean =>
  verb !== 'compact' && bytes >= LARGE_BYTES;

/** Whether the request stays open by design, as a watch or `exec` does. */
export const isStream = ({ verb, objectRef, until }: Measurement): boolean =>
  (verb === 'watch' && until === undefined) ||
  /^(?:log|exec|attach|portforward|proxy)$/.test(objectRef?.subresource ?? '');

/** The timeout that ended this list, in milliseconds: the request's own or the server's. Undefined if none did. */
export const limitOf = ({ by, verb, uri, ms = 0, isInStorage }: Measurement): number | undefined =>
  verb === 'list' && by !== 'etcd' && !isInStorage ? reachedTimeLimit(uri, ms) : undefined;

/** What the `timeout=` in a URI means for a failed request, if it is below the server's limit. */
export function judgeOwnTimeout(uri: string, tookMs = Infinity): Verdict | undefined {
  const limitMs = askedTimeoutMs(uri);
  if (!limitMs || limitMs >= REQUEST_TIMEOUT_MS || tookMs < EARLIEST_END * limitMs) {
    return undefined;
  }

  return [
    `The request sets its own timeout of ${duration(limitMs)}.`,
    'If the timeout is too short for this request, raise it. Otherwise, check the API server, etcd and the network at that time.',
  ];
}

/** The reason whose meaning fits a status without its message. */
function reasonOfStatus({ code = 0, verb, objectRef, uri, ms = 0 }: Measurement): string {
  // The server waits 3 s for a resourceVersion that it does not have yet.
  if (code === 504 && ms >= 3000 && ms < 3500 && /[?&]resourceVersion=[1-9]/.test(uri)) {
    return 'cache-behind';
  }

  if (code === 429) return objectRef?.subresource === 'eviction' ? '' : usualCause(code);
  if (code === 410) return uri.includes('continue=') ? 'list-expired' : 'revision-too-old';
  if (code === 403) return ['list', 'get', 'watch'].includes(verb) ? usualCause(code) : '';

  // No cause of the other statuses is likely enough to stand alone.
  return [401, 503, 504].includes(code) ? usualCause(code) : '';
}

const NO_VERDICT: Verdict = ['', ''];

/** Replaces advice for a client if the API server asked for itself, since nobody can change those requests. */
const forClient = (one: Measurement, advice: string): string =>
  isOwnRequest(one) ? CHECK_SERVER : advice;

export function judgeMeasurement(one: Measurement): Verdict {
  switch (one.by) {
    case 'handlers':
      return [
        'This is inside the client, not the API server: its event handlers, indexers or CPU are slow. It is common just after a large list.',
        "If it lasts, check the client's CPU limit, and move slow work from its handlers to a work queue.",
      ];
    case 'informer':
      return one.hasFailed
        ? NO_VERDICT
        : [
            `client-go logs every list of over 10 s${one.phase ? '; this one ended without an error' : ''}. There are many objects, or the server, the network or the client is slow.`,
            forClient(one, `${adviseInformer(one)} Check the client's CPU limit and rate limit.`),
          ];
    case 'command':
      return (
        judgePhase(one) ?? [
          'Most of that time, it waited for the server, the network or a credential plugin.',
          'Add -v=6 to see the time of each request.',
        ]
      );
    case 'etcd':
      if ((one.ms ?? 0) < SLOW_ETCD_MS) return NO_VERDICT;
      return judgePhase(one) ?? judgeBySize(one);
    case 'client':
    case 'server':
      return judgeFailure(one) ?? judgeTime(one);
  }
}

function judgePhase(one: Measurement): Verdict | undefined {
  const { phase } = one;
  if (phase === undefined) return undefined;

  const [spent, advice] = PHASES[phase.name];
  const step = phase.step === undefined ? '' : ` "${phase.step}"`;
  return [
    `Of that time, ${duration(phase.ms)} went into ${spent}${step}.`,
    adviseSender(one) ?? advice,
  ];
}

/** Advice on a slow phase that depends on who asked for what. Undefined where the phase's usual advice fits. */
function adviseSender(one: Measurement): string | undefined {
  const { verb, isInStorage } = one;
  const name = one.phase?.name ?? 'other';
  const isOwn = isOwnRequest(one);
  if (verb === 'keys' && name === 'values') return SEE_USAGE;
  if (one.by === 'etcd' && name === 'other') return CHECK_ETCD;

  if (name === 'etcdList' && (isOwn || isInStorage)) {
    return `${isOwn ? SEE_USAGE : FIND_CLIENT} If small reads are slow too, check etcd.`;
  }

  if (name === 'etcdList' && verb === 'deletecollection') {
    return 'A delete of a collection lists its objects first. Delete fewer at once, or less often. If small reads are slow too, check etcd.';
  }

  if (isOwn) return OUTSIDE_SERVER.includes(name) ? undefined : CHECK_SERVER;
  if (verb === 'list') return name === 'etcd' || name === 'storage' ? READ_LESS : undefined;
  return name === 'send' ? "Check the API server's CPU, and the network to the client." : undefined;
}

function judgeFailure(one: Measurement): Verdict | undefined {
  const { code = 0, uri, ms } = one;
  const timeout = ms === undefined || isStream(one) ? undefined : judgeOwnTimeout(uri, ms);
  if (code < 400 && limitOf(one) !== undefined) {
    const usual = forClient(one, timeout?.[1] ?? ASK_FOR_LESS);
    const [where = '', advice = usual] = judgePhase(one) ?? [];
    const failed = code ? `It failed, although it is logged with ${code}. ` : '';
    const why = 'The server ended it at its time limit, so the client got no complete answer.';
    return [`${failed}${why} ${where}`.trim(), advice];
  }

  if (code < 400) return undefined;

  const reason = reasonById(reasonOfStatus(one));
  if (timeout && (code === 500 || reason?.id === 'server-timeout')) {
    const [where = '', advice = forClient(one, timeout[1])] = judgePhase(one) ?? [];
    return [`${timeout[0]} ${where}`.trim(), advice];
  }

  if (reason === undefined) return judgePhase(one) ?? judgeBareStatus(one);

  const title = reason.title('', { it: 'the client', its: "the client's" });
  return [`${code} probably means that ${title}. ${reason.meaning}`, forClient(one, reason.advice)];
}

/** The verdict on a failure whose status has no usual reason. */
function judgeBareStatus(one: Measurement): Verdict {
  const { by, code, text } = one;
  const isClear = code === 404 || readField(text, 'message') !== undefined;
  if (isClear) return NO_VERDICT;

  const paste = by === 'server' && !isOwnRequest(one) ? "Paste the client's error too." : '';
  return ['The status alone does not say why.', paste];
}

function judgeTime(one: Measurement): Verdict {
  const { by, verb, ms = 0, objectRef } = one;
  const isTrace = one.slowLog === 'trace';
  const isSlow = ms >= SLOW_MS;
  if (by === 'client') {
    if (one.isUnanswered) {
      return [
        'The line has no status, so probably no answer came.',
        "Read the client's error after it.",
      ];
    }

    if (objectRef === undefined && isSlow) {
      return [
        'That is discovery, which reads nothing from etcd.',
        'Check the credential plugin of the kubeconfig, DNS and the network, then "kubectl get apiservices".',
      ];
    }

    return [
      'That is the time until the answer began, with the network and any credential plugin, but without the download.',
      isSlow ? FIND_TRACE : '',
    ];
  }

  if (one.until === 'firstObjects') {
    return [
      'The trace ends when the current objects are sent, and the watch goes on. There are many objects, or the server, the network or the client is slow.',
      forClient(one, `${adviseInformer(one)} Check the CPU of the client and of the API server.`),
    ];
  }

  if (one.until === 'open' && !isTrace) {
    return [
      'Status 0 is no error: the server logged this watch as it opened, so the line does not show how long it lasted.',
      '',
    ];
  }

  if (isStream(one)) {
    return [
      `${verb === 'watch' ? 'A watch' : 'Such a stream'} stays open by design, so its time is no latency.`,
      '',
    ];
  }

  if (!isSlow) return NO_VERDICT;

  if (isTrace && !one.phase && !/\bEND\b/.test(one.text)) {
    return ['The trace is cut off, so steps are missing.', 'Add its next lines, up to "END".'];
  }

  const advice = isTrace ? CHECK_SERVER : FIND_TRACE;
  return judgePhase(one) ?? ['The text shows no step that took most of that time.', advice];
}

function judgeBySize(one: Measurement): Verdict {
  const { verb, ms = 0, bytes } = one;
  if (verb === 'compact') {
    return [
      'Compaction is routine, and lasts longer with more writes or a slower disk. It pauses between batches, so requests wait for only a part of that time.',
      SEE_USAGE,
    ];
  }

  if (verb === 'write' && one.isApplyTime) {
    return [
      'This member was slow to apply the write. The time starts after the members agreed on it.',
      "Check this member's disk and CPU, and its log for large reads or a defragmentation at that time.",
    ];
  }

  if (one.keysInRange !== undefined && (bytes ?? 0) < MIN_BYTES_PER_MS * ms) {
    return [
      'The size of the page does not explain the time. etcd also counts the whole range for each page, or it waited.',
      `${CHECK_ETCD} ${SEE_USAGE}`,
    ];
  }

  if (verb === 'write') return ['A write waits for the disks of most members of etcd.', CHECK_ETCD];

  if (bytes === undefined && verb !== 'count' && verb !== 'get') {
    return ['The text shows neither the size of an answer nor where the time went.', CHECK_ETCD];
  }

  if (!isLarge(one)) {
    const index = verb === 'get' ? '' : ', or it walked very many keys';
    return [
      `So small a read does not explain the time: etcd waited for its disk, its CPU or its leader${index}.`,
      CHECK_ETCD,
    ];
  }

  // No audit log has the sender of a range without values.
  const find = verb === 'keys' ? SEE_USAGE : FIND_CLIENT;
  if ((bytes ?? 0) < MIN_BYTES_PER_MS * ms) {
    return ['The range is large, but etcd was also slow for that size.', `${CHECK_ETCD} ${find}`];
  }

  return [
    'The size can explain that time. Such a range takes memory in etcd and in its client, and can delay other requests.',
    find,
  ];
}

/** A sentence on who sent a request that may be the API server's own. Empty for an ordinary client's request. */
export function originText(one: Measurement): string {
  const { by, verb, objectRef, text } = one;
  if (one.isOwn && by === 'informer') return 'This informer is the watch cache of an API server.';

  if (one.isCacheFill) {
    return 'The watch cache logs its own failure for this key, so no client asked.';
  }

  if (one.isOwn) return 'It has no audit ID, so the API server asked for itself.';

  if (isOwnRequest(one)) {
    return one.user === ''
      ? 'By its user agent, the API server probably asked for itself.'
      : 'By its user, the API server asked for itself.';
  }

  if (by !== 'etcd' || objectRef === undefined) return '';

  if (verb === 'count') {
    return 'The API server counts each resource about once a minute, for no client.';
  }

  if (verb === 'keys') {
    return 'The API server reads only keys for its size estimates, and so do tools that reach etcd directly.';
  }

  const isLikeCacheFill = verb === 'list' && /\blimit:10000\b/.test(text);
  return isLikeCacheFill
    ? 'The API server fills its watch cache with such pages of 10,000 keys.'
    : '';
}
