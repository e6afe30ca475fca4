/**
 * The referee for quick fixes: Ignore changes no content, and another fix only its target.
 * `TYPING=all` writes each example in more styles. `test/helm/ignore.test.ts` has the charts.
 */
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, it } from 'vitest';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { CodeActionKind } from 'vscode-languageserver/node';
import { isCollection, isNode, isPair, parseAllDocuments, visit, type Document } from 'yaml';
import type { Span } from '#common/sourceText/span';
import { AnalysisCache } from '#lsp/language/documents/analysisCache';
import { codeActions } from '#lsp/language/features/codeActions';
import { MatchCounts } from '#lsp/language/cluster/matchCounts';
import { runRules } from '#selectors/language/across/runRules';
import { diagnostic } from '#selectors/language/diagnostics';
import { ignoreActions } from '#selectors/language/ignoreAction';
import { withoutIgnored } from '#selectors/language/ignoreComments';
import { openDocument, openQueries } from '#selectors/language/openDocument';
import { examples } from '#test/lint/ruleExamples';
import { seeded } from '#test/seeded';
import { documentOf, inProcessWorker, nothingStored } from '../support';

const STYLES = process.env['TYPING'] === 'all' ? 10 : 1;
const random = seeded(Number(process.env['PROPERTY_SEED'] ?? 1));
const oneOf = <T>(...all: T[]): T => all[Math.floor(random() * all.length)]!;

function findings(uri: string, text: string) {
  const { diagnostics } = runRules(openDocument({ uri, languageId: '', text })!.analyze());
  return withoutIgnored(text, diagnostics);
}

/** The text after each quick fix that the editor offers on a span. */
async function fixesAt(name: string, text: string, { start, end }: Span) {
  const document = documentOf(text, `file:///a/${name}`, '');
  const { worker } = inProcessWorker();
  const parts = {
    worker,
    stored: nothingStored,
    counts: new MatchCounts(),
    severities: () => ({}),
  };
  const actions = await codeActions(
    { ...parts, analyses: new AnalysisCache(worker) },
    {
      document,
      range: { start: document.positionAt(start), end: document.positionAt(end) },
      context: { diagnostics: [], only: [CodeActionKind.QuickFix] },
    },
  );
  return actions.map(({ title, edit }) => ({
    title,
    after: TextDocument.applyEdits(document, edit?.changes?.[document.uri] ?? []),
  }));
}

const BAD = "kubectl get pods -A -l 'a=1,a=2'";
const HERE = '# etcd-list-ignore contradiction\n';
const EXPRESSIONS = `{matchExpressions: [{key: a, operator: Exists}, {key: a, operator: DoesNotExist}]}`;
const BUDGET = 'apiVersion: policy/v1\nkind: PodDisruptionBudget\nspec:\n';

describe('Ignore', () => {
  async function ignored(name: string, text: string): Promise<string[]> {
    const found = findings(name, text).find(({ code }) => code === 'contradiction');
    const fixes = await fixesAt(name, text, found!.span);
    return fixes
      .filter(({ title }) => title.startsWith('Ignore the check "contr'))
      .map(({ after }) => after);
  }

  it.each([
    ['a.yaml', `a: |\n  b\n${HERE}run: ${BAD}\n`],
    ['a.yaml', `a: |+\n\nb: |\n${HERE}run: ${BAD}\n`],
    ['a.yaml', `run:\n  ${HERE}  ${BAD}\n`],
    ['a.yaml', `a: "{{- .b -}}"\n${HERE}run: ${BAD}\n`],
    ['a.yaml', `{{- $a := 1 }}\n${BUDGET}  ${HERE}  selector: ${EXPRESSIONS}\n`],
    ['a.sh', `${HERE}${BAD}\n`],
    ['a.sh', `cat <<EOF\nit's\nEOF\n${HERE}${BAD}\n`],
    ['a.sh', `a="$(\n  ${HERE}  ${BAD}\n)"\n`],
    ['a.sh', `true &&\n  ${HERE}  ${BAD.replace('-A', '\\\n')}\n`],
    ['a.mk', `define a\nb\nendef\nshow:\n\t@true\n${HERE}\t@${BAD}\n`],
    ['a.etcdlist', `# it's\nlist pods\n###\n${HERE}${BAD.replace('-A', '-A \\\n')}\n`],
    ['a.etcdlist', `GET /api/v1/pods\n  ?limit=5\n  ${HERE}  &labelSelector=a=1,a=2\n`],
  ])('writes a comment that silences the finding in %s: %j', async (name, wanted) => {
    for (const lineEnd of ['\n', '\r\n']) {
      const text = wanted.replace(/ *# etcd-list.*\n/, '').replaceAll('\n', lineEnd);
      const [after = ''] = await ignored(name, text);
      expect(after).toBe(wanted.replaceAll('\n', lineEnd));
      expect(findings(name, after).map(({ code }) => code)).not.toContain('contradiction');
    }
  });

  it.each([
    ['a.yaml', `run: |\n  ${BAD}\n`],
    ['a.yaml', `run: >-\n  true &&\n  ${BAD}`],
    ['a.yaml', `run: true &&\n  ${BAD}\n`],
    ['a.yaml', `run: "true &&\n  ${BAD}"\n`],
    ['a.yaml', `${BUDGET}  {{ $a := 1 -}}\n  selector: ${EXPRESSIONS}\n`],
    ['a.yaml', `run:\n  {{- " " }}true; ${BAD}\n`],
    ['a.sh', `ssh host bash <<EOF\n${BAD}\nEOF\n`],
    ['a.sh', `cat <<EOF\nPods: $(${BAD})\nEOF\n`],
    ['a.sh', `echo "Pods:\n$(${BAD})"\n`],
    ['a.sh', `sh -c "\n${BAD}\n"\n`],
    ['a.mk', `define show\n\t${BAD}\nendef\n`],
  ])('is not offered where the line would be content, in %s: %j', async (name, text) => {
    expect(await ignored(name, text)).toEqual([]);
  });

  it.each([
    ['a:\n  b: 1', '  {{/* etcd-list-ignore no-effect */ -}}\n'],
    ['a:\n  {{- b }}', '  {{- /* etcd-list-ignore no-effect */ -}}\n'],
    ['a: {{ list\n  b }}', undefined],
  ])("is a template's comment in a chart, and none within an action: %j", (text, comment) => {
    const start = text.indexOf('b');
    const found = diagnostic('no-effect', '', { start, end: start });
    const [fix] = ignoreActions({ uri: '_helpers.tpl', languageId: 'helm', text }, true)(found);
    expect(fix?.edits[0]?.text).toBe(comment);
  });
});

const expression = (fields: string): string =>
  `{matchLabels: {a: b}, matchExpressions: [{key: c, operator: Exists}, {${fields}}, {key: d, operator: Exists}]}`;
const withSelector = (head: string) => (selector: string) =>
  `${head}  before: 1\n  selector: ${selector}\n  after: [2]\n`;

/** Mistakes that have fixes, between other fields. */
const MISTAKES = [
  ...[
    ...['1', 'true', '1.10', '" web"', 'null', '[web]'].map((it) => `{a: b, app: ${it}, c: d}`),
    ...['{a: b, Shop.io/app: web}', '{matchLabels: {app: web, c: d}}', 'app=web', '[app: web]'],
  ].map(withSelector('apiVersion: v1\nkind: Service\nspec:\n')),
  ...[
    ...['{app: web, c: d}', '{matchLabel: {app: web}}', '{matchLabels: [app: web]}', 'app=web'],
    '{matchExpressions: {key: a, operator: Exists}}',
    expression('key: app, operator: in, values: [web]'),
    expression('key: app, operator: Equals, values: [web]'),
    expression('key: app, operator: In, values: web'),
    expression('key: app, operator: In, value: web'),
    expression('key: app, operator: In, values: [a, 1, b]'),
    expression('key: app, operator: In, values: ["a,b", c]'),
    expression('key: app, operator: Exists, values: [web]'),
  ].map(withSelector(BUDGET)),
  'apiVersion: v1\nkind: Pod\nspec:\n  nodeSelector: {a: b, beta.kubernetes.io/os: linux, c: d}\n',
];

/** Writes the same objects with other brackets, quotes, indentation, line ends and comments. */
function restyled(documents: readonly Document[]): string {
  let comments = 0;
  const texts = documents.map((original) => {
    const document = original.clone();
    visit(document, {
      Collection: (_key, node, path) => void (node.flow = path.length > 1 && random() < 0.2),
      Scalar: (key, node) => {
        if (key === 'key' || typeof node.value !== 'string') return;

        if (node.type === 'PLAIN') node.type = oneOf('PLAIN', 'QUOTE_DOUBLE', 'QUOTE_SINGLE');
        if (random() < 0.15) node.comment = ` note ${comments++}`;
      },
    });
    const style = { indent: oneOf(2, 4), indentSeq: oneOf(true, false), lineWidth: oneOf(0, 30) };
    return document.toString({ ...style, directives: false });
  });
  return texts.join('---\n').replaceAll('\n', oneOf('\n', '\r\n'));
}

type Path = readonly (string | number)[];

/** Undefined if the text is no valid YAML. */
function parsed(text: string): unknown[] | undefined {
  const documents = parseAllDocuments(text);
  return documents.some(({ errors }) => errors.length > 0)
    ? undefined
    : documents.map((each) => each.toJS() as unknown);
}

/** The path of the innermost map or list that has the offset. */
function collectionAt(node: unknown, at: number): Path | undefined {
  const [start = 0, end = 0] = (isNode(node) && node.range) || [];
  if (at < start || at >= end) return undefined;

  if (!isCollection(node)) return undefined;

  const paths = node.items.flatMap((item, i) => {
    const path = collectionAt(isPair(item) ? item.value : item, at);
    return path ? [[isPair(item) ? String(item.key) : i, ...path]] : [];
  });
  return paths[0] ?? [];
}

/** The data without the part at the path. */
function without(data: unknown, [key, ...rest]: Path): unknown {
  if (key === undefined) return undefined;

  const entries: [string, unknown][] = Object.entries(data ?? {});
  return entries.map(([name, value]) => [name, name === `${key}` ? without(value, rest) : value]);
}

it('changes only the marked map or list, in any style of YAML', async () => {
  const faults: string[] = [];
  const applied = { ignore: 0, other: 0 };
  const originals = examples.flatMap(({ files }) => files['objects.yaml'] ?? []).filter(parsed);
  for (const original of [...MISTAKES, ...originals]) {
    for (let style = 0; style < STYLES; style++) {
      const text = restyled(parseAllDocuments(original));
      const contents = parseAllDocuments(text).map((each) => each.contents);
      for (const { span } of findings('a.yaml', text)) {
        const paths = contents.map((each) => collectionAt(each, span.start));
        const index = paths.findIndex((path) => path !== undefined);
        const target = [index, ...(paths[index] ?? [])];
        for (const { title, after } of await fixesAt('a.yaml', text, span)) {
          const isIgnore = title.startsWith('Ignore ');
          const rest = (each: string) => (isIgnore ? parsed(each) : without(parsed(each), target));
          applied[isIgnore ? 'ignore' : 'other']++;
          if (!isDeepStrictEqual(rest(after), rest(text))) {
            faults.push(`${title}:\n${text}→\n${after}`);
          }
        }
      }
    }
  }

  expect(faults).toEqual([]);
  expect(Math.min(applied.ignore, applied.other)).toBeGreaterThan(STYLES * 5);
});

it("keeps the other queries, and with Ignore the marked one, in the rules' examples", async () => {
  const requests = (text: string) =>
    openQueries({ uri: 'a.etcdlist', text }, {})
      .queries()
      .map(({ request }) => request);
  for (const query of examples.flatMap(({ files }) => files['pods.etcdlist'] ?? [])) {
    const text = `list nodes\n###\n${query}###\nlist pods -n web\n`;
    for (const { span } of findings('a.etcdlist', text)) {
      for (const { title, after } of await fixesAt('a.etcdlist', text, span)) {
        const isKept = (_request: unknown, i: number) => i !== 1 || title.startsWith('Ignore ');
        expect(requests(after).filter(isKept), after).toEqual(requests(text).filter(isKept));
      }
    }
  }
});
