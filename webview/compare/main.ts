/** The page that compares read strategies: first what it would read, then what each one took. */
import type { CompareAction, CompareReport } from '../../server/protocol/compare';
import { h, replaceChildren, setHidden } from '../dom';
import { button, startReportPage, type ReportView } from '../report/reportPage';
import { forecastView } from './forecastView';
import { resultView } from './resultView';
import { questionText, verdictText } from './texts';

const isQuestion = (report: CompareReport | null): boolean =>
  report !== null && report.result === undefined;

function compareView(send: (action: CompareAction) => void): ReportView<CompareReport> {
  const content = h('div');
  const agree = button('Read and compare', () => {
    send({ kind: 'agree' });
  });
  agree.className = 'primary';
  const decline = button('Cancel', () => {
    send({ kind: 'decline' });
  });
  const actions = h('div', { class: 'actions' }, agree, decline);
  return {
    elements: [content, actions],
    refreshLabel: (report) => (isQuestion(report) ? undefined : 'Compare again…'),
    answer: ({ connection, forecast, result }) =>
      result ? verdictText(connection, result, forecast) : questionText(connection, forecast),
    show(report) {
      if (report === null) replaceChildren(content);
      else if (report.result === undefined) replaceChildren(content, forecastView(report.forecast));
      else replaceChildren(content, ...resultView(report.result, report.forecast));
    },
    updateButtons(report, isRunning) {
      setHidden(actions, isRunning || !isQuestion(report));
    },
  };
}

startReportPage(compareView);
