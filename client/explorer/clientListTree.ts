/** The last lists that the programs in kubectl terminals sent. They are kept only in memory. */
import { commands, EventEmitter, type TreeDataProvider, type TreeItem } from 'vscode';
import { plainText } from '#common/text/escape';
import { thousands } from '#common/text/numbers';
import { timeOfDay } from '#common/text/time';
import { selectionText } from '#protocol/wording/queryText';
import { limitText, listMarks, MAX_CLIENT_LISTS, type ClientRun } from '#protocol/messages/serve';
import { hasClientListsContext } from '../common/contextKeys';
import { runItem } from './recentTree';
import { runTooltip } from './runText';

export class ClientListTree implements TreeDataProvider<ClientRun> {
  private readonly changed = new EventEmitter<undefined>();
  readonly onDidChangeTreeData = this.changed.event;
  /** Oldest first. */
  private runs: readonly ClientRun[] = [];

  /** A later page updates its row in its place. A further list moves the row to the top. */
  add(runs: readonly ClientRun[]): void {
    const byId = new Map(this.runs.map((run) => [run.id, run]));
    for (const run of runs) {
      if (byId.get(run.id)?.joined.lists !== run.joined.lists) byId.delete(run.id);
      byId.set(run.id, run);
    }

    this.runs = [...byId.values()].slice(-MAX_CLIENT_LISTS);
    void commands.executeCommand('setContext', hasClientListsContext, true);
    this.changed.fire(undefined);
  }

  getTreeItem({ id, joined, failureCode, entry }: ClientRun): TreeItem {
    const { lists, cost } = joined;
    const count = lists > 1 ? `${thousands(lists)} × ` : '';
    const label = count + selectionText({ ...entry.query, ...joined.selection });
    const facts = [
      ...listMarks(joined, failureCode),
      `${thousands(cost.fetched)} → ${thousands(cost.returned)}`,
      limitText(joined),
    ];
    const description = [...facts, timeOfDay(entry.at), plainText(entry.connection)].join(' · ');
    const heading =
      lists > 1 ? [label, ...facts, '', 'The latest of these lists:'] : [...facts, ''];
    const tooltip = [...heading, runTooltip(entry)].join('\n');
    return Object.assign(runItem(entry), { id, label, description, tooltip });
  }

  getChildren(run?: ClientRun): ClientRun[] {
    return run === undefined ? this.runs.toReversed() : [];
  }

  dispose(): void {
    this.changed.dispose();
  }
}
