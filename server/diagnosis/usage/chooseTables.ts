/** Chooses the tables of a report on an etcd, and their rows: for one screen, in full, or for a page. */
import { LARGE_BYTES, type EtcdUsage } from '#protocol/reports/etcdUsage';
import type { Table } from '#protocol/reports/report';
import type { UsageReport, UsageTable } from '#protocol/reports/usage';
import { objectTables, usageTable, wholeBytesOf } from './etcdTables';
import type { EtcdVerdict } from './etcdVerdict';

/** Maximum rows of each table. Undefined fits one screen; a `page` folds the rows itself. */
export type Top = number | 'page' | undefined;

type Tables = Pick<UsageReport, 'tables' | 'leftOut'>;

/** Namespaces below this share of all data are left out, except on a page. */
const SMALL_NAMESPACE = 0.05;
/** On one screen, a rewritten object needs this share of all data, unless the report is narrowed. */
const SMALL_HISTORY = 0.005;
/** So many cards on a whole etcd leave no room for objects. */
const CROWDED_CARDS = 3;
const FEW_ROWS = 3;
const SOME_ROWS = 5;
const MANY_ROWS = 10;
const MAX_PAGE_ROWS = 100;

export function chooseTables(
  usage: EtcdUsage,
  verdict: EtcdVerdict,
  { top, isVerbose }: { readonly top: Top; readonly isVerbose?: boolean },
): Tables {
  if (top === 'page') return { tables: withoutEmpty(pageTables(usage)) };

  const limits = { resources: top ?? SOME_ROWS, namespaces: top ?? MANY_ROWS };
  const resources = usageTable(usage, { ...limits, minShare: minNamespaceShare(usage) });
  const { families, rewritten, largest } = objectTables(usage, top ?? MANY_ROWS);
  if (top !== undefined || isVerbose) {
    return { tables: withoutEmpty([resources, families, rewritten, largest]) };
  }

  const short = shortTables(usage, verdict);
  const leftOut = [
    nameLeftOut('namespaces', countNamespaces(resources), countNamespaces(short.resources)),
    nameLeftOut('related objects', families.rows.length, 0),
    nameLeftOut('rewritten objects', rewritten.rows.length, short.rewritten.rows.length),
    nameLeftOut('large objects', largest.rows.length, short.largest.rows.length),
  ].flat();
  return { tables: withoutEmpty([short.resources, short.rewritten, short.largest]), leftOut };
}

function nameLeftOut(name: string, allRows: number, shownRows: number): string[] {
  if (allRows <= shownRows) return [];
  return [shownRows === 0 ? name : `more ${name}`];
}

/** The first table always has the resources, even if there are none. */
const withoutEmpty = (tables: readonly UsageTable[]): UsageTable[] =>
  tables.filter(({ rows }, i) => i === 0 || rows.length > 0);

const countNamespaces = ({ rows }: Table): number =>
  rows.flatMap(({ children = [] }) => children).length;

const isOneResource = ({ isNarrowed, namespace }: EtcdUsage): boolean =>
  isNarrowed && namespace === undefined;

const minNamespaceShare = (usage: EtcdUsage): number =>
  isOneResource(usage) ? 0 : SMALL_NAMESPACE;

function shortTables(usage: EtcdUsage, { findings, hasRewrites }: EtcdVerdict) {
  const { isNarrowed } = usage;
  const resources = usageTable(usage, {
    // Several cards need the screen.
    resources: findings.length > 1 ? FEW_ROWS : SOME_ROWS,
    namespaces: isNarrowed ? SOME_ROWS : 0,
    minShare: minNamespaceShare(usage),
  });

  const objectRows = findings.length >= CROWDED_CARDS && !isNarrowed ? 0 : FEW_ROWS;
  const rewrittenRows = isNarrowed || hasRewrites ? objectRows : 0;
  const minHistory = isNarrowed ? 0 : SMALL_HISTORY * wholeBytesOf(usage);
  const { rewritten } = objectTables(usage, rewrittenRows, minHistory);
  const { largest } = objectTables(usage, objectRows, isOneResource(usage) ? 0 : LARGE_BYTES);
  return { resources, rewritten, largest };
}

function pageTables(usage: EtcdUsage): UsageTable[] {
  const limits = { resources: Infinity, namespaces: MAX_PAGE_ROWS, minShare: 0, sumsRest: true };
  const { families, largest } = objectTables(usage, MAX_PAGE_ROWS);

  // The families of unknown size come last, but the first of them must not be folded away.
  const sizedRows = usage.families.filter(({ isUnsized }) => !isUnsized).length;
  const [sized, unsized] = [families.rows.slice(0, sizedRows), families.rows.slice(sizedRows)];
  const first = [...sized.slice(0, SOME_ROWS), ...unsized.slice(0, SOME_ROWS)];
  const rows = [...first, ...sized.slice(SOME_ROWS), ...unsized.slice(SOME_ROWS)];
  return [
    usageTable(usage, limits),
    { ...families, rows, firstRows: first.length },
    { ...largest, firstRows: usage.isNarrowed ? MANY_ROWS : FEW_ROWS },
  ];
}
