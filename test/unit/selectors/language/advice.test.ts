/** "Did you mean" corrects only a slip. */
import { expect, it } from 'vitest';
import { runRules } from '#selectors/language/across/runRules';
import type { Diagnostic } from '#selectors/language/diagnostics';
import { openDocument } from '#selectors/language/openDocument';

const check = (text: string): readonly Diagnostic[] =>
  runRules(openDocument({ uri: '/a.yaml', languageId: '', text })!.analyze()).diagnostics;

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
