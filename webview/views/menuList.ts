/** An ARIA menu. The caller positions it. */
import { h, replaceChildren } from '../dom';

export interface MenuItem {
  readonly text: string;
  /** A second, quieter part. */
  readonly detail?: string;
  /** Given for one choice out of several. */
  readonly checked?: boolean;
  /** A checkbox item: the menu stays open after a click. */
  readonly isCheckbox?: true;
  readonly act: () => void;
}

/** Null is a line between groups. */
export type MenuEntry = MenuItem | null;

/** Least distance of a list from the edge of the page. */
const edgePx = 4;

export class MenuList {
  readonly element = h('div', { class: 'menu-list', role: 'menu', hidden: true, tabindex: -1 });
  private items: HTMLElement[] = [];

  constructor(
    /** Asked each time the menu opens. */
    private readonly entries: () => readonly MenuEntry[],
    /** `byChoice`: the focus goes back to where it was. */
    private readonly closed: (byChoice: boolean) => void,
  ) {
    this.element.addEventListener('keydown', (event) => {
      this.onKey(event);
    });
    // The menu key fires this event on release, after our menu has taken the focus.
    this.element.addEventListener('contextmenu', (event) => {
      event.preventDefault();
    });
  }

  /** With the focus on the item at this place; -1 for the last. */
  open(at: number): void {
    this.items = [];
    const children = this.entries().map((entry) => (entry ? this.item(entry) : h('hr', {})));
    replaceChildren(this.element, ...children);
    this.element.hidden = false;
    this.keepInView();
    this.focusItem(at);
  }

  close(byChoice: boolean): void {
    if (this.element.hidden) return;
    this.closed(byChoice);
    this.element.hidden = true;
  }

  /** Near an edge a long list would be cut. */
  private keepInView(): void {
    const { style } = this.element;
    style.removeProperty('translate');
    const { left, right } = this.element.getBoundingClientRect();
    const over = right + edgePx - document.documentElement.clientWidth;
    const shift = Math.max(Math.min(0, -over), edgePx - left);
    if (over > 0 || left < edgePx) style.setProperty('translate', `${shift}px`);
  }

  private item(entry: MenuItem): HTMLElement {
    const { text, detail, checked, isCheckbox } = entry;
    const choice = isCheckbox ? 'menuitemcheckbox' : 'menuitemradio';
    const item = h(
      'div',
      {
        class: 'menu-item',
        role: checked === undefined ? 'menuitem' : choice,
        'aria-checked': checked === undefined ? undefined : String(checked),
        tabindex: -1,
      },
      h('span', { class: 'check', 'aria-hidden': 'true' }, checked ? '✓' : ''),
      h('span', { class: 'menu-item-text' }, text),
      detail !== undefined && h('span', { class: 'quiet' }, detail),
    );
    item.addEventListener('click', () => {
      if (!isCheckbox) this.close(true);
      entry.act();
      if (isCheckbox) this.open(this.items.indexOf(item));
    });
    item.addEventListener('pointermove', () => {
      if (document.activeElement !== item) item.focus({ preventScroll: true });
    });
    this.items.push(item);
    return item;
  }

  private focusItem(index: number): void {
    const item = this.items.at(index % Math.max(1, this.items.length));
    (item ?? this.element).focus();
  }

  private onKey(event: KeyboardEvent): void {
    const at = this.items.indexOf(document.activeElement as HTMLElement);
    const moves: Readonly<Record<string, number>> = {
      ArrowDown: at + 1,
      ArrowUp: at - 1,
      Home: 0,
      End: -1,
    };
    const move = Object.hasOwn(moves, event.key) ? moves[event.key] : undefined;
    if (move !== undefined) this.focusItem(move);
    else if (event.key === 'Escape') this.close(true);
    else if (event.key === 'Enter' || event.key === ' ') this.items[at]?.click();
    else if (event.key.length === 1) this.focusByLetter(event.key, at);
    else return;
    event.preventDefault();
    event.stopPropagation();
  }

  private focusByLetter(letter: string, at: number): void {
    const order = [...this.items.slice(at + 1), ...this.items.slice(0, at + 1)];
    const starts = (item: HTMLElement): boolean =>
      item
        .querySelector('.menu-item-text')
        ?.textContent.toLowerCase()
        .startsWith(letter.toLowerCase()) ?? false;
    order.find(starts)?.focus();
  }
}
