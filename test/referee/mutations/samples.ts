/** Valid inputs that mutations start from. */
import * as fc from 'fast-check';
import { readFileSync } from 'node:fs';
import { utf8 } from '#common/cluster/bytes';
import { knownKinds } from '#engine/kube/kinds/shapes';
import type { Oracle } from '../oracle';
import { fieldText } from '../texts/fields';
import type { Given } from '../texts/given';
import { labelText } from '../texts/labels';
import { tokenText } from '../texts/tokens';

/** A stored object, and the type of its resource. */
export interface StoredSample {
  readonly apiVersion: string;
  readonly kind: string;
  readonly custom: boolean;
  readonly value: Uint8Array;
}

/** A value that upstream encrypted. */
export interface EncryptedSample {
  /** An EncryptionConfiguration. */
  readonly config: string;
  readonly key: string;
  readonly stored: Uint8Array;
  readonly plain: Uint8Array;
}

export interface Samples {
  readonly tokens: readonly string[];
  readonly labels: readonly string[];
  readonly fields: readonly string[];
  readonly objects: readonly StoredSample[];
  readonly encrypted: readonly EncryptedSample[];
}

export async function samplesWith(
  objects: readonly StoredSample[],
  seed: number,
  count = 1000,
): Promise<Samples> {
  const texts = async (given: fc.Arbitrary<Given>) =>
    (await fc.sample(given, { seed, numRuns: count })).map(({ text }) => text);
  return {
    tokens: await texts(tokenText),
    labels: await texts(labelText),
    fields: await texts(fieldText),
    objects,
    encrypted: encryptedSamples(),
  };
}

interface Vectors {
  readonly configs: Readonly<Record<string, string>>;
  readonly reads: readonly {
    readonly config: string;
    readonly resource: string;
    readonly key: string;
    readonly stored: string;
    readonly plain?: string;
  }[];
}

const bytes = (base64: string): Uint8Array => Uint8Array.from(Buffer.from(base64, 'base64'));

/** Only Secrets: one of the configurations covers other resources. */
function encryptedSamples(): EncryptedSample[] {
  const file = 'test/unit/engine/kube/encryption.json';
  const { configs, reads } = JSON.parse(readFileSync(file, 'utf8')) as Vectors;
  return reads.flatMap(({ config, resource, key, stored, plain }) =>
    plain === undefined || resource !== 'secrets'
      ? []
      : [{ config: configs[config]!, key, stored: bytes(stored), plain: bytes(plain) }],
  );
}

/** Two random objects of every built-in kind in protobuf and JSON, and custom resources in CBOR and JSON. */
export async function sampleObjects(oracle: Oracle, seed: number): Promise<StoredSample[]> {
  const found: StoredSample[] = [];
  const add = async (apiVersion: string, kind: string, count: number, custom: boolean) => {
    const ask = { apiVersion, kind, seed, count, resourceVersion: '1' };
    for (const { value, json } of await oracle.sample(ask)) {
      found.push({ apiVersion, kind, custom, value: bytes(value) });
      found.push({ apiVersion, kind, custom, value: utf8(json) });
    }
  };
  for (const name of knownKinds()) {
    const slash = name.lastIndexOf('/');
    await add(name.slice(0, slash), name.slice(slash + 1), 2, false);
  }
  await add('example.com/v1', 'Widget', 100, true);
  return found;
}
