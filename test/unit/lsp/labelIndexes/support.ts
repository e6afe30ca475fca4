import { setMaxListeners } from 'node:events';
import type { Clock } from '#common/time/clock';
import { compareBytes, nextKey, utf8 } from '#common/cluster/bytes';
import { silentLog } from '#common/process/log';
import type { EtcdError } from '#engine/etcd/errors';
import { createFeatureChecker } from '#engine/etcd/features';
import type {
  CallOptions,
  EtcdReader,
  KeyValue,
  MemberStatus,
  RangeReply,
  RangeRequest,
} from '#engine/etcd/interfaces';
import { ConnectionHolder } from '#lsp/connections/connectionHolder';
import { EtcdConnection } from '#lsp/connections/etcd/etcdConnection';
import { etcdSource } from '#engine/sources/etcdSource';
import { ServerSettings } from '#lsp/editor/settings';
import { LabelStore } from '#lsp/labelIndexes/labelStore';
import { scriptedError, scriptedEtcd } from '#test/etcd/scriptedEtcd';

export class FakeClock implements Clock {
  private at = 1_000_000;
  now = (): number => this.at;
  monotonic = (): number => this.at;
  pass(ms: number): void {
    this.at += ms;
  }
}

/** An in-memory etcd whose reads a test can delay. */
export class FakeEtcd {
  readonly requests: RangeRequest[] = [];
  /** The highest number of concurrent reads so far. */
  most = 0;
  cancelled = 0;
  failure: EtcdError | undefined;
  byteBudget = -1;
  private inFlight = 0;
  private held: (() => void)[] | undefined;
  private readonly values = new Map<string, Uint8Array>();
  private sorted: { key: Uint8Array; value: Uint8Array }[] | undefined;

  put(key: string, value: Uint8Array): void {
    this.values.set(key, value);
    this.sorted = undefined;
  }

  /** Blocks reads until `release` is called. */
  hold(): void {
    this.held ??= [];
  }

  release(): void {
    const { held = [] } = this;
    this.held = undefined;
    for (const go of held) go();
  }

  get waiting(): number {
    return this.held?.length ?? 0;
  }

  /** Prefixes that were read, in order, pages of one list counted once. */
  get lists(): string[] {
    const keys = this.requests.map(({ key }) => Buffer.from(key).toString());
    return keys.filter((key) => key.endsWith('/'));
  }

  async range(request: RangeRequest, options: CallOptions = {}): Promise<RangeReply> {
    const { signal, endpoint, serializable } = options;
    // A new connection reads one key of each endpoint, to identify its etcd. It also reads the
    // Kubernetes version, without waiting for a leader.
    if (endpoint !== undefined || serializable === true) return this.reply(request);
    this.requests.push(request);
    this.inFlight++;
    this.most = Math.max(this.most, this.inFlight);
    try {
      await this.turn(signal);
      if (this.failure !== undefined) throw this.failure;
      return this.reply(request);
    } finally {
      this.inFlight--;
    }
  }

  private async turn(signal: AbortSignal | undefined): Promise<void> {
    // As in a connection's queue: many reads listen to one signal.
    if (signal) setMaxListeners(0, signal);
    await new Promise<void>((resolve, reject) => {
      const stop = (): void => {
        this.cancelled++;
        reject(scriptedError('cancelled'));
      };
      if (signal?.aborted === true) {
        stop();
        return;
      }
      signal?.addEventListener('abort', stop, { once: true });
      const go = (): void => {
        signal?.removeEventListener('abort', stop);
        resolve();
      };
      if (this.held === undefined) setImmediate(go);
      else this.held.push(go);
    });
  }

  private reply({ key, rangeEnd, limit = 0n, keysOnly }: RangeRequest): RangeReply {
    const sorted = (this.sorted ??= [...this.values]
      .map(([name, value]) => ({ key: utf8(name), value }))
      .sort((a, b) => compareBytes(a.key, b.key)));
    const before = (end: Uint8Array): number => {
      let [low, high] = [0, sorted.length];
      while (low < high) {
        const middle = (low + high) >> 1;
        if (compareBytes(sorted[middle]!.key, end) < 0) low = middle + 1;
        else high = middle;
      }
      return low;
    };
    const inRange = sorted.slice(before(key), before(rangeEnd ?? nextKey(key)));
    const taken = limit > 0n ? inRange.slice(0, Number(limit)) : inRange;
    const kvs = taken.map((each): KeyValue => ({
      key: each.key,
      value: keysOnly === true ? new Uint8Array(0) : each.value,
      createRevision: 1n,
      modRevision: 1n,
      version: 1n,
      lease: 0n,
    }));
    return {
      kvs,
      count: BigInt(inRange.length),
      more: taken.length < inRange.length,
      revision: 7n,
      bytes: kvs.reduce((sum, each) => sum + each.key.length + each.value.length + 20, 20),
      endpoint: 'fake:1',
    };
  }
}

export interface PodGiven {
  readonly labels?: Readonly<Record<string, string>>;
  readonly phase?: string;
  /** Minimum size of the value, in bytes. */
  readonly size?: number;
}

export function pod(namespace: string, name: string, given: PodGiven = {}): Uint8Array {
  const { labels = {}, phase = 'Running', size = 0 } = given;
  return utf8(
    JSON.stringify({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, namespace, labels, annotations: { padding: 'x'.repeat(size) } },
      status: { phase },
    }),
  );
}

export function putPods(
  etcd: FakeEtcd,
  namespace: string,
  count: number,
  given: (i: number) => PodGiven = () => ({ labels: { app: namespace } }),
): void {
  for (let i = 0; i < count; i++) {
    const name = `pod-${String(i).padStart(5, '0')}`;
    etcd.put(`/registry/pods/${namespace}/${name}`, pod(namespace, name, given(i)));
  }
}

export interface Rig {
  readonly etcd: FakeEtcd;
  readonly clock: FakeClock;
  readonly holder: ConnectionHolder;
  readonly settings: ServerSettings;
  readonly store: LabelStore;
  readonly logged: string[];
  connect(): Promise<void>;
  set(completion: Partial<CompletionSettings>): void;
}

/** Settings below `completion`, by the last part of their names. */
interface CompletionSettings {
  readonly enabled: boolean;
  readonly sampleObjects: number;
  readonly exactUpTo: number;
  readonly maxAgeSeconds: number;
  readonly maxKeys: number;
}

const namesOf = (completion: Partial<CompletionSettings>) =>
  Object.fromEntries(
    Object.entries(completion).map(([name, value]) => [`completion.${name}`, value]),
  );

/** Trusted and connected by default. */
export async function rig(
  completion: Partial<CompletionSettings> = {},
  { trusted = true, connected = true } = {},
): Promise<Rig> {
  const etcd = new FakeEtcd();
  const clock = new FakeClock();
  const logged: string[] = [];
  const log = { ...silentLog, warn: (text: string) => logged.push(text) };
  const settings = new ServerSettings((text) => {
    throw new Error(text);
  });
  settings.update(namesOf(completion));
  const holder = new ConnectionHolder(() => undefined);
  if (trusted) holder.trust();
  const made: Rig = {
    etcd,
    clock,
    holder,
    settings,
    logged,
    store: new LabelStore({ holder, settings, clock, log }),
    connect: () => connectTo(etcd, holder, clock),
    set: (changed) => {
      settings.update(namesOf({ ...completion, ...changed }));
      made.store.settingsChanged();
    },
  };
  if (trusted && connected) await made.connect();
  return made;
}

async function connectTo(etcd: FakeEtcd, holder: ConnectionHolder, clock: Clock): Promise<void> {
  const answer = [{ kvs: [], count: 0n, more: false, revision: 1n }];
  const { reader: scripted } = scriptedEtcd({ streams: [answer] });
  const reader: EtcdReader = {
    ...scripted,
    byteBudget: etcd.byteBudget,
    range: (request, options) => etcd.range(request, options),
    status: (endpoint) => Promise.resolve({ endpoint, version: '3.7.0' } as MemberStatus),
  };
  const opening = (_: AbortSignal, onChange: () => void): Promise<EtcdConnection> =>
    Promise.resolve(
      new EtcdConnection({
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
      }),
    );
  await holder.replace('x', opening, new AbortController().signal);
}

export const never: AbortSignal = new AbortController().signal;

/** Waits for the index. */
export const ready = (
  { store }: Pick<Rig, 'store'>,
  resource: string,
  namespace?: string,
): ReturnType<LabelStore['whenReady']> => store.whenReady(resource, namespace, never, 20_000);
