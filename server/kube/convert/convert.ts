/** Converts stored objects as an API server does when it reads them. */
import type { ItemType } from '../decode/envelope';
import { toServedEvent, withClaimTypes, withPhase } from './core';
import { toServedDefinition } from './definitions';
import type { JsonObject } from '../decode/jsonValue';

type Conversion = (stored: JsonObject) => JsonObject;

/** The form in which an object is asked for. */
export interface WantedForm {
  /** The requested API group: two groups share their stored events. */
  readonly group?: string;
  /**
   * The wanted version, by default the current one. An object that is stored in it, or that cannot
   * be converted to it, keeps its stored version.
   */
  readonly apiVersion?: string;
}

/**
 * Stored versions that differ from the current one in their name alone. Upstream:
 * `NewStorageFactoryConfigEffectiveVersion` in `pkg/kubeapiserver/default_storage_factory_builder.go`.
 */
const RENAMED: ReadonlyMap<string, string> = new Map([
  ['admissionregistration.k8s.io/v1alpha1 MutatingAdmissionPolicy', 'v1beta1'],
  ['admissionregistration.k8s.io/v1alpha1 MutatingAdmissionPolicyBinding', 'v1beta1'],
  ['apiextensions.k8s.io/v1beta1 CustomResourceDefinition', 'v1'],
  ['batch/v1beta1 CronJob', 'v1'],
  ['networking.k8s.io/v1beta1 IPAddress', 'v1'],
  ['networking.k8s.io/v1beta1 ServiceCIDR', 'v1'],
  ['resource.k8s.io/v1beta2 DeviceClass', 'v1'],
  ['resource.k8s.io/v1beta2 ResourceClaim', 'v1'],
  ['resource.k8s.io/v1beta2 ResourceClaimTemplate', 'v1'],
  ['resource.k8s.io/v1beta2 ResourceSlice', 'v1'],
  ['storage.k8s.io/v1beta1 VolumeAttributesClass', 'v1'],
]);

/** The `apiVersion` that objects of this stored type are printed in, unless another is wanted. */
export function currentVersion({ apiVersion, kind }: ItemType): string {
  const version = RENAMED.get(`${apiVersion} ${kind}`);
  return version ? `${apiVersion.slice(0, apiVersion.indexOf('/'))}/${version}` : apiVersion;
}

/** Whether objects of this stored type can be printed in `apiVersion`, their own included. */
export function canConvert(stored: ItemType, apiVersion: string): boolean {
  if (apiVersion === stored.apiVersion || apiVersion === currentVersion(stored)) return true;
  return stored.apiVersion === 'v1' && stored.kind === 'Event' && apiVersion === 'events.k8s.io/v1';
}

/** Converts a stored object to the form that an API server returns. */
export function toServedVersion(stored: JsonObject, wanted: WantedForm = {}): JsonObject {
  const type = { apiVersion: stored['apiVersion'] as string, kind: stored['kind'] as string };
  return conversionOf(type, wanted)?.(stored) ?? stored;
}

/** Undefined for a type that is served as it is stored. */
export function conversionOf(stored: ItemType, wanted: WantedForm): Conversion | undefined {
  const type = `${stored.apiVersion} ${stored.kind}`;
  const isNewEvent = wanted.group === 'events.k8s.io' || wanted.apiVersion === 'events.k8s.io/v1';
  if (type === 'v1 Event' && isNewEvent) return toServedEvent;
  if (type === 'v1 PersistentVolumeClaim' || type === 'v1 PersistentVolume') return withPhase;
  if (type === 'apps/v1 StatefulSet') return withClaimTypes;
  const { apiVersion = currentVersion(stored) } = wanted;
  if (apiVersion === stored.apiVersion || !canConvert(stored, apiVersion)) return undefined;
  if (stored.kind === 'CustomResourceDefinition') return toServedDefinition;
  return (object) => ({ ...object, apiVersion });
}
