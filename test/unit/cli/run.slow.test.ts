/** `run` in this process, on an etcd in memory. */
import { Readable } from 'node:stream';
import { parseAllDocuments } from 'yaml';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { runApp } from '#cli/app';
import { parseArgs } from '#cli/args/parse';
import type { RunPlan } from '#cli/args/run';
import type { Context } from '#cli/context';
import { StoppedError } from '#cli/exit';
import { selectQueries, type SelectedQuery } from '#cli/run/selectQueries';
import { queryOutput } from '#cli/run/queryOutput';
import { planForQuery, continueArgs } from '#cli/run/planForQuery';
import { queryHeading } from '#cli/run/heading';
import { systemClock } from '#common/time/clock';
import { utf8 } from '#common/cluster/bytes';
import type { CallRecord } from '#engine/sources/demo/grpc/calls';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { openQueries } from '#selectors/language/openDocument';
import type { WireRangeRequest } from '#engine/etcd/rpc/messages';
import { keptContext, type KeptContext } from './support';

let etcd: DemoEtcd;
let onCall: (call: CallRecord) => void | Promise<void>;

beforeAll(async () => {
  etcd = await startDemoEtcd({ rangeStream: false, onCall: () => onCall(etcd.calls.at(-1)!) });
  const put = (kind: string, path: string, labels: object = {}): void => {
    const [name, namespace] = path.split('/').reverse();
    const object = { apiVersion: 'v1', kind, metadata: { name, namespace, labels } };
    etcd.store.put(utf8(`/registry/${path}`), utf8(JSON.stringify(object)));
  };
  for (const name of ['a', 'b', 'c', 'd', 'e']) put('Pod', `pods/v/${name}`, { app: name });
  put('Pod', 'pods/default/only');
  put('ConfigMap', 'configmaps/v/one');
  etcd.store.put(utf8('/registry/services/specs/v/broken'), utf8('damaged'));
});

afterAll(() => etcd.stop());

beforeEach(() => {
  onCall = () => undefined;
});

interface Ran extends KeptContext {
  readonly code: number;
  readonly printed: string;
  readonly said: string;
}

async function run(text: string, args: readonly string[] = [], extra: Partial<Context> = {}) {
  const argv = ['run', '-', ...args];
  const kept = keptContext({
    env: { ETCDCTL_ENDPOINTS: etcd.endpoint },
    clock: systemClock,
    invocation: { program: 'etcd-list', argv },
    stdin: Readable.from([Buffer.from(text)]),
    ...extra,
  });
  const code = await runApp(argv, kept.context, '0');
  const ran: Ran = { ...kept, code, printed: kept.rows.join(''), said: kept.notes.join('\n') };
  return ran;
}

const PAGES = `# @name one
list pods -n v --limit=2
###
# @name two
GET /api/v1/namespaces/v/pods?limit=2&continue={{one.continue}}
###
# @name three
list pods -n v --limit=2 --continue={{two.continue}}
###
# @name four
list pods -n v --limit=2 --continue={{three.continue}}
###
# @name five
list pods -n v --limit=2 --continue={{four.continue}}
`;
const names = (text: string): string[] => text.split('\n').filter((line) => line !== '');

describe('queries', () => {
  it('runs queries in order, each with the token of an earlier one', async () => {
    const { code, printed, said } = await run(PAGES, ['-o', 'name']);
    expect(code).toBe(0);
    expect(names(printed)).toEqual(['pod/a', 'pod/b', 'pod/c', 'pod/d', 'pod/e']);
    expect(said).toContain(
      'note: four is skipped: three ended without a token, so nothing is left to read',
    );
    expect(said).toContain(
      'note: five is skipped: four was skipped, so there is no token to continue from',
    );
    expect(said).toMatch(/5 queries: 3 done, 2 skipped$/m);
  });

  it('warns once for each --context in the file that it ignores', async () => {
    const text = ['prod', 'test', 'prod']
      .map((name) => `kubectl get pods -n default --context ${name}\n`)
      .join('###\n');
    const ignored = ({ said }: Ran) => said.match(/(?<=^warning: ignoring ).*(?= in the file)/gm);
    const onEtcd = await run(text, ['-o', 'name']);
    expect([onEtcd.code, names(onEtcd.printed).length]).toEqual([0, 3]);
    expect(ignored(onEtcd)).toEqual(['--context prod', '--context test']);
    const withFile = `${text}###\nkubectl get pods -A --context prod --kubeconfig other\n`;
    const onProd = await run(withFile, ['--context=prod', '--kubeconfig=no-such-kubeconfig']);
    expect(ignored(onProd)).toEqual(['--context test', '--context prod --kubeconfig other']);
  });

  it('runs a named query and the queries whose tokens it needs', async () => {
    const { code, printed, said } = await run(PAGES, ['two', '-o', 'name']);
    expect(code).toBe(0);
    expect(names(printed)).toEqual(['pod/a', 'pod/b', 'pod/c', 'pod/d']);
    expect(said).toMatch(/2 queries: 2 done$/m);
  });

  const watch = 'watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan';
  it.each([watch, `${watch}&resourceVersion=`, `${watch}&resourceVersion=0`, 'watch=1'])(
    'runs a watch as its initial list: %s',
    async (parameters) => {
      const query = `GET /api/v1/namespaces/v/pods?${parameters}`;
      const { code, printed } = await run(query, ['-o', 'name']);
      expect([code, names(printed).length]).toEqual([0, 5]);
    },
  );

  it.each(['kubectl get pods NAME -n v', 'GET /api/v1/namespaces/v/pods/NAME'])(
    'fails as get does when the object of %s is missing',
    async (form) => {
      const missing = await run(form.replace('NAME', 'gone'));
      expect(missing.code).toBe(1);
      expect(missing.said).toContain('error: pods "gone" not found in namespace "v"');
      const found = await run(form.replace('NAME', 'a'), ['-o', 'json']);
      expect(found.code).toBe(0);
      expect(JSON.parse(found.printed)).toMatchObject([
        { list: { kind: 'Pod', metadata: { name: 'a' } } },
      ]);
    },
  );

  it('accepts a missing object with --ignore-not-found', async () => {
    const { code, said } = await run('kubectl get pods gone -n v --ignore-not-found');
    expect(code).toBe(0);
    expect(said).toContain('no pods found');
  });

  it('makes the requests that the queries specify, on one connection', async () => {
    const first = etcd.calls.length;
    const text = [
      'kubectl get pods -n v --chunk-size=4',
      'list pods -n v --limit=3',
      'GET /api/v1/namespaces/v/pods?limit=-1',
      'list /registry/configmaps/ --limit=7',
      'kubectl get pods e -n v',
    ].join('\n###\n');
    const { code, printed } = await run(text, ['-o', 'name']);
    expect(code).toBe(0);
    const reads = etcd.calls
      .slice(first)
      .filter(({ method }) => method.endsWith('/Range'))
      .map(({ request }) => request as WireRangeRequest)
      .map(({ key, limit }) => [Buffer.from(key).toString(), Number(limit)]);
    // An unlimited list first counts the keys, and samples a few to estimate the size.
    expect(reads).toEqual([
      ['/registry/pods/v/', 4],
      ['/registry/pods/v/d\0', 4],
      // The API server's version is looked for once, after the first list's rows.
      ['/registry/pods/kube-system/kube-apiserver-', 10],
      ['/registry/ranges/servicenodeports', 0],
      ['/registry/pods/v/', 3],
      ['/registry/pods/v/', 0],
      ['/registry/pods/v/', 0],
      ['/registry/configmaps/', 7],
      ['/registry/pods/v/e', 1],
    ]);
    expect(names(printed)).toHaveLength(5 + 3 + 5 + 1 + 1);
  });

  it('reads the namespace that kubectl would', async () => {
    const text = 'kubectl get pods';
    expect(names((await run(text, ['-o', 'name'])).printed)).toEqual(['pod/only']);
    expect(names((await run(text, ['-o', 'name', '-n', 'v'])).printed)).toHaveLength(5);
    expect((await run(text, ['-n', 'a/b'])).code).toBe(2);
  });

  it('notes that a watch is run as a list', async () => {
    const { code, printed, said } = await run('GET /api/v1/namespaces/v/pods?watch=1', [
      '-o',
      'name',
    ]);
    expect(code).toBe(0);
    expect(names(printed)).toHaveLength(5);
    expect(said).toContain('note: this is a watch: only its initial list is read');
  });

  it('skips unreadable objects if the query or the run has --skip-unreadable', async () => {
    const own = await run('list services --skip-unreadable');
    const all = await run('list services', ['--skip-unreadable']);
    const none = await run('list services');
    expect([own.code, all.code, none.code]).toEqual([0, 0, 1]);
    expect(own.said).toContain('/registry/services/specs/v/broken cannot be read and was skipped');
  });

  it('prints a get command for the next page', async () => {
    const { said } = await run("list pods -n v -l 'app!=x' --limit=2", [
      '-o',
      'wide',
      '--endpoints',
      etcd.endpoint,
    ]);
    expect(said).toMatch(
      new RegExp(
        `next page.*\n  etcd-list get pods -n v -l 'app!=x' --limit=2 -o wide --endpoints=http://${etcd.endpoint} --continue=ey\\w+$`,
      ),
    );
  });
});

describe('checking the file', () => {
  /** Like `run`, and also returns the number of etcd calls. */
  const calls = async (text: string, args: readonly string[] = []) => {
    const before = etcd.calls.length;
    const ran = await run(text, args);
    return { ...ran, calls: etcd.calls.length - before };
  };

  it('runs nothing if any query has an error', async () => {
    const ran = await calls(`# @name good\nlist pods\n###\nlist pods -l 'a in ('\n`, ['good']);
    expect([ran.code, ran.calls, ran.printed]).toEqual([2, 0, '']);
    expect(ran.said).toBe(
      [
        "stdin:4:20: error: The list of values has no closing parenthesis. unable to parse requirement: found '', expected: ',', ')' or identifier [label-selector]",
        "  list pods -l 'a in ('",
        `${' '.repeat(21)}^`,
        'error: standard input has 1 error: no query was run. Add --keep-going to run the lines without errors',
      ].join('\n'),
    );
  });

  it('runs nothing if a token comes from a missing or later query', async () => {
    const unknown = await calls('list pods --continue={{no.continue}}');
    expect([unknown.code, unknown.calls]).toEqual([2, 0]);
    expect(unknown.said).toContain('No earlier query is named "no".');
    const later = await calls(
      'list pods --continue={{b.continue}}\n###\n# @name b\nlist pods --limit=1',
    );
    expect(later.said).toContain('is a later query');
    expect([later.code, later.calls]).toEqual([2, 0]);
  });

  it('prints a warning and still runs', async () => {
    const ran = await calls("list pods -l 'a=1,a=2'");
    expect(ran.code).toBe(0);
    expect(ran.said).toMatch(/^stdin:1:\d+: warning: .* \[contradiction\]/);
  });

  it('runs nothing if the file could not be checked completely', async () => {
    const blocks = 'list pods\n###\n'.repeat(10_001);
    const many = await calls(blocks);
    expect([many.code, many.calls]).toEqual([2, 0]);
    expect(many.said).toContain('Only the first 10,000 blocks are checked.');
    const long = await calls(`list pods -l ${'x'.repeat(300_000)}\n###\nlist pods`);
    expect([long.code, long.calls]).toEqual([2, 0]);
    expect(long.said).toMatch(
      /error: standard input could not be checked completely: no query was run$/,
    );
  });

  it('runs a file with too many findings to show, if none is an error', async () => {
    const { code } = await run(
      `# @name x\nlist pods --limit=1${'\n###\nkubectl get pods'.repeat(1001)}`,
      ['x'],
    );
    expect(code).toBe(0);
  });

  it('rejects a file without queries, or without the named query', async () => {
    expect(await run('# nothing')).toMatchObject({
      code: 2,
      said: 'error: standard input has no queries',
    });
    expect((await run(PAGES, ['tow'])).said).toBe(
      'error: no query of standard input is called "tow": did you mean two?',
    );
    expect((await run(PAGES, ['zzzzzz'])).said).toContain('there are one, two, three, four, five');
    expect((await run('list pods', ['x'])).said).toContain('none has a name');
  });

  it('exits with 2 for a missing file', async () => {
    const kept = keptContext();
    expect(await runApp(['run', '/no/such/file'], kept.context, '0')).toBe(2);
    expect(kept.notes).toEqual(['error: /no/such/file cannot be read: there is no such file']);
  });

  it('detects YAML on standard input', async () => {
    const text =
      '# queries\nname: one\nresource: pods\nnamespace: v\nlimit: 2\n---\nresource: pods\nnamespace: v\ncontinue: "{{one.continue}}"\n';
    const { code, printed, said } = await run(text, ['-o', 'name']);
    expect(code).toBe(0);
    expect(names(printed)).toHaveLength(5);
    expect(said).toContain('### one: get pods -n v --limit=2\n');
    expect(said).toContain('### get pods -n v --limit=0 --continue={{one.continue}}\n');
  });
});

const FAILING = `# @name ok
list pods -n v --limit=2
###
# @name bad
list pods -n v --limit=2 --resource-version=999999 --resource-version-match=Exact
###
# @name expired
list services
###
# @name needs
list pods --limit=1 --continue={{bad.continue}}
###
# @name last
list configmaps
`;

describe('a pasted script with --keep-going', () => {
  const script = 'set -eu\nkubectl get all\nlist configmaps\nlist pods -n v -l app=a\n';

  it('runs the other lines, ends with the costliest, and exits with 2', async () => {
    const { code, printed, said } = await run(script, ['-o', 'name', '--keep-going']);
    expect([code, names(printed)]).toEqual([2, ['configmap/one', 'pod/a']]);
    expect(said.split('\n').slice(-5)).toEqual([
      '3 queries: 2 done, 1 not run',
      '',
      'Most keys read from etcd:',
      '  line 4, pods, 5 keys read, 1 row returned',
      'Not run, so not compared: line 2',
    ]);
  });

  it('exits with 2 even if only a line that is no query has an error', async () => {
    const { code, printed } = await run('set -eu\nlist configmaps', ['-o', 'name', '--keep-going']);
    expect([code, printed]).toEqual([2, 'configmap/one\n']);
  });

  it('gives a line with an error its place in the JSON', async () => {
    const { printed } = await run(script, ['-o', 'json', '--keep-going']);
    const entries = JSON.parse(printed) as { error?: string }[];
    expect(entries).toMatchObject([{ line: 2 }, { line: 3, list: {} }, { line: 4, list: {} }]);
    expect(entries[0]?.error).toMatch(/"all" leaves out most kinds/);
  });

  it.each([
    [[], ['configmap/one'], true],
    [['below'], [], true],
    [['above'], ['configmap/one'], false],
  ])(
    'runs nothing below a change of the target, given the names %j',
    async (given, rows, stops) => {
      const text = '# @name above\nlist configmaps\nkubectx prod\n# @name below\nlist pods';
      const { code, printed, said } = await run(text, [...given, '-o', 'name', '--keep-going']);
      expect([code, names(printed)]).toEqual([2, rows]);
      expect(/^error: This line changes the cluster/m.test(said)).toBe(stops);
    },
  );

  it.each([
    { given: [], code: 2, rows: ['configmap/one'] },
    { given: ['--keep-going'], code: 2, rows: ['configmap/one'] },
    { given: ['below'], code: 2, rows: [] },
    { given: ['own'], code: 0, rows: ['configmap/one'] },
  ])('runs only the list before a switch, given $given', async ({ given, code, rows }) => {
    const lines = ['# @name own', 'list configmaps | grep -q one && kubectx prod'];
    const text = [...lines, '# @name below', 'list pods', 'list pods'].join('\n');
    const result = await run(text, [...given, '-o', 'name']);
    expect([result.code, names(result.printed)]).toEqual([code, rows]);
    expect(result.said.match(/^error: Line 2 changes/gm) ?? []).toHaveLength(code === 0 ? 0 : 1);
  });

  it('refuses a file in which nothing can run', async () => {
    const { code, said } = await run('set -eu\nkubectl get all', ['--keep-going']);
    expect(code).toBe(2);
    expect(said).toMatch(/has 2 errors: no query was run$/);
  });
});

describe('a query that fails', () => {
  it('ends the run with its exit code', async () => {
    const { code, printed, said } = await run(FAILING, ['-o', 'name']);
    expect(code).toBe(1);
    expect(names(printed)).toEqual(['pod/a', 'pod/b']);
    expect(said).toContain('error: Timeout: Too large resource version: 999999, current: ');
    expect(said).toMatch(/5 queries: 1 done, 1 failed, 3 not run$/m);
  });

  it('does not stop a run with --keep-going, but sets its exit code', async () => {
    const { code, printed, said } = await run(FAILING, ['-o', 'name', '--keep-going']);
    expect(code).toBe(1);
    expect(names(printed)).toEqual(['pod/a', 'pod/b', 'configmap/one']);
    expect(said).toContain(
      'note: needs is skipped: bad failed, so there is no token to continue from',
    );
    expect(said).toMatch(/5 queries: 2 done, 2 failed, 1 skipped$/m);
  });

  it('sets the exit code, even if later queries fail differently', async () => {
    const compacted = 'list pods --limit=1 --resource-version=1 --resource-version-match=Exact';
    etcd.store.compact(3n);
    const first = await run(`${compacted}\n###\nlist services`, ['--keep-going']);
    const last = await run(`list services\n###\n${compacted}`, ['--keep-going']);
    expect([first.code, last.code]).toEqual([3, 1]);
  });

  it('stops the run on Ctrl-C, even with --keep-going', async () => {
    const stop = new AbortController();
    const before = etcd.calls.length;
    onCall = (call) => {
      if (call.method.endsWith('/Range')) stop.abort(new StoppedError('interrupt'));
    };
    const { code, said } = await run(FAILING, ['--keep-going'], { signal: stop.signal });
    expect(code).toBe(130);
    expect(said).toMatch(/\ninterrupted$/);
    expect(said.match(/interrupted/g)).toHaveLength(1);
    expect(said).not.toContain('5 queries');
    expect(etcd.calls.slice(before).filter(({ method }) => method.endsWith('/Range'))).toHaveLength(
      1,
    );
  });
});

describe('output', () => {
  const queries = 'list pods -n v --limit=1\n###\n# @name cm\nlist configmaps\n###\nlist secrets\n';

  it('prints a heading above each table', async () => {
    const { printed } = await run(queries);
    expect(printed).toMatch(
      /^### list pods -n v --limit=1\nNAME .*\na .*\n\n### cm: list configmaps\nNAMESPACE .*\nv .*\n\n### list secrets\n$/,
    );
  });

  it('prints a single query as get does', async () => {
    const { printed, said } = await run('list configmaps');
    expect(printed).toMatch(/^NAMESPACE .*\nv .*\n$/);
    expect(said).toMatch(/^### list configmaps\n/);
    expect(said).not.toContain('queries');
  });

  it('prints JSON as one array, including skipped and failed queries', async () => {
    const { printed } = await run(`${PAGES}###\n${FAILING.replace(/# @name ok/, '')}`, [
      '-o',
      'json',
      '--keep-going',
    ]);
    expect(printed).toBe(`${JSON.stringify(JSON.parse(printed), null, 2)}\n`);
    const all = JSON.parse(printed) as Record<
      string,
      { items: unknown[]; metadata?: object } & string
    >[];
    expect(all.map((each) => Object.keys(each).join())).toEqual([
      ...Array<string>(3).fill('name,request,line,list'),
      ...Array<string>(2).fill('name,request,line,skipped'),
      'request,line,list',
      'name,request,line,error',
      'name,request,line,error',
      'name,request,line,skipped',
      'name,request,line,list',
    ]);
    expect(all[0]).toMatchObject({ name: 'one', request: 'list pods -n v --limit=2', line: 2 });
    expect(all[0]!['list']!.items).toHaveLength(2);
    expect(all[0]!['list']!.metadata).toMatchObject({
      continue: expect.stringMatching(/^ey/) as unknown,
    });
    expect(all[6]!['error']).toMatch(/^Timeout: Too large resource version/);
  });

  it('keeps the rows of a list that failed midway in JSON, without its metadata', async () => {
    let reads = 0;
    onCall = ({ method }) => {
      if (method.endsWith('/Range') && ++reads === 2) throw new Error('gone');
    };
    const { code, printed } = await run(
      'kubectl get pods -n v --chunk-size=2\n###\nlist configmaps',
      ['-o', 'json', '--keep-going'],
    );
    expect(code).toBe(1);
    const [broken, whole] = JSON.parse(printed) as [
      { list: { items: unknown[]; metadata?: object }; error: string },
      { list: { items: unknown[] } },
    ];
    expect(broken.list.items).toHaveLength(2);
    expect(broken.list).not.toHaveProperty('metadata');
    expect(broken.error).not.toBe('');
    expect(whole.list.items).toHaveLength(1);
  });

  it('leaves the JSON array unclosed when the run stops', async () => {
    const { printed } = await run(FAILING, ['-o', 'json']);
    expect(printed).toMatch(/^\[\n/);
    expect(printed.endsWith('\n')).toBe(true);
    expect(() => JSON.parse(printed) as unknown).toThrow();
  });

  it('prints one YAML document for each list', async () => {
    const { printed } = await run(`${PAGES}###\nlist secrets`, ['-o', 'yaml']);
    const documents = parseAllDocuments(printed).map((document) => {
      expect(document.errors).toEqual([]);
      return document.toJS() as { kind: string; items: unknown[] };
    });
    expect(documents.map(({ kind, items }) => [kind, items.length])).toEqual([
      ['List', 2],
      ['List', 2],
      ['List', 1],
      ['List', 0],
    ]);
    expect(printed).toMatch(/^---\n# one: list pods -n v --limit=2\napiVersion: v1\n/);
    expect(printed).toContain('\n# four is skipped: three ended without a token');
  });

  it('prints only objects in NDJSON, and names the query in each receipt', async () => {
    const { printed, said } = await run(queries, ['-o', 'ndjson', '--receipt=json']);
    expect(names(printed).map((line) => (JSON.parse(line) as { kind: string }).kind)).toEqual([
      'Pod',
      'ConfigMap',
    ]);
    const lines = names(said)
      .filter((line) => line.startsWith('{"type":'))
      .map((line) => JSON.parse(line) as Record<string, unknown>);
    expect(lines.filter(({ type }) => type !== 'request').map(({ type }) => type)).toEqual([
      'query',
      'total',
      'query',
      'total',
      'query',
      'total',
    ]);
    expect(lines.filter(({ type }) => type === 'query')).toEqual([
      { type: 'query', request: 'list pods -n v --limit=1', line: 1 },
      { type: 'query', name: 'cm', request: 'list configmaps', line: 4 },
      { type: 'query', request: 'list secrets', line: 6 },
    ]);
  });
});

function planOf(line: string): RunPlan {
  const parsed = parseArgs(line.split(' '), { env: {}, version: '0', width: 100 });
  if (parsed.kind !== 'plan' || parsed.plan.command !== 'run') throw new Error('no run');
  return parsed.plan;
}

function chosen(text: string): SelectedQuery[] {
  return openQueries({ uri: 'x.etcdlist', text }, {})
    .queries()
    .map((query, index) => ({ ...query, index, request: query.request! }));
}

describe('queryOutput', () => {
  const heading = { name: 'a', request: 'list pods\u001b[2J', line: 1 };

  async function framed(terminals: boolean[], output: 'table' | 'name', count: number) {
    const { context, rows } = keptContext();
    const [rowsTTY = false, notesTTY = false] = terminals;
    const frame = queryOutput(output, count, {
      ...context,
      rows: { ...context.rows, isTTY: rowsTTY },
      notes: { ...context.notes, isTTY: notesTTY },
    });
    for (let i = 0; i < 2; i++) {
      await (await frame.begin(heading)).write('row\n');
      await frame.done();
    }
    await frame.end();
    return rows.join('');
  }

  it('omits headings when both streams are terminals, for -o name, and for one query', async () => {
    expect(await framed([true, true], 'table', 2)).toBe('row\nrow\n');
    expect(await framed([false, true], 'name', 2)).toBe('row\nrow\n');
    expect(await framed([false, true], 'table', 1)).toBe('row\nrow\n');
  });

  it('prints escaped headings when either stream is redirected', async () => {
    const text = '### a: list pods\\x1b[2J\nrow\n\n### a: list pods\\x1b[2J\nrow\n';
    expect(await framed([false, true], 'table', 2)).toBe(text);
    expect(await framed([true, false], 'table', 2)).toBe(text);
  });
});

describe('planForQuery', () => {
  const plan = planOf(
    'run x -o json --show-secrets --receipt=json --serializable --insecure-transport=false --root=/r',
  );
  const getOf = (text: string, token = '') => planForQuery(chosen(text)[0]!.request!, token, plan);

  it('tells each list that the times of its requests go to a file', () => {
    const { request } = chosen('list pods')[0]!;
    expect(planForQuery(request!, '', planOf('run x --metrics=m')).metricsFile).toBe('m');
  });

  it.each([
    ['kubectl get pods -A', { limit: 500n, toEnd: true }],
    ['kubectl get pods -A --chunk-size=7', { limit: 7n, toEnd: true }],
    ['kubectl get pods -A --chunk-size=0', { limit: 0n, toEnd: false }],
    ['list pods', { limit: 0n, toEnd: false }],
    ['list pods --limit=3', { limit: 3n, toEnd: false }],
    ['list pods --limit=3 --follow', { limit: 3n, toEnd: true }],
    ['GET /api/v1/pods?limit=-5', { limit: 0n, toEnd: false }],
  ])('pages as %s does', (text, paging) => {
    expect(getOf(text).request).toMatchObject(paging);
  });

  it('combines the options of the query and of the run', () => {
    const text =
      "list deployments.apps -n v -l 'a in (b)' --field-selector metadata.name=x --limit=2 --resource-version=5 --resource-version-match=Exact --stream=off --skip-unreadable";
    const get = getOf(text);
    expect(get).toMatchObject({
      request: {
        resource: 'deployments.apps',
        namespace: 'v',
        labelSelector: 'a in (b)',
        fieldSelector: 'metadata.name=x',
        resourceVersion: '5',
        resourceVersionMatch: 'Exact',
        stream: 'off',
        skipUnreadable: true,
      },
      output: 'json',
      receipt: 'json',
      showSecrets: true,
    });
    expect(getOf('list /registry/a/', 'TOKEN')).toMatchObject({
      request: { resource: '/registry/a/', namespace: '', continueToken: 'TOKEN' },
    });
  });

  it('converts to a get command line with the same plan', () => {
    const get = getOf(
      "list pods -n v -l 'a in (b)' --field-selector metadata.name=x --limit=2 --resource-version=5 --resource-version-match=Exact --stream=on --skip-unreadable",
    );
    const parsed = parseArgs(continueArgs(get, plan), { env: {}, version: '0', width: 100 });
    expect(parsed.kind === 'plan' && parsed.plan).toEqual(get);
  });
});

describe('selectQueries', () => {
  it('selects the named queries and their dependencies once each, in file order', () => {
    const queries = chosen(PAGES);
    const picked = (...wanted: string[]): (string | undefined)[] =>
      selectQueries(queries, wanted, 'x').map(({ name }) => name);
    expect(picked()).toEqual(['one', 'two', 'three', 'four', 'five']);
    expect(picked('three')).toEqual(['one', 'two', 'three']);
    expect(picked('three', 'one', 'three')).toEqual(['one', 'two', 'three']);
    expect(picked('one')).toEqual(['one']);
  });
});

describe('queryHeading', () => {
  const heading = (text: string) => queryHeading(chosen(text)[0]!, text, planOf('run x'));

  it('uses the first line of the request, shortened if it is long', () => {
    expect(heading('\n# c\n  list pods \\\r\n  -n v\r\n')).toEqual({
      name: '',
      request: 'list pods …',
      line: 3,
    });
    const long = `list pods -l ${'a'.repeat(60)}=${'b'.repeat(60)},${'c'.repeat(60)}=${'d'.repeat(60)}`;
    expect(heading(long).request).toBe(`${long.slice(0, 200)}…`);
  });
});
