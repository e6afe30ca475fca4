/** Runs one job against a fresh etcd, in virtual time. gRPC needs real sockets. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import type { MvccStore } from '#engine/sources/demo/store/mvcc';
import { fillCluster } from './etcdCluster';
import { startEtcdProxy } from './etcdProxy';
import type { Outcome, Requests } from './sweep';
import { inVirtualTime } from './virtualTime';

export interface Etcd {
  readonly endpoint: string;
  readonly store: MvccStore;
  readonly requests: Requests;
  /** Registers what stops the job. */
  readonly onEnd: (stop: () => unknown) => void;
}

const LIMIT_MS = 20 * 60_000;
const CHANNELS = ['net.client.socket', 'net.server.socket'];

/** Both ends of each connection are in this process, so their counters show the bytes under way. */
function followSockets() {
  const sockets = new Set<Socket>();
  const onSocket = (message: unknown): void => {
    const { socket } = message as { socket: Socket };
    sockets.add(socket.once('close', () => sockets.delete(socket)));
  };
  for (const name of CHANNELS) subscribe(name, onSocket);
  let before = '';
  const isBusy = (): boolean => {
    const all = [...sockets];
    const last = before;
    before = all.map((each) => each.bytesRead).join();
    const hasArrived = (sender: Socket): boolean =>
      all.some(
        ({ localPort, remotePort, bytesRead }) =>
          localPort === sender.remotePort &&
          remotePort === sender.localPort &&
          bytesRead === sender.bytesWritten,
      );
    return before !== last || all.some((each) => each.connecting || !hasArrived(each));
  };
  const stop = (): void => {
    for (const name of CHANNELS) unsubscribe(name, onSocket);
  };
  return { isBusy, stop };
}

/** Removes what differs between two right answers: times, ports, the latest revision, the cost of
 * the report's own reads, and the size of the database. */
function steady(text: string, latest: bigint): string {
  return text
    .replace(/127\.0\.0\.1:\d+/g, 'ENDPOINT')
    .replace(/ *\b\d[\d.,]* ?(?:µs|ms|s)\b/g, ' TIME')
    .replace(/("\w+Ms": ?)[\d.e-]+/g, '$1TIME')
    .replace(/^note: read .* in \d+ requests.*/gm, 'note: read COST')
    .replace(/(?<=database )[\d.]+ kB|[\d.]+ kB(?= of .*2\.1 GB| in use)/g, 'SIZE')
    .replace(/(That|reading them) took \d+ requests/g, '$1 took COST')
    .replace(/"cost": \{\s*"requests"[^}]*\}/g, 'COST')
    .replace(/\beyJ[\w-]+/g, 'TOKEN')
    .replace(/((?:revision|resourceVersion)\W{1,4})(\d+)/gi, (all, name: string, value: string) =>
      BigInt(value) >= latest ? `${name}LATEST` : all,
    );
}

export function onEtcd(job: (etcd: Etcd) => Promise<Outcome>) {
  return async (requests: Requests): Promise<Outcome> => {
    const sockets = followSockets();
    const etcd = await startDemoEtcd({ logCalls: false });
    const { store } = etcd;
    fillCluster(store);
    const latest = store.revision;
    const proxy = await startEtcdProxy(etcd, requests);
    const stops: (() => unknown)[] = [];
    const onEnd = (stop: () => unknown): void => void stops.push(stop);
    try {
      const work = () => job({ endpoint: proxy.endpoint, store, requests, onEnd });
      const outcome = await inVirtualTime(work, { limitMs: LIMIT_MS, isBusy: sockets.isBusy });
      const { code, answer = '', messages = '' } = outcome ?? {};
      return { code, answer: steady(answer, latest), messages: steady(messages, latest) };
    } finally {
      for (const stop of stops) await stop();
      sockets.stop();
      proxy.close();
      await etcd.stop();
    }
  };
}
