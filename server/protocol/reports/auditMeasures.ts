/** What the timelines of an audit report show, and what its programs are ranked by. */
import { workText } from '#common/text/figures';
import { thousands } from '#common/text/numbers';
import { upperFirst } from '#common/text/sentences';
import type {
  AuditCounts,
  AuditEpisode,
  AuditFinding,
  AuditProgram,
  AuditReport,
  AuditRow,
} from './audit';

export type AuditMeasure = keyof AuditCounts;

const MEASURE_TITLES: Readonly<Record<AuditMeasure, string>> = {
  load: 'Load',
  requests: 'Requests',
  writes: 'Writes',
  throttled: 'Throttled',
  refused: 'Refused',
  unfinished: 'Failed',
};

type Outcomes = Pick<AuditReport, 'total' | 'lacksStatuses'>;

/** The noun for a count of writes. Known failures are not counted, so it says "accepted" if any request failed. */
export const writeNoun = ({ total: all, lacksStatuses }: Outcomes): string =>
  all.throttled + all.refused + all.unfinished > 0 && !lacksStatuses ? 'accepted write' : 'write';

export const measureTitle = (measure: AuditMeasure, report?: Outcomes): string =>
  measure === 'writes' && report ? `${upperFirst(writeNoun(report))}s` : MEASURE_TITLES[measure];

export const MEASURES = Object.keys(MEASURE_TITLES) as readonly AuditMeasure[];

export function measureText(measure: AuditMeasure, value: number): string {
  if (measure !== 'load' || value === 0) return thousands(value);
  return `${value < 0.005 ? '' : '~'}${workText(value)}`;
}

/** The measure that shows a finding best. */
export const measureOf = (finding: AuditFinding | undefined): AuditMeasure =>
  finding?.trace?.measure ?? MEASURES.find((measure) => measure === finding?.kind) ?? 'load';

/** The names of the programs that a finding is about. */
export const callersOf = (finding: AuditFinding | undefined): string[] =>
  finding === undefined
    ? []
    : [...new Set(finding.trace?.requests.map(({ caller }) => caller) ?? [finding.caller])];

export const MAX_CARDS = 3;
const LOAD_KINDS: readonly AuditFinding['kind'][] = ['apiServerLoad', 'etcdLoad', 'unfinished'];

/**
 * The top findings, which get a card at first. One that another program caused is left out unless it
 * leads: that program's card counts its requests.
 */
export function chooseCards({ findings, programs }: AuditReport): AuditFinding[] {
  const cards = findings
    .filter(({ causedBy }, i) => i === 0 || causedBy === undefined)
    .slice(0, MAX_CARDS);
  const ofLists = findings.flatMap((finding) => {
    const row = mainRow(finding, programs);
    return row?.verb === 'list' ? { finding, load: row.load } : [];
  });
  if (ofLists.some(({ finding }) => cards.includes(finding))) return cards;

  // The log has no sizes, so a few busy writers outrank lists that may cost far more.
  const [heaviest] = ofLists
    .filter(({ finding }) => finding.severity === 'warning')
    .sort((a, b) => b.load - a.load);
  return heaviest === undefined ? cards : [...cards, heaviest.finding];
}

/** The main requests of a finding about a client's load. Undefined for any other finding. */
function mainRow(
  { kind, caller, trace }: AuditFinding,
  programs: readonly AuditProgram[],
): AuditRow | undefined {
  if (!LOAD_KINDS.includes(kind)) return undefined;

  const rows = programs.find(({ name }) => name === caller)?.rows;
  return rows?.find(({ request }) => request === trace?.requests[0]?.request);
}

const MAX_ENTRIES = 25;
const MAX_PLAIN_ENTRIES = 10;

/**
 * The entries that the timeline lists at first: the most harmful ones, with only a few plain facts.
 * None if the cards already show every entry.
 */
export function chooseEntries(audit: AuditReport): AuditEpisode[] {
  const { episodes, findings } = audit;
  const cards = chooseCards(audit);
  const isOnCard = (entry: AuditEpisode): boolean =>
    cards.some((card) => card === findings[entry.findings[0] ?? -1]) && entry.times.length <= 1;
  if (episodes.every(isOnCard)) return [];

  const withFindings = episodes.filter(({ severity }) => severity !== 'note').length;
  return episodes.filter(
    ({ rank }) => rank < Math.min(MAX_ENTRIES, withFindings + MAX_PLAIN_ENTRIES),
  );
}

/** The failures that a timeline draws. Most refusals are ordinary, such as a 404, so they need a finding. */
export const failuresOf = ({ total, findings }: AuditReport): AuditMeasure[] =>
  (['unfinished', 'throttled', 'refused'] as const).filter(
    (measure) =>
      total[measure] > 0 &&
      (measure !== 'refused' || findings.some((finding) => measureOf(finding) === measure)),
  );

/** The sum of the programs for each bucket. */
export const addBuckets = (programs: readonly AuditProgram[], measure: AuditMeasure): number[] =>
  (programs[0]?.buckets[measure] ?? []).map((_, i) =>
    programs.reduce((total, { buckets }) => total + (buckets[measure][i] ?? 0), 0),
  );
