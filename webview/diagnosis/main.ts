/** The page that shows the checks of a connection, step by step. */
import { cellText } from '../../server/common/text/escape';
import type {
  DiagnosedEndpoint,
  Diagnosis,
  DiagnosisAction,
  DiagnosisCheck,
} from '../../server/protocol/connections';
import { h, replaceChildren } from '../dom';
import { button, startReportPage, type ReportView } from '../report/reportPage';
import { failedCheck, verdictText } from './texts';

const marks: Readonly<Record<DiagnosisCheck['outcome'], { sign: string; label: string }>> = {
  ok: { sign: '✓', label: 'Passed' },
  failed: { sign: '✕', label: 'Failed' },
  skipped: { sign: '–', label: 'Skipped' },
};

function mark(outcome: DiagnosisCheck['outcome']): HTMLElement {
  const { sign, label } = marks[outcome];
  return h('span', { class: `mark ${outcome}`, role: 'img', 'aria-label': label }, sign);
}

function step({ name, outcome, text }: DiagnosisCheck, fix: string | undefined): HTMLElement {
  return h(
    'li',
    { class: outcome },
    mark(outcome),
    h('span', { class: 'name' }, name),
    h('span', {}, cellText(text)),
    fix !== undefined && h('p', { class: 'fix' }, h('strong', {}, 'To fix it: '), cellText(fix)),
  );
}

function endpointView(found: DiagnosedEndpoint, open: boolean): HTMLElement {
  const failed = failedCheck(found);
  const steps = found.checks.map((check) => step(check, check === failed ? found.fix : undefined));
  const title = h('summary', {}, mark(failed ? 'failed' : 'ok'), ' ', cellText(found.endpoint));
  return h('details', { open }, title, h('ol', {}, ...steps));
}

function diagnosisView(send: (action: DiagnosisAction) => void): ReportView<Diagnosis> {
  const edit = button('Edit connection…', () => {
    send({ kind: 'edit' });
  });
  const content = h('div');
  return {
    buttons: [edit],
    elements: [content],
    refreshLabel: () => 'Check again',
    answer: (diagnosis) => cellText(verdictText(diagnosis)),
    show(diagnosis) {
      const endpoints = diagnosis?.endpoints ?? [];
      // Unfolds only the endpoint that the verdict is about.
      const shown = endpoints.find((each) => failedCheck(each) !== undefined) ?? endpoints[0];
      replaceChildren(content, ...endpoints.map((each) => endpointView(each, each === shown)));
    },
  };
}

startReportPage(diagnosisView);
