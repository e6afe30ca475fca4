/** A button with a menu, after the ARIA menu button pattern. */
import { h, setAttribute, setText } from '../dom';
import { MenuList, type MenuEntry } from './menuList';

export interface MenuButton {
  readonly element: HTMLElement;
  readonly button: HTMLButtonElement;
  /** With the focus on the item at this place; -1 for the last. */
  open(at: number): void;
  setText(text: string): void;
  /** Sets the tooltip, and adds it to the accessible name. */
  setRemark(remark: string): void;
  setDisabled(disabled: boolean): void;
}

interface MenuOptions {
  readonly text: string;
  /** Names the button when its text alone would not. */
  readonly label?: string;
  readonly className?: string;
  /** Opens towards the upper side. */
  readonly above?: boolean;
  /** Aligned with the button's right end. */
  readonly atEnd?: boolean;
  /** Asked each time the menu opens. */
  readonly entries: () => readonly MenuEntry[];
}

class Menu implements MenuButton {
  readonly element: HTMLElement;
  readonly button: HTMLButtonElement;
  private readonly text = h('span', { class: 'menu-text' });
  private readonly list: MenuList;
  private remark = '';

  constructor(private readonly options: MenuOptions) {
    this.button = h(
      'button',
      { type: 'button', class: 'menu-button', 'aria-haspopup': 'menu', 'aria-expanded': 'false' },
      this.text,
      h('span', { class: 'chevron', 'aria-hidden': 'true' }),
    );
    this.list = new MenuList(options.entries, (byChoice) => {
      if (byChoice) this.button.focus();
      this.button.setAttribute('aria-expanded', 'false');
    });
    const { element } = this.list;
    element.classList.toggle('above', options.above ?? false);
    element.classList.toggle('at-end', options.atEnd ?? false);
    this.element = h('div', { class: `menu ${options.className ?? ''}` }, this.button, element);
    this.setText(options.text);
    this.listen();
  }

  setText(text: string): void {
    setText(this.text, text);
    const label = this.options.label ?? text;
    if (this.options.label !== undefined) {
      const said = [text, this.remark].filter((part) => part !== '').join(', ');
      setAttribute(this.button, 'aria-label', said === '' ? label : `${label}: ${said}`);
    }
    setAttribute(this.list.element, 'aria-label', label);
  }

  setRemark(remark: string): void {
    this.remark = remark;
    setAttribute(this.button, 'title', remark === '' ? undefined : remark);
    this.setText(this.text.textContent);
  }

  setDisabled(disabled: boolean): void {
    this.button.disabled = disabled;
  }

  private listen(): void {
    this.button.addEventListener('click', () => {
      if (this.list.element.hidden) this.open(0);
      else this.list.close(true);
    });
    this.button.addEventListener('keydown', (event) => {
      if (event.key !== 'ArrowDown' && event.key !== 'ArrowUp') return;
      event.preventDefault();
      this.open(event.key === 'ArrowDown' ? 0 : -1);
    });
    this.element.addEventListener('focusout', (event) => {
      if (!this.element.contains(event.relatedTarget as Node | null)) this.list.close(false);
    });
  }

  open(at: number): void {
    this.button.setAttribute('aria-expanded', 'true');
    this.list.open(at);
  }
}

export const menuButton = (options: MenuOptions): MenuButton => new Menu(options);
