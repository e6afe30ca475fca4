import { describe, expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import type { Diagnostic } from '#selectors/language/diagnostics';
import { shownMessage } from '#selectors/language/firstSentence';
import { repairToken } from '#selectors/language/query/checks/repairToken';
import { encodeContinue } from '#engine/store/tokens/continueToken';
import { analyseYaml } from './manifest/support';
import { open } from './query/support';

function firstSentences(diagnostics: readonly Diagnostic[], text: string): string[] {
  return diagnostics.map((each) => {
    const message = shownMessage(each, text);
    expect(message.endsWith(each.message)).toBe(true);
    return message.slice(0, message.length - each.message.length).trim();
  });
}

describe('the first sentence of a message', () => {
  it.each([
    ['app=a=b', 'Unexpected "=".'],
    ['app in (a', 'The list of values has no closing parenthesis.'],
    ['app: rare', 'A selector compares with "=", not ":".'],
    ['app: rare; tier: web', 'A selector compares with "=", not ":".'],
    ['-l app=x', '"-l" is a kubectl flag, not part of the selector.'],
    ['-l app=x=y', '"-l" is a kubectl flag, not part of the selector.'],
    ['a=b and c=d', 'Requirements are separated by commas, not "and".'],
    ['app=*', 'Selectors have no wildcards: the key alone matches any value.'],
    ['app=${APP}', '"${APP}" was not replaced before this label was used.'],
    ['app=.a', '".a" is not a valid label value: it must start and end with a letter or digit.'],
    ['a/b/c=d', '"a/b/c" is not a valid label key: it has more than one "/".'],
    ['A.com/b=d', 'The prefix of a label key must be lowercase.'],
    ['app=a,!', 'The selector is not complete.'],
    ['app in b', 'The values after "in" or "notin" need parentheses.'],
    ['/x=a', '"/x" is not a valid label key: it begins with a "/".'],
    ['app>x', '">" and "<" compare only with whole numbers.'],
  ])('explains the label selector %s', (selector, sentence) => {
    const text = `list pods -l '${selector}'\n`;
    expect(firstSentences(open(text).analyze().diagnostics, text)).toEqual([sentence]);
  });

  it.each([
    ['metadata.name=a=b', String.raw`A value cannot contain a plain "=": write \=.`],
    ['metadata.name=a\\b', String.raw`The backslash starts no escape: only \\, \, and \= exist.`],
    ['metadata.name=a && status.phase=Running', 'Requirements are separated by commas, not "&&".'],
    ['status.phase: Running', 'A selector compares with "=", not ":".'],
    ['-l app=x', '"-l" is a kubectl flag, not part of the selector.'],
    ...['status.phase in (A,B)', 'spec.nodeName=a,status.phase notin(A)'].map((set) => [
      set,
      'Field selectors have no sets: run one list for each value, or exclude values with field!=a,field!=b.',
    ]),
    ['foo', '"foo" has no "=" or "!=": write field=value or field!=value.'],
    [
      'spec.nodename=1',
      'The API server cannot select these objects by "spec.nodename": use spec.nodeName.',
    ],
  ])('explains the field selector %s', (selector, sentence) => {
    const text = `list pods --field-selector '${selector}'\n`;
    expect(firstSentences(open(text).analyze().diagnostics, text)).toEqual([sentence]);
  });

  it('names the fields of the two kinds of events', () => {
    const text = `list events.events.k8s.io --field-selector involvedObject.name=a
###
list events --field-selector regarding.name=a
`;
    expect(firstSentences(open(text).analyze().diagnostics, text)).toEqual([
      'In events.k8s.io, this field is regarding.name.',
      'In core Events, this field is involvedObject.name.',
    ]);
  });

  it.each([
    [
      '{key: a, operator: Equals, values: [b]}',
      '"Equals" is not an operator: use In, NotIn, Exists or DoesNotExist.',
    ],
    [
      '{key: a, operator: Exists, values: [b]}',
      'Remove the values: Exists and DoesNotExist take none.',
    ],
    ['{key: a, operator: In}', 'Add a value: In and NotIn need at least one.'],
    ['{key: a b, operator: Exists}', '"a b" is not a valid label key: it contains a space.'],
    ['{operator: Exists}', 'The label key is missing.'],
  ])('explains the requirement %s', (requirement, sentence) => {
    const text = `apiVersion: apps/v1\nkind: Deployment\nspec:\n  selector:\n    matchExpressions:\n      - ${requirement}\n`;
    expect(firstSentences(analyseYaml(text).diagnostics, text)).toEqual([sentence]);
  });

  it.each([
    ['--limit x', '"x" is not a whole number.'],
    ['--limit 99999999999999999999', '"99999999999999999999" is too large.'],
    ['--resource-version abc', '"abc" is not a whole number.'],
    ['--continue undefined', 'The variable was not set.'],
    [
      "--continue '${TOKEN}'",
      'The variable was not set: paste the token, or use {{name.continue}} in a query file.',
    ],
    [
      '--continue eyJ2IjoibWV0YS5rOHMu',
      "The token is cut off at 20 characters: copy it again from the list's metadata.",
    ],
    [
      '--continue abcde',
      'The format is unknown: kube-apiserver would refuse this token, but another server may have made it.',
    ],
    ['--continue "ab cde"', 'This is not a token of the API server.'],
  ])('explains the flag %s', (flag, sentence) => {
    const text = `list pods ${flag}\n`;
    expect(firstSentences(open(text).analyze().diagnostics, text)).toEqual([sentence]);
  });
});

describe('repairToken', () => {
  const token = encodeContinue(utf8('/registry/pods/web/a'), utf8('/registry/pods/'), 5n);
  it.each([
    ['padding', `${token}==`],
    ['percent-encoding', `${token}%3D%3D`],
    ['line breaks', `${token.slice(0, 9)}\n  ${token.slice(9)}`],
  ])('repairs a token altered by %s', (_, changed) => {
    expect(repairToken(changed)).toBe(token);
  });

  it('is offered as a quick fix in queries', () => {
    const [found] = open(`list pods --continue '${token}=='\n`).analyze().diagnostics;
    expect(found?.fixes.map(({ title, edits }) => [title, edits[0]?.text])).toEqual([
      ['Repair the token', expect.stringContaining(token)],
    ]);
  });

  it('returns nothing for a valid token or other text', () => {
    expect([repairToken(token), repairToken('abc'), repairToken('=')]).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
  });
});
