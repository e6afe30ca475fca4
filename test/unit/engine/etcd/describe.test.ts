import { expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { describeEtcdError } from '#engine/etcd/describe';
import { EtcdError } from '#engine/etcd/errors';
import { refusedByKine } from '#engine/etcd/kine';
import { probeRangeStream } from '#engine/etcd/probe';
import { scriptedEtcd } from '#test/etcd/scriptedEtcd';

const endpoint = 'etcd:2379';
const learner = 'etcdserver: rpc not supported for learner';
const noStream = new EtcdError({
  code: 'unimplemented',
  message: 'unknown method',
  method: 'rangeStream',
  endpoint,
});

it.each([
  ['unavailable', learner, 'The member at etcd:2379 is a learner'],
  ['unavailable', 'etcdserver: no leader', 'etcd at etcd:2379 has no leader'],
  ['unavailable', 'etcdserver: leader changed', 'etcd at etcd:2379 cannot answer now'],
  ['other', learner, 'The member at etcd:2379 is a learner'],
  ['unimplemented', 'keysOnly is not implemented by kine', 'upgrade kine'],
] as const)('explains the refusal %s: %s', (code, message, text) => {
  expect(describeEtcdError(new EtcdError({ code, message, endpoint }))).toContain(text);
});

it("advises a password if etcd does not know the certificate's user", () => {
  const denied = { user: '', key: utf8('/a'), rangeEnd: utf8('/b'), unknownUser: 'admin' };
  const error = new EtcdError({ code: 'permissionDenied', message: 'denied', endpoint, denied });
  expect(describeEtcdError(error)).toMatch(/admin.*[Ss]et a user name and password/);
});

it('advises a newer etcd for RangeStream, and a newer kine on kine', async () => {
  expect(describeEtcdError(noStream)).toContain('RangeStream needs etcd 3.7 or later');
  const { reader } = scriptedEtcd({ streams: [[noStream]] });
  expect(await probeRangeStream({ ...reader, isKine: true }, utf8('/'))).toMatchObject({
    answer: 'notSupported',
    reason: 'The kine at etcd:2379 has no RangeStream (newer releases have it).',
  });
});

it.each([
  ['unimplemented', 'keysOnly'],
  ['other', undefined],
] as const)(
  "takes kine's words for a refusal only if they are unimplemented: %s",
  (code, option) => {
    const message = 'keysOnly is not implemented by kine';
    expect(refusedByKine(new EtcdError({ code, message, endpoint }))).toBe(option);
  },
);
