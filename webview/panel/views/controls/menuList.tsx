/** An open ARIA menu. */
import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';

interface MenuItem {
  readonly text: string;
  /** A second, quieter part. */
  readonly detail?: string;
  /** Set if the item is one choice out of several. */
  readonly checked?: boolean;
  /** A checkbox item: the menu stays open after a click. */
  readonly isCheckbox?: true;
  readonly act: () => void;
}

/** Null is a line between groups. */
export type MenuEntry = MenuItem | null;

/** Least distance of a list from the edge of the page. */
const edgePx = 4;

interface MenuListProps {
  readonly label: string;
  readonly class: string;
  readonly entries: readonly MenuEntry[];
  /** The place of the item that takes the focus at first; -1 for the last. */
  readonly first: number;
  /** Opens it at this point of the page, or above where there is too little room below. */
  readonly at?: { readonly x: number; readonly y: number };
  /** The user has chosen an item or pressed Escape. */
  readonly onDone: () => void;
}

function itemRole(
  checked: boolean | undefined,
  isCheckbox = false,
): 'menuitem' | 'menuitemcheckbox' | 'menuitemradio' {
  if (checked === undefined) return 'menuitem';
  return isCheckbox ? 'menuitemcheckbox' : 'menuitemradio';
}

export function MenuList({ label, entries, first, at, onDone, ...props }: MenuListProps): VNode {
  const list = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (!list.current) return;

    keepInView(list.current, at);
    (itemsOf(list.current).at(first) ?? list.current).focus();
  }, [first, at]);
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === 'Escape') onDone();
    else if (!list.current || !handleKey(event.key, itemsOf(list.current))) return;
    event.preventDefault();
    event.stopPropagation();
  };

  const item = ({ text, detail, checked, isCheckbox, act }: MenuItem): VNode => (
    <div
      key={`${text} ${detail ?? ''}`}
      class="menu-item"
      role={itemRole(checked, isCheckbox)}
      aria-checked={checked}
      tabIndex={-1}
      onClick={() => {
        if (!isCheckbox) onDone();
        act();
      }}
      onPointerMove={({ currentTarget }) => currentTarget.focus({ preventScroll: true })}
    >
      <span class="check" aria-hidden="true">
        {checked && '✓'}
      </span>
      <span class="menu-item-text">{text}</span>
      {detail !== undefined && <span class="quiet">{detail}</span>}
    </div>
  );
  return (
    <div
      ref={list}
      class={`menu-list ${props.class}`}
      role="menu"
      aria-label={label}
      tabIndex={-1}
      onKeyDown={onKeyDown}

      // The menu key fires this event on release, after our menu has taken the focus.
      onContextMenu={(event) => event.preventDefault()}
    >
      {entries.map((entry) => (entry ? item(entry) : <hr />))}
    </div>
  );
}

const itemsOf = (list: HTMLElement): HTMLElement[] => [
  ...list.querySelectorAll<HTMLElement>('.menu-item'),
];

/** Positions a menu so that the window's edges do not cut it. */
function keepInView(list: HTMLElement, at: MenuListProps['at']): void {
  const { clientWidth, clientHeight } = document.documentElement;
  Object.assign(list.style, { translate: '' }, at && { left: `${at.x}px`, top: `${at.y}px` });
  const { left, right, top, bottom, height } = list.getBoundingClientRect();
  list.style.setProperty('--room-below', `${clientHeight - top - edgePx}px`);
  const over = right + edgePx - clientWidth;
  if (over > 0 || left < edgePx) {
    list.style.translate = `${Math.max(Math.min(0, -over), edgePx - left)}px`;
  }

  if (at && bottom > clientHeight) list.style.top = `${Math.max(0, at.y - height)}px`;
}

/** Moves through a menu, or chooses its item, for a key press. False for a key that a menu does not use. */
function handleKey(key: string, items: readonly HTMLElement[]): boolean {
  const at = items.indexOf(document.activeElement as HTMLElement);
  const moves = new Map(Object.entries({ ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: -1 }));
  const move = moves.get(key);
  const startsWithKey = (item: HTMLElement): boolean =>
    item
      .querySelector('.menu-item-text')
      ?.textContent.toLowerCase()
      .startsWith(key.toLowerCase()) ?? false;
  if (move !== undefined) items.at(move % items.length)?.focus();
  else if (key === 'Enter' || key === ' ') items[at]?.click();
  else if (key.length === 1) {
    [...items.slice(at + 1), ...items.slice(0, at + 1)].find(startsWithKey)?.focus();
  } else return false;
  return true;
}

/** Whether the focus has moved outside the listening element and its children. */
export const hasLeft = ({ currentTarget, relatedTarget }: FocusEvent): boolean =>
  !(currentTarget as Node).contains(relatedTarget as Node | null);
