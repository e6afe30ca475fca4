/**
 * Chooses a label and a limit that make etcd's pages double. The rows of a list without a selector
 * are its first keys in order, so they show where a list with any label would end.
 */
import { nextPageKeys } from '#protocol/costs/doublingPages';
import type { ListQuery, ListRow } from '#protocol/model';

/** Fewer bars do not show that the pages double. */
const MIN_PAGES = 3;
/** More bars than this are no reason to prefer a label. */
const ENOUGH_PAGES = 4;
const PREFERRED_LIMIT = 5;
/** Keeps the chosen list cheap, however many rows were fetched. */
const MAX_ROWS = 500;

/** People know their workloads by these keys, unlike by `pod-template-hash`. */
const APP_KEY = /^(?:app|k8s-app|app\.kubernetes\.io\/name)=/;
const NAME = String.raw`[A-Za-z\d](?:[\w.-]{0,61}[A-Za-z\d])?`;
const PREFIX = String.raw`(?=[^/]{1,253}/)[a-z\d]+(?:(?:\.|-+)[a-z\d]+)*/`;
/** A row may also have a label that is masked, or that no API server would accept. */
const VALID_LABEL = new RegExp(`^(?:${PREFIX})?${NAME}=${NAME}$`);

type LabelledRow = Pick<ListRow, 'labels'>;

interface Candidate {
  readonly label: string;
  readonly limit: number;
  readonly pages: number;
  /** The pages that lie within the rows. A later one may be shorter than the one before it. */
  readonly fullPages: number;
}

/**
 * Chooses a label and a limit for which etcd's pages would double. `isComplete` says that no row
 * follows. Undefined if no label gives three pages within the rows.
 */
export function doublingQuery(
  allRows: readonly LabelledRow[],
  isComplete: boolean,
): Pick<ListQuery, 'labelSelector' | 'limit'> | undefined {
  const rows = allRows.slice(0, MAX_ROWS);
  const candidates = [...matchPositions(rows)].flatMap(([label, positions]) => {
    // A list ends at the match that fills it. If it has too few matches, it ends at the last key.
    const ends =
      isComplete && rows.length === allRows.length ? [...positions, rows.length] : positions;
    return ends.map((end, index) => simulateList(label, index + 1, end, rows.length));
  });
  const [best] = candidates.filter(({ pages }) => pages >= MIN_PAGES).toSorted(bestFirst);
  return best && { labelSelector: best.label, limit: String(best.limit) };
}

/** For each `key=value`, the rows that have it, counted from 1. */
function matchPositions(rows: readonly LabelledRow[]): Map<string, number[]> {
  const positions = new Map<string, number[]>();
  for (const [index, { labels }] of rows.entries()) {
    for (const label of labels.map(([key, value]) => `${key}=${value}`)) {
      if (VALID_LABEL.test(label)) {
        positions.set(label, [...(positions.get(label) ?? []), index + 1]);
      }
    }
  }

  return positions;
}

/** Reads doubling pages until they hold the key at `end` (rule P1). */
function simulateList(label: string, limit: number, end: number, rowCount: number): Candidate {
  let [pages, fetched] = [0, 0];
  for (let size = limit; fetched < end; size = nextPageKeys(size)) {
    fetched += size;
    pages += 1;
  }

  return { label, limit, pages, fullPages: fetched > rowCount ? pages - 1 : pages };
}

function bestFirst(a: Candidate, b: Candidate): number {
  const more = (score: (each: Candidate) => number): number => score(b) - score(a);
  return (
    more(({ fullPages }) => Math.min(fullPages, MIN_PAGES)) ||
    more(({ label }) => Number(APP_KEY.test(label))) ||
    more(({ fullPages }) => Math.min(fullPages, ENOUGH_PAGES)) ||
    more(({ limit }) => -Math.abs(limit - PREFERRED_LIMIT))
  );
}
