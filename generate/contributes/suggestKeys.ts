/**
 * Key bindings that let Enter end the line while our suggestions show. Each adds our condition to that of
 * the binding that it overrides, and runs only commands of the editor's own process.
 */
import { enterEndsLine } from '../../server/protocol/names';

const IN_OUR_LIST = `editorLangId in ${enterEndsLine} && textInputFocus && suggestWidgetVisible`;
const ACCEPTS =
  'suggestWidgetHasFocusedSuggestion && acceptSuggestionOnEnter && suggestionMakesTextEdit';
const MOVES = '(suggestWidgetMultipleSuggestions || !suggestWidgetHasFocusedSuggestion)';

/** Ctrl+N, Ctrl+Down and their like are left to Vim's extension. */
const MOVE_KEYS = {
  down: 'selectNextSuggestion',
  up: 'selectPrevSuggestion',
  pagedown: 'selectNextPageSuggestion',
  pageup: 'selectPrevPageSuggestion',
};

function binding(key: string, when: string, commands: readonly unknown[]) {
  return { command: 'runCommands', key, when: `${IN_OUR_LIST} && ${when}`, args: { commands } };
}

export const suggestKeys = [
  binding('enter', ACCEPTS, ['hideSuggestWidget', { command: 'type', args: { text: '\n' } }]),
  // Once the user has chosen a row, Enter accepts it.
  ...Object.entries(MOVE_KEYS).map(([key, move]) =>
    binding(key, MOVES, [{ command: '_setContext', args: [enterEndsLine, []] }, move]),
  ),
];
