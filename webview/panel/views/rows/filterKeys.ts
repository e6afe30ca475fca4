/** The keys that lead to Filter, and from there to the rows. */
import type { Store } from '../../state/store';
import type { Grid } from './grid';
import { letterOf } from './gridKeys';

export function focusFilter(): void {
  const input = document.querySelector('.filter')?.shadowRoot?.querySelector('input');
  input?.focus();
  input?.select();
}

/** Whether a key press should focus Filter: Ctrl+F or Cmd+F anywhere, and `/` wherever it would not be typed. */
function asksForFilter(event: KeyboardEvent): boolean {
  if (event.altKey || event.defaultPrevented) return false;
  if (event.ctrlKey || event.metaKey) return !event.shiftKey && letterOf(event) === 'f';

  const [target] = event.composedPath();
  const isField = target instanceof HTMLInputElement || target instanceof HTMLTextAreaElement;
  return event.key === '/' && !isField;
}

export function goToFilter(event: KeyboardEvent, store: Store): void {
  if (!store.state.run || !asksForFilter(event)) return;

  event.preventDefault();
  store.dispatch({ type: 'tab', tab: 'rows' });
  store.showChanges();
  focusFilter();
}

export function goToRows(event: KeyboardEvent, grid: Grid): void {
  if (event.key !== 'ArrowDown' || event.isComposing) return;

  event.preventDefault();
  grid.applyFilter();
  if (grid.model.length > 0) grid.element.focus();
}
