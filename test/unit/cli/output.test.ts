import stringWidth from 'string-width';
import { describe, expect, it } from 'vitest';
import { parse as parseYaml } from 'yaml';
import { columnsFor, type ColumnFlags } from '#cli/output/columns';
import { jsonWriter, ndjsonWriter, singleWriter, yamlWriter } from '#cli/output/documents';
import { textWidth } from '#common/text/width';
import { keyText } from '#engine/kube/print/keyText';
import { compactJson, indentedJson } from '#engine/kube/print/json';
import { yamlText } from '#engine/kube/print/yaml';
import { nameLine } from '#cli/output/name';
import { plainConverter } from '#cli/output/plain';
import type { PrintedItem, Write } from '#cli/output/rows';
import { tableWriter } from '#cli/output/table';
import { makeStyle } from '#cli/terminal/style';
import { utf8 } from '#common/cluster/bytes';
import { decodeObject } from '#engine/kube/decode/object';
import { metadataFields } from '#engine/kube/fields/selectableFields';
import { encodeEnvelope } from '#test/objects/encode';

const NOW = Date.parse('2026-01-02T00:00:00Z');
const clock = { now: () => NOW, monotonic: () => 0 };

function item(name: string, extra: object = {}, labels: Record<string, string> = {}): PrintedItem {
  const object = {
    kind: 'Pod',
    apiVersion: 'v1',
    metadata: { name, namespace: 'web', creationTimestamp: '2026-01-01T00:00:00Z', labels },
    ...extra,
  };
  const value = utf8(JSON.stringify(object));
  return {
    object: { object: decodeObject(value, metadataFields(true)), value },
    key: utf8(`/registry/pods/web/${name}`),
    modRevision: 12345n,
    size: 1234,
  };
}

function raw(key: Uint8Array, value: Uint8Array): PrintedItem {
  return { object: { object: undefined, value }, key, modRevision: 7n, size: value.length };
}

function sink() {
  const texts: string[] = [];
  const write = (text: string): Promise<void> => {
    texts.push(text);
    return Promise.resolve();
  };
  return { write, text: () => texts.join(''), texts };
}

const end = { resourceVersion: 99n, continueToken: '', remainingItemCount: null };
const options = (showSecrets = false, single = false) => ({
  single,
  showSecrets,
  showManagedFields: true,
  skipUnreadable: false,
  notice: () => undefined,
});
const plain = (showSecrets = false, single = false) => plainConverter(options(showSecrets, single));

const choice: ColumnFlags = {
  kind: 'objects',
  wide: false,
  namespaces: true,
  grouped: false,
  showSecrets: false,
};

function table(
  rows: readonly PrintedItem[][],
  columns: Partial<ColumnFlags> = {},
  fitInto?: number,
) {
  const out = sink();
  const writer = tableWriter(columnsFor({ ...choice, ...columns }, clock), out.write, {
    style: makeStyle(false),
    fitInto,
  });
  return { out, writer, rows };
}

describe('table', () => {
  it.each([
    ['drops REVISION and SIZE from a later page that would fold', false, [5, 5, 3, 3]],
    ['keeps them on a later page if other columns follow', true, [6, 6, 6, 6]],
  ])('%s', async (_, wide, counts) => {
    const { out, writer } = table([], { wide }, 80);
    for (const name of ['a', 'b'.repeat(55), 'c']) {
      await writer.rows([item(name)]);
      await writer.pageEnd();
    }
    const lines = out.text().trimEnd().split('\n');
    expect(lines.map((line) => line.split(/ +/).length)).toEqual(counts);
  });

  it('sizes columns by the first page, and widens them for later rows', async () => {
    const { out, writer } = table([]);
    await writer.rows([item('a'), item('bbbbbb')]);
    expect(out.text()).toBe('');
    await writer.pageEnd();
    await writer.rows([item('cccccccccccc')]);
    await writer.rows([item('d')]);
    await writer.end(end);
    expect(out.text()).toBe(
      [
        'NAMESPACE   NAME     AGE   REVISION   SIZE',
        'web         a        24h      12345   1234',
        'web         bbbbbb   24h      12345   1234',
        'web         cccccccccccc   24h      12345   1234',
        'web         d              24h      12345   1234',
        '',
      ].join('\n'),
    );
  });

  it('streams on its own after 500 rows, without waiting for the page', async () => {
    const { out, writer } = table([]);
    await writer.rows(Array.from({ length: 499 }, (_, i) => item(`p${i}`)));
    expect(out.texts).toHaveLength(0);
    await writer.rows([item('last')]);
    expect(out.text().split('\n')).toHaveLength(502);
  });

  it('shows labels when wide, groups digits, and omits a known namespace', async () => {
    const { out, writer } = table([], { wide: true, grouped: true, namespaces: false });
    await writer.rows([item('a', {}, { app: 'nginx', tier: 'web' }), item('b')]);
    await writer.end(end);
    expect(out.text()).toContain('NAME   AGE   REVISION    SIZE   LABELS\n');
    expect(out.text()).toContain('a      24h      12345   1,234   app=nginx,tier=web\n');
    expect(out.text()).toContain('<none>');
  });

  it('escapes control characters', async () => {
    const { out, writer } = table([]);
    await writer.rows([item('evil\u001b[2J\u202e')]);
    await writer.end(end);
    expect(out.text()).toContain('evil\\x1b[2J\\u202e');
    expect(out.text()).not.toContain('\u001b');
  });

  it('aligns by display width, not by character count', async () => {
    const { out, writer } = table([]);
    await writer.rows([item('日本'), item('abcd')]);
    await writer.end(end);
    const ends = out
      .text()
      .trimEnd()
      .split('\n')
      .map((line) => textWidth(line));
    expect(new Set(ends).size).toBe(1);
  });

  it.each([
    '日本=x',
    'é',
    'e\u0301',
    '각'.normalize('NFD'),
    'Ａ…→',
    '\u001b[31mx\u001b[0m',
    '\u200b',
  ])('counts the columns of %j', (text) => {
    expect(textWidth(text)).toBe(stringWidth(text));
  });

  it.each(['👍', '👍🏽', '👨‍👩‍👧', '🇩🇪', '❤️', '❤', '1️⃣', '👨🏽‍🚀'])('counts the columns of %s', (emoji) => {
    expect(textWidth(emoji)).toBe(stringWidth(emoji));
  });

  it('writes nothing without rows, and flushes its rows when the list fails', async () => {
    const nothing = table([]);
    await nothing.writer.end(end);
    expect(nothing.out.text()).toBe('');
    const failing = table([]);
    await failing.writer.rows([item('a')]);
    await failing.writer.fail();
    expect(failing.out.text()).toContain('web');
  });

  it('escapes the non-text bytes in keys of a plain prefix', async () => {
    const { out, writer } = table([], { kind: 'values', wide: true });
    await writer.rows([raw(Uint8Array.of(0x2f, 0x61, 0xff, 0x00), utf8('x'))]);
    await writer.end(end);
    expect(out.text()).toContain('/a\\xff\\x00');
    expect(keyText(utf8('/a\0'))).toBe('/a\\x00');
  });
});

describe('documents', () => {
  it('writes a valid JSON List in pieces', async () => {
    const out = sink();
    const writer = jsonWriter(options(), out.write);
    await writer.rows([item('a')]);
    await writer.rows([item('b')]);
    await writer.end({ resourceVersion: 99n, continueToken: 'T', remainingItemCount: 5n });
    const list = JSON.parse(out.text()) as Record<string, unknown>;
    expect(list).toMatchObject({
      apiVersion: 'v1',
      kind: 'List',
      items: [{ metadata: { name: 'a', resourceVersion: '12345' } }, { metadata: { name: 'b' } }],
      metadata: { resourceVersion: '99', continue: 'T', remainingItemCount: 5 },
    });
  });

  it('writes a long page of JSON as bytes, in several pieces', async () => {
    const items = ['a', 'b', 'c'].map((name) => item(name, { data: 'é'.repeat(200_000) }));
    const [bytes, texts] = [sink(), sink()];
    const writeBytes = (piece: Buffer) => bytes.write(piece.toString());
    await jsonWriter(options(), texts.write, writeBytes).rows(items);
    expect(bytes.texts.map((text) => text.split('"kind": "Pod"').length - 1)).toEqual([2, 1]);
    await jsonWriter(options(), texts.write).rows(items);
    expect(texts.texts).toEqual(bytes.texts);
  });

  it('writes an empty List', async () => {
    const json = sink();
    await jsonWriter(options(), json.write).end(end);
    expect(JSON.parse(json.text())).toMatchObject({
      items: [],
      metadata: { resourceVersion: '99' },
    });
    const yaml = sink();
    await yamlWriter(plain(), yaml.write).end(end);
    expect(parseYaml(yaml.text())).toMatchObject({
      items: [],
      metadata: { resourceVersion: '99' },
    });
  });

  it('leaves a failed JSON List unclosed, so that partial output does not parse', async () => {
    const out = sink();
    const writer = jsonWriter(options(), out.write);
    await writer.rows([item('a')]);
    await writer.fail();
    expect(() => JSON.parse(out.text()) as unknown).toThrow(SyntaxError);
  });

  it('writes a YAML List in the same shape', async () => {
    const out = sink();
    const writer = yamlWriter(plain(), out.write);
    await writer.rows([item('a', { spec: { on: 'yes', list: [] } })]);
    await writer.rows([item('b')]);
    await writer.end(end);
    expect(parseYaml(out.text())).toMatchObject({
      kind: 'List',
      items: [{ spec: { on: 'yes' } }, { metadata: { name: 'b' } }],
    });
    expect(out.text()).toContain('"on": "yes"');
  });

  it('writes one object per line, with exact integers', async () => {
    const out = sink();
    const value = utf8(
      '{"kind":"W","apiVersion":"v1","metadata":{"name":"n"},"big":9007199254740993}',
    );
    const object = decodeObject(value, metadataFields(true));
    const big: PrintedItem = {
      object: { object, value },
      key: utf8('/k'),
      modRevision: 1n,
      size: 1,
    };
    await ndjsonWriter(options(), out.write).rows([big, item('b')]);
    expect(out.text().split('\n')).toHaveLength(3);
    expect(out.text()).toContain('"big":9007199254740993');
  });

  it('leaves out a member that is undefined', () => {
    const report = { gone: undefined, kept: { gone: undefined }, n: 1 } as never;
    expect(compactJson(report)).toBe('{"kept":{},"n":1}');
  });

  it('escapes control characters, and parses back to the same text', () => {
    const value = { 'k\u009b': 'a\u009b31m\u202e\u2028\u{e0001}b', __proto: '\u001b' };
    for (const text of [compactJson(value), indentedJson(value)]) {
      expect(text.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u);
      expect(JSON.parse(text)).toEqual(value);
    }
    const yaml = yamlText(value);
    expect(yaml.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u);
    expect(parseYaml(yaml)).toEqual(value);
  });

  it('does not indent YAML sequences, in the list or in its objects', async () => {
    expect(yamlText({ a: [{ b: ['c', ['d']] }] })).toBe('a:\n- b:\n  - c\n  - - d\n');
    const out = sink();
    await yamlWriter(() => ({ value: { ports: [{ port: 80 }] }, order: 'given' }), out.write).rows([
      item('web-1'),
    ]);
    expect(out.text()).toBe('apiVersion: v1\nkind: List\nitems:\n- ports:\n  - port: 80\n');
  });

  it('quotes strings that YAML 1.1 or 1.2 would read as another type', () => {
    const texts = [
      '0o7',
      '-0o2',
      '+0o2',
      '0x1f',
      '010',
      '1_000',
      '1e3',
      'yes',
      'on',
      '~',
      'null',
      '.inf',
      '12:30:45',
    ];
    for (const text of texts) {
      for (const version of ['1.1', '1.2'] as const) {
        expect(parseYaml(yamlText({ k: text }), { version })).toEqual({ k: text });
      }
    }
  });

  const secretKey = utf8('/registry/secrets/a/b');

  it("masks the labels of another kind of object under a Secret's key", async () => {
    const foreign = { ...item('s', {}, { token: 'hunter2' }), key: secretKey };
    for (const showSecrets of [false, true]) {
      const { out, writer } = table([], { wide: true, showSecrets });
      await writer.rows([foreign]);
      await writer.end(end);
      expect(out.text().includes('hunter2')).toBe(showSecrets);
    }
  });

  it('masks Secrets by default', () => {
    const secret = item('s', { kind: 'Secret', data: { password: 'aHVudGVyMg==' } });
    expect(JSON.stringify(plain()(secret))).not.toContain('aHVudGVyMg');
    expect(JSON.stringify(plain(true)(secret))).toContain('aHVudGVyMg');
    const foreign = { ...item('s', { data: { password: 'hunter2' } }), key: secretKey };
    expect(JSON.stringify(plain()(foreign))).not.toContain('hunter2');
    expect(JSON.stringify(plain(true)(foreign))).toContain('hunter2');
    const broken = raw(secretKey, utf8('k8s:hunter2'));
    expect(JSON.stringify(plain()(broken))).not.toContain('hunter2');
  });

  it('writes the readable part of a damaged object requested by name, then fails', async () => {
    const spec = Uint8Array.of(0x12, 0x04, 0x52, 0x02, 0x6e, 0x31, 0x12, 0x02, 0x12, 0x7f);
    const value = encodeEnvelope('v1', 'Pod', spec);
    const object = decodeObject(value, metadataFields(true), undefined, 'metadata');
    const key = utf8('/registry/pods/a/b');
    const damaged: PrintedItem = { object: { object, value }, key, modRevision: 1n, size: 1 };
    const out = sink();
    const fault = 'damaged, and shown as far as it could be read: spec.containers: unexpected EOF';
    await expect(
      singleWriter('json', plain(false, true), out.write).rows([damaged]),
    ).rejects.toThrow(fault);
    expect(JSON.parse(out.text())).toMatchObject({
      spec: { nodeName: 'n1' },
      'x-damaged': ['spec.containers: unexpected EOF'],
    });
    await expect(ndjsonWriter(options(), out.write).rows([damaged])).rejects.toThrow(
      '/registry/pods/a/b cannot be shown: spec.containers: unexpected EOF',
    );
    const [some, whole] = [sink(), sink()];
    const skips = { ...options(), skipUnreadable: true };
    await jsonWriter(skips, some.write).rows([damaged, item('a'), damaged, item('b'), damaged]);
    await jsonWriter(skips, whole.write).rows([item('a'), item('b')]);
    expect(some.text()).toBe(whole.text());
    const cut = sink();
    await expect(
      jsonWriter(options(), cut.write).rows([item('a'), item('b'), damaged, item('c')]),
    ).rejects.toThrow('cannot be shown');
    expect(cut.text()).toBe(whole.text());
    for (const writer of [ndjsonWriter, (_: unknown, write: Write) => yamlWriter(plain(), write)]) {
      const [stopped, before] = [sink(), sink()];
      await writer(options(), before.write).rows([item('a'), item('b')]);
      await expect(
        writer(options(), stopped.write).rows([item('a'), item('b'), damaged, item('c')]),
      ).rejects.toThrow('cannot be shown');
      expect(stopped.text()).toBe(before.text());
    }
    const lines = sink();
    await ndjsonWriter(skips, lines.write).rows([damaged, item('a')]);
    expect(lines.text()).toMatch(/^\{.*\}\n$/);
  });

  it('does not repeat the rows of a write that failed', async () => {
    const out = sink();
    const failing: Write = (text) => out.write(text).then(() => Promise.reject(new Error('full')));
    const large = item('a', { data: 'x'.repeat(70_000) });
    await expect(ndjsonWriter(options(), failing).rows([large])).rejects.toThrow('full');
    expect(out.text().match(/\n/g)).toHaveLength(1);
  });

  it('sorts the members of objects as kubectl does', async () => {
    const out = sink();
    const odd = item('a', { data: { b: 1, a10: 1, a9: 1, '10': 1, '9': 1 } });
    await singleWriter('json', plain(), out.write).rows([odd]);
    expect(out.text()).toMatch(/"10"[^]*"9"[^]*"a10"[^]*"a9"[^]*"b"[^]*"kind"[^]*"metadata"/);
    const yaml = sink();
    await singleWriter('yaml', plain(), yaml.write).rows([odd]);
    expect(yaml.text()).toMatch(/"9"[^]*"10"[^]*a9[^]*a10[^]*b:[^]*kind:[^]*metadata:/);
  });

  it('prints values of a plain prefix as text or base64', () => {
    expect(plain()(raw(utf8('/a'), utf8('text')))?.value).toEqual({
      key: '/a',
      modRevision: '7',
      size: 4,
      value: 'text',
    });
    expect(plain()(raw(Uint8Array.of(0xff), Uint8Array.of(0xfe)))?.value).toMatchObject({
      key: { hex: 'ff' },
      valueBase64: '/g==',
    });
  });

  it('names objects as kubectl does', () => {
    expect(nameLine(item('a'))).toBe('pod/a');
    expect(nameLine(item('w', { kind: 'Deployment', apiVersion: 'apps/v1' }))).toBe(
      'deployment.apps/w',
    );
  });
});
