/** The Labels or Fields input, with completion and a key for the quick fix. */
import { upperFirst } from '../../server/common/text/sentences';
import type { SelectorCompletion, SelectorField } from '../../server/protocol/check';
import type { Controller } from '../controller';
import { Combobox, type Suggestion } from './combobox';
import { problemsOf } from './problems';

interface SelectorInputOptions {
  readonly name: SelectorField;
  readonly label: string;
  readonly placeholder: string;
}

export function selectorInput(
  controller: Controller,
  { name, label, placeholder }: SelectorInputOptions,
): Combobox {
  const box: Combobox = new Combobox({
    id: label,
    label,
    shownLabel: upperFirst(label),
    placeholder,
    completesWord: true,
    onInput: (text) => {
      controller.edit({ [name]: text });
    },
    onEnter: () => void controller.run(),
    onUse: (entered) => {
      // The focus starts here, which is no reason to read from etcd.
      if (entered) return;
      void controller.selectors.complete(name, box.input.selectionEnd ?? 0, (items, text) => {
        box.setSuggestions(items.map((item) => toSuggestion(item, text)));
      });
    },
  });
  box.element.classList.add('selector', name);
  box.input.addEventListener('keydown', (event) => {
    if (event.key !== '.' || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    const [fix] = problemsOf(controller.store.state, [name]).flatMap(({ fixes = [] }) => fixes);
    if (fix) controller.edit({ [name]: fix.text });
  });
  return box;
}

function toSuggestion(item: SelectorCompletion, selector: string): Suggestion {
  const head = selector.slice(0, item.start) + item.text;
  const value = head + selector.slice(item.end);
  return { value, cursor: head.length, text: item.label, detail: item.detail };
}
