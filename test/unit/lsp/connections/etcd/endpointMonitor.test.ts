import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { EtcdError } from '#engine/etcd/errors';
import type { MemberStatus, RangeReply } from '#engine/etcd/interfaces';
import { EndpointMonitor } from '#lsp/connections/etcd/endpointMonitor';
import { findChange, type EtcdIdentity } from '#lsp/connections/etcd/etcdIdentity';
import { scriptedError } from '#test/etcd/scriptedEtcd';

const header = { clusterId: 1n, memberId: 2n, revision: 10n };
const HOUR = 3_600_000;

interface EtcdState {
  failure?: EtcdError | undefined;
  readFailure?: EtcdError;
  readHeader?: typeof header;
  wasSerializable?: boolean;
}

async function monitored(etcd: EtcdState = {}) {
  const checks: number[] = [];
  const ping = vi.fn<(endpoint: string) => Promise<void>>(() =>
    etcd.failure ? Promise.reject(etcd.failure) : Promise.resolve(),
  );
  const [onServerChanged, onReplaced, onRecovered] = [vi.fn(), vi.fn(), vi.fn()];
  const monitor: EndpointMonitor = new EndpointMonitor({
    endpoint: 'a:1',
    reader: {
      status: () => {
        checks.push(Date.now());
        if (etcd.failure) return Promise.reject(etcd.failure);
        return Promise.resolve({ version: '3.7.0', ...header } as MemberStatus);
      },
      testConnection: ping,
      range: (_, options) => {
        etcd.wasSerializable = options?.serializable === true;
        if (etcd.readFailure) return Promise.reject(etcd.readFailure);
        if (etcd.readHeader) monitor.noteAnswer(etcd.readHeader);
        return Promise.resolve({ kvs: [], revision: 10n } as unknown as RangeReply);
      },
    },
    namespaceKey: Uint8Array.of(1),
    clock: { now: () => Date.now(), monotonic: () => Date.now() },
    closed: new AbortController().signal,
    peerIdentity: () => undefined,
    onChange: () => undefined,
    onHang: () => undefined,
    onRecovered,
    onServerChanged,
    onReplaced,
  });
  await monitor.checkNow('probe');
  checks.splice(0);
  return { monitor, etcd, checks, ping, onServerChanged, onReplaced, onRecovered };
}

beforeEach(() => {
  vi.useFakeTimers({ now: 0 });
});

afterEach(() => {
  vi.useRealTimers();
});

describe('an endpoint that denies its status', () => {
  const failure = scriptedError('permissionDenied');

  it.each([
    [{ clusterId: 9n }, 'another cluster ID'],
    [{ revision: 4n }, 'revision 4, was 10'],
  ])('is identified by the header of a read: %o', async (change, evidence) => {
    const { monitor, etcd, onReplaced } = await monitored({ failure, readHeader: header });
    etcd.readHeader = { ...header, ...change };
    monitor.noteClosed();
    await monitor.checkNow('probe');
    expect(onReplaced.mock.calls).toEqual([[evidence]]);
  });

  it('is identified by its first reply, if it denies the Namespace too', async () => {
    const { monitor, onReplaced } = await monitored({ failure, readFailure: failure });
    monitor.noteAnswer(header);
    monitor.noteAnswer();
    await monitor.checkNow('probe');
    expect(onReplaced).not.toHaveBeenCalled();
    monitor.noteAnswer({ ...header, clusterId: 9n });
    expect(onReplaced).toHaveBeenCalledWith('another cluster ID');
  });

  it('needs a leader for the Namespace, unlike one that gives its status', async () => {
    expect((await monitored({ failure })).etcd.wasSerializable).toBe(false);
    expect((await monitored()).etcd.wasSerializable).toBe(true);
  });

  it('stays the same etcd when the user gains or loses the right', async () => {
    const { monitor, etcd, onReplaced } = await monitored({ failure, readFailure: failure });
    for (const next of [undefined, failure]) {
      etcd.failure = next;
      await monitor.checkNow('probe');
    }
    expect(onReplaced).not.toHaveBeenCalled();
  });
});

describe('EndpointMonitor', () => {
  it('sends nothing while the connection stays open', async () => {
    const { monitor, checks } = await monitored();
    await vi.advanceTimersByTimeAsync(HOUR);
    expect([checks, monitor.beforeCall()]).toEqual([[], undefined]);
  });

  it('backs off while etcd is down, and stops once it answers', async () => {
    const { monitor, etcd, checks, onServerChanged } = await monitored();
    etcd.failure = scriptedError('unavailable', 'Connection dropped');
    monitor.noteClosed();
    await vi.advanceTimersByTimeAsync(40_000);
    expect(checks).toEqual([0, 250, 750, 1750, 3750, 7750, 15_750, 25_750, 35_750]);
    expect(monitor.outage).toMatchObject({ since: 250, cause: 'closed' });
    etcd.failure = undefined;
    await vi.advanceTimersByTimeAsync(HOUR);
    expect([checks.length, monitor.outage]).toEqual([10, undefined]);
    // Once when it went down, and once when it came back.
    expect(onServerChanged).toHaveBeenCalledTimes(2);
  });

  it('backs off when a proxy closes each connection at once', async () => {
    const { monitor, checks, onServerChanged } = await monitored();
    onServerChanged.mockImplementation(() => {
      monitor.noteClosed();
    });
    monitor.noteClosed();
    await vi.advanceTimersByTimeAsync(40_000);
    expect([checks.length, monitor.outage]).toEqual([9, undefined]);
  });

  it('reports no outage while a stream continues, although new connections fail', async () => {
    const { monitor, etcd } = await monitored();
    etcd.failure = scriptedError('unavailable', 'Connection dropped');
    monitor.noteClosed();
    for (let chunk = 0; chunk < 100; chunk++) {
      await vi.advanceTimersByTimeAsync(200);
      expect(monitor.outage).toBeUndefined();
      monitor.noteAnswer();
    }
    await vi.advanceTimersByTimeAsync(20_000);
    expect(monitor.outage).toBeDefined();
  });

  it('ends an outage when etcd refuses a call, and does not retry a wrong password', async () => {
    const { monitor, etcd, checks } = await monitored();
    etcd.failure = scriptedError('unavailable', 'Connection dropped');
    await monitor.checkNow('probe');
    const message = 'etcdserver: authentication failed, invalid user ID or password';
    etcd.failure = new EtcdError({ code: 'authentication', message, endpoint: 'a:1' });
    monitor.noteFailure(etcd.failure);
    expect(monitor.outage).toBeUndefined();
    await vi.advanceTimersByTimeAsync(HOUR);
    expect(checks).toHaveLength(2);
    expect(monitor.member.problem).toContain('refused this user name and password');
  });

  it('notices a reply with another cluster ID, but not one without an ID', async () => {
    const { monitor, onReplaced } = await monitored();
    monitor.noteAnswer({ ...header, clusterId: 0n });
    expect(onReplaced).not.toHaveBeenCalled();
    monitor.noteAnswer({ ...header, clusterId: 9n });
    expect(onReplaced).toHaveBeenCalledWith('another cluster ID');
  });

  it('ends an outage at once when etcd refuses a permission', async () => {
    const { monitor, etcd } = await monitored();
    etcd.failure = scriptedError('unavailable', 'Connection dropped');
    await monitor.checkNow('probe');
    expect(monitor.outage).toBeDefined();
    monitor.noteFailure(scriptedError('unimplemented'));
    expect(monitor.outage).toBeUndefined();
  });

  it('checks at once when a connection closes after a stable time', async () => {
    const { monitor, checks } = await monitored();
    for (let n = 0; n < 2; n++) {
      monitor.noteClosed();
      await vi.advanceTimersByTimeAsync(HOUR);
    }
    expect(checks).toEqual([0, HOUR]);
  });

  it('checks again if the connection closes during a check', async () => {
    const { monitor, checks } = await monitored();
    const checking = monitor.checkNow('probe');
    monitor.noteClosed();
    await checking;
    await vi.advanceTimersByTimeAsync(HOUR);
    expect(checks).toHaveLength(2);
  });

  it('notices a member that is behind a revision that a list saw', async () => {
    const { monitor, onReplaced } = await monitored();
    monitor.noteAnswer({ ...header, revision: 50n });
    monitor.noteClosed();
    await monitor.beforeCall();
    expect(onReplaced).toHaveBeenCalledWith('revision 10, was 50');
  });
});

describe('while a call waits', () => {
  const silence = scriptedError('unavailable', 'it stopped answering');

  it('sends no ping as long as messages arrive, and none after the wait', async () => {
    const { monitor, ping } = await monitored();
    const endWait = monitor.hangs.noteWaiting();
    for (let chunk = 0; chunk < 100; chunk++) {
      await vi.advanceTimersByTimeAsync(1000);
      monitor.noteAnswer();
    }
    endWait();
    await vi.advanceTimersByTimeAsync(HOUR);
    expect(ping).not.toHaveBeenCalled();
  });

  it('reports no outage if etcd refuses the ping', async () => {
    const { monitor, ping, onServerChanged } = await monitored();
    const refusal = scriptedError('userEmpty', 'etcdserver: user name is empty');
    ping.mockRejectedValue(refusal);
    monitor.hangs.noteWaiting();
    await vi.advanceTimersByTimeAsync(3000);
    expect(ping).toHaveBeenCalledTimes(2);
    expect(onServerChanged).not.toHaveBeenCalled();
  });

  it('reports no outage if the reply arrives during the ping', async () => {
    const { monitor, ping, onServerChanged } = await monitored();
    ping.mockImplementation(() => {
      monitor.noteAnswer();
      return Promise.reject(silence);
    });
    await monitor.hangs.check();
    expect(ping).toHaveBeenCalledTimes(1);
    expect(onServerChanged).not.toHaveBeenCalled();
  });

  it('reports an outage if no connection answers, and checks at once when the reply arrives', async () => {
    const { monitor, etcd, ping, onRecovered } = await monitored();
    etcd.failure = silence;
    monitor.hangs.noteWaiting();
    await vi.advanceTimersByTimeAsync(25_000);
    expect(monitor.outage).toMatchObject({ since: 1500, cause: 'request' });
    expect(ping).toHaveBeenCalledExactlyOnceWith('a:1');
    etcd.failure = undefined;
    monitor.noteAnswer();
    await vi.advanceTimersByTimeAsync(0);
    expect(monitor.outage).toBeUndefined();
    expect(onRecovered).toHaveBeenCalledTimes(1);
  });
});

describe('findChange', () => {
  const namespace = (createRevision: bigint, modRevision: bigint, byte: number) => ({
    namespace: {
      stored: { createRevision, modRevision, value: Uint8Array.of(byte) },
      revision: 10n,
    },
  });
  const none = { namespace: { stored: undefined, revision: 10n } };
  const before: EtcdIdentity = { version: '3.7.0', ...header, ...namespace(4n, 6n, 1) };

  it.each<[string, Partial<EtcdIdentity>, Partial<EtcdIdentity>]>([
    ['later writes', {}, { revision: 20n, ...namespace(4n, 15n, 2) }],
    ['another member that lags', {}, { memberId: 3n, revision: 9n }],
    ['a Namespace that cannot be read', {}, { namespace: undefined }],
    ['a Namespace that was created since', none, { revision: 20n, ...namespace(11n, 11n, 1) }],
  ])('accepts %s', (_, earlier, now) => {
    expect(findChange({ ...before, ...earlier }, { ...before, ...now })).toBeUndefined();
  });

  const other = 'another kube-system Namespace';
  it.each<[string, Partial<EtcdIdentity>, Partial<EtcdIdentity>]>([
    ['version 3.6.1, was 3.7.0', {}, { version: '3.6.1' }],
    ['another cluster ID', {}, { clusterId: 9n }],
    ['revision 9, was 10', {}, { revision: 9n }],
    [other, {}, namespace(4n, 6n, 2)],
    [other, {}, namespace(5n, 6n, 1)],
    [other, {}, namespace(4n, 5n, 1)],
    [other, {}, none],
    [other, none, {}],
  ])('finds %s (%#)', (evidence, earlier, now) => {
    expect(findChange({ ...before, ...earlier }, { ...before, ...now })).toBe(evidence);
  });
});
