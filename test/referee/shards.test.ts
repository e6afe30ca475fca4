/** Our parser of shard selectors against upstream's. */
import { beforeAll, describe, expect, it } from 'vitest';
import { etcdMissing } from '#test/etcd/etcdServer';
import { BAD_SYNTAX, INVALID, SPELLINGS } from '#test/lists/shards';
import { Court } from './court';
import { oracleMissing, type ListAsk } from './oracle';

const EMPTY_LIST: ListAsk = {
  root: 'registry',
  resourcePrefix: '/pods',
  stream: false,
  aggregate: false,
  forget: false,
  key: '/pods',
  recursive: true,
  resourceVersion: '',
  match: '',
  limit: '0',
  labelSelector: '',
  fieldSelector: '',
  continue: '',
  brief: true,
  disturb: 0,
  changes: [],
  compact: false,
};

describe.skipIf(oracleMissing() || etcdMissing('3.7'))('a shard selector', () => {
  let court: Court;
  beforeAll(async () => {
    court = await Court.open('3.7');
    return () => court.close();
  });

  async function errors(shardSelector: string) {
    const ask = { ...EMPTY_LIST, shardSelector };
    const theirs = (await court.oracle.list(ask)).error;
    return [(await court.engine.list(ask)).outcome.error, theirs];
  }

  it.each(SPELLINGS)('is accepted: %s', async (text) => {
    expect(await errors(text)).toEqual([null, null]);
  });

  it.each(INVALID)('is refused with the same message: %s', async (text) => {
    const [ours, theirs] = await errors(text);
    expect(ours).toMatchObject({ code: 400, message: theirs?.message });
  });

  it.each(BAD_SYNTAX)('is refused with the same status: %#', async (text) => {
    expect(await errors(text)).toMatchObject([{ code: 400 }, { code: 400 }]);
  });
});
