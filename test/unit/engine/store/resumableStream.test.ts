import { expect, it } from 'vitest';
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
