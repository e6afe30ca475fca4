/** What a list reads: prefix, scope, fields and decoder. */
import { parseRawPrefix, rawPrefixWord } from '#common/cluster/rawPrefix';
import { copyBytes } from '#common/cluster/bytes';
import { qualifiedName } from '#common/cluster/groupResource';
import type { EncryptionKey } from '#engine/kube/decode/encoding';
import type { ItemType } from '#engine/kube/decode/envelope';
import {
  attributesOf as objectAttributes,
  type CheckScope,
  decodeObject,
  inVersion,
} from '#engine/kube/decode/object';
import { DecodeError } from '#engine/kube/decode/errors';
import { customFieldTransform, fieldTransformFor } from '#engine/kube/fields/fieldLabels';
import {
  customSelectableFields,
  isPlainPath,
  metadataFields,
  selectableFieldsOf,
  type SelectableFields,
} from '#engine/kube/fields/selectableFields';
import { builtInColumns } from '#engine/kube/columns/builtInColumns';
import { customColumns, type ColumnDefinition } from '#engine/kube/columns/customColumns';
import type { TableColumns, TableRow } from '#engine/kube/columns/tableColumns';
import type { WantedForm } from '#engine/kube/convert/convert';
import {
  DEFAULT_ROOT,
  findResource,
  itemTypeOf,
  normalizeRoot,
  type FoundResource,
} from '#engine/kube/resources/resources';
import type { FieldTransform } from '#engine/kube/selectors/types';
import type { GroupResource, InPlaceDecoder, ItemDecoder } from '#engine/store/interfaces';
import { objectDecoder } from '#engine/store/items/objectDecoder';
import { shownVersion, type Crd } from './crd';
import type { DiscoveredResource } from './storedKeys';
import type { StoredObject } from '#engine/kube/decode/storedObject';

/**
 * A stored value. `object` is undefined if it is not a Kubernetes object, which only lists by
 * prefix return.
 */
export interface StoredValue {
  readonly object: StoredObject | undefined;
  readonly value: Uint8Array;
  /** Set if `value` is encrypted in etcd. */
  readonly decryptedWith?: EncryptionKey | undefined;
  /** Set if an API server sent a `Table`. Then `object` has only its type and metadata. */
  readonly tableRow?: TableRow | undefined;
  /** Set if `value` is built on first use. Returns about its length, without building it. */
  readonly estimateSize?: () => number;
}

export interface ListTarget extends Pick<Crd, 'servedBy'> {
  readonly kind: 'objects' | 'values';
  /** The name in messages: `pods`, `deployments.apps` or the prefix. */
  readonly name: string;
  readonly groupResource: GroupResource;
  /** The API version asked for or preferred; empty for a prefix. */
  readonly version: string;
  readonly root: string;
  /** Path below the root, with a leading slash and none at its end. */
  readonly path: string;
  /** If set, the list reads the keys that start with these bytes, and ignores `path`. */
  readonly rawPrefix?: Uint8Array | undefined;
  /** For a prefix: its keys are not below Kubernetes' storage root. */
  readonly isOutsideRoot?: boolean;
  readonly namespaced: boolean;
  readonly fieldTransform: FieldTransform;
  readonly decoder: (options: DecoderOptions) => ItemDecoder<StoredValue>;
  /** Converts a stored custom resource to `version`; the decoder does it too. */
  readonly convert?: (object: StoredObject) => StoredObject;
  /** The kind of a custom resource, such as `Widget`, if a definition names it. */
  readonly objectKind?: string;
  /** The columns of kubectl's table, if known. */
  readonly columns?: TableColumns;
  /** Only for a custom resource: the columns that its definition declares. */
  readonly printerColumns?: readonly ColumnDefinition[];
  /** Only for a custom resource: the fields that its definition makes selectable. */
  readonly selectablePaths?: readonly string[];
  /** Why the definition could not be read, if that makes `servedBy` a guess. */
  readonly definitionError?: string | undefined;
}

/** The kind of a target's objects, such as `Pod`. Empty for a custom resource without a definition. */
export const kindOf = ({ name, objectKind }: Pick<ListTarget, 'name' | 'objectKind'>): string =>
  objectKind ?? findResource(name)?.resource.kind ?? '';

/** Whether the user's word has a version, as `deployments.v1.apps` does, and the target is built in. */
export const namesBuiltInVersion = (word: string, target: ListTarget): boolean =>
  target.kind === 'objects' &&
  target.objectKind === undefined &&
  word.includes(`.${target.version}.`);

/** The form in which the objects of a list are printed. `word` names the resource. */
export function wantedForm(word: string, target: ListTarget): WantedForm {
  const { groupResource, version, kind } = target;
  const { group } = groupResource;
  if (!namesBuiltInVersion(word, target)) return { group, isByKey: kind === 'values' };
  return { group, apiVersion: group === '' ? version : `${group}/${version}` };
}

export interface DecoderOptions {
  /** A field selector will ask for the selectable fields. */
  readonly readsFields: boolean;
  /** How much of an object must be valid (default: all). */
  readonly checked?: CheckScope;
  /** Called for values that are not objects, if there are selectors. */
  readonly onNonObject: (value: StoredValue) => void;
}

/** Builds the target for a list by etcd prefix, which includes values that are not objects. */
export function prefixTarget(prefix: string, storageRoot = DEFAULT_ROOT): ListTarget {
  const fields = metadataFields(true);
  const rawPrefix = parseRawPrefix(prefix);
  return {
    kind: 'values',
    name: rawPrefix ? rawPrefixWord(rawPrefix) : prefix,
    groupResource: { group: '', resource: prefix },
    version: '',
    root: '/',
    path: prefix,
    rawPrefix,
    isOutsideRoot: !`${prefix}/`.startsWith(normalizeRoot(storageRoot)),
    namespaced: false,
    fieldTransform: fieldTransformFor({ group: '', resource: '' }, ''),
    decoder: ({ onNonObject }) => ({
      transform: (value) => value,
      decode: (value) => storedValue(value, fields),
      attributes: (stored) => {
        if (stored.object === undefined) onNonObject(stored);
        return attributesOf(stored);
      },
      searched: (stored) => stored,
      detach: ({ value }) => storedValue(copyBytes(value), fields),
    }),
  };
}

const storedValue = (value: Uint8Array, fields: SelectableFields): StoredValue => ({
  object: decodeIfObject(value, fields),
  value,
});

function decodeIfObject(value: Uint8Array, fields: SelectableFields): StoredValue['object'] {
  try {
    return decodeObject(value, fields);
  } catch (error) {
    if (error instanceof DecodeError) return undefined;

    throw error;
  }
}

function attributesOf({ object }: StoredValue) {
  if (object === undefined) throw new DecodeError('the value is not a Kubernetes object');
  return objectAttributes(object);
}

function mapInPlaceDecoder<A, B>(
  objects: InPlaceDecoder<A>,
  convert: (object: A) => B,
): InPlaceDecoder<B> {
  return {
    isSurelyValid: (bytes, start, end) => objects.isSurelyValid(bytes, start, end),
    make: (bytes, start, end) => convert(objects.make(bytes, start, end)),
  };
}

function createDecoder(
  fields: SelectableFields,
  item?: ItemType,
  convert: ListTarget['convert'] = (object) => object,
): ListTarget['decoder'] {
  return ({ readsFields, checked }) => {
    const objects = objectDecoder(fields, readsFields, item, checked);
    const toStoredValue = (object: StoredObject): StoredValue => ({
      object: convert(object),
      value: object.value,
    });
    return {
      transform: (value, item) => objects.transform(value, item),
      decode: (value, item) => toStoredValue(objects.decode(value, item)),
      attributes: attributesOf,
      searched: (stored) => stored,
      ...(objects.rejecter && { rejecter: objects.rejecter }),
      ...(objects.inPlace && { inPlace: mapInPlaceDecoder(objects.inPlace, toStoredValue) }),
      detach: ({ value }) =>
        toStoredValue(decodeObject(copyBytes(value), fields, item, 'metadata')),
    };
  };
}

/** Gives the target a decoder that refuses an object only if its metadata is damaged. */
export function allowingDamage(target: ListTarget): ListTarget {
  return {
    ...target,
    decoder: (options) => target.decoder({ ...options, checked: 'metadata' }),
  };
}

export function builtInTarget({ resource, version }: FoundResource, root: string): ListTarget {
  const namespaced = resource.namespaced ?? true;
  const name = { group: resource.group, resource: resource.resource };
  const columns = builtInColumns(name);
  return {
    kind: 'objects',
    name: qualifiedName(name),
    groupResource: name,
    version,
    root,
    path: `/${resource.prefix}`,
    namespaced,
    fieldTransform: fieldTransformFor(name, version),
    decoder: createDecoder(selectableFieldsOf(name, namespaced), itemTypeOf(resource)),
    ...(columns && { columns }),
  };
}

/** Builds the target for a custom resource. An empty `requestedVersion` means the version that kubectl prefers. */
export function customTarget(definition: Crd, requestedVersion: string, root: string): ListTarget {
  const { group, plural, namespaced, hasWebhook } = definition;
  const version = shownVersion(definition, requestedVersion);
  const paths = (version?.selectablePaths ?? []).filter(isPlainPath);
  const name = { group, resource: plural };
  const versionName = version?.name ?? '';
  const apiVersion = `${group}/${versionName}`;
  const stored = new Set(definition.versions.map(({ name }) => `${group}/${name}`));

  // Without a webhook, versions differ only in their names.
  const convert =
    version === undefined || hasWebhook
      ? undefined
      : (object: StoredObject): StoredObject => inVersion(object, apiVersion);
  return {
    kind: 'objects',
    name: qualifiedName(name),
    groupResource: name,
    version: versionName,
    root,
    path: group === '' ? `/${plural}` : `/${group}/${plural}`,
    namespaced,
    fieldTransform: customFieldTransform(namespaced, paths, plural),
    decoder: createDecoder(customSelectableFields(namespaced, paths), undefined, (object) => {
      requireVersion(object, stored);
      return convert?.(object) ?? object;
    }),
    ...(convert && { convert }),
    objectKind: definition.kind,
    servedBy: definition.servedBy,
    columns: customColumns(version?.columns ?? []),
    printerColumns: version?.columns ?? [],
    selectablePaths: paths,
  };
}

/** Throws `DecodeError` with the API server's text for a version that it cannot convert. */
export function requireVersion({ apiVersion }: StoredObject, stored: ReadonlySet<string>): void {
  if (stored.size === 0 || stored.has(apiVersion)) return;

  throw new DecodeError(`request to convert CR from an invalid group/version: ${apiVersion}`);
}

/** Builds the target for objects without a definition, such as those of an aggregated API server. */
export function discoveredTarget(discovered: DiscoveredResource, root: string): ListTarget {
  const { group, resource, prefix, namespaced } = discovered;
  const name = { group, resource };
  return {
    kind: 'objects',
    name: qualifiedName(name),
    groupResource: name,
    version: '',
    root,
    path: `/${prefix}`,
    namespaced,
    fieldTransform: customFieldTransform(namespaced, [], resource),
    decoder: createDecoder(metadataFields(namespaced)),
  };
}
