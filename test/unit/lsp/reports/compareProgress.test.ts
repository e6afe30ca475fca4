import { expect, it, vi } from 'vitest';
import type { RequestRecord } from '#engine/store/interfaces';
import type { RunPlace } from '#explain/compare/model';
import { progressHooks } from '#lsp/reports/compare';

it('reports the bytes of a compared page while it arrives', () => {
  const notify = vi.fn();
  const hooks = progressHooks({ runId: 'a' }, { monotonic: () => 0 }, notify);
  const arriving = { received: 6, expected: 17 };
  const record = { keys: 0, arriving } as RequestRecord;
  hooks.onRequest?.({ way: 'pages' } as RunPlace, record, 'arriving');
  expect(notify.mock.calls).toEqual([
    ['etcdList/compareProgress', { runId: 'a', way: 'pages', keys: 0, arriving }],
  ]);
});
