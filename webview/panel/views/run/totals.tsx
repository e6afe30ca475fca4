/** What the list cost: its plan and details, below any failure. */
import type { VNode } from 'preact';
import { counted, thousands } from '#common/text/numbers';
import { asSentence } from '#common/text/sentences';
import { exactRevision } from '#protocol/wording/queryText';
import type { Controller } from '../../controller';
import { oldFiguresText } from '../../run/pinnedRun';
import {
  isElsewhere,
  isRunning,
  listsEveryKind,
  ownReadsOf,
  progressOf,
  type Run,
} from '../../run/run';
import { runDetails } from '../../run/runDetails';
import { hidesRun } from '../../state/state';
import { ProgressRing } from '../controls/toolkit';
import { countingText, ownReadsText } from '../../run/totalsText';
import {
  Actions,
  Buttons,
  encryptionActions,
  FailureView,
  settingActions,
  type Action,
} from './failure';
import { KindsTotals } from './kindsTotals';
import { Offer } from './offer';
import { Pinned } from './pinned';
import { RunPlanView } from '../plan/runPlanView';
import type { ViewProps } from '../view';
import type { PanelState } from '../../state/panelState';

export function TotalsView(view: ViewProps): VNode {
  const { state, controller } = view;
  const { run, counting, pinned } = state;
  const old = oldFiguresText(run, pinned, Date.now());
  return (
    <section
      class="totals"
      aria-label="Totals"
      hidden={(!run && !counting && !pinned) || hidesRun(state)}
    >
      {run?.failure && <FailureView controller={controller} run={run} failure={run.failure} />}
      {run &&
        !failedAtOnce(run) &&
        (listsEveryKind(run) ? <KindsTotals run={run} /> : <RunPlanView {...view} run={run} />)}
      {run && !run.failure && <Details {...view} run={run} />}
      {counting && (
        <p class="cost-line quiet">
          {countingText}
          <ProgressRing />
        </p>
      )}
      <Pinned {...view} />
      <div class="notes">
        {old !== '' && <p class="warning">{old}</p>}
        {run?.revisionsNote && !state.watch.listRevision && <p>{run.revisionsNote}</p>}
        {run && notesOf(run, controller)}
        {run?.phase === 'done' && <Actions actions={noteActions(run, controller)} />}
      </div>
    </section>
  );
}

function Details({ state, controller, run }: ViewProps & { readonly run: Run }): VNode {
  const source = sourceText(run, state);
  return (
    <>
      <Offer state={state} controller={controller} />
      {source !== '' && <p class="plan-note quiet">{source}</p>}
      {state.detailsOpen && (
        <dl class="details">
          {runDetails(run).map(([name, value]) => (
            <div>
              <dt>{name}</dt>
              <dd>{value}</dd>
            </div>
          ))}
        </dl>
      )}
    </>
  );
}

/** What the figures of this source leave out. */
function sourceText(run: Run, { status }: PanelState): string {
  if (isRunning(run) || run.served) return '';

  // The plan has no keys from etcd, although this run made it send them all.
  if (ownReadsOf(run).cacheFill !== undefined) return ownReadsText(run);

  const limit = status.state === 'connected' ? status.cannot.timeEtcd : undefined;
  return limit === undefined || isElsewhere(run, status) ? '' : asSentence(limit);
}

/** Whether the list failed before it read anything, so that it has no cost to show. */
function failedAtOnce(run: Run): boolean {
  if (!run.failure) return false;

  const { bytes, fetched } = progressOf(run);
  return bytes === 0 && fetched === 0;
}

/** Buttons for the notes that say why the rows may not be the wanted ones. */
function noteActions(run: Run, controller: Controller): readonly Action[] {
  const { resourceVersion, resourceVersionMatch } = run.query;
  const actions: Action[] = [];
  const hasBareVersion = /^[1-9]/.test(resourceVersion) && resourceVersionMatch === '';
  if (hasBareVersion && exactRevision({ query: run.query }) === '') {
    const act = (): void => controller.lists.startAgain({ resourceVersionMatch: 'Exact' });
    actions.push({ text: `Read exactly revision ${resourceVersion}`, act });
  }

  const isEncrypted = run.unreadable.some((each) => each.needsEncryptionConfig);
  return isEncrypted ? [...actions, ...encryptionActions(controller, run)] : actions;
}

function notesOf(
  { notes, progressNote, lost, unreadable, skipped }: Run,
  controller: Controller,
): VNode {
  const skippedText = `Skipped ${counted(skipped, 'unreadable object')}`;
  const unnamed = skipped - unreadable.length;
  return (
    <>
      {progressNote && <p>{progressNote}</p>}
      {notes.flatMap((text) => [
        <p>{text}</p>,
        <Buttons actions={settingActions(controller, text)} />,
      ])}
      {lost > 0 && <p class="warning">Some rows may be missing. Run the list again.</p>}
      {skipped > 0 && unreadable.length === 0 && <p class="warning">{skippedText}</p>}
      {unreadable.length > 0 && (
        <details class="warning">
          <summary>{skippedText}</summary>
          <ul>
            {unreadable.map(({ key, reason }) => (
              <li>
                <code>{key}</code>
                {` ${reason}`}
              </li>
            ))}
            {unnamed > 0 && <li>{`and ${thousands(unnamed)} more`}</li>}
          </ul>
        </details>
      )}
    </>
  );
}
