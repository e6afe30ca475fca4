import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { dumpItems } from '#selectors/language/manifest/dumpItems';
import { ManifestFile } from '#selectors/language/manifest/manifestFile';
import { runCommand } from '#test/processes/inProcess';
import { analyseYaml, fixed, marks } from './support';

const metadata = (name: string, more: object = {}): object => ({
  creationTimestamp: '2026-03-04T08:00:00Z',
  ...more,
  managedFields: [{ fieldsV1: { 'f:status': { '.': {} } }, manager: 'unread' }, { manager: 'b' }],
  name,
  namespace: 'shop',
  resourceVersion: '7',
});
const bare = (name: string, app = 'kiln'): object => ({
  metadata: metadata(name, { labels: { app } }),
  spec: { containers: [{ name: 'main', args: ['status', '{"items": [}'] }] },
  status: { message: 'unread\n\netcdserver: request timed out', conditions: [{ type: 'unread' }] },
});
const pod = (name: string, app?: string): object => ({
  apiVersion: 'v1',
  kind: 'Pod',
  ...bare(name, app),
});
const service = (app: string): object => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: metadata('kiln'),
  spec: { selector: { app } },
});
const configMap = (text: string): object => ({
  apiVersion: 'v1',
  data: { text },
  kind: 'ConfigMap',
  metadata: metadata('notes'),
});
const list = (items: object[], kind = 'List'): object => ({ apiVersion: 'v1', items, kind });

const asYaml = (value: object): string =>
  stringify(value, { indentSeq: false, aliasDuplicateObjects: false });
const FORMS: [string, (value: object) => string][] = [
  ['YAML', asYaml],
  ['YAML with CRLF', (value) => asYaml(value).replaceAll('\n', '\r\n')],
  ['JSON', (value) => JSON.stringify(value, null, 4)],
  ['JSON on one line', (value) => JSON.stringify(value)],
];
const SMALL = { limits: { document: 1500 } };

describe.each(FORMS)('a dump as %s', (_, print) => {
  const pods = Array.from({ length: 20 }, (_, i) => pod(`kiln-${i}`));

  it('is checked and fixed although it is larger than a document may be', () => {
    const text = print(list([...pods, configMap('a: *b\n'.repeat(20)), service('klin')]));
    expect(marks(text, SMALL).map(([code]) => code)).toEqual(['selects-no-pod']);
    expect(fixed(text, 'selects-no-pod', SMALL)).toBe(text.replace('klin', 'kiln'));
  });

  it('hides status, data and managedFields from the parser, and nothing else', () => {
    const text = print(list([pod('a'), configMap('unread')]));
    const items = [...dumpItems({ start: 0, text }, Infinity)!].map((item) => item.text);
    expect(items.join('')).not.toContain('unread');
    expect(items.map((item) => /resourceVersion/.test(item))).toEqual([true, true]);
    expect(items[0]).toContain('containers');
  });

  it('gives the items of a PodList their kind', () => {
    const text = print(list([bare('a'), bare('b', 'x y')], 'PodList'));
    expect(marks(text).map(([code]) => code)).toEqual(['label-value']);
    const { objects } = analyseYaml(text).summary!;
    expect(objects.map(({ kind, name }) => `${kind} ${name}`)).toEqual(['Pod a', 'Pod b']);
  });

  it('limits only the number of items if the user named the file', () => {
    const codes = (file: number, isNamed: boolean): string[] =>
      marks(print(list(pods)), { isNamed, limits: { file } }).map(([code]) => code);
    expect([codes(6000, true), codes(6000, false), codes(4000, true)]).toEqual([
      [],
      ['not-checked'],
      ['not-checked'],
    ]);
  });

  it('does not pass in silence if it is cut off', () => {
    const text = print(list([...pods, service('kiln')])).slice(0, 3000);
    expect(marks(text, { ...SMALL, isNamed: true }).map(([code]) => code)).toEqual(['not-checked']);
  });

  it.each([1, 1_200_000])('is not called a log or an error, with %i bytes of data', async (n) => {
    const input = print(list([...pods, configMap('x'.repeat(n)), service('klin')]));
    const { stderr } = await runCommand(['lint', '-'], { input });
    expect(stderr).toMatch(
      /^1 file, 1 selector: 0 errors, 1 warning. 0 of 1 selector matches; --verbose lists the rest\n$/,
    );
  });
});

it('offers other ways to write a selector of a dump', () => {
  const budget = {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: metadata('kiln'),
    spec: { selector: { matchExpressions: [{ key: 'app', operator: 'In', values: ['kiln'] }] } },
  };
  const titles = (text: string): string[] =>
    new ManifestFile(text).codeActionsAt(text.indexOf('key: app')).map(({ title }) => title);
  expect(titles(asYaml(budget))).not.toEqual([]);
  expect(titles(asYaml(list([pod('a'), budget])))).toEqual(titles(asYaml(budget)));
});

it('keeps a list whole if its items share an anchor, or a template writes them', () => {
  const shared = stringify(list(Array(2).fill(service('kiln')) as object[]), { indentSeq: false });
  const templated = asYaml(list([pod('a')])).replace('\nkind: List', '\n{{- end }}\nkind: List');
  const split = [shared, templated].map((text) => dumpItems({ start: 0, text }, Infinity));
  expect(split).toEqual([undefined, undefined]);
});
