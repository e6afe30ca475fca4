/** The shape of a report, and the messages of the pages that show one. */
import { oneOf, record, type TypeOf } from '../messages/schema';

/** What the terminal and a page show. Any text may hold untrusted names: show it as text. */
export interface Report {
  /** The health of the server or the database, as far as the input shows it. */
  readonly health?: readonly HealthCheck[];
  /** Sentences. The first one is the answer. Where there are findings, their cards are shown in its place. */
  readonly verdict: readonly string[];
  /** The most harmful first. */
  readonly findings: readonly Finding[];
  /** Sentences about what the input cannot show. The verdict of a report without findings has them instead. */
  readonly blindSpots?: readonly string[];
  readonly tables: readonly Table[];
  /** Sentences about what is assumed, estimated or left out. */
  readonly notes: readonly string[];
}

export interface HealthCheck {
  readonly status: Status;
  /** Such as `etcd ready` or `no requests failed`. */
  readonly text: string;
}

/** By harm. `error`: requests fail or wait, or data is at risk. `warning`: that may follow. `note`: no harm. */
export type Severity = 'error' | 'warning' | 'note';

/** How a finding is known: the input says it, the input's figures show it, or neither. */
export type Basis = 'stated' | 'measured' | 'guessed';

/** What a reader sees of a finding at a glance. */
export interface Card {
  readonly severity: Severity;
  /** The cause, in at most `MAX_TITLE_WORDS` words and without a full stop. */
  readonly title: string;
  /** Such as `23:42–23:55 UTC`, `since 19:39 UTC` or `in 30 s`. Empty if that is unknown. */
  readonly when: string;
  readonly basis: Basis;
  /** At most `MAX_FIGURES`, such as `88 % of the load`. */
  readonly figures: readonly string[];
  /** Sentences that follow the figures. */
  readonly facts?: readonly string[];
  /** What to do next, as one short sentence. Empty if there is nothing to do. */
  readonly nextStep: string;
}

/** All but the card is behind a fold or `--verbose`. */
export interface Finding extends Card {
  /** The whole finding, as a sentence. */
  readonly summary: string;
  /** Short lines with the figures that prove it. */
  readonly evidence: readonly string[];
  readonly advice: readonly Advice[];
}

export interface Advice {
  /** What to change, what it saves, and its side effect. */
  readonly text: string;
  /** We print them, and never run them. */
  readonly commands?: readonly string[];
}

/** `Item` is what a page needs of a row besides its cells, such as the list that it opens. */
export interface Table<Item = unknown> {
  readonly title: string;
  readonly columns: readonly Column[];
  readonly rows: readonly Row<Item>[];
  /** The number of rows that are left out. */
  readonly more: number;
}

export interface Column {
  /** In sentence case. The terminal prints capitals. */
  readonly header: string;
  readonly isNumber: boolean;
  /** The header's tooltip on a page. */
  readonly hint?: string;
}

export interface Row<Item = unknown> {
  readonly cells: readonly Cell[];
  /** A sentence about this row. */
  readonly note?: string;
  /** The rows that this row breaks down into, with the same columns. */
  readonly children?: readonly Row<Item>[];
  readonly item?: Item;
}

export interface Cell {
  /** For sorting and spreadsheets. Null if it is unknown. */
  readonly value: string | number | null;
  /** Includes any mark, such as the `~` of an estimate. */
  readonly text: string;
  readonly certainty: 'measured' | 'estimated' | 'unknown';
}

/** `unknown`: no cause was found, but the input cannot support an all-clear. */
export type Status = 'trouble' | 'healthy' | 'unknown';

/** Extension to page. A report stays on the page until the next one, or null, replaces it. */
export type ReportMessage<Shown> =
  | {
      readonly kind: 'report';
      readonly title: string;
      readonly report: Shown | null;
      readonly readAt?: number;
    }
  | ReportStatus;

export interface ReportStatus {
  readonly kind: 'status';
  readonly state: 'running' | 'idle' | 'failed';
  readonly text: string;
  /** Why the report is old: the window was reloaded, or a later read failed. */
  readonly outdatedBy?: 'reload' | 'failure';
  /** From the failure that `text` states. */
  readonly replacedSnapshot?: string;
  readonly needsPassword?: true;
  /** If the page's connection is gone: the label of the button that reads another one. */
  readonly readOther?: string;
}

/** Extension to page: the state that VS Code returns to the extension after a reload. */
export interface StoreMessage {
  readonly kind: 'store';
  readonly page: unknown;
}

/** Page to extension. Each page may add actions of its own. */
export const ReportAction = record({
  kind: oneOf([
    'ready',
    'refresh',
    'cancel',
    'openSetting',
    'reopenSnapshot',
    'enterPassword',
    'readOther',
  ]),
});
export type ReportAction = TypeOf<typeof ReportAction>;
