/** The table of a script's requests, and the lines that name the costliest ones. */
import { maskSecrets } from '#common/secrets/maskSecrets';
import { barText } from '#common/text/bar';
import { cellText, truncate } from '#common/text/escape';
import { UNKNOWN } from '#common/text/figures';
import { joined } from '#common/text/sentences';
import { alignTable } from '#common/text/table';
import { amountText } from '#protocol/wording/planFigures';
import { serverText } from '#explain/answer/serverText';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { isVersionKnown } from '#explain/facts/versionCases';
import { mainFigure, mayReadKeys, type RankedRequest } from './rankRequests';
import { linesText, loopText } from './scriptRemarks';

const BAR_WIDTH = 6;
const MAX_RESOURCE_LENGTH = 16;
const MAX_QUERY_LENGTH = 80;

const SERVED_BY = {
  etcd: 'etcd',
  both: 'cache, then etcd',
  either: 'cache or etcd',
  cache: 'cache',
};

const lineOf = ({ request }: RankedRequest): number => request.place.line;

export const commandText = (written: string): string =>
  truncate(cellText(maskSecrets(written)), MAX_QUERY_LENGTH);

/** The resource without its API group. */
const resourceText = ({ resource }: RankedRequest): string =>
  cellText(resource.includes('/') ? resource : resource.replace(/\..*/, ''));

/** Returns the header, one line for each request, and the legend. Drops the columns without any figure. */
export function scriptTable(ranked: readonly RankedRequest[]): string[] {
  const knownKeys = ({ keys, range }: RankedRequest): number => (range && keys?.value) ?? 0;
  const most = ranked.reduce((largest, each) => Math.max(largest, knownKeys(each)), 1);
  const all: { header: string; cell: (each: RankedRequest) => string; isText?: true }[] = [
    { header: 'LINE', cell: (each) => String(lineOf(each)) },
    {
      header: 'RESOURCE',
      cell: (each) => truncate(resourceText(each), MAX_RESOURCE_LENGTH),
      isText: true,
    },
    { header: 'SERVED BY', cell: ({ servedBy }) => SERVED_BY[servedBy], isText: true },
    { header: 'KEYS', cell: ({ keys }) => keys?.text ?? UNKNOWN },
    { header: '', cell: (each) => barText(knownKeys(each) / most, BAR_WIDTH), isText: true },
    { header: 'SCANNED', cell: ({ scanned }) => scanned?.text ?? UNKNOWN },
    { header: 'ROWS', cell: ({ rows }) => (rows ? amountText(rows) : UNKNOWN) },
    { header: 'LOOP', cell: ({ request }) => String(request.place.loop ?? '') },
    { header: 'QUERY', cell: ({ request }) => commandText(request.place.written), isText: true },
  ];
  const columns = all.filter(({ cell }) =>
    ranked.some((each) => !['', '0', UNKNOWN].includes(cell(each))),
  );
  const headers = columns.map(({ header }) => header);
  const rows = ranked.map((each) => columns.map(({ cell }) => cell(each)));
  const isRight = (index: number): boolean => columns[index]?.isText !== true;
  const hasFigures = headers.includes('KEYS') || headers.includes('SCANNED');
  const legend = joined([
    headers.includes('KEYS') ? 'KEYS from etcd' : '',
    headers.includes('SCANNED') ? 'SCANNED in the watch cache' : '',
    `~ estimated · ${UNKNOWN} no figure`,
  ]);
  return [...alignTable([headers, ...rows], { isRight, gap: 2 }), ...(hasFigures ? [legend] : [])];
}

/** Names the server, the costliest list, those that could cost more, and the costliest list in a loop. */
export function leadingLines(ranked: readonly RankedRequest[]): string[] {
  const lists = ranked.filter(({ range }) => range !== undefined);
  const [first] = lists;
  if (first === undefined) return ['Each priced request gets one object by its name.'];

  const lines = [serverLine(first.request.facts), `${titleOf(first)}: ${leaderText(first)}`];
  const onEtcd = lists.filter(mayReadKeys);
  const rival = onEtcd.find(({ keys }) => (keys?.most ?? 0) > (first.keys?.most ?? 0));
  if (rival) lines.push(`Could lead: ${leaderText(rival)}`);

  const uncounted = onEtcd.filter(({ keys }) => keys === undefined);
  if (uncounted.length > 0 && first.keys !== undefined)
    lines.push(`No figure, so not compared: ${linesText(uncounted.map(lineOf))}`);

  const inLoop = lists.find(({ request }) => request.place.loop !== undefined);
  const loop = inLoop?.request.place.loop;
  if (inLoop && loop) lines.push(`Costliest in a loop: ${leaderText(inLoop)}, ${loopText(loop)}`);
  return lines;
}

function serverLine(facts: ServerFacts): string {
  if (!isVersionKnown(facts))
    return 'For Kubernetes since 1.34; for another, set --kubernetes-version:';

  const settings = facts.origins.watchCache.kind === 'assumed' ? 'default settings' : 'its flags';
  return `For ${serverText(facts)}, with ${settings}:`;
}

function titleOf(first: RankedRequest): string {
  const figure = mainFigure(first);
  if (figure === undefined) return 'Without counts, our guess for the costliest';
  if (!mayReadKeys(first)) return 'No priced list reads etcd. Most scanned';
  return figure.value === undefined ? 'May read most from etcd' : 'Most keys from etcd';
}

function leaderText(list: RankedRequest): string {
  const name = `line ${lineOf(list)}, ${resourceText(list)}`;
  const figure = mainFigure(list);
  if (figure === undefined) return `${name}, served by ${SERVED_BY[list.servedBy]}`;
  if (!mayReadKeys(list)) return `${name}, ${figure.text} scanned`;
  return `${name}, ${figure.text} ${figure.text === '1' ? 'key' : 'keys'}`;
}
