/** The Labels or Fields input, with completion and a key for the quick fix. */
import type { VNode } from 'preact';
import { upperFirst } from '#common/text/sentences';
import type { SelectorCompletion, SelectorField } from '#protocol/queries/check';
import { fixEdit } from '../../query/query';
import { Combobox, type Suggestion } from '../controls/combobox';
import { fixByKey, problemOf, problemsOf } from './problems';
import type { ViewProps } from '../view';
import type { PanelState } from '../../state/panelState';

interface SelectorInputProps extends ViewProps {
  readonly name: SelectorField;
  readonly label: string;
  readonly placeholder: string;
  readonly onToggle: (isOpen: boolean) => void;
}

export function SelectorInput({
  state,
  controller,
  name,
  label,
  placeholder,
  onToggle,
}: SelectorInputProps): VNode {
  const onKeyDown = (event: KeyboardEvent): void => {
    const { store, form } = controller;
    fixByKey(event, store.state, [name], (field, fix) => form.edit(fixEdit(field, fix)));
  };

  return (
    <Combobox
      class={`selector ${name}`}
      label={label}
      shownLabel={upperFirst(label)}
      placeholder={placeholder}
      value={state.query[name]}
      remark={remarkOn(state, name)}
      problem={problemOf(state, name)}
      complete={(cursor, show) =>
        void controller.form.selectors.complete(name, cursor, (items, text, note) =>
          show(
            items.map((item) => toSuggestion(item, text)),
            note,
          ),
        )
      }
      onInput={(text) => controller.form.edit({ [name]: text })}
      onEnter={() => void controller.lists.run()}
      onKeyDown={onKeyDown}
      onToggle={onToggle}
    />
  );
}

/** Confirms that a selector is valid. Null unless it is checked, and has neither an error nor a warning. */
function remarkOn(state: PanelState, field: SelectorField): VNode | null {
  const count =
    state.check?.[field === 'labelSelector' ? 'labelRequirements' : 'fieldRequirements'];
  const hasProblem = problemsOf(state, [field]).length > 0;
  if (hasProblem || count === undefined || state.query[field].trim() === '') return null;
  if (count <= 1) return <span class="heard">valid selector</span>;
  return <span class="remark">{`all ${count} must match`}</span>;
}

function toSuggestion(item: SelectorCompletion, selector: string): Suggestion {
  const head = selector.slice(0, item.start) + item.text;
  const value = head + selector.slice(item.end);
  const { label, detail, isPreselected } = item;
  return { value, cursor: head.length, text: label, detail, isPreselected };
}
