/** The chart of a run: the size of each page and its matches. It grows while the list runs. */
import { counted, thousands } from '../../server/common/text/numbers';
import { duration } from '../../server/common/text/time';
import { MAX_PAGE_SIZE, scaleFor, sizesText } from '../chartLayout';
import type { Controller } from '../controller';
import { h, setAttribute, setHidden, setText, svg } from '../dom';
import { isRunning, type Run } from '../run';
import { pagesOf, requestsMade, selectorsOf, type RunPages } from '../runPages';
import { hidesRun, type PanelState } from '../state';
import { drawPages, watchWidth } from './pageBars';
import type { View } from './view';

const CAPTIONS = {
  request: 'Page size of each round trip to etcd',
  chunk: 'Size of each chunk of the stream',
} as const;

/** While a list runs, the scale has room for six doublings, so that its bars grow and never shrink. */
const EXPECTED_GROWTH = 64;

function mayDouble(run: Run): boolean {
  const isPaged = Number(run.query.limit) > 0 && run.query.serveFrom === undefined;
  return isRunning(run) && isPaged && selectorsOf(run).length > 0;
}

/** One request needs no chart. A list that may make more gets it at once, so that rows do not jump. */
function hasChart(run: Run, { pages }: RunPages): boolean {
  return mayDouble(run) || (pages.length > 1 && pages.some(({ keys }) => keys > 0));
}

/** The picture in words. */
function summaryOf(run: Run, { pages, unit }: RunPages): string {
  const keys = pages.reduce((sum, page) => sum + page.keys, 0);
  const matched = pages.reduce((sum, page) => sum + page.matched, 0);
  const made = requestsMade(run);
  const kept = made === null ? '' : `${thousands(pages.length)} of `;
  const totals = `${counted(keys, 'key')} read, ${thousands(matched)} returned`;
  const what = `${kept}${counted(made ?? pages.length, unit)}`;
  return `Chart of ${what}: ${totals}. Sizes: ${sizesText(pages)}. The Requests tab lists each request.`;
}

function barTitle({ unit, pages, reads }: RunPages, index: number, isCut: boolean): string {
  const { keys = 0, matched = 0 } = pages[index] ?? {};
  const counts = `${counted(keys, 'key')}, ${thousands(matched)} matched`;
  const request = unit === 'request' ? reads[index] : undefined;
  if (!request) return `Chunk ${thousands(index + 1)}: ${counts}`;
  const rest = isCut ? '. Then the list was full, so later keys were not checked.' : '';
  return `Request ${thousands(request.n)}: ${counts}, ${duration(request.durationMs)}${rest}`;
}

const legendItem = (name: string, text: string): HTMLElement =>
  h('span', {}, h('span', { class: `swatch ${name}` }), text);

export class Chart implements View {
  readonly element: HTMLElement;
  private readonly picture = svg('svg', { class: 'chart', role: 'img' });
  private readonly caption = h('span', {});
  private readonly fold = h(
    'button',
    { type: 'button', class: 'menu-button chart-fold', 'aria-expanded': 'true' },
    this.caption,
    h('span', { class: 'chevron', 'aria-hidden': 'true' }),
  );
  private readonly sizes = h('p', { class: 'chart-sizes' });
  private readonly unread = legendItem('asked', 'asked for, not read');
  private readonly compressed = h('span', {}, 'small pages drawn larger');
  private run: Run | null = null;
  private shown: RunPages | undefined;
  private width = 0;

  constructor({ store }: Controller) {
    const legend = h(
      'p',
      { class: 'legend quiet', 'aria-hidden': 'true' },
      legendItem('matched', 'matched'),
      legendItem('fetched', 'read and dropped'),
      this.unread,
      this.compressed,
    );
    const head = h('div', { class: 'chart-head' }, this.fold, this.sizes, legend);
    const attributes = { class: 'chart-box', 'aria-label': 'Page sizes' };
    this.element = h('section', attributes, head, this.picture);
    this.fold.addEventListener('click', () => {
      const isFolded = this.element.classList.toggle('folded');
      setAttribute(this.fold, 'aria-expanded', String(!isFolded));
    });
    this.picture.addEventListener('click', ({ target }) => {
      const index = (target as Element).closest<SVGElement>('.bar')?.dataset['index'];
      const request = this.shown?.reads[this.shown.unit === 'chunk' ? 0 : Number(index)];
      if (index !== undefined && request) store.dispatch({ type: 'request', n: request.n });
    });
    watchWidth(this.element, (width) => {
      this.width = width;
      this.draw();
    });
  }

  update(state: PanelState): void {
    const { run } = state;
    const isChanged = run?.requests !== this.run?.requests || run?.phase !== this.run?.phase;
    this.run = run;
    if (isChanged) this.shown = run ? pagesOf(run) : undefined;
    setHidden(this.element, !run || !this.shown || !hasChart(run, this.shown) || hidesRun(state));
    if (isChanged) this.draw();
  }

  private draw(): void {
    const { run, shown, width } = this;
    if (!run || !shown) return;
    const { pages, unit } = shown;
    setText(this.caption, CAPTIONS[unit]);
    setText(this.sizes, `${sizesText(pages)} keys per ${unit}`);
    setAttribute(this.picture, 'aria-label', summaryOf(run, shown));
    const growth = Math.min(MAX_PAGE_SIZE, (pages[0]?.asked ?? 0) * EXPECTED_GROWTH);
    const scale = scaleFor(pages, mayDouble(run) ? growth : 1);
    setHidden(this.compressed, scale.isLinear);
    setHidden(this.unread, !pages.some(({ asked, keys }) => asked > keys));
    if (width === 0) return;
    drawPages(this.picture, {
      pages,
      scale,
      width,
      sizeTitle: unit === 'chunk' ? 'keys sent' : 'keys asked for',
      hasMatches: true,
      omitted: (requestsMade(run) ?? run.requests.length) - run.requests.length,
      titleOf: (index, isCut) => barTitle(shown, index, isCut),
    });
  }
}
