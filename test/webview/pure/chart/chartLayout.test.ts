import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MAX_PAGE_KEYS } from '#protocol/costs/doublingPages';
import type { PageRead } from '#protocol/costs/estimate';
import { BARS_HEIGHT, GAP, layoutChart } from '../../../../webview/panel/chart/chartLayout';
import { scaleFor, sizesText } from '../../../../webview/panel/chart/chartLayout';

const page = (asked: number, over: Partial<PageRead> = {}): PageRead => ({
  asked,
  keys: asked,
  matched: Math.floor(asked / 100),
  ...over,
});

const doubling = (first: number, count: number): PageRead[] =>
  Array.from({ length: count }, (_, i) => page(Math.min(first * 2 ** i, MAX_PAGE_KEYS)));

const layout = (pages: readonly PageRead[], width = 800) =>
  layoutChart(pages, width, scaleFor(pages));

describe('the chart', () => {
  it('draws the bars to scale, and a tiny page as a hairline', () => {
    const heights = layout(doubling(100, 7)).bars.map(({ keysHeight }) => keysHeight);
    expect(heights).toEqual([64, 32, 16, 8, 4, 2, 1].map((part) => BARS_HEIGHT / part));
    expect(layout([page(1), page(1000)]).bars[0]?.keysHeight).toBe(1);
  });

  it('leaves room for an arrow between bars that all fit', () => {
    expect(layout(doubling(100, 7))).toMatchObject({ hasArrows: true, gap: GAP });
  });

  it('draws an empty page as an outline, and one key as a bar', () => {
    const { bars } = layout([page(10_000, { keys: 0, matched: 0 }), page(10_000, { keys: 1 })]);
    expect(bars[0]).toMatchObject({ askedHeight: BARS_HEIGHT, keysHeight: 0, matchedHeight: 0 });
    expect(bars[1]?.keysHeight).toBe(1);
  });

  it('hatches the share of a page that was not evaluated', () => {
    const { bars } = layout([page(100), page(200, { unused: 50 })]);
    expect(bars.map(({ unusedHeight }) => unusedHeight)).toEqual([0, BARS_HEIGHT / 4]);
  });

  it('fills a bar only if every key matched, and leaves it empty only if none did', () => {
    const filled = (matched: number) => layout([page(1000, { matched })]).bars[0];
    const heights = [0, 1, 999, 1000].map((matched) => filled(matched)?.matchedHeight);
    expect(heights).toEqual([0, 1, BARS_HEIGHT - 1, BARS_HEIGHT]);
  });

  it('labels the first pages and the last, and fits any number into any width', async () => {
    const counts = fc.integer({ min: 1, max: 3000 });
    await fc.assert(
      fc.property(counts, fc.integer({ min: 200, max: 3000 }), (count, width) => {
        const { bars, middle, extent } = layout(doubling(100, count), width);
        const labelled = bars.filter(({ isLabelled }) => isLabelled).map(({ index }) => index);
        expect([labelled[0], labelled.at(-1)]).toEqual([0, count - 1]);
        expect(labelled.length + (middle?.count ?? 0)).toBe(count);
        expect(extent).toBeLessThanOrEqual(width);
        expect(bars.slice(1).every(({ x }, i) => x >= bars[i]!.x + bars[i]!.width)).toBe(true);
      }),
    );
  });

  it.each([480, 790])('labels the whole newest page of three in %i px', (width) => {
    const pages = [1, 2, 3].flatMap(() => doubling(100, 7));
    const { bars, earlier, middle } = layoutChart(pages, width, 6400, [], 14);
    const labelled = bars.filter(({ isLabelled }) => isLabelled).map(({ index }) => index);
    expect(labelled).toEqual([14, 15, 16, 17, 18, 19, 20]);
    expect(bars).toHaveLength(21);
    expect([earlier?.count, middle]).toEqual([14, undefined]);
  });

  it('gives all bars one width, and counts every page, wherever the newest page begins', async () => {
    const counts = fc.tuple(fc.nat(300), fc.integer({ min: 1, max: 40 }));
    await fc.assert(
      fc.property(counts, fc.integer({ min: 380, max: 2000 }), ([newest, count], width) => {
        const pages = [...doubling(100, newest), ...doubling(100, count)];
        const { bars, earlier, middle, extent } = layoutChart(pages, width, 10_000, [], newest);
        const labelled = bars.filter(({ isLabelled }) => isLabelled).map(({ index }) => index);
        expect(new Set(bars.map((bar) => bar.width)).size).toBe(1);
        expect(labelled).toEqual(expect.arrayContaining([newest, pages.length - 1]));
        expect(labelled.length + (earlier?.count ?? 0) + (middle?.count ?? 0)).toBe(pages.length);
        expect(extent).toBeLessThanOrEqual(width);
      }),
    );
  });

  it.each([
    [doubling(10, 11), 530],
    [Array.from({ length: 25 }, () => page(50)), 530],
  ])('labels every bar while the labels fit: case %#', (pages, width) => {
    expect(layout(pages, width).bars.filter(({ isLabelled }) => isLabelled)).toHaveLength(
      pages.length,
    );
    expect(layout(pages, width - 50).middle).toBeDefined();
  });

  it('gives no bar a negative width in a panel that has no room', () => {
    expect(layout(doubling(100, 7), 84).bars.every(({ width }) => width > 0)).toBe(true);
  });

  it('keeps the largest page where several share a bar', () => {
    const pages = Array.from({ length: 3001 }, (_, index) => page(index === 1234 ? 800 : 100));
    expect(layout(pages).bars.map(({ index }) => index)).toContain(1234);
  });

  it('moves no bar while the first eight pages arrive', () => {
    const places = (count: number) => layout(doubling(100, count)).bars.map(({ x }) => x);
    expect(places(8).slice(0, 2)).toEqual(places(2));
  });

  it('writes the sizes as text, with the keys of a page without a limit', () => {
    expect(sizesText(doubling(100, 7))).toBe('100 → 200 → 400 → … → 6,400');
    expect(sizesText([page(0, { keys: 10 }), page(0, { keys: 20 })])).toBe('10 → 20');
  });
});

it('labels fewer bars if the sizes of a pinned run need more room', () => {
  const pages = Array.from({ length: 25 }, () => page(100));
  expect(layoutChart(pages, 800, 6400).middle).toBeUndefined();
  expect(layoutChart(pages, 800, 6400, doubling(100, 7)).middle).toMatchObject({ count: 16 });
});
