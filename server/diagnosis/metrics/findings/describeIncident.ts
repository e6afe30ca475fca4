/** The words for an incident in a scrape: what suffered, what the server stated, and where the time went. */
import { counted } from '#common/text/numbers';
import { upperFirst } from '#common/text/sentences';
import { duration } from '#common/text/time';
import { MAX_FIGURES } from '#protocol/wording/cardText';
import type { Cause, ServerCause } from '#diagnosis/questions/causes';
import {
  describeRestart,
  describeServerCause,
  isBarelySlow,
} from '#diagnosis/questions/wording/describeCause';
import { meanMs } from '#diagnosis/questions/traffic/rows';
import { reasonOf } from '#diagnosis/questions/symptoms/statedCauses';
import type { Symptom } from '#diagnosis/questions/symptoms/symptoms';
import { reasonById, stated } from '#diagnosis/reasons/findReason';
import type { StatedReason } from '#diagnosis/reasons/model';
import { meanEtcdMs } from '../counters/countedRequests';
import { describeReason } from './describeReasons';
import { describeSymptom } from './describeSymptom';
import { shapeText, targetOf } from './describeTime';
import { adviseFullLevel, findFullLevel } from '../counters/fullLevel';
import type { Context, DescribedFinding } from '../model';

export type IncidentCause = Exclude<Cause, { kind: 'client' }>;

export function describeIncident(cause: IncidentCause, context: Context): DescribedFinding {
  if (cause.kind === 'victim') return describeErrors(cause.symptom, context);

  if (cause.kind === 'stated' && cause.symptom?.kind === 'refused') {
    return describeErrors(cause.symptom, context);
  }

  if (cause.kind === 'stated') return describeStated(cause.stated, cause.symptom, context);

  // A scrape measures the time in etcd, so we do not guess that etcd is slow.
  if (cause.kind === 'etcd' && cause.clue !== 'measured' && cause.symptom.kind === 'slow') {
    return describeServer({ ...cause, kind: 'apiServer', clue: 'guessed' }, context);
  }

  if (cause.kind !== 'restart') return describeServer(cause, context);

  const { sentence, advice, ...card } = describeRestart(cause, context.wording);
  return { ...card, kind: 'restart', resource: '', sentence: `${sentence}.`, advice: [advice] };
}

function describeServer(cause: ServerCause, context: Context): DescribedFinding {
  const { wording, when, servers } = context;
  const slow = reasonById('admission-webhook-slow');
  const [slowest] = context.webhooks.keys();
  if (cause.kind === 'webhook' && cause.clue === 'measured' && slow && slowest) {
    return describeStated(stated(slow, slowest), cause.symptom, context);
  }

  const symptom = withCountedMean(cause.symptom);
  const card = describeServerCause({ ...cause, symptom }, wording);
  const { effect, figures, named } = describeSymptom(symptom, context);

  // Drop the first line: it counts slow requests, and a scrape has only their mean time.
  const evidence = card.evidence.slice(1);
  const etcdMs = meanEtcdMs(servers);
  if (etcdMs !== undefined && cause.kind !== 'webhook') {
    evidence.unshift(`A request to etcd takes ${duration(etcdMs)} on average.`);
  }

  return {
    ...card,
    kind: cause.kind,
    ...(cause.kind === 'webhook' ? mainTarget(symptom) : { resource: '' }),
    figures,
    named,
    sentence: `${upperFirst(effect)}${when}. ${card.title}.`,
    evidence,
    advice: [card.advice],
  };
}

function describeStated(
  found: StatedReason,
  symptom: Symptom | undefined,
  context: Context,
): DescribedFinding {
  const { when } = context;
  if (symptom === undefined) return describeReason(found, when, context);

  const timed = withCountedMean(symptom);
  const { effect, figures, named } = describeSymptom(timed, context);
  const described = describeReason(found, `${when}, and ${effect}`, context);
  return {
    ...described,
    ...mainTarget(symptom),
    named,
    severity: isBarelySlow(timed) ? 'warning' : 'error',
    figures: [...figures, ...described.figures].slice(0, MAX_FIGURES),
  };
}

/** Recomputes a symptom's mean time from all rows, since those of late requests have only a lower bound. */
const withCountedMean = (symptom: Symptom): Symptom => ({
  ...symptom,
  meanMs: meanMs(symptom.affected.flatMap(({ traffic }) => traffic.rows)),
});

const mainTarget = ({ affected }: Symptom): ReturnType<typeof targetOf> =>
  targetOf(affected[0].traffic);

const DENIALS: Readonly<Record<number, string>> = { 401: 'unauthorized', 403: 'forbidden' };

const ERRORS = {
  throttled: { kind: 'rejected', severity: 'error', fate: 'are rejected with 429' },
  refused: { kind: 'refused', severity: 'warning', fate: 'are refused' },
  failing: { kind: 'failed', severity: 'error', fate: 'fail' },
  slow: { kind: 'failed', severity: 'error', fate: 'are slow' },
} as const;

function describeErrors(symptom: Symptom, context: Context): DescribedFinding {
  const { when, servers } = context;
  const { kind, severity, fate } = ERRORS[symptom.kind];
  const traffic = symptom.affected.map((each) => each.traffic);
  const { rows } = symptom;
  const target = mainTarget(symptom);
  const denial = target.resource === '' ? DENIALS[rows[0]?.status ?? 0] : undefined;
  const described = describeSymptom(withCountedMean(symptom), context);
  const effect = denial
    ? `${counted(symptom.count, 'request')} are ${denial}`
    : upperFirst(described.effect);
  const card = {
    kind: rows[0]?.status === 429 ? 'rejected' : kind,
    severity,
    ...target,
    title: `${traffic.length > 1 ? 'Requests' : upperFirst(shapeText(traffic))} ${denial ? `are ${denial}` : fate}`,
    figures: described.figures,
    named: described.named,
    sentence: `${effect}${when}.`,
  } as const;
  const found = reasonOf(rows);
  if (symptom.kind === 'throttled' && traffic.every((each) => each.isThrottledElsewhere)) {
    const nextStep =
      "Look at the Pod or the Node behind the proxy: these 429s are not flow control's.";
    return { ...card, nextStep, advice: [nextStep], basis: 'measured' };
  }

  const level = symptom.kind === 'throttled' ? findFullLevel(servers) : undefined;
  if (level !== undefined) {
    return {
      ...card,
      ...(found ? { basis: 'stated', reason: found.reason.id } : { basis: 'measured' }),
      ...adviseFullLevel(level),
    };
  }

  if (found === undefined) {
    const nextStep = 'Find the client and the reason in the audit log, with "etcd-list audit".';
    return { ...card, nextStep, advice: [GUESSES[kind]], basis: 'guessed' };
  }

  const { id, title, meaning, advice, nextStep = advice } = found.reason;
  return {
    ...card,
    ...(symptom.kind === 'refused' && {
      title: `For a client, ${title(found.name)}`,
      sentence: `${card.sentence} A client fails because ${title(found.name)}.`,
    }),
    nextStep,
    evidence: [meaning],
    advice: [advice],
    basis: 'stated',
    reason: id,
  };
}

const GUESSES = {
  refused:
    'The counters do not say why; probably a client keeps sending what cannot work. After 410 Gone, it must list again. "etcd-list audit" names the client and the reason.',
  failed:
    'The counters do not say why; the reason is probably in the log of the API server or in the audit log. "etcd-list audit" reads both.',
  rejected:
    'The counters do not say why; probably flow control rejects them, or a watch cache that is not ready. Make the client back off and ask less often.',
} as const;
