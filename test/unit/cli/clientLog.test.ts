import { expect, it } from 'vitest';
import type { Context } from '#cli/context';
import { ClientLog, MAX_KEPT_LISTS } from '#cli/serve/clientLog';
import { makeStyle } from '#cli/style';
import type { PreparedList } from '#engine/lists/prepare';
import { plainRequest } from '#engine/lists/request';
import { Totals } from '#engine/lists/totals';

it('prints nothing while a program runs, and then counts what it did not keep', () => {
  let text = '';
  const notes = { line: (line: string): void => void (text += `${line}\n`) };
  const context = { notes, style: makeStyle(false) } as Context;
  const log = new ClientLog({ run: ['k9s'], receipt: 'text' }, context);
  const list = {
    target: { name: 'pods' },
    request: plainRequest('pods', '\x1b[2J', 0n),
  } as PreparedList;
  for (let id = 0; id < MAX_KEPT_LISTS + 2; id++) {
    log.addList({
      id,
      list,
      userAgent: '',
      requests: [],
      pages: [],
      totals: new Totals(0n),
      error: undefined,
    });
    log.addWarning('skipped an object');
  }
  expect(text).toBe('');
  log.finish();
  expect(text).toContain('warning: and 982 more\nnote: earlier lists left out: 2\n');
  expect(text.match(/pods -n/g)).toHaveLength(12);
  expect(text).toContain('all 1,000 lists');
  expect(text).not.toContain('\x1b');
});
