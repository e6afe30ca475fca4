/** The labels that the panel draws for a run, on one line. */
import { joined } from '#common/text/sentences';
import { gotDetails, laneLabels } from '#protocol/wording/planLabels';
import type { Run } from '../../webview/panel/run/run';
import { planOfRun } from '../../webview/panel/run/runPlan';

/** The lane that ran, as in `12,700 keys · 7 requests · 24.8 MB · measured → 100 Pods · 312 ms`. */
export function planText(run: Run): string {
  const plan = planOfRun(run);
  const {
    keys = '…',
    details = [],
    basis = '',
    rows = '',
  } = laneLabels(plan).find((lane) => lane.hasRun) ?? {};
  return `${joined([keys, ...details, basis])} → ${joined([rows, ...gotDetails(plan)])}`;
}
