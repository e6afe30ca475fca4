/** Which sources the panel offers, and which one the query in the query bar is meant for. */
import { cellText } from '#common/text/escape';
import type { HistoryEntry } from '#protocol/model';
import type { SourceChoice } from '#protocol/messages/panel';
import { GONE, sameSource, type SourceId } from '#protocol/connections/sources';
import type { ConnectionStatus } from '#protocol/connections/status';

export const DEMO_CHOICE: SourceId = { kind: 'demo', id: 'demo' };

export const isOpen = (source: SourceId, status: ConnectionStatus): boolean =>
  status.state === 'connected' && sameSource(source, status.source);

/** What the panel knows of the sources. */
interface Sources {
  readonly ready: boolean;
  readonly trusted: boolean;
  readonly status: ConnectionStatus;
  readonly connections: readonly SourceChoice[];
}

/** Whether no saved etcd has this name and address any more. */
export function isGone(source: SourceId, { ready, trusted, connections }: Sources): boolean {
  // An untrusted workspace's connections are hidden.
  if (source.kind !== 'etcd' || !ready || !trusted) return false;

  return !connections.some((choice) => sameSource(choice.source, source));
}

/** The sources to offer: the first few of each kind, so that 50 contexts hide no snapshot, and always the open one. */
export function firstChoices(
  choices: readonly SourceChoice[],
  maxOfKind: number,
  status: ConnectionStatus,
): readonly SourceChoice[] {
  const seen = new Map<SourceId['kind'], number>();
  return choices.filter(({ source }) => {
    const count = (seen.get(source.kind) ?? 0) + 1;
    seen.set(source.kind, count);
    return count <= maxOfKind || isOpen(source, status);
  });
}

/** The source that a pasted command names, or that a run of the history used. */
export interface IntendedSource {
  readonly source: SourceId;
  readonly name: string;
  readonly by: 'paste' | 'history';
  /**
   * Whether the panel shows that the query is meant for another source. For a run from History, that
   * waits until the user runs it again.
   */
  readonly isShown: boolean;
  /** The pasted command names no namespace, so it reads that of its context. */
  readonly usesContextNamespace?: boolean;
}

export function intendedByPaste(id: string, choices: readonly SourceChoice[]): IntendedSource {
  const source: SourceId = { kind: 'context', id };
  const name = choices.find((choice) => sameSource(choice.source, source))?.name ?? id;
  return { source, name, by: 'paste', isShown: true };
}

/** The source on which to repeat a history entry. An entry without one is older than contexts and snapshots. */
export function intendedByEntry(
  { source, connection: name }: HistoryEntry,
  choices: readonly SourceChoice[],
): IntendedSource {
  const etcd: SourceId = { kind: 'etcd', id: name };
  const isDemo =
    name === DEMO_CHOICE.id && !choices.some((choice) => sameSource(choice.source, etcd));
  return { source: source ?? (isDemo ? DEMO_CHOICE : etcd), name, by: 'history', isShown: false };
}

/** Names a source with its kind, since a context and an etcd may have the same name. */
export function sourceText({ kind }: SourceId, name: string): string {
  return kind === 'demo' ? 'the demo cluster' : `the ${kind} "${cellText(name)}"`;
}

export function intendedText({ source, name, by }: IntendedSource, sources: Sources): string {
  const { status } = sources;
  const subject = by === 'paste' ? 'The pasted command is for' : 'This query last ran on';
  if (isGone(source, sources)) return `${subject} ${sourceText(source, name)}, which ${GONE}.`;

  const open =
    status.state === 'connected'
      ? `, but you are connected to ${sourceText(status.source, status.name)}`
      : '';
  return `${subject} ${sourceText(source, name)}${open}.`;
}
