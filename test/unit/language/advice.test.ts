/** Findings about valid selectors give only the advice of the table, which `test/drill` follows. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { Diagnostic } from '../../../server/language/diagnostics';
import { openDocument } from '../../../server/language/openDocument';
import { ruleOf, type DiagnosticCode } from '../../../server/language/rules';
import { examples } from '../../support/ruleExamples';
import { INSTRUCTION, untestedAdvice } from '../../support/untestedAdvice';
import { runRules } from '../../../server/language/across/runRules';

const ROOT = join(import.meta.dirname, '../../..');

const filesIn = (folder: string, name: RegExp): string[] =>
  readdirSync(join(ROOT, folder))
    .filter((each) => name.test(each))
    .map((each) => readFileSync(join(ROOT, folder, each), 'utf8'));

const check = (text: string): readonly Diagnostic[] =>
  runRules(openDocument({ uri: '/a.yaml', languageId: '', text })!.analyze()).diagnostics;

it('has no instruction and no fix of its own in a rule that compares objects', () => {
  const lines = [
    ...filesIn('server/language/across', /\.ts$/),
    ...filesIn('server/checks/cluster', /^check|^clusterView/),
    ...filesIn('server/helm', /^chartRules/),
  ].flatMap((source) => source.split('\n').filter((line) => !/^\s*(?:\/\/|\/?\*)/.test(line)));
  const texts = lines.flatMap((line) => [...line.matchAll(/(['`])(.*?)\1/g)].map((it) => it[2]!));
  expect(texts.join()).toContain('selects no');
  expect(texts.filter((text) => INSTRUCTION.test(text.trimStart()))).toEqual([]);
  expect(lines.filter((line) => /spanFix|optionalFix|changeFixes|isPreferred/.test(line))).toEqual(
    [],
  );
});

it('shows the repair of a valid manifest only for a typo, or if the selection stays the same', () => {
  const repaired = examples
    .filter(({ example }) => /^[-+]/m.test(example) && !example.includes('.etcdlist'))
    .map(({ code }) => code as DiagnosticCode)
    .filter((code) => ruleOf(code).severity !== 'error');
  const invalid = ['probably-invalid', 'template-fails', 'digest-in-label'];
  const typos = ['selects-no-namespace', 'misspelled-key'];
  const sameSelection = ['no-effect', 'common-labels'];
  expect(repaired.sort()).toEqual([...invalid, ...typos, ...sameSelection].sort());
});

it('gives no other advice and prefers no fix for the valid selectors of the sample manifests', () => {
  const exempt = ['probably-invalid', 'duplicate-requirement', 'common-labels', 'not-checked'];
  const found = filesIn('test/manifests', /\.yaml$/)
    .flatMap(check)
    .filter(({ code }) => ruleOf(code).severity !== 'error' && !exempt.includes(code))
    .filter(({ message }) => !/Invalid value|is invalid|Required value/.test(message));
  expect(found.length).toBeGreaterThan(20);
  const advice = found.flatMap(({ advice = '', message, fixes }) =>
    untestedAdvice({
      message: `${advice} ${message}`.trim(),
      fixes: fixes.map(({ title }) => title),
    }),
  );
  expect(advice).toEqual([]);
  expect(found.flatMap(({ fixes }) => fixes).filter((fix) => fix.isPreferred)).toEqual([]);
});

it.each([
  ['app: mail-sever', [{ title: 'Did you mean mail-server?', isPreferred: false }]],
  ['App: mail-server', [{ title: 'Did you mean app?', isPreferred: false }]],
  ['app: mail', []],
  ['name: mail-server', []],
])('corrects only the spelling of a Service that selects %s', (label, fixes) => {
  const service = `kind: Service\nmetadata: {name: mail}\nspec: {selector: {${label}}}`;
  const pod = 'kind: Pod\nmetadata: {name: mail, labels: {app: mail-server}}';
  const found = check(`apiVersion: v1\n${service}\n---\napiVersion: v1\n${pod}\n`);
  expect(found).toMatchObject([{ code: 'selects-no-pod', fixes }]);
});
