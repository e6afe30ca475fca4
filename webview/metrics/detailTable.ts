/** All counters of the lists from etcd, or from the watch cache. */
import { thousands } from '../../server/common/text/numbers';
import type { MetricsTable } from '../../server/protocol/metrics';
import { h } from '../dom';
import { button } from '../report/reportPage';
import { figureView } from './figureView';

export function detailTable(table: MetricsTable, onCopy: () => void): HTMLElement {
  const { title, rows, left } = table;
  const copy = button('Copy as CSV', onCopy);
  copy.setAttribute('aria-description', title);
  const meanings = rows
    .filter(({ isTold }) => isTold)
    .map(({ resource, meaning }) => h('li', {}, `${resource}: ${meaning}`));
  return h(
    'section',
    {},
    h('div', { class: 'heading' }, h('h2', {}, title), rows.length > 0 && copy),
    rows.length === 0 ? h('p', { class: 'muted' }, 'None') : scrollingTable(table),
    left > 0 && h('p', { class: 'muted' }, `${thousands(left)} more not shown`),
    meanings.length > 0 && h('ul', {}, ...meanings),
  );
}

const sentenceCase = (header: string): string => header.charAt(0) + header.slice(1).toLowerCase();

function scrollingTable({ title, columns, rows }: MetricsTable): HTMLElement {
  const nameColumn = columns.findIndex(({ header }) => header === 'RESOURCE');
  const classOf = (index: number): string => (columns[index]?.right === true ? 'number' : 'text');
  const headers = columns.map(({ header }, index) =>
    h('th', { scope: 'col', class: classOf(index) }, sentenceCase(header)),
  );
  const lines = rows.map(({ cells, isTold }) =>
    h(
      'tr',
      { class: isTold && 'flagged' },
      ...cells.map((text, index) =>
        index === nameColumn
          ? h('th', { scope: 'row', class: 'text' }, text)
          : h('td', { class: classOf(index) }, figureView(text)),
      ),
    ),
  );
  return h(
    'div',
    { class: 'scroller', tabindex: 0, role: 'group', 'aria-label': title },
    h(
      'table',
      { 'aria-label': title },
      h('thead', {}, h('tr', {}, ...headers)),
      h('tbody', {}, ...lines),
    ),
  );
}
