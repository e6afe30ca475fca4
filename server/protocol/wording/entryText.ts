/** The parts of a timeline's entry that the terminal and the page write alike. */
import { counted } from '#common/text/numbers';
import { utcClock, utcDay } from '#common/text/utcTime';
import type { AuditEpisode, AuditReport } from '../reports/audit';

const MAX_OTHER_TIMES = 3;

export interface EntryTexts {
  /** When it began, or `throughout` for a habit. Empty if the log has no times. */
  readonly start: string;
  /** Such as `21 s`, or `21 s+` if it goes on at the end of the log. */
  readonly length: string;
  /** Any effect, and then the cause. The last ends like `also at 10:15:00` if it came back. */
  readonly texts: readonly string[];
}

/** Words an entry of an audit log's timeline. The start and the length are those of the worst time. */
export function entryTexts(
  { effect, cause, kind, since, until, count, times, isOngoing }: AuditEpisode,
  { from, to }: AuditReport,
): EntryTexts {
  const texts = [effect, cause].filter((text) => text !== '');
  if (kind === 'habit') return { start: 'throughout', length: '', texts };
  if (since === null || until === null) return { start: '', length: '', texts };

  const others = times.filter((time) => time.until < since || time.since > until);
  const hasDays = utcDay(from ?? 0) !== utcDay(to ?? 0);
  const timeText = (at: number): string =>
    (hasDays ? `${utcDay(at).slice(5)} ` : '') + utcClock(at);
  const start = timeText(since);
  const isLast = others.every((time) => time.until < since);
  const length = lengthText(until - since) + (isOngoing && isLast ? '+' : '');
  if (others.length === 0) return { start, length, texts };

  // The entry's own time is the worst, so the others may be earlier or later.
  const starts = (some: typeof times): string =>
    some.map((time) => timeText(time.since)).join(', ');
  const repeats =
    others.length <= MAX_OTHER_TIMES
      ? `also at ${starts(others)}`
      : `worst of ${counted(count, 'episode')}, first at ${starts(times.slice(0, 1))}, last at ${starts(times.slice(-1))}`;
  const ongoing = isOngoing && !isLast ? ', ongoing' : '';
  const ending = [texts.pop(), repeats + ongoing].filter(Boolean);
  return { start, length, texts: [...texts, ending.join('; ')] };
}

/** A duration as one rounded figure, to keep its column narrow. */
function lengthText(ms: number): string {
  const seconds = Math.max(1, Math.round(ms / 1000));
  if (seconds < 120) return `${seconds} s`;
  return seconds < 7200 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3600)} h`;
}

/** Counts the entries that a list leaves out, such as `3 less harmful entries, with 1 incident`. */
export function hiddenEntriesText(audit: AuditReport, shown: readonly AuditEpisode[]): string {
  const hidden = audit.episodes.filter((each) => !shown.includes(each));
  const count = hidden.length + audit.moreEpisodes;
  if (count === 0) return '';

  const incidents = hidden.filter(({ kind }) => kind === 'incident').length;
  const entries = counted(count, 'less harmful entry', 'less harmful entries');
  if (incidents === 0) return entries;

  // Entries that the report only counts may be incidents too.
  const atLeast = audit.moreEpisodes > 0 ? 'at least ' : '';
  return `${entries}, with ${atLeast}${counted(incidents, 'incident')}`;
}
