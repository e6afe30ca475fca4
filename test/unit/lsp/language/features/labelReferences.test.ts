/** "Find All References" from a selector's entry. */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { AnalysisCache } from '#lsp/language/documents/analysisCache';
import { labelReferences } from '#lsp/language/features/labelReferences';
import { WorkspaceObjects } from '#lsp/language/workspace/workspaceObjects';
import { documentOf, inProcessWorker } from '../support';

const service = (app: string): string =>
  `apiVersion: v1\nkind: Service\nmetadata: {name: ${app}}\nspec:\n  selector: {app: ${app}}\n`;
const POD = 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: a\n  labels: {app: cart}\n';

it.each([
  ['the label and its selectors', 10, 14, [4, 10, 16]],
  ['nothing if the entry matches no label', 22, 14, []],
  ['nothing outside of an entry', 10, 4, []],
])('finds %s', async (_what, line, character, lines) => {
  const text = [POD, ...['cart', 'cart', 'till'].map(service)].join('---\n');
  const document = documentOf(text, pathToFileURL(resolve('/shop/all.yaml')).href);
  const objects = new WorkspaceObjects();
  const { worker, readWorkspace } = inProcessWorker();
  const parts = {
    analyses: new AnalysisCache(worker, objects),
    builds: objects.builds,
    saved: new Map(),
    documents: { all: () => [document] },
    readWorkspace,
    isWorkspaceRead: () => Promise.resolve(true),
  };
  const found = await labelReferences(parts, document, { line, character });
  expect(found.map(({ range }) => range.start.line)).toEqual(lines);
});
