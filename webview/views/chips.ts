/** A removable chip for each option that is set while the options are collapsed. */
import type { Controller } from '../controller';
import { h, replaceChildren, setHidden } from '../dom';
import { setOptions, type SetOption } from '../query';
import type { View } from './view';

export function chipsView(controller: Controller): View {
  const element = h('div', { class: 'chips', role: 'group', 'aria-label': 'Active options' });
  const chipOf = ({ text, clear }: SetOption): HTMLElement => {
    const chip = h(
      'button',
      { type: 'button', class: 'chip', 'aria-label': `Clear ${text}`, title: `Clear ${text}` },
      h('span', { class: 'chip-text' }, text),
      h('span', { 'aria-hidden': 'true' }, '×'),
    );
    chip.addEventListener('click', () => {
      controller.edit(clear);
    });
    return chip;
  };
  return {
    element,
    update({ query, moreOpen }, previous) {
      if (query === previous?.query && moreOpen === previous.moreOpen) return;
      // The expanded fields show the same values.
      const options = moreOpen ? [] : setOptions(query);
      setHidden(element, options.length === 0);
      replaceChildren(element, ...options.map(chipOf));
    },
  };
}
