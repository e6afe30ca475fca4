/** The page "API server metrics". The language server judges; this page shows the result. */
import { counted } from '../../server/common/text/numbers';
import type { MetricsAction, MetricsPageReport } from '../../server/protocol/metrics';
import { h, replaceChildren, setHidden, setText, type Child } from '../dom';
import { button, startReportPage, type ReportView } from '../report/reportPage';
import { detailTable } from './detailTable';
import { Ranking } from './ranking';

const MEASURE_SECONDS = [10, 60];

const REFRESH_LABELS: Readonly<Record<MetricsPageReport['origin'], string | undefined>> = {
  context: 'Refresh',
  measurement: 'Since server start',
  file: 'Refresh',
  text: undefined,
};

const isLive = (report: MetricsPageReport | null): boolean =>
  report?.origin === 'context' || report?.origin === 'measurement';

const paragraphs = (texts: readonly string[]): HTMLElement[] =>
  texts.map((text) => h('p', {}, text));

function list(tag: 'ol' | 'ul', texts: readonly string[], start?: number): Child {
  return texts.length > 0 && h(tag, { start }, ...texts.map((text) => h('li', {}, text)));
}

const section = (title: string, content: Child): Child =>
  content !== false && h('section', {}, h('h2', {}, title), content);

function details(report: MetricsPageReport, send: (action: MetricsAction) => void): Child[] {
  const { first, more, tables } = report;
  return [
    section('More findings', list('ol', more.sentences, first.sentences.length + 1)),
    section('More to try', list('ul', more.advice)),
    ...tables.map((table, index) =>
      detailTable(table, () => {
        send({ kind: 'copyTable', table: index });
      }),
    ),
  ];
}

function metricsView(send: (action: MetricsAction) => void): ReportView<MetricsPageReport> {
  const measure = MEASURE_SECONDS.map((seconds) =>
    button(`Measure ${seconds} seconds`, () => {
      send({ kind: 'measure', seconds });
    }),
  );
  const openText = button('Open as text', () => {
    send({ kind: 'openText' });
  });
  const findings = h('div');
  const ranking = new Ranking((resource) => {
    send({ kind: 'list', resource });
  });
  const advice = h('div');
  const notes = h('div', { class: 'notes' });
  const folded = h('div');
  const summary = h('summary');
  const fold = h('details', { hidden: true }, summary, ranking.others, folded);
  return {
    buttons: [openText, ...measure],
    elements: [findings, ranking.element, advice, notes, fold],
    refreshLabel: (report) => (report === null ? 'Refresh' : REFRESH_LABELS[report.origin]),
    answer: ({ headline, coverage }) => `${headline}\n${coverage}`,
    show(report) {
      setHidden(fold, report === null);
      if (report === null) return;
      ranking.show(report, isLive(report) ? 'list' : 'explain');
      const { total, first, more } = report;
      replaceChildren(findings, total !== null && h('p', {}, total), list('ol', first.sentences));
      replaceChildren(advice, section('What to try', list('ul', first.advice)));
      replaceChildren(notes, ...paragraphs(report.notes));
      replaceChildren(folded, ...details(report, send));
      const count = more.sentences.length;
      setText(
        summary,
        `Details${count === 0 ? '' : `, ${counted(count, 'more finding')}`} and other resources`,
      );
    },
    updateButtons(report, isRunning) {
      setHidden(openText, report === null);
      for (const each of measure) setHidden(each, isRunning || !isLive(report));
    },
  };
}

startReportPage(metricsView);
