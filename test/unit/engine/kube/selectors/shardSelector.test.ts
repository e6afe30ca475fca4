/** The referee compares the messages with upstream's. These tests need no Go program. */
import { expect, it } from 'vitest';
import { attributesOf, decodeObject } from '#engine/kube/decode/object';
import { selectableFieldsOf } from '#engine/kube/fields/selectableFields';
import { parseShardSelector, SelectorError } from '#engine/kube/selectors/index';
import { BAD_SYNTAX, INVALID, range, SPELLINGS } from '#test/lists/shards';
import { encodeEnvelope } from '#test/objects/encode';

const HALF = range('0', '8');

it.each(SPELLINGS)('accepts %s', (text) => {
  expect(parseShardSelector(text).toString()).toContain(HALF);
});

it.each([...INVALID, ...BAD_SYNTAX])('refuses the invalid selector number %#', (text) => {
  expect(() => parseShardSelector(text)).toThrow(SelectorError);
});

it.each([
  [HALF.replace('shardRange', 'other'), 'unsupported function "other"'],
  [HALF.replaceAll(',', ''), 'expected "," or ")"'],
])('says what is wrong with %s', (text, message) => {
  expect(() => parseShardSelector(text)).toThrow(message);
});

it.each([
  ['namespace', 0x1a],
  ['uid', 0x2a],
])('hashes the stored bytes of a %s that is not UTF-8', (field, tag) => {
  // Two metadata messages, of which the last counts.
  const raw = Uint8Array.of(0x0a, 3, tag, 1, 0x61, 0x0a, 3, tag, 1, 0xff);
  const pods = selectableFieldsOf({ group: '', resource: 'pods' }, true);
  const { identity } = attributesOf(decodeObject(encodeEnvelope('v1', 'Pod', raw), pods));
  // The FNV-1a hash of the byte 0xff is the range's only value.
  const shard = parseShardSelector(range('af64724c8602eb6e', 'af64724c8602eb6f', field));
  expect(shard.matches(identity)).toBe(true);
});
