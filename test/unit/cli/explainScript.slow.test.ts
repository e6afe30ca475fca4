import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { ExplainAnswer } from '#cli/explain/explainOutput';
import { pod, startFakeCluster } from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

const fileOf = (name: string, lines: readonly string[]): string =>
  join(tempFolder({ [name]: `${lines.join('\n')}\n` }), name);

const explain = (lines: readonly string[], ...flags: string[]) =>
  runCommand(['explain', ...flags, fileOf('job.sh', lines)]);

const answersOf = ({ stdout }: { stdout: string }) => JSON.parse(stdout) as ExplainAnswer[];

/** The cells of the table's rows, without their bars. */
const rowsOf = (stdout: string): string[][] =>
  (stdout.match(/^ +\d+ {2}.*/gm) ?? []).map((row) =>
    row.replace(/[█▏]/g, '').trim().split(/ {2,}/),
  );

const linesOf = (stdout: string): number[] => rowsOf(stdout).map(([line]) => Number(line));

const inNamespace = (kind: string, namespace: string, count: number) =>
  Array.from({ length: count }, (_, i) => {
    const { metadata, ...rest } = pod(`n${i}`, { app: 'web' });
    return { ...rest, kind, metadata: { ...metadata, namespace } };
  });

const startHarbour = (failures: Record<string, number> = {}) =>
  startFakeCluster(
    [
      ...inNamespace('Event', 'dock', 3),
      ...inNamespace('Event', 'quay', 9),
      ...inNamespace('Pod', 'dock', 4),
    ],
    failures,
  );

const SCRIPT = [
  'kubectl get pods -n dock',
  'kubectl get events -n "$1"',
  'kubectl get events -n quay',
  'for pod in $(kubectl get pods -n dock -l "app=$2"); do',
  '  kubectl get events -n dock --field-selector "involvedObject.name=$pod"',
  '  kubectl get secret "$pod" -n dock',
  'done',
  'ssh pier kubectl get services -A',
  'kubectl get "$3" # or kubectl get jobs',
];

describe('explain SCRIPT', () => {
  it('ranks known figures, then bounds, and names the lists in a loop', async () => {
    const { kubeconfig } = await startHarbour();
    const flags = ['--kubeconfig', kubeconfig, '--kubernetes-version=1.38'];
    const { code, stdout } = await explain(SCRIPT, ...flags);

    expect(code).toBe(0);
    expect(
      rowsOf(stdout)
        .slice(0, 3)
        .map((cells) => cells.slice(0, 4)),
    ).toEqual([
      ['3', 'events', 'etcd', '9'],
      ['5', 'events', 'etcd', '3'],
      ['2', 'events', 'etcd', 'up to ~12'],
    ]);
    expect(linesOf(stdout).at(-1)).toBe(6);
    for (const line of [
      'Most keys from etcd: line 3, events, 9 keys',
      'Might have the most: line 2, events, up to ~12 keys',
      'No price, so not compared: line 9',
      'Lines 5, 6: the cost is for each pass of the loop on line 4.',
      'Line 8: with ssh it may read another cluster, so it is not measured.',
      '  Line 9: its resource is a variable.',
      '  Line 9: it is in a comment.',
    ]) {
      expect(stdout.split('\n')).toContain(line);
    }
    expect(stdout.match(/^### line \d+/gm)).toEqual(['### line 3']);
  });

  it('sends no stand-in, and nothing for a get by name or another cluster', async () => {
    const { kubeconfig, lists, requests } = await startHarbour();
    const answers = answersOf(await explain(SCRIPT, '--kubeconfig', kubeconfig, '-o', 'json'));

    expect(JSON.stringify(requests.map(({ url }) => url))).not.toMatch(/unknown|Selector/i);
    expect(lists.join()).not.toMatch(/secrets|services/);
    expect(answers.map(({ line }) => line)).toEqual([1, 2, 3, 4, 5, 6, 8, 9, 9]);
    expect(answers[0]?.cost?.sent.objects?.likely).toBe(4);
    expect(answers[1]).toMatchObject({ upperBound: true });
    expect(answers[1]?.answer).toMatch(/^The namespace is unknown/);
    expect(answers[3]?.cost?.sent).not.toHaveProperty('objects');
    expect(answers[4]).toMatchObject({ loop: 4, cost: { etcd: { keys: { likely: 3 } } } });
    expect(answers[6]).toMatchObject({ otherCluster: true });
    expect(answers[7]).toEqual({
      line: 9,
      answer: 'This line has no price: its resource is a variable.',
    });
  });

  it('sends no stand-in, wherever a line has it', async () => {
    const { kubeconfig, requests } = await startHarbour();
    const lines = [
      'kubectl get nodes -n "$stand"',
      'kubectl get pods -A --field-selector "metadata.namespace=$stand"',
      'kubectl get events -A --field-selector "metadata.name=$stand"',
      'kubectl get pods -n a -l "$stand=b"',
      'kubectl get pods -n b -l "app in ($stand)"',
      'kubectl get pods -n "c-$stand"',
      'kubectl get "pods/$stand" -n d',
      'kubectl get --raw "/api/v1/namespaces/$stand/configmaps"',
      'kubectl get --raw "/api/v1/namespaces/$stand"',
      'kubectl delete pods -n e -l "app=$stand"',
      'curl "https://h/api/v1/namespaces/$stand/services"',
      'curl "https://h/api/v1/namespaces/${stand}/secrets"',
      'curl "https://h/api/v1/namespaces/f/pods?fieldSelector=spec.nodeName%3D$stand"',
      'curl "https://h/api/v1/namespaces/g/pods?fieldSelector=spec.nodeName={{stand}}"',
      'curl "https://h/api/v1/namespaces/h/pods?limit=1&continue=$stand"',
      'curl "https://h/api/v1/namespaces/i/pods?resourceVersion=$stand"',
      'curl "https://h/api/v1/namespaces/j/$stand"',
      'curl "https://h/apis/$stand/v1/widgets"',
      'curl "https://h/apis/example.com/$stand/widgets"',
      'curl "https://h/apis/example.com/v1/namespaces/$stand/widgets"',
    ];
    expect((await explain(lines, '--kubeconfig', kubeconfig)).code).toBe(0);
    const sent = requests.map(({ url }) => JSON.stringify(url));
    expect(sent.join()).toContain('/namespaces/a/pods');
    expect(sent.filter((url) => /unknown|stand/i.test(url))).toEqual([]);
  });

  it('takes one sample for each resource and namespace, and at most 20', async () => {
    const [once, often] = [await startHarbour(), await startHarbour()];
    const lines = Array.from({ length: 21 }, (_, i) => `kubectl get pods -n n${i}`);
    await explain(lines, '--kubeconfig', once.kubeconfig);
    const again = [...lines, 'kubectl get po -n n0 -l a=b', 'kubectl get events -n dock'];
    const { stderr } = await explain(again, '--kubeconfig', often.kubeconfig);

    const ofFirst = (lists: string[]) => lists.filter((list) => list === 'n0/pods');
    expect(ofFirst(often.lists)).toEqual(ofFirst(once.lists));
    expect(often.lists).toContain('dock/events');
    expect(often.lists).not.toContain('n19/pods');
    expect(stderr).toContain('no sample for lines 20, 21: a script gets at most 20');
  });

  it('goes on after a list that is refused, and stops after a failure', async () => {
    const lines = ['kubectl get events -A', 'kubectl get pods -n dock'];
    for (const status of [400, 403]) {
      const refuses = await startHarbour({ events: status });
      const goesOn = await explain(lines, '--kubeconfig', refuses.kubeconfig);
      expect(goesOn.stderr).toContain('no sample for line 1:');
      expect(refuses.lists).toContain('dock/pods');
    }

    const fails = await startHarbour({ events: 401 });
    const stops = await explain(lines, '--kubeconfig', fails.kubeconfig);
    expect(stops).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('stopped measuring') as unknown,
    });
    expect(fails.lists).not.toContain('dock/pods');
  });

  it('measures a line that names the context of the source', async () => {
    const { kubeconfig } = await startHarbour();
    const lines = [
      'kubectl --context=prod get pods -n dock',
      'kubectl --context=pier get pods -n dock',
    ];
    const flags = ['--kubeconfig', kubeconfig, '--context=prod', '-o', 'json'];
    const answers = answersOf(await explain(lines, ...flags));
    expect(answers.map(({ cost }) => cost?.sent.objects?.likely)).toEqual([4, undefined]);
  });

  it('guesses without counts, and explains every list with --verbose', async () => {
    const lines = ['kubectl get pods -n dock', 'kubectl get pods -A', 'kubectl get events -n dock'];
    const { stdout } = await explain(lines, '--verbose');
    expect(stdout).toMatch(/^For Kubernetes since 1.34; for another, set --kubernetes-version/);
    expect(stdout).toContain('our guess for the costliest: line 3, events, served by etcd');
    expect(stdout.match(/(?<=^### line )\d+/gm)).toEqual(['3', '2', '1']);
  });

  it('bounds the later pages of a list whose matches are unknown', async () => {
    const lines = ['kubectl get pods -A -l "app=$1"', 'kubectl get pods -A'];
    const { stdout } = await explain(lines, '--keys=2000', '--kubernetes-version=1.32');
    expect(rowsOf(stdout).map(([line, , , keys]) => [line, keys])).toEqual([
      ['2', '1,500'],
      ['1', 'up to ~1,500'],
    ]);
  });

  it('ranks a list that the cache or etcd may serve below known figures', async () => {
    const lines = ['kubectl get pod a', 'kubectl get pods -A', 'kubectl get events -A'];
    const keysOn = async (...flags: string[]) =>
      rowsOf((await explain(lines, '--keys=2000', ...flags)).stdout).map(([, , , keys]) => keys);
    expect(await keysOn('--kubernetes-version=1.34')).toEqual(['2,000', '0 or 1,500', '1']);
    expect(await keysOn('--kubernetes-version=1.38')).toEqual(['2,000', '0', '0']);
    expect(await keysOn()).toEqual(['2,000', '0 or 1,500', '0 or 1']);
  });

  it('ranks an uncertain figure by its lowest number', async () => {
    const queries = ['limit=5', 'limit=500&labelSelector=a=b', 'limit=600'];
    const lines = queries.map((query) => `kubectl get --raw '/api/v1/events?${query}'`);
    const { stdout } = await explain(lines, '--keys=2000', '--kubernetes-version=1.34');
    expect(rowsOf(stdout).map(([, , , keys]) => keys)).toEqual(['600', '500 to 2,000', '5']);
  });

  it('counts the matches of a list that has its sample alone, and looks up a custom resource', async () => {
    const lines = ['kubectl get pods -A -l app=none', 'kubectl get pods -n nowhere'];
    const file = fileOf('job.sh', [...lines, 'kubectl get widgets -A']);
    const flags = ['--measure', '--kubernetes-version=1.38'];
    const { stdout } = await runCommand([
      'demo',
      '--pods=40',
      'explain',
      ...flags,
      '-o',
      'json',
      file,
    ]);
    const [pods, , widgets] = answersOf({ stdout });
    expect(pods?.cost?.sent.objects?.likely).toBe(0);
    expect(widgets?.request).toContain('widgets.example.com');
  });

  it('names the most scans if no list reads etcd', async () => {
    const lines = ['kubectl get pods -A', 'kubectl get pod a'];
    const { stdout } = await explain(lines, '--keys=20', '--kubernetes-version=1.34');
    expect(stdout).toContain(
      'No priced list reads etcd. Most objects scanned: line 1, pods, 20 scanned',
    );
  });

  it('names describe under the headline, or above a single answer', async () => {
    const lines = ['kubectl describe nodes', 'kubectl get pods -A', '# kubectl get pods'];
    const named =
      'Line 1: not priced. kubectl describe can list Events from etcd, once for each object.';
    const two = await explain(
      [...lines, 'kubectl get nodes'],
      '--keys=20',
      '--kubernetes-version=1.38',
    );
    expect(two.stdout.split('\n').slice(1, 4)).toEqual([
      expect.stringMatching(/^No priced list reads etcd/),
      named,
      '',
    ]);
    expect((await explain(lines)).stdout.split('\n')[0]).toBe(named);
  });

  it('names a delete that lists and has no price', async () => {
    const lines = ['kubectl get ns', 'kubectl delete pods,jobs --all', 'kubectl delete pod "$1"'];
    expect(answersOf(await explain(lines, '-o', 'json')).slice(1)).toEqual([
      { line: 2, answer: 'This line has no price: kubectl delete lists objects too.' },
    ]);
  });

  it('notes a second -l once, in a script and in a command with several types', async () => {
    const command = 'kubectl get configmaps,services -n dock -l a=1 --selector=b=2';
    for (const { stdout, stderr } of [
      await explain([command]),
      await runCommand(['explain', command]),
    ]) {
      expect(rowsOf(stdout).map(([, resource]) => resource)).toEqual(['configmaps', 'services']);
      expect(stderr.match(/line 1: only the last -l counts/g)).toHaveLength(1);
    }
  });

  it('prices kubectl events as the list that it sends', async () => {
    const asGet = await runCommand(['explain', 'kubectl get events -A']);
    expect(await runCommand(['explain', 'kubectl events -A'])).toMatchObject({
      code: 0,
      stdout: asGet.stdout,
    });
  });

  const TWO_GETS = 'kubectl get pods -A\nkubectl get events -A\n';
  it.each([
    [
      'an error',
      `#!/usr/bin/env sh\necho "\netcdserver: mvcc: database space exceeded\n"\n${TWO_GETS}`,
    ],
    ['a usage text', `#!/usr/bin/env sh\ncat <<EOF\nerror: give a name\nEOF\n${TWO_GETS}`],
    ['a comment like that of a query', `#!/usr/bin/env bats\n# @name nightly\nset -e\n${TWO_GETS}`],
    [
      'a large payload',
      `#!/usr/bin/env sh\ncat <<'EOF'\n${`${'QUJD'.repeat(999)}\n`.repeat(280)}EOF\n${TWO_GETS}`,
    ],
    [
      'spaces for the tabs of a Makefile',
      'report:\n    @kubectl get pods -A\n    kubectl get events -A\n',
    ],
  ])('reads a script with %s', async (_, input) => {
    const answers = answersOf(await runCommand(['explain', '-o', 'json', '-'], { input }));
    expect(answers.map(({ request }) => request?.split(' ')[1])).toEqual(['pods', 'events']);
  });

  it.each([
    ['count.py', 'get("https://h/api/v1/pods", {"limit": 3})'],
    ['count.txt', 'page = get("/api/v1/pods", {"limit": 3})'],
    ['count', 'from kube import get\nget(\n    "/api/v1/pods",\n    {"limit": 3})'],
    ['paste', 'import requests\nurl = "/api/v1/pods"\nrequests.get(url, {"limit": 3})'],
  ])('refuses the source code in %s', async (name, code) => {
    expect(await runCommand(['explain', fileOf(name, [code])])).toMatchObject({
      code: 2,
      stdout: '',
    });
  });

  it.each([
    ['a log that says import', 'import started\n10:00:01 fetching /api/v1/pods?limit=7'],
    ['a log of requests', 'import failed\nGET https://h/api/v1/pods?limit=7 200 OK'],
    ['a report with code', '```\nimport os\n```\nIt sends:\n```\nGET /api/v1/pods?limit=7\n```'],
    [
      'a stack trace below its program',
      'import os\nTraceback (most recent call last):\nMax retries exceeded with url: /api/v1/pods?limit=7',
    ],
    ['a log of a call', '2026-03-01T10:00:01Z call_api(GET, "/api/v1/pods?limit=7") took 3s'],
    ['a log without times', 'ERROR ApiError("/api/v1/pods?limit=7")'],
    ['a shell script', '#!/usr/bin/env sh\nwget -qO- https://api.invalid/api/v1/pods?limit=7'],
    ['a shell function', 'function pods() {\n  curl https://api.invalid/api/v1/pods?limit=7\n}'],
    ['a command above a program', 'kubectl get --raw /api/v1/pods?limit=7\n\nimport json'],
  ])('does not take %s for source code', async (_, input) => {
    const { code, stdout } = await runCommand(['explain', '-'], { input });
    expect(code).toBe(0);
    expect(stdout).toContain('LIST pods in all namespaces, limit 7');
  });

  it('names the describe of a runbook that has no get', async () => {
    const runbook = fileOf('nodes.md', ['# Nodes', '', '```sh', 'kubectl describe nodes', '```']);
    const { stdout } = await runCommand(['explain', runbook]);
    expect(stdout).toContain('Line 4: not priced. kubectl describe can list Events');
  });

  const waysOf = async (line: string): Promise<string[]> => {
    const [first] = answersOf(
      await explain([line], '--keys=400', '--object-size=90KiB', '-o', 'json'),
    );
    return first?.cheaper?.map(({ name }) => name) ?? [];
  };

  it.each([
    ['for id in $(cat ids); do kubectl get pods -n dock | grep "$id"; done', true],
    ['while read -r id; do kubectl get pods -n dock | grep "$id"; done', true],
    ['for id in $(cat ids); do kubectl get pods -n dock -l "id=$id"; done', false],
    ['for id in $(cat ids); do kubectl get pods -n dock --context "$id"; done', false],
    ['for id in $(cat ids); do kubectl get pods -n dock --as "$id"; done', false],
    ['for try in 1 2 3; do kubectl get pods -n dock; sleep 5; done', false],
    ['until kubectl get pods -n dock | grep Running; do :; done', false],
  ])('knows whether to advise one read before %j', async (line, isAdvised) => {
    expect((await waysOf(line)).includes('beforeLoop')).toBe(isAdvised);
  });

  it.each([
    ['-o name', true],
    [`-o "jsonpath={.items[*].$1}"`, true],
    ['-o name --sort-by=.type', false],
    ['-o yaml', false],
    ['', false],
  ])("knows whether kubectl's table is cheaper than %j", async (flags, isAdvised) => {
    const ways = await waysOf(`kubectl get secrets -n dock ${flags}`);
    expect(ways.includes('metadataOnly')).toBe(isAdvised);
  });

  it('gives a single list the answer that it gets alone', async () => {
    const alone = await runCommand(['explain', 'kubectl get pods -A -l app=web']);
    const { stdout } = await explain(['set -eu', 'n=$(kubectl get pods -A -l app=web | wc -l)']);
    expect(stdout).toBe(alone.stdout);
  });

  it('keeps the requests that are no kubectl get', async () => {
    const lines = [
      'kubectl get nodes',
      'GET /api/v1/services',
      'curl -s "$API/api/v1/pods?limit=5"',
      'curl -s https://chat.example/hook',
      'curl -s "$API/api/v1/namespaces/$NS/events"',
      'kubectl delete jobs -n dock -l done=yes',
    ];
    expect(linesOf((await explain(lines)).stdout).toSorted()).toEqual([1, 2, 3, 5, 6]);
  });

  it('prices a curl on several lines once', async () => {
    const lines = ['kubectl get nodes', 'curl -s \\', '  https://h/api/v1/pods'];
    expect(answersOf(await explain(lines, '-o', 'json')).map(({ line }) => line)).toEqual([1, 2]);
  });

  it('first explains an error that a Markdown file quotes', async () => {
    const lines = ['```', 'kubectl get nodes', 'kubectl get pods', '```'];
    const file = fileOf('notes.md', [...lines, 'etcdserver: mvcc: database space exceeded']);
    expect(answersOf(await runCommand(['explain', '-o', 'json', file]))).toMatchObject([
      { reason: 'etcd-full' },
      { line: 2 },
      { line: 3 },
    ]);
    expect((await runCommand(['explain', file])).stdout).toMatch(/quota[^]*\nLINE /);
  });

  it('exits with 2 if no line has a price, and shows no token', async () => {
    expect(await explain(['kubectl get "$1"'])).toMatchObject({
      code: 2,
      stdout: 'No price\n  Line 1: its resource is a variable.\n',
    });
    const { stdout } = await explain(['kubectl get ns --token=hush0123456789', 'kubectl get pv']);
    expect(stdout).not.toContain('hush');
  });
});

it('says that a watch from a resourceVersion may get 410, and one from now does not', async () => {
  const answer = async (options: string): Promise<string> =>
    (await runCommand(['explain', '-o', 'json', `/api/v1/pods?watch=1&${options}`])).stdout;
  expect(await answer('resourceVersion=1196')).toMatch(
    /or 410 Gone .* Start the watch from a list's resourceVersion/,
  );
  expect(await answer('sendInitialEvents=false&resourceVersionMatch=NotOlderThan')).toContain(
    'only later changes',
  );
});

it('does not call -o an ignored flag, since it changes the price', async () => {
  const warning = async (format: string): Promise<string> =>
    (await runCommand(['explain', `kubectl get secrets -A -o ${format}`])).stderr;
  expect(await warning('name')).toBe('');
  expect(await warning('wide')).toBe('');
});

it('does not take one indented command below a title for a Makefile', async () => {
  const input = 'Steps:\n  kubectl get pods -A\n';
  expect(await runCommand(['explain', '-'], { input })).toMatchObject({ code: 2, stdout: '' });
});

it('does not advise moving a watch before its loop', async () => {
  const loop = 'for id in a b; do kubectl get pods -n dock -w; done';
  const { stdout } = await explain([loop], '-o', 'json');
  expect(stdout).toContain('pods');
  expect(stdout).not.toContain('beforeLoop');
});

it('ranks the list that returns more first, if two scan as much', async () => {
  const lines = [
    'while true; do kubectl get pods -A -l "app=$1"; done',
    'while true; do kubectl get pods -A; done',
  ];
  const { stdout } = await explain(lines, '--keys=3000', '--kubernetes-version=1.38');
  expect(stdout).toMatch(/Most objects scanned: line 2,/);
  expect(stdout).toContain('a selector has a variable, so the rows are not counted');
});

it('gives no reason for a command that a function from another file may run', async () => {
  const script = ['#!/bin/sh', '. ./env.sh', 'k get pods -l app=web'];
  expect((await explain(script)).stdout).toContain('No price\n  Line 3.\n');
  expect(answersOf(await explain(script, '-o', 'json'))).toEqual([
    { line: 3, answer: 'This line has no price.' },
  ]);
});
