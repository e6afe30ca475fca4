/** The last runs of the workspace. */
import { EventEmitter, ThemeIcon, TreeItem, TreeItemCollapsibleState } from 'vscode';
import type { TreeDataProvider } from 'vscode';
import type { HistoryEntry } from '#protocol/model';
import { listEnding } from '#protocol/messages/failure';
import { commands } from '#protocol/names';
import type { Memory } from '../common/memory';
import type { Connections } from '../connections/connections';
import { History, historyKey } from '../panel/history';
import { runTexts, runTooltip } from './runText';

/** Runs shown. */
const MAX_RUNS = 20;

const ICONS = { done: 'history', stopped: 'stop-circle', failed: 'warning' } as const;

export function runItem(entry: HistoryEntry, others: readonly HistoryEntry[] = []): TreeItem {
  const { label, description } = runTexts(entry, others);
  const item = new TreeItem(label, TreeItemCollapsibleState.None);
  item.description = description;
  item.tooltip = runTooltip(entry);
  item.iconPath = new ThemeIcon(ICONS[listEnding(entry.failure)]);
  item.contextValue = 'run';
  item.command = { command: commands.openRun, title: 'Show in panel', arguments: [entry] };
  return item;
}

export class RecentTree implements TreeDataProvider<HistoryEntry> {
  private readonly changed = new EventEmitter<undefined>();
  readonly onDidChangeTreeData = this.changed.event;
  /** Changes to it show in this view. */
  readonly history: History;

  constructor(
    private readonly workspaceState: Memory,
    connections: Pick<Connections, 'all' | 'formerNames'>,
  ) {
    this.history = new History(this.memory, connections);
  }

  /** Wraps the workspace state, and refreshes this view when the history changes. */
  get memory(): Memory {
    const { workspaceState, changed } = this;
    return {
      get: (key) => workspaceState.get(key),
      update: async (key, value) => {
        await workspaceState.update(key, value);
        if (key === historyKey) changed.fire(undefined);
      },
    };
  }

  getTreeItem(entry: HistoryEntry): TreeItem {
    return runItem(entry, this.getChildren());
  }

  getChildren(entry?: HistoryEntry): HistoryEntry[] {
    return entry === undefined ? this.history.withoutRepeats().slice(0, MAX_RUNS) : [];
  }

  dispose(): void {
    this.changed.dispose();
  }
}
