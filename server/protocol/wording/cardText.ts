/** The parts of a card and of the health line that the terminal and the pages write alike. */
import { joined } from '#common/text/sentences';
import type { Card, Severity, Status } from '../reports/report';

export const MAX_TITLE_WORDS = 14;
export const MAX_FIGURES = 3;

interface Mark {
  readonly sign: string;
  /** For a screen reader. */
  readonly label: string;
}

export const MARKS: Readonly<Record<Severity | Status, Mark>> = {
  error: { sign: '✕', label: 'Error' },
  warning: { sign: '⚠', label: 'Warning' },
  note: { sign: 'ℹ', label: 'Note' },
  trouble: { sign: '✕', label: 'Needs attention' },
  healthy: { sign: '✓', label: 'No trouble found' },
  unknown: { sign: '?', label: 'Not certain' },
};

/** Says when a finding happened, and whether it is a guess: `since 19:39 UTC · diagnosis unconfirmed`. */
export const whenAndBasis = ({ when, basis }: Card): string =>
  joined([when, basis === 'guessed' ? 'diagnosis unconfirmed' : '']);
