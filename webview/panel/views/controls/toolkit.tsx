/** Wraps the component library, so that replacing it changes only this file. */
import {
  provideVSCodeDesignSystem,
  vsCodeButton,
  vsCodeCheckbox,
  vsCodeDropdown,
  vsCodeOption,
  vsCodeProgressRing,
  vsCodeTextArea,
  vsCodeTextField,
} from '@vscode/webview-ui-toolkit';
import { h, type ComponentChildren, type VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { setAttribute } from './dom';

export function registerToolkit(): void {
  provideVSCodeDesignSystem().register(
    vsCodeButton(),
    vsCodeCheckbox(),
    vsCodeDropdown(),
    vsCodeOption(),
    vsCodeProgressRing(),
    vsCodeTextArea(),
    vsCodeTextField(),
  );
}

/**
 * Puts names in capitals, which no property has, so that Preact sets attributes. It would otherwise
 * set the library's properties, which reach the attributes only a frame later.
 */
const asAttributes = (values: Readonly<Record<string, unknown>>): Record<string, unknown> =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name.toUpperCase(), value]));

const element = (tag: string, props: object, children?: ComponentChildren): VNode =>
  h(tag, props as Record<string, unknown>, children) as VNode;

interface Common {
  readonly id?: string;
  readonly class?: string;
  readonly hidden?: boolean;
}

interface ButtonProps extends Common {
  readonly children: string;
  readonly onClick: () => void;
  readonly isPrimary?: boolean;
  readonly disabled?: boolean;
  readonly title?: string | undefined;
  readonly 'aria-label'?: string;
}

export function Button({ children, isPrimary, disabled, ...rest }: ButtonProps): VNode {
  const appearance = isPrimary ? 'primary' : 'secondary';
  const attributes = asAttributes({ appearance, disabled: disabled ? '' : undefined });
  return element('vscode-button', { ...rest, ...attributes }, children);
}

/** What is wrong with the value of a field, for screen readers. */
export interface FieldProblem {
  readonly text: string;
  /** False where there are warnings at most. */
  readonly refused: boolean;
}

interface Valued extends HTMLElement {
  value: string;
}

interface TextFieldProps extends Common {
  readonly label: string;
  readonly placeholder?: string;
  /** If absent, the field keeps what was typed. */
  readonly value?: string;
  /** If set, the field is a text area. */
  readonly rows?: number;
  readonly problem?: FieldProblem;
  readonly onInput: (text: string) => void;
  readonly onKeyDown?: (event: KeyboardEvent) => void;
}

export function TextField(props: TextFieldProps): VNode {
  const { label, placeholder = '', rows, problem, onInput, ...rest } = props;
  const field = useRef<Valued>(null);

  // The input is inside a shadow tree, where no outer id can reach it.
  useLayoutEffect(() => {
    const input = field.current?.shadowRoot?.querySelector('input, textarea');
    if (!input) return;

    setAttribute(input, 'aria-invalid', problem?.refused ? 'true' : undefined);
    setAttribute(input, 'aria-description', problem?.text || undefined);
  }, [problem?.text, problem?.refused]);
  const resize = rows && 'vertical';
  const all = {
    ...rest,
    ...asAttributes({ placeholder, spellcheck: 'false', rows, resize }),
    ref: field,
    class: `${rest.class ?? ''}${problem?.refused ? ' invalid' : ''}`,
    onInput: () => onInput(field.current?.value ?? ''),
  };
  return element(rows ? 'vscode-text-area' : 'vscode-text-field', all, label);
}

interface CheckboxProps extends Common {
  readonly label: string;
  readonly checked: boolean;
  readonly onChange: (checked: boolean) => void;
}

export function Checkbox({ label, onChange, ...rest }: CheckboxProps): VNode {
  const changed = ({ currentTarget }: Event): void =>
    onChange((currentTarget as HTMLInputElement).checked);
  return element('vscode-checkbox', { ...rest, onChange: changed }, label);
}

interface DropdownProps<V> extends Common {
  readonly label: string;
  readonly options: readonly (readonly [value: V, text: string])[];
  readonly value: V;
  readonly onChange: (value: V) => void;
}

export function Dropdown<V extends string>(props: DropdownProps<V>): VNode {
  const { label, options, value, onChange, ...rest } = props;
  const dropdown = useRef<Valued>(null);
  const first = useRef(value).current;

  // Set the value only when it changes: arrow keys change an open list before a choice is made.
  useLayoutEffect(() => {
    if (dropdown.current) dropdown.current.value = value;
  }, [value]);
  const all = {
    ...rest,
    ...asAttributes({ position: 'below' }),
    ref: dropdown,
    'aria-label': label,
    onChange: () =>
      onChange(options.find(([each]) => each === dropdown.current?.value)?.[0] ?? value),
  };
  const option = ([each, text]: readonly [V, string]): VNode =>
    element('vscode-option', asAttributes({ value: each, selected: each === first }), text);
  return element('vscode-dropdown', all, options.map(option));
}

/** A decorative spinner. */
export const ProgressRing = (): VNode => element('vscode-progress-ring', { 'aria-hidden': 'true' });
