import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { NameEndings } from '#engine/kube/decode/keyName';

/** Whether the name `key` may go on, given the number of values under each whole name. */
function mayContinue(counts: Record<string, number>, provider = 'aesgcm'): boolean {
  const endings = new NameEndings();
  for (const [name, count] of Object.entries(counts)) {
    for (let i = 0; i < count; i++) {
      const ciphertext = createHash('sha256').update(`${name}${i}`).digest();
      const start = Buffer.from(`k8s:enc:${provider}:v1:${name}:`);
      endings.add(Buffer.concat([start, ciphertext]), provider, 'key');
    }
  }
  return endings.mayContinue;
}

it.each([1, 100, 5000, 80_000])('takes %i random ciphertexts for ciphertexts', (count) => {
  expect(mayContinue({ key: count })).toBe(false);
});

it.each<Record<string, number>>([
  { 'key:2': 1 },
  { key: 600, 'key:2': 400 },
  { key: 600, 'key:old': 2 },
  { key: 600, 'key:secret/path=k 2': 1 },
  { key: 80_000, 'key:2': 30 },
])('notices a longer name in %j', (counts) => {
  expect(mayContinue(counts)).toBe(true);
  expect(mayContinue(counts, 'secretbox')).toBe(true);
});

it('leaves aescbc alone, whose length shows where the name ends', () => {
  expect(mayContinue({ 'key:2': 5 }, 'aescbc')).toBe(false);
});
