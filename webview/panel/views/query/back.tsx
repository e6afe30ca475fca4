/** The button and the key that return to the list before a link. */
import type { VNode } from 'preact';
import { listText } from '#protocol/wording/queryText';
import type { Controller } from '../../controller';
import type { Grid } from '../rows/grid';
import type { ViewProps } from '../view';

export function Back({ state, controller }: ViewProps): VNode | null {
  const step = state.trail.at(-1);
  if (!step) return null;

  return (
    <button
      type="button"
      class="menu-button"
      title={`Back to ${listText(step.list)} (Alt+Left)`}
      aria-keyshortcuts="Alt+ArrowLeft"
      onClick={() => controller.trail.back()}
    >
      <span aria-hidden="true">←</span>
      Back
    </button>
  );
}

/** Sets up going back to an earlier list: lets the navigation history use the grid, and listens for Alt+Left. */
export function connectTrail({ trail, store }: Controller, grid: Grid, signal: AbortSignal): void {
  trail.grid = grid;
  const onKey = (event: KeyboardEvent): void => {
    const { key, altKey, ctrlKey, metaKey, shiftKey } = event;
    const hasOnlyAlt = altKey && !ctrlKey && !metaKey && !shiftKey;
    if (key !== 'ArrowLeft' || !hasOnlyAlt) return;

    // On a Mac, these keys move the caret by a word.
    const [target] = event.composedPath();
    const isTyping = target instanceof HTMLInputElement || target instanceof HTMLTextAreaElement;
    if (isTyping || store.state.trail.length === 0) return;

    event.preventDefault();

    // The grid would move to another cell, and VS Code to another editor.
    event.stopPropagation();
    trail.back();
  };

  document.addEventListener('keydown', onKey, { capture: true, signal });
}
