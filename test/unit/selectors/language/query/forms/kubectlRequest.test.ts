import { describe, expect, it } from 'vitest';
import { openQueries } from '#selectors/language/openDocument';
import { brief, faults, fixed, found, nothing, open, request } from '../support';

const pods = { ...nothing, resource: 'pods', namespace: 'web', limit: '500', paging: 'toEnd' };

describe('kubectl get', () => {
  it.each([
    ['kubectl get pods -n web', {}],
    ['kubectl get pods --namespace=web', {}],
    ['kubectl get pods --namespace web', {}],
    ['kubectl get pods -n=web', {}],
    ['kubectl get pods -nweb', {}],
    ['kubectl -n web get pods', {}],
    ['kubectl get -n web po', {}],
    ['kubectl get pod -n web', {}],
    ['kubectl get PODS -n web', {}],
    ['kubectl get pods.v1 -n web', {}],
    ['kubectl get pods \\\n  -n web', {}],
    ['kubectl get pods -n web # all of them', {}],
    ['kubectl get \'pods\' -n w"e"b', {}],
    ['kubectl get pods -n web -l app=x', { labelSelector: 'app=x' }],
    ['kubectl get pods -n web -lapp=x', { labelSelector: 'app=x' }],
    ['kubectl get pods -n web -l=app=x', { labelSelector: 'app=x' }],
    ['kubectl get pods -n web --selector=app=x', { labelSelector: 'app=x' }],
    ["kubectl get pods -n web -l ' app in (a, b) '", { labelSelector: 'app in (a, b)' }],
    [
      'kubectl get pods -n web --field-selector spec.nodeName=n1',
      { fieldSelector: 'spec.nodeName=n1' },
    ],
    ['kubectl get pods -n web --chunk-size=100', { limit: '100' }],
    ['kubectl get pods -n web --chunk-size=0', { limit: '0', paging: 'one' }],
    ['kubectl get pods -n web --chunk-size=0x10', { limit: '16' }],
    ['kubectl get pods -n web --chunk-size=1_000', { limit: '1000' }],
    ['kubectl get pods -n web --chunk-size=010', { limit: '8' }],
    ['kubectl get pods -A -n web', { namespace: '' }],
    ['kubectl get pods --all-namespaces', { namespace: '' }],
    ['kubectl get pods -A=false -n web', {}],
    ['kubectl get pods --all-namespaces=true', { namespace: '' }],
    ['kubectl get pods -n web --server-print -v=6', {}],
    ['kubectl get pods -n web --watch=false', {}],
    ['kubectl get deploy -n web', { resource: 'deployments.apps' }],
    [
      'kubectl get hpa.v1.autoscaling -n web',
      { resource: 'horizontalpodautoscalers.v1.autoscaling' },
    ],
    ['kubectl get hpa -n web', { resource: 'horizontalpodautoscalers.autoscaling' }],
    ['kubectl get widgets.example.com -n web', { resource: 'widgets.example.com' }],
    ['kubectl get -n web -- pods', {}],
  ])('parses %s', (text, expected) => {
    expect(faults(text)).toEqual([]);
    expect(request(text)).toEqual({ ...pods, ...expected });
  });

  it('drops the limit with --sort-by', () => {
    const text = 'kubectl get pods -n web --sort-by=.metadata.name --chunk-size=5';
    expect(request(text)).toEqual({ ...pods, limit: '0', paging: 'one', isSorted: true });
    expect(brief(faults(text))).toEqual([['no-effect', '--sort-by']]);
  });

  it.each(['kubectl get pod web-1 -n web', 'kubectl get pod/web-1 -n web'])(
    'reads one object by its name: %s',
    (text) => {
      const one = { limit: '0', paging: 'one', named: true, fieldSelector: 'metadata.name=web-1' };
      expect(request(text)).toEqual({ ...pods, ...one });
    },
  );

  it('assumes a namespace without -n, and shows a hint', () => {
    expect(request('kubectl get pods')?.namespace).toBe('default');
    expect(request('kubectl get pods', { namespace: 'web' })?.namespace).toBe('web');
    expect(request("kubectl get pods -n ''")?.namespace).toBe('default');
    expect(found('kubectl get pods')).toEqual([
      [
        'assumed-namespace',
        'kubectl',
        "Without -n, this query reads the context's namespace, or default on etcd and snapshots.",
      ],
    ]);
    expect(fixed('kubectl get pods # x', 'Read all namespaces')).toBe('kubectl get pods -A # x');
    expect(fixed('kubectl get pods', 'Write -n default')).toBe('kubectl get pods -n default');
    expect(found('kubectl get nodes')).toEqual([]);
    expect(request('kubectl get nodes')?.namespace).toBe('');
  });

  it.each([
    ['kubectl get pods', 'shop'],
    ['kubectl get pods --context prod', 'shop'],
    ['kubectl get pods -n web', 'web'],
    ['kubectl get pods -A', ''],
    ['kubectl get nodes', ''],
    ['list pods', ''],
    ['kubectl get pods --context test', 'default'],
    ['kubectl get pods --context prod --kubeconfig other', 'default'],
  ])('on a context with a namespace, %s reads "%s"', (text, namespace) => {
    const context = { name: 'prod', namespace: 'shop' };
    expect(request(text, { context })?.namespace).toBe(namespace);
  });

  it('warns of -n on a cluster-scoped resource', () => {
    expect(request('kubectl get nodes -n web')?.namespace).toBe('');
    expect(found('kubectl get nodes -n web')).toEqual([
      ['no-effect', '-n', 'nodes are not namespaced: the namespace has no effect.'],
    ]);
  });

  it.each([
    ['kubectl get', 'kubectl', 'Required resource not specified.'],
    ['kubectl', 'kubectl', 'Only kubectl get is supported.'],
    [
      'kubectl list pods -A',
      'list',
      'Only kubectl get is supported, so kubectl list does not run.',
    ],
    [
      'kubectl logs web --tail 1',
      'logs',
      'Only kubectl get is supported, so kubectl logs does not run.',
    ],
    [
      'kubectl get pods,svc -A',
      'pods,svc',
      '"pods,svc" names several types: kubectl makes a LIST for each, so use a separate query for each.',
    ],
    [
      'kubectl get all -A',
      'all',
      'kubectl\'s "all" leaves out most kinds, such as ConfigMaps, Secrets and volumes. Use a separate query for each type, or "list /registry/" for every kind.',
    ],
    [
      'kubectl get pods a b -n web',
      'b',
      'kubectl reads these objects one by one: use a separate query for each name.',
    ],
    [
      'kubectl get pods/a pods/b -n web',
      'pods/b',
      'kubectl reads these objects one by one: use a separate query for each name.',
    ],
    [
      'kubectl get pods/a/b -n web',
      'pods/a/b',
      'arguments in resource/name form may not have more than one slash',
    ],
    [
      'kubectl get pods/ -n web',
      'pods/',
      'arguments in resource/name form must have a single resource and name',
    ],
    [
      'kubectl get pods a -l x=y -n web',
      'a',
      'name cannot be provided when a selector is specified',
    ],
    [
      'kubectl get pods/a -l x=y -n web',
      'pods/a',
      'selectors and the all flag cannot be used when passing resource/name arguments',
    ],
    ['kubectl get pods a -A', 'a', 'a resource cannot be retrieved by name across all namespaces'],
    ['kubectl get pods -A --foo', '--foo', 'unknown flag: --foo'],
    ['kubectl get pods -A --foo=bar', '--foo', 'unknown flag: --foo'],
    [
      'kubectl get pods -A --chunksize=5',
      '--chunksize',
      'unknown flag: --chunksize; did you mean --chunk-size?',
    ],
    ['kubectl get pods -A ---x', '---x', 'bad flag syntax: ---x'],
    ['kubectl get pods -Ax', 'x', "unknown shorthand flag: 'x' in -x"],
    ['kubectl get pods -A -l', '-l', "flag needs an argument: 'l' in -l"],
    ['kubectl get pods -A --selector', '--selector', 'flag needs an argument: --selector'],
    [
      'kubectl get pods -A --chunk-size=abc',
      'abc',
      'invalid argument "abc" for "--chunk-size" flag: strconv.ParseInt: parsing "abc": invalid syntax',
    ],
    [
      'kubectl get pods -A --chunk-size=9223372036854775808',
      '9223372036854775808',
      'invalid argument "9223372036854775808" for "--chunk-size" flag: strconv.ParseInt: parsing "9223372036854775808": value out of range',
    ],
    [
      'kubectl get pods -A=yes',
      'yes',
      'invalid argument "yes" for "-A, --all-namespaces" flag: strconv.ParseBool: parsing "yes": invalid syntax',
    ],
    ['kubectl get -A -f x.yaml pods', '-f', 'Files are not supported: name a resource.'],
    [
      'kubectl get pods a -n web --subresource status',
      '--subresource',
      'A subresource is not stored by itself: leave it out to read the object.',
    ],
    [
      'kubectl get pods -A -l tier in (web)',
      '(',
      '( is a shell operator: put the selector in single quotes.',
    ],
    ["kubectl get pods -A -l 'a", "'a", "The quote ' is not closed on its line."],
    [
      'kubectl get pods -A -l app=$APP',
      '$',
      'Replace $APP with its value: a query has no variables.',
    ],
    [
      'kubectl get pods -A -l "app=$(cat name)"',
      '$',
      'A query does not replace $ as a shell does: write the value, or put it in single quotes.',
    ],
    ['kubectl get pods -n a/b', 'a/b', `invalid namespace "a/b": [may not contain '/']`],
    ['kubectl get pods a%b -n web', 'a%b', `invalid resource name "a%b": [may not contain '%']`],
  ])('rejects %s', (text, at, message) => {
    const all = faults(text);
    expect(all[0]!.slice(1)).toEqual([at, message]);
    expect(all[0]![0]).toMatch(/^(?:query|request)$/);
    expect(all).toHaveLength(1);
    expect(request(text)).toBeUndefined();
  });

  it.each([
    ['kubectl get pods -A && kubectl get svc', '&', 'kubectl get pods -A'],
    ['kubectl get pods -A -l app=x; kubectl get svc', ';', 'kubectl get pods -A -l app=x'],
  ])('rejects a second command on the line: %s', (text, at, kept) => {
    const message = `This text does not run, since a query is one command: remove everything from ${at} on.`;
    expect(faults(text)).toEqual([['query', at, message]]);
    expect(request(text)).toBeUndefined();
    expect(fixed(text, 'Remove')).toBe(kept);
    expect(request(kept)).toBeDefined();
  });

  it.each([
    ['kubectl get pods -A -l app=x | wc -l', '|', 'kubectl get pods -A -l app=x'],
    ['kubectl get pods -A | awk "$x" | grep -v a', '|', 'kubectl get pods -A'],
    ['kubectl get pods -A --no-headers 2>/dev/null', '>', 'kubectl get pods -A --no-headers'],
    ['kubectl get pods -A > out.txt', '>', 'kubectl get pods -A'],
    ['list pods -l app=a|grep x', '|', 'list pods -l app=a'],
  ])('runs a command whose output is piped or redirected: %s', (text, at, kept) => {
    const message = `Only the command before ${at} is run: the rest has no effect.`;
    expect(faults(text).filter(([code]) => code !== 'idle-flag')).toEqual([
      ['no-effect', at, message],
    ]);
    expect(request(text)).toEqual(request(kept));
    expect(fixed(text, 'Remove')).toBe(kept);
  });

  it('suggests quotes for a word that contains a shell operator', () => {
    const word = '& is a shell operator: put the word in single quotes.';
    expect(faults('kubectl get --raw /api/v1/pods?limit=5&pretty=1')).toEqual([
      ['query', '&', word],
    ]);
    expect(fixed('kubectl get pods -A -l app>5', 'Add quotes')).toBe(
      "kubectl get pods -A -l 'app>5'",
    );
  });

  it('reports flags that have no effect', () => {
    const text =
      'kubectl --context prod get pods -A -o wide --kubeconfig=x -l a -l b --chunk-size=-1';
    expect(faults(text).map(([code, at]) => [code, at])).toEqual([
      ['idle-flag', '-o'],
      ['no-effect', '--kubeconfig'],
      ['no-effect', '-l'],
      ['no-effect', '--chunk-size'],
    ]);
    expect(request(text)).toMatchObject({ labelSelector: 'b', limit: '-1', paging: 'one' });
  });

  it('offers quick fixes', () => {
    expect(fixed('kubectl get pods -A --selctor=x', 'Change to --selector')).toBe(
      'kubectl get pods -A --selector=x',
    );
    expect(fixed('kubectl get pods -l tier in (web,api) -A', 'Add quotes')).toBe(
      "kubectl get pods -l 'tier in (web,api)' -A",
    );
    expect(fixed('kubectl list pods -A', 'Change to get')).toBe('kubectl get pods -A');
    expect(fixed('kubectl get podz -A', 'Change to pods')).toBe('kubectl get pods -A');
    expect(fixed(`kubectl get pods -A -l 'a in b'`, 'Add parentheses')).toBe(
      `kubectl get pods -A -l 'a in (b)'`,
    );
  });

  it.each([
    [
      'kubectl get pods\u00a0-n web',
      '\u00a0',
      'Replace with a plain space',
      'kubectl get pods -n web',
    ],
    [
      'kubectl get pods \u2013n web',
      '\u2013',
      'Replace with plain hyphens',
      'kubectl get pods -n web',
    ],
    [
      'kubectl get pods \u2014selector a',
      '\u2014',
      'Replace with plain hyphens',
      'kubectl get pods --selector a',
    ],
    [
      'kubectl get pods \u2013namespace web',
      '\u2013',
      'Replace with plain hyphens',
      'kubectl get pods --namespace web',
    ],
  ])('fixes typographic dashes and spaces: %j', (text, at, title, meant) => {
    const all = faults(text).filter(([code]) => code === 'query');
    expect(brief(all)).toEqual([['query', at]]);
    expect(fixed(text, title)).toBe(meant);
  });

  it('accepts a no-break space inside quotes', () => {
    expect(faults("kubectl get pods -n web --sort-by '\u00a0'").map(([code]) => code)).toEqual([
      'no-effect',
    ]);
  });

  it('parses --raw like a GET request', () => {
    const text = "kubectl get --raw '/api/v1/namespaces/web/pods?limit=5&labelSelector=a%3Db'";
    expect(found(text)).toEqual([]);
    expect(open(text).queries()[0]?.form).toBe('kubectl');
    expect(request(text)).toEqual({ ...pods, limit: '5', paging: 'one', labelSelector: 'a=b' });
    expect(brief(found("kubectl get --raw '/api/v1/pods?labelSelector=a%3D%3D%3Db'"))).toEqual([
      ['label-selector', '%3D'],
    ]);
  });

  it.each([
    [
      'kubectl get --raw /api/v1/pods pods',
      'pods',
      'arguments may not be passed when --raw is specified',
    ],
    ['kubectl get --raw /api/v1/pods -o json', '-o', '--raw and --output are mutually exclusive'],
    [
      'kubectl get --raw /api/v1/pods -l a=b',
      '-l',
      '--raw may not be specified with other flags that filter the server request or alter the output',
    ],
  ])('rejects other arguments with --raw: %s', (text, at, message) => {
    const errors = found(text).filter(([code]) => code === 'query');
    expect(errors).toEqual([['query', at, message]]);
  });
});

describe('resource names', () => {
  const widgets = {
    group: 'example.com',
    plural: 'widgets',
    otherNames: ['widget', 'wd'],
    namespaced: false,
    selectablePaths: ['.spec.color'],
  };

  it('leaves an unknown resource to be looked up when the list runs', () => {
    expect(faults('kubectl get podz -A')).toEqual([
      [
        'unknown-resource',
        'podz',
        '"podz" is not a built-in resource: the closest name is pods. Custom resources are looked up when the list runs.',
      ],
    ]);
    expect(request('kubectl get podz -A')?.resource).toBe('podz');
  });

  it('suggests a similar custom resource, and still allows unknown ones', () => {
    const options = { customResources: [widgets] };
    expect(faults('kubectl get widgetz -A', options)).toEqual([
      [
        'unknown-resource',
        'widgetz',
        '"widgetz" is not a built-in resource: the closest name is widgets.example.com. Custom resources are looked up when the list runs.',
      ],
    ]);
    const other = request('kubectl get gadgets.example.com', options);
    expect(other?.resource).toBe('gadgets.example.com');
  });

  it('resolves every name of a known custom resource, with its scope and fields', () => {
    const options = { customResources: [widgets] };
    const expected = { resource: 'widgets.example.com', namespace: '' };
    for (const name of ['wd', 'widget', 'widgets', 'widgets.example.com']) {
      expect(request(`kubectl get ${name}`, options)).toMatchObject(expected);
    }
    expect(request('kubectl get widgets.v1.example.com', options)?.resource).toBe(
      'widgets.v1.example.com',
    );
    expect(faults('kubectl get wd --field-selector spec.size=1', options)).toEqual([
      ['unsupported-field', 'spec.size', 'field label not supported: spec.size'],
    ]);
    expect(faults('kubectl get wd --field-selector spec.color=red', options)).toEqual([]);
  });
});

describe('a fix that deletes part of a shell word', () => {
  it.each([
    ['kubectl get pods -A -l “app=x”', 'Remove quotes', 'kubectl get pods -A -l app=x'],
    [
      'kubectl get pods -A --field-selector “spec.nodeName=a”',
      'Remove quotes',
      'kubectl get pods -A --field-selector spec.nodeName=a',
    ],
    ['kubectl get pods -A -l app=*', 'Match any value', 'kubectl get pods -A -l app'],
    ['kubectl get pods -A -l a,a', 'Remove', 'kubectl get pods -A -l a'],
    ['kubectl get pods -A -l a,,b', 'Remove extra commas', 'kubectl get pods -A -l a,b'],
  ])('leaves no empty quotes: %j', (text, title, wanted) => {
    expect(fixed(text, title)).toBe(wanted);
  });
});

it('keeps the warning about --as with its own query, for the results', () => {
  const text = 'kubectl get pods --as=ann\nkubectl get pods -o wide\n';
  const queries = openQueries({ uri: 'a.etcdlist', text }, {}).queries();
  expect(queries.map(({ warnings }) => warnings)).toEqual([
    ['--as has no effect in a query. The query uses the open connection.'],
    undefined,
  ]);
});
