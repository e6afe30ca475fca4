/** The causes that a diagnosis finds in the metrics, in words, most harmful first. */
import { sum } from '../../common/sum';
import { shareText } from '../../common/text/figures';
import { counted, thousands } from '../../common/text/numbers';
import { upperFirst } from '../../common/text/sentences';
import { duration } from '../../common/text/time';
import { utcClock } from '../../common/text/utcTime';
import { webhookCalls } from '../../metrics/scrape/webhooks';
import {
  describeRestart,
  describeServerCause,
  describeStatedCause,
  symptomText,
  type Names,
} from '../diagnosis/describeCause';
import { diagnose, type Cause, type ClientCause, type Diagnosis } from '../diagnosis/diagnose';
import { LEASES, type CountedInput } from '../diagnosis/model';
import { countOf, meanMs } from '../diagnosis/periods';
import { addUpSenders, type SenderDemand } from '../diagnosis/senders';
import type { Symptom } from '../diagnosis/symptoms';
import { LARGE, OBJECTIVE_MS, REPEATS } from '../diagnosis/tuning';
import type { Basis } from '../reasons/model';
import { isFaulty, storageFaults, webhookText } from './countedFaults';
import { meanEtcdMs } from './countedRequests';
import { denialOf, describeDemand, describeWaste, requestsText, shapeText } from './describeDemand';
import { accountName, isPlural, seenText, sendersText, waitingText } from './describeSample';
import { periodText } from './period';
import { blamedAccount, isOfKubernetes } from './sampledSenders';
import {
  rejectingSchema,
  scrapedTraffic,
  type ScrapedTraffic,
  type ServerGroup,
} from './scrapedTraffic';
import { etcdVerdict, isWasteful } from './verdict';

export type FindingKind =
  /** Requests were answered with 429, with 5xx, or again and again with 403 or 410. */
  | 'rejected'
  | 'failed'
  | 'refused'
  /** A cache check found a difference, or stored objects cannot be decoded. */
  | 'damaged'
  /** Lists take many bytes or much time, wherever they are served. */
  | 'heavy'
  | 'spiral'
  | 'scan'
  | 'overread'
  /** Lists read much from etcd, and waste little. */
  | 'etcdLoad'
  /** Watches begin by reading etcd. */
  | 'watchReads'
  | 'initialEvents'
  | 'cacheScan'
  | 'fallbacks'
  /** Far more small requests than healthy programs send. */
  | 'writes'
  | 'gets'
  | 'watches'
  /** No client is the cause. */
  | 'webhook'
  | 'etcd'
  | 'apiServer'
  | 'restart';

/** Findings that a screen shows before it folds the rest. */
export const MAX_SHOWN_FINDINGS = 5;

export interface Described {
  readonly kind: FindingKind;
  /** Names the cause, with the figures. */
  readonly sentence: string;
  readonly advice: readonly string[];
  /** If no client is the cause: the webhook's name, `etcd` or `kube-apiserver`. */
  readonly program?: string;
  readonly evidence?: readonly string[];
  readonly basis?: Basis;
  /** The id of its entry in the table of reasons. */
  readonly reason?: string;
}

export interface Finding extends Described {
  /** Empty for all of them. */
  readonly server: string;
  /** `PLURAL.GROUP`. Empty if it is not about one. */
  readonly resource: string;
  /** The users that took most of its time in samples of the requests in flight. */
  readonly accounts?: readonly string[];
}

interface Found extends Omit<Finding, 'server'> {
  /** What is wrong, in which period, and why; for the first finding. */
  readonly headline: string;
  /** A sentence about its account, for a finding that the headline is not about. */
  readonly sender?: string | undefined;
}

export interface Findings {
  readonly findings: readonly Finding[];
  /** Undefined without findings. */
  readonly headline: string | undefined;
  /** A sentence about what clients ask for most; empty if they ask for nothing. */
  readonly largest: string;
  /** Sentences about waste that is too little load for a finding. */
  readonly minor: readonly string[];
  readonly requests: number;
}

interface Context extends ServerGroup {
  readonly input: CountedInput<ScrapedTraffic>;
  readonly diagnosis: Diagnosis<ScrapedTraffic>;
  readonly senders: readonly SenderDemand<ScrapedTraffic>[];
  readonly names: Names<ScrapedTraffic>;
  /** Such as `, in 60.0 s between the scrapes`. */
  readonly when: string;
}

export function findingsOf(groups: readonly ServerGroup[]): Findings {
  const results = groups.map((group) => {
    const input = scrapedTraffic(group);
    const when = whenText(group);
    const names: Names<ScrapedTraffic> = {
      resource: ({ resource }) => resource,
      stated: ({ name }) => name,
      quotes: false,
      when: () => when,
      time: utcClock,
    };
    const diagnosis = diagnose(input);
    const senders = addUpSenders(input, diagnosis.demandOf);
    const context = { ...group, input, diagnosis, senders, names, when };
    const rows = input.traffic.flatMap((each) => (each.isWatchStart ? [] : each.rows));
    return { context, found: findInGroup(context), requests: countOf(rows) };
  });
  const named = (server: string, text: string): string =>
    server === '' ? text : `${server}: ${text}`;
  // The first finding of each server comes before the second one of any.
  const all = results
    .flatMap(({ found, context: { server } }) =>
      found.map(({ headline, kind, resource, sender, ...finding }, place) => {
        const who = sender === undefined || headline === found[0]?.headline ? '' : ` ${sender}`;
        const sentence = named(server, finding.sentence + who);
        return {
          place,
          headline: named(server, headline),
          finding: { kind, server, resource, ...finding, sentence },
        };
      }),
    )
    .sort((a, b) => a.place - b.place);
  const [busiest] = results
    .map(({ context }) => context)
    .sort((a, b) => (largestOf(b)?.work ?? 0) - (largestOf(a)?.work ?? 0));
  return {
    findings: all.map(({ finding }) => finding),
    headline: all[0]?.headline,
    largest:
      busiest === undefined ? '' : `${largestText(busiest)} ${largestSenderText(busiest)}`.trim(),
    minor: results.flatMap(({ context, found }) =>
      minorWaste(context, found).map((text) => named(context.server, text)),
    ),
    requests: results.reduce((total, { requests }) => total + requests, 0),
  };
}

function whenText({ period, older, restartedAt }: ServerGroup): string {
  const span =
    older.length === 0 || restartedAt !== undefined ? 'since server start' : 'between the scrapes';
  return period === undefined ? `, ${span}` : `, in ${periodText(period)} ${span}`;
}

const MAX_MINOR = 3;

function minorWaste(context: Context, found: readonly Found[]): string[] {
  return context.loads
    .toSorted((a, b) => (b.etcd?.clients.fetched ?? 0) - (a.etcd?.clients.fetched ?? 0))
    .flatMap((load) => {
      const waste = describeWaste(load, context);
      const isNamed = found.some(
        ({ kind, resource }) => kind === waste?.kind && resource === load.resource,
      );
      return waste === undefined || isNamed
        ? []
        : [`${waste.sentence} That is too little or too rare for a finding.`];
    })
    .slice(0, MAX_MINOR);
}

/** Leases at their routine rate are the heartbeats of kubelets and leaders. */
const largestOf = ({ senders }: Context): SenderDemand<ScrapedTraffic> | undefined =>
  senders.find(
    ({ sender, top, rate }) =>
      !sender.isKubernetes && (top.resource !== LEASES || top.kind === 'list' || rate > 0),
  );

function largestText(context: Context): string {
  const largest = largestOf(context);
  if (largest === undefined) return '';
  return `Clients ask most for ${requestsText(largest, context)} (${shareText(largest.share, 1)} of the load).`;
}

/** Only for a server that does not suffer: else that account may only wait. */
function largestSenderText(context: Context): string {
  const top = largestOf(context)?.top;
  return top?.sightings?.owner === undefined ? '' : sendersText(top, context.sample);
}

const WEBHOOK_ADVICE = 'Check the Pods and the Service of the webhook, or narrow its rules.';

function findInGroup(context: Context): Found[] {
  const causes = [...context.diagnosis.causes, ...findWaste(context)].flatMap((cause) =>
    describeCause(cause, context),
  );
  const dated = (fault: Described, resource: string): Found => ({
    ...fault,
    resource,
    headline: `${upperFirst(context.when.slice(2))}: ${fault.sentence}`,
  });
  const storage = context.loads.flatMap((load) =>
    storageFaults(load).map((fault) => dated(fault, load.resource)),
  );
  const webhooks = webhookCalls(context.servers)
    .filter((each) => isFaulty(each) && !causes.some(({ program }) => program === each.name))
    .map((each) =>
      dated(
        {
          kind: 'webhook',
          program: each.name,
          sentence: webhookText(each),
          advice: [WEBHOOK_ADVICE],
        },
        '',
      ),
    );
  const isDamage = ({ kind }: Found): boolean => kind === 'damaged';
  return [
    ...storage.filter(isDamage),
    ...causes,
    ...webhooks,
    ...storage.filter((each) => !isDamage(each)),
  ];
}

/**
 * Keys that etcd reads for nothing, again and again, are a finding whatever their share. Every
 * "kubectl describe" does that to Events, so these must be the largest demand.
 */
function findWaste({ input, diagnosis, senders }: Context): ClientCause<ScrapedTraffic>[] {
  const { causes, largest } = diagnosis;
  const named = new Set(causes.map((cause) => cause.kind === 'client' && cause.demand.sender));
  const seconds = input.timeline.bucketMs / 1000;
  return senders
    .filter(({ sender, top: { kind, load, isWatchStart, repeats }, work }) => {
      if (kind !== 'list' || isWatchStart || load?.etcd === undefined) return false;
      const isLarge =
        sender === largest?.sender || (load.resource !== 'events' && work / seconds >= LARGE.rate);
      return (
        isLarge &&
        repeats >= REPEATS &&
        isWasteful(etcdVerdict(load.etcd.clients)) &&
        !named.has(sender)
      );
    })
    .map((demand) => ({ kind: 'client', demand, symptoms: [] }));
}

function describeCause(cause: Cause<ScrapedTraffic>, context: Context): Found[] {
  if (cause.kind === 'client') return describeClient(cause, context);
  if (cause.kind === 'victim') return [describeSymptom(cause.symptom, context)];
  if (cause.kind === 'stated') {
    const { advice, ...described } = describeStatedCause(
      cause,
      context.diagnosis.calmMs,
      context.names,
    );
    const sentence = `${described.sentence}.`;
    const resource = cause.symptom ? resourceOf(cause.symptom) : '';
    const calls = webhookCalls(context.servers).filter(({ name }) => name === described.program);
    const evidence = calls.map(webhookText);
    return [
      {
        ...described,
        kind: 'webhook',
        resource,
        sentence,
        headline: sentence,
        evidence,
        advice: [advice],
      },
    ];
  }
  const { program, sentence, evidence, advice } =
    cause.kind === 'restart'
      ? describeRestart(cause, context.names)
      : describeServerCause(
          { ...cause, symptom: withCountedMean(cause.symptom) },
          context.diagnosis.calmMs,
          { ...context.names, when: () => `${lateText(cause.symptom)}${context.when}` },
        );
  const webhook = webhookCalls(context.servers).find(({ name }) => name === program);
  const etcdMs =
    cause.kind === 'etcd' || cause.kind === 'apiServer' ? meanEtcdMs(context.servers) : undefined;
  const lines = webhook
    ? [webhookText(webhook)]
    : [
        etcdMs === undefined ? '' : `A request to etcd takes ${duration(etcdMs)} on average.`,
        // The first line counts slow requests, which means cannot.
        ...evidence.slice(cause.kind === 'restart' ? 0 : 1),
        cause.kind === 'restart' ? '' : largestText(context),
      ];
  return [
    {
      kind: cause.kind,
      program,
      resource: cause.kind === 'webhook' ? resourceOf(cause.symptom) : '',
      headline: `${sentence}.`,
      sentence: `${sentence}.`,
      evidence: lines.filter((line) => line !== ''),
      advice: [advice],
    },
  ];
}

/** Rows of late requests have only a lower limit of their time. The mean of all is counted. */
const withCountedMean = (symptom: Symptom<ScrapedTraffic>): Symptom<ScrapedTraffic> => ({
  ...symptom,
  meanMs: meanMs(symptom.affected.flatMap(({ traffic }) => traffic.rows)),
});

/** Empty unless the mean hides requests that miss the objective. */
function lateText(symptom: Symptom<ScrapedTraffic>): string {
  const late = sum(symptom.affected.map(({ traffic }) => traffic.late));
  if (symptom.kind !== 'slow' || late === 0) return '';
  if (withCountedMean(symptom).meanMs >= OBJECTIVE_MS.object) return '';
  const of = symptom.of === undefined ? '' : ` of ${thousands(symptom.of)}`;
  return `, with ${thousands(late)}${of} above 1 s`;
}

const resourceOf = ({ affected }: Symptom<ScrapedTraffic>): string =>
  affected[0]?.traffic.resource ?? '';

function describeClient(
  { demand, symptoms }: ClientCause<ScrapedTraffic>,
  context: Context,
): Found[] {
  const { diagnosis, names, when, sample } = context;
  const who = demand.sender.isKubernetes ? "Kubernetes' own components" : 'Clients';
  const parts = describeDemand(demand, context);
  const how = LOADS[parts[0]?.kind ?? 'heavy'] ?? 'the API server with';
  const effects = symptoms
    .slice(0, 1)
    .map(
      (each) =>
        `, and ${symptomText(withCountedMean(each), diagnosis.calmMs, names)}${lateText(each)}`,
    );
  const asked = `${requestsText(demand, context)} (${shareText(demand.share, 1)} of the load)${when}`;
  const owner = blamedAccount(demand.top);
  const sentences =
    owner === undefined || sample === undefined
      ? [`${who} load ${how} ${asked}${effects.join('')}.`, sendersText(demand.top, sample)]
      : [
          `${accountName(owner)} ${isPlural(owner) ? 'load' : 'loads'} ${how} ${shapeText(demand)} (${seenText(owner, sample)})${effects.join('')}.`,
          `In all, there were ${asked}.`,
          owner.users.every(isOfKubernetes) ? REACTS : '',
        ];
  const headline = sentences.join(' ').trim();
  const accounts = owner && { accounts: owner.users };
  // The diagnosis lists the rejections of others as victims.
  const rejections = symptoms.filter(
    (each) => each.kind === 'throttled' && each.affected[0]?.traffic.sender === demand.sender,
  );
  return [
    ...rejections.map((each) => ({ ...describeSymptom(each, context), ...accounts, headline })),
    ...parts.map((part) => ({
      ...part,
      ...accounts,
      resource: demand.top.resource,
      headline,
      sender: owner && sendersText(demand.top, sample),
    })),
  ];
}

const REACTS = "Kubernetes' own components mostly react to a client, which an audit log names.";

const LOADS: Partial<Record<FindingKind, string>> = {
  spiral: 'etcd with a selector death spiral of',
  scan: 'etcd with',
  overread: 'etcd with',
  etcdLoad: 'etcd with',
  watchReads: 'etcd with',
};

function describeSymptom(symptom: Symptom<ScrapedTraffic>, context: Context): Found {
  const resource = resourceOf(symptom);
  const [first] = symptom.affected;
  const denial = first && resource === '' ? denialOf(first.traffic) : undefined;
  const text =
    denial !== undefined
      ? `${counted(symptom.count, 'request')} are ${denial.word}`
      : upperFirst(symptomText(symptom, context.diagnosis.calmMs, context.names));
  const found = { resource, sentence: `${text}.`, headline: `${text}${context.when}.` };
  if (symptom.kind === 'throttled') {
    const traffic = symptom.affected.map((each) => each.traffic);
    const sentence = `${found.sentence} ${waitingText(traffic, context.sample)}`.trim();
    return { ...found, sentence, kind: 'rejected', advice: [rejectionAdvice(context)] };
  }
  if (symptom.kind === 'refused') {
    const advice =
      'A client keeps sending what cannot work. After a 403, check its permissions and, for writes, quotas and admission policies. After 410 Gone, it must list again.';
    return { ...found, kind: 'refused', advice: [denial?.advice ?? advice] };
  }
  const advice =
    "Look for the reason in the API server's log, such as an aggregated API or a webhook.";
  return { ...found, kind: 'failed', advice: [advice] };
}

function rejectionAdvice({ servers }: ServerGroup): string {
  const schema = rejectingSchema(servers);
  return schema === undefined
    ? 'Flow control rejects requests, and so does a watch cache that is not ready. Make the client back off and ask less often.'
    : `Flow control rejected most in FlowSchema "${schema}". Make its clients back off and ask less often. More seats would end the 429s, but let that load in.`;
}
