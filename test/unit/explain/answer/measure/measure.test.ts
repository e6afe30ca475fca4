import { expect, it } from 'vitest';
import { plainRequest } from '#engine/lists/request';
import type { ListConnection } from '#engine/lists/prepare';
import { measureList } from '#explain/answer/measure/measure';
import { explainRequestOf } from '#explain/ways/explainRequest';
import { FakeEtcd, pod } from '../../../lsp/labelIndexes/support';

it.each([
  ['app=shop', 3, 'shop'],
  ['app', 3, undefined],
  ['app=shop', 1000, undefined],
])(
  'names the namespace of %s only if it read all matches (%i)',
  async (labelSelector, each, named) => {
    const reader = new FakeEtcd();
    for (const app of ['shop', 'web']) {
      for (let i = 0; i < each; i++) {
        reader.put(`/registry/pods/${app}/p${i}`, pod(app, `p${i}`, { labels: { app } }));
      }
    }
    const asked = explainRequestOf({ ...plainRequest('pods', '', 0n), labelSelector });
    const connection = {
      reader,
      root: '/registry',
      definitions: new Map(),
      servedBuiltIns: new Set(),
    } as unknown as ListConnection;
    const options = { signal: new AbortController().signal, notice: () => undefined };
    expect((await measureList(asked, connection, options))!.stored!.namespaceOfMatches).toBe(named);
  },
);
