/** Warns about a file's object whose kind could not be read: it would otherwise pass as a new one. */
import { pluralOf, qualifiedName } from '#common/groupResource';
import { diagnostic, type Diagnostic } from '#selectors/language/diagnostics';
import { shiftDiagnostic } from '#selectors/language/manifest/manifestFile';
import type { ObjectSummary } from '#selectors/language/manifest/summary';
import { WHY_UNREAD } from './clusterText';
import { ALL, type StoredObjects } from './storedObjects';

export function checkUnreadKind(stored: StoredObjects, object: ObjectSummary): Diagnostic[] {
  const { apiVersion = '', kind, namespace, span, offset } = object;
  const group = apiVersion.split('/').at(-2) ?? '';
  const resource = qualifiedName({ group, resource: pluralOf(kind) });
  if (object.stored || stored.hasList(resource, namespace)) return [];
  const unread = stored.unread.find(
    (each) => each.resource === resource && [ALL, namespace].includes(each.namespace),
  );
  if (unread === undefined) return [];
  const message = `This ${kind} was not compared with the stored ${resource}, since ${WHY_UNREAD[unread.reason]}.`;
  const found = diagnostic('not-checked', message, span);
  return [shiftDiagnostic({ ...found, severity: 'warning' }, offset)];
}
