/** `--context` with a shell script in place of kubectl. */
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runApp } from '#cli/app';
import { systemClock } from '#common/time/clock';
import { kubeconfigText, startFakeApiServer } from '#test/apiServer/fakeApiServer';
import { CONFIG_VIEW } from '#test/apiServer/fakeKubectl';
import { tempFolder } from '#test/tempFolder';
import { keptContext } from './support';

const folder = tempFolder();

/** Runs a command with this script as kubectl. */
async function run(script: string, ...argv: string[]) {
  const kubectl = join(folder, 'kubectl');
  writeFileSync(kubectl, `#!/bin/sh\n${CONFIG_VIEW}\n${script}\n`);
  chmodSync(kubectl, 0o755);
  const env = { PATH: `${folder}:${process.env['PATH']}` };
  const kept = keptContext({ clock: systemClock, env, invocation: { program: 'etcd-list', argv } });
  const code = await runApp(argv, kept.context, '0');
  return { code, printed: kept.rows.join(''), said: kept.notes.join('\n') };
}

const scrape = (lines: readonly string[]) => `cat <<'END'\n${lines.join('\n')}\nEND`;
const lists = (count: number, startedAt: number) => [
  `apiserver_storage_list_total{group="",resource="events"} ${count}`,
  `apiserver_storage_list_fetched_objects_total{group="",resource="events"} ${10 * count}`,
  `process_start_time_seconds ${startedAt}`,
];

describe('--context', () => {
  it('shows the sizes that the API server reports', async () => {
    const script = scrape([
      'apiserver_resource_objects{group="",resource="configmaps"} 250',
      'apiserver_resource_size_estimate_bytes{group="",resource="configmaps"} 2.5e+08',
      'apiserver_resource_objects{group="",resource="events"} 9000',
      'apiserver_resource_size_estimate_bytes{group="",resource="events"} -1',
    ]);
    const first = await run(script, 'usage', '--context', 'prod', '--top=1');
    expect(first.printed).toMatch(/^events +9,000 +–[^]*Total: at least 9,250 objects, 250/m);
    const { code, printed } = await run(script, 'usage', '--context', 'prod');
    expect(code).toBe(0);
    expect(printed.split('\n\n')[1]?.split('\n').slice(0, 3)).toEqual([
      'RESOURCE    OBJECTS       SIZE  SHARE  AVERAGE',
      'configmaps      250  ~250.0 MB  100 %  ~1.0 MB',
      'events        9,000          –      –        –',
    ]);
  });

  it('counts the resources that it hides because their metric is 0', async () => {
    const served = { resources: [{ name: 'pods' }, { name: 'nodes' }] };
    const counts = ['{resource="pods"} 0', '{resource="nodes"} 3'];
    const { printed, said } = await run(
      `case "$*" in */metrics*) ${scrape(counts.map((each) => `apiserver_storage_objects${each}`))}
      ;; */apis*) echo '{"groups":[]}';; *) echo '${JSON.stringify(served)}';; esac`,
      ...['resources', '--context=a'],
    );
    expect(printed).toMatch(/^RESOURCE.*\nnodes +3 .*\n$/);
    expect(said).toContain('note: not shown: 1 resource with a count of 0');
  });

  it('does not count Secrets with kubectl, which would fetch one', async () => {
    const served = { resources: [{ name: 'secrets', kind: 'Secret', verbs: ['list'] }] };
    const { printed, said } = await run(
      `case "$*" in */metrics*) ${scrape(['apiserver_storage_objects{resource="secrets"} -1'])}
      ;; */secrets*) echo fetched >&2;; */apis*) echo '{"groups":[]}';; *) echo '${JSON.stringify(served)}';; esac`,
      ...['usage', '--context=a'],
    );
    expect(printed).toMatch(/^The count of secrets is unknown/);
    expect(said).not.toContain('fetched');
  });

  it('says why Secrets get no pages through kubectl, and reports no request for them', async () => {
    const secrets = { kind: 'SecretList', metadata: { resourceVersion: '7' }, items: [] };
    const { code, said } = await run(
      `case "$*" in */version*) echo '{"gitVersion":"v1.34.3"}';; *) echo '${JSON.stringify(secrets)}';; esac`,
      ...['get', 'secrets', '-l', 'owner=helm', '--limit=3', '--context=a'],
    );
    expect(code).toBe(0);
    expect(said).toContain('not be inferred: this context goes through kubectl');
    expect(said).not.toMatch(/failed|extra request/);
  });

  it('names the flags that it ignores', async () => {
    const script = scrape(['apiserver_storage_objects{resource="pods"} 12']);
    const flags = ['--exact', '--user=root', '--encryption-config=missing.yaml'];
    const { code, printed, said } = await run(
      script,
      'usage',
      '--context=a',
      '--output=json',
      ...flags,
    );
    expect([code, JSON.parse(printed)]).toMatchObject([
      0,
      {
        exact: false,
        resources: [{ resource: 'pods', objects: 12, bytes: null, averageBytes: null }],
      },
    ]);
    expect(said).toContain('warning: ignoring --user, --encryption-config');
    expect(said).toContain('warning: ignoring --exact: an API server reports only estimates');
  });

  it.each([{}, { kind: 'Status', status: 'Success' }])('fails on the reply %j', async (reply) => {
    const { code, said } = await run(scrape([JSON.stringify(reply)]), 'get', 'pods', '--context=a');
    expect(code).toBe(1);
    expect(said).toContain('is not a list of Kubernetes objects');
    expect(said).not.toContain('no pods found');
  });

  it("prints kubectl's error once", async () => {
    const { code, said } = await run('echo "no luck" >&2; exit 1', 'get', 'pods', '--context=a');
    expect([code, said.match(/^no luck$/gm)]).toEqual([1, ['no luck']]);
  });

  it('asks for the metrics with GET only', async () => {
    const said = await run('echo "$@" >&2; exit 1', 'usage', '--context=-x');
    expect(said.said).toContain('--context=-x get --raw /metrics');
  });

  it('finds the same API server again behind a load balancer', async () => {
    const count = join(folder, 'count');
    const [first, other, again] = [lists(5, 1000), lists(90, 2000), lists(8, 1000)].map(scrape);
    // The search sends five scrapes before the interval.
    const script = `case "$*" in */metrics) echo >> ${count};; *) exit 1;; esac
      case $(($(wc -l < ${count}))) in [1-5]) ${first}\n;; 6) ${other}\n;; *) ${again}\n;; esac`;
    const args = ['metrics', '--context', 'prod', '--interval', '10ms', '-o', 'json'];
    const { code, printed } = await run(script, ...args);
    expect(code).toBe(0);
    expect(JSON.parse(printed)).toMatchObject({ etcd: [{ resource: 'events', lists: 3 }] });
  });

  it('reads the current context of --kubeconfig without kubectl', async () => {
    const { url, requests } = await startFakeApiServer((_, response) =>
      response.end('apiserver_storage_objects{resource="pods"} 12\n'),
    );
    const file = join(folder, 'kubeconfig');
    writeFileSync(file, kubeconfigText({ server: `${url}/clusters/prod` }));
    const { code, printed } = await run('exit 1', 'usage', '--kubeconfig', file, '-o', 'csv');
    expect([code, printed]).toEqual([0, 'resource,objects,bytes\r\npods,12,\r\n']);
    expect(requests.map((request) => request.url)).toEqual(['/clusters/prod/metrics']);
  });

  it.each([['get', 'pods'], ['usage'], ['metrics']])(
    '%s obeys the timeout and the byte budget',
    async (...argv) => {
      const slow = await run('exec sleep 600', ...argv, '--context=a', '--command-timeout=100ms');
      expect(slow.code).toBe(1);
      expect(slow.said).toMatch(/did not finish in 0\.1 s.*--command-timeout/);
      const large = await run('exec yes " "', ...argv, '--context=a', '--byte-budget=1000');
      expect(large.code).toBe(1);
      expect(large.said).toMatch(/more than the byte budget of 1\.0 kB.*--byte-budget/);
    },
  );

  it.each([
    [['usage', '--kubeconfig', join(folder, 'missing')], 'missing does not exist'],
    [['get', 'pods', '--kubeconfig', join(folder, 'missing')], 'missing does not exist'],
    [
      ['get', 'pods', '--kubeconfig=a', '--explain'],
      'etcd requests of a list: leave out --explain',
    ],
    [['get', 'pods', '--context=a', '--serve-from=watch-cache'], 'leave out --serve-from'],
    [['get', 'pods', '--server-counters'], '--server-counters needs --context'],
    [['run', '-', '--server-counters'], '--server-counters needs --context'],
    [['get', 'pods', '--kubeconfig=a', '--metrics=m'], '--kubeconfig reads through an API server'],
    [
      ['run', '-', '--context=a', '--feature-gates=EtcdRangeStream=true'],
      'leave out --feature-gates',
    ],
    [['resources', '--context=a', '--snapshot=b'], 'leave out the flags that name an etcd'],
    [['token', 'check', 'e30', '--context=a', '--endpoints=b:1'], 'leave out the flags that name'],
    [['metrics', '--kubeconfig='], '--kubeconfig is empty'],
    [['usage', '--context', 'a', '--endpoints', 'b:1'], 'leave out the flags that name an etcd'],
    [['metrics', 'file', '--context', 'a'], 'leave out the files'],
    [['usage', '--context='], '--context is empty'],
  ])('refuses %j', async (argv, why) => {
    expect(await run('', ...argv)).toMatchObject({
      code: 2,
      said: expect.stringContaining(why) as unknown,
    });
  });
});
