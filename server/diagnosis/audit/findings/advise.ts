/**
 * What a caller can change about its requests: first about lists and watches, then about small reads,
 * writes, and requests that the server rejects. Advice for a table quotes no name from the log.
 */
import { workText } from '#common/text/figures';
import { counted, roughBytes } from '#common/text/numbers';
import type { AuditAdvice } from '#protocol/reports/audit';
import { ADVICE } from '#explain/cost/commonAdvice';
import { LEASES } from '#diagnosis/questions/model';
import { isHalfOrMore, isMost } from '#diagnosis/questions/traffic/rows';
import { FEW_REQUESTS } from '#diagnosis/questions/tuning';
import { requestedResourceOf } from '#explain/ways/parseRequest';
import { hasSelector, isEvents, readsCollection } from '../count/requestShape';
import { isPodOfCronJob } from '../count/subjects';
import type { CostModel } from '../rank/costModel';
import { readsEtcd } from '../rank/priceRows';
import type { RankedProgram, RankedRow } from '../rank/rankPrograms';
import { writeNounOf } from './words';
import { hasInformers, countInformers, isOfInformer, isStartUp, readsAgain } from './informers';

/** A caller that lists this often should watch. */
const MANY_LISTS = 20;
/** The same program at this many addresses probably runs on every node. */
const MANY_INSTANCES = 4;
/** An informer that ends this many watches early is not resuming them. */
const MANY_WATCHES = 10;
/** Watches that end within this time on average are reopened too often. Longer ones pile up. */
const QUICK_WATCH_MS = 10_000;

interface AdviceInput {
  readonly ranked: RankedRow;
  readonly program: RankedProgram;
  readonly model: CostModel;
  /** The advice is for a finding about this row. Otherwise it is for the row's line in the table. */
  readonly hasFinding: boolean;
}

type Adviser = (input: AdviceInput) => AuditAdvice | undefined;

export function advice(change: string, saves = '', sideEffect = ''): AuditAdvice {
  return { change, saves, sideEffect };
}

/** The first advice that fits a list or a watch. Undefined if there is nothing to change. */
export function adviseRead(input: AdviceInput): AuditAdvice | undefined {
  const { ranked, hasFinding } = input;
  const { shape, series } = ranked.row;
  if (ranked.way === 'refused') return advice('The API server refuses it.');

  // A cheaper way to read does not help requests that mostly fail.
  if (!hasFinding && isMost(series.total('failed', 'lost'), series.total())) return undefined;
  if (!readsCollection(shape) || (shape.isContinued && !hasFinding)) return undefined;

  for (const adviser of advisersFor(input)) {
    const found = adviser(input);
    if (found !== undefined) return found;
  }

  return hasFinding ? sendLess(input) : undefined;
}

/** The advice to try, in order. Users cannot change the requests of Kubernetes' own components. */
function advisersFor({ ranked, program }: AdviceInput): readonly Adviser[] {
  const { verb } = ranked.row.shape;
  if (verb === 'deletecollection') return [];
  if (program.category === 'kubernetes') return [allowWatch, stopRelisting, startSlowly];
  if (verb === 'watch') return [resumeWatch, selectOwnNode, startSlowly];

  return [
    allowWatch,
    skipEvents,
    keepLessHistory,
    selectOwnNode,
    stopRelisting,
    startSlowly,
    useCache,
    useInformer,
    narrowList,
  ];
}

const FIND_WORKLOAD = advice(
  'Find what keeps it busy, such as a rollout, failing Pods or a restart.',
);

export const SEND_FEWER = advice('Send fewer, or limit them with a FlowSchema.');

function sendLess({ ranked, program }: AdviceInput): AuditAdvice {
  if (program.category === 'kubernetes') return FIND_WORKLOAD;
  if (ranked.row.shape.verb === 'deletecollection') return DELETE_LESS;

  const part = canUseNamespace(ranked) ? 'a namespace' : 'the objects that it needs';
  if (isStartUp(ranked, program)) return advice(`Narrow its informers to ${part}.`);

  return advice(
    `Run it less often, or narrow it to ${part}.`,
    'Half as many lists cost half as much.',
  );
}

/** Whether a list could be narrowed to a namespace. A Node's Pods and Events may be in any of them. */
const canUseNamespace = ({ row, request }: RankedRow): boolean =>
  row.shape.scope === 'all' &&
  !/spec\.nodeName=|metadata\.namespace=|involvedObject\./.test(row.shape.fieldSelector) &&
  request !== undefined &&
  requestedResourceOf(request).namespaced !== false;

/** Advice for lists that never finish. It does not suggest an informer, which would begin with the same list. */
export function adviseStuckList(input: AdviceInput): AuditAdvice {
  if (input.program.category === 'kubernetes') return FIND_WORKLOAD;

  const parts = canUseNamespace(input.ranked) ? 'in pages or by namespace' : 'in pages';
  return (
    selectOwnNode(input) ??
    advice(
      `Send one list at a time, and read it ${parts}.`,
      'The API server then has far fewer objects to hold and send at once.',
    )
  );
}

const DELETE_LESS = advice(
  'Delete less often, or by name.',
  '',
  'Each deletecollection first lists the collection.',
);

/** Says what it would save to send only `kept` of the row's reads. */
function savingsText({ repeats, load, price, mayReadSlowly }: RankedRow, kept: number): string {
  const share = 1 - kept / repeats;
  if (share <= 0) return '';

  const { keys = 0, sentBytes = 0, isWorstCase } = price;
  const parts = [
    `${workText(load * share)} of the API server's work`,
    keys > 0 && !isWorstCase && `${counted(keys * share, 'key')} from etcd`,
    // A client that asks for protobuf or gzip gets less.
    sentBytes > 0 && `${roughBytes(sentBytes * share)} sent as JSON`,
  ];
  return `Saves ${mayReadSlowly ? 'up to' : 'about'} ${parts.filter((part) => part !== false).join(', ')}.`;
}

function resumeWatch(input: AdviceInput): AuditAdvice | undefined {
  const { ranked, program, hasFinding } = input;
  const informers = countInformers(ranked, program);
  const restarts = hasFinding
    ? readsAgain(ranked, program)
    : ranked.row.shortWatches >= MANY_WATCHES * informers;
  if (!restarts) return undefined;

  return advice(
    ADVICE.resumeWatch,
    savingsText(ranked, informers),
    'Only later changes arrive. After 410 Gone the client must start over.',
  );
}

/** Advises `--show-events=false`: `kubectl describe` reads all Events of the namespace, or for a Node of the cluster. */
function skipEvents({ ranked, program, hasFinding }: AdviceInput): AuditAdvice | undefined {
  const { shape } = ranked.row;
  const isDescribe =
    program.category === 'tool' &&
    isEvents(shape) &&
    shape.fieldSelector.includes('involvedObject.');
  if (!isDescribe || !hasFinding) return undefined;

  return advice(
    'Run kubectl describe with --show-events=false, or less often.',
    savingsText(ranked, 0),
    'It then shows no Events.',
  );
}

/** Advises `--history-max`: Helm reads every stored revision of a release, and each holds the whole chart. */
function keepLessHistory({ ranked, hasFinding }: AdviceInput): AuditAdvice | undefined {
  if (!hasFinding || !/(?:^|,)owner=helm(?:,|$)/.test(ranked.row.shape.labelSelector)) {
    return undefined;
  }

  return advice(
    'Keep fewer revisions of its Helm releases with --history-max, or run it less often.',
    'Each list reads every revision that is kept.',
    'Older revisions can no longer be rolled back to.',
  );
}

function selectOwnNode({ ranked, program }: AdviceInput): AuditAdvice | undefined {
  const { resource, scope, fieldSelector, hasQuery } = ranked.row.shape;
  const isAllPods = resource === 'pods' && scope === 'all' && !fieldSelector.includes('nodeName=');
  const copies = Math.min(program.instances, ranked.repeats);

  // Several addresses suggest a copy on each node, unless a person runs the tool.
  const isPerson = program.category === 'tool' && !program.account.startsWith('system:');
  if (!isAllPods || !hasQuery || isPerson || copies < MANY_INSTANCES) return undefined;

  // Each run of a CronJob has a new address too. But a DaemonSet may share its account with one.
  const pods = [...ranked.row.program.pods.keys()];
  const otherPods = pods.filter((pod) => !isPodOfCronJob(pod));
  const hasCronJob = otherPods.length < pods.length;
  if (hasCronJob && otherPods.length < MANY_INSTANCES) return undefined;

  return advice(
    'If each node needs only its own Pods, select by the indexed field spec.nodeName.',
    readsEtcd(ranked) ? '' : savingsText(ranked, ranked.repeats / copies),
    readsEtcd(ranked) ? 'Add resourceVersion=0 too: only the watch cache has that index.' : '',
  );
}

const isRepeated = ({ ranked, program, hasFinding }: AdviceInput): boolean =>
  (hasFinding || ranked.repeats >= MANY_LISTS) && readsAgain(ranked, program);

export const ALLOW_WATCH = advice(
  'If it should have the objects that it lists, grant its account "watch" on them. Otherwise stop the client.',
);

function allowWatch({ ranked }: AdviceInput): AuditAdvice | undefined {
  return ranked.refusedWatches > 0 ? ALLOW_WATCH : undefined;
}

const FIND_RESTARTS =
  'Find out why its informer keeps starting over, such as a crash loop or an expired watch.';

function stopRelisting(input: AdviceInput): AuditAdvice | undefined {
  const { ranked, program } = input;
  if (program.category === 'tool' || !isRepeated(input) || !isOfInformer(ranked, program)) {
    return undefined;
  }

  return advice(FIND_RESTARTS, savingsText(ranked, countInformers(ranked, program)));
}

/** Whether these lists are from an informer that keeps starting over, and no other advice comes first. */
export const startsOver = (input: AdviceInput): boolean =>
  stopRelisting(input) !== undefined && adviseRead(input)?.change === FIND_RESTARTS;

function startSlowly(input: AdviceInput): AuditAdvice | undefined {
  const { program, ranked, hasFinding } = input;
  if (!hasFinding || program.instances < MANY_INSTANCES || !isStartUp(ranked, program)) {
    return undefined;
  }

  return advice(
    'Start its copies a few at a time.',
    '',
    'Each one reads all objects as it starts.',
  );
}

function useCache({ ranked, model, program }: AdviceInput): AuditAdvice | undefined {
  const { request, price, row } = ranked;

  // Skip tools: kubectl has no flag for `resourceVersion=0`.
  if (!request || !readsEtcd(ranked) || !row.shape.hasQuery || program.category === 'tool') {
    return undefined;
  }

  const stale = { ...request, resourceVersion: '0', resourceVersionMatch: '' };
  const { way } = model.cost({ ...stale, from: { kind: 'beginning' } });
  if (way !== 'watchCache') return undefined;

  const { keys = 0, isWorstCase } = price;
  const saves = keys > 0 && !isWorstCase ? `about ${counted(keys, 'key')}` : 'all its reads';
  const isPaged = request.limit > 0n;
  const paging = isPaged ? ' The limit is ignored: all objects come in one reply.' : '';
  const found = advice(
    'Add resourceVersion=0 to use the watch cache.',
    `Saves ${saves} from etcd.`,
    `The result may be stale.${paging}`,
  );
  return isPaged ? { ...found, isSurprising: true } : found;
}

function useInformer(input: AdviceInput): AuditAdvice | undefined {
  const { ranked, program } = input;
  if (program.category !== 'other' || !isRepeated(input)) return undefined;

  return advice(
    hasInformers(program)
      ? 'Read these objects from a cache, as it does for others, instead of listing again.'
      : 'Use an informer instead of listing again.',
    savingsText(ranked, countInformers(ranked, program)),
    'It lists once and then watches, and keeps the objects in its own memory.',
  );
}

function narrowList({ ranked, hasFinding }: AdviceInput): AuditAdvice | undefined {
  const { shape } = ranked.row;

  // Pages make a repeated list no cheaper.
  if (!readsEtcd(ranked) || !shape.hasQuery || hasFinding) return undefined;

  if (hasSelector(shape) && canUseNamespace(ranked)) {
    return advice('Ask for one namespace, to read fewer keys.');
  }

  return shape.limit === '0' ? advice('Read it in pages, with limit=500.') : undefined;
}

/** Shortens advice for a table: the change to make, and its side effect if that would surprise. */
export function adviceLine(found: AuditAdvice | undefined): string {
  if (found === undefined) return '';
  return found.isSurprising ? `${found.change} ${found.sideEffect}` : found.change;
}

/** Advice for a program that sends too many gets, resumed watches, or requests such as `exec`. */
export function adviseSmallReads(
  { row: { shape, shortWatches, shortWatchMs }, processed }: RankedRow,
  { category }: RankedProgram,
): AuditAdvice {
  if (category === 'kubernetes') return FIND_WORKLOAD;

  const pileUp =
    !isHalfOrMore(shortWatches, processed) || shortWatchMs > QUICK_WATCH_MS * shortWatches;
  if (shape.verb === 'watch' && pileUp) return advice(ADVICE.closeWatches);
  if (shape.verb === 'watch') return advice(ADVICE.keepWatches);
  if (shape.kind === 'other' || shape.kind === 'stream') return SEND_FEWER;
  return advice(category === 'tool' ? 'Run it less often.' : ADVICE.useInformer);
}

interface Writes {
  readonly count: number;
  /** Controllers follow with more writes than the program sends itself. */
  readonly isAmplified: boolean;
  /** Other programs keep writing the same object. */
  readonly hasRivals: boolean;
}

export function adviseWrites(row: RankedRow, program: RankedProgram, writes: Writes): AuditAdvice {
  const saves = `Saves up to ${counted(writes.count, writeNounOf(row.shape))}.`;
  return advice(writesAdviceText(row, program, writes), saves);
}

function writesAdviceText(
  { row: { shape }, processed }: RankedRow,
  { category }: RankedProgram,
  { isAmplified, hasRivals }: Writes,
): string {
  if (hasRivals) return 'They probably undo each other, so let only one of them own these fields.';
  if (category === 'kubernetes') return isEvents(shape) ? ADVICE.fixEvents : FIND_WORKLOAD.change;

  if (isAmplified && processed < FEW_REQUESTS) {
    return 'Look at why the controllers cannot finish this change, such as Pods that fail at once.';
  }

  if (isAmplified) return 'Make these changes less often, or in smaller steps.';
  if (isEvents(shape)) return ADVICE.recordLess;
  if (shape.resource === LEASES) return ADVICE.renewLess;

  return shape.verb === 'update' || shape.verb === 'patch'
    ? ADVICE.writeChanges
    : 'Check that it needs these objects, and limit its rate.';
}

export const FIND_OTHER_WRITER = advice(
  'Find what else changes these objects, such as a mutating webhook or another controller.',
);

export const adviseRelists = ({ name }: RankedProgram): AuditAdvice =>
  advice(`Let ${name} change the CRD less often: each change ends all watches of its objects.`);

export const UNDO_FLOW_CONTROL = advice('If that change is the cause, undo it.');

/**
 * Advice for a program that gets 429. `isStorm`: the program does not back off. `culprit` names the
 * client whose load is the cause.
 */
export function adviseThrottled(
  { category }: RankedProgram,
  { isStorm, culprit }: { readonly isStorm: boolean; readonly culprit?: string | undefined },
): AuditAdvice {
  if (culprit !== undefined) {
    return advice(`Reduce the load of ${culprit}, or separate the two with a FlowSchema.`);
  }

  if (!isStorm) {
    return advice(
      "Find the clients that fill its priority level, and check that level's concurrency limit.",
    );
  }

  return category === 'kubernetes'
    ? FIND_WORKLOAD
    : advice('Wait for Retry-After before it tries again, and send fewer requests at once.');
}

export function adviseRefused(status: number, ranked: RankedRow): AuditAdvice {
  const byStatus: Readonly<Record<number, string>> = {
    401: 'If it should have access, renew its credentials. Make it wait between tries.',
    403: adviseForbidden(ranked.row.shape.verb, canUseNamespace(ranked)),
    404: 'Stop asking for what does not exist, or wait between tries.',
    409:
      ranked.row.shape.verb === 'create'
        ? 'The object already exists, so look it up in an informer before creating it.'
        : 'Read the object again after a conflict, and wait between tries.',
    410: ADVICE.listAgain,
  };
  return advice(byStatus[status] ?? 'Correct the request, and make it wait between tries.');
}

/** Advice for requests that get 403. Admission sees only writes, and refuses them with the same code as authorization. */
function adviseForbidden(verb: string, spansNamespaces: boolean): string {
  if ((verb === 'list' || verb === 'watch') && spansNamespaces) {
    return 'Check its credentials, and narrow its informer to the namespaces that it may read.';
  }

  return ['get', 'list', 'watch'].includes(verb)
    ? 'Check its credentials and whether it should read this, and make it wait between tries.'
    : 'Read the reason in its error or audit event: a quota, an admission policy or a missing permission.';
}
