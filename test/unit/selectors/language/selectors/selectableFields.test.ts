import { expect, it } from 'vitest';
import { fieldTransformFor } from '#engine/kube/fields/fieldLabels';
import { findResource } from '#engine/kube/resources/resources';
import { fieldValues } from '#selectors/language/selectors/selectableFields';

it.each([
  ['po', 'status.phase', 'Succeeded'],
  ['pods', 'spec.restartPolicy', 'OnFailure'],
  ['pods', 'spec.hostNetwork', 'true'],
  ['nodes', 'spec.unschedulable', 'false'],
  ['namespaces', 'status.phase', 'Terminating'],
  ['services', 'spec.type', 'ExternalName'],
  ['events', 'type', 'Warning'],
  ['events.events.k8s.io', 'type', 'Normal'],
  ['secrets', 'type', 'kubernetes.io/dockerconfigjson'],
])('knows the values of the selectable field %s %s, such as %s', (word, field, value) => {
  const found = findResource(word);
  if (found === undefined) throw new Error(`no resource ${word}`);
  expect(fieldTransformFor(found.resource, found.version)(field, value)).toEqual([field, value]);
  expect(fieldValues(word, field)).toContain(value);
});

it.each([
  ['pods', 'spec.nodeName'],
  ['pods.example.com', 'status.phase'],
  ['nothing', 'type'],
  ['', ''],
])('knows no values for %j and %j', (word, field) => {
  expect(fieldValues(word, field)).toEqual([]);
});
