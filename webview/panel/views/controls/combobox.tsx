/** A text input with suggestions, after the ARIA combobox pattern with a listbox. Any text may stand. */
import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { withoutQuotes } from '#common/text/keyPrefix';
import type { FieldProblem } from './toolkit';

export interface Suggestion {
  readonly value: string;
  /** Shown instead of the value. */
  readonly text?: string;
  /** A quieter second part. */
  readonly detail?: string;
  /** Other names of the value, in lower case. */
  readonly aliases?: readonly string[];
  /** Where the cursor goes in the value; at its end by default. */
  readonly cursor?: number;
  /** Enter accepts it, although the user has not stepped to it. */
  readonly isPreselected?: boolean | undefined;
}

const MAX_SHOWN = 60;

const CURSOR_KEYS: ReadonlySet<string> = new Set(['ArrowLeft', 'ArrowRight', 'Home', 'End']);

interface ComboboxProps {
  /** For screen readers, and the id of the input. */
  readonly label: string;
  readonly shownLabel?: string | undefined;
  readonly class?: string;
  readonly placeholder: string;
  readonly value: string;
  /** A short remark inside the field, at its end. */
  readonly remark?: VNode | null;
  readonly problem: FieldProblem;
  /** All values. What is typed filters them. */
  readonly suggestions?: () => readonly Suggestion[];
  /** More suggestions are being read. The open list says so, also if nothing matches yet. */
  readonly isPartial?: boolean;
  /** Asks for suggestions that complete the word at the cursor, and fit only that place. */
  readonly complete?: (
    cursor: number,
    show: (found: readonly Suggestion[], note?: string) => void,
  ) => void;
  readonly onInput: (text: string) => void;
  /** Enter with no suggestion chosen. */
  readonly onEnter: () => void;
  /** Called when suggestions are needed; `entered` is true on focus. */
  readonly onUse?: (entered: boolean) => void;
  readonly onKeyDown?: (event: KeyboardEvent) => void;
  /** Called when the suggestions begin or cease to cover what is below the input. */
  readonly onToggle: (isOpen: boolean) => void;
}

/** The user has asked for the list, which may have nothing to show yet. */
interface Wanted {
  readonly filter: string;
  /** The part of `filter` that a suggestion continues. */
  readonly head: string;
  readonly completions: readonly Suggestion[];
  /** Shown below the completions. */
  readonly note?: string | undefined;
  /** The completions are still those of the text before. */
  readonly isStale: boolean;
  /** The chosen value, not its index, so that late suggestions do not change the choice. */
  readonly chosen?: string | undefined;
  /** Steps taken by arrow keys while there was nothing to step through yet; negative for upwards. */
  readonly ahead: number;
}

/** Normalizes a text for matching: in lower case, and without the quotes around a key prefix. */
const comparable = (text: string): string => withoutQuotes(text).toLowerCase();

/** Whether the text is the suggestion's value, or another name for it. */
const isNamed = ({ value, aliases = [] }: Suggestion, text: string): boolean =>
  value === text || (text !== '' && aliases.includes(text.toLowerCase()));

/** The suggestions that fit the text: the one that it names, then those that begin with it. */
function matching(all: readonly Suggestion[], filter: string): Suggestion[] {
  const placeIn = ({ value }: Suggestion): number => comparable(value).indexOf(comparable(filter));
  const named = all.filter((each) => isNamed(each, filter));
  const begun = all.filter((each) => placeIn(each) === 0);
  return [...new Set([...named, ...begun, ...all.filter((each) => placeIn(each) > 0)])];
}

/** The index of the highlighted suggestion; -1 if there is none. */
function activeIndex({ chosen, ahead, isStale }: Wanted, shown: readonly Suggestion[]): number {
  const { length } = shown;
  const hasStepped = chosen !== undefined || ahead !== 0;
  if (!hasStepped && !isStale && shown[0]?.isPreselected) return 0;
  if (ahead === 0 || length === 0) return shown.findIndex(({ value }) => value === chosen);

  // Apply the steps taken before the list arrived: 1 is the first item, -1 the last. They wrap.
  return (((ahead > 0 ? ahead - 1 : ahead) % length) + length) % length;
}

/** What Tab accepts if nothing is chosen: the first that continues the text, unless that is complete. */
function bestMatch(wanted: Wanted, offered: readonly Suggestion[]): Suggestion | undefined {
  const { filter, head, isStale } = wanted;
  const isComplete = offered.some((each) => isNamed(each, filter));
  if (comparable(head) === '' || isStale || isComplete) return undefined;
  return offered.find(({ value }) => comparable(value).startsWith(comparable(head)));
}

export function Combobox(props: ComboboxProps): VNode {
  const { label, shownLabel, placeholder, value, remark, problem, suggestions, complete } = props;
  const input = useRef<HTMLInputElement>(null);
  const [wanted, setWanted] = useState<Wanted>();
  const offered = wanted ? (suggestions?.() ?? wanted.completions) : [];
  const shown = (wanted && suggestions ? matching(offered, wanted.filter) : offered).slice(
    0,
    MAX_SHOWN,
  );
  const active = wanted ? activeIndex(wanted, shown) : -1;
  const forTab = shown[active] ?? (wanted && bestMatch(wanted, offered));
  const isReading = wanted !== undefined && props.isPartial === true;
  const isOpen = shown.length > 0;

  // A note alone would cover the problem, which matters more.
  const note = isOpen || problem.text === '' ? wanted?.note : undefined;
  const close = (): void => setWanted(undefined);
  useLayoutEffect(() => {
    if (!isOpen) return undefined;

    props.onToggle(true);
    return () => props.onToggle(false);
  }, [isOpen]);

  // Set the value here: as an attribute, each render would put back the last frame's value.
  useLayoutEffect(() => {
    if (!input.current || input.current.value === value) return;

    input.current.value = value;
    close();
  }, [value]);
  useLayoutEffect(
    () => document.getElementById(`${label}-${active}`)?.scrollIntoView({ block: 'nearest' }),
    [active],
  );

  const open = (filter: string, ahead = 0): void => {
    const isStale = complete !== undefined;
    const cursor = input.current?.selectionEnd ?? 0;
    const head = complete ? filter.slice(0, cursor) : filter;
    setWanted((before) => ({
      filter,
      head,
      completions: before?.completions ?? [],
      note: before?.note,
      isStale,
      ahead,
    }));
    props.onUse?.(false);
    complete?.(cursor, (completions, note) =>
      setWanted((before) => before && { ...before, completions, note, isStale: false }),
    );
  };

  const choose = ({ value: text, cursor = text.length }: Suggestion): void => {
    if (input.current) input.current.value = text;
    input.current?.setSelectionRange(cursor, cursor);
    close();
    props.onInput(text);
  };

  const step = (by: 1 | -1): void => {
    if (!wanted || (shown.length === 0 && wanted.ahead === 0)) open('', by);
    else if (shown.length === 0) setWanted({ ...wanted, ahead: wanted.ahead + by });
    else {
      const next = shown.at((active < 0 && by < 0 ? -1 : active + by) % shown.length);
      setWanted({ ...wanted, chosen: next?.value, ahead: 0 });
    }
  };

  const onKeyDown = (event: KeyboardEvent): void => {
    const { key } = event;
    const chosen = shown[active];
    props.onKeyDown?.(event);

    // Completions fit only the place where the cursor was.
    if (complete && CURSOR_KEYS.has(key)) close();
    if (event.isComposing) return;

    if (key === 'ArrowDown' || key === 'ArrowUp') step(key === 'ArrowDown' ? 1 : -1);
    else if (key === ' ' && event.ctrlKey) open('');
    else if (key === 'Escape' && wanted) close();
    else if (key === 'Tab' && !event.shiftKey && forTab) choose(forTab);
    else if (key !== 'Enter') return;
    else if (chosen) choose(chosen);
    else {
      close();
      props.onEnter();
    }

    event.preventDefault();
  };

  return (
    <div class={`field combobox ${props.class ?? ''}`}>
      <label for={label} class="heard">
        {label}
      </label>
      {shownLabel !== undefined && (
        <span class="quiet" aria-hidden="true">
          {shownLabel}
        </span>
      )}
      <div class="combobox-box">
        <input
          ref={input}
          id={label}
          class="text-input"
          type="text"
          role="combobox"
          autocomplete="off"
          spellcheck={false}
          placeholder={placeholder}
          aria-autocomplete="list"
          aria-expanded={isOpen}
          aria-controls={`${label}-list`}
          aria-activedescendant={active < 0 ? undefined : `${label}-${active}`}
          aria-invalid={problem.refused || undefined}
          aria-description={problem.text || undefined}
          onInput={({ currentTarget }) => {
            props.onInput(currentTarget.value);
            open(currentTarget.value);
          }}
          onClick={() => {
            if (complete) close();
            if (complete || shown.length === 0) open('');
          }}
          onFocus={() => props.onUse?.(true)}
          onBlur={close}
          // A pasted command leaves the text as it is, and its note appears below the input.
          onPaste={close}
          onKeyDown={onKeyDown}
        />
        {remark}
        <div
          id={`${label}-list`}
          class="combobox-list"
          role="listbox"
          aria-label={label}
          aria-busy={isReading || undefined}
          hidden={!isOpen && !isReading && !note}

          // Chromium would stop at a list that scrolls, on the way to the next field.
          tabIndex={-1}
          // The input keeps the focus while an option is pressed.
          onPointerDown={(event) => event.preventDefault()}
        >
          {shown.map((suggestion, index) => (
            <div
              id={`${label}-${index}`}
              class="combobox-option"
              role="option"
              aria-selected={index === active}
              onClick={() => choose(suggestion)}
            >
              <span>
                {suggestion.text ?? suggestion.value}
                {suggestion === forTab && <kbd aria-hidden="true">Tab</kbd>}
              </span>
              {suggestion.detail !== undefined && <span class="quiet">{suggestion.detail}</span>}
            </div>
          ))}
          {isReading && <div class="combobox-note">Reading more names…</div>}
          {note && <div class="combobox-note">{note}</div>}
        </div>
      </div>
    </div>
  );
}
