/** Finds the priority level that rejects most requests, and who uses it. The most rejected may be a victim. */
import { shareText } from '#common/text/figures';
import { sum } from '#common/collections/sum';
import { countersOf } from '#engine/scrape/requests/listCounts';
import type { MetricRole } from '#engine/scrape/names/metricRole';
import type { ServerScrape } from '#engine/scrape/model';
import { totalsOf } from '#diagnosis/questions/traffic/groups';
import { isMost } from '#diagnosis/questions/traffic/rows';
import type { DescribedFinding } from '../model';

export interface FullLevel {
  /** Empty if a query has dropped this label. */
  readonly name: string;
  /** The FlowSchema of this level with the most rejections. Empty if a query has dropped this label. */
  readonly mostRejected: string;
  /** The FlowSchema that took most of the level's execution time, if one did. */
  readonly busiest: { readonly schema: string; readonly share: number } | undefined;
}

const flowsOf = (servers: readonly ServerScrape[], wanted: MetricRole) =>
  countersOf(servers)
    .filter(({ role, value }) => role === wanted && value > 0)
    .map(({ index, value }) => {
      const [level = '', schema = ''] = index.split('/');
      return { level, schema, value };
    });

/** Undefined if flow control rejected nothing. */
export function findFullLevel(servers: readonly ServerScrape[]): FullLevel | undefined {
  const rejections = flowsOf(servers, 'flowRejections');
  const [name] = totalsOf(rejections.map(({ level, value }) => [level, value]))[0] ?? [];
  if (name === undefined) return undefined;

  const rejected = rejections.filter(({ level }) => level === name);
  const [mostRejected = ''] = totalsOf(rejected.map((each) => [each.schema, each.value]))[0] ?? [];

  // Without the label, the seconds are those of all levels.
  const own = flowsOf(servers, 'flowSeconds').filter(({ level }) => level === name && name !== '');
  const [schema = '', seconds = 0] =
    totalsOf(own.map((each) => [each.schema, each.value]))[0] ?? [];
  const share = seconds / sum(own.map(({ value }) => value));
  const busiest = schema !== '' && isMost(share) ? { schema, share } : undefined;
  return { name, mostRejected, busiest };
}

export function adviseFullLevel({
  name,
  mostRejected,
  busiest,
}: FullLevel): Pick<DescribedFinding, 'nextStep' | 'advice'> {
  const level = name === '' ? 'their priority level' : `priority level "${name}"`;
  if (busiest === undefined) {
    const nextStep = `Find which clients fill ${level}, with "etcd-list audit".`;
    const rejected =
      mostRejected === ''
        ? 'The clients that get 429 may be only its victims.'
        : `Flow control rejected most in FlowSchema "${mostRejected}", but its clients may be only victims.`;
    return { nextStep, advice: [`${nextStep} ${rejected}`] };
  }

  const schema = `FlowSchema "${busiest.schema}"`;
  return {
    nextStep: `Find which clients of ${schema} fill ${level}, or check its seats.`,
    advice: [
      `Flow control rejected most in ${level}, where ${schema} took ${shareText(busiest.share, 1)} of the execution time. "etcd-list audit" names its clients. More seats would end the 429s, but let that load in.`,
    ],
  };
}
