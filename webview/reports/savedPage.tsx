/** A page that also works as an exported file, which holds its report. */
import type { FunctionComponent } from 'preact';
import { showSavedPage, startPage, type PageProps } from './page';

export function startSavablePage<Shown, Action>(
  Page: FunctionComponent<PageProps<Shown, Action> & { readonly isSaved?: boolean }>,
): void {
  const saved = document.getElementById('report')?.textContent;
  if (!saved) {
    startPage(Page);
    return;
  }

  const { title, report } = JSON.parse(saved) as { title: string; report: Shown };
  showSavedPage<Shown, Action>((page) => <Page {...page} isSaved />, title, report);
  prepareForPrint();
}

/** Makes the page use light colors and open all its folds while it is printed. */
function prepareForPrint(): void {
  let folded: HTMLDetailsElement[] = [];
  const setPrinting = (isPrinting: boolean): void => {
    document.documentElement.classList.toggle('printing', isPrinting);
    for (const details of folded) details.open = isPrinting;
  };

  window.addEventListener('beforeprint', () => {
    folded = [...document.querySelectorAll('details')].filter(({ open }) => !open);
    setPrinting(true);
  });
  window.addEventListener('afterprint', () => setPrinting(false));
}
