/** Compares how we and upstream print objects written by upstream's serializers. */
import { beforeAll, describe, expect, it } from 'vitest';
import { isMap, isScalar, isSeq, parseDocument } from 'yaml';
import { utf8 } from '#common/cluster/bytes';
import { openEnvelope } from '#engine/kube/decode/envelope';
import { DecodeError } from '#engine/kube/decode/errors';
import { isObject } from '#engine/kube/decode/jsonText';
import { decodeObject } from '#engine/kube/decode/object';
import { metadataFields } from '#engine/kube/fields/selectableFields';
import { printQuantity } from '#engine/kube/kinds/quantity';
import { knownKinds, tableText } from '#engine/kube/kinds/shapes';
import { yamlText } from '#engine/kube/print/yaml';
import { compareYamlKeys } from '#engine/kube/print/order';
import { jsonText } from '#engine/kube/print/json';
import { type Printable, toPrintable } from '#engine/kube/print/printable';
import { WireJson } from '#engine/kube/print/wireJson';
import { goMissing } from '../programs/oracle/binary.mjs';
import { descriptorTable } from '../programs/oracle/describe.mjs';
import { encodeEnvelope } from '#test/objects/encode';
import { requireOrSkip } from '#test/requireOrSkip';
import { mustBeShare, tell } from './enough';
import { Oracle, oracleMissing, type Reading, type Shown } from './oracle';
import { Random } from './random';
import { refereeSettings, timeoutFor } from './settings';
import type { JsonObject, JsonValue } from '#engine/kube/decode/jsonValue';

const { cases, seed, seeded } = refereeSettings();
const kinds = knownKinds();
const batch = 25;
/** The step between kinds, so that short runs cover every group. */
const stride = 67;
const resourceVersion = '9007199254740995';

const options = {
  modRevision: BigInt(resourceVersion),
  reveal: true,
  asStored: true,
  key: utf8('/r/things/a'),
};

const decode = (value: Uint8Array) =>
  decodeObject(value, metadataFields(true), undefined, 'metadata');

const show = (value: Uint8Array): Printable => toPrintable(decode(value), options);

const wireJson = new WireJson('compact');

/** Whether the object is printed straight from its bytes. Fails if that gives another text. */
function isPrintedFromBytes(value: Uint8Array): boolean {
  const text = wireJson.print(decode(value), options);
  if (text === undefined) return false;
  const { value: shown, ...notes } = show(value);
  expect({ text, ...notes }).toEqual({ text: jsonText(shown, 'compact', 'kubectl') });
  return true;
}

const bytesOf = ({ value }: Shown): Uint8Array => Buffer.from(value, 'base64');

/** Go always escapes U+2028 and U+2029 in JSON. */
const unescaped = (json: string): string =>
  json.replace(
    /(?<!\\)((?:\\\\)*)\\u202([89])/g,
    (_, before: string, last: string) => before + String.fromCharCode(0x2020 + Number(last)),
  );

/** Unlike upstream, we escape what could act on a terminal. */
const sortedJson = (value: JsonValue): string =>
  jsonText(value, 'compact', 'kubectl').replace(/\\\\|(?:\\u[\da-f]{4})+/g, (escapes) =>
    JSON.stringify(JSON.parse(`"${escapes}"`)).slice(1, -1),
  );

/**
 * Adjacent keys that are out of order. The order is not transitive, so upstream's complete key
 * order is not deterministic.
 */
function misplaced(text: string): string[][] {
  const found: string[][] = [];
  const walk = (node: unknown): void => {
    if (isSeq(node)) node.items.forEach(walk);
    if (!isMap(node)) return;
    const names = node.items.map(({ key }) =>
      String(isScalar(key) ? (key.source ?? key.value) : key),
    );
    for (const [i, name] of names.slice(1).entries()) {
      if (compareYamlKeys(names[i]!, name) > 0) found.push([names[i]!, name]);
    }
    for (const { value } of node.items) walk(value);
  };
  walk(parseDocument(text, { version: '1.1' }).contents);
  return found;
}

function splitKind(kind: string): { apiVersion: string; kind: string } {
  const at = kind.lastIndexOf('/');
  return { apiVersion: kind.slice(0, at), kind: kind.slice(at + 1) };
}

interface OurVerdict {
  readonly error: string;
  readonly json: string;
  /** The error is at the object's top level, the only one that listing decodes. */
  readonly isListing?: boolean;
}

/** The error or JSON that upstream should give. Undefined if the value exceeds our limits. */
function showOrFail(value: Uint8Array, answer: Shown): OurVerdict | undefined {
  const parse = ({ json }: Reading): JsonValue => JSON.parse(json || 'null') as JsonValue;
  const [upstream, older] = [parse(answer), (answer.older ?? []).map(parse)];
  try {
    const { value: shown, damage } = show(value);
    isPrintedFromBytes(value);
    if (damage === undefined) {
      return { error: '', json: sortedJson(named(withNewerStatus(shown), upstream, older)) };
    }
    const places = shown['x-damaged'] as readonly string[];
    // We stop decoding at these. Upstream fails later, if at all, when it prints.
    if (places.some((place) => / too (?:far away|many) |impossible IntOrString/.test(place))) {
      return undefined;
    }
    return { error: withoutPath(places[0]!), json: '' };
  } catch (error) {
    if (error instanceof DecodeError) return { error: error.message, json: '', isListing: true };
    throw error;
  }
}

/** Older releases have no status in these kinds. We print it only if it is stored, the oracle always. */
const NEWER_STATUS =
  /^storage\.k8s\.io\/\w+ CSINode$|^resource\.k8s\.io\/v1alpha3 DeviceTaintRule$/;

function withNewerStatus(object: JsonObject): JsonObject {
  const type = `${object['apiVersion'] as string} ${object['kind'] as string}`;
  return NEWER_STATUS.test(type) ? { status: {}, ...object } : object;
}

/**
 * Strips the path before upstream's message. It includes map keys, which may contain any character.
 */
function withoutPath(place: string): string {
  const own = /^(?:.*: )?((?:proto:|quantities must|unable to parse) .*|unexpected EOF)$/s.exec(
    place,
  )?.[1];
  return own ?? place.replace(/^[a-zA-Z][\w.[\]]*: (?=.)/, '');
}

function quantityOf(text: string): { text: string; error: string } {
  try {
    return { text: printQuantity(text), error: '' };
  } catch (error) {
    if (error instanceof DecodeError) return { text: '', error: error.message };
    throw error;
  }
}

const memberOf = (value: JsonValue | undefined, name: string): JsonValue | undefined =>
  new Map<string, JsonValue>(Object.entries(value ?? {})).get(name);

/**
 * Removes what the newest release drops: unknown fields, and removed fields that an older release
 * prints as we do. An `x-undecoded` that upstream prints is a map's key.
 */
function named(
  value: JsonValue,
  upstream: JsonValue | undefined,
  older: readonly (JsonValue | undefined)[],
): JsonValue {
  const inOlder = (name: string) => older.map((one) => memberOf(one, name));
  const inside = (name: string, inner: JsonValue): JsonValue =>
    named(inner, memberOf(upstream, name), inOlder(name));
  const isDropped = (name: string, inner: JsonValue): boolean =>
    memberOf(upstream, name) === undefined &&
    ((name === 'x-undecoded' && isObject(inner)) ||
      inOlder(name).some(
        (theirs) =>
          theirs !== undefined && sortedJson(theirs) === sortedJson(named(inner, theirs, [])),
      ));
  if (Array.isArray(value)) {
    return (value as readonly JsonValue[]).map((one, i) => inside(String(i), one));
  }
  if (!isObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(([name, inner]) => !isDropped(name, inner))
      .map(([name, inner]) => [name, inside(name, inner)]),
  );
}

/** Checks random objects of every kind, in batches of 25. Returns the number of objects. */
async function eachBatch(
  oracle: Oracle,
  total: number,
  judge: (shown: readonly Shown[], kind: ReturnType<typeof splitKind>) => Promise<void>,
): Promise<number> {
  let seen = 0;
  const chances = new Random(seed);
  for (let at = 0; seen < total; at++) {
    const kind = splitKind(kinds[(at * stride) % kinds.length]!);
    const chance = { seed: chances.below(2 ** 31), count: batch };
    const shown = await oracle.sample({ ...kind, ...chance, resourceVersion });
    expect(shown).toHaveLength(batch);
    await judge(shown, kind);
    seen += shown.length;
  }
  return seen;
}

/** Fails on the smallest object that differs, since it is the easiest to debug. */
function mustBeSame(shown: readonly Shown[]): void {
  const wrong = shown.filter((one) => {
    expect(one.error).toBe('');
    const { value, warning, damage } = show(bytesOf(one));
    const isSame = sortedJson(value) === unescaped(one.json);
    return !isSame || warning !== undefined || damage !== undefined;
  });
  const [smallest] = wrong.sort((a, b) => a.value.length - b.value.length);
  if (smallest === undefined) return;
  const { value, warning, damage } = show(bytesOf(smallest));
  expect({ json: sortedJson(value), warning, damage }, smallest.value).toEqual({
    json: unescaped(smallest.json),
  });
}

type Judged = 'shown alike' | 'refused, same text' | 'refused, other text';

/**
 * The release to compare with. We know the fields of all releases, so we must refuse what any of
 * them refuses (rule E3). Each reports the first error in the fields that it has.
 */
function strictest(answer: Shown, ourError: string): Reading {
  const refusals = [answer, ...(answer.older ?? [])].filter(({ error }) => error !== '');
  return refusals.find(({ error }) => error === ourError) ?? refusals[0] ?? answer;
}

/** Undefined if the value is not compared. */
function judgeDamaged(value: Uint8Array, answer: Shown): Judged | undefined {
  const ours = showOrFail(value, answer);
  if (ours === undefined) return;
  const { error, json } = strictest(answer, ours.error);
  // Upstream decodes these values but fails to print them. We show them as text.
  if (/^(json: |error decoding from json)/.test(error)) return;
  const { isListing = false, ...verdict } = ours;
  const upstream = { error, json: unescaped(json) };
  // Listing checks only the top level, so upstream may find an earlier error deeper down.
  if (isListing && upstream.error !== '' && upstream.error !== verdict.error) {
    return 'refused, other text';
  }
  expect(upstream, answer.value).toEqual(verdict);
  return error === '' ? 'shown alike' : 'refused, same text';
}

/**
 * Checks our YAML. Returns whether kubectl also printed YAML, whose key order is then checked too.
 */
async function judgeYaml(oracle: Oracle, one: Shown): Promise<boolean> {
  const ours = yamlText(show(bytesOf(one)).value, 'kubectl');
  expect(await oracle.readYaml(ours), one.value).toBe(one.json);
  expect(misplaced(ours), one.value).toEqual([]);
  if (one.yaml === '') return false;
  expect(misplaced(one.yaml), one.value).toEqual([]);
  return true;
}

const within = (tag: number[], ...inner: number[]): number[] => [...tag, inner.length, ...inner];

describe.skipIf(oracleMissing())('objects of every kind', () => {
  let oracle: Oracle;
  beforeAll(async () => {
    oracle = await Oracle.start();
    return () => oracle.stop();
  });
  const timeoutMs = timeoutFor(cases);

  const noGo = requireOrSkip('Go', !goMissing(), 'it knows where the pinned modules lie');
  it.skipIf(noGo)('the descriptor matches the pinned modules', () => {
    expect(tableText()).toBe(descriptorTable());
  });

  const same = `${cases} random objects are the same JSON, byte for byte${seeded}`;
  it(same, { timeout: timeoutMs }, async (context) => {
    let fromBytes = 0;
    const seen = await eachBatch(oracle, cases, (shown) => {
      mustBeSame(shown);
      fromBytes += shown.filter((one) => isPrintedFromBytes(bytesOf(one))).length;
      return Promise.resolve();
    });
    mustBeShare(fromBytes, seen, 0.5, 'printed from their bytes');
    tell(context, 'objects', seen);
  });

  const tenth = Math.ceil(cases / 10);
  it(`${tenth} random custom resources in CBOR are the same JSON${seeded}`, async (context) => {
    const ask = { apiVersion: 'example.com/v1', kind: 'Widget', seed, count: tenth };
    mustBeSame(await oracle.sample({ ...ask, resourceVersion }));
    tell(context, 'custom resources in CBOR', tenth);
  });

  it('a map key named x-undecoded is compared, and an unknown field beside it is not', async () => {
    // spec.versions[0].schema.openAPIV3Schema.properties, and field 15 of the object.
    const entry = within([0xea, 0x01], ...within([0x0a], ...utf8('x-undecoded')), 0x12, 0);
    const spec = [0x0a, 0x22, 0x3a, 0x12].reduce((inner, tag) => within([tag], ...inner), entry);
    const raw = Uint8Array.of(...spec, 0x78, 1);
    const value = encodeEnvelope('apiextensions.k8s.io/v1', 'CustomResourceDefinition', raw);
    const [answer] = await oracle.open([value], resourceVersion);
    expect(answer!.json).toContain('"properties":{"x-undecoded":{}}');
    expect(judgeDamaged(value, answer!)).toBe('shown alike');
  });

  // Kubernetes 1.32 removed status.deallocationRequested, and 1.31 spec.resourceClaims[].source.
  const claim = (...status: number[]): Uint8Array =>
    encodeEnvelope(
      'resource.k8s.io/v1alpha3',
      'ResourceClaim',
      Uint8Array.from(within([0x1a], ...status)),
    );
  const pod = (...podClaim: number[]): Uint8Array =>
    encodeEnvelope(
      'v1',
      'Pod',
      Uint8Array.from(within([0x12], ...within([0xba, 0x02], ...podClaim))),
    );

  it.each([
    ['wireType = 2 for field DeallocationRequested', claim(0x1a, 0)],
    ['wireType = 0 for field ResourceClaimName', pod(...within([0x12], 0x08, 1))],
  ])('refuses a damaged field as the release does that still has it: %s', async (text, value) => {
    const [answer] = await oracle.open([value], resourceVersion);
    expect(answer!.error).toBe('');
    expect(showOrFail(value, answer!)?.error).toBe(`proto: wrong ${text}`);
    expect(judgeDamaged(value, answer!)).toBe('refused, same text');
    expect(() => judgeDamaged(value, { ...answer!, older: [] })).toThrow('to deeply equal');
  });

  it.each([
    ['"deallocationRequested":true', claim(0x18, 1)],
    ['"source":{"resourceClaimName":"a"}', pod(...within([0x12], 0x0a, 1, 0x61))],
  ])('prints a field as the release does that still has it: %s', async (member, value) => {
    const [answer] = await oracle.open([value], resourceVersion);
    expect(answer!.json).not.toContain(member);
    expect(sortedJson(show(value).value)).toContain(member);
    expect(judgeDamaged(value, answer!)).toBe('shown alike');
    expect(() => judgeDamaged(value, { ...answer!, older: [] })).toThrow('to deeply equal');
  });

  const half = Math.ceil(cases / 2);
  const damaged = `${half} damaged objects are rejected when upstream rejects them, mostly with its message${seeded}`;
  it(damaged, { timeout: timeoutMs }, async (context) => {
    const random = new Random(seed);
    const judged: Judged[] = [];
    const seen = await eachBatch(oracle, half, async (shown, { apiVersion, kind }) => {
      const values = shown.map((one) =>
        encodeEnvelope(apiVersion, kind, random.damage(openEnvelope(bytesOf(one)).raw)),
      );
      const answers = await oracle.open(values, resourceVersion);
      judged.push(...answers.flatMap((answer, i) => judgeDamaged(values[i]!, answer) ?? []));
    });
    const count = (what: Judged): number => judged.filter((one) => one === what).length;
    const refused = judged.length - count('shown alike');
    const same = count('refused, same text');
    console.log(
      `referee: ${seen} damaged objects, ${refused} refused by both: ${same} with the same text, ` +
        `${refused - same} with another, since listing looks at the object's own level alone`,
    );
    tell(context, 'damaged objects', judged.length);
    mustBeShare(judged.length, seen, 0.9, 'held against each other');
    mustBeShare(refused, seen, 0.05, 'refused');
    mustBeShare(same, refused, 0.6, 'refused with the same text');
  });

  it(
    `${cases} texts parse to the same quantity or error${seeded}`,
    { timeout: timeoutMs },
    async (context) => {
      const random = new Random(seed);
      const texts = Array.from({ length: cases }, () => random.quantity());
      const answers = await Promise.all(texts.map((text) => oracle.parseQuantity(text)));
      for (const [i, answer] of answers.entries()) {
        const error = Buffer.from(answer.error ?? '', 'base64').toString();
        expect(quantityOf(texts[i]!), texts[i]).toEqual({ text: answer.text ?? '', error });
      }
      tell(context, 'quantities', answers.length);
      const valid = answers.filter(({ error }) => error === undefined).length;
      console.log(`referee: ${answers.length} quantities, ${valid} of them valid`);
      mustBeShare(valid, answers.length, 0.3, 'valid quantities');
      mustBeShare(answers.length - valid, answers.length, 0.05, 'refused quantities');
    },
  );

  const fifth = Math.ceil(cases / 5);
  const yaml = `the YAML of ${fifth} objects reads back in kubectl, and has its key order${seeded}`;
  it(yaml, { timeout: timeoutMs }, async (context) => {
    let ordered = 0;
    const seen = await eachBatch(oracle, fifth, async (shown) => {
      for (const one of shown) if (await judgeYaml(oracle, one)) ordered++;
    });
    tell(context, 'objects as YAML', seen);
    mustBeShare(ordered, seen, 0.5, 'of which kubectl makes YAML');
  });
});
