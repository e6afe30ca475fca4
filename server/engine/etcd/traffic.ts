/**
 * What arrives on a lane's connections. grpc-js reports only whole messages, so this file reads its
 * private fields. Check `Wire` when you update the package.
 */
import type { ClientHttp2Session, ClientHttp2Stream } from 'node:http2';
import { after } from '#common/clock';
import { followGrowth } from '#common/silence';

/** A connection that was quiet for longer may have died in a sleep or a change of network. */
const IDLE_MS = 1000;
/** How long to wait for an idle connection's answer before trying a new one. */
const IDLE_PING_MS = 1000;

/** grpc-js's `Http2SubchannelCall`. */
export interface Wire {
  readonly http2Stream: ClientHttp2Stream;
  /** Set once the server has answered. */
  readonly httpStatusCode: number | undefined;
  readonly transport: {
    readonly session: ClientHttp2Session;
    /** Runs until the next ping, and then until the ping's timeout. */
    readonly keepaliveTimer: NodeJS.Timeout | null;
  };
}

/** Each layer of a call has its own name for the one below. */
interface Layer extends Partial<Wire> {
  readonly call?: Layer;
  readonly nextCall?: Layer;
  readonly child?: Layer | null;
  readonly underlyingCalls?: readonly Layer[];
}

/** Undefined until the call has a connection. */
export function findWire(call: object): Wire | undefined {
  const layer: Layer = call;
  if (layer.http2Stream !== undefined) return layer as Wire;
  const below = layer.call ?? layer.nextCall ?? layer.child ?? layer.underlyingCalls?.at(-1);
  return below && findWire(below);
}

export class Traffic {
  /** The bytes of each open connection that `#bytes` includes. */
  readonly #counted = new Map<ClientHttp2Session, number>();
  #bytes = 0;
  #lastAnswer: { readonly session: ClientHttp2Session; readonly at: number } | undefined;
  #test: Promise<void> | undefined;

  /** Includes the rest of a cancelled reply, which still fills the link. */
  get bytes(): number {
    for (const [session, counted] of this.#counted) {
      if (session.destroyed) this.#counted.delete(session);
      else {
        this.#counted.set(session, session.socket.bytesRead);
        this.#bytes += session.socket.bytesRead - counted;
      }
    }
    return this.#bytes;
  }

  /** Times are of the wall clock: the monotonic one stops during a sleep. */
  noteAnswer({ transport: { session } }: Wire, at: number): void {
    if (!this.#counted.has(session)) this.#counted.set(session, 0);
    this.#lastAnswer = { session, at };
  }

  isIdle(now: number): boolean {
    const last = this.#lastAnswer;
    if (last === undefined || last.session.closed || last.session.destroyed) return false;
    return now - last.at > IDLE_MS;
  }

  /**
   * Pings an idle connection, and calls `replace` if a new one answers first. If neither answers, the
   * server is at fault, and may yet recover. Undefined if a call may start now.
   */
  testIfIdle(
    now: number,
    newOneAnswers: () => Promise<boolean>,
    replace: () => void,
  ): Promise<void> | undefined {
    const session = this.#lastAnswer?.session;
    if (session === undefined || !this.isIdle(now)) return this.#test;
    // One ping for each answer: etcd closes a connection that sends more.
    this.#lastAnswer = undefined;
    this.#test = new Promise<boolean>((resolve) => {
      const cancel = after(IDLE_PING_MS, () => void newOneAnswers().then(resolve));
      session.ping(() => {
        cancel();
        resolve(false);
      });
    }).then((isDead) => {
      this.#test = undefined;
      if (isDead) replace();
    });
    return this.#test;
  }
}

/** Returns a function that says whether replies have filled these lanes since its last call. */
export function followTraffic(lanes: readonly { readonly traffic: Traffic }[]): () => boolean {
  return followGrowth(() => lanes.reduce((sum, { traffic }) => sum + traffic.bytes, 0));
}
