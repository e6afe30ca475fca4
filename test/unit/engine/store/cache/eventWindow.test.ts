import { describe, expect, it } from 'vitest';
import {
  EventWindow,
  EVENT_FRESH_MS,
  MIN_CAPACITY,
  MAX_CAPACITY,
} from '#engine/store/cache/eventWindow';

/** Adds events `stepMs` apart, starting at revision `from`. Returns the time of the last one. */
function addEvery(window: EventWindow, stepMs: number, count: number, from = 1, start = 0): number {
  let at = start;
  for (let i = 0; i < count; i++) {
    at += stepMs;
    window.add(BigInt(from + i), at);
  }
  return at;
}

describe('EventWindow', () => {
  it('starts with capacity 100, and returns its oldest event once full', () => {
    const window = new EventWindow();
    addEvery(window, EVENT_FRESH_MS, MIN_CAPACITY - 1);
    expect([window.capacity, window.count, window.oldestOfFull]).toEqual([100, 99, undefined]);
    window.add(100n, EVENT_FRESH_MS * 100);
    expect([window.count, window.oldestOfFull]).toEqual([100, 1n]);
    window.add(101n, EVENT_FRESH_MS * 101);
    expect([window.capacity, window.count, window.oldestOfFull]).toEqual([100, 100, 2n]);
  });

  it('doubles when it fills within 75 seconds, up to its maximum', () => {
    const window = new EventWindow();
    addEvery(window, 1, 101);
    expect([window.capacity, window.count, window.oldestOfFull]).toEqual([200, 101, undefined]);
    addEvery(window, 0, MAX_CAPACITY + 10, 102, 101);
    expect([window.capacity, window.count]).toEqual([MAX_CAPACITY, MAX_CAPACITY]);
    expect(window.oldestOfFull).toBe(BigInt(101 + 10 + 1));
  });

  it('does not grow when the oldest event is 75 seconds old', () => {
    const window = new EventWindow();
    addEvery(window, 0, 100, 1, 1000);
    window.add(101n, 1000 + EVENT_FRESH_MS);
    expect([window.capacity, window.oldestOfFull]).toEqual([100, 2n]);
  });

  it('halves when a quarter of it is enough, and keeps the newest events', () => {
    const window = new EventWindow();
    const at = addEvery(window, 1, 200);
    expect(window.capacity).toBe(200);
    window.add(201n, at + 2 * EVENT_FRESH_MS);
    expect([window.capacity, window.count, window.oldestOfFull]).toEqual([100, 100, 102n]);
  });

  it('keeps its capacity when cleared', () => {
    const window = new EventWindow();
    addEvery(window, 1, 101);
    window.clear();
    expect([window.capacity, window.count, window.oldestOfFull]).toEqual([200, 0, undefined]);
  });
});
