import type { RefObject } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';

/** Hides a table's last columns until it fits its container. The ranked one, or else the first figure, stays. */
function dropColumns(container: HTMLElement): void {
  const rows = [...container.querySelectorAll('tr')];
  const headers = [...(rows[0]?.cells ?? [])];
  const setHidden = (column: number, isHidden: boolean): void => {
    for (const { cells } of rows) cells[column]?.toggleAttribute('hidden', isHidden);
  };

  const ranked = headers.findIndex((header) => header.hasAttribute('aria-sort'));
  for (const column of headers.keys()) setHidden(column, false);
  for (let column = headers.length - 1; column > 0; column--) {
    if (container.scrollWidth <= container.clientWidth) return;

    if (column !== Math.max(1, ranked)) setHidden(column, true);
  }
}

/** Hides the columns of a table that do not fit. Returns the ref for the element around it. */
export function useFittingColumns(): RefObject<HTMLDivElement | null> {
  const container = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const fit = (): void => {
      if (container.current) dropColumns(container.current);
    };

    fit();
    window.addEventListener('resize', fit);
    return () => window.removeEventListener('resize', fit);
  });
  return container;
}
