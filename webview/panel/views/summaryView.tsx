/** The four costs of a list, and the table of cheaper ways. */
import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { CheaperRow, ListSummary, WayFigures } from '#protocol/explain';
import { cheaperRun } from '../cheaperRun';
import { basisText } from '../explainer';
import { CostTable } from './costTable';
import type { ViewProps } from './view';

interface SummaryProps extends ViewProps {
  readonly summary: ListSummary;
}

const SEATS =
  'An API server has a fixed number of seats, and a request waits while others hold them all.';

export function CostList({ state, summary }: Omit<SummaryProps, 'controller'>): VNode | null {
  const { costs } = summary;
  if (costs.length === 0) return null;
  const basis = basisText(summary, state);
  return (
    <>
      <dl class="explain-costs">
        {costs.flatMap(({ payer, text }) => [
          <dt>{payer}</dt>,
          <dd title={payer === 'Flow control' ? SEATS : undefined}>{text}</dd>,
        ])}
      </dl>
      {basis !== '' && <p class="quiet">{basis}</p>}
    </>
  );
}

const figureCells = ({ etcdKeys, scanned, sent }: WayFigures): VNode[] =>
  [etcdKeys, scanned, sent].map((text) => (
    <td class={text === 'unknown' ? 'quiet' : undefined}>{text}</td>
  ));

const isEstimated = ({ scanned, sent }: WayFigures): boolean =>
  scanned !== 'unknown' || sent !== 'unknown';

/** Without counts, the table has no columns of figures. */
export function CheaperTable({ state, controller, summary }: SummaryProps): VNode {
  const { figures } = summary;
  // A way that the panel can run stays, since its run measures what we cannot estimate.
  const cheaper = summary.cheaper.filter(
    (way) => !figures || isEstimated(way) || cheaperRun(way.name, state),
  );
  const box = useRef<HTMLDivElement>(null);
  const hadFocus = box.current?.matches(':focus-within') === true;
  // A way that was run leaves the table, with its button.
  useLayoutEffect(() => {
    if (hadFocus && !box.current?.matches(':focus-within'))
      box.current?.querySelector<HTMLElement>('[role=region]')?.focus();
  });
  const row = (way: CheaperRow): VNode => {
    const run = cheaperRun(way.name, state);
    return (
      <tr key={way.name}>
        <th scope="row">
          {`${way.title} `}
          {run && (
            <button type="button" class="link" onClick={() => controller.runCheaper(run.query)}>
              {run.label}
            </button>
          )}
          <span class="quiet change">{`Saves ${way.saves}. ${way.changes}`}</span>
        </th>
        {figures &&
          (isEstimated(way) ? (
            figureCells(way)
          ) : (
            <td class="quiet" colSpan={3}>
              Run it to see
            </td>
          ))}
      </tr>
    );
  };
  const head = figures ? ['Cheaper', 'etcd keys', 'Scanned in cache', 'Sent'] : ['Cheaper'];
  return (
    <div ref={box}>
      {cheaper.length > 0 && (
        <CostTable label="Cheaper ways" class="cheaper" head={head}>
          {figures && (
            <tr>
              <th scope="row">As it is</th>
              {figureCells(figures)}
            </tr>
          )}
          {cheaper.map(row)}
        </CostTable>
      )}
    </div>
  );
}
