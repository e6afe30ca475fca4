/** `lint` with `--fail-on` and `.etcd-list.yaml`. */
import { join, relative, sep } from 'node:path';
import { describe, expect, it } from 'vitest';
import { projectSchema } from '../../../generate/docs/projectSchema';
import { runApp } from '#cli/app';
import type { PlacedDiagnostic } from '#cli/lint/report';
import { runCommand } from '#test/processes/inProcess';
import type { Files } from '../../helm/charts';
import { folderWith } from '../../helm/support';
import { keptContext } from './support';

const FILE = '.etcd-list.yaml';
const pod = (app: string): string =>
  `apiVersion: v1\nkind: Pod\nmetadata:\n  name: cart\n  labels: {app: ${app}}\n`;
const INVALID = pod('-cart-');
const SERVICE =
  'apiVersion: v1\nkind: Service\nmetadata: {name: cart}\nspec:\n  selector: {app: cart}\n';
const MISSED = { 'pod.yaml': pod('carts'), 'service.yaml': SERVICE };
const OFF = 'severity: {label-value: off}';

/** Checks the path `checked` of a new folder. */
async function lint(files: Files, flags: readonly string[] = [], checked = '') {
  const root = folderWith({ '.git/HEAD': '', ...files });
  const result = await runCommand(['lint', '-ojson', ...flags, join(root, checked)]);
  const json = JSON.parse(result.stdout || '{}') as { findings?: PlacedDiagnostic[] };
  const found = json.findings?.map(
    ({ file, severity, code }) =>
      `${relative(root, file).replaceAll(sep, '/')} ${severity} ${code}`,
  );
  return { ...result, json, found };
}

describe('the exit code', () => {
  it.each([
    [[], '', 0],
    [['--fail-on=error'], '', 0],
    [['--fail-on=warning'], '', 1],
    [['--fail-on=hint'], '', 1],
    [['--fail-on=warning', '--severity=error'], '', 1],
    [['--fail-on=warning', '--ignore=selects-no-pod'], '', 0],
    [[], 'failOn: warning', 1],
    [['--fail-on=error'], 'failOn: warning', 0],
    [[], 'severity: {selects-no-pod: error}', 1],
    [['--ignore=selects-no-pod'], 'severity: {selects-no-pod: error}', 0],
    [['--fail-on=warning'], 'severity: {selects-no-pod: information}', 0],
    [['--fail-on=hint'], 'severity: {selects-no-pod: off}', 0],
    [['--fail-on=warning'], 'severity: {selects-no-pod: remark}', 0],
    [['--fail-on=remark'], 'severity: {selects-no-pod: information}', 1],
    [[], 'failOn: remark\nseverity: {selects-no-pod: remark}', 1],
    [[], 'failOn: remark\nseverity: {selects-no-pod: hint}', 0],
    [['--fail-on=warnings'], '', 2],
  ])('of a warning with %j and the file %j is %i', async (flags, text, code) => {
    expect((await lint({ ...MISSED, [FILE]: text }, flags)).code).toBe(code);
  });

  it('is explained if only the file makes the check fail', async () => {
    const { stderr } = await lint({ ...MISSED, [FILE]: 'failOn: warning' });
    expect(stderr).toContain('The check fails, because the project file has failOn: warning.');
  });

  it('comes with the hints that cause it', async () => {
    const text = 'failOn: hint\nseverity: {selects-no-pod: hint}';
    expect(await lint({ ...MISSED, [FILE]: text })).toMatchObject({
      code: 1,
      found: ['service.yaml hint selects-no-pod'],
    });
  });

  it('follows the severities of findings over the limit', async () => {
    const many = `${INVALID}---\n`.repeat(1100);
    const { code, json } = await lint({ 'a.yaml': many, [FILE]: 'severity: {label-value: hint}' });
    expect(code).toBe(0);
    expect(json).toMatchObject({ counts: { error: 0, hint: 1100 } });
  });
});

describe('the search', () => {
  it('goes upward from a named file', async () => {
    expect((await lint({ [FILE]: OFF, 'a/b/c.yaml': INVALID }, [], 'a/b/c.yaml')).found).toEqual(
      [],
    );
  });

  it('reads .etcd-list.yml only if there is no .etcd-list.yaml', async () => {
    const files = { '.etcd-list.yml': 'severity: {label-value: remark}', 'a.yaml': INVALID };
    expect((await lint(files)).found).toEqual(['a.yaml information label-value']);
    expect((await lint({ ...files, [FILE]: OFF })).found).toEqual([]);
  });

  it('takes only the nearest file', async () => {
    const files = { [FILE]: OFF, 'a.yaml': INVALID, [`b/${FILE}`]: '', 'b/a.yaml': INVALID };
    expect((await lint(files)).found).toEqual(['b/a.yaml error label-value']);
  });

  it.each(['repo/.git/HEAD', 'repo/.git'])('stops beside %s', async (git) => {
    const files = { [FILE]: 'wrong: 1', [git]: '', 'repo/a.yaml': INVALID };
    expect((await lint(files, [], 'repo')).found).toEqual(['repo/a.yaml error label-value']);
  });

  it("stops at an assistant's roots", async () => {
    const root = folderWith({ [FILE]: OFF, 'open/a.yaml': INVALID });
    const mayEnter = (folder: string): boolean => folder.startsWith(join(root, 'open'));
    const { context } = keptContext({ confinement: { mayEnter } });
    expect(await runApp(['lint', join(root, 'open')], context, '1')).toBe(1);
  });
});

describe('exclude', () => {
  const names = ['a.yaml', '.ci/a.yml', 'gen/a.yaml', 'x/gen/b.yaml'];

  it.each([
    ['gen', ['gen/a.yaml', 'x/gen/b.yaml']],
    ['gen/', ['gen/a.yaml', 'x/gen/b.yaml']],
    ['./gen', ['gen/a.yaml']],
    ['gen/**', ['gen/a.yaml']],
    ['*/gen', ['x/gen/b.yaml']],
    ['x/**/b.yaml', ['x/gen/b.yaml']],
    ['*/a.{yaml,yml}', ['.ci/a.yml', 'gen/a.yaml']],
    ['**/[b-d].y?ml', ['x/gen/b.yaml']],
    ['*.yml', ['.ci/a.yml']],
    ['ge', []],
    ['gen/*/', []],
    ['gen/**/', []],
    ['a.yaml/', []],
    ['x/*/', ['x/gen/b.yaml']],
    ['x/**/', ['x/gen/b.yaml']],
    ['{a.yaml/,b.yaml}', ['x/gen/b.yaml']],
  ])('%s leaves out %j', async (pattern, excluded) => {
    const files = Object.fromEntries(names.map((name) => [name, INVALID]));
    const { found } = await lint({ ...files, [FILE]: `exclude: ['${pattern}']` });
    const left = names.filter((name) => !excluded.includes(name));
    expect(found).toEqual(left.map((name) => `${name} error label-value`));
  });

  it.each([
    ['300 characters', `{${'long-folder-name/'.repeat(18)}b,a}.yaml`],
    ['40 classes', `{${'[0-9][[:alpha:]]'.repeat(20)},a}.yaml`],
    ['an unclosed bracket', '{[b,a}.yaml'],
  ])('accepts a pattern with %s', async (_, pattern) => {
    const result = await lint({ 'a.yaml': INVALID, [FILE]: `exclude: ['${pattern}']` });
    expect(result).toMatchObject({ code: 0, found: [] });
  });

  it('passes a named file, and says that it is excluded', async () => {
    const { code, stderr } = await lint(
      { [FILE]: 'exclude: a.yaml', 'a.yaml': INVALID },
      [],
      'a.yaml',
    );
    expect(code).toBe(0);
    expect(stderr).toContain('1 file excluded');
  });

  it('keeps the objects of excluded files for other files', async () => {
    const files = { ...MISSED, 'made.yaml': pod('cart'), [FILE]: 'exclude: [made.yaml]' };
    expect((await lint(files)).found).toEqual([]);
  });

  it('covers a submodule, and a project file in the excluded folder', async () => {
    const sub = { 'sub/.git': '', [`sub/${FILE}`]: 'wrong: 1', 'sub/a.yaml': INVALID };
    expect(await lint({ ...sub, [FILE]: 'exclude: [sub]' })).toMatchObject({ code: 0, found: [] });
  });

  it('ends on a pattern with many stars', async () => {
    const name = `${'a'.repeat(100)}.yaml`;
    const text = `exclude: ['${'*a'.repeat(40)}b', '${'**/'.repeat(80)}b']`;
    expect((await lint({ [name]: INVALID, [FILE]: text })).found).toHaveLength(1);
  });
});

describe('a wrong file', () => {
  const OUTSIDE = 'Use a path inside the folder of this file';

  it.each([
    ['failon: warning', '1:1: Unknown key "failon": change it to failOn.'],
    ['fail-on: warning', '1:1: Unknown key "fail-on": change it to failOn.'],
    [
      'severity:\n  selects-no-pods: off',
      '2:3: Unknown code "selects-no-pods": change it to selects-no-pod.',
    ],
    [
      'severity: {syntax: warn}',
      'Unknown level "warn": use error, warning, remark, information, hint, off.',
    ],
    ['severity: {__proto__: off}', 'Unknown code "__proto__"'],
    ['severity: [syntax]', '1:11: Expected keys with values'],
    ['failOn:\u00a0hint', 'Replace the no-break space'],
    ['failOn: off', 'Unknown level "off"'],
    ['failOn:', 'Expected a text here.'],
    ['failOn: error\nfailOn: hint', '2:1: '],
    ['failOn: error\n---\nfailOn: hint', '2:1: '],
    ['helm: true', 'Unknown key "helm": use severity, exclude, failOn, charts.'],
    ['context: prod', 'Unknown key "context"'],
    ['exclude:\n  - *.yaml', 'Put a text that starts with "*" in quotes.'],
    ['exclude: ["!a"]', 'A pattern cannot start with "!"'],
    ['exclude: ["{1..999999999}"]', 'Use at most 32 alternatives in braces.'],
    [`exclude: ["${'['.repeat(17)}"]`, 'at most 16 of them in 256 characters'],
    [`exclude: ["[${'a'.repeat(256)}"]`, 'Close each "[" with "]"'],
    [`exclude: ["[${'a'.repeat(3000)}]"]`, 'Close each "[" with "]"'],
    [`exclude: ["${'[[:alpha:]'.repeat(3000)}"]`, 'Close each "[" with "]"'],
    [`exclude: ["${'{'.repeat(3000)}"]`, 'at most 256 "{"'],
    [`exclude: [${'"{1..32}",'.repeat(63)}]`, 'at most 2000 patterns'],
    ['exclude: [../a]', OUTSIDE],
    ['exclude: [/a]', OUTSIDE],
    [String.raw`exclude: [a\b]`, 'Separate folders with "/"'],
    ['charts: {chrat: {}}', 'Chart.yaml is not a file'],
    ['charts: {..: {}}', OUTSIDE],
    ['charts: {chart: {value: []}}', 'Unknown key "value": change it to values.'],
    ['charts: {chart: {values: [prod.yaml]}}', 'prod.yaml is not a file'],
    ['charts: {chart: {values: [chart]}}', 'chart is not a file'],
    ['charts: {chart: {values: [chart/../../a.yaml]}}', OUTSIDE],
    ['charts: {chart: {values: ["C:/a.yaml"]}}', OUTSIDE],
    ['charts: {chart: {values: [//host/share/a.yaml]}}', OUTSIDE],
    ['charts: {chart: {release: --debug}}', 'A release name has at most 53'],
    ['charts: {chart: {namespace: Shop}}', 'Invalid namespace'],
    [`# ${'x'.repeat(70_000)}`, 'at most 64 KiB'],
  ])('ends the run before any finding (%#)', async (text, message) => {
    const result = await lint({ [FILE]: text, 'a.yaml': INVALID, 'chart/Chart.yaml': '' });
    expect(result).toMatchObject({ code: 2, stdout: '' });
    expect(result.stderr).toContain(message);
  });

  it('is not one with many small values files', async () => {
    const text = `charts: {chart: {values: [${'empty,'.repeat(40)}]}}`;
    const { code } = await lint({ ...MISSED, [FILE]: text, 'chart/Chart.yaml': '', empty: '' });
    expect(code).toBe(0);
  });

  it('is one whose values files are too large together', async () => {
    const text = 'charts: {.: {values: [big, big, big, big, big]}}';
    const { stderr } = await lint({ [FILE]: text, 'Chart.yaml': '', big: '#'.repeat(2 ** 20) });
    expect(stderr).toContain('4 MiB in all');
  });

  it('gets a line for each mistake', async () => {
    const { stderr } = await lint({ [FILE]: 'excludes: []\nchart: {}\n' });
    expect(stderr).toMatch(/yaml:1:1: .* exclude\.\n.*yaml:2:1: .* charts\.\n$/);
  });
});

it.each([
  ['a byte order mark and CRLF', '\ufeffseverity:\r\n  label-value: off\r\n'],
  ['UTF-16', Buffer.from(`\ufeff${OFF}`, 'utf16le')],
  ['empty keys', `---\n${OFF}\nexclude:\ncharts:\n`],
])('reads a file with %s', async (_, text) => {
  expect(await lint({ [FILE]: text, 'a.yaml': INVALID })).toMatchObject({ code: 0, found: [] });
});

it('accepts each key and code of the schema', async () => {
  const schema = projectSchema();
  const { severity, charts } = schema.properties;
  const each = (keys: object, value: string): object =>
    Object.fromEntries(Object.keys(keys).map((key) => [key, value]));
  const text = JSON.stringify({
    ...each(schema.properties, 'hint'),
    severity: each(severity.properties, 'error'),
    charts: { '.': each(charts.additionalProperties.properties, 'a') },
  });
  expect(await lint({ [FILE]: text, 'Chart.yaml': '', a: '' })).toMatchObject({
    code: 0,
    found: [],
  });
});

it('refuses --release without --helm, and a name that Helm refuses', async () => {
  expect((await lint({}, ['--release=web'])).stderr).toContain('--release needs --helm');
  expect((await lint({}, ['--helm', '--release=Web'])).stderr).toContain('--release is invalid');
});
