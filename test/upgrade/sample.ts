/** Some stored values with the last server's answers, so that `npm test` needs no server. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { decodeObject } from '#engine/kube/decode/object';
import type { StoredObject } from '#engine/kube/decode/storedObject';
import { metadataFields } from '#engine/kube/fields/selectableFields';
import { nameOf } from './compare';
import type { StoredValue, Upgrade } from './runUpgrade';

export interface Sample extends StoredValue {
  /** The object in the preferred version first, then in any other that we compare. */
  readonly answers: readonly JsonObject[];
}

export const SAMPLE_FILE = join(import.meta.dirname, 'sample.jsonl');

export const decodeStored = ({ base64 }: StoredValue): StoredObject =>
  decodeObject(Buffer.from(base64, 'base64'), metadataFields(true));

/** An API server writes one key in each revision. */
export function storedValueOf({ stored }: Upgrade, { metadata }: JsonObject): StoredValue {
  const { resourceVersion } = metadata as { resourceVersion: string };
  return stored.find(({ revision }) => revision === Number(resourceVersion))!;
}

/**
 * Keeps the objects that need a conversion, from the first release that stored their kind in that
 * version. `written` has the built-in objects of each release, as `Kind namespace/name`.
 */
export function recordSample(upgrade: Upgrade, written: readonly (readonly string[])[]): void {
  const objects = upgrade.answers.flatMap(({ items }) => items);
  const firstRelease = new Map<string, number>();
  const lines: string[] = [];
  for (const [release, names] of written.entries()) {
    for (const name of names) {
      const answers = objects.filter(
        (object) => `${object['kind'] as string} ${nameOf(object)}` === name,
      );
      const value = storedValueOf(upgrade, answers[0]!);
      const { apiVersion, kind } = decodeStored(value);
      const type = `${apiVersion} ${kind}`;
      if (!firstRelease.has(type)) firstRelease.set(type, release);
      const isConverted = answers.some((answer) => answer['apiVersion'] !== apiVersion);
      if (isConverted && firstRelease.get(type) === release) {
        lines.push(JSON.stringify({ ...value, answers }));
      }
    }
  }
  writeFileSync(SAMPLE_FILE, `${lines.join('\n')}\n`);
}
