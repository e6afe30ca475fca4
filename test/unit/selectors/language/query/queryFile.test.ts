import { describe, expect, it } from 'vitest';
import { brief, faults, found, fixed, open, spot } from './support';

const text = `\ufeff# what this is about

### All pods
# @name all
kubectl get pods -n web -l 'app=nginx' # now

###
# @name page
GET /api/v1/pods
    ?limit=5

### Nothing yet

###
list nodes --continue {{page.continue}}
`;

describe('a query file', () => {
  it('has a query for each block that holds a request', () => {
    expect(
      open(text)
        .queries()
        .map(({ name, title, form, line }) => [name, title, form, line]),
    ).toEqual([
      ['all', 'All pods', 'kubectl', 4],
      ['page', undefined, 'get', 8],
      [undefined, undefined, 'list', 14],
    ]);
    const spans = open(text)
      .queries()
      .map(({ span, anchor }) => [
        text.slice(span.start, span.end).split('\n')[0],
        text.slice(anchor.start, anchor.end),
      ]);
    expect(spans).toEqual([
      ['### All pods', 'kubectl'],
      ['###', 'GET'],
      ['###', 'list'],
    ]);
  });

  it('has a symbol for each block', () => {
    expect(
      open(text)
        .symbols()
        .map(({ name, detail }) => [name, detail]),
    ).toEqual([
      ['all', "kubectl get pods -n web -l 'app=nginx' # now"],
      ['page', 'GET /api/v1/pods'],
      ['Nothing yet', ''],
      ['list nodes --continue {{page.continue}}', ''],
    ]);
  });

  it('folds by blocks', () => {
    const folds = open(text)
      .folds()
      .map(({ start, end }) => text.slice(start, end));
    expect(folds.map((fold) => fold.split('\n').length)).toEqual([3, 4, 1, 2]);
    expect(folds[1]).toBe('###\n# @name page\nGET /api/v1/pods\n    ?limit=5');
  });

  it('has semantic tokens', () => {
    const marks = open(text).semanticTokens();
    expect(marks.map(({ span, type }) => `${type} ${text.slice(span.start, span.end)}`)).toEqual([
      'comment # what this is about',
      'comment ### All pods',
      'comment # ',
      'keyword @name',
      'variable all',
      'keyword kubectl',
      'keyword get',
      'type pods',
      'parameter -n',
      'string web',
      'parameter -l',
      'property app',
      'operator =',
      'string nginx',
      'comment # now',
      'comment ###',
      'comment # ',
      'keyword @name',
      'variable page',
      'keyword GET',
      'type pods',
      'operator ?',
      'parameter limit',
      'operator =',
      'number 5',
      'comment ### Nothing yet',
      'comment ###',
      'keyword list',
      'type nodes',
      'parameter --continue',
      'variable {{page.continue}}',
    ]);
  });

  it('has semantic tokens in YAML', () => {
    const yaml = 'resource: pods\nlabelSelector: "a in (b)"\nlimit: 5\nname: x\n';
    const marks = open(yaml, {}, true).semanticTokens();
    expect(marks.map(({ span, type }) => `${type} ${yaml.slice(span.start, span.end)}`)).toEqual([
      'parameter resource',
      'type pods',
      'parameter labelSelector',
      'property a',
      'operator in',
      'string b',
      'parameter limit',
      'number 5',
      'parameter name',
      'variable x',
    ]);
  });

  it('has the selectors of each query', () => {
    const query = `kubectl get po -n web -l 'a=b,c in (d)' --field-selector spec.nodeName!=n`;
    const { selectors } = open(query).analyze();
    expect(selectors).toHaveLength(1);
    const [site] = selectors;
    expect(site).toMatchObject({
      form: 'text',
      target: { resource: 'pods', namespace: 'web' },
      alternatives: [{ labels: 'a=b,c in (d)', fields: 'spec.nodeName!=n' }],
      emptyMeaning: 'all',
    });
    const shown = site!.requirements.map(({ span, kind, key, operator, values }) => [
      query.slice(span.start, span.end),
      ...[kind, key, operator, ...values],
    ]);
    expect(shown).toEqual([
      ['a=b', 'label', 'a', '=', 'b'],
      ['c in (d)', 'label', 'c', 'in', 'd'],
      ['spec.nodeName!=n', 'field', 'spec.nodeName', '!=', 'n'],
    ]);
    expect(open(query).selectorAt(query.indexOf('c in'))).toEqual(site);
  });

  it('returns the selector at an offset, and nothing outside selectors', () => {
    const query = `list pods -l a=b\n###\nGET /api/v1/nodes?labelSelector=c%3Dd\n`;
    const file = open(query);
    expect(file.selectorAt(query.indexOf('a=b'))?.target.resource).toBe('pods');
    expect(file.selectorAt(query.indexOf('%3D'))?.target.resource).toBe('nodes');
    expect(file.selectorAt(query.indexOf('pods'))).toBeUndefined();
    expect(file.selectorAt(query.length)).toBeUndefined();
  });

  it('has no alternatives for a selector with errors', () => {
    const [site] = open('list pods -l a=b,c=d=e').analyze().selectors;
    expect(site?.alternatives).toBeUndefined();
    expect(site?.requirements.map(({ key }) => key)).toEqual(['a', 'c']);
  });

  it('derives the resource and namespace from a key prefix', () => {
    const from = (query: string) => open(query).analyze().selectors[0]?.target;
    expect(from('list /registry/pods/')).toEqual({ resource: 'pods', namespace: undefined });
    expect(from('list /registry/pods/web')).toEqual({ resource: 'pods', namespace: 'web' });
    expect(from('list /registry/services/specs/web/a')).toEqual({
      resource: 'services',
      namespace: 'web',
    });
    expect(from('list /registry/minions/')).toEqual({ resource: 'nodes', namespace: undefined });
    expect(from('list /registry/example.com/widgets/a/')).toEqual({
      resource: 'widgets.example.com',
      namespace: undefined,
    });
    expect(from('list /kubernetes.io/pods/web/')).toEqual({ resource: 'pods', namespace: 'web' });
    expect(from('list /other/pods/web/')).toEqual({ resource: undefined, namespace: undefined });
    const own = open('list /other/pods/web/', { root: 'other' }).analyze().selectors[0]?.target;
    expect(own).toEqual({ resource: 'pods', namespace: 'web' });
  });

  it.each([
    [
      'list pods\n-l app=web',
      '-l app=web',
      'This text is not part of the request: join it to the line above, or remove it.',
    ],
    ['foo bar', 'foo', '"foo" is not a request: start with kubectl get, GET or list.'],
    ['POST /api/v1/pods', 'POST', '"POST" is not a request: start with kubectl get, GET or list.'],
    ['k get pods', 'k', '"k" is not a request: start with kubectl get, GET or list.'],
  ])('reports a line that is not a valid request: %j', (query, at, message) => {
    expect(found(query)).toEqual([['query', at, message]]);
    expect(open(query).queries()[0]?.request).toBeUndefined();
  });

  it('folds the comments above the first ### only if they have a name', () => {
    expect(open('# @name a\n# more\n###\nlist pods').folds()).toHaveLength(2);
    expect(open('# about\n# more\n###\nlist pods').folds()).toHaveLength(1);
  });

  it('offers quick fixes', () => {
    expect(fixed('list pods\nget nodes', 'Change to kubectl get')).toBe(
      'list pods\nkubectl get nodes',
    );
    expect(fixed('k get pods -A', 'Change to kubectl')).toBe('kubectl get pods -A');
    expect(fixed('kubctl get pods -A', 'Change to kubectl')).toBe('kubectl get pods -A');
    expect(fixed('% kubectl get pods -A', 'Remove prompt')).toBe('kubectl get pods -A');
    expect(fixed('POST /api/v1/pods', 'Change to GET')).toBe('GET /api/v1/pods');
  });

  it('has the same queries with any line ending', () => {
    for (const ending of ['\r\n', '\r']) {
      const other = text.replaceAll('\n', ending);
      const requests = (query: string) =>
        open(query)
          .queries()
          .map(({ request }) => request);
      expect(requests(other)).toEqual(requests(text));
      expect(
        open(other)
          .queries()
          .map(({ line }) => line),
      ).toEqual([4, 8, 14]);
    }
  });
});

describe('commands with no ### between them', () => {
  const joined = `# @name a
list pods --limit 5

# @name b
list nodes --limit 5
GET /api/v1/podz
###
list nodes --limit 5 --continue {{b.continue}}`;

  it('checks and runs each on its own', () => {
    expect(brief(faults(joined)).map(([, at]) => at)).toEqual(['podz']);
    const queries = open(joined).queries();
    expect(queries.map(({ name, line }) => [name, line])).toEqual([
      ['a', 1],
      ['b', 4],
      [undefined, 5],
      [undefined, 7],
    ]);
    expect(queries.slice(0, 3).map(({ request }) => request?.resource)).toEqual([
      'pods',
      'nodes',
      undefined,
    ]);
  });

  it.each([
    ['list pods\n# @name b\n\nlist nodes', [undefined, 'b']],
    ['list pods\nlist nodes\n# @name b', [undefined, 'b']],
    ['list pods\n# @name a\n###\nlist nodes', ['a', undefined]],
    ['### @name a\nlist pods', [undefined]],
    ['# @name a\nlist pods\n# @name b\nGET /api/v1/pods\n# @name c\nlist pods', ['a', 'b', 'c']],
  ])('gives a name to the next command, or else to the one above: %j', (query, names) => {
    expect(faults(query)).toEqual([]);
    expect(
      open(query)
        .queries()
        .map(({ name }) => name),
    ).toEqual(names);
  });

  const curl = 'curl https://h/api/v1/pods';
  const skipped = (query: string) =>
    found(query).filter(([, , message]) => message?.startsWith('A command after a curl'));

  it.each([
    [curl, 'kubectl get nodes'],
    [curl, 'kubectl -n shop \\'],
    [`list pods\n${curl}`, 'GET /api/v1/nodes'],
    ['kubectl get nodes -v=6\nI0102 10:00:00.1 1 loader.go:1] Config loaded', 'list pods'],
  ])('reports a command that does not run after %j', (pasted, command) => {
    expect(brief(skipped(`${pasted}\n${command}`))).toEqual([['no-effect', command]]);
  });

  it.each([
    `${curl}\n###\nlist pods`,
    `${curl}\n# kubectl get pods`,
    `${curl} |\n  kubectl neat`,
    `set -e\nkubectl proxy &\n${curl}`,
    'GET /api/v1/pods\nlist pods',
    'kubectl get pods -n \\\n  oc',
  ])('reports no skipped command in %j', (query) => {
    expect(skipped(query)).toEqual([]);
  });

  it.each([
    ['list pods\n% kubectl get cm\nlist nodes', ['pods', undefined, 'nodes']],
    [`list nodes\nk get cm\n${curl}`, ['nodes', undefined, 'pods']],
    ['> kubectl get cm\n> kubectl get pods', [undefined, undefined]],
    [`$ ${curl}`, ['pods']],
  ])('lets a prompt or an alias fail only its own line in %j', (query, resources) => {
    const queries = open(query).queries();
    expect(queries.map(({ request }) => request?.resource)).toEqual(resources);
  });

  it('reports a second name of the last command', () => {
    expect(found('list pods\n# @name a\nlist nodes\n# @name b')).toEqual([
      ['query', 'b', 'Duplicate name: this query already has one.'],
    ]);
  });

  it('completes the next request, from its first word', () => {
    expect(spot('list pods\nkub|')?.choices).toEqual(spot('kub|')?.choices);
    expect(spot('list pods\n|list nodes')).toMatchObject({ replaced: 'list' });
    expect(spot('list pods\n|')).toBeUndefined();
    expect(spot('list pods\nkubectl get nodes -l zo|')).toMatchObject({
      typed: 'zo',
      target: { resource: 'nodes' },
    });
  });

  it.each([
    'kubectl get --raw \\\n  /api/v1/pods',
    'kubectl get pods -v=6\nI0102 10:11:12.000000 1 loader.go:1] Loaded\nGET /api/v1/pods',
  ])('finds no second request in %j', (query) => {
    expect(open(query).queries()).toHaveLength(1);
  });
});

describe("a query's heading", () => {
  const heading = (query: string) => open(query).symbols()[0]?.name;

  it.each([
    'export TOKEN=hunter2',
    'kubectl get pods "--token=hunter2"',
    "kubectl get pods --password 'my hunter2'",
    'kubectl get pods —token hunter2',
    'kubectl get pods --token\u00a0hunter2',
    'kubectl get pods | curl -d token=hunter2 h',
    'kubectl get pods # token: hunter2',
    '### kubectl get pods --token=hunter2\nlist pods',
    'curl https://h/api/v1/pods -sku me:hunter2',
    'curl https://h/api/v1/pods -b R_SESS=hunter2',
    "curl https://h/api/v1/pods -H 'Private-Token: hunter2'",
    `GET https://me:${'hunter2'.repeat(40)}@h/api/v1/pods`,
  ])('masks the credential in %j', (query) => {
    expect(heading(query)).toContain('*******');
    expect(heading(query)).not.toContain('hunter2');
  });

  it.each([
    'kubectl get pods -l auth=on',
    'kubectl get secret default-token --namespace=web',
    'kubectl get secrets | grep token',
    '### Authorization: roles and bindings',
  ])('keeps %j readable', (query) => {
    expect(heading(query)).toBe(query.replace('### ', ''));
  });
});
