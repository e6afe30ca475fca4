/** The finding about a client whose requests do harm, or are needless. */
import { sum } from '../../../common/sum';
import { shareText, workText } from '../../../common/text/figures';
import { counted, roughBytes, thousands } from '../../../common/text/numbers';
import { duration } from '../../../common/text/time';
import { causesRelists, extraWork, type RateChange } from '../../diagnosis/changes';
import { symptomText } from '../../diagnosis/describeCause';
import { episodeOfCause, type ClientCause } from '../../diagnosis/causes';
import { kindsText } from '../../diagnosis/kindsText';
import { isMostOf } from '../../diagnosis/majority';
import { withOutcome, type CountedRow } from '../../diagnosis/model';
import { countOf, meanMs } from '../../diagnosis/periods';
import { hasSelector, isDryRun, isWrite, type RequestShape } from '../count/requestShape';
import { mostCounted } from '../count/row';
import type { LoggedTraffic } from '../rank/loggedTraffic';
import { readsEtcd } from '../rank/priceRows';
import type { RankedProgram, RankedRow } from '../rank/rankPrograms';
import { advice, adviseRead, adviseStuckList, SLOW_DOWN } from './advise';
import {
  adviseRefused,
  adviseRelists,
  adviseSmallReads,
  adviseThrottled,
  adviseWrites,
  FIND_CHANGE,
} from './adviseOthers';
import { actionText, harmFigure, cardObjectsText, paceText, verbText } from './cardWords';
import { beforeText, wholeText } from './describeTimes';
import {
  mainObject,
  mainRequests,
  mainRows,
  NEARLY_ALL,
  subjectText,
  type Majority,
} from './mainObject';
import { findOwnTimeout, ownTimeoutText } from './ownTimeout';
import {
  countsByStatus,
  EXPIRED,
  causeNamesOf,
  programFinding,
  evidenceLine,
  statusEvidence,
  withStatedReason,
  type DescribedProgram,
  type Untimed,
} from './programFinding';
import { frequencyText, requestText, targetText } from './words';
import type { CauseContext, FindingContext } from './findingContext';
import type { SenderDemand } from '../../diagnosis/senderDemand';

type Demand = SenderDemand<LoggedTraffic>;

/** A sentence about the client that asks for the most; empty if only Kubernetes itself calls. */
export function largestText(context: FindingContext): string {
  const largest = context.diagnosis.senders.find(({ sender }) => !sender.isKubernetes);
  if (largest === undefined) return '';
  const { program, row } = context.shown(largest.top);
  const withControllers =
    largest.controllerWork.length > 0 ? " with the controllers' work that follows" : '';
  const share = `${shareText(mainShare(largest), 1)} of the load while it sent them${withControllers}`;
  return `Of the clients, ${program.name} asks for the most: ${thousands(countOf(mainRows(largest)))} × ${requestText(row)}, ${share}.`;
}

/** The same for the time of a finding. */
export function largestThenText({ cause, diagnosis, shown }: CauseContext): string {
  const largest = diagnosis.largestDuring(episodeOfCause(cause));
  if (largest === undefined) return '';
  const { program, row } = shown(largest.traffic);
  return `Of the clients, ${program.name} asks for the most: ${thousands(countOf(largest.rows))} × ${requestText(row)}, ${shareText(largest.share, 1)} of the load at that time.`;
}

/** The share of all demand that the main requests take, with the work that they set off. */
function mainShare(demand: Demand): number {
  const { changes, controllerWork, work, share } = demand;
  const workOf = (some: readonly RateChange<LoggedTraffic>[]): number =>
    sum(some.map((each) => each.work));
  const triggered = sum(controllerWork.map(extraWork));
  const main = ((work - triggered) * workOf(mainRequests(demand))) / workOf(changes);
  return (share * (triggered + main)) / work;
}

const MAX_EFFECTS = 3;

const CHECK_REPEATS =
  'Run audit on the log itself: a count cannot tell this from a backup that reads each object once.';

/** Whether a query counted served gets, and its examples show no object twice. */
function hasUnknownObjects(demand: Demand): boolean {
  const [{ kind, resource, priced }, rows] = [demand.top, mainRows(demand)];
  if (kind !== 'get' || resource === '' || priced.row.objects.size > 0) return false;
  const areServed = isMostOf(withOutcome(rows, 'served'), rows);
  return areServed && rows.every(({ again }) => again === undefined);
}

export function describeClient(cause: ClientCause<LoggedTraffic>, context: CauseContext): Untimed {
  const { demand, symptoms } = cause;
  const { top, episode, traffic } = demand;
  const { row, program } = context.shown(top);
  const [main, rows] = [mainRequests(demand), mainRows(demand)];
  const rates = frequencyText(sum(main.map(({ rate }) => rate))) + beforeText(rateBefore(demand));
  const describe = DESCRIBE_PATTERN[findPattern(demand)];
  const described = describe({ demand, rows, count: countOf(rows), row, program }, context);
  const isGuess = context.diagnosis.demandOf(top).mayReadSlowly;
  const effects = symptoms
    .filter(({ kind }) => kind !== 'failing' || described.kind !== 'unfinished')
    .map((each) => symptomText(each, context.diagnosis.calmMs, causeNamesOf(context)));
  const mayBeBackup = hasUnknownObjects(demand);
  const harm = harmFigure(cause, context.times);
  const [count = '', ...others] = described.figures;
  return programFinding(
    top,
    {
      ...described,
      figures: [count, shareFigure(demand, isGuess), ...(harm === undefined ? others : [harm])],
      ...((isGuess || mayBeBackup) && { basis: 'guessed' }),
      ...(mayBeBackup && symptoms.length === 0 && { advice: advice(CHECK_REPEATS) }),
      behavior: `${isGuess ? 'probably ' : ''}${described.behavior} (${loadText(demand)}${otherLoadText(demand)})`,
      effect: effects.length === 0 ? '' : `, and ${effects[0] ?? ''}`,
      evidence: [
        evidenceLine(
          row,
          countOf(rows),
          episode.until === 0 ? undefined : rates,
          traffic.length - main.length,
        ),
        top.hasExpired ? EXPIRED : statusEvidence(rows),
        loadLine(demand, context),
        ...(described.evidence ?? []),
        ...[...new Set(effects)].slice(1, MAX_EFFECTS).map((text) => `At that time, ${text}.`),
      ],
    },
    context,
  );
}

function rateBefore(demand: Demand): number | undefined {
  const main = mainRequests(demand);
  return main[0]?.before === undefined ? undefined : sum(main.map((each) => each.before ?? 0));
}

/** The share within the finding's episode. Adds `then`, unless the episode is the whole log. */
const loadText = (demand: Demand): string =>
  `${shareText(mainShare(demand), 1)} of the load${demand.episode.isFromStart && demand.episode.isToEnd ? '' : ' then'}`;

/** Below this share of a sender's load, its main requests alone would understate it. */
const MAIN_SHARE = 0.8;

const otherLoadText = (demand: Demand): string =>
  mainShare(demand) < MAIN_SHARE * demand.share
    ? `, ${shareText(demand.share, 1)} with its other requests`
    : '';

function shareFigure(demand: Demand, isGuess: boolean): string {
  const share = `${isGuess ? 'up to ' : ''}${loadText(demand)}`;
  const withControllers = demand.controllerWork.length > 0 ? ", with the controllers' work" : '';
  return share + withControllers + otherLoadText(demand);
}

function loadLine(demand: Demand, { diagnosis }: FindingContext): string {
  const { top, work } = demand;
  const rows = mainRows(demand);
  const load = workText(work * diagnosis.scale);
  const ms = meanMs(withOutcome(rows, 'served'));
  const unknown =
    top.kind === 'list' && rows.every(({ timed }) => timed === 0)
      ? ' The log has no duration for it, so this is a rough estimate.'
      : '';
  const waited =
    (top.waits.queue + top.waits.sending) / Math.max(1, sum(top.rows.map((row) => row.ms)));
  const waiting = waited > 0 ? `, ${shareText(waited, 1)} of it in queues and sending` : '';
  const each = Number.isNaN(ms) ? unknown : ` Each took ${duration(ms)} on average${waiting}.`;
  return diagnosis.demandOf(top).mayReadSlowly
    ? `Up to ${load} of the API server's work.${each} The log shows nobody else waiting, so this client may only be reading slowly.`
    : `About ${load} of the API server's work.${each}`;
}

/** Says what a list ranges over, such as `all pods`. */
function rangeText({ shape, namespaces, row }: RankedRow, resource = shape.resource): string {
  const isWhole = shape.hasQuery && !hasSelector(shape) && shape.scope === 'all';
  const isPage = shape.limit !== '0' && shape.resourceVersion !== '0' && !shape.isContinued;
  if (isWhole && !isPage) return `all ${resource}`;
  const what = shape.isSharded ? `one shard of ${resource}` : resource;
  return namespaces.length === 1 && row.countedNamespaces <= 1
    ? `${what} in ${namespaces.join()}`
    : what;
}

const rangeTitle = (row: RankedRow): string => rangeText(row, kindsText(row.shape.resource));

/** A figure for a card, such as `40 lists, and 40 more got 429`. */
function countFigure(demand: Demand, what: string): string {
  const worked = what + beforeText(rateBefore(demand));
  const rejected = withOutcome(mainRows(demand), 'throttled', 'refused', 'failed');
  const statuses = [...countsByStatus(rejected).keys()];
  if (statuses.length === 0) return worked;
  const fate = statuses.length === 1 ? `got ${statuses.join()}` : 'failed';
  return `${worked}, and ${thousands(countOf(rejected))} more ${fate}`;
}

/** A figure for a card, such as `80 writes (none before), of which 40 got 409`. */
function requestsFigure(demand: Demand, one: string, many?: string): string {
  const rows = mainRows(demand);
  const all = counted(countOf(rows), one, many) + beforeText(rateBefore(demand));
  const [status, count = 0] =
    mostCounted(countsByStatus(withOutcome(rows, 'throttled', 'refused', 'failed'))) ?? [];
  if (status === undefined) return all;
  return count === countOf(rows)
    ? `${all} got ${status}`
    : `${all}, of which ${thousands(count)} got ${status}`;
}

/** What a client's main requests are. The first pattern that fits wins. */
function findPattern(demand: Demand): keyof typeof DESCRIBE_PATTERN {
  const { top } = demand;
  const rows = mainRows(demand);
  if (top.hasExpired) return 'expiredWatches';
  if (isMostOf(rows.filter(wasRefused), rows)) return 'refused';
  if (top.kind === 'list')
    return isMostOf(withOutcome(rows, 'lost'), withOutcome(rows, 'served', 'lost'))
      ? 'lostLists'
      : 'lists';
  if (isMostOf(withOutcome(rows, 'throttled'), rows)) return 'throttled';
  if (isWrite(top.priced.row.shape)) return 'writes';
  return top.kind === 'watch' ? 'watches' : 'smallRequests';
}

const wasRefused = ({ outcome, stated }: CountedRow): boolean =>
  outcome === 'refused' || stated?.reason.fault === 'client';

const DESCRIBE_PATTERN = {
  expiredWatches: describeExpiredWatches,
  refused: describeRefused,
  lostLists: describeLostLists,
  lists: describeLists,
  throttled: describeThrottled,
  writes: describeWrites,
  watches: describeWatches,
  smallRequests: describeSmallRequests,
};

/** The facts that every pattern words: the client's main requests, with the names to show. */
interface MainRequests {
  readonly demand: Demand;
  readonly rows: readonly CountedRow[];
  readonly count: number;
  readonly row: RankedRow;
  readonly program: RankedProgram;
}

function describeExpiredWatches({ demand, rows, count, row }: MainRequests): DescribedProgram {
  return {
    kind: 'apiServerLoad',
    title: [`reopens an expired watch of ${kindsText(row.shape.resource)}`, paceText(rows)],
    figures: [counted(count, 'watch', 'watches') + beforeText(rateBefore(demand))],
    behavior: `reopens a watch of ${rangeText(row)} ${counted(count, 'time')} that cannot work`,
    advice: adviseRefused(410, row),
  };
}

function describeRefused(main: MainRequests, context: CauseContext): DescribedProgram {
  const { demand, rows, row, program } = main;
  const refused = rows.filter(wasRefused);
  const [status = 400] = mostCounted(countsByStatus(refused)) ?? [];
  // Nobody can change how Kubernetes' own components retry.
  const isOwnConflict = program.sort === 'kubernetes' && status === 409;
  const refusal: DescribedProgram = {
    kind: 'refused',
    title: [`keeps failing to ${actionText(row.shape)}`],
    figures: [requestsFigure(demand, 'request')],
    behavior: `sends ${thousands(countOf(refused))} × ${row.shape.verb} ${targetText(row.shape)} that the server refuses with ${status}`,
    advice: isOwnConflict ? FIND_CHANGE : adviseRefused(status, row),
  };
  return withStatedReason(refusal, refused, context);
}

function describeThrottled({ demand, rows, count, row, program }: MainRequests): DescribedProgram {
  return {
    kind: 'throttled',
    title: [`tries to ${actionText(row.shape)}`, paceText(rows), 'and is throttled'],
    figures: [requestsFigure(demand, 'request')],
    behavior: `sends ${thousands(count)} × ${row.shape.verb} ${targetText(row.shape)}`,
    advice: adviseThrottled(program, { isStorm: true }),
  };
}

function describeWatches({ demand, rows, count, row, program }: MainRequests): DescribedProgram {
  return {
    kind: 'apiServerLoad',
    title: [`opens a watch of ${rangeTitle(row)}`, paceText(rows)],
    figures: [requestsFigure(demand, 'watch', 'watches')],
    behavior: `opens ${counted(count, 'watch', 'watches')} of ${rangeText(row)}`,
    advice: adviseSmallReads(row, program),
  };
}

function describeSmallRequests(main: MainRequests, context: CauseContext): DescribedProgram {
  const { demand, rows, count, row, program } = main;
  const { shape } = row;
  const isSent = shape.verb === 'create';
  const object = isSent ? undefined : mainObject(mainRequests(demand), context, NEARLY_ALL);
  const what = object ? `${cardObjectsText(shape, 'one')} ${object.name}` : cardObjectsText(shape);
  return {
    kind: 'apiServerLoad',
    title: [smallRequestText(shape, what), paceText(rows, object?.count)],
    figures: [requestsFigure(demand, 'request')],
    behavior: `loads the API server with ${counted(count, 'request')} to ${shape.verb} ${targetText(shape)}`,
    advice: adviseSmallReads(row, program),
  };
}

function smallRequestText(shape: RequestShape, what: string): string {
  if (isDryRun(shape)) return `${verbText(shape)} ${what} as a dry run`;
  if (shape.subresource === 'token') return `requests ${what}s`;
  return `${shape.verb === 'create' ? 'sends' : 'reads'} ${what}`;
}

function describeLostLists(main: MainRequests, { model }: CauseContext): DescribedProgram {
  const { demand, rows, row, program } = main;
  const lost = withOutcome(rows, 'lost');
  const count = countOf(withOutcome(rows, 'served', 'lost'));
  const mayHaveDied = lost.some(({ status, timed }) => status < 400 && timed === 0);
  const limitMs = findOwnTimeout(mainRequests(demand));
  const atLimit = limitMs === undefined ? '' : ` within ${ownTimeoutText(limitMs)}`;
  return {
    kind: 'unfinished',
    severity: 'error',
    title: [`sends lists of ${rangeTitle(row)} that never finish`, atLimit],
    figures: [
      countFigure(demand, counted(count, 'list')),
      `${thousands(countOf(lost))} never finished${atLimit}`,
    ],
    behavior: `sent ${counted(countOf(lost), 'list')} of ${rangeText(row)} that never finished${atLimit}`,
    evidence: mayHaveDied
      ? ['The API server may have died while it served them, or the log lacks their end.']
      : [],
    advice: adviseStuckList({ ranked: row, program, model, isHarmful: true }),
  };
}

function describeLists(main: MainRequests, context: CauseContext): DescribedProgram {
  const { demand, rows, row, program } = main;
  const pages = withOutcome(rows, 'served', 'lost');
  const pageCount = countOf(pages);
  // A walk through several pages is one list.
  const lists = Math.max(1, Math.round((pageCount * row.repeats) / Math.max(1, row.worked)));
  const isWatch = row.shape.verb === 'watch';
  const isFromEtcd = readsEtcd(row);
  const isStartUp = demand.top.isStartUp && program.instances > 1;
  const crdWrite = context.cause.configurationWrites.find((write) =>
    causesRelists(write, demand.changes[0]),
  );

  const reads = isWatch ? counted(lists, 'watch', 'watches') : counted(lists, 'list');
  const what = `${reads} ${isWatch ? 'that each start by reading' : 'of'} ${rangeText(row)}`;
  const when = isStartUp ? 'as each of its copies starts' : paceText(pages, lists);
  const verb = row.shape.verb === 'deletecollection' ? 'deletes' : isWatch ? 'reads' : 'lists';
  const inPages = lists < pageCount ? ` in ${counted(pageCount, 'page')}` : '';
  return {
    kind: isFromEtcd ? 'etcdLoad' : 'apiServerLoad',
    title: [
      `${verb} ${rangeTitle(row)}`,
      isFromEtcd ? 'from etcd' : '',
      crdWrite ? 'again after their definition changes' : when,
      isWatch ? 'with a new watch' : '',
    ],
    figures: [countFigure(demand, reads + inPages)],
    behavior: `loads ${isFromEtcd ? 'etcd' : 'the API server'} with ${what}`,
    evidence: [objectsLine(demand.traffic, context)],
    advice: crdWrite
      ? adviseRelists(context.shown(crdWrite.traffic).program)
      : (adviseRead({ ranked: row, program, model: context.model, isHarmful: true }) ?? SLOW_DOWN),
  };
}

function objectsLine(traffic: readonly LoggedTraffic[], context: CauseContext): string {
  const lists = traffic.filter(({ kind }) => kind === 'list');
  const prices = lists.map(({ price }) => price).filter(({ isWorstCase }) => !isWorstCase);
  const total = (name: 'keys' | 'bytes' | 'sentBytes'): number =>
    sum(prices.map((price) => price[name] ?? 0));
  const [keys, bytes, sent] = [total('keys'), total('bytes'), total('sentBytes')];
  const size = bytes > 0 ? ` (${roughBytes(bytes)})` : '';
  const parts = [
    keys > 0 && `about ${counted(keys, 'key')}${size} from etcd`,
    sent > 0 && `at most ${roughBytes(sent)} sent`,
  ].filter((part) => part !== false);
  return parts.length === 0 ? '' : `In the whole ${wholeText(context)}, ${parts.join(' and ')}.`;
}

const WRITE_COST =
  'Each write that changes an object adds a revision to etcd and wakes its watchers.';
const CREDITED =
  'Their writes count as its load, since they follow its own in the same namespaces.';

function describeWrites(main: MainRequests, context: CauseContext): DescribedProgram {
  const { demand, rows, count, row, program } = main;
  const workload = demand.sender.isKubernetes ? subjectText(rows, context) : '';
  const isOneWorkload = workload !== '' && subjectText(rows, context, NEARLY_ALL) !== '';
  const object =
    workload || count === 1 ? undefined : mainObject(mainRequests(demand), context, NEARLY_ALL);
  const rivals = rivalNames(demand, context);
  const hasRivals = rivals.length > 0;
  const byResource = countControllerWrites(demand, context);
  const [mainResource = ''] = mostCounted(byResource) ?? [];
  const triggered = Math.round(sum(byResource.values()));
  const triggersControllers = triggered > count;

  const inTurn = `in turn with ${new Intl.ListFormat('en').format(rivals)}`;
  const pace = count === 1 ? '' : paceText(rows, object?.count);
  const figures = [requestsFigure(demand, 'write')];
  const clauses = [writesText(row, object, count)];
  if (workload) clauses.push(`mostly for ${workload}`);
  if (hasRivals) clauses.push(inTurn);
  if (triggersControllers) {
    figures.push(`controllers follow with ${counted(triggered, 'write')}`);
    clauses.push(`which sets off ${counted(triggered, 'write')} of Kubernetes' controllers`);
    clauses.push(`${byResource.size > 1 ? 'mostly ' : ''}of ${mainResource}`);
  }
  return {
    kind: 'writes',
    title: [
      `${verbText(row.shape)} ${objectsTitle(row, object, count)}`,
      hasRivals ? inTurn : pace,
      triggersControllers ? 'and keeps controllers busy' : '',
      workload && `${isOneWorkload ? '' : 'mostly '}for ${workload}`,
    ],
    figures,
    behavior: clauses.join(', '),
    evidence: [triggersControllers ? CREDITED : WRITE_COST],
    advice: adviseWrites(row, program, {
      count: triggersControllers ? count + triggered : count,
      triggersControllers,
      hasRivals,
    }),
  };
}

function objectsTitle({ shape }: RankedRow, object: Majority | undefined, count: number): string {
  if (object !== undefined) return `${cardObjectsText(shape, 'one')} ${object.name}`;
  return count === 1 ? `one ${cardObjectsText(shape, 'one')}` : cardObjectsText(shape);
}

function writesText({ shape }: RankedRow, object: Majority | undefined, count: number): string {
  if (object === undefined)
    return `sends ${counted(count, 'write')}, ${shape.verb} ${targetText(shape)}`;
  const action =
    shape.subresource === 'scale' ? `scales ${shape.resource}` : `writes ${targetText(shape)}`;
  return `${action} ${object.name} ${counted(object.count, 'time')}`;
}

function rivalNames({ top, traffic }: Demand, { shown }: FindingContext): string[] {
  const rivals = traffic.filter(
    ({ sender, target }) => sender !== top.sender && target === top.target,
  );
  return [...new Set(rivals.map((each) => shown(each).program.name))];
}

/** The controllers' writes in the episode, by resource. */
function countControllerWrites(demand: Demand, { shown }: FindingContext): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { traffic, rows, extraShare } of demand.controllerWork) {
    if (!isWrite(traffic.priced.row.shape)) continue;
    const { resource } = shown(traffic).row.shape;
    counts.set(resource, (counts.get(resource) ?? 0) + countOf(rows) * extraShare);
  }
  return counts;
}
