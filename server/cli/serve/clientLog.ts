/** Holds back lists and warnings until they can be printed: a program may own the terminal. */
import { sum } from '#common/collections/sum';
import { thousands } from '#common/text/numbers';
import { ListGroups } from '#serve/listGroups';
import type { ClientList } from '#serve/model';
import type { ServePlan } from '../args/serve';
import { note, warn, type Context } from '../context';
import { costLine, printGroups, printReceipt } from './listCosts';

/** @internal For the reference and the tests. */
export const MAX_KEPT_LISTS = 1000;
const MAX_KEPT_WARNINGS = 20;

export class ClientLog {
  private readonly lists = new Map<number, ClientList>();
  private readonly groups = new ListGroups();
  private readonly warnings: string[] = [];
  private droppedWarnings = 0;

  constructor(
    private readonly plan: Pick<ServePlan, 'run' | 'receipt'>,
    private readonly context: Context,
  ) {}

  /** Call it after each page. */
  addList(list: ClientList): void {
    const { lists, plan, context } = this;
    this.groups.add(list);
    lists.set(list.id, list);

    // With no program on the terminal, each list is printed as soon as it ends.
    if (plan.run.length === 0) {
      const mayContinue = list.error === undefined && list.totals.total?.continueToken;
      if (mayContinue) context.notes.status(costLine(list, true));
      else this.release(list);
    }

    const [oldest] = lists.values();
    if (oldest && lists.size > MAX_KEPT_LISTS) this.release(oldest);
  }

  addWarning(text: string): void {
    if (this.plan.run.length === 0) warn(this.context, text);
    else if (this.warnings.length < MAX_KEPT_WARNINGS) this.warnings.push(text);
    else this.droppedWarnings++;
  }

  finish(): void {
    const { lists, plan, groups, context, droppedWarnings } = this;
    for (const text of this.warnings) warn(context, text);
    if (droppedWarnings > 0) warn(context, `and ${thousands(droppedWarnings)} more`);
    const [first] = lists.values();
    const all = groups.all();
    const isOneList = sum(all.map(({ joined }) => joined.lists)) <= 1;
    if (first && isOneList && plan.run.length > 0) printReceipt(first, plan.receipt, context);
    else for (const list of lists.values()) this.release(list);
    if (isOneList || plan.receipt === 'json') return;

    if (groups.droppedLists > 0) {
      note(context, `earlier lists left out: ${thousands(groups.droppedLists)}`);
    }

    printGroups(all, context);
  }

  /** Forgets a list. JSON has every list; as text, a program's lists are only in the table. */
  private release(list: ClientList): void {
    this.lists.delete(list.id);
    if (this.plan.receipt === 'json') printReceipt(list, 'json', this.context);
    else if (this.plan.run.length === 0) this.context.notes.line(costLine(list));
  }
}
