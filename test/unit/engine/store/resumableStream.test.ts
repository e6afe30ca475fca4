import { expect, it } from 'vitest';
import { systemClock } from '#common/clock';
import type { KeyValue } from '#engine/etcd/interfaces';
import { ReceiptBuilder } from '#engine/store/receipt';
import { StreamRequest } from '#engine/store/resumableStream';
import { streamChunks } from '#engine/store/streamChunks';
import { scriptedError } from '../../../support/scriptedEtcd';
import { readContext, etcdWithPods } from './readContext';

it.each([
  [0n, 5],
  [3n, 3],
])('reads one page in place of a stream that is too large, with limit %i', async (limit, keys) => {
  const { range, asked } = etcdWithPods(5);
  const context = readContext({ range, streams: [[scriptedError('replyTooLarge')]] });
  const stream = await streamChunks(context, { revision: 0n, limit, continueKey: undefined });
  if (!stream.supported) throw stream.reason;
  const sizes: number[] = [];
  for await (const { kvs } of stream.chunks) if (sizes.push(kvs.length) > 1) break;
  expect([sizes, asked.length]).toEqual([[keys], 1]);
});

it('counts the keys of a restarted stream from its own start key', () => {
  const counts = new Map<number, bigint | undefined>();
  const receipt = new ReceiptBuilder(systemClock, ({ n, count }) => counts.set(n, count));
  const where = {
    endpoint: '',
    serializable: false,
    startKey: new Uint8Array(),
    endKey: undefined,
  };
  const start = { ...where, operation: 'listStream', limit: 0n, revision: 0n } as const;
  const request = new StreamRequest(receipt, start);
  const message = { endpoint: '', kvs: [{} as KeyValue], bytes: 1 };
  request.reply({ ...message, count: 0n });
  request.restart({});
  request.reply({ ...message, count: 5n, revision: 9n });
  expect([...counts.values()]).toEqual([undefined, 4n]);
});
