import { describe, expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { validateListOptions } from '#engine/store/options/listOptions';
import { requestProblems } from '#engine/store/options/requestOptions';
import {
  fixed as fixedIn,
  found as foundIn,
  nothing,
  open,
  request as requestIn,
  spot as spotIn,
} from '../support';

const found = (text: string) => foundIn(text, {}, true);
const request = (text: string) => requestIn(text, {}, true);
const fixed = (text: string, title: string) => fixedIn(text, title, true);
const spot = (text: string) => spotIn(text, {}, true);
const pods = { ...nothing, resource: 'pods' };

describe('a query in YAML', () => {
  it.each([
    ['resource: pods\nlimit:\u00a05\n', 'no-break space'],
    ['```yaml\nresource: pods\n```\n', 'Markdown fence'],
    ['resource: pods\n---\n<<<<<<< HEAD\nresource: nodes\n', 'merge conflict'],
    ['resource: "pods\n', 'Add the " that closes'],
  ])('names the cause of the syntax error in %j', (text, cause) => {
    expect(found(text).map(([, , message]) => message)).toContainEqual(
      expect.stringContaining(cause),
    );
  });

  it.each([
    ['resource: pods', {}],
    ['resource: "po"\nnamespace: web\n', { namespace: 'web' }],
    ['{resource: pods, limit: 5}', { limit: '5' }],
    ['resource: pods\nlimit: 9223372036854775807', { limit: '9223372036854775807' }],
    [
      "resource: pods\nlabelSelector: 'app=x,tier in (a, b)'",
      { labelSelector: 'app=x,tier in (a, b)' },
    ],
    ['resource: pods\nlabelSelector: >-\n  app=x,\n  tier=y', { labelSelector: 'app=x, tier=y' }],
    ['resource: pods\nlabelSelector: ""\nfieldSelector:\n', {}],
    ['resource: pods\nlimit: 5\nfollow: true', { limit: '5', paging: 'toEnd' }],
    ['prefix: /registry/pods/', { resource: '/registry/pods/' }],
    [
      'resource: pods\nresourceVersion: "5"\nresourceVersionMatch: Exact',
      { resourceVersion: '5', resourceVersionMatch: 'Exact' },
    ],
    ['resource: &r pods\nnamespace: *r', { namespace: 'pods' }],
    ['\ufeff# c\r\nresource: pods\r\nlimit: 5\r\n', { limit: '5' }],
    ['%YAML 1.2\n---\nresource: pods\n...\n', {}],
  ])('parses %j', (text, expected) => {
    expect(found(text)).toEqual([]);
    expect(request(text)).toEqual({ ...pods, ...expected });
    expect(open(text, {}, true).queries()[0]?.form).toBe('yaml');
  });

  it.each([
    ['resource: pods\nlabelselector: app=web', true],
    ['GET /api/v1/pods?labelselector=app', false],
  ])('gives a run the warning about the unknown field of %j', (text, isYaml) => {
    expect(open(text, {}, isYaml).queries()[0]?.warnings).toEqual([
      expect.stringMatching(/"labelselector": it has no effect. Did you mean labelSelector/),
    ]);
  });

  it('reads one query per document, with its name and line', () => {
    const text =
      '# all\nname: a\nresource: pods\nlimit: 5\n---\n\n---\nresource: pods\nlimit: 5\ncontinue: "{{a.continue}}"\n';
    const queries = open(text, {}, true).queries();
    expect(found(text)).toEqual([]);
    expect(queries.map(({ name, line }) => [name, line])).toEqual([
      ['a', 1],
      [undefined, 7],
    ]);
    expect(queries[1]?.request?.continue).toEqual({ kind: 'query', name: 'a', index: 0 });
    expect(
      open(text, {}, true)
        .symbols()
        .map(({ name }) => name),
    ).toEqual(['a', 'pods']);
    const folds = open(text, {}, true).folds();
    expect(folds.map(({ start, end }) => text.slice(start, end))).toEqual([
      'name: a\nresource: pods\nlimit: 5',
      'resource: pods\nlimit: 5\ncontinue: "{{a.continue}}"',
    ]);
  });

  it.each([
    [
      'limit: 5',
      'query',
      'limit',
      'Missing resource: set resource, such as pods, or prefix, such as /registry/pods/.',
    ],
    ['resource: pods\nprefix: /a/', 'query', 'prefix', 'Set either resource or prefix, not both.'],
    ['resource: pods\nresource: nodes', 'query', 'resource', 'Duplicate field resource.'],
    ['resource: pods\nlimit: "5"', 'query', '"5"', 'limit must be a whole number, without quotes.'],
    ['resource: pods\nlimit: 1.5', 'query', '1.5', 'limit must be a whole number, without quotes.'],
    ['resource: pods\nwatch: 1', 'query', '1', 'watch must be true or false, without quotes.'],
    [
      'resource: pods\nresourceVersion: 5',
      'not-a-string',
      '5',
      'resourceVersion must be a string: quote "5".',
    ],
    [
      'resource: pods\nnamespace: true',
      'not-a-string',
      'true',
      'namespace must be a string: quote "true".',
    ],
    [
      'resource: pods\nlabelSelector: {app: x}',
      'query',
      '{app: x}',
      'labelSelector must be a single value.',
    ],
    [
      'resource: pods\ncontinue: {{a.continue}}',
      'query',
      '{{a.continue}}',
      'Must be a string: quote it, because YAML reads {{ as a mapping.',
    ],
    [
      '- resource: pods',
      'query',
      '-',
      'Must be a mapping with fields such as resource and labelSelector.',
    ],
    [
      'prefix: registry/pods',
      'query',
      'registry/pods',
      'A prefix of keys begins with a slash, such as /registry/pods/.',
    ],
    [
      'resource: pods\nlimit: 99999999999999999999',
      'request',
      '99999999999999999999',
      'strconv.ParseInt: parsing "99999999999999999999": value out of range: write a whole number of at most 9223372036854775807, such as 500',
    ],
    [
      'resource: pods\nsendInitialEvents: true',
      'request',
      'true',
      'sendInitialEvents: Forbidden: sendInitialEvents is forbidden for list',
    ],
  ])('rejects %j', (text, code, at, message) => {
    const [first] = found(text);
    expect(first).toEqual([code, at, message]);
    expect(request(text)).toBeUndefined();
  });

  it.each([
    ['resource: *nope', "yaml: unknown anchor 'nope' referenced"],
    ['prefix: *nope', "yaml: unknown anchor 'nope' referenced"],
    ['resource: [pods]', 'resource must be a single value.'],
    ['resource: pods\n<<: *nope', "yaml: unknown anchor 'nope' referenced"],
    ['resource: pods\n<<: 5', 'yaml: map merge requires map or sequence of maps as the value'],
    [
      'resource: pods\n<<: [{limit: 5}, x]',
      'yaml: map merge requires map or sequence of maps as the value',
    ],
  ])('reports its error only once: %j', (text, message) => {
    expect(found(text).map(([code, , said]) => [code, said])).toEqual([['query', message]]);
    expect(request(text)).toBeUndefined();
  });

  it('applies merge keys, with its own fields taking precedence', () => {
    const text = 'limit: &n 5\n<<: [{resource: pods, limit: 7}, {namespace: web, resource: nodes}]';
    expect(found(text)).toEqual([]);
    expect(request(text)).toEqual({ ...nothing, resource: 'pods', namespace: 'web', limit: '5' });
  });

  it('reports a YAML syntax error', () => {
    const text = 'resource: pods\nlabelSelector: "app=x';
    expect(found(text)).toMatchObject([
      ['query', expect.any(String), expect.stringContaining('that closes')],
    ]);
    expect(request(text)).toBeUndefined();
  });

  it('reports fields that have no effect', () => {
    const text = 'resource: nodes\nnamespace: web\nlabelselector: a\nlimit: -1\nfollow: true';
    expect(found(text).map(([code, at]) => [code, at])).toEqual([
      ['no-effect', 'namespace'],
      ['no-effect', 'labelselector'],
      ['no-effect', '-1'],
      ['no-effect', 'follow'],
    ]);
    expect(found('resource: pods\nfollow: true').map(([code, at]) => [code, at])).toEqual([
      ['no-effect', 'follow'],
    ]);
  });

  describe('completion', () => {
    const NAMES = ['name', 'resource', 'prefix', 'namespace', 'labelSelector', 'fieldSelector'];

    it.each([
      ['in an empty file', '|', '', ': '],
      ['below other fields', 'resource: pods\n|\n', '', ': '],
      ['between others', 'resource: pods\n|\nlimit: 5\n', '', ': '],
      ['in an empty document', 'resource: pods\n---\n|\n', '', ': '],
      ['as the first word', 'res|', 'res', ': '],
      ['without its colon', 'resource: pods\nlab|\n', 'lab', ': '],
      ['before its colon', 'resource: pods\nlab|s: a\n', 'labs', undefined],
      ['inside another name', 'limit: 5\nna|mespace: a\n', 'namespace', undefined],
      ['in an indented mapping', '  resource: pods\n  |\n', '', ': '],
      ['in quotes', '{"resource": "pods", "lab|": "a"}', 'lab', undefined],
      ['in braces', '{resource: pods, lab|}', 'lab', ': '],
    ])('offers field names %s', (_, text, replaced, behind) => {
      const at = spot(text);
      expect(at).toMatchObject({ kind: 'choice', replaced, encoding: 'plain', isInSchema: true });
      expect(at?.suffix).toBe(behind);
      expect(at?.choices).toEqual(expect.arrayContaining(NAMES));
    });

    it('marks the other fields as used, but not the one being typed', () => {
      expect(spot('resource: pods\nlimit: 5\n|')?.alreadyUsed).toEqual(['resource', 'limit']);
      expect(spot('resource: pods\nlim|it: 5\n')?.alreadyUsed).toEqual(['resource']);
    });

    it.each([
      ['in a value', 'resource: pods\nname: a|b\n'],
      ['in a comment', '# a|b\nresource: pods\n'],
      ['in another column', 'resource: pods\n  |\n'],
      ['in a list', '- a|b\n'],
      ['in a folded text', 'labelSelector: >\n  app\n  |\nresource: pods\n'],
      ['in a key with a space', '"a b|": c\n'],
    ])('offers no field names %s', (_, text) => {
      expect(spot(text)?.choices ?? []).not.toContain('resource');
    });

    it('offers the enum and boolean values of the schema, without quotes', () => {
      const match = spot('resource: pods\nresourceVersionMatch: |');
      expect(match).toMatchObject({ choices: ['Exact', 'NotOlderThan'], isInSchema: true });
      const follow = spot('resource: pods\nfollow: |');
      expect(follow).toMatchObject({
        choices: ['true', 'false'],
        isInSchema: true,
        encoding: 'plain',
      });
    });

    it('does not mark resources and labels as part of the schema', () => {
      for (const text of ['resource: |', 'resource: pods\nlabelSelector: |']) {
        expect(spot(text)?.isInSchema).toBeUndefined();
      }
    });
  });

  it('offers quick fixes', () => {
    expect(fixed('resource: pods\nresourceVersion: 5', 'Add quotes')).toBe(
      "resource: pods\nresourceVersion: '5'",
    );
    expect(fixed('resource: pods\ncontinue: {{a.continue}}', 'Add quotes')).toBe(
      "resource: pods\ncontinue: '{{a.continue}}'",
    );
    expect(fixed('resource: pods\nlabelselector: a', 'Change to labelSelector')).toBe(
      'resource: pods\nlabelSelector: a',
    );
    expect(fixed('resource: podz', 'Change to pods')).toBe('resource: pods');
  });

  it('passes list validation whenever it has no error, even as a watch', () => {
    const choices = {
      watch: ['true', 'false', undefined],
      sendInitialEvents: ['true', 'false', undefined],
      resourceVersionMatch: ['Exact', 'NotOlderThan', undefined],
      resourceVersion: ['"0"', '"5"', '""', undefined],
      limit: ['5', undefined],
    };
    let texts = ['resource: pods'];
    for (const [name, values] of Object.entries(choices)) {
      texts = texts.flatMap((text) =>
        values.map((value) => (value === undefined ? text : `${text}\n${name}: ${value}`)),
      );
    }
    const accepted = texts.flatMap((text) => request(text) ?? []);
    expect(accepted.length).toBeGreaterThan(50);
    for (const { resourceVersion, resourceVersionMatch, limit } of accepted) {
      const version = { resourceVersion, resourceVersionMatch };
      const asked = { ...version, watch: false, continueToken: '', sendInitialEvents: undefined };
      expect(requestProblems({ ...asked, watchListEnabled: true })).toEqual([]);
      const predicate = { label: undefined, field: undefined, limit: BigInt(limit || 0) };
      const options = { key: '/pods', recursive: true, ...version };
      validateListOptions(utf8('/pods/'), {
        ...options,
        predicate: { ...predicate, continueToken: '' },
      });
    }
  });
});
