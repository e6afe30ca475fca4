import { describe, expect, it } from 'vitest';
import { openDocument, openQueries } from '#selectors/language/openDocument';
import { MAX_BLOCKS } from '#selectors/language/query/options';

const opened = (uri: string, text: string, languageId = '') => {
  const file = openDocument({ uri, languageId, text });
  if (file === undefined) return 'nothing';
  return file.queryDocument === undefined
    ? 'manifest'
    : (file.queryDocument.queries()[0]?.form ?? 'queries');
};

describe('openDocument', () => {
  it.each([
    ['a/b.etcdlist', 'list pods', '', 'list'],
    ['b.ETCDLIST.YAML', 'resource: pods', '', 'yaml'],
    ['b.yaml', 'list pods', '', 'manifest'],
    ['b.json', '{}', '', 'manifest'],
    ['-', 'GET /api/v1/pods', '', 'get'],
    ['-', '\n# one\r\n  # two\n\t kubectl get pods', '', 'kubectl'],
    ['-', 'lists: 1', '', 'manifest'],
    ['-', '# list pods', '', 'manifest'],
    ['-', '', '', 'manifest'],
    ['untitled', 'list pods', 'etcdlist', 'list'],
    ['untitled', 'list pods', 'yaml', 'manifest'],
    ['a.py', 'list pods', 'python', 'nothing'],
  ])('opens %s with the text %j and the language %j as %s', (uri, text, languageId, kind) => {
    expect(opened(uri, text, languageId)).toBe(kind);
  });

  it('detects queries after very many blank or comment lines', () => {
    expect(opened('-', `${' \n'.repeat(2_000_000)}list pods`)).toBe('queries');
    expect(opened('-', `${'# a\n'.repeat(500_000)}list pods`)).toBe('list');
  });
});

const form = (uri: string, text: string) => openQueries({ uri, text }, {}).queries()[0]?.form;

describe('openQueries', () => {
  it.each([
    ['a.etcdlist', 'resource: pods', undefined],
    ['a.yaml', 'resource: pods', 'yaml'],
    ['a.json', '{"resource":"pods"}', 'yaml'],
    ['-', '{"resource":"pods"}', 'yaml'],
    ['-', '# a\n---\nresource: pods', 'yaml'],
    ['-', '"resource": pods', 'yaml'],
    ['-', 'resource:\n  pods', 'yaml'],
    ['notes.txt', '### a\nlist pods', 'list'],
    ['-', 'GET /api/v1/pods', 'get'],
    ['-', 'GET http://a/api/v1/pods', 'get'],
    ['-', '{{x}}', undefined],
  ])('reads %s with the text %j as %s', (uri, text, expected) => {
    expect(form(uri, text)).toBe(expected);
  });

  it('applies the given default namespace', () => {
    const [query] = openQueries(
      { uri: '-', text: 'kubectl get pods' },
      { namespace: 'v' },
    ).queries();
    expect(query?.request?.namespace).toBe('v');
  });

  it('reports whether it read the whole file', () => {
    const whole = (uri: string, text: string): boolean =>
      openQueries({ uri, text }, {}).isComplete();
    const block = 'list pods\n###\n';
    expect(whole('a.etcdlist', block.repeat(MAX_BLOCKS - 1))).toBe(true);
    expect(whole('a.etcdlist', block.repeat(MAX_BLOCKS))).toBe(false);
    expect(whole('a.etcdlist', '#'.repeat(2 * 1024 * 1024 + 1))).toBe(false);
    expect(whole('a.yaml', 'resource: pods\n---\nresource: nodes')).toBe(true);
    expect(whole('a.yaml', `resource: pods\n${'#'.repeat(256 * 1024)}`)).toBe(false);
  });
});
