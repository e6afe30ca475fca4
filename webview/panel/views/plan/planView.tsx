/** Draws a cost plan: what etcd sends to each server, what the server does, and what arrives. */
import type { ComponentChildren, VNode } from 'preact';
import { joined } from '#common/text/sentences';
import { likelyOf, toFigure, type CostPlan } from '#protocol/costs/costPlan';
import { gotDetails, laneLabels, type LaneLabels } from '#protocol/wording/planLabels';
import { planLead } from '#protocol/wording/planSentences';
import type { Controller } from '../../controller';

const MIN_ARROW_PX = 2;
const MAX_ARROW_PX = 16;
/** A smaller count never gets the thickest arrow, so that a small list does not look expensive. */
const MIN_FULL_COUNT = 500;

export const chooseVersion = (controller: Controller): void =>
  controller.send('openSetting', { id: 'etcdList.kubernetesVersion' });

const FEWER_IS_BETTER = 'The fewer keys a list reads, the less it loads etcd.';

interface PlanViewProps {
  readonly plan: CostPlan;
  readonly controller: Controller;
  /** Takes the place of the plan's own words below the number of rows. */
  readonly progress?: ComponentChildren;
  /** Follows the drawing on its line. */
  readonly children?: ComponentChildren;
}

export function PlanView({ plan, controller, progress, children }: PlanViewProps): VNode {
  const lanes = laneLabels(plan);
  const rows = toFigure(plan.got.rows ?? 0).likely;
  const scanned = likelyOf(plan.yours?.lane, 'scanned') ?? 0;
  const full = Math.max(MIN_FULL_COUNT, rows, scanned, ...lanes.map(({ keyCount }) => keyCount));
  const thickness = (count: number) => ({
    '--thickness': `${Math.max(MIN_ARROW_PX, Math.round(MAX_ARROW_PX * Math.sqrt(count / full)))}px`,
  });

  // The lanes share their result, unless the user's server ignores the limit.
  const hasOwnRows = lanes[0]?.rows !== lanes.at(-1)?.rows;
  const isBare = plan.isDirect === true && lanes.every(({ work }) => work.before === '');
  const lead = planLead(plan);
  const laneOf = (lane: LaneLabels, index: number): VNode => {
    const isLast = index === lanes.length - 1;
    const ownRows = isLast ? undefined : plan.yours?.rows;
    const description = `${lane.sentence} ${lane.evidence}`.trim();
    return (
      <div key={lane.who} class={`lane ${lane.who} ${lane.hasRun ? 'ran' : 'would'}`}>
        <p class="lane-sentence heard">{description}</p>
        <div
          class={`flow in arrow-${lane.arrow}`}
          style={thickness(lane.keyCount)}
          aria-hidden="true"
        >
          <span class="shaft" />
          <span class="flow-label" title={`${description} ${FEWER_IS_BETTER}`}>
            <b class="lane-keys">{lane.keys}</b>{' '}
            <small>{joined([...lane.details, lane.basis])}</small>
          </span>
          <span class="shaft" />
          <span class="tip" />
        </div>
        {serverOf(lane, controller)}
        <div class="flow out" style={thickness(toFigure(ownRows ?? rows).likely)}>
          <span class="shaft" />
          <span class="tip" />
        </div>
        {(isLast || hasOwnRows) && (
          <p class={`node got ${hasOwnRows ? '' : 'shared'} ${isLast ? plan.state : ''}`}>
            <b>{lane.rows}</b> {isLast && <small>{progress ?? unbroken(gotDetails(plan))}</small>}
          </p>
        )}
      </div>
    );
  };

  return (
    <>
      {lead !== '' && <p class="plan-note">{lead}</p>}
      <div class="plan-line">
        <div
          class={`plan lanes-${lanes.length} ${isBare ? 'bare' : ''}`}
          role="group"
          aria-label="Plan"
        >
          <p class="node etcd" aria-hidden="true">
            <b>etcd</b> {!isBare && <small>one key per object</small>}
          </p>
          {lanes.map(laneOf)}
        </div>
        {children}
      </div>
    </>
  );
}

/** Joins the parts so that a line breaks only between them. */
const unbroken = (parts: readonly string[]): ComponentChildren =>
  parts.flatMap((text, index) => [index > 0 && ' · ', <span class="unbroken">{text}</span>]);

function serverOf(
  { name, version, work, needsVersion }: LaneLabels,
  controller: Controller,
): VNode {
  return (
    <div class="node server">
      <span class="server-name" aria-hidden="true">
        <b>{name}</b> {version}
      </span>
      {needsVersion ? (
        <button type="button" class="link" onClick={() => chooseVersion(controller)}>
          Choose its version
        </button>
      ) : (
        <span class="server-work" aria-hidden="true">
          {work.before}
          <b>{work.figure}</b>
          {work.after}
        </span>
      )}
    </div>
  );
}
