import { expect, it } from 'vitest';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { objectAt } from '#lsp/language/features/objectAt';

const yaml = `# Two objects
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  labels: { app: web }
  namespace: shop
spec:
  template:
    metadata: { namespace: other }
---
apiVersion: example.com/v1
kind: Widget
metadata:
  name: namespace
---
a: b
`;

const at = (text: string, word: string) => {
  const found = objectAt(TextDocument.create('file:///a', 'yaml', 1, text), text.indexOf(word));
  return found && [found.resource, found.namespace];
};

it('finds the resource and namespace of the object in a manifest', () => {
  expect(at(yaml, 'template')).toEqual(['deployments.apps', 'shop']);
  expect(at(yaml, 'Widget')).toEqual(['widget.example.com', '']);
  expect(at(yaml, 'a: b')).toBeNull();
});

it.each([0, 2])('finds the resource and namespace in JSON, indented by %i', (indent) => {
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a', namespace: 'web' } };
  expect(at(JSON.stringify(pod, null, indent), 'name')).toEqual(['pods', 'web']);
  expect(at(JSON.stringify({ ...pod, kind: 'List' }, null, indent), 'name')).toBeNull();
});
