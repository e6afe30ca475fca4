/** Similar requests that cost less: what each saves, and what it changes for the client. */
import { isKeyPrefix } from '#common/text/keyPrefix';
import type { Figure } from '#common/text/estimatedFigure';
import { bytesText, counted } from '#common/text/numbers';
import { indexedFields } from '#engine/store/cache/fieldIndex';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { estimateCost } from './estimateCost';
import { resourceKeysOf } from './knownWork';
import type { CheaperWay, Format, KnownObjects, RequestCost } from './model';
import { hidesOptions, isWatch, planRequest, type CostedPlan } from './plan';

/** The request that the others are compared with. */
interface Baseline {
  readonly plan: CostedPlan;
  readonly known: KnownObjects;
  readonly cost: RequestCost;
}

/** Finds cheaper requests, in this order: less work for etcd, fewer objects, smaller formats. */
export function cheaperWays(
  asked: ExplainRequest,
  facts: ServerFacts,
  known: KnownObjects = {},
): CheaperWay[] {
  const plan = planRequest(asked, facts)?.likely;
  if (plan === undefined || isKeyPrefix(asked.resource) || hidesOptions(plan)) return [];
  if (plan.kind === 'watch' || plan.kind === 'deleteCollection') return [];
  const cost = estimateCost(asked, facts, known);
  // A list that fits one page has no later ones to save.
  const from = { plan: { ...plan, laterWay: cost.laterWay }, known, cost };
  const ways = plan.list.narrowed.recursive
    ? [watchFromVersion, resourceVersion0, byIndex, inNamespace, inPages, metadataOnly, protobuf]
    : [resourceVersion0];
  return ways.flatMap((way) => way(from) ?? []);
}

const readsEtcd = ({ way, laterWay }: Pick<CostedPlan, 'way' | 'laterWay'>): boolean =>
  way !== 'watchCache' || (laterWay ?? way) !== 'watchCache';

/** `saves` is used where the figures are not known. */
function priced(
  from: Baseline,
  way: Omit<CheaperWay, 'cost' | 'format'>,
  change: Partial<ExplainRequest>,
  known = from.known,
): CheaperWay {
  const cost = estimateCost({ ...from.plan.asked, ...change }, from.plan.facts, known);
  return { ...way, saves: savingText(from.cost, cost) ?? way.saves, format: 'json', cost };
}

/** Says what the figures of one namespace or node assume. */
function forAverage(from: Baseline, way: CheaperWay): CheaperWay {
  if (savingText(from.cost, way.cost) === undefined) return way;
  return { ...way, changes: `${way.changes} The saving assumes one of average size.` };
}

/** Undefined if nothing is saved, or a figure is unknown or in doubt. */
function saved(before: Figure | undefined, after: Figure | undefined): number | undefined {
  if (before === undefined || after === undefined || before.doubt || after.doubt) return undefined;
  return before.likely > after.likely ? before.likely - after.likely : undefined;
}

function savingText(before: RequestCost, after: RequestCost): string | undefined {
  // The other figures would leave out the main saving.
  if (before.etcd.keys?.doubt) return undefined;
  const keys = saved(before.etcd.keys, after.etcd.keys);
  const scanned = saved(before.scanned, after.scanned);
  const bytes = saved(before.sent.json, after.sent.json);
  const hasFewer = saved(before.sent.objects, after.sent.objects) !== undefined;
  const parts = [
    keys !== undefined && `${counted(keys, 'key')} from etcd`,
    scanned !== undefined && counted(scanned, 'scanned object'),
    bytes !== undefined && hasFewer && `${bytesText(bytes)} sent`,
  ].filter((part) => part !== false);
  return parts.length === 0 ? undefined : hedge(before, after) + parts.join(', ');
}

/** A saving is not exact if it rests on a worst case, an average, or who serves later pages. */
function hedge(before: RequestCost, after: RequestCost): string {
  if (before.isWorstCase) return 'up to ';
  const counts = [before, after].flatMap(({ etcd, scanned, sent }) => [
    etcd.keys,
    scanned,
    sent.objects,
  ]);
  const about = counts.some((count) => count?.low !== count?.high) ? 'about ' : '';
  return before.otherwise ? `up to ${about}` : about;
}

function watchFromVersion(from: Baseline): CheaperWay | undefined {
  if (from.plan.kind !== 'watchWithObjects') return undefined;
  const way = {
    name: 'watchFromVersion',
    title: 'Resume from the last resourceVersion',
    saves: 'reading and sending the current objects',
    changes: 'Only later changes arrive. After 410 Gone the client must start over.',
  } as const;
  const resumed = { resourceVersion: '1', resourceVersionMatch: '', sendInitialEvents: undefined };
  return priced(from, way, resumed);
}

function resourceVersion0(from: Baseline): CheaperWay | undefined {
  const { plan } = from;
  const { asked, limit, laterWay } = plan;
  if (!plan.hasCache || isWatch(plan.kind) || asked.from.kind !== 'beginning') return undefined;
  // Do not replace one page from the cache: version 0 would send everything and save little.
  const scansAgain = laterWay !== undefined && !plan.stopsScan;
  const helps = readsEtcd(plan) || scansAgain || (plan.asksRevision && limit === 0);
  if (!helps) return undefined;
  const inCache = limit > 0 ? 'the scans for later pages' : "the request for etcd's revision";
  const paging = limit > 0 ? ', and paging ends: all objects come in one response' : '';
  const way = {
    name: 'resourceVersion0',
    title: 'With resourceVersion=0',
    saves: readsEtcd(plan) ? `${from.cost.otherwise ? 'any' : 'all'} reads from etcd` : inCache,
    changes: `The result may be stale${paging}.`,
  } as const;
  return priced(from, way, { resourceVersion: '0', resourceVersionMatch: '' });
}

const PAGE_SIZE = 500;

/** Suggests pages for a list from etcd. From the cache, pages cost more than one response. */
function inPages(from: Baseline): CheaperWay | undefined {
  const { plan, cost } = from;
  if (plan.kind !== 'list' || plan.hasCache || plan.limit > 0) return undefined;
  if ((cost.etcd.keys?.likely ?? Infinity) <= PAGE_SIZE) return undefined;
  const way = {
    name: 'pages',
    title: `In pages, with limit=${PAGE_SIZE}`,
    saves: 'memory: etcd sends no single large reply',
    changes: 'The client follows continue tokens; etcd reads at least as many keys.',
  } as const;
  return priced(from, way, { limit: BigInt(PAGE_SIZE), toEnd: true });
}

function byIndex(from: Baseline): CheaperWay | undefined {
  const { plan, known } = from;
  const { asked, list } = plan;
  const [field] = indexedFields(list.resource);
  if (field === undefined || plan.way !== 'watchCache') return undefined;
  if (asked.fieldSelector.includes(field) || asked.from.kind !== 'beginning') return undefined;
  const way = {
    name: 'indexedField',
    title: `By the indexed field ${field}`,
    saves: `${isWatch(plan.kind) ? 'sending' : 'scanning and sending'} the objects of other nodes`,
    changes: 'Returns only the objects of one node.',
  } as const;
  // With another condition the matches are not known, so only the scan has a figure.
  const fieldSelector = [asked.fieldSelector, `${field}=NODE`].filter(Boolean).join(',');
  return forAverage(from, priced(from, way, { fieldSelector }, { ...known, matches: undefined }));
}

function inNamespace(from: Baseline): CheaperWay | undefined {
  const { plan, known } = from;
  const { resource, narrowed, asked } = plan.list;
  if (resource.namespaced === false || narrowed.namespace !== '') return undefined;
  if (plan.index !== undefined || asked.from.kind !== 'beginning') return undefined;
  const scans = plan.scansResource ? 'sending' : 'scanning and sending';
  const way = {
    name: 'oneNamespace',
    title: 'In one namespace',
    saves: `${plan.way === 'watchCache' ? scans : 'reading'} the objects of other namespaces`,
    changes: 'Returns only the objects of that namespace.',
  } as const;
  const matches = known.matches?.kind === 'share' ? known.matches : undefined;
  const average = { ...known, keys: undefined, resourceKeys: resourceKeysOf(plan, known), matches };
  return forAverage(from, priced(from, way, { namespace: 'namespace' }, average));
}

function inFormat(
  { cost }: Baseline,
  format: Format,
  way: Omit<CheaperWay, 'cost' | 'format'>,
): CheaperWay | undefined {
  const bytes = saved(cost.sent.json, cost.sent[format]);
  if (bytes === undefined && cost.sent.json && !cost.sent.json.doubt) return undefined;
  const saves = bytes === undefined ? way.saves : `about ${bytesText(bytes)} sent`;
  return { ...way, saves, format, cost };
}

const metadataOnly = (from: Baseline): CheaperWay | undefined =>
  inFormat(from, 'metadata', {
    name: 'metadataOnly',
    title: 'Metadata only',
    saves: 'sending everything but the metadata',
    changes: 'Objects come as PartialObjectMetadata, without spec, status or data.',
  });

function protobuf(from: Baseline): CheaperWay | undefined {
  if (from.plan.list.resource.isCustom) return undefined;
  return inFormat(from, 'protobuf', {
    name: 'protobuf',
    title: 'As protobuf',
    saves: 'bytes and encoding time',
    changes: 'The client must accept application/vnd.kubernetes.protobuf.',
  });
}
