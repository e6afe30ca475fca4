/** What a report on a namespace covers, if an API server has listed it kind by kind. */
import { plainText } from '#common/text/escape';
import { bytesText, counted } from '#common/text/numbers';
import { asSentence } from '#common/text/sentences';
import type { EtcdUsage } from '#protocol/reports/etcdUsage';
import { allGapLines, gapsHeadline, shortGapLines } from '#protocol/wording/kindsText';

export const countUnsized = ({ resources }: EtcdUsage): number =>
  resources.find(({ isUnsized }) => isUnsized)?.keys ?? 0;

/** Sentences with the namespace's count and size. Empty for any other report. */
export function describeKindsTotal(usage: EtcdUsage): string[] {
  const { kinds, namespace = '', total } = usage;
  if (kinds === undefined || total.keys === 0) return [];

  const atLeast = kinds.gaps.length > 0 ? 'at least ' : '';
  const start = `The namespace ${plainText(namespace)} has ${atLeast}`;
  const secrets = countUnsized(usage);
  const sized = `${counted(total.keys - secrets, 'object')} with ${bytesText(total.bytes)} of JSON`;
  const unsized = `${counted(secrets, 'Secret')} of unknown size`;
  if (secrets === 0) return [`${start}${sized}.`];
  return [secrets === total.keys ? `${start}${unsized}.` : `${start}${sized}, and ${unsized}.`];
}

/** Names some of the kinds that were not read to their end. */
export function describeKindGaps({ kinds }: EtcdUsage): string[] {
  if (kinds === undefined || kinds.gaps.length === 0) return [];
  return [[gapsHeadline(kinds), ...shortGapLines(kinds)].map(asSentence).join(' ')];
}

/** Names all kinds that were left out, unless `describeKindGaps` does. */
export function listLeftOutKinds({ kinds }: EtcdUsage): string[] {
  if (kinds === undefined) return [];

  const short = shortGapLines(kinds);
  const lines = allGapLines(kinds).filter((line) => !short.includes(line));
  if (kinds.computed.length > 0) {
    lines.push(`Left out, since they cannot be watched: ${plainText(kinds.computed.join(', '))}`);
  }

  return lines.map(asSentence);
}
