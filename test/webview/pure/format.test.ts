import { describe, expect, it } from 'vitest';
import { emptyQuery } from '../../../webview/panel/query/query';
import { shortExcerpt, smallerQuery, suggestedLimit } from '../../../webview/panel/state/texts';

describe('texts', () => {
  it.each([
    ['app=nginx,tier in (web', 18, 22, ['app=nginx,tier in ', '(web', '']],
    ['a', 1, 1, ['a', '', '']],
    ['a', 5, 9, ['a', '', '']],
    ['x'.repeat(40), 30, 31, [`…${'x'.repeat(24)}`, 'x', 'x'.repeat(9)]],
  ])('marks the invalid part of %j', (text, start, end, parts) => {
    expect(shortExcerpt(text, start, end)).toEqual(parts);
  });

  it.each([
    ['1000', '500'],
    ['1', '1'],
    ['', '500'],
    ['many', '500'],
  ])('suggests a limit below %j', (limit, smaller) => {
    expect(suggestedLimit(limit)).toBe(smaller);
  });

  it('offers a smaller limit for an oversized list, and etcd for an oversized watch cache', () => {
    const query = { ...emptyQuery, limit: '10' };
    expect(smallerQuery(query)).toEqual({ text: 'Run again with limit 5', over: { limit: '5' } });
    expect(smallerQuery({ ...query, serveFrom: 'watchCache' })).toEqual({
      text: 'Read from etcd',
      over: { serveFrom: undefined },
    });
  });
});
