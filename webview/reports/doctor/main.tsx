/** The page that shows the checks of a connection, step by step. */
import type { VNode } from 'preact';
import { cellText } from '#common/text/escape';
import type {
  DiagnosedEndpoint,
  DoctorReport,
  DiagnosisAction,
  DiagnosisCheck,
} from '#protocol/connections/connections';
import { Frame, startPage, type PageProps } from '../page';
import { failedCheck, verdictText } from './texts';

const MARKS: Readonly<Record<DiagnosisCheck['outcome'], { sign: string; label: string }>> = {
  ok: { sign: '✓', label: 'Passed' },
  failed: { sign: '✕', label: 'Failed' },
  skipped: { sign: '–', label: 'Skipped' },
};

function Mark({ outcome }: Pick<DiagnosisCheck, 'outcome'>): VNode {
  const { sign, label } = MARKS[outcome];
  return (
    <span class={`mark ${outcome}`} role="img" aria-label={label}>
      {sign}
    </span>
  );
}

function Endpoint({ found, isOpen }: { found: DiagnosedEndpoint; isOpen: boolean }): VNode {
  const { endpoint, checks, fix } = found;
  const failed = failedCheck(found);
  return (
    <details open={isOpen}>
      <summary>
        <Mark outcome={failed ? 'failed' : 'ok'} /> {cellText(endpoint)}
      </summary>
      <ol>
        {checks.map((check) => (
          <li class={check.outcome}>
            <Mark outcome={check.outcome} />
            <span class="name">{check.name}</span>
            <span>{cellText(check.text)}</span>
            {check === failed && fix !== undefined && (
              <p class="fix">
                <strong>To fix it:</strong> {cellText(fix)}
              </p>
            )}
          </li>
        ))}
      </ol>
    </details>
  );
}

function DiagnosisPage(page: PageProps<DoctorReport, DiagnosisAction>): VNode {
  const { report, send } = page;
  const endpoints = report?.endpoints ?? [];

  // Unfolds only the endpoint that the verdict is about.
  const shown = endpoints.find((each) => failedCheck(each) !== undefined) ?? endpoints[0];
  return (
    <Frame
      page={page}
      answer={report ? verdictText(report) : undefined}
      refreshLabel="Check again"
      buttons={<button onClick={() => send({ kind: 'edit' })}>Edit connection…</button>}
    >
      {endpoints.map((each) => (
        <Endpoint found={each} isOpen={each === shown} />
      ))}
    </Frame>
  );
}

startPage(DiagnosisPage);
