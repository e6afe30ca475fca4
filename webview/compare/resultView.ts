/** What each strategy took: bars for the main figures, and all figures behind a fold. */
import { bytesText, thousands } from '../../server/common/text/numbers';
import { asSentence } from '../../server/common/text/sentences';
import { duration } from '../../server/common/text/time';
import {
  wayTitles,
  type WayFigures,
  type WayResult,
  type WaysCompared,
  type WaysForecast,
} from '../../server/protocol/compare';
import { h } from '../dom';
import { bar } from '../report/bar';
import { stateTexts } from './texts';

interface Measure {
  readonly title: string;
  readonly figure: keyof WayFigures;
  readonly format: (value: number) => string;
  readonly hasChart?: true;
}

const measures: readonly Measure[] = [
  { title: 'Lists', figure: 'lists', format: thousands },
  { title: 'Requests', figure: 'requests', format: thousands, hasChart: true },
  { title: 'Keys fetched', figure: 'fetched', format: thousands, hasChart: true },
  { title: 'Over-fetched', figure: 'overFetched', format: thousands },
  { title: 'Evaluated', figure: 'evaluated', format: thousands },
  { title: 'Returned', figure: 'returned', format: thousands },
  { title: 'Bytes', figure: 'bytes', format: bytesText, hasChart: true },
  { title: 'Largest reply', figure: 'largestReplyBytes', format: bytesText },
  { title: 'Time', figure: 'durationMs', format: duration, hasChart: true },
];

export function resultView(result: WaysCompared, forecast: WaysForecast): HTMLElement[] {
  const { ways, agreement } = result;
  if (ways.every(({ figures }) => figures === undefined)) return [];
  const charts = measures.filter(({ hasChart }) => hasChart).map((each) => chart(each, ways));
  const descriptions = forecast.ways.flatMap(({ way, description }) => [
    h('dt', {}, wayTitles[way]),
    h('dd', {}, asSentence(description)),
  ]);
  const details = h(
    'details',
    {},
    h('summary', {}, 'Details'),
    figureTable(ways),
    h(
      'div',
      { class: 'notes' },
      agreement !== undefined && h('p', {}, agreement),
      h('p', {}, 'Over-fetched keys arrived after the list was already full.'),
      h('p', {}, 'Each strategy ran once. For median times, use "etcd-list compare --repeat".'),
    ),
  );
  return [h('div', { class: 'cards' }, ...charts), h('dl', {}, ...descriptions), details];
}

function incompleteNote(state: WayResult['state']): HTMLElement | false {
  return state === 'incomplete' && h('small', {}, ` ${stateTexts[state]}`);
}

function chart({ title, figure, format }: Measure, ways: readonly WayResult[]): HTMLElement {
  const scale = Math.max(...ways.map(({ figures }) => figures?.[figure] ?? 0));
  const rows = ways.map(({ way, state, figures }) => {
    const header = h('th', { scope: 'row' }, wayTitles[way]);
    if (figures === undefined)
      return h('tr', {}, header, h('td', { class: 'muted' }, stateTexts[state]));
    const value = figures[figure];
    const isDone = state === 'done';
    const text = h('span', {}, format(value), incompleteNote(state));
    const drawn = bar(scale, [isDone ? 'fill' : 'hatched', 0, value]);
    return h('tr', {}, header, h('td', {}, h('div', { class: 'measured' }, drawn, text)));
  });
  const table = h('table', { class: 'chart', 'aria-label': title }, h('tbody', {}, ...rows));
  return h('section', {}, h('h2', {}, title), table);
}

/** One column for each strategy, so that it fits a narrow page. */
function figureTable(ways: readonly WayResult[]): HTMLElement {
  const headers = [
    h('th', { scope: 'col' }, 'Figure'),
    ...ways.map(({ way, state }) =>
      h('th', { scope: 'col' }, wayTitles[way], incompleteNote(state)),
    ),
  ];
  const rows = measures.map(({ title, figure, format }) =>
    h(
      'tr',
      {},
      h('th', { scope: 'row' }, title),
      ...ways.map(({ figures }) => h('td', {}, figures ? format(figures[figure]) : '–')),
    ),
  );
  return h(
    'table',
    { class: 'figures', 'aria-label': 'All figures' },
    h('thead', {}, h('tr', {}, ...headers)),
    h('tbody', {}, ...rows),
  );
}
