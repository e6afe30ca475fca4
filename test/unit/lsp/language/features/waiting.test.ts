/** Requests that wait while the document changes or labels are read. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import { complete } from '#lsp/language/features/completion';
import { MatchCounts } from '#lsp/language/cluster/matchCounts';
import { hoverSelector } from '#lsp/language/features/selectorFeatures';
import {
  documentSymbols,
  foldingRanges,
  formatting,
  semanticTokens,
} from '#lsp/language/queryFiles/queryFeatures';
import type { StoredLabels } from '#selectors/language/stored/storedLabels';
import { indexOf } from '../../../selectors/language/stored/support';
import { inProcessWorker, change, documentOf, nothingStored } from '../support';

const text = 'list pods -l app=web -n w\n';
const uri = 'file:///a/q.etcdlist';
const at = (character: number) => ({ line: 0, character });
const KEY = 16;
const NAMESPACE = 25;
const { signal } = new AbortController();

const known = indexOf([{ labels: { app: 'web' } }]);

function setUp(stored: Partial<StoredLabels> = {}) {
  const desk = inProcessWorker();
  const parts = {
    ...desk,
    stored: { ...nothingStored, ...stored },
    schemaCompletes: () => false,
    counts: new MatchCounts(),
  };
  return { desk, parts, document: documentOf(text, uri, 'etcdlist') };
}

/** Shows nothing. VS Code asks again only for an incomplete list that has a row. */
const ASKS_AGAIN = { isIncomplete: true, items: [{ filterText: ' ' }] };

describe('completion', () => {
  it('makes the editor ask again if the text changed during the analysis', async () => {
    const { desk, parts, document } = setUp();
    desk.hold();
    const asked = complete(parts, document, at(5), signal);
    change(document, `${text}x`);
    desk.letGo();
    expect(await asked).toMatchObject(ASKS_AGAIN);
  });

  it('makes the editor ask again if the text changed while it waited for etcd', async () => {
    const { parts, document } = setUp({
      whenNamespaces: () => {
        change(document, text.replace('-n w', '-n we'));
        return Promise.resolve(['web']);
      },
    });
    const answer = await complete(parts, document, at(NAMESPACE), signal);
    expect(answer).toMatchObject(ASKS_AGAIN);
  });

  it.each([
    ['selector', [{ filterText: ' ', textEdit: { newText: '    app: s' } }]],
    ['other', []],
  ])("keeps the file's words out of a changed selector only: %s", async (field, items) => {
    const { desk, parts } = setUp();
    const service = `apiVersion: v1\nkind: Service\nspec:\n  ${field}:\n    app: s`;
    const document = documentOf(service, 'untitled:a.yaml');
    desk.hold();
    const asked = complete(parts, document, document.positionAt(service.length), signal);
    for (const letters of ['h', 'hi']) {
      change(document, service + letters);
      desk.worker.changed(document);
      await nextTurn();
    }
    desk.letGo();
    expect(await asked).toMatchObject({ isIncomplete: true, items });
  });

  it("leaves only the schema's items to an extension that completes from the schema", async () => {
    const { parts } = setUp({ whenNamespaces: () => Promise.resolve(['web']) });
    const text = 'resource: pods\nnamespace: \nfollow: \n';
    const yaml = documentOf(text, 'file:///a/q.etcdlist.yaml');
    const labels = async (line: number, character: number, schemaCompletes: boolean) => {
      const beside = { ...parts, schemaCompletes: () => schemaCompletes };
      const { items } = await complete(beside, yaml, { line, character }, signal);
      return items.map(({ label }) => label);
    };
    expect(await labels(3, 0, false)).toContain('labelSelector');
    expect(await labels(2, 8, false)).toEqual(['true', 'false']);
    expect(await labels(3, 0, true)).toEqual([]);
    expect(await labels(2, 8, true)).toEqual([]);
    expect(await labels(1, 11, true)).toEqual(['web']);
  });

  it('waits for the names of custom resources', async () => {
    const widgets = {
      group: 'example.com',
      plural: 'widgets',
      otherNames: [],
      namespaced: undefined,
      selectablePaths: undefined,
    };
    const { parts, document } = setUp({ whenCustomResources: () => Promise.resolve([widgets]) });
    const { items } = await complete(parts, document, at(5), signal);
    expect(items.map(({ label }) => label)).toContain('widgets.example.com');
  });

  it('waits for the label index', async () => {
    const whenReady = vi.fn(() => Promise.resolve(known));
    const { parts, document } = setUp({ whenReady });
    await complete(parts, document, at(KEY), signal);
    expect(whenReady).toHaveBeenCalledOnce();
  });
});

describe('a hover', () => {
  it('waits for the label index', async () => {
    const whenReady = vi.fn(() => Promise.resolve(known));
    const fresh = setUp({ whenReady });
    expect(await hoverSelector(fresh.parts, fresh.document, at(KEY), signal)).not.toBeNull();
    expect(whenReady).toHaveBeenCalledOnce();
  });

  it('returns null if the text changed while it waited for etcd', async () => {
    const { parts, document } = setUp({
      whenReady: () => {
        change(document, '');
        return Promise.resolve(known);
      },
    });
    expect(await hoverSelector(parts, document, at(KEY), signal)).toBeNull();
  });
});

describe('symbols, folding, semantic tokens and formatting', () => {
  const all = [documentSymbols, foldingRanges, semanticTokens, formatting];

  it('return null for a changed text, so that the editor can ask other providers', async () => {
    const { desk, document } = setUp();
    desk.hold();
    const asked = all.map((each) => each(desk.worker, document));
    change(document, `${text}x`);
    desk.letGo();
    expect(await Promise.all(asked)).toEqual([null, null, null, null]);
  });

  it('return null once cancelled', async () => {
    const { desk, document } = setUp();
    const stop = new AbortController();
    stop.abort();
    const asked = all.map((each) => each(desk.worker, document, stop.signal));
    expect(await Promise.all(asked)).toEqual([null, null, null, null]);
    expect(await Promise.all(all.map((each) => each(desk.worker, document)))).not.toContain(null);
  });
});
