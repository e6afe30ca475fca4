/** Checks on every etcd that a feed's events add up to the stored data, also after faults. */
import { getEventListeners } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { connect } from '#engine/etcd/connect';
import { createFeatureChecker } from '#engine/etcd/features';
import type { EtcdReader } from '#engine/etcd/interfaces';
import { systemClock } from '#common/time/clock';
import type { RequestRecord } from '#engine/store/interfaces';
import type { FeedEvent, FeedOptions } from '#engine/store/watch/watchInterfaces';
import { etcdVersions, sizedVersions } from '#test/etcd/etcdServer';
import { notReadOnly } from '#test/etcd/readOnly';
import { startRecordingProxy, type RecordingProxy } from '#test/etcd/recordingProxy';
import { FoldedState } from '#test/lists/foldedState';
import { follow, type Following } from '#test/lists/followedFeed';
import {
  newest,
  sharedSubject,
  startSubject,
  subjectNames,
  type SharedSubject,
  type StoreSubject,
} from '#test/lists/storeSubjects';
import { takeTold, testFeeds, type TestFeeds } from '#test/lists/testFeed';
import { startFaultProxy, type FaultProxy } from '#test/network/faultProxy';
import { waitFor } from '#test/waitFor';

/** Two pages. */
const many = 10_100;
const subjects = subjectNames(sizedVersions(etcdVersions));
const large = 3_000;
const flowControlWindow = 8 * 1024 * 1024;
const text = (value: string): Uint8Array => new TextEncoder().encode(value);

/** Opens a subject for a suite, and checks afterwards that the feeds only read. */
function useFeeds(open: () => Promise<SharedSubject>) {
  let subject: SharedSubject;
  let recording: RecordingProxy;
  let reader: EtcdReader;
  beforeAll(async () => {
    subject = await open();
    recording = await startRecordingProxy(subject.endpoint);
    reader = connect({ endpoints: [recording.endpoint] });
  });
  afterAll(async () => {
    reader.close();
    await recording.close();
    await subject.stop();
    expect(recording.everPaths).toContain('/etcdserverpb.Watch/Watch');
    expect(notReadOnly(recording.everPaths)).toEqual([]);
  });

  /** Feeds over a connection that a test may break. */
  async function breakable(
    prefix: string,
    byteBudget = -1,
  ): Promise<{ feeds: TestFeeds; proxy: FaultProxy }> {
    const proxy = await startFaultProxy(subject.endpoint);
    const own = connect({ endpoints: [proxy.endpoint], byteBudget });
    onTestFinished(async () => {
      own.close();
      await proxy.close();
    });
    return { feeds: testFeeds({ etcd: own, root: subject.root, resourcePrefix: prefix }), proxy };
  }

  const feedsOf = (resourcePrefix: string, stream = false): TestFeeds =>
    testFeeds({ etcd: reader, root: subject.root, resourcePrefix, stream });

  const differences = ({ state }: Following, prefix: string): Promise<string[]> =>
    state.differences(reader, `${subject.root}${prefix}/`);

  return { breakable, feedsOf, differences, reader: () => reader, recording: () => recording };
}

describe.each(subjects)('a feed over %s', (name) => {
  let subject: SharedSubject;
  const { breakable, feedsOf, differences, reader, recording } = useFeeds(async () => {
    subject = await sharedSubject(name);
    const entries = Array.from(
      { length: many },
      (_, i) => [`${subject.root}/many/${String(i).padStart(5, '0')}`, text(`value ${i}`)] as const,
    );
    await subject.writer.bulkLoad(entries);
    return subject;
  });

  it('syncs the stored objects, by stream and by pages', async () => {
    const revision = await subject.writer.revision();
    for (const stream of [true, false]) {
      const requests: RequestRecord[] = [];
      const feeds = feedsOf('/many', stream);
      const following = follow(feeds, {
        onRequest: (record, state) => {
          if (state === 'done') requests.push(record);
        },
      });
      await following.until(revision);
      expect(following.state.objects.size).toBe(many);
      expect(await differences(following, '/many')).toEqual([]);
      const pages = ['list', 'list'];
      const operations = requests.map(({ operation }) => operation);
      if (!stream) expect(operations).toEqual(pages);
      else {
        expect(operations).toEqual(
          subject.hasRangeStream ? ['listStream'] : ['listStream', ...pages],
        );
      }
      expect(feeds.features.supports('RangeStream')).toBe(!stream || subject.hasRangeStream);
      const paged = requests.filter(({ operation }) => operation === 'list');
      expect(paged.map((page) => page.limit)).toEqual(paged.map(() => 10_000n));
      expect(paged.map((page) => page.revision > 0n)).toEqual(paged.map((_, i) => i > 0));
      await following.stop();
    }
  });

  it('delivers changes once and in order during heavy writes', async () => {
    const key = (i: number): string => `${subject.root}/busy/${i % 37}`;
    for (let i = 0; i < 40; i++) await subject.writer.put(key(i), text(`before ${i}`));
    const writing = (async () => {
      for (let i = 0; i < 300; i++) {
        if (i % 5 === 4) await subject.writer.delete(key(i));
        else await subject.writer.put(key(i), text(`${i}`));
        // The embedded etcd runs in this process, so yield to let the feed run.
        await setImmediate();
      }
    })();
    const following = follow(feedsOf('/busy', true));
    await writing;
    const last = await subject.writer.put(key(0), text('the last one'));
    await following.until(last);
    expect(await differences(following, '/busy')).toEqual([]);
    expect(following.state.changes.length).toBeGreaterThan(0);
  });

  it('rejects a revision that etcd has not reached', async () => {
    const afterRevision = (await subject.writer.revision()) + 1_000_000_000n;
    const following = follow(feedsOf('/none'), { afterRevision }, afterRevision);
    expect(await following.ended).toMatchObject({ code: 'tooLargeResourceVersion', status: 504 });
  });

  // The remaining tests do not depend on the etcd version.
  if (name !== newest()) return;

  it('resumes every time the connection breaks', async () => {
    const { feeds, proxy } = await breakable('/cut');
    let resumed = 0;
    const following = follow(feeds, { onResumed: () => resumed++ });
    await following.until(1n);
    let last = 0n;
    for (let i = 0; i < 300; i++) {
      if (i % 50 === 25) proxy.cut();
      last = await subject.writer.put(`${subject.root}/cut/${i % 11}`, text(`${i}`));
    }
    await following.until(last);
    expect(following.state.changes).toHaveLength(300);
    expect(resumed).toBeGreaterThan(0);
    expect(await differences(following, '/cut')).toEqual([]);
  });

  it('applies backpressure while its consumer is slow', async () => {
    const value = new Uint8Array(1_000_000).fill(0x78);
    const { feeds, proxy } = await breakable('/slow', 3_500_000);
    const start = await subject.writer.put(`${subject.root}/slow/0`, text('first'));
    const iterator = feeds.open({ afterRevision: start })[Symbol.asyncIterator]();
    const next = async (): Promise<FeedEvent> => {
      const step = await iterator.next();
      if (step.done === true) throw new Error('the feed ended');
      return step.value;
    };
    const first = next();
    await subject.writer.put(`${subject.root}/slow/0`, value);
    const told = await first;
    // Writes made before the watch opens arrive in one message, however large.
    for (let i = 1; i < 40; i++) await subject.writer.put(`${subject.root}/slow/${i}`, value);
    const last = await subject.writer.put(`${subject.root}/slow/last`, text('last'));
    const state = new FoldedState(start);
    state.objects.set(`${subject.root}/slow/0`, { value: text('first'), modRevision: start });
    state.fold(told);
    // Wait until etcd has sent all it can before the consumer continues.
    let before = -1;
    await waitFor(
      () => {
        const passed = proxy.passed('toClient');
        const isStill = passed === before;
        before = passed;
        return isStill;
      },
      { intervalMs: 300 },
    );
    // An oversized first message is refused after at most one window. Fragments follow.
    expect(before).toBeLessThan(2 * flowControlWindow + 8_000_000);
    while (state.revision < last) state.fold(await next());
    await iterator.return?.();
    expect(proxy.passed('toClient')).toBeGreaterThan(40_000_000);
    expect(await state.differences(reader(), `${subject.root}/slow/`)).toEqual([]);
  });

  it('cancels its call and removes its listeners when left or aborted', async () => {
    const stop = new AbortController();
    const start = await subject.writer.put(`${subject.root}/left/a`, text('1'));
    const options = { afterRevision: start - 1n, signal: stop.signal };
    const cancel = 8;
    recording().clear();
    await takeTold(feedsOf('/left').open(options), 1);
    await expect.poll(() => recording().calls.at(-1)?.clientReset).toBe(cancel);
    expect(getEventListeners(stop.signal, 'abort')).toEqual([]);

    recording().clear();
    const waiting = takeTold(feedsOf('/left').open(options), 2).catch((error: unknown) => error);
    await expect.poll(() => recording().calls.at(-1)?.replyLengths.length).toBeTruthy();
    stop.abort();
    expect(await waiting).toMatchObject({ code: 'cancelled' });
    await expect.poll(() => recording().calls.at(-1)?.clientReset).toBe(cancel);
    expect(getEventListeners(stop.signal, 'abort')).toEqual([]);
  });
});

describe.each(subjects)('a feed on a dedicated %s', (name) => {
  let subject: StoreSubject;
  const { breakable, feedsOf, differences, reader } = useFeeds(async () => {
    // Own etcd: these tests compact it or check exact revisions.
    subject = await startSubject(name);
    return { ...subject, root: '/registry' };
  });

  it('fails with 410 when the next revision is compacted, at the start or on resume', async () => {
    const { feeds, proxy } = await breakable('/old');
    const known = await subject.writer.put('/registry/old/a', text('1'));
    const following = follow(feeds);
    await following.until(known);
    await proxy.refuse();
    proxy.cut();
    await subject.writer.put('/registry/old/a', text('2'));
    const compacted = await subject.writer.put('/registry/old/a', text('3'));
    await subject.writer.compact(compacted);
    await proxy.heal();
    const expired = {
      code: 'expired',
      status: 410,
      message: 'The resourceVersion for the provided watch is too old.',
    };
    expect(await following.ended).toMatchObject(expired);
    const late = follow(feeds, { afterRevision: known }, known);
    expect(await late.ended).toMatchObject(expired);
  });

  it('resumes when only delivered revisions are compacted', async () => {
    const { feeds, proxy } = await breakable('/kept');
    const following = follow(feeds);
    const told = await subject.writer.put('/registry/kept/a', text('1'));
    await following.until(told);
    await proxy.refuse();
    proxy.cut();
    await subject.writer.compact(told);
    const last = await subject.writer.put('/registry/kept/a', text('2'));
    await proxy.heal();
    await following.until(last);
    expect(await differences(following, '/kept')).toEqual([]);
  });

  it('delivers an event whose previous value is compacted', async () => {
    const before = await subject.writer.put('/registry/gone/a', text('1'));
    const compacted = await subject.writer.put('/registry/gone/a', text('2'));
    await subject.writer.compact(compacted);
    const events = feedsOf('/gone').open({ afterRevision: before })[Symbol.asyncIterator]();
    const first = await events.next();
    await events.return?.();
    expect(first.value).toMatchObject({ type: 'modified', revision: compacted });
  });

  it('reports progress on request, only if etcd’s notifications are reliable', async () => {
    const features = createFeatureChecker(systemClock);
    const stop = new AbortController();
    onTestFinished(() => {
      stop.abort();
    });
    await features.checkAll(reader(), stop.signal);
    const feeds = testFeeds({ etcd: reader(), resourcePrefix: '/asked', features });
    const events: string[] = [];
    let progress: bigint | undefined;
    const feed = feeds.open({ signal: stop.signal });
    const done = (async () => {
      for await (const event of feed) {
        events.push(event.type);
        if (event.type === 'progress') progress ??= event.revision;
      }
    })().catch(() => undefined);
    await expect.poll(() => events).toContain('syncEnd');
    const elsewhere = await subject.writer.put('/registry/elsewhere/a', text('1'));
    const asking = setInterval(() => {
      feed.requestProgress();
    }, 50);
    onTestFinished(() => {
      clearInterval(asking);
    });
    if (features.supports('RequestWatchProgress')) {
      await waitFor(() => progress !== undefined, { what: 'progress' });
      expect(progress).toBe(elsewhere);
    } else {
      await expect.poll(() => bookmarks(feeds)).toBeGreaterThan(2);
      await subject.writer.put('/registry/asked/a', text('1'));
      await expect.poll(() => events).toContain('created');
      expect(events).toEqual(['syncEnd', 'created']);
    }
    stop.abort();
    await done;
  });

  // The remaining tests do not depend on the etcd version.
  if (name !== newest()) return;

  it('resumes inside a revision that arrives in fragments', async () => {
    // Long keys, since a deletion carries no value.
    const value = text('x');
    const keys = Array.from(
      { length: large },
      (_, i) => `/registry/parts/${String(i).padStart(4_000, '0')}`,
    );
    const start = await subject.writer.revision();
    await subject.writer.bulkLoad(keys.map((key) => [key, value] as const));
    const loaded = await subject.writer.revision();
    // The single message exceeds this budget, so the feed switches to fragments.
    const { feeds, proxy } = await breakable('/parts', 3_500_000);
    const interruptions: string[] = [];
    const options: FeedOptions = {
      afterRevision: start,
      onInterrupted: ({ error }) => interruptions.push(error.message),
    };
    const following = follow(feeds, options, start);
    await waitFor(() => following.state.changes.length === large, { timeoutMs: 60_000 });
    expect(following.state.revision).toBe(loaded);
    expect(interruptions).toHaveLength(1);
    proxy.cutAfter(5_000_000);
    const gone = await subject.writer.deletePrefix('/registry/parts/');
    await waitFor(() => following.state.changes.length === 2 * large, { timeoutMs: 60_000 });
    expect(following.state.revision).toBe(gone);
    expect(interruptions[0]).toContain('larger than max');
    expect(interruptions).toHaveLength(2);
    expect(new Set(following.state.changes).size).toBe(2 * large);
    expect(following.state.objects.size).toBe(0);
  });
});

async function bookmarks({ metrics }: TestFeeds): Promise<number> {
  const all = await metrics.registry.getMetricsAsJSON();
  return all.find(({ name }) => name === 'etcd_bookmark_total')?.values[0]?.value ?? 0;
}
