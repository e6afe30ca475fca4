/** Alt+PageDown fetches the next page. VS Code uses that key only in a text editor. */
import type { Controller } from '../../controller';
import { hasNextPage } from '../../run/run';
import { hidesRun } from '../../state/state';

export function connectNextPage(
  controller: Pick<Controller, 'store'> & { readonly lists: Pick<Controller['lists'], 'nextPage'> },
  signal: AbortSignal,
): void {
  const onKey = (event: KeyboardEvent): void => {
    const { key, altKey, ctrlKey, metaKey, shiftKey } = event;
    const hasOnlyAlt = altKey && !ctrlKey && !metaKey && !shiftKey;
    if (key !== 'PageDown' || !hasOnlyAlt) return;

    const { state } = controller.store;
    const { run, status, watch } = state;

    // Without a run in view, a page would be read unseen.
    if (!run || hidesRun(state)) return;

    event.preventDefault();

    // The grid would move to another row.
    event.stopPropagation();
    if (hasNextPage(run, status, watch)) controller.lists.nextPage();
  };

  document.addEventListener('keydown', onKey, { capture: true, signal });
}
