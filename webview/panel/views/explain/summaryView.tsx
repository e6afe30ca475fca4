/** The costs of a list that its plan lacks, and the cheaper ways. */
import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { CheaperRow, ListSummary, WayFigures } from '#protocol/messages/explain';
import { cheaperRun, type CheaperRun } from '../../explain/cheaperRun';
import { basisText } from '../../explain/explainer';
import { CostTable } from './costTable';
import type { ViewProps } from '../view';

interface SummaryProps extends ViewProps {
  readonly summary: ListSummary;
}

const FLOW_CONTROL = 'Flow control';
const SEATS =
  'An API server has a fixed number of seats, and a request waits while others hold them all.';

export function CostList({ state, summary }: SummaryProps): VNode {
  const { plan, needsCounts } = summary;
  const costs = summary.costs.filter(({ payer }) => !plan || payer === FLOW_CONTROL);

  return (
    <div class="explain-payers">
      <dl class="explain-costs" hidden={costs.length === 0}>
        {costs.flatMap(({ payer, text }) => [
          <dt>{payer}</dt>,
          <dd title={payer === FLOW_CONTROL ? SEATS : undefined}>{text}</dd>,
        ])}
      </dl>
      {needsCounts && <p class="quiet">{basisText(summary, state)}</p>}
    </div>
  );
}

const isEstimated = ({ scanned, sent }: WayFigures): boolean =>
  scanned !== 'unknown' || sent !== 'unknown';

export function CheaperWays({ state, controller, summary }: SummaryProps): VNode | null {
  const { cheaper, noSaving } = summary;
  const box = useRef<HTMLElement>(null);
  const hadFocus = box.current?.matches(':focus-within') === true;

  // A way that was run leaves the list, with its button.
  useLayoutEffect(() => {
    if (hadFocus && !box.current?.matches(':focus-within')) box.current?.focus();
  });
  if (state.pastedErrors.some(({ hidesCheaper }) => hidesCheaper)) return null;

  const { client } = controller.explainer;
  const runForSameClient = (run: CheaperRun): void => {
    controller.lists.runCheaper(run);
    controller.explainer.setClient(client);
  };

  const row = (way: CheaperRow): VNode => {
    const run = cheaperRun(way.name, state, client);
    return (
      <li key={way.name}>
        {`${way.title} `}
        {run && (
          <button type="button" class="link" onClick={() => runForSameClient(run)}>
            {run.label}
          </button>
        )}
        <span class="quiet change">{`Saves ${way.saves}. ${way.changes}`}</span>
      </li>
    );
  };

  return (
    <section class="cheaper" aria-label="Cheaper ways" tabIndex={-1} ref={box}>
      <h2 hidden={cheaper.length === 0 && !noSaving}>Cheaper</h2>
      {noSaving && <p>{noSaving}</p>}
      <ul hidden={cheaper.length === 0}>{cheaper.map(row)}</ul>
      <button type="button" class="link" onClick={() => controller.send('openCheaperGuide', null)}>
        Guide: Make a list cheaper
      </button>
    </section>
  );
}

interface FiguresProps extends ListSummary {
  /** False while a run's plan shows the request's own figures. */
  readonly hasOwnRow: boolean;
}

export function FiguresTable({ figures, cheaper, hasOwnRow }: FiguresProps): VNode | null {
  const others = cheaper.filter(isEstimated);

  // A single row would only repeat the costs above.
  if (!figures || others.length === 0) return null;

  const ways = hasOwnRow ? [{ title: 'As it is', ...figures }, ...others] : others;
  const head = ['Way', 'etcd keys', 'Scanned in cache', 'Sent'];
  return (
    <CostTable label="Figures of each way" class="figures" head={head}>
      {ways.map(({ title, etcdKeys, scanned, sent }) => (
        <tr>
          <th scope="row">{title}</th>
          {[etcdKeys, scanned, sent].map((text) => (
            <td>{text}</td>
          ))}
        </tr>
      ))}
    </CostTable>
  );
}
