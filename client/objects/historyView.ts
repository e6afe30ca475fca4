/** The view below the editors that lists an object's revisions, or a resource's deleted objects. */
import { CancellationTokenSource, commands as vscodeCommands, EventEmitter } from 'vscode';
import { ThemeIcon, TreeItem, TreeItemCollapsibleState, window } from 'vscode';
import type { TreeDataProvider, TreeView } from 'vscode';
import { cellText, plainText } from '#common/text/escape';
import { counted } from '#common/text/numbers';
import { asSentence } from '#common/text/sentences';
import { sameSource } from '#protocol/connections/sources';
import {
  isStillOpen,
  takeHandle,
  type ConnectionHandle,
  type WithHandle,
} from '#protocol/messages/handle';
import {
  DEFAULT_CHANGES,
  fieldsText,
  historyNotes,
  mayReplay,
  partialSearchText,
  replayQuestion,
  unsearchedText,
  writerText,
} from '#protocol/reports/history';
import type { Change, History } from '#protocol/reports/history';
import { MAX_SHOWN_CHANGES } from '#protocol/messages/historyParams';
import type {
  HistoryParams,
  HistorySubject,
  RecoverySubject,
} from '#protocol/messages/historyParams';
import { commands, views } from '#protocol/names';
import { hasHistoryContext } from '../common/contextKeys';
import { confirmed } from '../common/notices';
import { refused } from '../common/failure';
import type { LspCaller } from '../lsp/lspClient';
import type { StatusStore } from '../status/statusStore';
import { KeptDeletions } from './keptDeletions';
import type { ObjectDocuments } from './objectDocuments';

interface HistoryRow extends Pick<TreeItem, 'label' | 'description' | 'tooltip' | 'iconPath'> {
  readonly open?: () => Promise<void>;
  /** What `showRecovery` reads. */
  readonly recovery?: WithHandle<RecoverySubject>;
  /** The revisions that this row folds. */
  readonly children?: HistoryRow[];
}

interface Cluster {
  readonly handle: ConnectionHandle;
  readonly damage: string | undefined;
}

const OUTDATED =
  'The connection that read these rows was closed. To recover an object, search again.';

const ICONS = { created: 'diff-added', changed: 'diff-modified', deleted: 'diff-removed' };

export class HistoryView implements TreeDataProvider<HistoryRow> {
  private readonly changed = new EventEmitter<void>();
  readonly onDidChangeTreeData = this.changed.event;
  private view: TreeView<HistoryRow> | undefined;
  private rows: HistoryRow[] = [];
  /** What the rows show, while the connection that read them is open. */
  private subject: WithHandle<HistorySubject> | undefined;
  private readonly kept = new KeptDeletions();
  private reading: CancellationTokenSource | undefined;

  constructor(
    private readonly lsp: LspCaller,
    private readonly store: Pick<StatusStore, 'status'>,
    private readonly objects: Pick<ObjectDocuments, 'showChange'>,
  ) {}

  getChildren(parent?: HistoryRow): HistoryRow[] {
    return parent ? (parent.children ?? []) : this.rows;
  }

  getParent(child: HistoryRow): HistoryRow | undefined {
    return this.rows.find((row) => row.children?.includes(child));
  }

  getTreeItem(row: HistoryRow): TreeItem {
    const command = { command: commands.openChange, title: 'Open', arguments: [row] };
    return Object.assign(
      new TreeItem(''),
      row,
      row.children ? { collapsibleState: TreeItemCollapsibleState.Collapsed } : { command },
      row.recovery && { contextValue: 'deleted' },
    );
  }

  async open(row: unknown): Promise<void> {
    const rows = this.rows.flatMap((each) => each.children ?? each);
    await rows.find((each) => each === row)?.open?.();
  }

  async show({ handle, ...subject }: WithHandle<HistorySubject>): Promise<void> {
    const { status } = this.store;
    if (status.state !== 'connected') throw refused('Connect to an etcd or a snapshot first.');

    await this.read(
      { subject, limit: DEFAULT_CHANGES, confirmed: false },
      { handle, damage: status.damage },
    );

    // The view's own focus command misses the tree if its rows have not arrived yet.
    const [first] = this.rows;
    const revealed = first && this.view?.reveal(first, { focus: true, select: false });

    // VS Code rejects a row that a later history has replaced.
    await revealed?.then(undefined, () => undefined);
  }

  /** Call with each status. The rows still open after a switch: they may have the last copy of an object. */
  followConnection(): void {
    const { subject, view } = this;
    if (!subject || !view || isStillOpen(subject.handle, this.store.status)) return;

    this.subject = undefined;
    const again: HistoryRow = {
      label: 'Search again',
      description: `on ${plainText(subject.handle.name)}`,
      iconPath: new ThemeIcon('refresh'),
      open: () => this.searchAgain(subject),
    };
    const changes = this.rows.slice(0, -1).map(({ recovery: _, ...row }) => row);
    this.rows = [again, ...changes];
    this.changed.fire();
    view.message = `${OUTDATED} ${view.message}`;
  }

  private async searchAgain({
    handle: { source },
    ...subject
  }: WithHandle<HistorySubject>): Promise<void> {
    await vscodeCommands.executeCommand(commands.connectTo, { source });

    // The command has said why it did not connect.
    const handle = takeHandle(this.store.status);
    if (source && handle.source && sameSource(source, handle.source)) {
      await this.show({ ...subject, handle });
    }
  }

  dispose(): void {
    this.view?.dispose();
    this.changed.dispose();
  }

  private async read(params: HistoryParams, cluster: Cluster): Promise<void> {
    this.reading?.cancel();
    this.reading = new CancellationTokenSource();
    const { token } = this.reading;
    const { handle, damage } = cluster;
    const history = await this.lsp.request('etcdList/history', { ...params, handle }, token);
    if (token.isCancellationRequested) return;

    // Nothing is shown without a replay, so ask at once.
    const { unsearched } = history;
    if (unsearched?.reason === 'notConfirmed' && isUnread(history)) {
      const isAgreed = await confirmed(replayQuestion(unsearched.revisions), 'Search');
      if (isAgreed) return this.read({ ...params, confirmed: true }, cluster);
    }

    const subject = { ...params.subject, handle };
    const { current, compacted } = this.kept.update(subject, history);
    const rows = foldedRows(current, (change) => ({
      ...changeItem(change, subject),
      ...(history.hasKubernetes && deletedObject(change, subject)),
      open: () => this.objects.showChange(change, subject),
    }));

    // Folded revisions may have used up the limit. A confirmed replay is too costly to repeat.
    const mayReadOn = history.hasMore && params.limit < MAX_SHOWN_CHANGES && !params.confirmed;
    if (mayReadOn && rows.length < current.length) {
      return this.read({ ...params, limit: MAX_SHOWN_CHANGES }, cluster);
    }

    const keptRows = compacted.map((change) => ({
      ...changeItem(change, subject, true),
      open: () => this.objects.showChange(change, subject),
    }));
    this.rows = [
      ...rows,
      ...keptRows,
      lastRow(history, params, (next) => this.read(next, cluster)),
    ];
    this.subject = subject;
    this.view ??= window.createTreeView(views.history, { treeDataProvider: this });
    const place = `${damage === undefined ? 'on' : 'in what is left of'} ${plainText(handle.name)}`;
    const shown = { ...history, changes: [...current, ...compacted] };
    const notes = [`${heading(shown, subject)} ${place}`, ...historyNotes(history)];
    if (compacted.length > 0) notes.push(keptText(compacted.length));
    const partial = isUnread(history) ? undefined : partialSearchText(history);
    if (partial !== undefined) notes.unshift(partial);
    if (damage !== undefined) notes.unshift(damage);
    if (unsearched) notes.push(unsearchedText(unsearched));

    // VS Code delays the second of two updates. The rows go first, since an old row ignores clicks.
    this.changed.fire();
    this.view.message = notes.map(asSentence).join(' ');
    await vscodeCommands.executeCommand('setContext', hasHistoryContext, true);
    await vscodeCommands.executeCommand(`${views.history}.focus`);
  }
}

const keptText = (rows: number): string =>
  `kept ${counted(rows, 'row')} of an earlier search, marked "compacted": etcd has dropped that state, so recovery needs a snapshot`;

/** Whether no revision was searched at all. */
const isUnread = ({ unsearched, latestRevision }: History): boolean =>
  unsearched?.upTo === latestRevision;

function heading(history: History, { key, resource, namespace }: HistorySubject): string {
  const { changes } = history;
  if (isUnread(history)) return 'Did not search the history';

  if (key !== undefined) {
    return changes[0] ? `Revisions of ${changes[0].key}` : 'Found no revisions of this object';
  }

  const objects = plainText(namespace ? `${resource} in ${namespace}` : resource || 'keys');
  return `${changes.length > 0 ? 'Deleted' : 'Found no deleted'} ${objects}`;
}

const changesOnlyStatus = ({ fields = [] }: Change): boolean =>
  fields.length > 0 && fields.every((field) => /^status(?:$|[.[])/.test(field));

/**
 * The rows of an object's history. Folds neighbours that change only `status`: controllers write many
 * of them after each edit.
 */
function foldedRows(
  changes: readonly Change[],
  toRow: (change: Change) => HistoryRow,
): HistoryRow[] {
  const groups: Change[][] = [];
  for (const change of changes) {
    const last = groups.at(-1);
    if (last?.every(changesOnlyStatus) && changesOnlyStatus(change)) last.push(change);
    else groups.push([change]);
  }

  return groups.flatMap((group) => {
    const children = group.map(toRow);
    if (group.length === 1) return children;

    return {
      label: `${group.length} revisions changed only status`,
      description: `${group.at(-1)?.revision} to ${group[0]?.revision}`,
      iconPath: new ThemeIcon('pulse'),
      children,
    };
  });
}

function changeItem(change: Change, { key }: HistorySubject, isCompacted = false): HistoryRow {
  const { revision, type, writer, time, name } = change;

  // Whether a compacted object exists again was not read this time.
  const existsAgain = change.existsAgain && !isCompacted;
  const event = `Revision ${revision} ${type}`;

  // The side bar cuts a row at its end, so a list of deleted objects begins with their names.
  const isOfOneKey = key !== undefined;
  const label = isOfOneKey ? `${event} ${fieldsText(change)}`.trim() : cellText(name || change.key);
  const place = isOfOneKey ? [] : [change.key, `${type} at revision ${revision}`];
  const inNamespace = change.namespace ? ` in ${change.namespace}` : '';
  const marks = [isCompacted && 'compacted', existsAgain && `exists again${inNamespace}`];
  const facts = [...marks, ...place, writer ?? writerText(change), time];
  const description = cellText(facts.filter(Boolean).join(' · '));
  return {
    label,
    description,
    tooltip: `${label} ${description}`,
    iconPath: new ThemeIcon(existsAgain ? 'check' : ICONS[type]),
  };
}

/**
 * Identifies the object to recover, if the change is a deletion. Names the revision, since another
 * object of that name may exist by now.
 */
function deletedObject(
  { type, keyHex: key, before }: Change,
  { handle }: WithHandle,
): Pick<HistoryRow, 'recovery'> {
  if (type !== 'deleted' || before === undefined) return {};
  return { recovery: { key, revision: Number(before), handle } };
}

/** The row that ends an object's history. It offers older changes, or else to read again. */
function lastRow(
  { hasMore, unsearched }: History,
  params: HistoryParams,
  read: (params: HistoryParams) => Promise<void>,
): HistoryRow {
  const iconPath = new ThemeIcon('ellipsis');
  if (hasMore && params.limit === MAX_SHOWN_CHANGES) {
    return { label: 'For older changes, run etcd-list history in a terminal', iconPath };
  }

  if (hasMore) {
    return {
      label: 'Show more',
      iconPath,
      open: () => read({ ...params, limit: MAX_SHOWN_CHANGES }),
    };
  }

  if (unsearched && mayReplay(unsearched)) {
    const open = async (): Promise<void> => {
      if (await confirmed(replayQuestion(unsearched.revisions), 'Search')) {
        await read({ ...params, confirmed: true });
      }
    };

    return { label: 'Search older revisions…', iconPath, open };
  }

  const open = (): Promise<void> => read({ ...params, confirmed: false });
  return { label: 'Refresh', iconPath: new ThemeIcon('refresh'), open };
}
