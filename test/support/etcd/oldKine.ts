/** Answers reads as kine did before 0.14.0, following its `pkg/server/list.go`. */
import { status } from '@grpc/grpc-js';
import { compareBytes, utf8, utf8Lossy } from '#common/cluster/bytes';
import type { WireKeyValue, WireRangeRequest, RangeResponse } from '#engine/etcd/rpc/messages';
import { Refusal, startFakeEtcd, type FakeEtcd } from './fakeEtcd';

export interface OldKine extends FakeEtcd {
  /** Requests that were answered, in their order. */
  readonly answered: readonly WireRangeRequest[];
}

const headerOf = (revision: bigint) => ({ clusterId: 0n, memberId: 0n, revision, raftTerm: 0n });

/** Each entry gets its own revision, starting at 1. */
export async function startOldKine(
  release: '0.11.8' | '0.13.19',
  entries: readonly (readonly [key: string, value: Uint8Array])[],
  compacted = 0n,
): Promise<OldKine> {
  const isSorted = release === '0.13.19';
  const stored = entries.map(([key, value], i): WireKeyValue => {
    const revision = BigInt(i + 1);
    const revisions = { createRevision: revision, modRevision: revision };
    return { key: utf8(key), value, ...revisions, version: 0n, lease: 0n };
  });
  if (isSorted) stored.sort((a, b) => compareBytes(a.key, b.key));
  const header = headerOf(BigInt(entries.length));
  const answered: WireRangeRequest[] = [];

  const range = (request: WireRangeRequest): Partial<RangeResponse> => {
    for (const option of ['keysOnly', 'serializable'] as const) {
      if (request[option]) {
        throw new Refusal(status.UNIMPLEMENTED, `${option} is not implemented by kine`);
      }
    }
    if (request.revision > 0n && request.revision < compacted) {
      throw new Refusal(
        status.OUT_OF_RANGE,
        'etcdserver: mvcc: required revision has been compacted',
      );
    }
    answered.push(request);
    if (request.rangeEnd.length > 0) return { header, ...list(request) };
    const kvs = stored.filter(({ key }) => compareBytes(key, request.key) === 0);
    return { header, kvs, count: BigInt(kvs.length) };
  };

  const list = ({ key, rangeEnd, revision, limit, countOnly }: WireRangeRequest) => {
    const last = rangeEnd.length - 1;
    const end = Uint8Array.of(...rangeEnd.subarray(0, last), (rangeEnd[last] ?? 0) - 1);
    const prefix = utf8Lossy(end).replace(/\/?$/, '/');
    const start = utf8Lossy(key).replace(/\0+$/, '');
    const all = stored.filter((kv) => utf8Lossy(kv.key).startsWith(prefix));
    const from = start === prefix ? all : all.slice(startOf(all, start, revision));
    const count = BigInt((isSorted ? from : all).length);
    if (countOnly) return { kvs: [], count };
    const more = limit > 0n && BigInt(from.length) > limit;
    return {
      kvs: more ? from.slice(0, Number(limit)) : from,
      more,
      count: more ? count : BigInt(from.length),
    };
  };

  /**
   * Unsorted releases continue after the start key's revision, and start over when asked for the
   * latest revision.
   */
  const startOf = (all: readonly WireKeyValue[], start: string, revision: bigint): number => {
    const bytes = utf8(start);
    if (isSorted) {
      const next = all.findIndex(({ key }) => compareBytes(key, bytes) > 0);
      return next < 0 ? all.length : next;
    }
    if (revision === 0n) return 0;
    const at = all.findIndex(({ key }) => compareBytes(key, bytes) === 0);
    return at < 0 ? all.length : at + 1;
  };

  const fake = await startFakeEtcd({
    range,
    status: () => ({ header: headerOf(0n), dbSize: 4096n, version: isSorted ? '3.5.13' : '' }),
    memberList: () => ({ header: headerOf(0n) }),
  });
  return Object.assign(fake, { answered });
}
