import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { ListEventSender } from '#lsp/lists/listEventSender';
import type { ListEvent, RequestEntry, ListRow } from '#protocol/model';

const clock = { now: () => Date.now(), monotonic: () => Date.now() };
const request = (n: number): RequestEntry => ({ n, operation: 'list' }) as RequestEntry;
const row = (n: number, label = ''): ListRow =>
  ({ key: '', namespace: '', name: String(n), labels: [['app', label]] }) as unknown as ListRow;
const rows = (count: number): ListRow[] => Array.from({ length: count }, (_, i) => row(i));

function recorder() {
  const batches: (readonly ListEvent[])[] = [];
  const events = new ListEventSender(
    'l',
    (batch) => {
      batches.push(batch);
      return Promise.resolve();
    },
    clock,
  );
  return { batches, events };
}

const sizeOf = ({ body }: ListEvent): number => (body.kind === 'rows' ? body.rows.length : 0);

describe('ListEventSender', () => {
  beforeEach(() => {
    vi.useFakeTimers({ now: 1_000_000, toFake: ['Date', 'setTimeout', 'clearTimeout'] });
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  it('sends progress at most 10 times a second, and always the start and the end', async () => {
    const { batches, events } = recorder();
    events.request(request(1), 'started');
    expect(batches).toHaveLength(1);
    for (let ms = 0; ms < 1000; ms++) {
      events.request(request(1), 'progress');
      vi.advanceTimersByTime(1);
    }
    events.request(request(1), 'done');
    await events.drain();
    expect(batches.length).toBeGreaterThan(8);
    expect(batches.length).toBeLessThanOrEqual(13);
    const all = batches.flat();
    expect(all.map(({ seq }) => seq)).toEqual(all.map((_, i) => i));
    expect(all.at(-1)?.body).toMatchObject({ kind: 'request', done: true });
  });

  it('batches the events of thousands of short requests, and loses none', async () => {
    const { batches, events } = recorder();
    for (let n = 1; n <= 3000; n++) {
      events.request(request(n), 'started');
      await events.rows(rows(1));
      events.request(request(n), 'done');
      events.totals({ total: { requests: n } } as never);
      await events.ready();
      if (n % 3 === 0) vi.advanceTimersByTime(1);
    }
    await events.drain();
    expect(batches.length).toBeLessThanOrEqual(13);
    const all = batches.flat();
    expect(all.map(({ seq }) => seq)).toEqual(all.map((_, i) => i));
    const done = all.flatMap(({ body }) =>
      body.kind === 'request' && body.done ? [body.request.n] : [],
    );
    expect(done).toEqual(Array.from({ length: 3000 }, (_, i) => i + 1));
    expect(all.reduce((sum, event) => sum + sizeOf(event), 0)).toBe(3000);
    const totals = all.filter(({ body }) => body.kind === 'totals');
    expect(totals.at(-1)?.body).toMatchObject({ total: { requests: 3000 } });
  });

  it('flushes on a timer, since the next event may take long', () => {
    const { batches, events } = recorder();
    events.request(request(1), 'done');
    events.request(request(2), 'started');
    expect(batches).toHaveLength(1);
    vi.advanceTimersByTime(100);
    expect(batches[1]).toMatchObject([{ seq: 1, body: { request: { n: 2 }, done: false } }]);
    expect(vi.getTimerCount()).toBe(0);
  });

  it('sends nothing and leaves no timer after dispose', () => {
    const { batches, events } = recorder();
    events.request(request(1), 'done');
    events.notice('late');
    events.dispose();
    expect(vi.getTimerCount()).toBe(0);
    vi.advanceTimersByTime(1000);
    expect(batches).toHaveLength(1);
  });

  it('waits for acknowledgements until the list is stopped', async () => {
    vi.useRealTimers();
    const stop = new AbortController();
    const batches: (readonly ListEvent[])[] = [];
    const send = (batch: readonly ListEvent[]): Promise<void> => {
      batches.push(batch);
      return Promise.resolve();
    };
    const events = new ListEventSender('l', send, clock, stop.signal);
    const sending = events.rows(rows(5000));
    await expect.poll(() => batches).toHaveLength(4);
    await new Promise(setImmediate);
    expect(batches).toHaveLength(4);
    events.acknowledge(1);
    await expect.poll(() => batches).toHaveLength(6);
    await new Promise(setImmediate);
    expect(batches).toHaveLength(6);
    stop.abort();
    await sending;
    await events.drain();
    expect(batches.flat().reduce((sum, event) => sum + sizeOf(event), 0)).toBe(5000);
  });

  it('sends rows only after the previous batch was sent, and fails if sending fails', async () => {
    const taken: (() => void)[] = [];
    const sizes: number[] = [];
    const send = (batch: readonly ListEvent[]): Promise<void> => {
      sizes.push(...batch.map(sizeOf));
      return new Promise((resolve) => taken.push(resolve));
    };
    const events = new ListEventSender('l', send, clock);
    const sending = events.rows(rows(1700));
    for (const expected of [[500], [500, 500], [500, 500, 500]]) {
      await new Promise(setImmediate);
      expect(sizes).toEqual(expected);
      taken.shift()?.();
    }
    await sending;
    void events.drain();
    await new Promise(setImmediate);
    expect(sizes).toEqual([500, 500, 500, 200]);
    const gone = new ListEventSender('l', () => Promise.reject(new Error('gone')), clock);
    await expect(gone.rows(rows(1))).rejects.toThrow('(gone)');
    await gone.drain();
    expect(gone.failure?.failure).toMatchObject({ code: 'internal' });
  });

  it('holds back timer flushes until a slow client acknowledges', async () => {
    const stop = new AbortController();
    const batches: (readonly ListEvent[])[] = [];
    const send = (batch: readonly ListEvent[]): Promise<void> => {
      batches.push(batch);
      return Promise.resolve();
    };
    const events = new ListEventSender('l', send, clock, stop.signal);
    for (let n = 1; n <= 9; n++) {
      events.request(request(n), 'done');
      await vi.advanceTimersByTimeAsync(100);
    }
    expect(batches).toHaveLength(4);
    events.acknowledge(0);
    expect(batches).toHaveLength(5);
    const all = batches.flat();
    expect(all.map(({ seq }) => seq)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8]);
    expect(vi.getTimerCount()).toBe(0);
  });

  /** A client that acknowledges nothing by itself. */
  function lagging() {
    const batches: (readonly ListEvent[])[] = [];
    const send = (batch: readonly ListEvent[]): Promise<void> => {
      batches.push(batch);
      return Promise.resolve();
    };
    const events = new ListEventSender('l', send, clock, new AbortController().signal);
    return { batches, events };
  }

  it('lets a list of many small pages end while the client lags', async () => {
    const { batches, events } = lagging();
    for (let n = 1; n <= 200; n++) {
      events.request(request(n), 'done');
      await events.rows(rows(2));
      await vi.advanceTimersByTimeAsync(40);
    }
    await events.drain();
    expect(batches).toHaveLength(5);
    expect(batches.flat().reduce((sum, event) => sum + sizeOf(event), 0)).toBe(400);
  });

  it.each<[string, (events: ListEventSender, n: number) => unknown, number]>([
    ['requests', (events, n) => events.request(request(n), 'done'), 4000],
    ['large rows', (events, n) => events.rows([row(n, 'x'.repeat(400_000))]), 9],
  ])('holds only one more batch of %s for a client that lags', async (_, add, atMost) => {
    const { batches, events } = lagging();
    let added = 0;
    const adding = (async () => {
      while (added < 10_000) {
        await add(events, added + 1);
        added += 1;
        await events.ready();
      }
    })();
    await new Promise(setImmediate);
    expect(batches).toHaveLength(4);
    expect(added).toBeLessThanOrEqual(atMost + 1);
    events.acknowledge(batches[0]!.at(-1)!.seq);
    await Promise.race([adding, new Promise(setImmediate)]);
    expect(batches).toHaveLength(5);
  });

  it('sends batches of about a megabyte, and a larger row by itself', async () => {
    const { batches, events } = recorder();
    const large = (n: number, length: number): ListRow => row(n, 'x'.repeat(length));
    const sent = [
      ...Array.from({ length: 40 }, (_, n) => large(n, 100_000)),
      large(40, 3_000_000),
      ...rows(10),
    ];
    await events.rows(sent);
    await events.drain();
    const bodies = batches.flat().flatMap(({ body }) => (body.kind === 'rows' ? [body.rows] : []));
    expect(bodies).toHaveLength(batches.length);
    expect(bodies.flat()).toEqual(sent);
    const sizes = bodies.map((body) => JSON.stringify(body).length);
    expect(sizes.filter((size) => size > 1_100_000)).toHaveLength(1);
    expect(bodies.find((body) => JSON.stringify(body).length > 1_100_000)).toHaveLength(1);
  });
});
