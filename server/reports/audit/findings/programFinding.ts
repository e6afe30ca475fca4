/** What the findings about a client and about a victim share. */
import { groupBy } from '../../../common/groupBy';
import { counted, thousands } from '../../../common/text/numbers';
import { lowerFirst } from '../../../common/text/sentences';
import type { AuditAdvice, AuditFinding, FindingKind } from '../../../protocol/audit';
import type { Basis, Severity } from '../../../protocol/report';
import { titleOf, type CauseNames } from '../../diagnosis/describeCause';
import { episodeOfCause } from '../../diagnosis/causes';
import type { CountedRow } from '../../diagnosis/model';
import { countOf } from '../../diagnosis/periods';
import { reasonOf } from '../../diagnosis/statedCauses';
import type { StatedReason } from '../../reasons/model';
import type { LoggedTraffic } from '../rank/loggedTraffic';
import type { RankedProgram, RankedRow } from '../rank/rankPrograms';
import { advice, adviceLine } from './advise';
import { fitTitle } from './cardWords';
import { traitNamer } from './describeComparison';
import { whenText, type Timed } from './describeTimes';
import { clockFor, requestText } from './words';
import type { CauseContext } from './findingContext';

export type Untimed = Omit<AuditFinding, keyof Timed | 'auditIDs'>;

export function causeNamesOf(context: CauseContext): CauseNames<LoggedTraffic> {
  const { times, shown, anonymizer, cause } = context;
  return {
    time: clockFor(times),
    when: (episode) => whenText(episode, cause.episodes, context),
    stated: (stated) => anonymizer?.stated(stated) ?? stated.name,
    trait: traitNamer(context),
    compared: context.contrast?.suffering.count,
    quotes: anonymizer === undefined,
    resource: (traffic) => shown(traffic).row.shape.resource,
  };
}

export interface DescribedProgram {
  readonly kind: FindingKind;
  /** The card's title, after the program's name. Parts after the first are added where they fit. */
  readonly title: readonly [string, ...string[]];
  readonly figures: readonly string[];
  /** Default: `warning`. */
  readonly severity?: Severity;
  /** What the program does. Follows its name in the summary. */
  readonly behavior: string;
  /** How many other programs fare the same. */
  readonly others?: number;
  /** The effect, which follows the time in the summary. */
  readonly effect?: string;
  readonly evidence?: readonly string[];
  readonly advice: AuditAdvice;
  /** Default: `measured`, or `stated` with a reason. */
  readonly basis?: Basis;
  readonly stated?: StatedReason | undefined;
}

export function programFinding(
  top: LoggedTraffic,
  described: DescribedProgram,
  context: CauseContext,
): Untimed {
  const { program, row } = context.shown(top);
  const { kind, behavior, effect = '', evidence = [], stated, others = 0 } = described;
  const name = others === 0 ? program.name : `${program.name} and ${counted(others, 'other')}`;
  return {
    kind,
    severity: described.severity ?? 'warning',
    title: fitTitle(name, ...described.title),
    figures: described.figures,
    nextStep: stated?.reason.nextStep ?? adviceLine(described.advice),
    basis: described.basis ?? (stated ? 'stated' : 'measured'),
    ...(stated && { reason: stated.reason.id }),
    program: program.program,
    caller: program.name,
    summary: `${name} ${behavior}${causeNamesOf(context).when(episodeOfCause(context.cause))}${effect}: ${lowerFirst(described.advice.change)}`,
    evidence: [...evidence, whoText(program)],
    advice: described.advice,
    uri: row.uri ?? null,
  };
}

function whoText({ users, addresses, impersonators }: RankedProgram): string {
  const some = (names: readonly string[], one: string, many: string): string =>
    names.length === 1
      ? names.join()
      : `${counted(names.length, one, many)} (${names[0] ?? ''}, …)`;
  const parts = [
    impersonators.length > 0 &&
      `as ${some(impersonators, 'account', 'accounts')} for ${some(users, 'user', 'users')}`,
    impersonators.length === 0 && users.length > 0 && `as ${some(users, 'account', 'accounts')}`,
    addresses.length > 0 && `from ${some(addresses, 'address', 'addresses')}`,
  ].filter((part) => part !== false);
  return parts.length === 0 ? '' : `It calls ${parts.join(', ')}.`;
}

/** A line of evidence, such as `40 × list pods -A, 5.7 a second`. */
export function evidenceLine(
  row: RankedRow,
  count: number,
  rates: string | undefined,
  others: number,
): string {
  const rate = rates === undefined ? '' : `, ${rates}`;
  const more =
    others > 0 ? `, and ${counted(others, 'other kind of request', 'other kinds of request')}` : '';
  return `${thousands(count)} × ${requestText(row)}${rate}${more}.`;
}

export function countsByStatus(rows: readonly CountedRow[]): Map<number, number> {
  const counts = new Map<number, number>();
  for (const { status, count } of rows) counts.set(status, (counts.get(status) ?? 0) + count);
  return counts;
}

/** Counts failures by status, such as `Of these, 20 got 403 and 3 have no end.` */
export function statusEvidence(rows: readonly CountedRow[]): string {
  const fateOf = ({ status, timed }: CountedRow): string => {
    if (status >= 400) return `got ${status}`;
    return timed > 0 ? 'were cut off' : 'have no end in the log';
  };
  const unserved = rows.filter(({ outcome }) => outcome !== 'served');
  const parts = [...groupBy(unserved, fateOf)].map(
    ([fate, same]) => `${thousands(countOf(same))} ${fate}`,
  );
  return parts.length === 0 ? '' : `Of these, ${parts.join(', ')}.`;
}

export const EXPIRED =
  'Each ends at once, as a watch does whose resourceVersion has expired. The log has 200 for the 410 Gone inside it.';

/** If the refusals state their reason, it decides the advice. */
export function withStatedReason(
  described: DescribedProgram,
  refused: readonly CountedRow[],
  context: CauseContext,
): DescribedProgram {
  const stated = reasonOf(refused);
  if (stated === undefined) return described;
  const names = causeNamesOf(context);
  const { reason, detail } = stated;
  return {
    ...described,
    stated,
    // The title has no room for the detail.
    title: [described.title[0], `because ${reason.title(names.stated(stated))}`],
    figures: detail === undefined ? described.figures : [...described.figures, detail],
    behavior: `${described.behavior} because ${titleOf(stated, names)}`,
    evidence: [reason.meaning, ...(described.evidence ?? [])],
    advice: advice(reason.advice),
  };
}
