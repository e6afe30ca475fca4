import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Clock } from '#common/time/clock';
import { EtcdError } from '#engine/etcd/errors';
import { createFeatureChecker } from '#engine/etcd/features';
import type { EtcdReader, MemberStatus } from '#engine/etcd/interfaces';
import { EtcdConnection } from '#lsp/connections/etcd/etcdConnection';
import type { MeasuredList } from '#lsp/connections/openConnection';
import { etcdSource } from '#engine/sources/etcdSource';
import { scriptedError, scriptedEtcd, type ScriptStep } from '#test/etcd/scriptedEtcd';

const minute = 60_000;

/** A connection on fake timers. Its n-th stream follows the n-th script. */
function connection(streams: readonly (readonly ScriptStep[])[]) {
  const clock: Clock = { now: () => Date.now(), monotonic: () => Date.now() };
  const onChange = vi.fn();
  const { reader: scripted } = scriptedEtcd({ streams });
  const reader: EtcdReader = {
    ...scripted,
    status: (endpoint, options) =>
      options?.signal?.aborted === true
        ? Promise.reject(scriptedError('cancelled'))
        : Promise.resolve({ endpoint, version: '3.7.0' } as MemberStatus),
  };
  const open = new EtcdConnection({
    name: 'x',
    id: { kind: 'etcd', id: 'x' },
    source: etcdSource({
      reader,
      root: '/registry',
      encryption: undefined,
      features: createFeatureChecker(clock),
    }),
    access: { endpoints: [] },
    clock,
    onChange,
  });
  /** Does what the engine does when etcd refuses a stream. */
  const fallBack = (): void => {
    open.requireEtcd('keys').features.markUnsupported('RangeStream');
    open.noteStream('refused');
  };
  const probe = () => open.probe(new AbortController().signal, 'connect');
  return { open, onChange, fallBack, probe, reader };
}

const { message } = scriptedError('unimplemented');
const refusal = [
  new EtcdError({ code: 'unimplemented', message, endpoint: 'script:1', method: 'rangeStream' }),
];
const answer: readonly ScriptStep[] = [{ kvs: [], count: 0n, more: false, revision: 1n }];

/** The answer that the status bar gets. */
const shown = (open: EtcdConnection) => open.status(true).rangeStream;

beforeEach(() => {
  vi.useFakeTimers({ now: 1_000_000 });
});

afterEach(() => {
  vi.useRealTimers();
});

describe('marking RangeStream as unsupported', () => {
  it('keeps the answer after the ten minutes, without a timer', async () => {
    const { open, fallBack } = connection([refusal]);
    fallBack();
    expect(vi.getTimerCount()).toBe(0);
    await vi.advanceTimersByTimeAsync(11 * minute);
    expect(shown(open)).toEqual({ answer: 'notSupported' });
    expect(open.rangeStream()).toEqual({ answer: 'notSupported' });
    expect(open.requireEtcd('keys').features.supports('RangeStream')).toBe(true);
  });

  it('shows an upgrade that a probe finds, while lists use pages for the rest of the ten minutes', async () => {
    const { open, fallBack, probe } = connection([answer]);
    fallBack();
    await vi.advanceTimersByTimeAsync(5 * minute);
    await probe();
    expect(shown(open)).toEqual({ answer: 'supported', retryAt: 1_000_000 + 10 * minute });
    expect(open.rangeStream().answer).toBe('notSupported');
    await vi.advanceTimersByTimeAsync(5 * minute);
    expect(open.rangeStream().answer).toBe('supported');
    expect(shown(open)).toEqual({ answer: 'supported' });
  });

  it("shows that lists use pages after a refusal that was not a list's, such as a watch's", async () => {
    const { open, probe } = connection([answer]);
    await probe();
    open.requireEtcd('keys').features.markUnsupported('RangeStream');
    expect(shown(open)).toEqual({ answer: 'supported', retryAt: 1_000_000 + 10 * minute });
  });

  it('shows an upgrade that a later list finds', async () => {
    const { open, fallBack, onChange } = connection([refusal]);
    fallBack();
    await vi.advanceTimersByTimeAsync(11 * minute);
    onChange.mockClear();
    open.noteStream('streamed');
    expect(shown(open)).toEqual({ answer: 'supported' });
    open.noteStream('streamed');
    expect(onChange).toHaveBeenCalledTimes(1);
  });

  it("replaces a probe's answer that etcd streams", async () => {
    const { open, fallBack, probe } = connection([answer]);
    await probe();
    fallBack();
    expect(shown(open)).toEqual({ answer: 'notSupported' });
  });

  it('still blames the proxy that a probe found', async () => {
    const byProxy = new EtcdError({
      code: 'unimplemented',
      message: 'RangeStream is not supported by the gRPC proxy',
      endpoint: 'script:1',
      method: 'rangeStream',
    });
    const { open, fallBack, probe } = connection([[byProxy]]);
    await probe();
    fallBack();
    expect(shown(open)).toEqual({ answer: 'notSupported', byProxy: true });
  });

  it('is hidden while the gate is off, and kept for when it is on again', () => {
    const { open, fallBack } = connection([refusal]);
    fallBack();
    expect(open.status(false)).toMatchObject({ rangeStream: { answer: 'gateOff' } });
    expect(open.status(true)).toMatchObject({ rangeStream: { answer: 'notSupported' } });
  });

  it('sends no change and leaves no timer after the connection is closed', async () => {
    const { open, fallBack, onChange } = connection([refusal]);
    fallBack();
    open.close();
    onChange.mockClear();
    await vi.advanceTimersByTimeAsync(20 * minute);
    expect(onChange).not.toHaveBeenCalled();
    expect(vi.getTimerCount()).toBe(0);
  });
});

describe('a probe', () => {
  it('reports an outage if no member answers, whatever the gate says', async () => {
    const { open, reader } = connection([answer]);
    reader.status = () => Promise.reject(scriptedError('unavailable', 'Connection dropped'));
    await open.probe(new AbortController().signal, 'refresh');
    const unreachable = { since: 1_000_000, cause: 'probe' };
    expect(open.status(true)).toMatchObject({ unreachable, rangeStream: { answer: 'unknown' } });
    expect(open.status(false)).toMatchObject({ unreachable });
    open.close();
    expect(vi.getTimerCount()).toBe(0);
  });

  it('no longer reports RangeStream as supported during an outage', async () => {
    const { open, reader } = connection([answer]);
    await open.probe(new AbortController().signal, 'refresh');
    expect(open.status(true).rangeStream.answer).toBe('supported');
    reader.status = () => Promise.reject(scriptedError('unavailable', 'Connection dropped'));
    await open.probe(new AbortController().signal, 'refresh');
    const { rangeStream, unreachable } = open.status(true);
    expect(rangeStream).toEqual({ answer: 'unknown', reason: unreachable!.reason });
    open.close();
  });

  it('changes nothing if it is cancelled', async () => {
    const { open } = connection([answer]);
    await open.probe(new AbortController().signal, 'refresh');
    const before = open.status(true);
    expect(before.members).toMatchObject([{ version: '3.7.0' }]);
    const cancelled = { failure: { code: 'cancelled' } };
    await expect(open.probe(AbortSignal.abort(), 'refresh')).rejects.toMatchObject(cancelled);
    expect(open.status(true)).toEqual(before);
  });

  it.each([
    [refusal, { answer: 'notSupported' }],
    [answer, { answer: 'supported' }],
    [[], { answer: 'unknown', reason: 'The stream ended without a message.' }],
    [[scriptedError('deadline')], { answer: 'unknown', reason: expect.any(String) as string }],
  ] as const)('maps the stream %o to %o', async (stream, expected) => {
    const { open, probe } = connection([stream]);
    expect(open.rangeStream().answer).toBe('unknown');
    await probe();
    expect(open.status(true)).toMatchObject({
      probing: false,
      probedAt: 1_000_000,
      rangeStream: expected,
    });
  });
});

it('refuses an etcd that needs a user, if the connection has none', async () => {
  const { open, reader } = connection([answer]);
  reader.range = () => Promise.reject(scriptedError('userEmpty'));
  await expect(open.requireAnswer(new AbortController().signal)).rejects.toMatchObject({
    code: 'userEmpty',
  });
});

it.each([
  ['refuses a client certificate that names no etcd user', 'nobody', 'refused'],
  ['accepts a client certificate whose user may not read everything', undefined, 'connected'],
])('%s', async (_, unknownUser, expected) => {
  const { open, reader } = connection([answer]);
  const denied = { user: undefined, key: Uint8Array.of(1), rangeEnd: undefined, unknownUser };
  reader.range = () => Promise.reject(scriptedError('permissionDenied').with({ denied }));
  const outcome = await open.requireAnswer(new AbortController().signal).then(
    () => 'connected',
    () => 'refused',
  );
  expect(outcome).toBe(expected);
});

it('gives a list the count of its own prefix, and only once', () => {
  const { open } = connection([answer]);
  const [pods, nodes] = [Uint8Array.of(1), Uint8Array.of(2)];
  const measured = { keyPrefix: pods } as unknown as MeasuredList;
  open.noteMeasured(measured);
  const taken = [nodes, pods, pods].map((prefix) => open.takeMeasured(prefix));
  expect(taken).toEqual([undefined, measured, undefined]);
});

it('sends a status for the first streamed list, but not for each one', () => {
  const { open, onChange } = connection([answer]);
  open.noteStream('streamed');
  open.noteStream('streamed');
  expect(onChange).toHaveBeenCalledOnce();
  expect(open.status(true)).toMatchObject({ probeCause: 'list' });
});
