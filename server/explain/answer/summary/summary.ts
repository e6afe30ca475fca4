/** The short answer of the command line, the panel and the hover: who serves a request, and its costs. */
import { exactly } from '#common/text/estimatedFigure';
import { isKeyPrefix } from '#common/text/keyPrefix';
import { counted } from '#common/text/numbers';
import type { CostPlan } from '#protocol/costs/costPlan';
import { nearestVersionText, otherEtcdText } from '#protocol/wording/planSentences';
import type { ServingWay } from '#protocol/costs/estimate';
import { cheaperWays, isSmallList, mostKeys } from '#explain/cost/cheaperWays';
import { estimateCost, fitsOneResponse } from '#explain/cost/estimateCost';
import { estimateWithLane } from '#explain/cost/lane';
import type {
  CheaperWay,
  CostWithLane,
  KnownObjects,
  RequestCost,
  InformerHeap,
} from '#explain/cost/model';
import { planRequest, type CostedPlan } from '#explain/cost/plan';
import { isSizeDoubtful, mayMissLargeObjects } from '#explain/cost/sizes';
import {
  answerText,
  cacheFillNotes,
  compactedText,
  futureVersionText,
  loggedRangeText,
  mayBeGoneText,
  planAnswerText,
  servedWorkText,
  tooLargeText,
  unpricedText,
} from './answerText';
import { costLines, isLoggedRange, showsJsonEstimate, type CostLine } from '../costLines';
import { ESTIMATE_MARK } from '../figureText';
import { explainInformer } from './informer';
import { fewerRowsText, noSavingText } from './noSavingText';
import { toTheEnd, type RunPace } from './toTheEnd';
import { withReadOnce, withWatch } from './watchInstead';
import { excerpt } from '#explain/ways/excerpt';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import { otherEtcdOf } from '../otherEtcd';
import { planOfRequest } from '../plan/planOfRequest';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { likelyPath, type Explanation } from '#explain/ways/model';

export interface EstimateBasis {
  readonly known: KnownObjects;
  /** Follows "Based on": `20,000 keys counted in etcd`. Empty if nothing is known. */
  readonly text: string;
  /** Our own reads for it, such as `9 lists of our own, 30 kB`. */
  readonly ownReads?: string | undefined;
  /** What a run of this request received. */
  readonly sent?: { readonly objects: number; readonly bytes: number };
  readonly pace?: RunPace | undefined;
}

export interface Subject {
  readonly explanation: Explanation;
  readonly facts: ServerFacts;
  /** Undefined for a query that is refused as it is written. */
  readonly asked: ExplainRequest | undefined;
  readonly basis: EstimateBasis;
}

/** The first input of the estimate that is missing. */
export type MissingInput = 'counts' | 'matchRate' | 'objectSize';

export interface Summary {
  readonly request: string;
  /** Up to three sentences. */
  readonly answer: string;
  /** Only for a list of an API server. */
  readonly plan?: CostPlan | undefined;
  /** The sentences of `answer` that a drawing of `plan` does not show. */
  readonly remarks?: readonly string[];
  /** The part of the answer on what is read and sent, from its colon on; empty without a cost. */
  readonly work: string;
  /** Undefined for a request that reads no objects, such as a refused one. */
  readonly cost: CostWithLane | undefined;
  /** Who served a traced request, whose cost is unknown. */
  readonly way?: ServingWay;
  readonly costs: readonly CostLine[];
  /** Only for a watch, and for a list with `resourceVersion=0`. */
  readonly informer?: InformerHeap;
  /** A sentence on where the figures come from; empty without any. */
  readonly basis: string;
  /** `basis` without the small print. */
  readonly shortBasis: string;
  /** Paragraphs on the pages after the first. */
  readonly toTheEnd: readonly string[];
  readonly missing: MissingInput | undefined;
  readonly cheaper: readonly CheaperWay[];
  /** Set if no cheaper way makes the list read less: says so, and what is left to do. */
  readonly noSaving?: string | undefined;
  /** Without `noSaving`, set if every cheaper way returns fewer rows. Only JSON has it. */
  readonly fewerRows?: string | undefined;
  readonly notes: readonly string[];
}

const NO_BASIS: EstimateBasis = { known: {}, text: '' };

const SMALL_LIST = 'This list is small: it matters only if a program repeats it often.';

const NO_DETAILS = {
  work: '',
  basis: '',
  shortBasis: '',
  toTheEnd: [],
  missing: undefined,
  cheaper: [],
};

const UNPRICED: ReadonlySet<ServingWay> = new Set(['refused', 'etcdCount', 'otherServer']);

export function summarize(subject: Subject): Summary {
  const { explanation, facts, asked } = subject;
  const { request, notes, trail } = explanation;
  const plain = { ...NO_DETAILS, request, notes };
  const plans = asked && !UNPRICED.has(likelyPath(trail).end.way) && planRequest(asked, facts);
  if (!plans) {
    return { ...plain, answer: unpricedText(explanation, facts), cost: undefined, costs: [] };
  }

  const isOpen = asked.unknown !== undefined && asked.unknown.length > 0;
  const basis = isOpen ? NO_BASIS : subject.basis;
  const cost = withSent(estimateWithLane(asked, facts, basis.known), basis);

  // A list that fits one page has no later ones.
  const plan = { ...plans.likely, laterWay: cost.laterWay };
  const priced = { explanation, facts, asked, basis, plan, cost };
  const costs = costLines(plan, cost, basis.sent?.bytes);
  if (isLoggedRange(asked)) {
    return { ...plain, answer: loggedRangeText(asked), costs, cost, ...basisTexts(basis, costs) };
  }

  // Figures and advice would be for a request that nobody sent.
  if (isOpen) {
    const { answer, unsaid } = describeServing(priced, undefined);
    const trace = summarizeTrace(asked, facts);
    const traceNotes = trace.answer ? notes : unsaid;
    return { ...plain, answer, notes: traceNotes, costs, cost: undefined, ...trace };
  }

  return summarizePriced(priced, costs);
}

/** A request with its plan and its cost. */
interface PricedSubject extends Subject {
  readonly asked: ExplainRequest;
  readonly plan: CostedPlan;
  readonly cost: CostWithLane;
}

/** The whole answer for a request of which every parameter is known. */
function summarizePriced(priced: PricedSubject, costs: readonly CostLine[]): Summary {
  const { explanation, asked, basis, plan, cost } = priced;
  const { known, sent } = basis;
  const drawn = planOfRequest(plan, cost, known);
  const { answer, remarks, unsaid, fails } = describeServing(priced, drawn);
  const isSmall = !fails && isSmallRequest(priced);
  const { informer, ...advice } = advise(priced, { isSmall, fails });

  const lines = informer ? [...costs, informer.line] : costs;
  const hasSizes = sent === undefined && !asked.asksTable && showsJsonEstimate(plan, cost);
  const isGuess = sent === undefined && isSizeDoubtful(plan.list.resource, known);
  return {
    request: explanation.request,
    answer: isSmall ? `${answer} ${SMALL_LIST}` : answer,
    plan: drawn,
    remarks: isSmall ? [...remarks, SMALL_LIST] : remarks,
    notes: [...unsaid, ...cacheFillNotes(plan, known)],
    work: servedWorkText(plan, cost),
    costs: lines,
    cost,
    ...(informer && { informer: informer.heap }),
    ...basisTexts(basis, lines, { hasSizes, isGuess }),
    toTheEnd: toTheEnd(plan, cost, known, basis.pace),
    missing: missingInput(informer && cost.kind === 'watch' ? informer.start : cost, known),
    ...advice,
  };
}

interface Serving {
  readonly answer: string;
  /** The sentences of `answer` that the drawn plan does not show. */
  readonly remarks: readonly string[];
  /** The explanation's notes that `answer` does not repeat. */
  readonly unsaid: readonly string[];
  /** The server would refuse the request, or fail to send its reply. */
  readonly fails: boolean;
}

/** Says who serves the request, and why it would fail. */
function describeServing(priced: PricedSubject, drawn: CostPlan | undefined): Serving {
  const { explanation, facts, asked, basis, plan, cost } = priced;
  const { known, sent } = basis;

  // A run that got its answer did not fail.
  const refusal = compactedText(plan, known) || futureVersionText(plan, known);
  const failure = sent === undefined ? refusal || tooLargeText(cost) : '';
  const isUnchecked = sent === undefined && known.isCompacted === undefined;
  const mayBeGone = isUnchecked ? mayBeGoneText(plan) : '';
  const served = drawn ? planAnswerText(drawn, priced) : answerText(priced);
  const otherEtcd = otherEtcdOf(asked, facts);
  const warnings = [customFieldText(plan, basis), failure];
  const caveats = [mayBeGone, otherEtcd ? otherEtcdText(otherEtcd) : ''];
  const lead = olderServerText(plan);
  const { notes } = explanation;
  return {
    answer: [!drawn && lead, ...warnings, served, ...caveats].filter(Boolean).join(' '),
    remarks: [...warnings, ...caveats].filter(Boolean),
    unsaid: lead === '' ? notes : notes.filter((note) => note !== facts.nearestNote),
    fails: failure !== '',
  };
}

/** Whether the whole list is small. One small page says nothing about the pages before or after it. */
function isSmallRequest({ asked, facts, basis: { known }, plan, cost }: PricedSubject): boolean {
  return (
    asked.from.kind === 'beginning' &&
    !mayMissLargeObjects(plan.list.resource, known) &&
    isSmallList(cost) &&
    isSmallList(estimateCost({ ...asked, toEnd: true }, facts, known))
  );
}

interface Advice extends Pick<Summary, 'cheaper' | 'noSaving' | 'fewerRows'> {
  readonly informer: ReturnType<typeof explainInformer>;
}

/** Finds the cheaper ways that are worth a change, or says that there is none. */
function advise(
  { asked, basis, plan, cost }: PricedSubject,
  { isSmall, fails }: { readonly isSmall: boolean; readonly fails: boolean },
): Advice {
  const ways = findWays(plan, basis).filter((way) => savesSomething(cost, way));
  const informer = explainInformer(plan, basis.known, ways);
  const plain = { informer, noSaving: undefined, fewerRows: undefined };
  if (asked.isOwn) return { ...plain, cheaper: [] };

  // Another format is not worth a change to a client that gets so little.
  const cheaper = (informer?.cheaper ?? ways).filter(({ format }) => !isSmall || format === 'json');
  if (isSmall || fails) return { ...plain, cheaper };

  // `noSaving` already suggests a watch.
  const noSaving = noSavingText(plan, cost, basis.known, cheaper);
  if (noSaving) return { ...plain, noSaving, cheaper: withReadOnce(cheaper, plan, cost) };

  const advised = withReadOnce(withWatch(cheaper, plan, cost), plan, cost);
  return { ...plain, cheaper: advised, fewerRows: fewerRowsText(advised) };
}

/** The explanation without the steps of later pages, if the list is known to have none. */
export function withoutUnusedPages({ explanation, asked, facts, basis }: Subject): Explanation {
  const { following, ...firstPage } = explanation;
  return following && asked && fitsOneResponse(asked, facts, basis.known) ? firstPage : explanation;
}

/** Says that the answer is another version's, if the server is older than any that we know. */
function olderServerText({ asked, facts }: CostedPlan): string {
  const { actualVersion, version, newerServer } = facts;
  const isOlder = actualVersion !== undefined && newerServer === undefined;
  return isOlder && !isKeyPrefix(asked.resource) ? nearestVersionText(actualVersion, version) : '';
}

/** Warns that a custom resource's own field may not be selectable. Empty if a run or a sample has selected by it. */
function customFieldText({ asked, list }: CostedPlan, { known, sent }: EstimateBasis): string {
  const hasSelected =
    sent !== undefined || (asked.path !== undefined && known.matches !== undefined);
  if (!list.resource.isCustom || isKeyPrefix(asked.resource) || hasSelected) return '';

  const fields = list.predicate.field?.requirements.map(({ field }) => field) ?? [];
  const own = fields.filter((field) => !/^metadata\.name(?:space)?$/.test(field));
  if (own.length === 0) return '';
  return `This fails unless the resource's CRD lists ${excerpt(own.join(', '))} in selectableFields.`;
}

/** Finds cheaper requests. A run's full page has the same size in another format, however many more objects match. */
function findWays(
  { asked, facts, kind, limit }: CostedPlan,
  { known, sent }: EstimateBasis,
): CheaperWay[] {
  const ways = cheaperWays(asked, facts, known);
  if (known.matches || kind !== 'list' || sent?.objects !== limit) return ways;

  const ofPage = cheaperWays(asked, facts, { ...known, matches: { kind: 'all' } });
  return [
    ...ways.filter(({ format }) => format === 'json'),
    ...ofPage.filter(({ format }) => format !== 'json'),
  ];
}

/** Summarizes a request from a trace. What the trace shows outweighs what the server's version would do. */
function summarizeTrace(asked: ExplainRequest, facts: ServerFacts): Partial<Summary> {
  const { hasReadEtcd, hasReadCache, sentObjects } = asked;

  // Choose options and facts that force the plan to take the way that the trace shows.
  const served = hasReadCache ? { ...asked, resourceVersion: '0' } : asked;
  const server = { ...facts, watchCache: hasReadEtcd ? false : (hasReadCache ?? facts.watchCache) };
  const plans = planRequest(served, server);
  if (!plans) return {};

  const cost = estimateWithLane(served, server, {});
  const costs = costLines(plans.likely, cost).map((line) =>
    line.payer === 'Client' && sentObjects !== undefined
      ? { ...line, text: `got ${counted(sentObjects, 'object')} (measured)` }
      : line,
  );
  if (!hasReadEtcd && !hasReadCache) return { costs };

  const answer = `The trace shows that ${hasReadEtcd ? 'etcd' : 'the watch cache'} served this list.`;
  return { answer, costs, way: cost.way };
}

function withSent(cost: CostWithLane, { sent }: EstimateBasis): CostWithLane {
  if (sent === undefined) return cost;

  const measured = { objects: exactly(sent.objects), json: exactly(sent.bytes) };
  return { ...cost, sent: { ...cost.sent, ...measured } };
}

interface SizeBasis {
  /** The costs have an estimate of the bytes as JSON. */
  readonly hasSizes?: boolean;
  /** The sample may have missed large objects. */
  readonly isGuess?: boolean;
}

function basisTexts(
  { text, ownReads }: EstimateBasis,
  costs: readonly CostLine[],
  { hasSizes, isGuess }: SizeBasis = {},
): Pick<Summary, 'basis' | 'shortBasis'> {
  if (text === '') return { basis: '', shortBasis: '' };

  const doubt = isGuess && 'Other objects may be far larger.';
  const sentences = [
    `Based on ${text}.`,
    doubt,
    ownReads && `That took ${ownReads}.`,
    costs.some((line) => line.text.includes(ESTIMATE_MARK)) &&
      `${ESTIMATE_MARK} marks an estimate.`,
    hasSizes && "Bytes are of whole, uncompressed objects; kubectl's default table is smaller.",
  ];
  return {
    basis: sentences.filter(Boolean).join(' '),
    shortBasis: [`Based on ${text}.`, doubt].filter(Boolean).join(' '),
  };
}

function missingInput(cost: RequestCost, known: KnownObjects): MissingInput | undefined {
  // Neither reads a range of objects, so counts and a match rate would add nothing.
  if (cost.kind === 'watch' || cost.kind === 'get') return undefined;

  const { etcd, scanned, sent } = cost;
  const isCounted =
    known.keys !== undefined || [etcd.keys, scanned].some((read) => read && read.high > 0);
  if (!isCounted) return 'counts';
  if (sent.objects === undefined) return 'matchRate';
  return sent.json === undefined ? 'objectSize' : undefined;
}

/**
 * Whether a cheaper way is worth showing. False only if the figures show no saving. Pages save
 * memory or the client's requests instead.
 */
function savesSomething(before: CostWithLane, { name, format, cost }: CheaperWay): boolean {
  if (before.scanned?.high === 0 && before.etcd.keys?.high === 0) return false;
  if (name === 'pages' || name === 'largerPages') return true;

  const pairs = [
    [before.etcd.requests, cost.etcd.requests],
    [mostKeys(before), mostKeys(cost)],
    [before.scanned, cost.scanned],
    format === 'json'
      ? [before.sent.objects, cost.sent.objects]
      : [before.sent.json, cost.sent[format]],
  ];
  return pairs.some(
    ([from, to]) => !from || !to || from.doubt !== undefined || to.likely < from.likely,
  );
}
