/** `lint` in this process: files, output formats and exit codes. */
import { mkdirSync, truncateSync, writeFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { Readable } from 'node:stream';
import { pathToFileURL } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import { runApp } from '#cli/app';
import { StoppedError } from '#cli/exit';
import { findFiles } from '#cli/lint/files';
import { MAX_TEXT_BYTES, readText, UnreadableFileError } from '#cli/files/readText';
import { DIAGNOSTICS } from '#selectors/language/rules';
import { sarifFaults } from '#test/lint/sarif';
import { tempFolder } from '#test/tempFolder';
import { keptContext, type KeptContext } from './support';

const BAD_VALUE = `apiVersion: v1
kind: Pod
metadata:
  labels:
    app: x y
`;
const VALUE_RULE =
  "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyValue',  or 'my_value',  or '12345', regex used for validation is '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')";
const VALUE_TEXT = `"x y" is not a valid label value: it contains a space. metadata.labels: Invalid value: "x y": ${VALUE_RULE}`;
/** A warning, no error. */
const CONTRADICTION = "kubectl get pods -A -l 'a=1,a=2'\n";
const GOOD = 'apiVersion: v1\nkind: Pod\nmetadata: {labels: {app: web}}\n';

const dir = tempFolder();
const at = (...names: string[]): string => join(dir, ...names);

beforeAll(() => {
  for (const folder of [
    'tree/b/deep',
    'tree/a',
    'tree/node_modules',
    'tree/.git',
    'empty',
    'large',
  ]) {
    mkdirSync(at(folder), { recursive: true });
  }
  writeFileSync(at('bad.yaml'), BAD_VALUE);
  writeFileSync(at('good.yaml'), GOOD);
  writeFileSync(at('warned.etcdlist'), CONTRADICTION);
  for (const name of [
    'z.yaml',
    'b/2.yml',
    'b/deep/1.json',
    'a/q.etcdlist',
    'a/Q.YAML',
    'notes.txt',
  ]) {
    writeFileSync(at('tree', name), '');
  }
  for (const name of ['node_modules/x.yaml', '.git/x.yaml']) writeFileSync(at('tree', name), '');
  writeFileSync(at('large', 'a.yaml'), '');
  truncateSync(at('large', 'a.yaml'), MAX_TEXT_BYTES + 1);
  writeFileSync(at('large', 'b.yaml'), BAD_VALUE);
});

interface Ran extends KeptContext {
  readonly code: number;
  readonly printed: string;
  readonly said: string;
}

async function lint(argv: readonly string[], input: string | Uint8Array = ''): Promise<Ran> {
  const kept = keptContext({ stdin: Readable.from([Buffer.from(input)]) });
  const code = await runApp(['lint', ...argv], kept.context, '1.2.3');
  return { ...kept, code, printed: kept.rows.join(''), said: kept.notes.join('\n') };
}

async function found(...paths: string[]): Promise<string[]> {
  const names: string[] = [];
  for await (const each of findFiles(paths)) {
    names.push(each instanceof UnreadableFileError ? each.message : relative(dir, each.path));
  }
  return names.map((name) => name.replaceAll(sep, '/'));
}

describe('files', () => {
  it('finds known extensions in a folder, sorted, and skips node_modules and .git', async () => {
    expect(await found(at('tree'))).toEqual([
      'tree/z.yaml',
      'tree/a/Q.YAML',
      'tree/a/q.etcdlist',
      'tree/b/2.yml',
      'tree/b/deep/1.json',
    ]);
  });

  it('keeps the given order and skips duplicates', async () => {
    const paths = [at('good.yaml'), at('tree', 'b'), `${dir}/./tree/../good.yaml`, at('tree', 'b')];
    expect(await found(...paths)).toEqual(['good.yaml', 'tree/b/2.yml', 'tree/b/deep/1.json']);
  });

  it('accepts a named file with any extension', async () => {
    expect(await found(at('tree', 'notes.txt'))).toEqual(['tree/notes.txt']);
  });

  it('exits with 2 for a missing file, before checking any other', async () => {
    const { code, printed, said } = await lint([at('bad.yaml'), at('absent.yaml')]);
    expect(code).toBe(2);
    expect(printed).toBe('');
    expect(said).toBe(`error: ${at('absent.yaml')} cannot be read: there is no such file`);
  });

  it('reports an empty name', async () => {
    expect(await lint([''])).toMatchObject({
      code: 2,
      said: 'error: "" cannot be read: there is no such file',
    });
  });

  it('fails when there are no files', async () => {
    const { code, said } = await lint([at('empty')]);
    expect(code).toBe(1);
    expect(said).toContain('no .yaml, .yml, .json or .etcdlist files found');
    expect((await lint([])).code).toBe(2);
  });

  it('reports an unreadable file and checks the others', async () => {
    const { code, printed, said } = await lint([at('large')]);
    expect(code).toBe(1);
    expect(printed).toContain(VALUE_TEXT);
    expect(said).toBe(
      `error: ${at('large', 'a.yaml')} cannot be read: it is larger than 64 MiB\n1 file, 0 selectors: 1 error, 0 warnings, 1 file not read`,
    );
  });
});

describe('readText', () => {
  const utf16 = (text: string, swap: boolean): Buffer => {
    const bytes = Buffer.from(`\ufeff${text}`, 'utf16le');
    return swap ? bytes.swap16() : bytes;
  };

  it.each([
    ['UTF-8', Buffer.from('ä: 1')],
    ['UTF-8 with a byte order mark', Buffer.from('\ufeffä: 1')],
    ['UTF-16 LE', utf16('ä: 1', false)],
    ['UTF-16 BE', utf16('ä: 1', true)],
  ])('reads %s', async (_, bytes) => {
    const { context } = keptContext({ stdin: Readable.from([bytes]) });
    expect(await readText('-', context)).toBe('ä: 1');
  });

  it('replaces invalid bytes with U+FFFD', async () => {
    const halves = Buffer.concat([utf16('a', false), Buffer.from([0x00, 0xd8, 0x62, 0x00, 0x63])]);
    const { context } = keptContext({ stdin: Readable.from([halves]) });
    expect(await readText('-', context)).toBe('a\ufffdb\ufffd');
    const broken = keptContext({ stdin: Readable.from([Buffer.from([0x61, 0xff, 0x62])]) });
    expect(await readText('-', broken.context)).toBe('a\ufffdb');
  });

  it('refuses endless standard input', async () => {
    const piece = Buffer.alloc(1024 * 1024, 'a');
    const endless = Readable.from(
      (function* () {
        for (;;) yield piece;
      })(),
    );
    const { context } = keptContext({ stdin: endless });
    await expect(readText('-', context)).rejects.toThrow(
      'standard input cannot be read: it is larger than 64 MiB',
    );
  });

  it('stops waiting when interrupted', async () => {
    const silent = new Readable({ read: () => undefined });
    const { context, stop } = keptContext({ stdin: silent });
    const reading = readText('-', context);
    const reason = new StoppedError('interrupt');
    stop.abort(reason);
    await expect(reading).rejects.toBe(reason);
  });
});

describe('text output', () => {
  it('shows position, severity, message, code, source line and carets', async () => {
    const { code, printed, said } = await lint([at('bad.yaml')]);
    expect(code).toBe(1);
    expect(printed).toBe(
      `${at('bad.yaml')}:5:10: error: ${VALUE_TEXT} [label-value]\n      app: x y\n           ^^^\n`,
    );
    expect(said).toBe('1 file, 0 selectors: 1 error, 0 warnings');
  });

  it('calls standard input "stdin", and detects whether it is a query or a manifest', async () => {
    const manifest = await lint(['-'], BAD_VALUE);
    expect(manifest.printed).toMatch(/^stdin:5:10: error: /);
    const queries = await lint(['-'], `# a comment\n\n${CONTRADICTION}`);
    expect(queries.printed).toMatch(/^stdin:3:\d+: warning: .* \[contradiction\]\n/);
    expect(queries.said).toBe(
      '1 file, 1 selector: 0 errors, 1 warning. 0 of 1 selector matches; --verbose lists the rest',
    );
  });

  it('filters findings by --severity but counts all of them', async () => {
    const [shown, hidden] = [
      await lint([at('warned.etcdlist')]),
      await lint([at('warned.etcdlist'), '--severity=error']),
    ];
    expect(shown.printed).toContain('[contradiction]');
    expect(hidden.printed).toBe('');
    expect([shown.code, hidden.code]).toEqual([0, 0]);
    expect(hidden.said).toBe(shown.said);
  });

  it('escapes control characters', async () => {
    const { printed } = await lint(
      ['-'],
      'apiVersion: v1\nkind: Pod\nmetadata: {labels: {"a\\e[2J\u009b": "\u202e b"}}\n',
    );
    expect(printed.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\u202e]/u);
    expect(printed).toContain('error: ');
  });

  it('reports only that a binary file is not checked', async () => {
    const { code, printed } = await lint(
      ['-'],
      Buffer.from([0x7f, 0x45, 0x4c, 0x46, 0, 0, 1, 0xff]),
    );
    expect(code).toBe(0);
    expect(printed).toBe('stdin:1:1: remark: Not checked: this is a binary file. [not-checked]\n');
  });

  it.each([
    '"hunter2',
    '*hunter2!x',
    '|hunter2',
    '"\\hunter2"',
    '}hunter2',
    '{{ x }}\n labels: hunter2',
  ])('shows no value of a Secret that cannot be parsed: %s', async (value) => {
    const secret = `apiVersion: v1\nkind: Secret\nmetadata: {name: a}\nstringData:\n  password: ${value}\n`;
    const results = [await lint(['-'], secret), await lint(['-', '-o', 'json'], secret)];
    for (const { printed } of results) {
      expect(printed).toMatch(/syntax|not-checked/);
      expect(printed).not.toContain('hunter2');
    }
  });

  it('shows no line with the data of a Secret', async () => {
    const secret =
      '{"apiVersion": "v1", "kind": "Secret", "metadata": {"labels": {"a": "x y"}}, "stringData": {"b": "hunter2"}}';
    const { printed } = await lint(['-'], secret);
    expect(printed).toContain('[label-value]');
    expect(printed).not.toContain('hunter2');
  });

  it.each([
    ['{\n  // strict\n  "a": {},\n}\n', 0, 'not-checked'],
    ['{\n  /* Visit https://aka.ms/tsconfig */\n  "a": "/*"\n}\n', 0, 'not-checked'],
    ['{"apiVersion": "v1", /* a */\n"kind": "Pod"}\n', 1, 'syntax'],
    ['{"a": {}\n', 1, 'syntax'],
    ['a: {b\n', 1, 'syntax'],
  ])('checks the named JSON file %j: exit code %d, %s', async (text, wanted, found) => {
    writeFileSync(at('named.json'), text);
    const { code, printed } = await lint([at('named.json')]);
    expect(code).toBe(wanted);
    expect(printed).toContain(`[${found}]`);
  });
});

describe('JSON', () => {
  it('contains counts, findings with 1-based positions, and unreadable files', async () => {
    const { code, printed } = await lint(['-o', 'json', at('large'), at('good.yaml')]);
    expect(code).toBe(1);
    expect(JSON.parse(printed)).toEqual({
      files: 2,
      selectors: 0,
      coverage: { matched: 0, withFinding: 0, unmatched: 0, formOnly: 0, notChecked: 0 },
      hidden: { selectors: 0, commands: [] },
      counts: { error: 1, warning: 0, information: 0, hint: 0 },
      findings: [
        {
          file: at('large', 'b.yaml'),
          code: 'label-value',
          severity: 'error',
          message: VALUE_TEXT,
          start: { line: 5, column: 10 },
          end: { line: 5, column: 13 },
          fixes: expect.any(Array) as unknown,
        },
      ],
      untold: [],
      unread: [{ file: at('large', 'a.yaml'), reason: 'it is larger than 64 MiB' }],
    });
  });

  it('is one document when there are no findings', async () => {
    const { code, printed } = await lint(['-o', 'json', at('good.yaml')]);
    expect(code).toBe(0);
    expect(JSON.parse(printed)).toMatchObject({ files: 1, findings: [], unread: [] });
  });
});

interface Sarif {
  readonly runs: readonly [
    {
      readonly tool: { readonly driver: { readonly rules: readonly { readonly id: string }[] } };
      readonly results: readonly Record<string, unknown>[];
      readonly invocations: readonly Record<string, unknown>[];
    },
  ];
}

describe('SARIF', () => {
  it('is valid, with locations, levels and rules', async () => {
    const { code, printed } = await lint([
      '-o',
      'sarif',
      at('bad.yaml'),
      at('warned.etcdlist'),
      '--severity=hint',
    ]);
    expect(code).toBe(1);
    const log = JSON.parse(printed) as Sarif;
    expect(sarifFaults(log)).toEqual([]);
    const [{ tool, results, invocations }] = log.runs;
    expect(tool.driver.rules.map(({ id }) => id)).toEqual(Object.keys(DIAGNOSTICS));
    expect(results.map(({ ruleId, level }) => [ruleId, level])).toEqual([
      ['label-value', 'error'],
      ['contradiction', 'warning'],
    ]);
    expect(results[0]).toMatchObject({
      message: { text: VALUE_TEXT.replace(/[{}]/g, '$&$&') },
      locations: [
        {
          physicalLocation: {
            artifactLocation: { uri: pathToFileURL(at('bad.yaml')).href },
            region: { startLine: 5, startColumn: 10, endLine: 5, endColumn: 13 },
          },
        },
      ],
    });
    expect(invocations).toEqual([{ executionSuccessful: true, toolExecutionNotifications: [] }]);
  });

  it('reports unreadable files', async () => {
    const { printed } = await lint(['-o', 'sarif', at('large')]);
    const log = JSON.parse(printed) as Sarif;
    expect(sarifFaults(log)).toEqual([]);
    expect(log.runs[0].invocations).toMatchObject([
      {
        executionSuccessful: false,
        toolExecutionNotifications: [
          { level: 'error', message: { text: 'cannot be read: it is larger than 64 MiB' } },
        ],
      },
    ]);
  });

  it('escapes file names in URIs', async () => {
    mkdirSync(at('odd ü'), { recursive: true });
    writeFileSync(at('odd ü', '#a&b%.yaml'), BAD_VALUE);
    const { printed } = await lint(['-o', 'sarif', at('odd ü')]);
    const log = JSON.parse(printed) as Sarif;
    expect(sarifFaults(log)).toEqual([]);
    expect(printed).toContain('/odd%20%C3%BC/%23a%26b%25.yaml"');
  });

  it.skipIf(sep === '\\')('escapes characters that only Windows forbids in a name', async () => {
    writeFileSync(at('a\\b:c?.yaml'), BAD_VALUE);
    const { printed } = await lint(['-o', 'sarif', at('a\\b:c?.yaml')]);
    expect(printed).toContain('/a%5Cb%3Ac%3F.yaml"');
  });

  it('fails validation when the log is corrupted', async () => {
    const { printed } = await lint(['-o', 'sarif', at('bad.yaml')]);
    const faulty = (change: (text: string) => string): string[] =>
      sarifFaults(JSON.parse(change(printed)));
    expect(faulty((text) => text)).toEqual([]);
    expect(faulty((text) => text.replace('"startLine": 5', '"startLine": 0'))).not.toEqual([]);
    expect(faulty((text) => text.replace('"endColumn": 13', '"endColumn": 9'))).not.toEqual([]);
    expect(
      faulty((text) =>
        text.replace(
          '"level": "error",\n          "message"',
          '"level": "fatal",\n          "message"',
        ),
      ),
    ).not.toEqual([]);
    expect(faulty((text) => text.replace('"file:///', '"file:///a b/'))).not.toEqual([]);
    expect(faulty((text) => text.replace('"ruleIndex": ', '"ruleIndex": 1'))).not.toEqual([]);
    expect(faulty((text) => text.replace('"results":', '"result":'))).not.toEqual([]);
  });
});

describe('--ignore', () => {
  it('hides a code, and notes a code that matches nothing', async () => {
    const ignored = ['--ignore', 'label-value', '--ignore', 'deprecated'];
    const { code, printed, said } = await lint([at('bad.yaml'), ...ignored]);
    expect([code, printed]).toEqual([0, '']);
    expect(said).toBe(
      '--ignore deprecated matches no diagnostic\n1 file, 0 selectors: 0 errors, 0 warnings',
    );
  });
});

describe('definitions of custom resources', () => {
  it('decide which fields the other files in the folder can select', async () => {
    mkdirSync(at('custom'));
    const definition =
      'kind: CustomResourceDefinition\nspec: {group: example.com, scope: Cluster, names: {plural: widgets}}\n';
    writeFileSync(at('custom', 'z.yaml'), definition);
    writeFileSync(at('custom', 'a.etcdlist'), 'list widgets --field-selector spec.online=true\n');
    const { code, printed } = await lint([at('custom')]);
    expect(code).toBe(1);
    expect(printed).toContain(
      "Only fields listed in the CRD's `selectableFields` can be selected. `widgets` has: metadata.name. field label not supported: spec.online",
    );
  });
});

describe('very many findings', () => {
  /** 1,500 errors in each of two documents, of which 1,000 are kept. */
  const labels = Array.from({ length: 1_500 }, (_, i) => `    a${i}: b c\n`).join('');
  const pod = `apiVersion: v1\nkind: Pod\nmetadata:\n  labels:\n${labels}`;
  const many = `${pod}---\n${pod}`;
  const warned = `${CONTRADICTION}###\n`.repeat(1_200);
  const sentence = 'Only 2,000 of 3,000 findings are shown, the most severe ones.';

  it('shows some, counts all, and says so in the last line', async () => {
    const { code, printed, said } = await lint(['-'], many);
    expect(code).toBe(1);
    expect(printed.match(/\[label-value\]/g)).toHaveLength(2_000);
    expect(printed.trimEnd().split('\n').at(-1)).toBe(
      `stdin:1:1: remark: ${sentence} [more-findings]`,
    );
    expect(said).toBe('1 file, 0 selectors: 3,000 errors, 0 warnings');
  });

  it('mentions omitted findings only if they pass --severity', async () => {
    expect((await lint(['-', '--severity=error'], many)).printed).toContain(sentence);
    const all = await lint(['-'], warned);
    expect(all.printed).toContain('Only 1,000 of 1,200 findings are shown');
    expect((await lint(['-', '--severity=error'], warned)).printed).toBe('');
  });

  it('counts all findings in JSON, and the omitted ones separately', async () => {
    const { printed } = await lint(['-o', 'json', '-'], many);
    const report = JSON.parse(printed) as Record<string, unknown> & { findings: unknown[] };
    expect(report.findings).toHaveLength(2_000);
    expect(report).toMatchObject({
      counts: { error: 3_000, warning: 0, information: 0, hint: 0 },
      untold: [{ file: 'stdin', error: 1_000, warning: 0, information: 0, hint: 0 }],
    });
  });

  it('adds a notification to SARIF', async () => {
    const { printed } = await lint(['-o', 'sarif', '-'], many);
    const log = JSON.parse(printed) as Sarif;
    expect(sarifFaults(log)).toEqual([]);
    expect(log.runs[0].results).toHaveLength(2_000);
    expect(log.runs[0].invocations).toMatchObject([
      {
        executionSuccessful: true,
        toolExecutionNotifications: [{ level: 'note', message: { text: sentence } }],
      },
    ]);
  });
});

it('shows a very long line below its first finding only', async () => {
  const labels = `{a: x y, b: x y, c: ${' '.repeat(10_000)}x y}`;
  const text = `apiVersion: v1\nkind: Pod\nmetadata:\n  labels: ${labels}\n`;
  const { context, rows } = keptContext({ stdin: Readable.from([Buffer.from(text)]) });
  await runApp(['lint', '-'], context, '');
  const printed = rows.join('');
  expect(printed.match(/^stdin:4:/gm)).toHaveLength(3);
  expect(printed.match(/^ +\^+$/gm)).toHaveLength(1);
});

it.each([[[]], [['--severity=warning']], [['--ignore=not-checked']], [['-o', 'json']]])(
  'counts the files that are not fully checked in the summary, with %j',
  async (flags) => {
    writeFileSync(at('binary.yaml'), '\0\0\x01');
    writeFileSync(at('comments.json'), '// note\n{"selector": "app=web"}\n');
    const files = ['binary.yaml', 'comments.json', 'good.yaml'].map((name) => at(name));
    const { context, notes } = keptContext();
    expect(await runApp(['lint', ...flags, ...files], context, '1')).toBe(0);
    expect(notes.at(-1)).toMatch(/^3 files, .*, 2 files not fully checked$/);
  },
);
