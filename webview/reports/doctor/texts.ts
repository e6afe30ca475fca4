import { upperFirst } from '#common/text/sentences';
import {
  diagnosedCoverage,
  type DiagnosedEndpoint,
  type DoctorReport,
  type DiagnosisCheck,
} from '#protocol/connections/connections';
import { coverageText, disagreementText } from '#protocol/connections/members';

export const failedCheck = ({ checks }: DiagnosedEndpoint): DiagnosisCheck | undefined =>
  checks.find(({ outcome }) => outcome === 'failed');

export function verdictText(report: DoctorReport): string {
  const disagreement = disagreementText(report.endpoints.at(-1)?.comparison);
  if (disagreement) return upperFirst(disagreement);

  const coverage = diagnosedCoverage(report.endpoints);
  return checksText(report) + (coverage ? ` ${coverageText(coverage)}.` : '');
}

function checksText({ connection, endpoints }: DoctorReport): string {
  const failures = endpoints.flatMap((endpoint) => failedCheck(endpoint) ?? []);
  const [first] = failures;
  const count = endpoints.length;
  const lacksAlarms = endpoints.some(({ checks }) =>
    checks.some(({ name, outcome }) => name === 'Alarms' && outcome === 'skipped'),
  );
  if (first === undefined && lacksAlarms) {
    return `${connection} can be read, but whether it has an alarm is unknown.`;
  }

  if (first === undefined) {
    return `${connection} works: no check failed${count > 1 ? ` on its ${count} endpoints` : ''}.`;
  }

  const cause = `the ${first.name} check: ${first.text.replace(/\.$/, '')}.`;
  if (count === 1) return `${connection} fails ${cause}`;
  if (failures.length === 1) return `1 of ${count} endpoints of ${connection} fails ${cause}`;
  return `${failures.length} of ${count} endpoints of ${connection} fail, the first at ${cause}`;
}
