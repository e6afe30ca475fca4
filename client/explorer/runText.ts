/** The texts of a run in the Recent view. */
import { plainText } from '#common/text/escape';
import { resourceText } from '#common/text/keyPrefix';
import { timeOfDay } from '#common/text/time';
import { rowsCostText } from '#protocol/wording/costText';
import { notCountedText } from '#protocol/costs/listCost';
import type { HistoryEntry } from '#protocol/model';
import { listEnding } from '#protocol/messages/failure';
import { listOfEntry } from '#protocol/queries/panelList';
import { extentText, filterText, revisionText, selectionText } from '#protocol/wording/queryText';
import { measuredPlan } from '#protocol/costs/measuredPlan';
import { DAMAGED_RUN, toRunRecord } from '#protocol/costs/storedRun';
import { isServed } from '#protocol/costs/served';
import { yourServerText } from '#protocol/wording/planLines';

/** Describes each option in which two runs of one selection may differ. An unset one is empty, except the limit. */
function traitsOf(entry: HistoryEntry): string[] {
  const list = listOfEntry(entry);
  const { query } = list;
  const { limit, resourceVersionMatch, continueToken, readMode } = query;
  return [
    Number(limit) > 0 ? `limit ${limit}` : 'no limit',
    extentText(list.extent),
    filterText(list.view),
    readMode === 'auto' ? '' : `as ${readMode}`,
    revisionText(list),
    resourceVersionMatch,
    continueToken && 'continued',
    query.serveFrom ? 'watch cache' : '',
    query.skipUnreadable ? 'skips unreadable' : '',
  ].map(plainText);
}

/** A longer name of a connection would leave the query too little of a narrow row. */
const MAX_WHOLE_NAME = 12;

/** The prefix of Kubernetes' recommended labels. It would push their values out of the row. */
const USUAL_PREFIX = 'app.kubernetes.io/';

const wordsOf = (name: string): string[] => name.split(/(?=[-_.:@/ ])/);

/** Keeps the words in which a long name first differs from each other name. Empty without others. */
function shortName(name: string, names: readonly string[]): string {
  const others = names.filter((other) => other !== name).map(wordsOf);
  if (others.length === 0) return '';
  if (name.length <= MAX_WHOLE_NAME) return name;

  const words = wordsOf(name);
  const kept = others.map((other) =>
    words.findIndex((word, i) => word !== other[i] || i === words.length - 1),
  );
  const parts = words.map((word, i) => (kept.includes(i) ? word : '…'));
  return parts.join('').replace(/…+/g, '…');
}

/**
 * Names a past run in the side bar, as in `pods · prod · limit 5 · -l app=web`. What tells runs apart
 * follows the resource, since a narrow view cuts the end.
 */
export function runTexts(
  entry: HistoryEntry,
  runs: readonly HistoryEntry[],
): { label: string; description: string } {
  const { connection, query } = entry;
  const names = runs.map((run) => run.connection);
  const neighbours = runs.filter(
    (run) => run.connection === connection && run.query.resource === query.resource,
  );
  const alike = neighbours.filter((run) => selectionText(run.query) === selectionText(query));
  const own = traitsOf(entry).filter((trait, i) => alike.some((run) => traitsOf(run)[i] !== trait));
  const sharesNamespace = neighbours.every((run) => run.query.namespace === query.namespace);
  const filters = selectionText({
    ...query,
    resource: '',
    namespace: sharesNamespace ? '' : query.namespace,
    labelSelector: query.labelSelector.replaceAll(USUAL_PREFIX, '…/'),
  });
  const marks = [plainText(shortName(connection, names)), ...own].filter(Boolean);
  const parts = [plainText(resourceText(query)), ...marks, filters].filter(Boolean);
  return {
    label: parts.join(marks.length > 0 ? ' · ' : ' '),
    description: sharesNamespace && query.namespace ? `-n ${plainText(query.namespace)}` : '',
  };
}

/** What the run costs the user's API server. Empty if that is unknown. */
function serverCostText({ total, etcdCost }: HistoryEntry): string {
  const plan = etcdCost?.plan ?? measuredPlan({ total, state: 'done' });
  const { yours } = plan;
  return yours && yours.lane.is !== 'unknown' ? yourServerText(plan) : '';
}

/** Describes a past run's query, source and result. Screen readers read it in place of the row. */
export function runTooltip(entry: HistoryEntry): string {
  const { at, connection, query, total, failure } = entry;
  const cost = `${rowsCostText(total)}.`;
  const result = {
    done: cost,
    stopped: `Stopped after ${cost}`,
    failed: `Failed: ${plainText(failure?.sentence ?? '')}`,
  };
  return [
    [selectionText(query), ...traitsOf(entry)].filter(Boolean).join(' · '),
    `${plainText(connection)} · ${timeOfDay(at)}`,
    entry.sentBy === undefined ? '' : `Sent by ${entry.sentBy}`,
    result[listEnding(failure)],
    entry.isDamaged ? DAMAGED_RUN : '',
    serverCostText(toRunRecord(entry)),
    isServed(total) ? '' : notCountedText(total),
  ]
    .filter((line) => line !== '')
    .join('\n');
}
