import type { Frame, Locator } from 'playwright-core';
import { focusSettled } from './focus';
import { fill, until } from './waiting';
import type { VSCodeWindow } from './vscodeWindow';

export type QueryText =
  | 'contains'
  | 'labels'
  | 'fields'
  | 'limit'
  | 'resourceVersion'
  | 'continue token'
  | 'resource'
  | 'namespace';

/** What the panel announces before a list has ended, or about something else (`views/run/live.ts`). */
const NO_END =
  /^(?:(?!Stopped).* so far\.$|Counting objects|Connected to |Disconnected\.|The watch cache of \S+ is ready|The estimate is ready|$)/;

/** The open panel as the user sees it, mostly by roles and names. */
export class ListPanel {
  private constructor(
    private readonly workbench: VSCodeWindow,
    /** Changes when the window reloads or the panel reopens. */
    readonly frame: Frame,
  ) {}

  /** Finds the open panel, or waits for it to be restored after a reload. */
  static async find(workbench: VSCodeWindow): Promise<ListPanel> {
    const frame = await workbench.panelFrame('etcd LIST');
    await frame.getByRole('region', { name: 'Query' }).waitFor();
    return new ListPanel(workbench, frame);
  }

  /**
   * Opens it from the palette, unless it is the active editor. Then nothing would show when the
   * command has moved the focus, and it could do so while the test types.
   */
  static async open(workbench: VSCodeWindow): Promise<ListPanel> {
    const activeTab = workbench.page
      .locator('.editor-group-container.active .tab.active')
      .filter({ has: workbench.page.getByText('etcd LIST', { exact: true }) });
    if (!(await activeTab.isVisible())) await workbench.palette('etcd LIST: List resources');
    await activeTab.waitFor();
    return await ListPanel.find(workbench);
  }

  /** Waits until keys reach the page, after a command that gives it the focus. */
  async focused(): Promise<void> {
    await this.frame.waitForFunction(() => document.hasFocus());
    await focusSettled(this.workbench.page);
  }

  button = (name: string | RegExp): Locator =>
    this.frame.getByRole('button', { name, exact: typeof name === 'string' });

  field = (
    name: QueryText | 'Continue token' | 'Filter' | 'Revision (rv)' | 'Start key (start)',
  ): Locator =>
    this.frame
      .getByRole('textbox', { name, exact: true })
      .or(this.frame.getByRole('combobox', { name, exact: true }));

  get connection(): Locator {
    return this.frame.getByRole('button', { name: /^Connection/ });
  }

  /** Types into the query bar. */
  async ask(query: Partial<Record<QueryText, string>>): Promise<void> {
    const isFolded = (name: string): boolean =>
      !/^(?:resource|namespace|labels|contains|limit)$/.test(name);
    if (Object.keys(query).some(isFolded)) await this.more();
    for (const [name, text] of Object.entries(query)) {
      await fill(this.field(name as QueryText), text);
    }
  }

  /** Presses Run and waits for the end of that list. */
  async run(query: Partial<Record<QueryText, string>> = {}): Promise<void> {
    await this.ask(query);
    await this.follow('Run');
  }

  /** Presses `button` and waits for the end of the list that it starts. */
  async follow(button: string): Promise<void> {
    await this.untilEnded(async () => {
      await this.button(button).click();
    });
  }

  /** Waits for the end of the list that `action` starts: it is announced to screen readers. */
  async untilEnded(action: () => Promise<void>): Promise<void> {
    const before = await this.endsHeard();
    await action();
    await until('the end of the list', async () => (await this.endsHeard()) > before);
  }

  /** The number of list ends announced since the first call. */
  private async endsHeard(): Promise<number> {
    const region = this.frame.locator('main > [role=status]');
    return await region.evaluate((element, noEnd) => {
      const heard = element as HTMLElement & { ends?: number };
      if (heard.ends === undefined) {
        heard.ends = 0;
        new MutationObserver(() => {
          if (!noEnd.test(heard.textContent)) heard.ends = (heard.ends ?? 0) + 1;
        }).observe(heard, { childList: true });
      }
      return heard.ends;
    }, NO_END);
  }

  get totals(): Locator {
    return this.frame.getByRole('region', { name: 'Totals' });
  }

  get footer(): Locator {
    return this.frame.getByRole('region', { name: 'Row count and actions' });
  }

  /** The lane that ran, once its list has ended: `100 Pods from 12,700 keys · 7 requests · 34.8 MB · measured · 566 ms`. */
  async planText(): Promise<string> {
    const plan = this.totals.locator('.plan:not(:has(.got.running))');
    return await plan.evaluate((element) => {
      const text = (selector: string): string =>
        [...element.querySelectorAll(selector)].at(-1)?.textContent ?? '';
      const parts = ['.ran .lane-keys', '.ran .flow-label small', '.got small'].map(text);
      return `${text('.got > b')} from ${parts.filter(Boolean).join(' · ')}`;
    });
  }

  async planSays(text: RegExp): Promise<void> {
    await until(`a plan with ${String(text)}`, async () => text.test(await this.planText()));
  }

  /** The plan and the details of the run, on one line. */
  async totalsText(): Promise<string> {
    const isOpen = (await this.frame.locator('#details').getAttribute('aria-expanded')) === 'true';
    if (!isOpen) await this.pressInMore('Details');
    const details = this.totals.locator('.details');
    // They unfold at the next frame, and a hidden element's text has no spaces between its parts.
    await details.waitFor();
    return `${await this.planText()} ${await details.innerText()}`.replaceAll(/\s+/g, ' ').trim();
  }

  /** The run's query, beside the tabs. */
  async askedText(): Promise<string> {
    return (await this.frame.locator('.run-of').innerText()).replaceAll(/\s+/g, ' ').trim();
  }

  /** Waits until the totals say this. */
  async totalsSay(text: RegExp): Promise<void> {
    await until(`totals with ${String(text)}`, async () => text.test(await this.totalsText()));
  }

  async footerSays(text: RegExp): Promise<void> {
    await until(`a footer with ${String(text)}`, async () =>
      text.test(await this.footer.innerText()),
    );
  }

  tab = (name: 'Results' | 'Requests' | 'Continue token' | 'Explain'): Locator =>
    this.frame.getByRole('tab', { name, exact: true });

  region = (name: string): Locator => this.frame.getByRole('region', { name, exact: true });

  /** Presses a button under ⋯. That closes ⋯. */
  async pressInMore(name: 'Details' | 'Pin' | 'Save as query'): Promise<void> {
    const more = this.button('More');
    const isFolded = (await more.getAttribute('aria-expanded')) !== 'true';
    if (isFolded) await more.click();
    await this.button(name).click();
    await this.frame.locator('#more').waitFor({ state: 'hidden' });
  }

  /** Expands the options under ⋯. */
  async more(): Promise<void> {
    const button = this.frame.getByRole('button', { name: /^More/ });
    if ((await button.getAttribute('aria-expanded')) !== 'true') await button.click();
    await this.choice('resourceVersionMatch').waitFor();
  }

  /** A dropdown. */
  choice = (name: 'Serve from' | 'Read mode' | 'resourceVersionMatch'): Locator =>
    this.frame.getByRole('combobox', { name, exact: true });

  async choose(name: 'Serve from' | 'Read mode', option: string): Promise<void> {
    await this.choice(name).click();
    await this.frame.getByRole('option', { name: option, exact: true }).click();
    await this.choice(name).and(this.frame.locator('[aria-expanded=false]')).waitFor();
  }

  /** The cells of the Requests table, row by row. */
  async roundTrips(): Promise<string[][]> {
    await this.tab('Requests').click();
    const table = this.frame.getByRole('table', { name: 'Requests to etcd' });
    await table.waitFor();
    const drawn = await table.evaluate((element) =>
      Array.from(element.querySelectorAll('[role="row"]:has([role="cell"])'), (row) => ({
        index: Number(row.getAttribute('aria-rowindex')),
        cells: Array.from(row.querySelectorAll('[role="cell"]'), ({ textContent }) => textContent),
      })),
    );
    const all = Number(await table.getAttribute('aria-rowcount')) - 1;
    if (drawn.length !== all) throw new Error(`${drawn.length} of ${all} round trips are drawn.`);
    await this.tab('Results').click();
    return drawn.sort((a, b) => a.index - b.index).map(({ cells }) => cells);
  }

  get grid(): Locator {
    return this.frame.getByRole('grid', { name: 'Rows' });
  }

  /** The first rendered grid row with this text. */
  row = (text: string | RegExp): Locator =>
    this.grid.getByRole('row').filter({ hasText: text }).first();

  /** Chooses an entry of one of the panel's menus. */
  async menu(button: string | RegExp, entry: string | RegExp): Promise<void> {
    await this.button(button).click();
    await this.frame
      .getByRole('menuitem', { name: entry })
      .or(this.frame.getByRole('menuitemradio', { name: entry }))
      .click();
  }

  /** Connects through the panel's menu, and waits for the connection. */
  async connect(name: string): Promise<void> {
    await this.menu(/^Connection/, name);
    await this.connectedTo(name === 'Demo cluster' ? 'demo' : name);
  }

  async connectedTo(name: string): Promise<void> {
    await this.frame.getByRole('button', { name: `Connection: ${name}`, exact: true }).waitFor();
    await this.workbench.statusBarItem(new RegExp(`etcd ${name} · RangeStream`)).waitFor();
  }
}
