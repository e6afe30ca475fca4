/** Which list returns an object of an open manifest. */
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { resourceOfKind } from '#selectors/language/manifest/fields/kubeObject';
import { yamlDocumentAt } from '#selectors/language/yaml/splitDocuments';
import type { SelectedObjects } from '#protocol/messages/explorer';
import type { HoverDocuments } from './hover';
import type { Router } from '../../requests/router';

export function registerObjectAt(router: Router, documents: HoverDocuments): void {
  router.handle('etcdList/objectAt', ({ textDocument, position }) => {
    const document = documents.get(textDocument.uri);
    return document === undefined ? null : objectAt(document, document.offsetAt(position));
  });
}

/** UTF-16 units between the beginning of an object and the offset. */
const MAX_OBJECT_LENGTH = 1024 * 1024;

/** The resource of the object at an offset, in its namespace; null where there is none. */
export function objectAt(document: TextDocument, offset: number): SelectedObjects | null {
  const text = yamlDocumentAt(document.getText(), offset, MAX_OBJECT_LENGTH)?.text ?? '';
  const kind = fieldIn(text, 'kind');
  const version = fieldIn(text, 'apiVersion');
  if (kind === '' || version === '' || kind === 'List') return null;

  const group = version.includes('/') ? version.replace(/\/.*/, '') : '';

  // A list takes the singular name of a custom resource too.
  const resource = resourceOfKind(kind, group) ?? `${kind.toLowerCase()}.${group}`;
  const metadata = INDENTED_METADATA.exec(text) ?? METADATA_IN_LINE.exec(text);
  const namespace = fieldIn(metadata?.[0] ?? '', 'namespace');
  return { resource, namespace, labelSelector: '', fieldSelector: '' };
}

const INDENTED_METADATA = /^([ \t]*)["']?metadata["']?[ \t]*:.*(?:\n\1[ \t]+.*)*/m;
const METADATA_IN_LINE = /["']metadata["']\s*:\s*\{[^{}]*/;

/** The first plain value of this key, in YAML or JSON; empty for none, and for a template. */
function fieldIn(text: string, name: string): string {
  const pattern = new RegExp(String.raw`(?:^|[{,])\s*["']?${name}["']?\s*:\s*["']?([\w./-]+)`, 'm');
  return pattern.exec(text)?.[1] ?? '';
}
