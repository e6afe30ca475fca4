/** The last lists that the programs in kubectl terminals sent. They are kept only in memory. */
import { commands, EventEmitter, type TreeDataProvider, type TreeItem } from 'vscode';
import { MAX_CLIENT_LISTS, type ClientRun } from '#protocol/serve';
import { hasClientListsContext } from '../commands/contextKeys';
import { runItem } from './recentTree';

export class ClientListTree implements TreeDataProvider<ClientRun> {
  private readonly changed = new EventEmitter<undefined>();
  readonly onDidChangeTreeData = this.changed.event;
  /** Oldest first. */
  private runs: readonly ClientRun[] = [];

  /** A later page replaces its list's row. */
  add(runs: readonly ClientRun[]): void {
    const byId = new Map([...this.runs, ...runs].map((run) => [run.id, run]));
    this.runs = [...byId.values()].slice(-MAX_CLIENT_LISTS);
    void commands.executeCommand('setContext', hasClientListsContext, true);
    this.changed.fire(undefined);
  }

  getTreeItem({ id, entry }: ClientRun): TreeItem {
    return Object.assign(runItem(entry), { id });
  }

  getChildren(run?: ClientRun): ClientRun[] {
    return run === undefined ? this.runs.toReversed() : [];
  }

  dispose(): void {
    this.changed.dispose();
  }
}
