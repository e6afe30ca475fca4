import { expect, it } from 'vitest';
import { checkQuery } from '#lsp/queryBar/check';
import { knownTarget } from '#lsp/connections/known/knownTargets';
import { query } from '../../client/support';

const token = Buffer.from('{"v":"meta.k8s.io/v1","rv":5,"start":"a\\u0000"}').toString('base64url');
const problems = (continueToken: string) =>
  checkQuery({ ...query, continueToken }, knownTarget('pods', undefined)).problems.map(
    ({ message }) => message,
  );

it('says to remove the text around a pasted token', () => {
  expect(problems(token)).toEqual([]);
  for (const text of [`"${token}"`, `--continue=${token}`, ` ${token}`]) {
    expect(problems(text)).toEqual([
      expect.stringMatching(/^invalid continue token: .*; remove the text around/),
    ]);
  }
  expect(problems('"abc"')).toEqual([expect.not.stringContaining('remove the text around')]);
});

const firstFix = (labelSelector: string, fieldSelector = '') =>
  checkQuery({ ...query, labelSelector, fieldSelector }, knownTarget('pods', undefined)).problems[0]
    ?.fixes?.[0];

it.each([
  ['status.phase!=Running', '', '', 'status.phase!=Running'],
  ['a in (b,c), spec.nodename = n1,d', '', 'a in (b,c),d', 'spec.nodeName=n1'],
  ['status.podIP=fd00::1', 'spec.nodeName=n1', '', 'spec.nodeName=n1,status.podIP=fd00::1'],
])('offers to move the fields of "%s" out of Labels', (labels, fields, text, fieldSelector) => {
  expect(firstFix(labels, fields)).toEqual({ title: 'Move to Fields', text, fieldSelector });
});

it('does not move a label with a dot, or a set that Fields cannot hold', () => {
  expect(firstFix('app.name=web')).toBeUndefined();
  expect(firstFix('status.phase in (Failed,Pending)')).toBeUndefined();
});
