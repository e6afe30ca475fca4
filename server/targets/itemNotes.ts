/** Notes about listed objects: which are encrypted, and with what key; which are named unlike their etcd key. */
import { utf8Lossy } from '../common/bytes';
import { EncryptedObject } from '../kube/encryption/encryptedObject';
import type { ListItem } from '../store/interfaces';
import type { ListTarget, StoredValue } from './target';

/** A list could have a new key name for each object, and a damaged or copied store many objects misplaced. */
const MOST_NOTES = 5;

export interface EncryptedNote {
  /** One sentence. Holds untrusted text. */
  readonly text: string;
  /** No EncryptionConfiguration is given. */
  readonly needsConfig: boolean;
}

export class EncryptedNotes {
  private readonly seen = new Set<string>();

  /** `resource` is a name such as `secrets`. */
  constructor(private readonly resource: string) {}

  /** One note for each new provider and key. */
  of(items: readonly ListItem<StoredValue>[]): EncryptedNote[] {
    const notes: EncryptedNote[] = [];
    for (const { object } of items) {
      if (!(object.object instanceof EncryptedObject)) continue;
      const { sentence, reason } = object.object.error;
      if (this.seen.has(sentence) || this.seen.size >= MOST_NOTES) continue;
      this.seen.add(sentence);
      notes.push({ text: `${this.title} are ${sentence}.`, needsConfig: reason === 'noConfig' });
    }
    return notes;
  }

  private get title(): string {
    const { resource } = this;
    return resource.includes('.') ? resource : resource.charAt(0).toUpperCase() + resource.slice(1);
  }
}

export class MisplacedNotes {
  private count = 0;

  constructor(private readonly target: Pick<ListTarget, 'kind' | 'namespaced'>) {}

  /** One sentence for each of the first such objects, and one more if there are others. Holds untrusted text. */
  of(items: readonly ListItem<StoredValue>[]): string[] {
    const { kind, namespaced } = this.target;
    if (kind !== 'objects' || this.count > MOST_NOTES) return [];
    const notes: string[] = [];
    for (const { key, object } of items) {
      if (object.object === undefined) continue;
      const { name, namespace } = object.object.metadata;
      const path = namespaced ? `${namespace}/${name}` : name;
      const text = utf8Lossy(key);
      if (text.endsWith(`/${path}`)) continue;
      this.count++;
      if (this.count > MOST_NOTES)
        return [...notes, 'More objects have a name that differs from their key.'];
      notes.push(`The object at ${text} is named ${JSON.stringify(path)}.`);
    }
    return notes;
  }
}
