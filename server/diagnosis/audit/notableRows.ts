/** Chooses the rows that every view of an audit shows at first, however little load they are. */
import type { AuditRow } from '#protocol/reports/audit';

export type SizeName = 'scanned' | 'sentBytes' | 'etcdKeys' | 'etcdBytes';

type Sizes = Pick<AuditRow, SizeName | 'isWorstCase' | 'mayReadEtcd' | 'remark'>;

/** Rows that are shown only for their remark. */
const MAX_REMARKS = 2;

/** Whether a row's figure is only an upper limit. */
export function isBound(row: Sizes, name: SizeName): boolean {
  if (name === 'sentBytes') return false;
  return name === 'scanned' ? row.mayReadEtcd === true : row.isWorstCase;
}

/**
 * The rows that scan most, get most, and read most from etcd. An upper limit hides no estimate: if it
 * is higher, both rows lead, and the estimates come first.
 */
export function findLeaders<T extends { readonly row: Sizes }>(all: readonly T[]): T[] {
  const highest = (rows: readonly T[], name: SizeName): T | [] =>
    rows.reduce<T | undefined>(
      (best, each) => ((each.row[name] ?? 0) > (best?.row[name] ?? 0) ? each : best),
      undefined,
    ) ?? [];
  const names = ['scanned', 'sentBytes', 'etcdKeys', 'etcdBytes'] as const;
  const estimates = (name: SizeName): T[] => all.filter(({ row }) => !isBound(row, name));
  const leaders = [
    ...names.flatMap((name) => highest(estimates(name), name)),
    ...names.flatMap((name) => highest(all, name)),
  ];
  return [...new Set(leaders)];
}

/** The first rows that have a remark. */
export const findRemarked = <T extends { readonly row: Sizes }>(all: readonly T[]): T[] =>
  all.filter(({ row }) => row.remark !== undefined).slice(0, MAX_REMARKS);
