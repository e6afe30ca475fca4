/** The Explain tab: cheaper ways, and the reasons for the plan. It repeats no figure of a run's plan. */
import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { cellText } from '#common/text/escape';
import { counted } from '#common/text/numbers';
import { asksEachKind } from '#protocol/connections/sources';
import type { CostPlan } from '#protocol/costs/costPlan';
import type { Chain, ExplainedList, VersionSource } from '#protocol/messages/explain';
import { NO_COST_PLAN } from '#protocol/wording/kindsText';
import { planNote, yourSentence } from '#protocol/wording/planSentences';
import type { ExplainState } from '../../explain/explainState';
import { hidesRun } from '../../state/state';
import type { PanelState } from '../../state/panelState';
import { listsEveryKind } from '../../run/run';
import { planOfRun } from '../../run/runPlan';
import { whyRun } from '../../run/whyRun';
import { EstimateView } from './estimateView';
import { Buttons, settingActions } from '../run/failure';
import { chooseVersion, PlanView } from '../plan/planView';
import { CheaperWays, CostList, FiguresTable } from './summaryView';
import type { ViewProps } from '../view';

export function ExplainTab(view: ViewProps): VNode {
  const { state, controller } = view;
  const { tab, run, query, status, explain, whyPresses } = state;
  const { answer, failure, given, givenBy } = explain;
  const isOpen = tab === 'explain';
  const explainsRun = isOpen && run !== null && !hidesRun(state) && !explain.inLog;
  const why = explainsRun ? whyRun(run) : '';
  const isDrawnAbove = explainsRun && hasServerInRun(state);
  const { summary, notes = [] } = answer ?? {};
  const estimate = useRef<HTMLDetailsElement>(null);

  // Figures that the user has entered must be seen.
  useLayoutEffect(() => {
    if (estimate.current && givenBy === 'user') estimate.current.open = true;
  }, [given]);

  // The first answer brings the cheaper ways, which push the reason down.
  useLayoutEffect(() => {
    if (whyPresses > 0) document.getElementById('why-run')?.scrollIntoView({ block: 'nearest' });
  }, [whyPresses, answer === null]);

  // A restored run is of a context, although nothing is connected.
  const source = status.state === 'connected' ? status : undefined;
  if (asksEachKind(query, source) || (explainsRun && listsEveryKind(run))) {
    return (
      <div class="explain-tab">
        <p>{NO_COST_PLAN}</p>
      </div>
    );
  }

  const verdict = isOpen && answer && verdictOf(answer, isDrawnAbove, view);
  return (
    <div class="explain-tab">
      {givenBy === 'example' && (
        <p class="example-note">
          <strong>The counts below are an example, not your cluster's.</strong> Run the list to see
          your own.
        </p>
      )}
      {!explainsRun && (
        <div class="explain-verdict">
          {fromLog(explain)}
          {verdict}
        </div>
      )}
      {summary && <CheaperWays {...view} summary={summary} />}
      {why !== '' && (
        <div class="explain-why" id="why-run">
          <h2>Why it costs this much</h2>
          <p>{why}</p>
        </div>
      )}
      {explainsRun && verdict && (
        <div class="explain-verdict">
          <h2>Your API server</h2>
          {verdict}
        </div>
      )}
      {summary && <CostList {...view} summary={summary} />}
      <div>
        {notes.map((note) => (
          <p>{`Note: ${note}`}</p>
        ))}
        <Buttons actions={settingActions(controller, notes.join(' '))} />
      </div>
      <p class="failure-sentence" role="alert" hidden={failure === null}>
        {failure?.sentence}
      </p>
      {detailsFold(answer, isDrawnAbove)}
      <details class="explain-fold" ref={estimate}>
        <EstimateAndSteps {...view} />
      </details>
    </div>
  );
}

/** The estimate for another cluster size, and the API server's steps. */
function EstimateAndSteps(view: ViewProps): VNode {
  const { answer } = view.state.explain;
  const { request, served, versionFrom, chains = [], alternatives = [] } = answer ?? {};
  return (
    <>
      <summary>Estimate for another cluster size, and the API server's steps</summary>
      <EstimateView {...view} />
      <h2>The request</h2>
      <p class="quiet">{request}</p>
      <p>
        {served}
        {versionFrom?.kind === 'context' && versionLink(versionFrom, view)}
      </p>
      <div class="chains">
        {chains.map(chainOf)}
        {alternatives.length > 0 && alternativesOf(alternatives)}
      </div>
    </>
  );
}

/** Says who sent the request in the audit log. It comes first, so that "no keys" does not read as if it did no harm. */
function fromLog({ inLog, answer }: ExplainState): VNode | null {
  if (!inLog) return null;

  const { caller, requests, failure, finding } = inLog;
  const sent =
    requests === undefined ? 'this request' : `${counted(requests, 'request')} like this`;
  const pronoun = requests === 1 ? 'it' : 'all';
  const failed = failure === undefined ? '' : `, and ${pronoun} failed`;
  return (
    <>
      <h2 class="from-log">{`From the audit log: ${cellText(caller)} sent ${sent}${failed}`}</h2>
      {failure !== undefined && (
        <p>{`The client got ${cellText(failure)}. What follows is for a request that succeeds.`}</p>
      )}
      {finding !== undefined && <p>{cellText(finding)}</p>}
      {answer?.way === 'watchCache' && failure === undefined && (
        <p>A request that the watch cache answers still costs the API server time.</p>
      )}
    </>
  );
}

/** The link to the setting of the Kubernetes version. */
function versionLink({ kind }: VersionSource, { controller }: ViewProps): VNode {
  return (
    <>
      {' '}
      <button type="button" class="link" onClick={() => chooseVersion(controller)}>
        {kind === 'assumed' ? 'Choose your Kubernetes version' : 'Choose another version'}
      </button>
    </>
  );
}

/** Whether the run's plan has the lane that this tab would draw. Figures that the user typed are for another cluster. */
function hasServerInRun({ run, explain }: PanelState): boolean {
  const lane = run && planOfRun(run).yours?.lane;
  if (!lane || explain.givenBy === 'user') return false;
  return lane.is !== 'unknown' || lane.why === 'pending';
}

/** What the user's API server does, and where its version comes from. */
function verdictOf(answer: ExplainedList, isDrawnAbove: boolean, view: ViewProps): VNode {
  const { summary, versionFrom } = answer;
  const { plan } = summary;

  // A context has told us its version, so the link to another one is in the fold.
  const mayBeWrong = versionFrom !== undefined && versionFrom.kind !== 'context';
  const isDrawn = plan !== undefined && !isDrawnAbove;
  const note = isDrawn ? planNote(plan) : undefined;
  const server = plan?.yours?.server || 'Its Kubernetes version is unknown';
  return (
    <>
      {isDrawn && <PlanView plan={plan} controller={view.controller} />}
      {note && <p class="plan-note">{note.text}</p>}
      <p class="plan-note">
        {plan ? `${server}.` : summary.answer}
        {mayBeWrong && versionLink(versionFrom, view)}
      </p>
    </>
  );
}

/** What each range of versions does, which an arrow has no room for. Empty if the version is known. */
function versionCases(plan: CostPlan | undefined): string {
  const lane = plan?.yours?.lane;
  const hasCases = lane?.is === 'eitherOr' && lane.on === 'version';
  return plan?.yours && hasCases ? yourSentence(plan, plan.yours) : '';
}

/** What the API server's figures rest on, and when they do not hold. */
function detailsFold(answer: ExplainedList | null, isDrawnAbove: boolean): VNode {
  const { basis = '', costs = [], toTheEnd = [], needsCounts } = answer?.summary ?? {};
  const exceptions = answer?.exceptions ?? [];
  const hasFigures = !needsCounts && costs.length > 0 && basis !== '';
  const cases = versionCases(answer?.summary.plan);
  const isEmpty = !hasFigures && cases === '' && toTheEnd.length + exceptions.length === 0;
  return (
    <details class="explain-fold" hidden={isEmpty}>
      <summary>Cost per page, and when the server reads etcd</summary>
      {cases !== '' && <p>{cases}</p>}
      {hasFigures && <p class="quiet">{basis}</p>}
      {hasFigures && answer && <FiguresTable {...answer.summary} hasOwnRow={!isDrawnAbove} />}
      <h2 hidden={toTheEnd.length === 0}>Later pages</h2>
      {toTheEnd.map((text) => (
        <p>{text}</p>
      ))}
      <h2 hidden={exceptions.length === 0}>When it reads etcd</h2>
      <ul hidden={exceptions.length === 0}>
        {exceptions.map((text) => (
          <li>{`If ${text}.`}</li>
        ))}
      </ul>
    </details>
  );
}

/** Shows the steps by which the API server decides how to serve a list, each with its rule and upstream's file. */
function chainOf({ title, steps, end }: Chain): VNode {
  return (
    <section class="chain" aria-label={title}>
      <h2>{title}</h2>
      <ol class="chain-steps">
        {steps.map(({ rule, source, text, otherwise }) => (
          <li>
            <span class="rule">{rule}</span>
            <div>
              <p>{text}</p>
              {otherwise !== undefined && <p class="quiet">{otherwise}</p>}
              <p class="quiet">
                <code>{source}</code>
              </p>
            </div>
          </li>
        ))}
      </ol>
      <p class="chain-end">
        <span aria-hidden="true">⇒ </span>
        {end}
      </p>
    </section>
  );
}

function alternativesOf(alternatives: ExplainedList['alternatives']): VNode {
  return (
    <section class="chain" aria-label="Alternatives">
      <h2>Alternatives</h2>
      <dl class="alternatives">
        {alternatives.flatMap(({ title, served, meaning }) => [
          <dt>{`${title}: served ${served}`}</dt>,
          <dd class="quiet">{meaning}</dd>,
        ])}
      </dl>
    </section>
  );
}
