/** The answer of a report: the health line, and a card for each finding. */
import type { ComponentChildren, VNode } from 'preact';
import { useId, useState } from 'preact/hooks';
import { cellText } from '#common/text/escape';
import { counted } from '#common/text/numbers';
import { MARKS, whenAndBasis } from '#protocol/wording/cardText';
import type { Advice, Finding, HealthCheck, Severity, Status } from '#protocol/reports/report';
import { AdviceView, Bullets } from './textViews';

/** The icon of a severity or status. CSS draws it, since fonts differ in these characters. */
export function Mark({ of }: { readonly of: Severity | Status }): VNode {
  const { label } = MARKS[of];
  return <span class={`mark ${of}`} role="img" aria-label={label} title={label} />;
}

export function HealthLine({
  checks,
}: {
  readonly checks: readonly HealthCheck[] | undefined;
}): VNode | null {
  if (checks === undefined || checks.length === 0) return null;

  return (
    <ul class="health" aria-label="Health">
      {checks.map(({ status, text }) => (
        <li>
          <Mark of={status} />
          {cellText(text)}
        </li>
      ))}
    </ul>
  );
}

interface CardOptions<F> {
  /** Shown beside the next step. */
  readonly buttons?: (finding: F, index: number) => ComponentChildren;
  readonly onCopy?: ((advice: Advice) => void) | undefined;
  /** If set, a click selects a card, and the card's title is a button for the keyboard. */
  readonly selection?: { readonly index: number; readonly select: (index: number) => void };
}

interface CardsProps<F> extends CardOptions<F> {
  readonly findings: readonly F[];
  /** Folds a finding, however few there are. */
  readonly isFolded?: (index: number) => boolean;
}

/** More would push the evidence off the screen. */
const FIRST_CARDS = 3;

export function Cards<F extends Finding>({ findings, ...options }: CardsProps<F>): VNode {
  const cards = findings.map((finding, index) => (
    <CardView key={`${index} ${finding.title}`} finding={finding} index={index} {...options} />
  ));
  const unfolded = cards.filter((_, index) => !options.isFolded?.(index));

  // One extra card is shown, so that the limit never folds away a single card.
  const shown = unfolded.length > FIRST_CARDS + 1 ? unfolded.slice(0, FIRST_CARDS) : unfolded;
  const folded = cards.filter((card) => !shown.includes(card));
  return (
    <div class="findings">
      {shown}
      {folded.length > 0 && (
        <details>
          <summary>{counted(folded.length, 'more finding')}</summary>
          {folded}
        </details>
      )}
    </div>
  );
}

interface CardProps<F> extends CardOptions<F> {
  readonly finding: F;
  readonly index: number;
}

export function CardView<F extends Finding>(props: CardProps<F>): VNode {
  const { finding, index, buttons, onCopy, selection } = props;
  const { severity, title, figures, facts = [], nextStep, summary, evidence, advice } = finding;
  const id = useId();
  const [isOpen, setOpen] = useState(false);
  const isSelected = selection?.index === index;
  return (
    <article
      class={`finding ${severity}${isSelected ? ' selected' : ''}`}
      aria-labelledby={id}
      onClick={() => isSelected || selection?.select(index)}
    >
      <Mark of={severity} />
      <div class="head">
        <h2 id={id}>
          {selection ? (
            <button aria-pressed={isSelected}>{cellText(title)}</button>
          ) : (
            cellText(title)
          )}
        </h2>
        <span class="when">{cellText(whenAndBasis(finding))}</span>
      </div>
      {figures.length > 0 && <p class="figures">{cellText(figures.join(' · '))}</p>}
      {facts.length > 0 && <p class="figures">{cellText(facts.join(' '))}</p>}
      <div class="next">
        <p>{cellText(nextStep)}</p>
        {buttons?.(finding, index)}
        <button
          class="fold"
          aria-expanded={isOpen}
          aria-describedby={id}
          onClick={() => setOpen(!isOpen)}
        >
          Evidence
        </button>
      </div>
      <div class="evidence" hidden={!isOpen}>
        <Bullets texts={[summary, ...evidence]} />
        {advice.map((each) => (
          <AdviceView advice={each} onCopy={onCopy} />
        ))}
      </div>
    </article>
  );
}
