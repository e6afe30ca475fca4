/** Protobuf objects, read in place and decoded on demand. */
import { isAscii } from '#common/cluster/bytes';
import type { SelectableFields } from '../fields/selectableFields';
import { WireFields } from '../fields/wireFields';
import { scannerOf } from '../kinds/wireScan';
import { checkedShape } from '../kinds/wireTable';
import type { ObjectIdentity } from '../selectors/shardSelector';
import type { StringSet } from '../selectors/types';
import { defaultLabels, wireTemplateLabels } from './defaults';
import type { ItemType } from './envelope';
import { LazySet } from './lazySet';
import {
  emptyMetadata,
  readObjectMeta,
  type MetadataDraft,
  type ObjectMetadata,
  type ObjectNames,
} from './metadata';
import { hasFastPath, PlainEnvelope } from './plainEnvelope';
import { WireReader, WireType } from './wire';
import { findLabel } from './wirePositions';
import type { StoredObject } from './storedObject';

const DELETION_TIMESTAMP = 9;

/** What objects of one type share. */
export interface WireKind {
  readonly apiVersion: string;
  readonly kind: string;
  readonly selectable: SelectableFields;
}

/** Offsets in `within` of a stored value, and of the object's own message inside it. */
export interface WireRange {
  readonly within: Uint8Array;
  readonly start: number;
  readonly end: number;
  readonly rawStart: number;
  readonly rawEnd: number;
}

/** If the bytes may be damaged, call `readMetadataNow` first. */
export class WireObject implements StoredObject {
  private knownMetadata: ObjectMetadata | undefined;
  private knownNames: ObjectNames | undefined;
  private knownFields: WireFields | undefined;

  constructor(
    private readonly of: WireKind,
    private readonly place: WireRange,
  ) {}

  get apiVersion(): string {
    return this.of.apiVersion;
  }

  get kind(): string {
    return this.of.kind;
  }

  get encoding(): 'protobuf' {
    return 'protobuf';
  }

  get value(): Uint8Array {
    const { within, start, end } = this.place;
    return view(within, start, end);
  }

  get metadata(): ObjectMetadata {
    return (this.knownMetadata ??= this.readMetadata());
  }

  get fields(): StringSet {
    return this.lookup.all;
  }

  /** The labels, looked up one by one unless they have been read. */
  get labels(): StringSet {
    return this.knownMetadata?.labels ?? new WireLabels(this.raw, this);
  }

  /** The object's names. Faster than all of its metadata, since it skips the labels and times. */
  get names(): ObjectNames {
    if (this.knownMetadata) return this.knownMetadata;

    this.knownNames ??= readMetadata(this.raw, this.kind, true);
    return this.knownNames;
  }

  /** False if the metadata has no `deletionTimestamp`. Reads no text. */
  get mayBeDeleted(): boolean {
    if (this.knownMetadata) return true;

    let hasField = false;
    eachObjectMeta(this.raw, this.kind, (reader) => {
      while (reader.next('ObjectMeta')) {
        hasField ||= reader.field === DELETION_TIMESTAMP;
        reader.skip();
      }
    });
    return hasField;
  }

  get identity(): ObjectIdentity {
    const identity: Record<keyof ObjectIdentity, string | Uint8Array> = { uid: '', namespace: '' };
    eachObjectMeta(this.raw, this.kind, (reader) => {
      while (reader.next('ObjectMeta')) {
        if (reader.field === 3) identity.namespace = reader.view();
        else if (reader.field === 5) identity.uid = reader.view();
        else reader.skip();
      }
    });
    return identity;
  }

  /** Reads the metadata, and throws if that cannot be done. */
  readMetadataNow(): void {
    this.knownMetadata = this.readMetadata();
  }

  checkFields(): void {
    this.lookup.check();
  }

  /** The selectable fields, looked up one by one. */
  get lookup(): WireFields {
    const { selectable, apiVersion, kind } = this.of;
    return (this.knownFields ??= new WireFields(
      selectable.planFor(apiVersion),
      this.raw,
      kind,
      this,
    ));
  }

  addMetadata(fields: Map<string, string>): void {
    addMetadataFields(fields, this.metadata, this.of.selectable);
  }

  private get raw(): Uint8Array {
    const { within, rawStart, rawEnd } = this.place;
    return view(within, rawStart, rawEnd);
  }

  private readMetadata(): ObjectMetadata {
    const { raw, kind, apiVersion } = this;
    const metadata = readMetadata(raw, kind);
    const type = { apiVersion, kind };
    defaultLabels(type, metadata, () => wireTemplateLabels(raw, type));
    return metadata;
  }
}

/** A view of a part of the bytes. It is a plain array, never a Buffer, whose `slice` would share memory. */
function view({ buffer, byteOffset }: Uint8Array, start: number, end: number): Uint8Array {
  return new Uint8Array(buffer, byteOffset + start, end - start);
}

function readMetadata(raw: Uint8Array, kind: string, namesOnly = false): MetadataDraft {
  const metadata = emptyMetadata();
  eachObjectMeta(raw, kind, (reader) => readObjectMeta(reader, metadata, namesOnly));
  return metadata;
}

function eachObjectMeta(raw: Uint8Array, kind: string, read: (meta: WireReader) => void): void {
  const reader = new WireReader(raw);
  while (reader.next(kind)) {
    if (reader.field === 1) {
      reader.expect(WireType.bytes, 'ObjectMeta');
      read(reader.message());
    } else {
      reader.skip();
    }
  }
}

export function addMetadataFields(
  fields: Map<string, string>,
  { name, namespace }: ObjectMetadata,
  { namespaced, nameAlias }: SelectableFields,
): void {
  fields.set('metadata.name', name);
  if (namespaced) fields.set('metadata.namespace', namespace);
  if (nameAlias) fields.set('name', name);
}

/**
 * Labels, looked up in the bytes one by one. Most objects of a filtered list are asked for a label or
 * two and dropped.
 */
export class WireLabels extends LazySet {
  private known: StringSet | undefined;

  /** `raw` must be a valid message. `object` supplies the full label map. */
  constructor(
    private readonly raw: Uint8Array,
    private readonly object: { readonly metadata: { readonly labels: StringSet } },
  ) {
    super();
  }

  override get(key: string): string | undefined {
    if (this.known !== undefined || !isAscii(key)) return this.all.get(key);

    const found = findLabel(this.raw, key);
    return found && new WireReader(this.raw).textAt(found.start, found.end);
  }

  override get all(): StringSet {
    return (this.known ??= this.object.metadata.labels);
  }
}

export interface InPlace {
  /** True if the object is certainly valid. If false, use `decodeObject`. */
  isSurelyValid(bytes: Uint8Array, start: number, end: number): boolean;
  /** Creates the object from bytes that passed `isSurelyValid`. */
  make(bytes: Uint8Array, start: number, end: number): StoredObject;
}

/**
 * Builds the fast path that checks and wraps values of one built-in type where they lie in a larger
 * buffer. It takes values as Kubernetes writes them. Undefined where the type is unusual.
 */
export function inPlaceOf(item: ItemType, selectable: SelectableFields): InPlace | undefined {
  if (!hasFastPath(item)) return undefined;

  const envelope = new PlainEnvelope(item);
  const of = { ...item, selectable };
  const scanner = scannerOf(checkedShape(item.apiVersion, item.kind));
  if (scanner === undefined) return undefined;

  return {
    isSurelyValid: (bytes, start, end) => {
      const from = envelope.messageAt(bytes, start, end);
      return from >= 0 && scanner.isSurelyValid(bytes, from, envelope.endOf(end));
    },
    make: (within, start, end) => {
      const rawStart = envelope.messageAt(within, start, end);
      return new WireObject(of, { within, start, end, rawStart, rawEnd: envelope.endOf(end) });
    },
  };
}
