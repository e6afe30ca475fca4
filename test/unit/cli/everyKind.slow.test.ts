/** `get /registry/` on a context: one list for each kind. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { runApp } from '#cli/app';
import { ExitCode } from '#cli/exit';
import { expiring, refusal, startKindsCluster, type Override } from '#test/apiServer/kindsCluster';
import { applied, object, type KubeJson } from '#test/objects/kubeObjects';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';
import { keptContext } from './support';

const labels = { preview: 'pr-9' };
const PASSWORD = /plum-kettle|cGx1bS1rZXR0bGU/;
const OBJECTS: KubeJson[] = [
  object('v1 ConfigMap', 'other', { host: 'old-db' }),
  object('v1 ConfigMap', 'pr-9-env', {}, { labels }),
  object('v1 ConfigMap', 'pr-9-far', {}, { labels, namespace: 'dock' }),
  object('v1 Service', 'pr-9', {}, { labels }),
  object('v1 Event', 'pr-9.1', {}, { labels }),
  object('events.k8s.io/v1 Event', 'pr-9.1', {}, { labels }),
  object('red.example.com/v1 Ledger', 'pr-9', { host: 'old-db' }, { labels }),
  object('blue.example.com/v1 Ledger', 'pr-9', {}, { labels }),
  object('v1 Node', 'pr-9-node', {}, { labels, namespace: undefined }),
  applied({
    ...object('v1 Secret', 'pr-9-login', undefined, { labels }),
    data: { password: btoa('plum-kettle') },
    stringData: { password: 'plum-kettle' },
  }),
];
const LEFT = [
  'ledger.blue.example.com/pr-9',
  'configmap/pr-9-env',
  'event/pr-9.1',
  'ledger.red.example.com/pr-9',
  'secret/pr-9-login',
  'service/pr-9',
];
const PREVIEW = '-n shop -l preview=pr-9';
const FORBIDDEN = refusal(403, 'Forbidden');

async function cluster(override?: Override, objects = OBJECTS, moreKinds: string[] = []) {
  const server = await startKindsCluster(objects, override, moreKinds);
  const run = async (...words: string[]) => {
    const result = await runCommand([...words, `--kubeconfig=${server.kubeconfig}`]);
    return { ...result, lines: result.stdout.split('\n').filter(Boolean) };
  };
  return { ...server, run, get: (flags: string) => run('get', '/registry/', ...flags.split(' ')) };
}

const answering =
  (path: RegExp, reply = FORBIDDEN): Override =>
  ({ pathname }) =>
    path.test(pathname) ? reply : undefined;

describe('a token that expires', () => {
  const notes = Array.from({ length: 70 }, (_, i) => object('v1 ConfigMap', `note-${i}`));
  const expired = expiring(/configmaps$/, '20');

  it('costs no row, and a note names its kind', async () => {
    const { get } = await cluster(expired, [...notes, object('v1 Service', 'web')]);
    const { lines, stderr, code } = await get('-n shop -o name');
    expect([code, lines.length, new Set(lines).size]).toEqual([0, 71, 71]);
    expect(stderr).toContain('so the rows of configmaps may mix revisions');
    expect(JSON.parse((await get('-n shop -o name --receipt=json')).stderr)).toMatchObject({
      kinds: { gaps: [], mixed: ['configmaps'] },
    });
  });

  it('still fails a list of one resource', async () => {
    const { run } = await cluster(expired, notes);
    const { lines, code } = await run(
      'get',
      'configmaps',
      '-n',
      'shop',
      '-oname',
      '--chunk-size=20',
    );
    expect([code, lines.length]).toEqual([ExitCode.expired, 20]);
  });
});

describe('the rows', () => {
  it('come in the order of their keys, each once, from one list of metadata for each kind', async () => {
    const { get, lists } = await cluster();
    const { lines, stderr, code } = await get(`${PREVIEW} -o name`);
    expect([code, lines]).toEqual([0, LEFT]);
    expect(lists.map(({ name }) => name).sort()).toEqual([
      ...['configmaps', 'deployments.apps', 'events', 'ledgers.blue.example.com'],
      ...['ledgers.red.example.com', 'pods', 'podtemplates', 'secrets', 'services'],
    ]);
    expect(lists.filter(({ isWhole }) => isWhole)).toEqual([]);
    expect(lists[0]?.query.get('labelSelector')).toBe('preview=pr-9');
    expect(stderr).toMatch(/^17 requests to the API server · \S+ kB of metadata · /m);
    expect(stderr).toContain(
      'note: searched all 9 kinds of this namespace; to add 3 cluster-scoped kinds, such as ClusterRoles, search all namespaces\n',
    );
  });

  it.each(['table', 'kubectl'])('name their kinds with the group in -o %s', async (format) => {
    const { get, lists } = await cluster();
    const { lines } = await get(`${PREVIEW} -o ${format}`);
    expect(lines.slice(0, 3).map((line) => line.split(/ +/))).toEqual([
      ['KIND', 'NAME', 'AGE', 'REVISION'],
      ['Ledger.blue.example.com', 'pr-9', '<unknown>', '0'],
      ['ConfigMap', 'pr-9-env', '<unknown>', '0'],
    ]);
    expect(lists.filter(({ isWhole }) => isWhole)).toEqual([]);
  });

  it('include the kinds without a namespace in all namespaces', async () => {
    const { lines, stderr } = await (await cluster()).get('-A -l preview=pr-9');
    expect(lines[0]).toMatch(/^NAMESPACE +KIND +NAME/);
    expect(lines[3]).toMatch(/^dock +ConfigMap +pr-9-far/);
    expect(lines[5]).toMatch(/^ +Node +pr-9-node/);
    expect(stderr.match(/^note: .*/gm)).toEqual(['note: searched all 12 kinds']);
  });

  it.each([
    ['metadata.name=pr-9-far', 'metadata.name=pr-9-far'],
    ['metadata.namespace=dock', null],
  ])('match the field selector %s', async (selector, sent) => {
    const { get, lists } = await cluster();
    const { lines } = await get(`--field-selector ${selector} -o name`);
    expect(lines).toEqual(['configmap/pr-9-far']);
    expect(lists[0]?.query.get('fieldSelector')).toBe(sent);
  });

  it('are searched for text as whole objects', async () => {
    const { lines, stderr } = await (await cluster()).get('-n shop --contains old-db -o name');
    expect(lines).toEqual(['configmap/other', 'ledger.red.example.com/pr-9']);
    expect(stderr).toContain('it sent 6 whole objects, and we kept 2.');
    expect(stderr).not.toContain('of metadata');
    expect(stderr).toContain('; in Secrets, only the metadata is searched\n');
  });

  it.each([
    ['', [20, 40, 80]],
    [' --chunk-size=30', [20, 30, 30]],
    [' --chunk-size=0', [20, 40, 80]],
  ])('come in our own pages with "%s"', async (flag, limits) => {
    const many = Array.from({ length: 70 }, (_, i) => object('v1 ConfigMap', `c${10 + i}`));
    const { get, lists } = await cluster(undefined, many);
    expect((await get(`-n shop -o name${flag}`)).lines).toHaveLength(70);
    const pages = lists.filter(({ name }) => name === 'configmaps');
    expect(pages.map(({ query }) => Number(query.get('limit')))).toEqual(limits);
  });

  it.each([
    ['-o name', [500, 500]],
    ['-o name --chunk-size=300', [300, 300, 300]],
    ['-o name --contains=c', [100, 100, 100, 100, 100, 100, 100]],
  ])('come in the longest pages at once with a selector and %s', async (flags, limits) => {
    const many = Array.from({ length: 610 }, (_, i) => object('v1 ConfigMap', `c${i}`));
    const { get, lists } = await cluster(undefined, many);
    expect((await get(`-n shop -l !old ${flags}`)).lines).toHaveLength(610);
    const pages = lists.filter(({ name }) => name === 'configmaps');
    expect(pages.map(({ query }) => Number(query.get('limit')))).toEqual(limits);
  });

  it('claim no revision as a whole', async () => {
    const { stdout } = await (await cluster()).get('-n dock -o json');
    expect(JSON.parse(stdout)).toMatchObject({ metadata: { resourceVersion: '' } });
  });

  it('come through a proxy that refuses lists of metadata, but Secrets do not', async () => {
    const refused = new Set<string>();
    const { get, lists } = await cluster(({ pathname }) => {
      if (!pathname.includes('/shop/') || refused.has(pathname)) return undefined;
      refused.add(pathname);
      return refusal(400, 'BadRequest');
    });
    const { lines, stderr } = await get(`${PREVIEW} -o name`);
    expect(lines).toEqual(LEFT.filter((name) => !name.startsWith('secret')));
    expect(stderr).toContain('Failed: secrets');
    expect(lists.filter(({ name }) => name === 'secrets')).toMatchObject([{ isWhole: false }]);
  });

  it('come from a query file too, where each query names its gaps', async () => {
    const file = join(tempFolder(), 'left.etcdlist');
    writeFileSync(file, `list /registry/ ${PREVIEW}\nlist /registry/ -n dock\n`);
    const { run } = await cluster(answering(/shop\/secrets$/));
    const { lines, stderr, code } = await run('run', file, '-o', 'name');
    const visible = LEFT.filter((name) => !name.startsWith('secret'));
    expect([code, lines]).toEqual([1, [...visible, 'configmap/pr-9-far']]);
    expect(stderr).toMatch(
      /^warning: 1 of 9 kinds was not .*\nwarning: Forbidden: secrets\n[^]*-n dock/m,
    );
    expect(stderr).toContain('2 queries: 1 done, 1 incomplete\n');
    expect(stderr).toContain('Not every kind was searched, so not compared: line 1\n');
    expect(stderr).toMatch(/\nerror: objects may be missing: see the warnings\n$/);
  });
});

describe('an empty answer', () => {
  it.each([
    ['-n shop -l a=b', 'nothing found in 9 kinds'],
    ['-A -l a=b', 'nothing found in 12 kinds'],
    ['-n shpo', 'nothing found: the namespace shpo does not exist'],
  ])('of %s says: %s', async (flags, text) => {
    const { stderr, code } = await (await cluster()).get(flags);
    expect([code, stderr.split('\n')[0]]).toEqual([0, text]);
  });

  it.each([403, 500])('claims no missing namespace after a %i', async (status) => {
    const { get } = await cluster(answering(/namespaces\/shpo$/, refusal(status, 'Forbidden')));
    expect((await get('-n shpo')).stderr).toMatch(/^nothing found in 9 kinds\n/);
  });

  it('asks for no namespace for -o name with rows, or for -A', async () => {
    const { get, requests } = await cluster();
    await get(`${PREVIEW} -o name`);
    await get('-A -l a=b');
    expect(requests.filter(({ url }) => /namespaces\/\w*$/.test(url!))).toEqual([]);
  });
});

describe('a gap', () => {
  const ALL_BUT_TWO = /shop\/(?!pods$|configmaps$)/;

  it('is never taken for "nothing", and Secrets and the core group lead its names', async () => {
    const { stderr, code } = await (await cluster(answering(ALL_BUT_TWO))).get('-n shop -l a=b');
    expect(code).toBe(1);
    expect(stderr).toMatch(/^nothing found in 2 of 9 kinds\n/);
    expect(stderr.split('\n').slice(-3)).toEqual([
      'error: 7 of 9 kinds were not fully searched, so objects may be missing (--verbose says more)',
      '  Forbidden: secrets, events, podtemplates, and 4 more in 4 API groups',
      '',
    ]);
  });

  it('has all its names with --verbose and in the JSON receipt', async () => {
    const { get, requests } = await cluster(answering(ALL_BUT_TWO));
    expect((await get(`${PREVIEW} --verbose`)).stderr).toContain(
      'Forbidden: secrets, events, podtemplates, services, ledgers.blue.example.com, deployments.apps, ledgers.red.example.com\n',
    );
    const { stderr, code } = await get(`${PREVIEW} --receipt=json`);
    const [receipt = '', ...rest] = stderr.trimEnd().split('\n');
    expect(JSON.parse(receipt)).toMatchObject({
      rows: 1,
      kinds: { searched: 2, gaps: [{ why: 'forbidden', kinds: { length: 7 }, groups: [] }] },
    });
    expect([code, rest]).toEqual([
      1,
      ['error: 7 of 9 kinds were not fully searched, so objects may be missing'],
    ]);
    expect(requests.map(({ url }) => url)).not.toContain('/metrics');
  });

  it.each([
    [500, 'InternalError'],
    [410, 'Expired'],
    [403, ''],
    [401, 'Unauthorized'],
  ])('names the error of a kind that gets %i, and the other rows come', async (status, reason) => {
    const failure = answering(/red.*ledgers$/, refusal(status, reason, 'the webhook is down'));
    const { lines, stderr, code } = await (await cluster(failure)).get(`${PREVIEW} -o name`);
    expect([code, lines]).toEqual([1, LEFT.filter((name) => !name.includes('red'))]);
    expect(stderr).toMatch(
      /missing\n {2}Failed: ledgers\.red\.example\.com \(.*the webhook is down.*\)\n$/,
    );
  });

  it('takes three lines at most, and gives no kind the error of another', async () => {
    const { get } = await cluster(({ pathname }) => {
      if (pathname.endsWith('/ledgers')) return refusal(500, '', pathname);
      return pathname.endsWith('/events') ? FORBIDDEN : undefined;
    });
    expect((await get(`${PREVIEW} -o yaml`)).stderr.split('\n').slice(-4, -1)).toEqual([
      'error: 4 of 9 kinds were not fully searched, so objects may be missing (--verbose says more)',
      '  Forbidden: events',
      '  Failed: ledgers.blue.example.com, ledgers.red.example.com. Left out, since they were not fetched whole: secrets',
    ]);
  });

  it('is the rest if the server keeps failing, and its cause is named once', async () => {
    const many = Array.from({ length: 60 }, (_, i) => object('v1 ConfigMap', `c${i}`));
    const widgets = Array.from({ length: 30 }, (_, i) => `a.example.com/v1 Widget${i}x`);
    const { get, lists } = await cluster(
      () => (lists.length > 4 ? refusal(500, 'InternalError', 'no leader') : undefined),
      many,
      widgets,
    );
    const { lines, stderr, code } = await get('-n shop -o name');
    expect([code, lines.length]).toEqual([1, 20]);
    expect(stderr).toMatch(
      /\n {2}Failed: [^(]*\n {2}Not tried, since the server kept failing: secrets, configmaps, .* \(500 InternalError: no leader\)\n$/,
    );
    expect(lists.filter(({ name }) => name === 'configmaps')).toHaveLength(1);
  });

  it('is not followed by a read of the Namespace if the server keeps failing', async () => {
    const widgets = Array.from({ length: 30 }, (_, i) => `a.example.com/v1 Widget${i}x`);
    const paths: string[] = [];
    const failing: Override = ({ pathname }) => {
      paths.push(pathname);
      return lists.length > 4 ? refusal(500, 'InternalError', 'no leader') : undefined;
    };

    const many = Array.from({ length: 60 }, (_, i) => object('v1 ConfigMap', `c${i}`));
    const { get, lists } = await cluster(failing, many, widgets);
    expect((await get('-n shop')).stderr).toContain('since the server kept failing');
    expect(paths).not.toContain('/api/v1/namespaces/shop');
  });

  it.each([
    ['', true],
    [' --command-timeout=60s', false],
  ])('comes after 10 s of silence with "%s": %s', async (flag, hasOwnLimit) => {
    const { get } = await cluster();
    const timers = vi.spyOn(globalThis, 'setTimeout');
    onTestFinished(() => timers.mockRestore());
    expect((await get(`${PREVIEW}${flag}`)).code).toBe(0);
    expect(timers.mock.calls.some(([, ms]) => ms === 10_000)).toBe(hasOwnLimit);
  });

  it('is a group whose discovery fails, unless it has metrics', async () => {
    const down = answering(
      /(?:red\.example\.com|metrics\.k8s\.io)\/v\w+$/,
      refusal(503, '', 'down'),
    );
    const { stderr, code } = await (await cluster(down)).get('-n shop -l a=b');
    expect(code).toBe(1);
    expect(stderr).toMatch(/^nothing found in 8 kinds\n[^]*searched 8 kinds of/);
    expect(stderr).toMatch(/error: 1 API group was not .*\n {2}Failed: \*\.red\.example\.com \(/);
  });

  it('is not a kind that cannot be watched, but a note names that', async () => {
    const { get } = await cluster(undefined, OBJECTS, ['hub.example.com/v1 Offer unwatched']);
    const { stderr, code } = await get(PREVIEW);
    expect(code).toBe(0);
    expect(stderr).toContain('; left out, since they cannot be watched: offers.hub.example.com\n');
  });

  it.each([
    [2, 'error: 6 of 9 kinds were not fully searched'],
    [5, 'Beyond the limit: services\n'],
  ])('is what lies beyond a limit of %i', async (limit, text) => {
    const { lines, stderr, code } = await (
      await cluster()
    ).get(`${PREVIEW} -o name --limit=${limit}`);
    expect([code, lines]).toEqual([1, LEFT.slice(0, limit)]);
    expect(stderr).toContain(text);
  });

  it('cannot be continued by a later query', async () => {
    const file = join(tempFolder(), 'pages.etcdlist');
    const next = 'list /registry/ --limit=1 --continue={{one.continue}}';
    writeFileSync(file, `# @name one\nlist /registry/ --limit=1\n###\n${next}\n`);
    const { stderr, code } = await (await cluster()).run('run', file);
    expect(code).toBe(1);
    expect(stderr).toContain('is skipped: a list of every kind has no token\n');
  });

  it('is not a limit that all rows fit', async () => {
    const { lines, code } = await (await cluster()).get(`${PREVIEW} -o name --limit=6`);
    expect([code, lines]).toEqual([0, LEFT]);
  });
});

describe('a dead version of a group', () => {
  const withDeadVersion = () =>
    cluster(({ pathname }) => {
      const versions = ['v2', 'v1'].map((name) => ({ groupVersion: `red.example.com/${name}` }));
      const group = { name: 'red.example.com', versions };
      if (pathname === '/apis') return { status: 200, body: { groups: [group] } };
      if (pathname === '/apis/red.example.com') return { status: 200, body: group };
      return pathname.includes('/v2') ? refusal(503, 'ServiceUnavailable') : undefined;
    });

  it('is a gap in every kind, and the other version has its rows', async () => {
    const { lines, stderr, code } = await (await withDeadVersion()).get(`${PREVIEW} -o name`);
    expect([code, lines]).toEqual([1, LEFT.filter((name) => !name.includes('blue'))]);
    expect(stderr).toContain('Failed: *.red.example.com (503 ServiceUnavailable)\n');
  });

  it.each(['ledgers', 'ledgers.red.example.com'])('does not hide %s from get', async (word) => {
    const { lines, code } = await (await withDeadVersion()).run('get', word, '-A', '-oname');
    expect([code, lines]).toEqual([0, ['ledger.red.example.com/pr-9']]);
  });

  it("fails a group of Kubernetes' own, since one server has all its versions", async () => {
    const versions = [{ groupVersion: 'apps/v2' }, { groupVersion: 'apps/v1' }];
    const { get, lists } = await cluster(({ pathname }) => {
      const groups = [{ name: 'apps', versions }];
      if (pathname === '/apis') return { status: 200, body: { groups } };
      return pathname === '/apis/apps/v2' ? refusal(500, '') : undefined;
    });
    expect((await get(PREVIEW)).stderr).toContain('Failed: *.apps');
    expect(lists.map(({ name }) => name)).not.toContain('deployments.apps');
  });

  it('is named if the other version lacks the resource', async () => {
    const { stderr } = await (await withDeadVersion()).run('get', 'dials.red.example.com');
    expect(stderr).toMatch(/red\.example\.com.*(?:503|discovery failed)/);
  });
});

describe('the whole list fails', () => {
  it.each([
    ['-n shop', 4, false],
    ['-A', 5, true],
  ])('with %s after %i refusals of everyday kinds', async (flags, refusals, offersNamespace) => {
    const { get, lists } = await cluster(answering(/v1\/\w/));
    const { stderr, code } = await get(flags);
    expect([code, lists.length]).toEqual([1, refusals]);
    expect(stderr).toContain('Forbidden');
    expect(stderr.includes('name one')).toBe(offersNamespace);
    expect(stderr).toMatch(/[^.]\. Everyday kinds.* the other kinds were not tried.* --yes\n$/);
  });

  it('unless --yes lets it try the other kinds', async () => {
    const { get } = await cluster(answering(/shop\/(?!ledgers)/));
    const { lines, stderr, code } = await get(`${PREVIEW} -o name --yes`);
    expect([code, lines]).toEqual([1, LEFT.filter((name) => name.startsWith('ledger'))]);
    expect(stderr).toContain('7 of 9 kinds were not fully searched');
  });

  it.each([
    ['the login ends', /events$/, refusal(401, 'Unauthorized', 'log in')],
    ['the core group is unknown', /^\/api\/v1$/, refusal(503, '', 'log in')],
  ])('if %s', async (_, path, reply) => {
    const { stderr, code } = await (await cluster(answering(path, reply))).get(PREVIEW);
    expect(code).toBe(1);
    expect(stderr).not.toContain('searched');
  });

  it.each([
    ['/registry/ -w', 'to watch, name a resource'],
    ['/registry/ --continue=e30', 'leave out the token, version or shard'],
    ['/registry/ --resource-version=5', 'leave out the token, version or shard'],
    ["/registry/ --shard-selector=shardRange(object.metadata.uid,'0x0','0x8')", 'or shard'],
    ['/registry/pods/', 'name a resource, such as pods, or /registry/ for every kind'],
  ])('for get %s, before any request', async (words, text) => {
    const { run, requests } = await cluster();
    const { stderr, code } = await run('get', ...words.split(' '));
    expect([code, requests]).toEqual([2, []]);
    expect(stderr).toContain(text);
  });

  it.each(['explain', 'usage'])('for %s', async (command) => {
    const { run, lists } = await cluster();
    const { stderr, code } = await run(command, '/registry/');
    expect(stderr).toMatch(/^error: .*(?:no etcd prefixes|explain one resource)/m);
    expect([code !== 0, lists]).toEqual([true, []]);
  });
});

it('still explains the other queries of a file with every kind', async () => {
  const file = join(tempFolder(), 'two.etcdlist');
  writeFileSync(file, 'list /registry/\nlist pods\n');
  const { stdout, code } = await (await cluster()).run('explain', file);
  expect([code, stdout]).toEqual([0, expect.stringContaining('LIST pods')]);
});

describe('Secrets', () => {
  it.each([
    '-o wide',
    '--show-labels --show-secrets',
    '-o yaml',
    '-o json',
    '--contains plum-kettle',
    '--contains pr-9-login',
  ])('are listed once, as metadata, and show no value with %s', async (flags) => {
    const { get, lists } = await cluster();
    const { stdout, stderr } = await get(`${PREVIEW} ${flags}`);
    expect(stdout + stderr).not.toMatch(PASSWORD);
    expect(stdout.includes('pr-9-login')).toBe(/wide|labels|login/.test(flags));
    expect(lists.filter(({ name }) => name === 'secrets')).toMatchObject([{ isWhole: false }]);
  });

  it('are a gap among whole objects only if one matches, and the gap names the way to them', async () => {
    const { get } = await cluster();
    const matching = await get(`${PREVIEW} -o yaml`);
    expect(matching.stdout).toContain('name: pr-9-env');
    expect(matching.stderr).toMatch(/not fetched whole: secrets\n$/);
    expect(matching.stderr).toContain(
      'note: --show-secrets prints the Secrets too, with their values',
    );
    expect(matching.code).toBe(1);
    const other = await get('-n dock -o yaml');
    expect([other.code, other.stderr.includes('--show-secrets')]).toEqual([0, false]);
  });

  it('are searched and printed whole with --show-secrets', async () => {
    const flags = `${PREVIEW} --contains password -o yaml --show-secrets`;
    const { stdout, stderr, code } = await (await cluster()).get(flags);
    expect(stderr).not.toContain('only the metadata');
    expect([code, stdout]).toEqual([0, expect.stringMatching(PASSWORD)]);
  });
});

it('shows how many kinds are done', async () => {
  const { kubeconfig } = await cluster();
  const { context, statuses } = keptContext();
  await runApp(['get', '/registry/', '-nshop', `--kubeconfig=${kubeconfig}`], context, 'test');
  expect([statuses[0], statuses.at(-1)]).toEqual(['0 of 9 kinds done …', '8 of 9 kinds done …']);
});

it('counts a repeat after a closed connection', async () => {
  let resets = 1;
  const { get, requests } = await cluster(({ pathname }) => {
    if (pathname.endsWith('/podtemplates') && resets-- > 0) return 'reset';
    return undefined;
  });
  const { stderr, code } = await get(PREVIEW);
  // The last request reads the Namespace.
  expect([code, requests.length]).toEqual([0, 19]);
  expect(stderr).toContain('19 requests to the API server');
});

it('counts a repeat after 429, and drops the warnings of single kinds', async () => {
  let refusals = 1;
  const { get, requests } = await cluster(({ pathname }) => {
    if (!pathname.endsWith('/podtemplates')) return undefined;
    if (refusals-- > 0) return { ...refusal(429, ''), headers: { 'retry-after': '0' } };
    const headers = { warning: '299 - "it is deprecated"' };
    return { status: 200, body: { kind: 'PodTemplateList', items: [] }, headers };
  });
  const { stderr, code } = await get(PREVIEW);
  // The last request reads the Namespace.
  expect([code, requests.length]).toEqual([0, 19]);
  expect(stderr).toContain('19 requests to the API server');
  expect(stderr).not.toContain('deprecated');
});

it.each([
  ['list all', 'For every kind, list the prefix /registry/.'],
  ['list ALL', 'For every kind, list the prefix /registry/.'],
  ['kubectl get all', '"list /registry/" for every kind'],
])('points from "%s" in a query file to every kind', async (line, advice) => {
  const file = join(tempFolder(), 'all.etcdlist');
  writeFileSync(file, line);
  const { stderr, code } = await (await cluster()).run('run', file);
  expect([code, stderr]).toEqual([2, expect.stringContaining(advice)]);
});

it('runs "list all" in a query file if a custom resource has that short name', async () => {
  const file = join(tempFolder({ 'all.etcdlist': 'list all -n shop' }), 'all.etcdlist');
  const ledgers = { name: 'ledgers', kind: 'Ledger', namespaced: true, verbs: ['list'] };
  const body = { resources: [{ ...ledgers, shortNames: ['all'] }] };
  const { run } = await cluster(
    answering(/^\/apis\/red\.example\.com\/v1$/, { status: 200, body }),
  );
  const { lines, code } = await run('run', file, '--output=name');
  expect([code, lines]).toEqual([0, ['ledger.red.example.com/pr-9']]);
});
