import { setTimeout as pause } from 'node:timers/promises';
import { status } from '@grpc/grpc-js';
import { describe, expect, it } from 'vitest';
import { cacheFull } from '#engine/store/cache/contents';
import { EtcdError } from '#engine/etcd/errors';
import type { EtcdErrorCode } from '#engine/etcd/errors';
import { translateFailure } from '#engine/etcd/translate';
import { failureOf, isUnreachable } from '#lsp/editor/failures';
import { StoreError } from '#engine/store/errors';
import type { StoreErrorCode } from '#engine/store/errors';

const etcdError = (code: 'unavailable' | 'permissionDenied'): EtcdError =>
  new EtcdError({ code, message: 'as etcd says it', endpoint: 'a:1' });
const inStore = (cause: Error): StoreError =>
  new StoreError({ code: 'etcd', message: cause.message, cause });

describe('isUnreachable', () => {
  it('finds an unavailable error at any depth of causes, and no other error', () => {
    expect(isUnreachable(etcdError('unavailable'))).toBe(true);
    expect(isUnreachable(inStore(etcdError('unavailable')))).toBe(true);
    expect(isUnreachable(inStore(etcdError('permissionDenied')))).toBe(false);
    expect(isUnreachable(new Error('x', { cause: 'y' }))).toBe(false);
    expect(isUnreachable(undefined)).toBe(false);
  });
});

describe('failureOf', () => {
  const aborted = AbortSignal.abort().reason as Error;
  const wrappedByNode = (reason: Error): Promise<unknown> =>
    pause(0, null, { signal: AbortSignal.abort(reason) }).catch((error: unknown) => error);

  it('reports an aborted signal as a stop', async () => {
    for (const error of [aborted, await wrappedByNode(aborted)]) {
      expect(failureOf(error)).toEqual({ code: 'cancelled', sentence: 'Stopped.' });
    }
  });

  it('does not report a timeout or a bug as a stop', async () => {
    const late = new StoreError({ code: 'timeout', message: 'too late', cause: aborted });
    expect(failureOf(late).code).toBe('timeout');
    const timeout = await wrappedByNode(new DOMException('too late', 'TimeoutError'));
    for (const error of [timeout, new TypeError('a bug'), null]) {
      expect(failureOf(error).code).toBe('internal');
    }
  });

  it('names the first unreadable objects, and sets the key if there is only one', () => {
    const object = (name: string) => ({
      key: Buffer.from(`/registry/pods/v/${name}`),
      error: new Error(`bad ${name}.`),
    });
    const of = (...names: string[]) =>
      failureOf(
        new StoreError({ code: 'storeRead', message: 'upstream', objects: names.map(object) }),
      );
    expect(of('a')).toMatchObject({
      sentence:
        '/registry/pods/v/a cannot be read: bad a; skip unreadable objects to list the others.',
      key: '/registry/pods/v/a',
      upstream: 'upstream',
    });
    const many = of('a', 'b', 'c', 'd', 'e');
    expect(many.sentence).toMatch(
      /v\/b cannot be read: bad b; .*bad c; 2 more; skip unreadable objects .*$/,
    );
    expect(many).not.toHaveProperty('key');
  });

  it("sets upstream only to an API server's own error text", () => {
    const upstream = 'The provided continue parameter is too old';
    const expired = new StoreError({ code: 'expired', message: upstream, status: 410 });
    expect(failureOf(expired)).toMatchObject({ status: 410, upstream });
    for (const code of ['overBudget', 'undecodable', 'streamUnsupported'] as const) {
      const failure = failureOf(new StoreError({ code, message: 'a text of ours' }));
      expect(failure).not.toHaveProperty('upstream');
    }
  });
});

describe('byte budget failures', () => {
  const setting = /etcdList\.byteBudgetMiB/;

  it("show readable sizes, with the budget in the setting's unit", () => {
    const oversize = { of: 'read', count: 20_000, bytes: 54_782_400, limitBytes: 2 ** 20 } as const;
    const { sentence } = failureOf(new StoreError({ code: 'overBudget', message: 'm', oversize }));
    expect(sentence).toBe(
      'Reading 20,000 keys at once would be about 54.8 MB, more than the byte budget of 1 MiB: use smaller pages, or raise etcdList.byteBudgetMiB and connect again.',
    );
  });

  it('show readable sizes when the transport refused the reply too', () => {
    const message = 'Received message larger than max (81234567 vs. 20971520)';
    const error = translateFailure(
      { code: status.RESOURCE_EXHAUSTED, details: message },
      { endpoint: 'a:1', method: 'range' },
    );
    const stored = new StoreError({ code: 'overBudget', message, cause: error });
    for (const { sentence } of [failureOf(error), failureOf(stored)]) {
      expect(sentence).toContain('81.2 MB, and 20 MiB are allowed');
      expect(sentence).toMatch(setting);
      expect(sentence).toContain('connect again');
      expect(sentence).not.toMatch(/\d{6}/);
    }
  });
});

describe('the sentence of a failure', () => {
  const ofEtcd: Record<EtcdErrorCode, string> = {
    compacted: 'expired',
    futureRevision: 'etcd',
    unimplemented: 'etcd',
    notEtcd: 'etcd',
    unavailable: 'etcd',
    deadline: 'timeout',
    cancelled: 'cancelled',
    tls: 'etcd',
    authentication: 'etcd',
    permissionDenied: 'etcd',
    userEmpty: 'etcd',
    invalidAuthToken: 'etcd',
    replyTooLarge: 'overBudget',
    malformedReply: 'etcd',
    other: 'etcd',
  };
  const ofStore: Record<StoreErrorCode, string> = {
    badRequest: 'badRequest',
    plain: 'badRequest',
    inconsistentReply: 'etcd',
    otherHistory: 'etcd',
    invalidKey: 'badRequest',
    expired: 'expired',
    expiredWithContinue: 'expiredWithContinue',
    tooLargeResourceVersion: 'tooLargeResourceVersion',
    tooManyRequests: 'timeout',
    cacheFull: 'overBudget',
    internal: 'unreadable',
    undecodable: 'unreadable',
    storeRead: 'unreadable',
    timeout: 'timeout',
    cancelled: 'cancelled',
    overBudget: 'overBudget',
    streamUnsupported: 'streamUnsupported',
    etcd: 'etcd',
  };
  const hostile = 'a text\n\u202ewith\u001b[31m signs.';
  const etcdErrors = Object.entries(ofEtcd).map(
    ([code, expected]) =>
      [
        code,
        expected,
        new EtcdError({ code: code as EtcdErrorCode, message: hostile, endpoint: 'a:1' }),
      ] as const,
  );
  const storeErrors = Object.entries(ofStore).map(
    ([code, expected]) =>
      [code, expected, new StoreError({ code: code as StoreErrorCode, message: hostile })] as const,
  );

  it.each([...etcdErrors, ...storeErrors])(
    'for %s has the code %s, one period and no control characters',
    (_, code, error) => {
      const failure = failureOf(error);
      expect(failure.code).toBe(code);
      expect(failure.sentence).toMatch(/[^.]\.$/);
      expect(failure.sentence).not.toMatch(/[\p{Cc}\p{Cf}]/u);
    },
  );

  it('asks for a password or a user only if etcd missed that', () => {
    const needs: Record<string, string> = { authentication: 'password', userEmpty: 'user' };
    for (const [code, , error] of etcdErrors) {
      expect(failureOf(error).needs).toBe(needs[code]);
    }
  });

  it.each([
    [
      { of: 'newCache', count: 3001, bytes: 8_807_935, limitBytes: 2 ** 20 },
      'A watch cache of 3,001 objects would take about 8.4 MiB, more than its limit of 1 MiB',
    ],
    [
      { of: 'runningCache', count: 90_000, bytes: 2 ** 28 + 44, limitBytes: 2 ** 28 },
      'The watch cache stopped: 90,000 objects take a little more than its limit of 256 MiB',
    ],
  ] as const)('shows memory in the unit of the setting that limits it', (oversize, expected) => {
    expect(failureOf(cacheFull(oversize)).sentence).toContain(`${expected}: raise etcdList.`);
  });

  it('names the setting that raises a limit', () => {
    const said = (code: EtcdErrorCode): string =>
      failureOf(new EtcdError({ code, message: 'x', endpoint: 'a:1' })).sentence;
    expect(said('deadline')).toMatch(/ raise etcdList\.deadlineSeconds\.$/);
    expect(said('replyTooLarge')).toMatch(/ raise etcdList\.byteBudgetMiB and connect again\.$/);
  });
});
