/** An object of Kubernetes, decoded from its value in etcd. */
import type { StringSet } from '../selectors/types';
import type { ObjectMetadata } from './metadata';
import type { JsonObject } from './jsonValue';

export interface StoredObject {
  readonly apiVersion: string;
  /** The `apiVersion` in etcd, if the object was converted from it. */
  readonly storedVersion?: string | undefined;
  readonly kind: string;
  readonly encoding: 'protobuf' | 'json' | 'cbor' | 'encrypted';
  readonly metadata: ObjectMetadata;
  /**
   * Selectable fields by their internal labels. For protobuf, they are read at first use, which
   * throws `DecodeError` when their bytes are damaged.
   */
  readonly fields: StringSet;
  /** The stored value, decrypted and decompressed. */
  readonly value: Uint8Array;
  /** The parsed `value`, if the object keeps it. */
  readonly members?: JsonObject;
}
