/** Compares the commands that need no server with `contract.ts`. */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { cli } from '#test/processes/cli';
import { line as logLine } from '../unit/diagnosis/audit/log/support';
import * as contract from './contract';
import { each, expectShape } from './shape';
import { compress, copySamples, expectCards, jsonOf, lines, outcome, vectorOf } from './support';

const { exitCodes, flags } = contract;

const dir = copySamples();

const run = (args: readonly string[], input?: string) =>
  cli.run(args, { cwd: dir, ...(input !== undefined && { input }) });

describe('flags', () => {
  /** The parser names the first flag that it does not know. */
  async function expectKnown(args: readonly string[]): Promise<void> {
    expect(await run([...args, '--no-such-flag'])).toEqual({
      code: exitCodes.usage,
      stdout: '',
      stderr: expect.stringContaining('--no-such-flag') as string,
    });
  }

  it('lint accepts those for Helm', async () => {
    await expectKnown(['lint', ...contract.helmFlags]);
  });

  it.each(contract.connectingCommands)('%s accepts all of them', async (command) => {
    const all = [...flags[command], ...contract.connectionFlags];
    if (!contract.liveOnlyCommands.includes(command)) all.push('--snapshot=snapshot.db');
    await expectKnown([command, ...all]);
  });

  it.each(Object.entries(contract.contextCommands))(
    '%s accepts a context',
    async (command, more) => {
      await expectKnown([...command.split(' '), ...contract.contextFlags, ...more]);
    },
  );

  it.each(Object.entries(flags))('%s --help names all of them', async (command, own) => {
    const all: string[] = [...own];
    if (contract.connectingCommands.some((name) => name === command)) {
      all.push(...contract.connectionFlags);
      if (!contract.liveOnlyCommands.includes(command)) all.push('--snapshot');
    }
    const [, more] =
      Object.entries(contract.contextCommands).find(([name]) => name === command) ?? [];
    if (more) all.push(...contract.contextFlags, ...more);
    const result = await run([command, '--help']);
    expect(outcome(result)).toBe(0);
    const named = new Set(result.stdout.split(/[\s,]+/));
    const names = all.flatMap((word) => /^-[^=]+/.exec(word) ?? []);
    expect(names.filter((name) => !named.has(name))).toEqual([]);
  });

  it('token check --help names those of a context', async () => {
    const { stdout } = await run(['token', 'check', '--help']);
    for (const flag of contract.contextFlags) expect(stdout).toContain(flag.split('=')[0]);
  });

  it('--version prints the version on standard output', async () => {
    const result = await run(['--version']);
    expect([outcome(result), result.stdout]).toEqual([0, expect.stringMatching(/^\d+\.\d+\.\d+/)]);
  });

  it('help names every command', async () => {
    const { stdout } = await run(['help']);
    const named = lines(stdout).map((line) => /^ {2}([a-z]+)/.exec(line)?.[1]);
    expect(named).toEqual(expect.arrayContaining(contract.commands));
  });
});

describe('completion', () => {
  it.each(contract.shells)('prints a script for %s', async (shell) => {
    expect(await run(['completion', shell])).toMatchObject({
      code: exitCodes.done,
      stdout: expect.stringContaining('etcd-list') as string,
    });
  });

  it('answers the call that saved scripts make', async () => {
    const env = { ETCD_LIST_LINE: 'etcd-list overv' };
    const { stdout } = await cli.run(['completion', '--candidates'], { env });
    expect(lines(stdout).map((line) => line.split('\t')[0])).toEqual(['overview']);
  });
});

describe('lint', () => {
  it('reports the findings of the samples as JSON', async () => {
    writeFileSync(join(dir, 'binary.yaml'), 'a: \0');
    writeFileSync(join(dir, 'tab.yaml'), 'apiVersion: v1\nkind: Service\nspec:\n\tselector: {}\n');
    const files = ['findings.yaml', 'across', 'findings.etcdlist', 'binary.yaml', 'tab.yaml'];
    const { code, stdout } = await run(['lint', ...flags.lint, ...files]);
    expect(code).toBe(exitCodes.failed);
    const report = JSON.parse(stdout) as { findings: { code: string; severity: string }[] };
    expectShape(report, contract.lint);
    const found = Object.fromEntries(report.findings.map((one) => [one.code, one.severity]));
    expect(contract.findings).toMatchObject(found);
    expect(found).toMatchObject({ syntax: 'error', 'template-labels': 'error' });
    expect(Object.keys(found).length).toBeGreaterThanOrEqual(36);
  });

  // The other codes need an editor, a cluster, Helm or thousands of findings.
  it('knows every finding code with its severity', async () => {
    const { stdout } = await run(['lint', '-o', 'sarif', 'findings.yaml']);
    const { runs } = JSON.parse(stdout) as {
      runs: { tool: { driver: { rules: { id: string; help: { text: string } }[] } } }[];
    };
    const severities = runs[0]!.tool.driver.rules.map(({ id, help }) => [
      id,
      /^\w+/.exec(help.text)![0].toLowerCase().replace('remark', 'information'),
    ]);
    expect(Object.fromEntries(severities)).toEqual(contract.findings);
  });

  it('takes both names of a remark, prints it as a remark, and can fail on it', async () => {
    const budget = 'apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: { name: all }\n';
    writeFileSync(join(dir, 'remark.yaml'), `${budget}spec: { selector: {} }\n`);
    const lint = (...args: string[]) =>
      run(['lint', '--severity=information', 'remark.yaml', ...args]);
    expect(outcome(await lint('--fail-on=warning', '--skip-git-ignored'))).toBe(0);
    const { code, stdout } = await lint('--fail-on=remark');
    expect(code).toBe(exitCodes.failed);
    expect(stdout).toMatch(/^remark\.yaml:4:\d+: remark: .+ \[empty-selector\]$/m);
  });

  it('reads .etcd-list.yaml', async () => {
    const result = await run(['lint', '-o', 'json', 'project']);
    expect(result.code).toBe(exitCodes.failed);
    expect(JSON.parse(result.stdout)).toMatchObject({
      excluded: 2,
      findings: [{ file: join('project', 'map.yaml'), code: 'label-value', severity: 'warning' }],
    });
    expect(outcome(await run(['lint', '--fail-on=error', 'project']))).toBe(0);
  });

  it('prints text as FILE:LINE:COLUMN: SEVERITY: … [CODE]', async () => {
    const { stdout } = await run(['lint', 'findings.etcdlist']);
    expect(stdout).toMatch(/^findings\.etcdlist:2:32: error: .+ \[label-selector\]$/m);
  });

  it('skips a code that --ignore or a comment names', async () => {
    const labels = '  labels: { tier: -web- }\n';
    const start = 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n';
    writeFileSync(join(dir, 'plain.yaml'), start + labels);
    writeFileSync(join(dir, 'comment.yaml'), `${start}  # etcd-list-ignore label-value\n${labels}`);
    const { stdout } = await run(['lint', '-o', 'json', 'plain.yaml', 'comment.yaml']);
    expect(JSON.parse(stdout)).toMatchObject({
      findings: [{ file: 'plain.yaml', code: 'label-value' }],
    });
    expect(outcome(await run(['lint', 'plain.yaml', '--ignore=label-value']))).toBe(0);
  });

  it('names the related objects of a finding across files, and exits with 0', async () => {
    cpSync(join(dir, 'across'), join(dir, 'shop'), { recursive: true });
    const service = 'apiVersion: v1\nkind: Service\nmetadata: { name: till, namespace: shop }\n';
    writeFileSync(join(dir, 'shop/till.yaml'), `${service}spec: { selector: { app: shpo } }\n`);
    const result = await run(['lint', '-o', 'json', 'shop']);
    const { findings } = jsonOf(result) as { findings: { file: string; code: string }[] };
    const finding = findings.find(({ file }) => file.endsWith('till.yaml'));
    expect(finding?.code).toBe('selects-no-pod');
    expectShape(finding, contract.findingAcross);
  });

  it('reports no error in a Kustomize patch or a template, and counts hidden selectors', async () => {
    const start = 'apiVersion: apps/v1\nkind: Deployment\nmetadata: { name: till }\nspec:\n';
    const pods = '  template: { metadata: { labels: { app: till } } }\n';
    const files = {
      'overlay/kustomization.yaml': 'patches: [{ path: till.yaml }]\n',
      'overlay/till.yaml': `${start}  selector: {}\n${pods}`,
      'chart/Chart.yaml': 'name: till\n',
      'chart/templates/till.yaml': `${start}  selector:\n    matchLabels:\n      app: {{ .Release.Name }}\n${pods}`,
    };
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(dir, path)), { recursive: true });
      writeFileSync(join(dir, path), text);
    }
    expect(jsonOf(await run(['lint', '-o', 'json', 'overlay', 'chart']))).toMatchObject({
      hidden: {
        selectors: 2,
        commands: [
          'kubectl kustomize ./overlay | etcd-list lint -',
          'helm template ./chart | etcd-list lint -',
        ],
      },
    });
  });

  it('prints an error with the level error in SARIF', async () => {
    const { stdout } = await run(['lint', '-o', 'sarif', 'findings.etcdlist']);
    const { runs } = JSON.parse(stdout) as { runs: { results: object[] }[] };
    expect(runs[0]?.results[0]).toMatchObject({ ruleId: 'label-selector', level: 'error' });
  });

  it('prints SARIF 2.1.0, and exits with 0 without an error', async () => {
    const { code, stdout } = await run(['lint', '-o', 'sarif', 'queries.etcdlist']);
    expect(code).toBe(exitCodes.done);
    interface Run {
      tool: { driver: { rules: { id: string }[] } };
      results: object[];
    }
    const { version, runs } = JSON.parse(stdout) as { version: string; runs: Run[] };
    expect(version).toBe('2.1.0');
    const rules = runs[0]?.tool.driver.rules.map(({ id }) => id);
    expect(rules).toEqual(expect.arrayContaining(Object.keys(contract.findings)));
    expect(runs[0]?.results).toMatchObject([{ ruleId: 'no-effect', level: 'warning' }]);
  });
});

it('explain says how an API server serves each query, and estimates the cost', async () => {
  writeFileSync(join(dir, 'ways.etcdlist'), Object.keys(contract.ways).join('\n###\n'));
  const { stdout } = await run([
    ...['explain', '-o', 'json', '--keys=50000', '--match-rate=1%', '--object-size=2.5kB'],
    'ways.etcdlist',
  ]);
  const explained = JSON.parse(stdout) as { way: string }[];
  expect(explained.map(({ way }) => way)).toEqual(Object.values(contract.ways));
  for (const one of explained) expectShape(one, contract.explanation);
  expectShape(explained[0], contract.wholeExplanation);
  expectShape(explained.at(-1), contract.informer);
});

it('explain gives each kubectl get of a script its line, and says under which conditions', async () => {
  writeFileSync(join(dir, 'job.sh'), contract.script.lines.join('\n'));
  const explained = jsonOf(await run(['explain', '-ojson', 'job.sh']));
  expectShape(explained, [{ line: 'number', answer: 'string' }]);
  expect(explained).toMatchObject(contract.script.answers);
  expect(Object.keys((explained as object[]).at(-1)!).sort()).toEqual(['answer', 'line']);
});

it.each([
  ['Makefile', ['status:', '\tkubectl get nodes'], 2],
  ['runbook.md', ['# Status', '', '```sh', 'kubectl get nodes', '```'], 4],
  [
    'deploy.sh',
    [
      'kubectl apply -f - <<END',
      'apiVersion: v1',
      'kind: Namespace',
      'metadata: {name: shop}',
      'END',
      'kubectl get nodes',
    ],
    6,
  ],
])('explain prints an array for the one kubectl get of %s', async (file, script, line) => {
  writeFileSync(join(dir, file), `${script.join('\n')}\n`);
  const explained = jsonOf(await run(['explain', '-ojson', file]));
  expect(explained).toMatchObject([{ line, way: 'watchCache' }]);
});

it('explain prices kubectl events in a script', async () => {
  writeFileSync(join(dir, 'events.sh'), 'set -e\nkubectl events -A\n');
  const explained = jsonOf(
    await run(['explain', '-ojson', '--kubernetes-version=1.34', 'events.sh']),
  );
  expect(explained).toMatchObject([{ line: 2, way: 'etcdPages' }]);
});

it('explain prints an array for a kubectl get of several types', async () => {
  const explained = jsonOf(await run(['explain', '-ojson', 'kubectl get nodes,namespaces']));
  expectShape(explained, [{ answer: 'string', way: 'string' }]);
  expect(explained).toHaveLength(2);
});

it('explain exits with 2 for source code', async () => {
  writeFileSync(
    join(dir, 'nodes.py'),
    'import kubernetes\nkubernetes.client.CoreV1Api().list_node()\n',
  );
  expect(await run(['explain', 'nodes.py'])).toMatchObject({ code: exitCodes.usage, stdout: '' });
});

it('explain reads a log line that has only a path', async () => {
  const line = 'I0504 09:00:00.000000 1 sync.go:40] fetched /api/v1/nodes in 3s';
  expectShape(jsonOf(await run(['explain', '-ojson', line])), contract.explanation);
});

it('explain has no size in its cost if the size of the objects is unknown', async () => {
  const explained = jsonOf(await run(['explain', '-ojson', '--keys=3000', 'list events']));
  expectShape(explained, { cost: { sent: { objects: 'object', json: 'missing' } } });
});

it('explain advises a watch for a list that etcd serves on every call', async () => {
  const facts = ['--kubernetes-version=1.34', '--keys=30000', '--object-size=1kB'];
  const result = await run(['explain', '-ojson', ...facts, 'kubectl get events -A']);
  expect(jsonOf(result)).toHaveProperty(
    'cheaper',
    expect.arrayContaining([expect.objectContaining({ name: 'watch' })]),
  );
});

it('explain prints one object for an argument with one command among other lines', async () => {
  const explained = jsonOf(await run(['explain', '-ojson', 'export A=b\nkubectl get nodes']));
  expectShape(explained, contract.explanation);
});

it.each(Object.entries(contract.waysByVersion))(
  'explain knows that Kubernetes %s uses %s',
  async (version, way) => {
    const result = await run([
      'explain',
      'pods',
      '--limit=5',
      '-o',
      'json',
      `--kubernetes-version=${version}`,
    ]);
    expect(jsonOf(result)).toMatchObject({ way });
  },
);

it('explain knows that Events have no watch cache in Kubernetes 1.37', async () => {
  const query = 'list events -l tier=db --limit=20';
  const result = await run(['explain', '-ojson', '--kubernetes-version=1.37', query]);
  expect(jsonOf(result)).toMatchObject({ way: 'etcdPages' });
});

it('explain estimates the informer of a list with resourceVersion=0', async () => {
  const figures = ['--keys=300', '--object-size=4kB', '-o', 'json'];
  const result = await run(['explain', ...figures, 'GET', '/api/v1/nodes?resourceVersion=0']);
  expectShape(jsonOf(result), contract.informer);
  expectShape(jsonOf(result), { cost: { largestReply: 'object' } });
});

it.each([
  ['1.38', 'nodes'],
  ['1.29', 'events -n web'],
])('explain on Kubernetes %s advises largerPages for %s', async (version, list) => {
  const facts = [`--kubernetes-version=${version}`, '--keys=600', '--object-size=2kB'];
  const result = await run(['explain', ...facts, '-ojson', `kubectl get ${list} --chunk-size=10`]);
  expect(jsonOf(result)).toHaveProperty(
    'cheaper',
    expect.arrayContaining([expect.objectContaining({ name: 'largerPages' })]),
  );
});

it("explain has the way etcdCount for a count in etcd's log", async () => {
  const line = 'key:"/registry/events/" range_end:"/registry/events0" count_only:true';
  expect(jsonOf(await run(['explain', '-ojson', line]))).toMatchObject({ way: 'etcdCount' });
});

it.each([
  ["another program's command", 'helm list -A'],
  ['a number with a word that is no resource', '7 warnings'],
  ['a label alone', 'example.com/team=billing'],
  ['a counted status', '12 Running'],
  ["a Go file's name", 'api/v1/types.go'],
  ['a label of Flux', 'kustomize.toolkit.fluxcd.io/name=apps'],
])('explain exits with 2 for %s', async (_, text) => {
  expect(await run(['explain', text])).toMatchObject({ code: exitCodes.usage, stdout: '' });
});

it.each(contract.explainedErrors)(
  'explain of "%s" exits with 0, and has the basis %s and the reason %s',
  async (text, basis, reason) => {
    const explained = jsonOf(await run(['explain', '-ojson', text]));
    expectShape(explained, contract.errorExplanation);
    const errors: unknown = expect.arrayContaining([expect.objectContaining({ reason })]);
    expect(explained).toMatchObject({ basis, errors });
    if (basis === 'stated') expect(explained).toMatchObject({ reason });
  },
);

it.each(contract.shortQueries)('explain of %j exits with 0', async (text) => {
  expectShape(jsonOf(await run(['explain', '-ojson', text])), each('string', 'answer way'));
});

it('explain reads two small counts of custom resources', async () => {
  expect(outcome(await run(['explain', '-'], '  71 kettles.shop\n   3 cups.shop\n'))).toBe(0);
});

it('explain without a cluster says what is unknown, and what other versions do', async () => {
  const explained = jsonOf(await run(['explain', '-ojson', 'list pods -l tier=db']));
  expectShape(explained, contract.unmeasuredExplanation);
});

it("explain takes the name of a status for a resource if a list's flag follows", async () => {
  expectShape(jsonOf(await run(['explain', '-ojson', 'forbidden', '-A'])), contract.explanation);
});

it.each([
  ['events -A --field-selector reason=BackOff', 'string'],
  ['pods -A', 'missing'],
])('explain of kubectl get %s has a noSaving that is %s', async (list, noSaving) => {
  const result = await run([
    'explain',
    '-ojson',
    '--keys=3000',
    '--object-size=5kB',
    `kubectl get ${list}`,
  ]);
  expectShape(jsonOf(result), { noSaving });
});

it('explain has fewerRows if each cheaper way drops rows', async () => {
  const result = await run(['explain', '-ojson', '--keys=3000', 'kubectl get pods -A']);
  expectShape(jsonOf(result), { fewerRows: 'string' });
});

it('explain says what a pasted line measured', async () => {
  const line =
    'Trace[1]: "List" url:/api/v1/nodes,user-agent:crawler/2.0,verb:LIST (04-May-2026 09:00:00.000) (total time: 4000ms):\n';
  expectShape(
    jsonOf(await run(['explain', '-', '-o', 'json'], line)),
    contract.measuredExplanations,
  );
});

describe('explain of a file for another command', () => {
  const status = { Endpoint: '198.51.100.4:2379', Status: { version: '3.6.5', dbSize: 1e9 } };
  writeFileSync(join(dir, 'status.json'), JSON.stringify([status]));
  writeFileSync(join(dir, 'keys.txt'), '    930 secrets\n     25 pods\n');
  writeFileSync(
    join(dir, 'long.jsonl'),
    Array.from({ length: 200 }, (_, i) => `${logLine(String(i))}\n`).join(''),
  );

  it.each([
    ['long.jsonl', 'audit'],
    ['scrape.txt', 'metrics'],
    ['status.json', 'usage --metrics'],
    ['keys.txt', 'usage --metrics'],
    ['history.db.gz', 'usage --snapshot'],
    ['findings.yaml', 'lint'],
  ])('gives %s the fields and the exit code of %s', async (file, command) => {
    const answerOf = async (...args: string[]) => {
      const { code, stdout } = await run([...args, file, '-o', 'json']);
      return [code, Object.keys(JSON.parse(stdout) as object)];
    };
    expect(await answerOf('explain')).toEqual(await answerOf(...command.split(' ')));
  });
});

it.each(Object.entries(contract.quotedByShell))(
  'ETCD_LIST_SHELL=%s sets the quotes of printed commands',
  async (shell, quoted) => {
    cpSync(join(dir, 'snapshot.db.gz'), join(dir, "it's $5.gz"));
    const args = ['overview', "--snapshot=it's $5.gz", '-o', 'json'];
    const result = await cli.run(args, { cwd: dir, env: { ETCD_LIST_SHELL: shell } });
    expect(jsonOf(result)).toMatchObject({ parts: [{ command: `etcd-list usage ${quoted}` }] });
  },
);

it('metrics gives a verdict for each resource in a scrape', async () => {
  const { stdout } = await run(['metrics', 'scrape.txt', ...flags.metrics]);
  type Rows = { resource: string; verdict: string }[];
  const report = JSON.parse(stdout) as {
    etcd: Rows;
    watchCache: Rows;
    verdict: { findings: object[] };
  };
  expectShape(report, contract.metrics);
  expectCards(report.verdict.findings);
  const verdicts = (rows: Rows) =>
    Object.fromEntries(rows.map(({ resource, verdict }) => [resource, verdict]));
  expect({ etcd: verdicts(report.etcd), watchCache: verdicts(report.watchCache) }).toEqual(
    contract.verdicts,
  );
  expect(report.etcd[0]).toMatchObject({ resource: 'pods', fetched: 3_000_000 });
  expectShape(
    report.etcd[0],
    each('number', 'lists evaluated returned fetchedPerReturned requests requestsPerList'),
  );
  expect(report).toMatchObject({ status: 'trouble' });
  expect(report.verdict.findings).toContainEqual(
    expect.objectContaining({ kind: 'spiral', resource: 'pods' }),
  );
});

it('metrics reads gzip, and sorts by bytes', async () => {
  const sizes =
    'apiserver_resource_objects{resource="pods"} 100\n' +
    'apiserver_resource_size_estimate_bytes{resource="pods"} 300000\n';
  writeFileSync(
    join(dir, 'sized-scrape.txt'),
    readFileSync(join(dir, 'older-scrape.txt'), 'utf8') + sizes,
  );
  const result = await run([
    'metrics',
    compress(dir, 'sized-scrape.txt'),
    '--sort=bytes',
    '-o',
    'json',
  ]);
  expect(jsonOf(result)).toMatchObject({
    sort: 'bytes',
    etcd: [{ fetched: 48_000, fetchedBytes: 48_000 * 3000 }],
  });
});

it('metrics reads a result of rate(), and gives no all-clear for it', async () => {
  writeFileSync(
    join(dir, 'rate.json'),
    vectorOf({ resource: 'nodes', verb: 'LIST', code: '200' }, 4),
  );
  const report = jsonOf(await run(['metrics', 'rate.json', '--top=0', '-o', 'json']));
  expectShape(report, { blindSpots: ['string'] });
  expect(report).toMatchObject({
    status: 'unknown',
    verdict: { headline: expect.stringContaining('nodes') as string },
  });
});

it("metrics reads etcd's own metrics", async () => {
  const samples = [
    'etcd_server_has_leader 0',
    'etcd_server_leader_changes_seen_total 17',
    'etcd_disk_wal_fsync_duration_seconds_count 400',
    'etcd_disk_wal_fsync_duration_seconds_sum 100',
  ];
  writeFileSync(join(dir, 'member.txt'), `${samples.join('\n')}\n`);
  const result = await run(['metrics', 'member.txt', '-o', 'json']);
  const report = jsonOf(result) as { verdict: { findings: unknown } };
  expectShape(report, contract.members);
  expectShape(report, { blindSpots: 'array' });
  expectCards(report.verdict.findings);
  expect(report).toMatchObject({
    status: 'trouble',
    members: [{ hasLeader: false, leaderChanges: 17, fsyncMs: 250 }],
  });
});

describe('usage --metrics', () => {
  async function usageOf(text: string) {
    writeFileSync(join(dir, 'pasted.txt'), text);
    const usage = jsonOf(await run(['usage', '--metrics=pasted.txt', '-o', 'json']));
    expectShape(usage, { findings: 'array' });
    const report = usage as { findings: unknown[] };
    if (report.findings.length > 0) expectCards(report.findings);
    return report;
  }

  it('reads the JSON of etcdctl endpoint status', async () => {
    const sizes = { dbSize: 7.9e9, dbSizeInUse: 1e9, dbSizeQuota: 8e9 };
    const status = [{ Endpoint: '198.51.100.4:2379', Status: { version: '3.6.5', ...sizes } }];
    const usage = await usageOf(JSON.stringify(status));
    expect(usage).toMatchObject({
      databases: [{ sizeBytes: 7.9e9, inUseBytes: 1e9, quotaBytes: 8e9 }],
    });
    expectShape(usage.findings, contract.usageFindings);
    expectShape(usage, contract.usageRemedies);
    expectShape(usage, contract.health);
  });

  it.each([
    ['lines', '198.51.100.4:2379, 5b1c0de7a11ce042, 3.5.9, 640 MB, true, false, 4, 90, 90, \n'],
    [
      'table',
      '| ENDPOINT | ID | VERSION | DB SIZE |\n| 198.51.100.4:2379 | 5b1c0de7a11ce042 | 3.5.9 | 640 MB |\n',
    ],
  ])('reads the %s of etcdctl endpoint status', async (_, text) => {
    expect(await usageOf(text)).toMatchObject({ databases: [{ sizeBytes: 640e6 }] });
  });

  it('reads keys that uniq -c counted', async () => {
    expect(await usageOf('    930 secrets\n     25 pods\n')).toMatchObject({
      resources: [
        { resource: 'secrets', objects: 930 },
        { resource: 'pods', objects: 25 },
      ],
    });
  });
});

describe('token', () => {
  const [text = ''] = Object.values(contract.tokens);

  it.each(Object.entries(contract.tokens))('encode %s', async (from, made) => {
    const result = await run(['token', 'encode', ...from.split(' ')]);
    expect([outcome(result), result.stdout]).toEqual([0, `${made}\n`]);
  });

  it('decode prints JSON, revision and start key', async () => {
    const { code, stdout } = await run(['token', 'decode', text, '--prefix=/registry/pods/']);
    expect(code).toBe(exitCodes.done);
    for (const [name, value] of Object.entries(contract.decodedToken)) {
      expect(lines(stdout).find((line) => line.startsWith(`${name}  `))).toContain(value);
    }
  });

  it('decode finds the token in a line of standard input', async () => {
    const { code, stdout } = await run(
      ['token', 'decode', '-'],
      `410 /api/v1/pods?continue=${text}&limit=2\n`,
    );
    expect([code, stdout]).toEqual([0, expect.stringContaining(contract.decodedToken.json)]);
  });

  it.each([
    [text, exitCodes.done],
    ['bm90aGluZw', exitCodes.failed],
  ])('check %s exits with %i', async (given, code) => {
    expect((await run(['token', 'check', given, '--prefix=/registry/pods/'])).code).toBe(code);
    expect((await run(['token', 'check', given])).code).toBe(code);
  });
});

it.each(Object.entries(contract.fileFailures))('%s exits with %i', async (command, code) => {
  expect((await run(command.split(' '))).code).toBe(code);
});
