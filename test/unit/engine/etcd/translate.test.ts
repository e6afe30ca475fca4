import { status } from '@grpc/grpc-js';
import { describe, expect, it } from 'vitest';
import { ConnectionConfigError } from '#engine/etcd/configError';
import { utf8 } from '#common/cluster/bytes';
import { createThrowDenied } from '#engine/etcd/denied';
import { describeEtcdError } from '#engine/etcd/describe';
import { EtcdError } from '#engine/etcd/errors';
import { translateFailure } from '#engine/etcd/translate';

const where = { endpoint: '10.0.0.1:2379', method: 'range' } as const;
const translate = (code: number, details: string, contentType?: string) =>
  translateFailure({ code, details, contentType }, where);

describe('translateFailure', () => {
  it.each([
    [status.OUT_OF_RANGE, 'etcdserver: mvcc: required revision has been compacted', 'compacted'],
    [status.UNKNOWN, 'etcdserver: mvcc: required revision has been compacted', 'compacted'],
    [
      status.OUT_OF_RANGE,
      'etcdserver: mvcc: required revision is a future revision',
      'futureRevision',
    ],
    [status.OUT_OF_RANGE, 'etcdserver: too large lease TTL', 'other'],
    [status.PERMISSION_DENIED, 'etcdserver: permission denied', 'permissionDenied'],
    [status.UNAUTHENTICATED, 'etcdserver: invalid auth token', 'invalidAuthToken'],
    [status.INVALID_ARGUMENT, 'etcdserver: revision of auth store is old', 'invalidAuthToken'],
    [status.INVALID_ARGUMENT, 'etcdserver: user name is empty', 'userEmpty'],
    [
      status.INVALID_ARGUMENT,
      'etcdserver: authentication failed, invalid user ID or password',
      'authentication',
    ],
    [status.INVALID_ARGUMENT, 'etcdserver: key is not provided', 'other'],
    [
      status.UNIMPLEMENTED,
      'unknown method RangeStream for service etcdserverpb.KV',
      'unimplemented',
    ],
    [status.UNIMPLEMENTED, 'Received HTTP status code 404', 'notEtcd'],
    [status.UNIMPLEMENTED, 'No message received', 'malformedReply'],
    [status.UNAUTHENTICATED, 'Received HTTP status code 401', 'notEtcd'],
    [status.PERMISSION_DENIED, 'Received HTTP status code 403', 'notEtcd'],
    [status.UNAVAILABLE, 'Received HTTP status code 503', 'unavailable'],
    [status.UNAVAILABLE, 'etcdserver: no leader', 'unavailable'],
    [status.UNAVAILABLE, 'No connection established. Last error: self-signed certificate', 'tls'],
    [status.UNAVAILABLE, 'No connection established. Last error: Protocol error', 'notEtcd'],
    [status.RESOURCE_EXHAUSTED, 'Received message larger than max (5 vs. 4)', 'replyTooLarge'],
    [
      status.RESOURCE_EXHAUSTED,
      'Received message that decompresses to a size larger than 4',
      'replyTooLarge',
    ],
    [
      status.RESOURCE_EXHAUSTED,
      'grpc: received message larger than max (2097200 vs. 2097152)',
      'other',
    ],
    [status.RESOURCE_EXHAUSTED, 'etcdserver: too many requests', 'other'],
    [status.DEADLINE_EXCEEDED, 'etcdserver: context deadline exceeded', 'deadline'],
    [status.DATA_LOSS, 'etcdserver: corrupt cluster', 'other'],
    [99, 'from the future', 'other'],
  ] as const)('status %i, %s: %s', (code, details, expected) => {
    const error = translate(code, details);
    expect(error.code).toBe(expected);
    expect(error.grpcCode).toBe(code);
    expect(error.endpoint).toBe(where.endpoint);
  });

  it('ignores the status of a reply that is not gRPC', () => {
    const message = 'Received message larger than max (1752460652 vs. 4194304)';
    expect(translate(status.RESOURCE_EXHAUSTED, message, 'text/html').code).toBe('notEtcd');
    expect(translate(status.RESOURCE_EXHAUSTED, message, 'application/grpc+proto').code).toBe(
      'replyTooLarge',
    );
  });

  it('keeps only the cause of a failed connection, without prefix and timestamp', () => {
    const details =
      'No connection established. Last error: connect ECONNREFUSED 127.0.0.1:1 (2026-01-02T03:04:05.678Z). Resolution note: ';
    expect(translate(status.UNAVAILABLE, details).message).toBe('connect ECONNREFUSED 127.0.0.1:1');
  });
});

describe('a refused read', () => {
  const untold = { read: () => Promise.resolve({}) };
  const denied = (user: string | undefined, key: string, rangeEnd?: string): Promise<string> =>
    createThrowDenied(user, untold)(
      translate(status.PERMISSION_DENIED, 'etcdserver: permission denied'),
      { key: utf8(key), ...(rangeEnd !== undefined && { rangeEnd: utf8(rangeEnd) }) },
      {},
    ).catch(describeEtcdError);

  it('names the user and the prefix, wherever in it the read began', async () => {
    const sentence =
      'The etcd user "x" may not read the prefix "/registry/pods/" at 10.0.0.1:2379: this needs a role with read access. If the user may read some prefix, list that one.';
    expect(await denied('x', '/registry/pods/', '/registry/pods0')).toBe(sentence);
    expect(await denied('x', '/registry/pods/web/a\0', '/registry/pods0')).toBe(sentence);
  });

  it('names a single key, and a range by its ends', async () => {
    expect(await denied('x', '/registry/pods/web/a')).toContain(
      ' read the key "/registry/pods/web/a" at ',
    );
    expect(await denied('x', '/a', '/z')).toContain(' read the keys from "/a" to before "/z" at ');
    expect(await denied('x', '/a', '\0')).toContain(' read the keys from "/a" on at ');
  });

  it('names no user when a certificate is used', async () => {
    expect(await denied(undefined, '/a')).toMatch(
      /^The user of this connection may not read the key "\/a" at /,
    );
  });

  const grants = [
    { kind: 'prefix', key: utf8('/b/') },
    { kind: 'key', key: utf8('/d') },
    { kind: 'range', key: utf8('/f'), rangeEnd: utf8('/h') },
    { kind: 'range', key: utf8('/x'), rangeEnd: utf8('\0') },
  ] as const;
  it.each([
    ['/b/', '/b0', false],
    ['/b/a', undefined, false],
    ['/d', undefined, false],
    ['/g', '/h', false],
    ['/y', '\0', false],
    ['/a', '/b0', true],
    ['/b/', '/c', true],
    ['/b/', '\0', true],
    ['/d', '/e', true],
    ['/h', undefined, true],
  ])('lists the grants only if none covers %j to %j: %s', async (key, end, isListed) => {
    const refusal = createThrowDenied('x', { read: () => Promise.resolve({ grants }) })(
      translate(status.PERMISSION_DENIED, 'etcdserver: permission denied'),
      { key: utf8(key), ...(end !== undefined && { rangeEnd: utf8(end) }) },
      {},
    );
    await expect(refusal).rejects.toMatchObject({
      denied: { grants: isListed ? grants : undefined },
    });
  });

  it('leaves other failures as they are', async () => {
    const other = translate(status.UNAVAILABLE, 'x');
    await expect(createThrowDenied('x', untold)(other, { key: utf8('/a') }, {})).rejects.toBe(
      other,
    );
  });
});

describe('describeEtcdError', () => {
  const codes = [
    'compacted',
    'futureRevision',
    'unimplemented',
    'notEtcd',
    'unavailable',
    'deadline',
    'cancelled',
    'tls',
    'authentication',
    'permissionDenied',
    'userEmpty',
    'invalidAuthToken',
    'replyTooLarge',
    'malformedReply',
    'other',
  ] as const;

  it.each(codes)('names the endpoint and is one line: %s', (code) => {
    const text = describeEtcdError(
      new EtcdError({
        code,
        message: `bad\nthing\u001b[31m\u202e${'x'.repeat(9999)}`,
        endpoint: 'host:1',
      }),
    );
    expect(text).toContain('host:1');
    expect(text).toMatch(/^[\P{C}]+\.$/u);
    expect(text.length).toBeLessThan(600);
  });

  it('does not blame the byte budget for a request that the server finds too large', () => {
    const details = 'grpc: received message larger than max (2097200 vs. 2097152)';
    const text = describeEtcdError(translate(status.RESOURCE_EXHAUSTED, details));
    expect(text).toContain('refused the request as too large');
    expect(text).not.toContain('budget');
  });

  it('passes on a configuration error, and accepts a value that is not an Error', () => {
    expect(describeEtcdError(new ConnectionConfigError('Give both.'))).toBe('Give both.');
    expect(describeEtcdError('odd')).toBe('odd');
  });
});

it('says that nothing listens only if the endpoint itself is unavailable', () => {
  const details = 'connect ECONNREFUSED 10.0.0.2:5432';
  expect(translate(status.UNAVAILABLE, details).fault).toBe('noListener');
  expect(translate(status.UNKNOWN, details).fault).toBeUndefined();
});

it('leaves out the flag that Node.js suggests for an unknown CA', () => {
  const message =
    'unable to verify the first certificate; if the root CA is installed locally, try running Node.js with --use-system-ca';
  expect(describeEtcdError(new EtcdError({ code: 'tls', message, endpoint: 'host:1' }))).toContain(
    '(unable to verify the first certificate)',
  );
});
