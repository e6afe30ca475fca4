/** A button with a menu, after the ARIA menu button pattern. */
import type { VNode } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { hasLeft, MenuList, type MenuEntry } from './menuList';

interface MenuProps {
  readonly text: string;
  /** Names the button when its text alone would not. */
  readonly label?: string;
  readonly class?: string;
  /** Where the list opens, if not below the button's left end. */
  readonly side?: 'at-end' | 'above' | 'above at-end';
  readonly icon?: VNode;
  readonly warning?: string | undefined;
  /** Called only while the menu is open. */
  readonly entries: () => readonly MenuEntry[];
  readonly onOpen?: () => void;
}

export function Menu({ text, label, side, icon, warning, entries, ...props }: MenuProps): VNode {
  const [first, setFirst] = useState<number>();
  const button = useRef<HTMLButtonElement>(null);
  const open = (item: number): void => {
    props.onOpen?.();
    setFirst(item);
  };

  const close = (): void => {
    button.current?.focus();
    setFirst(undefined);
  };

  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key !== 'ArrowDown' && event.key !== 'ArrowUp') return;

    event.preventDefault();
    open(event.key === 'ArrowDown' ? 0 : -1);
  };

  return (
    <div
      class={`menu ${props.class ?? ''}`}
      onFocusOut={(event) => hasLeft(event) && setFirst(undefined)}
    >
      <button
        ref={button}
        type="button"
        class="menu-button"
        title={warning}
        aria-haspopup="menu"
        aria-expanded={first !== undefined}
        aria-label={label && `${label}: ${text}${warning ? `, ${warning}` : ''}`}
        onClick={() => (first === undefined ? open(0) : close())}
        onKeyDown={onKeyDown}
      >
        {icon}
        <span class="menu-text">{text}</span>
        {warning && <span class="unreachable">{warning}</span>}
        <span class="chevron" aria-hidden="true" />
      </button>
      {first !== undefined && (
        <MenuList
          label={label ?? text}
          class={side ?? ''}
          entries={entries()}
          first={first}
          onDone={close}
        />
      )}
    </div>
  );
}
