/** Asks etcd what the logged-in user may read. No other file calls `UserGet` or `RoleGet`. */
import { compareBytes, equalBytes, prefixEnd, startsWithBytes } from '#common/cluster/bytes';
import type { Clock } from '#common/time/clock';
import { isEtcdError, type DeniedRead, type Grant } from './errors';
import { decodeReply, type WithHeader } from './replies';
import type { Codec } from './rpc/codec';
import { roleGetRequest, roleGetResponse, userGetRequest, userGetResponse } from './rpc/codecs';
import { Permission_Type, type Permission } from './rpc/generated/rpc_pb';
import type { PlainMessage } from './rpc/messages';
import type { CallPlan, Session } from './session';
import { unaryCall } from './unaryCall';

/** Both calls pass through etcd's raft log, so a run of refusals shares one answer. */
const KEEP_MS = 10_000;
/** Without a leader the calls hang, and the refusal must not wait a minute for a hint. */
const DEADLINE_MS = 10_000;

type OwnUser = Pick<DeniedRead, 'grants' | 'unknownUser'>;

export class OwnGrants {
  #answer: Promise<OwnUser> | undefined;
  /** Monotonic time. Infinity while etcd is being asked. */
  #expiresAt = Infinity;

  /** `user` is the login's name, or else the common name of the client certificate. */
  constructor(
    private readonly session: Session,
    private readonly user: string | undefined,
    private readonly clock: Clock,
  ) {}

  /** The user's grants in key order, or that there is no such user. Empty if etcd does not tell. */
  async read(signal: AbortSignal | undefined): Promise<OwnUser> {
    const { user } = this;
    if (user === undefined) return {};

    if (this.#answer === undefined || this.clock.monotonic() >= this.#expiresAt) {
      this.#expiresAt = Infinity;
      this.#answer = this.#ask(user)
        .then((grants): OwnUser => ({ grants }))
        .catch((error: unknown) => (isUnknownUser(error) ? { unknownUser: user } : {}))
        .finally(() => (this.#expiresAt = this.clock.monotonic() + KEEP_MS));
    }

    // The signal ends only this wait. The shared calls have their own timeout.
    const options = { signal, deadlineMs: Infinity };
    return this.session.waitFor({ method: 'userGet', lane: 'calls', options }, this.#answer);
  }

  async #ask(name: string): Promise<Grant[]> {
    const { session } = this;
    const options = { deadlineMs: DEADLINE_MS };
    const call = <T extends WithHeader>(
      method: CallPlan['method'],
      request: Uint8Array,
      codec: Codec<T>,
    ): Promise<T> =>
      session.run({ method, lane: 'calls', options, only: session.current }, async (attempt) =>
        decodeReply(codec, await unaryCall(attempt, request), attempt),
      );
    const { roles } = await call('userGet', userGetRequest.encode({ name }), userGetResponse);
    const replies = await Promise.all(
      roles.map((role) => call('roleGet', roleGetRequest.encode({ role }), roleGetResponse)),
    );
    const grants = replies
      .flatMap(({ perm }) => perm)
      .filter(({ permType }) => permType !== Permission_Type.WRITE)
      .map(toGrant)
      .sort((a, b) => compareBytes(a.key, b.key));

    // Of two equal grants, the first stays.
    const isCovered = (grant: Grant, i: number): boolean =>
      grants.some((other, j) => covers(other, grant) && (j < i || !covers(grant, other)));
    return grants.filter((grant, i) => !isCovered(grant, i));
  }
}

const isUnknownUser = (error: unknown): boolean =>
  isEtcdError(error) && error.message === 'etcdserver: user name not found';

function toGrant({ key, rangeEnd }: PlainMessage<Permission>): Grant {
  if (rangeEnd.length === 0) return { kind: 'key', key };
  if (equalBytes(rangeEnd, prefixEnd(key))) return { kind: 'prefix', key };
  return { kind: 'range', key, rangeEnd };
}

function covers(outer: Grant, inner: Grant): boolean {
  if (inner.kind === 'range') return false;
  if (outer.kind === 'prefix') return startsWithBytes(inner.key, outer.key);
  return outer.kind === 'key' && inner.kind === 'key' && equalBytes(outer.key, inner.key);
}
