/** A query with `--context` shows stored labels only while that context is open. */
import { expect, it } from 'vitest';
import { silentLog } from '#common/process/log';
import type { StoredLabels } from '#selectors/language/stored/storedLabels';
import { OpenConnection } from '#lsp/connections/openConnection';
import { LabelStore } from '#lsp/labelIndexes/labelStore';
import { complete } from '#lsp/language/features/completion';
import { hoverQuery } from '#lsp/language/queryFiles/explainQuery';
import { MatchCounts } from '#lsp/language/cluster/matchCounts';
import { hoverSelector, selectorInlayHints } from '#lsp/language/features/selectorFeatures';
import { UNKNOWN_SERVER } from '#explain/facts/serverFacts';
import { indexOf } from '../../../selectors/language/stored/support';
import { rig } from '../../labelIndexes/support';
import { documentOf, inProcessWorker, storedIn } from '../support';

const index = indexOf([{ labels: { app: 'web', tier: 'a' } }, { labels: { app: 'web' } }]);
const { signal } = new AbortController();

/** Which features use the labels of the open context, `prod`. */
async function usesLabels(flags: string): Promise<Record<string, boolean>> {
  const text = `kubectl get pods -n w -l app=web,tier=a ${flags}`;
  const document = documentOf(text, 'file:///a/q.etcdlist', 'etcdlist');
  const at = (word: string) => document.positionAt(text.indexOf(word));
  let reads = 0;
  const read = <T>(value: T): T => {
    reads++;
    return value;
  };
  const stored: StoredLabels = {
    ...storedIn(index),
    isFrom: ({ context }) => context === 'prod',
    index: () => read(index),
    requestIndex: () => read(index),
    whenReady: () => Promise.resolve(read(index)),
    whenNamespaces: () => Promise.resolve(read(['web'])),
  };
  const parts = {
    ...inProcessWorker(),
    stored,
    counts: new MatchCounts(),
    schemaCompletes: () => false,
    facts: () => Promise.resolve(UNKNOWN_SERVER),
  };
  const uses = async (feature: () => Promise<unknown>): Promise<boolean> => {
    reads = 0;
    await feature();
    return reads > 0;
  };
  const range = { start: at('kubectl'), end: document.positionAt(text.length) };
  return {
    hints: await uses(() => selectorInlayHints(parts, document, range)),
    hover: await uses(() => hoverSelector(parts, document, at('tier'), signal)),
    cost: await uses(() => hoverQuery(parts, document, at('kubectl'))),
    labels: await uses(() => complete(parts, document, at('web'), signal)),
    namespaces: await uses(() => complete(parts, document, at('w -l'), signal)),
  };
}

it.each([
  ['', true],
  ['--context prod', true],
  ['--context other', false],
])('a query with the flags "%s" uses stored labels: %s', async (flags, uses) => {
  expect(await usesLabels(flags)).toEqual({
    hints: uses,
    hover: uses,
    cost: uses,
    labels: uses,
    namespaces: uses,
  });
});

it('labels come from a context only if it is the open one, in the usual kubeconfig', async () => {
  const { store: onEtcd, settings, clock } = await rig();
  expect(onEtcd.isFrom({ context: 'x' })).toBe(false);
  const access: { context: string; kubeconfig?: string } = { context: 'prod' };
  const connection = Object.create(OpenConnection.prototype, {
    access: { value: access },
  }) as OpenConnection;
  const holder = { usable: () => ({ connection }) };
  const store = new LabelStore({ holder, settings, clock, log: silentLog });
  expect(store.isFrom({ context: 'prod' })).toBe(true);
  expect(store.isFrom({ context: 'other' })).toBe(false);
  expect(store.isFrom({ context: 'prod', kubeconfig: 'file' })).toBe(false);
  access.kubeconfig = '/shop.yaml';
  expect(store.isFrom({ context: 'prod' })).toBe(false);
});
