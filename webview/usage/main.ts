/** The page "What fills etcd". The extension measures; this page shows the result. */
import type { StorageUsage, UsageAction } from '../../server/protocol/usage';
import { h, replaceChildren, setHidden } from '../dom';
import { button, startReportPage, type ReportView } from '../report/reportPage';
import { databaseView } from './databaseView';
import { summaryText } from './texts';
import { UsageGrid } from './usageGrid';

function usageView(send: (action: UsageAction) => void): ReportView<StorageUsage> {
  const readAll = button('Read all values…', () => {
    send({ kind: 'readAll' });
  });
  const databases = h('div', { class: 'cards' });
  const notes = h('div', { class: 'notes' });
  const grid = new UsageGrid((list) => {
    send({ kind: 'list', list });
  });
  return {
    buttons: [readAll],
    elements: [databases, grid.element, notes],
    refreshLabel: () => 'Refresh',
    answer: summaryText,
    show(usage) {
      if (usage === null) return;
      replaceChildren(databases, ...usage.databases.map(databaseView));
      replaceChildren(notes, ...usage.notes.map((note) => h('p', {}, note)));
      grid.show(usage);
    },
    updateButtons(usage, isRunning) {
      setHidden(readAll, isRunning || (usage?.total.marginBytes ?? 0) === 0);
    },
  };
}

startReportPage(usageView);
