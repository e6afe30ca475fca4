import { describe, expect, it } from 'vitest';
import type { ToWorker } from '#selectors/language/worker/messages';
import {
  DocumentWorker,
  GRACE_MS,
  TIMEOUT_MS,
  type HeldDocument,
  type ThreadHooks,
} from '#lsp/language/worker/documentWorker';
import { Timers } from '../support';
import { EMPTY_ANALYSIS } from '#selectors/language/documentAnalysis';

const empty = EMPTY_ANALYSIS;

class ScriptedThread {
  readonly sent: ToWorker[] = [];
  stopped = 0;
  ended = false;
  constructor(readonly hooks: ThreadHooks) {}

  get asked(): number[] {
    return this.sent.flatMap((message) => (message.kind === 'request' ? [message.id] : []));
  }

  get handed(): string[] {
    return this.sent.flatMap((message) =>
      message.kind === 'text' ? [`${message.document.uri} ${message.document.version}`] : [],
    );
  }

  /** Answers the latest request. */
  answer(answer: unknown = empty): void {
    this.hooks.received({ id: this.asked.at(-1)!, result: answer });
  }
}

function setUp() {
  const threads: ScriptedThread[] = [];
  const timers = new Timers();
  const faults: string[] = [];
  const worker = new DocumentWorker({
    startThread: (hooks) => {
      const thread = new ScriptedThread(hooks);
      threads.push(thread);
      return {
        send: (message) => thread.sent.push(message),
        cancel: (id) => {
          thread.stopped = id;
        },
        end: () => {
          thread.ended = true;
        },
      };
    },
    after: timers.after,
    fault: (text) => faults.push(text),
  });
  return { worker, threads, timers, faults };
}

/** Changes in place, as an editor's documents do. */
class Held implements HeldDocument {
  readonly languageId = 'yaml';
  constructor(
    readonly uri: string,
    public version = 1,
  ) {}

  getText(): string {
    return `text ${this.version} of ${this.uri}`;
  }
}

const held = (uri: string, version = 1) => new Held(uri, version);

/** The promise's value, or 'waiting' if it is still pending. */
async function settled<T>(asked: Promise<T>): Promise<T | 'waiting'> {
  await Promise.resolve();
  return Promise.race([asked, Promise.resolve('waiting' as const)]);
}

describe('DocumentWorker', () => {
  it('starts its thread on the first request, sends each version once, and returns the answer', async () => {
    const { worker, threads, timers } = setUp();
    expect(threads).toHaveLength(0);
    const first = worker.request(held('a'), 'analyze', null);
    const second = worker.request(held('a'), 'completionContextAt', 3);
    const [thread] = threads;
    expect(thread!.handed).toEqual(['a 1']);
    thread!.answer();
    thread!.hooks.received({ id: thread!.asked[1]!, result: undefined });
    expect(await first).toEqual({ answered: true, value: empty });
    expect(await second).toEqual({ answered: true, value: undefined });
    expect(timers.size).toBe(0);
    void worker.request(held('a', 2), 'analyze', null);
    expect(threads).toHaveLength(1);
    expect(thread!.handed).toEqual(['a 1', 'a 2']);
  });

  it('sends one request at a time, in order', () => {
    const { worker, threads } = setUp();
    for (const uri of ['a', 'b', 'c']) void worker.request(held(uri), 'analyze', null);
    expect(threads[0]!.handed).toEqual(['a 1']);
    threads[0]!.answer();
    expect(threads[0]!.handed).toEqual(['a 1', 'b 1']);
  });

  it('ends the thread on a timeout, and sends the other requests to a new one', async () => {
    const { worker, threads, timers } = setUp();
    const slow = worker.request(held('slow'), 'analyze', null);
    const other = worker.request(held('other'), 'analyze', null);
    timers.pass(TIMEOUT_MS);
    expect(await slow).toEqual({ answered: false, why: 'tooLong' });
    expect(threads.map(({ ended }) => ended)).toEqual([true, false]);
    expect(threads[1]!.handed).toEqual(['other 1']);
    threads[1]!.answer();
    expect(await other).toEqual({ answered: true, value: empty });
    expect(timers.size).toBe(0);
  });

  it('sends the custom resources to each thread before its first request', async () => {
    const { worker, threads, timers } = setUp();
    const known = [
      {
        group: 'example.com',
        plural: 'widgets',
        otherNames: [],
        namespaced: undefined,
        selectablePaths: undefined,
      },
    ];
    expect(worker.setCustomResources(known)).toBe(true);
    expect(worker.setCustomResources(known)).toBe(false);
    expect(threads).toHaveLength(0);
    const slow = worker.request(held('slow'), 'analyze', null);
    const other = worker.request(held('other'), 'analyze', null);
    timers.pass(TIMEOUT_MS);
    await slow;
    const kinds = threads.map(({ sent }) => sent.map(({ kind }) => kind));
    expect(kinds).toEqual([
      ['resources', 'text', 'request'],
      ['resources', 'text', 'request'],
    ]);
    threads[1]!.answer();
    await other;
    expect(worker.setCustomResources([])).toBe(true);
    expect(threads[1]!.sent.at(-1)).toEqual({ kind: 'resources', customResources: [] });
  });

  it('starts the timeout of a request only when it is sent', async () => {
    const { worker, threads, timers } = setUp();
    const big = worker.request(held('big'), 'analyze', null);
    const small = worker.request(held('small'), 'analyze', null);
    timers.pass(TIMEOUT_MS - 100);
    threads[0]!.answer();
    expect((await big).answered).toBe(true);
    timers.pass(TIMEOUT_MS - 100);
    expect(await settled(small)).toBe('waiting');
    threads[0]!.answer();
    expect((await small).answered).toBe(true);
    expect(threads).toHaveLength(1);
  });

  it('does not retry a version that timed out, but tries the next one', async () => {
    const { worker, threads, timers } = setUp();
    const document = held('slow');
    const slow = worker.request(document, 'analyze', null);
    timers.pass(TIMEOUT_MS);
    await slow;
    expect(await worker.request(document, 'selectorAt', 0)).toEqual({
      answered: false,
      why: 'tooLong',
    });
    expect(threads).toHaveLength(1);
    document.version = 2;
    void worker.request(document, 'analyze', null);
    expect(threads[1]!.handed).toEqual(['slow 2']);
  });

  it('blames a timeout on the analyzed version, not on a newer one', async () => {
    const { worker, threads, timers } = setUp();
    const document = held('a');
    const slow = worker.request(document, 'analyze', null);
    document.version = 2;
    timers.pass(TIMEOUT_MS);
    await slow;
    const mended = worker.request(document, 'analyze', null);
    expect(threads[1]!.handed).toEqual(['a 2']);
    threads[1]!.answer();
    expect((await mended).answered).toBe(true);
  });

  it('never sends a request that is outdated or cancelled while queued', async () => {
    const { worker, threads } = setUp();
    const document = held('a');
    void worker.request(held('b'), 'analyze', null);
    const outdated = [
      worker.request(document, 'analyze', null),
      worker.request(document, 'foldingRanges', null),
    ];
    document.version = 2;
    const stop = new AbortController();
    const cancelled = worker.request(document, 'semanticTokens', null, stop.signal);
    const wanted = worker.request(document, 'analyze', null);
    // Outdated requests leave the queue at once, so it does not grow with each keystroke.
    expect(await Promise.all(outdated)).toEqual([
      { answered: false, why: 'outdated' },
      { answered: false, why: 'outdated' },
    ]);
    stop.abort();
    threads[0]!.answer();
    expect(await cancelled).toEqual({ answered: false, why: 'cancelled' });
    expect(threads[0]!.handed).toEqual(['b 1', 'a 2']);
    expect(threads[0]!.asked).toHaveLength(2);
    threads[0]!.answer();
    expect((await wanted).answered).toBe(true);
  });

  it('cancels work only for the document that changed', async () => {
    const { worker, threads, timers } = setUp();
    const document = held('a');
    const old = worker.request(document, 'analyze', null);
    const other = worker.request(held('b'), 'analyze', null);
    const later = worker.request(document, 'selectorAt', 1);
    const [thread] = threads;
    worker.changed(held('b'));
    expect(thread!.stopped).toBe(0);
    document.version = 2;
    worker.changed(document);
    expect(await old).toEqual({ answered: false, why: 'outdated' });
    expect(await later).toEqual({ answered: false, why: 'outdated' });
    const [one] = thread!.asked;
    expect(thread!.stopped).toBe(one);
    thread!.hooks.received({ id: one!, cancelled: true });
    // The next request gets the full timeout.
    timers.pass(TIMEOUT_MS - 1);
    thread!.answer();
    expect((await other).answered).toBe(true);
    expect(thread!.asked).toHaveLength(2);
    expect(thread!.ended).toBe(false);
    expect(timers.size).toBe(0);
  });

  it('ends a thread that does not cancel in time, and blames no document', async () => {
    const { worker, threads, timers } = setUp();
    const document = held('a');
    void worker.request(document, 'analyze', null);
    document.version = 2;
    const next = worker.request(document, 'analyze', null);
    timers.pass(GRACE_MS - 1);
    expect(threads).toHaveLength(1);
    timers.pass(1);
    expect(threads.map(({ ended }) => ended)).toEqual([true, false]);
    expect(threads[1]!.handed).toEqual(['a 2']);
    threads[1]!.answer();
    expect((await next).answered).toBe(true);
  });

  it('blames no document for a thread that ends during a cancellation', async () => {
    const { worker, threads } = setUp();
    const first = held('a');
    void worker.request(first, 'analyze', null);
    worker.forget('a');
    const again = worker.request(held('a'), 'analyze', null);
    threads[0]!.hooks.ended({});
    threads[1]!.answer();
    expect((await again).answered).toBe(true);
  });

  it('fails only the running request when the thread runs out of memory', async () => {
    const { worker, threads, faults } = setUp();
    const huge = worker.request(held('huge'), 'analyze', null);
    const other = worker.request(held('other'), 'analyze', null);
    threads[0]!.hooks.ended({});
    expect(await huge).toEqual({ answered: false, why: 'ended' });
    expect(faults).toEqual([]);
    threads[1]!.answer();
    expect((await other).answered).toBe(true);
  });

  it('reports once that a thread cannot start, and blames no document', async () => {
    const { worker, threads, faults } = setUp();
    const asked = ['a', 'b', 'c'].map((uri) => worker.request(held(uri), 'analyze', null));
    for (const at of [0, 1, 2]) threads[at]!.hooks.ended({ fault: 'no such module' });
    const lost = { answered: false, why: 'fault' };
    expect(await Promise.all(asked)).toEqual([lost, lost, lost]);
    expect(faults).toEqual(['no such module']);
  });

  it('reports an internal error and keeps the thread', async () => {
    const { worker, threads, faults } = setUp();
    const asked = worker.request(held('a'), 'analyze', null);
    threads[0]!.hooks.received({ id: threads[0]!.asked[0]!, fault: 'Error: it' });
    expect(await asked).toEqual({ answered: false, why: 'fault' });
    expect(faults).toEqual(['Error: it']);
    expect(threads[0]!.ended).toBe(false);
  });

  it('tells the thread to forget a closed document, and drops its requests', async () => {
    const { worker, threads } = setUp();
    const asked = [
      worker.request(held('a'), 'analyze', null),
      worker.request(held('a'), 'foldingRanges', null),
    ];
    const other = worker.request(held('b'), 'analyze', null);
    worker.forget('a');
    expect(threads[0]!.sent.at(-1)).toEqual({ kind: 'forget', uri: 'a' });
    const closed = { answered: false, why: 'closed' };
    expect(await Promise.all(asked)).toEqual([closed, closed]);
    threads[0]!.answer();
    expect(threads[0]!.handed).toEqual(['a 1', 'b 1']);
    threads[0]!.answer();
    expect((await other).answered).toBe(true);
  });

  it('resends a document that is reopened at the same version', async () => {
    const { worker, threads } = setUp();
    void worker.request(held('a'), 'analyze', null);
    worker.forget('a');
    const again = worker.request(held('a'), 'analyze', null);
    threads[0]!.answer('of the text that was closed');
    expect(threads[0]!.handed).toEqual(['a 1', 'a 1']);
    threads[0]!.answer();
    expect(await again).toEqual({ answered: true, value: empty });
  });

  it('does not blame a reopened document for a timeout after it was closed', async () => {
    const { worker, threads, timers } = setUp();
    void worker.request(held('a'), 'analyze', null);
    worker.forget('a');
    timers.pass(TIMEOUT_MS);
    const again = worker.request(held('a'), 'analyze', null);
    threads[1]!.answer();
    expect((await again).answered).toBe(true);
  });

  it('ends its thread and answers nothing once it is disposed', async () => {
    const { worker, threads, timers } = setUp();
    const asked = [
      worker.request(held('a'), 'analyze', null),
      worker.request(held('b'), 'foldingRanges', null),
    ];
    worker.dispose();
    const closed = { answered: false, why: 'closed' };
    expect(await Promise.all(asked)).toEqual([closed, closed]);
    expect(threads[0]!.ended).toBe(true);
    expect(timers.size).toBe(0);
    expect(await worker.request(held('a'), 'analyze', null)).toEqual(closed);
    expect(threads).toHaveLength(1);
  });
});
