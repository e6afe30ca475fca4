/** The estimate for another size: its inputs and its tables. */
import type { VNode } from 'preact';
import { useLayoutEffect, useMemo } from 'preact/hooks';
import type { ListEstimate } from '#protocol/costs/estimate';
import { compareWithEstimate } from '../../explain/compareWithEstimate';
import { withMeasuredRun } from '../../explain/estimateFromRun';
import type { ExplainState } from '../../explain/explainState';
import { Button, Checkbox, TextField } from '../controls/toolkit';
import { ComparisonTable, WayTable } from './costTable';
import { focusById, type ViewProps } from '../view';
import type { PanelState } from '../../state/panelState';

const FIELDS: readonly (readonly ['keys' | 'matchRate' | 'objectSize', string, string])[] = [
  ['keys', 'Keys', '50000'],
  ['matchRate', 'Match rate', '1%'],
  ['objectSize', 'Object size', '2KiB'],
];

export function EstimateView({ state, controller: { explainer } }: ViewProps): VNode {
  const { explain, run, status } = state;
  const { given, measuring } = explain;
  const estimate = useMemo(() => shownEstimate(state), [explain]);

  // An estimate from the run's own figures would only be compared with itself.
  const measured = explain.givenBy === 'run' ? undefined : explain.answer?.estimate;
  const compared = compareWithEstimate(measured, explain.query, run);
  const focused = document.activeElement?.id;
  useLayoutEffect(() => {
    if (measuring && focused === 'measure') focusById('stop-measuring');

    // A button of the library takes the focus at the next frame after it is switched on.
    if (!measuring && focused === 'stop-measuring') {
      requestAnimationFrame(() => focusById('measure'));
    }
  }, [measuring]);
  return (
    <section class="explain-cost" aria-label="Estimated cost">
      <div class="explain-fields" role="group" aria-label="Inputs for the estimate">
        {FIELDS.map(([name, label, placeholder]) => (
          <TextField
            class="field explain-field"
            label={label}
            placeholder={placeholder}
            value={given[name]}
            onInput={(text) => explainer.give({ [name]: text })}
          />
        ))}
        <Checkbox
          label="Matches are adjacent"
          checked={given.clustered}
          onChange={(clustered) => explainer.give({ clustered })}
        />
        <Button
          id="measure"
          disabled={status.state !== 'connected' || measuring}
          onClick={() => explainer.measure()}
        >
          Measure
        </Button>
        <Button id="stop-measuring" hidden={!measuring} onClick={() => explainer.stop()}>
          Stop measuring
        </Button>
      </div>
      <p class="quiet" role="status" aria-live="polite">
        {statusText(explain, status)}
      </p>
      {estimate && <WayTable {...estimate} />}
      {estimate?.assumptions[0] !== undefined && (
        <ul class="quiet assumptions">
          {estimate.assumptions.map((text) => (
            <li>{text}</li>
          ))}
        </ul>
      )}
      {compared && <ComparisonTable {...compared} />}
    </section>
  );
}

function shownEstimate({ explain, run }: PanelState): ListEstimate | undefined {
  const estimate = explain.answer?.estimate;
  return estimate && run && explain.givenBy === 'run' ? withMeasuredRun(estimate, run) : estimate;
}

function statusText(
  { givenBy, measuring, answer }: ExplainState,
  status: PanelState['status'],
): string {
  if (measuring) return 'Measuring…';

  if (givenBy === 'run') {
    return 'Filled in from this run. Change a figure to estimate another cluster.';
  }

  if (answer?.estimate !== undefined || answer?.way === 'refused') return '';

  if (status.state !== 'connected') {
    return 'Enter the number of keys, or connect to etcd to measure it.';
  }

  return 'Enter the number of keys, or select Measure to sample up to 500 objects (at most 16 MiB).';
}
