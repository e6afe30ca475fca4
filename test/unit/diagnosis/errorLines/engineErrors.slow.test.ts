import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { cacheFull } from '#engine/store/cache/contents';
import { cacheCancelledError, watchEndedError } from '#engine/store/cache/errors';
import type { StoreErrorCode } from '#engine/store/errors';
import * as texts from '#engine/store/errorTexts';
import { watchCancelled } from '#engine/store/watch/watchErrors';
import { runCommand } from '#test/processes/inProcess';

type Case = readonly [error: Error | string, reason: string];

/** The cause of a 504, which is no error's whole text. */
const CAUSE = 'Too large resource version';
const corrupt = texts.storageErrorText(7, '/registry/pods/a/b', 0n, 'object not decodable');

/** A new code does not compile until it has a text here. */
// prettier-ignore
const ERRORS: Record<StoreErrorCode, readonly Case[]> = {
  badRequest: [['specifying resource version is not allowed when using continue', 'invalid-continue-token']],
  plain: [['unknown ResourceVersionMatch value: Newest', 'invalid-list-options']],
  inconsistentReply: [
    [texts.emptyPage(), 'unexpected-state'],
    ['etcd returned keys from before the start of the page', 'unexpected-state'],
    ['etcd returned revision 9 for a list read at revision 7', 'unexpected-state'],
    ['the current resource version must be greater than 0', 'unexpected-state'],
  ],
  otherHistory: [[texts.historyChanged('another etcd cluster answers at a:2379'), 'revision-too-new']],
  invalidKey: [['invalid key: "/pods/../a"', 'invalid-list-options'], ["invalid name: [may not contain '/']", 'invalid-list-options']],
  expired: [
    [texts.expired(undefined), 'revision-too-old'],
    [texts.watchExpired(undefined), 'revision-too-old'],
    [texts.tooOldResourceVersion(5n), 'revision-too-old'],
    [texts.tokenExpired(undefined), 'list-expired'],
  ],
  expiredWithContinue: [[texts.inconsistentContinue('a', undefined), 'list-expired']],
  tooLargeResourceVersion: [[texts.tooLargeResourceVersion(9n, 5n), 'cache-behind']],
  tooManyRequests: [['storage is (re)initializing', 'cache-not-ready']],
  cacheFull: [[cacheFull({ of: 'newCache', count: 9, bytes: 900, limitBytes: 500 }), 'reply-too-large']],
  internal: [[texts.transformFailed(utf8('/registry/secrets/a/b'), new Error('bad')), 'encryption']],
  // A decoder's words alone may be any program's.
  undecodable: [['Error from server: proto: illegal wireType 7', 'undecodable-object']],
  storeRead: [[`failed to read one or more pods from the storage: ${corrupt}`, 'undecodable-object']],
  timeout: [[cacheCancelledError(AbortSignal.abort()), 'server-timeout']],
  cancelled: [[watchCancelled(AbortSignal.abort()), 'watch-closed']],
  overBudget: [['reading 9 keys at once would be about 900 bytes, more than the byte budget of 500', 'reply-too-large']],
  streamUnsupported: [['this etcd does not support RangeStream', 'stream-unsupported']],
  etcd: [[watchEndedError(), 'watch-closed'], ['etcdserver: invalid auth token', 'etcd-access-denied']],
};

async function reasonOf(input: string): Promise<string | undefined> {
  const { code, stdout } = await runCommand(['explain', '-o', 'json', '-'], { input });
  return code === 0 ? (JSON.parse(stdout) as { reason?: string }[])[0]?.reason : undefined;
}

/** The texts that the engine must give for these vectors. Single words are gRPC's codes. */
function vectorErrors(name: string): string[] {
  const found = new Set<string>();
  const json = readFileSync(new URL(`../../../vectors/${name}.json`, import.meta.url), 'utf8');
  JSON.parse(json, (key, value: unknown) => {
    if (!['error', 'errors', 'message'].includes(key)) return value;
    for (const text of [value].flat()) {
      if (typeof text === 'string' && text.includes(' ') && text !== CAUSE) found.add(text);
    }
    return value;
  });
  return [...found];
}

describe("explain with the engine's own errors", () => {
  it.each(Object.entries(ERRORS))('knows those with the code %s', async (_, cases) => {
    for (const [error, reason] of cases) {
      const text = typeof error === 'string' ? error : error.message;
      expect([text, await reasonOf(text)]).toEqual([text, reason]);
    }
  });

  it.each(['list-options-api', 'list-options-storage', 'list-replay', 'range-stream'])(
    'knows those of the vectors %s',
    async (name) => {
      const errors = vectorErrors(name);
      const unknown: string[] = [];
      for (const text of errors) if ((await reasonOf(text)) === undefined) unknown.push(text);
      expect(errors.length).toBeGreaterThan(0);
      expect(unknown).toEqual([]);
    },
  );
});
