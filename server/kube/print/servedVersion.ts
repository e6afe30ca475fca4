/** Converts stored objects to a version that API servers accept. */
import type { ItemType } from '../decode/envelope';
import { isObject, member } from '../decode/jsonText';
import { toServedDefinition } from './servedDefinition';
import type { JsonObject, JsonValue } from '../decode/jsonValue';

/**
 * Stored versions that differ from the served one in their name alone. Upstream:
 * `NewStorageFactoryConfigEffectiveVersion` in `pkg/kubeapiserver/default_storage_factory_builder.go`.
 */
const RENAMED: ReadonlyMap<string, string> = new Map([
  ['admissionregistration.k8s.io/v1alpha1 MutatingAdmissionPolicy', 'v1beta1'],
  ['admissionregistration.k8s.io/v1alpha1 MutatingAdmissionPolicyBinding', 'v1beta1'],
  ['resource.k8s.io/v1beta2 DeviceClass', 'v1'],
  ['resource.k8s.io/v1beta2 ResourceClaim', 'v1'],
  ['resource.k8s.io/v1beta2 ResourceClaimTemplate', 'v1'],
  ['resource.k8s.io/v1beta2 ResourceSlice', 'v1'],
  ['storage.k8s.io/v1beta1 VolumeAttributesClass', 'v1'],
]);

type Conversion = (stored: JsonObject) => JsonObject;

/** Converts a stored object to the form that an API server returns. */
export function toServedVersion(stored: JsonObject, group = ''): JsonObject {
  const type = { apiVersion: stored['apiVersion'] as string, kind: stored['kind'] as string };
  return conversionOf(type, group)?.(stored) ?? stored;
}

/** Undefined for a type that is served as it is stored. */
export function conversionOf({ apiVersion, kind }: ItemType, group = ''): Conversion | undefined {
  const type = `${apiVersion} ${kind}`;
  if (type === 'v1 Event' && group === 'events.k8s.io') return toServedEvent;
  if (type === 'v1 PersistentVolumeClaim' || type === 'v1 PersistentVolume') return withPhase;
  if (type === 'apps/v1 StatefulSet') return withClaimTypes;
  if (type === 'apiextensions.k8s.io/v1beta1 CustomResourceDefinition') return toServedDefinition;
  const served = renamedVersion({ apiVersion, kind });
  return served === undefined ? undefined : (stored) => ({ ...stored, apiVersion: served });
}

/** The `apiVersion` that we print in place of the stored one, if only its name differs. */
export function renamedVersion({ apiVersion, kind }: ItemType): string | undefined {
  const version = RENAMED.get(`${apiVersion} ${kind}`);
  return version && `${apiVersion.slice(0, apiVersion.indexOf('/'))}/${version}`;
}

/** `Pending` is often not stored. Upstream: `SetDefaults_PersistentVolume` and `…Claim`. */
function withPhase(object: JsonObject): JsonObject {
  const status = member(object, 'status');
  return isObject(status) ? { ...object, status: { phase: 'Pending', ...status } } : object;
}

/** The API server names the type of volume claim templates, which are stored without. */
function withClaimTypes(set: JsonObject): JsonObject {
  const spec = member(set, 'spec');
  const templates = isObject(spec) ? member(spec, 'volumeClaimTemplates') : undefined;
  if (!isObject(spec) || !Array.isArray(templates)) return set;
  const type = { kind: 'PersistentVolumeClaim', apiVersion: 'v1' };
  const volumeClaimTemplates = (templates as readonly JsonValue[]).map((template) =>
    isObject(template) ? { ...type, ...template } : template,
  );
  return { ...set, spec: { ...spec, volumeClaimTemplates } };
}

/** Members of a core event by their names in `events.k8s.io/v1`. */
const NAMES: ReadonlyMap<string, string> = new Map([
  ['involvedObject', 'regarding'],
  ['message', 'note'],
  ['reportingComponent', 'reportingController'],
  ['source', 'deprecatedSource'],
  ['firstTimestamp', 'deprecatedFirstTimestamp'],
  ['lastTimestamp', 'deprecatedLastTimestamp'],
  ['count', 'deprecatedCount'],
]);

const OPTIONAL = ['reportingController', 'reportingInstance'];

/**
 * A core event as the group `events.k8s.io` serves it. Both groups store core events. Upstream:
 * `pkg/apis/events/v1/conversion.go`.
 */
function toServedEvent(event: JsonObject): JsonObject {
  const members = Object.entries(event)
    .map(([name, value]): [string, JsonValue] => [NAMES.get(name) ?? name, value])
    .filter(([name, value]) => value !== '' || !OPTIONAL.includes(name));
  return { ...Object.fromEntries(members), apiVersion: 'events.k8s.io/v1' };
}
