import { describe, expect, it } from 'vitest';
import { parseLabelSelector } from '#engine/kube/selectors/index';
import { readingNotices } from '#engine/lists/notices';
import { noticeText } from '#engine/notices/noticeText';
import type { ListOptions, StreamMode } from '#engine/store/interfaces';

interface Asked {
  readonly selector?: string;
  readonly limit?: bigint;
  readonly token?: string;
  readonly version?: string;
  readonly match?: string;
  readonly recursive?: boolean;
}

function options(asked: Asked): ListOptions {
  return {
    key: '/pods',
    recursive: asked.recursive ?? true,
    resourceVersion: asked.version ?? '',
    resourceVersionMatch: asked.match ?? '',
    predicate: {
      label: asked.selector === undefined ? undefined : parseLabelSelector(asked.selector),
      field: undefined,
      limit: asked.limit ?? 0n,
      continueToken: asked.token ?? '',
    },
  };
}

const ADVICE = { addConfig: '', dropLimit: 'leave out the limit' };

const texts = (asked: Asked, stream: StreamMode): string[] =>
  readingNotices(options(asked), { stream }).map((notice) => noticeText(notice, ADVICE));

describe('readingNotices', () => {
  it('notes that a list mixes revisions only after a token for the latest one', () => {
    const token = (rv: number): string =>
      Buffer.from(JSON.stringify({ v: 'meta.k8s.io/v1', rv, start: 'a' })).toString('base64url');
    expect(texts({ token: token(-1) }, 'auto')).toEqual([
      expect.stringMatching(/^This list mixes revisions.* its objects may repeat/),
    ]);
    expect([token(7), 'damaged'].flatMap((each) => texts({ token: each }, 'auto'))).toEqual([]);
  });

  it.each<Asked>([
    { version: '0' },
    { version: '0', limit: 500n },
    { version: '0', match: 'NotOlderThan' },
    { version: '0', recursive: false },
    { version: '7' },
    { version: '7', limit: 500n, match: 'NotOlderThan' },
    {},
    { limit: 500n },
    { token: 'T', version: '0' },
    { version: '7', limit: 500n },
    { version: '7', match: 'Exact' },
  ])('leaves it to the plan to say who serves %o', (asked) => {
    expect(texts(asked, 'auto')).toEqual([]);
  });

  it('notes when a requested stream is not allowed for the list', () => {
    const paged = { selector: 'a=b', limit: 500n };
    for (const mode of ['on', 'force'] as const) {
      expect(texts(paged, mode)).toEqual([
        expect.stringMatching(/limit and a selector is never streamed.*leave out the limit/),
      ]);
      expect(texts({ selector: 'a=b' }, mode)).toEqual([]);
      expect(texts({ limit: 500n }, mode)).toEqual([]);
      expect(texts({ recursive: false }, mode)[0]).toContain('one key is read without a stream');
    }
    for (const mode of ['auto', 'off'] as const) expect(texts(paged, mode)).toEqual([]);
  });
});
