/** `usage --metrics` and `usage --context`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { runApp } from '#cli/app';
import { kubeconfigText, startFakeApiServer } from '#test/apiServer/fakeApiServer';
import { tempFolder } from '#test/tempFolder';
import { keptContext } from './support';

const NOW_S = 1_800_000_000;

async function run(input: string | Buffer, ...flags: string[]) {
  const stdin = Readable.from([Buffer.from(input)]);
  const kept = keptContext({ stdin, clock: { now: () => NOW_S * 1000, monotonic: () => 0 } });
  const code = await runApp(['usage', ...flags], kept.context, '0');
  const printed = kept.rows.join('');
  return { code, printed, flat: printed.replace(/\s+/g, ' '), said: kept.notes.join('\n') };
}

const textOf = (lines: readonly string[]): string => `${lines.join('\n')}\n`;
const read = (lines: readonly string[], ...flags: string[]) =>
  run(textOf(lines), '--metrics=-', ...flags);
const json = async (lines: readonly string[]): Promise<unknown> =>
  JSON.parse((await read(lines, '-o', 'json')).printed);

const count = (resource: string, value: number): string =>
  `apiserver_storage_objects{resource="${resource}"} ${value}`;
const size = (resource: string, value: number): string =>
  `apiserver_resource_size_estimate_bytes{group="",resource="${resource}"} ${value}`;
const database = (bytes: number): string =>
  `apiserver_storage_size_bytes{storage_cluster_id="etcd-0"} ${bytes}`;
const etcd = (operation: string, type: string, value: number): string =>
  `etcd_requests_total{operation="${operation}",type="${type}"} ${value}`;
const request = (labels: string, value: number): string =>
  `apiserver_request_total{${labels}} ${value}`;
const ranFor = (seconds: number, ago = 0): string[] => [
  `process_start_time_seconds ${NOW_S - ago - seconds}`,
  `go_memstats_last_gc_time_seconds ${NOW_S - ago}`,
];
const whole = ['namespaces', 'podtemplates', 'limitranges', 'serviceaccounts'].map((name) =>
  count(name, 0),
);
const pods = [count('pods', 100), size('pods', 3e6)];

describe('the caveats', () => {
  const eks = 'kubernetes_build_info{git_version="v1.33.2-eks-1a2b3c4"} 1';

  it.each([
    [[...pods, ...ranFor(600)], ", etcd's quota", 'may be 2 min old'],
    [[...pods, eks, ...ranFor(600, 3600)], '', 'may be 1 h 2 min old'],
    [[...pods, eks, count('events', -1)], ', some counts, some sizes', 'are of unknown age'],
    [[count('pods', 1), eks], ', sizes', 'are of unknown age'],
  ])('name the gaps and the age, without reasons (%#)', async (lines, gaps, age) => {
    const unwrapped = (await read(lines)).printed.replaceAll('\n  ', ' ');
    expect(unwrapped.trimEnd().split('\n').slice(-3)).toEqual([
      expect.stringMatching(/^Total: /),
      `This source does not show: old revisions, alarms, individual objects, who writes them${gaps}.`,
      `Figures ${age}. --verbose says why, and how to see more.`,
    ]);
  });

  it('count the failed writes', async () => {
    const failed = 'etcd_request_errors_total{operation="update",type="pods"} 2';
    const { flat } = await read([...pods, etcd('update', 'pods', 9), failed]);
    expect(flat).toContain('2 failed or cancelled writes to etcd');
  });
});

describe('the verdict', () => {
  it.each([
    [
      'all sizes',
      [...whole, ...pods],
      'The largest resource is pods: about 3.0 MB in 100 objects, 100 % of all.',
    ],
    [
      'Events without a size',
      [...whole, ...pods, count('events', 9), size('events', -1)],
      'The largest resource of known size is pods: about 3.0 MB in 100 objects. The size of events is unknown, and might be larger.',
    ],
    [
      'a count of -1',
      [...whole, ...pods, count('secrets', -1), size('secrets', 0)],
      'The largest resource of known size is pods: about 3.0 MB in 100 objects. The size of secrets is unknown,',
    ],
    [
      'a few lines',
      pods,
      'The largest resource of known size is pods: about 3.0 MB in 100 objects. Resources without a size',
    ],
    [
      'counts alone',
      [...whole, count('pods', 9999)],
      'Sizes are unknown, and counts do not show what takes the space.',
    ],
    [
      'a count that is large in itself',
      [...whole, count('pods', 10_000)],
      'The resource pods has the most objects (10,000), but sizes are unknown.',
    ],
    [
      'some counts',
      [count('pods', -1), count('nodes', 40_000), count('secrets', 2)],
      'The resource nodes has the most objects of the 2 counted resources (40,000), but sizes are unknown. The count of pods is unknown.',
    ],
    ['no count', [count('pods', -1)], 'The count of pods is unknown.'],
    [
      'an old name',
      ['etcd_object_counts{resource="pods"} 8'],
      'The resource pods has 8 objects, of unknown size.',
    ],
    [
      'a large file',
      [...whole, ...pods, database(9e8)],
      'The database file has 900.0 MB, but the objects of known size take only about 3.0 MB: the rest is history, free space or keys that this server does not count.',
    ],
    [
      'sizes that are a tiny part of the file',
      [...whole, count('pods', 3), size('pods', 3e4), count('secrets', 900), database(25e6)],
      'The size of secrets is unknown.',
    ],
    [
      'tiny sizes beside a large count',
      [...whole, count('pods', 3), size('pods', 3e4), count('secrets', 19_000), database(25e6)],
      'The resource secrets has the most objects (19,000), of unknown size. The database file has 25.0 MB, but the objects of known size take only about 30.0 kB: the rest is history, free space or other objects.',
    ],
    [
      'a full file',
      [database(2.1e9)],
      "The database file has 2.1 GB (98 % of etcd's default quota of 2 GiB; this cluster's limit is unknown).",
    ],
    [
      'a file near 8 GiB',
      [database(8.5e9)],
      "The database file has 8.5 GB (99 % of etcd's suggested maximum of 8 GiB; this cluster's limit is unknown).",
    ],
    ['a raised quota', [database(6e9)], 'The database file has 6.0 GB.'],
  ])('of %s', async (_, lines, first) => {
    const { code, flat } = await read(lines, '--verbose');
    const { verdict } = (await json(lines)) as { verdict: { sentences: string[] } };
    expect([code, verdict.sentences.join(' ').slice(0, first.length)]).toEqual([0, first]);
    expect(flat).toContain(first);
    expect(flat).toMatch(/cannot show etcd's old revisions.*usage --snapshot.*audit/);
  });

  it.each([
    ['v1.33.2-eks-1a2b3c4', 2.1e9, '2.1 GB.'],
    ['v1.33.2-eks-1a2b3c4', 8.5e9, "8.5 GB (99 % of EKS's standard limit of 8 GiB)."],
    ['v1.33.5-gke.100', 2.1e9, '2.1 GB.'],
    ['v1.33.5-gke.100', 5.4e9, "5.4 GB (90 % of GKE's limit of 6 GB)."],
  ])('uses the limit of %s for %d bytes, and advises no snapshot', async (version, bytes, text) => {
    const { flat } = await read(
      [`kubernetes_build_info{git_version="${version}"} 1`, database(bytes)],
      '--verbose',
    );
    expect(flat).toContain(`The database file has ${text}`);
    expect(flat).not.toMatch(/snapshot|etcdctl|limit is unknown/);
  });

  it.each([
    ['v1.33.2-eks-1a2b3c4', 8.5e9, /Only EKS can shrink the file/],
    ['v1.33.5-gke.100', 5.4e9, /Only GKE can shrink the file/],
    ['v1.33.2', 2.1e9, /compacted and defragmented/],
  ])('says what happens at the limit of %s, and what to do', async (version, bytes, step) => {
    const info = `kubernetes_build_info{git_version="${version}"} 1`;
    const { flat } = await read([info, database(bytes)], '--verbose');
    expect(flat).toMatch(/At the limit, the cluster refuses .* Back those up, then delete them/);
    expect(flat).toMatch(step);
    expect((await read([info, database(1e9)], '--verbose')).flat).not.toContain('At the limit');
  });

  it('does not trust the counts that a server took while it started', async () => {
    const lines = [...whole, count('pods', 0), size('pods', 0), etcd('create', 'pods', 500)];
    expect(await json([...lines, ...ranFor(50)])).toMatchObject({
      uncounted: [{ resource: 'pods' }],
    });
    expect(await json([...lines, ...ranFor(500)])).toMatchObject({ uncounted: [] });
  });
});

it('shows Events and unknown counts beyond --top', async () => {
  const lines = [count('pods', 9), count('secrets', 8), count('events', 7), count('nodes', -1)];
  expect((await read(lines, '--top=1')).flat).toContain('pods 9 events 7 nodes – 1 more row');
  expect((await read(lines, '-o', 'csv')).printed).toContain('\r\nnodes,,\r\n');
});

it('shows a resource with a size but no count once', async () => {
  const { printed } = await read([size('secrets', 9e7), size('pods', 4e7), count('nodes', -1)]);
  expect(printed.match(/^(secrets|pods|nodes)(?= )/gm)).toEqual(['secrets', 'pods', 'nodes']);
});

it('shows the large resources, then those of unknown size, and folds the tiny ones', async () => {
  const tiny = Array.from({ length: 20 }, (_, i) => [count(`t${i}`, 1), size(`t${i}`, 100)]).flat();
  const { printed } = await read([
    ...whole,
    ...tiny,
    ...pods,
    count('events', 9),
    count('nodes', -1),
  ]);
  const [verdict = '', table = ''] = printed.split('\n\n');
  expect(verdict).toMatch(
    /^The largest resource of known size is pods: about 3\.0 MB[^.]*\.[^.]*larger\.$/,
  );
  expect(table.split('\n').map((line) => line.split(' ')[0])).toEqual([
    'RESOURCE',
    'pods',
    'events',
    'nodes',
    '24',
  ]);
});

describe('writes', () => {
  it('leave out failures, and have their span, rate and age', async () => {
    const { flat } = await read(
      [
        ...ranFor(600, 7200),
        etcd('update', 'leases.coordination.k8s.io', 90_000),
        etcd('update', 'configmaps', 6010),
        etcd('create', 'configmaps', 50),
        etcd('get', 'pods', 1e6),
        'etcd_request_errors_total{operation="update",type="configmaps"} 10',
        request('code="409",resource="configmaps",verb="POST"', 50),
      ],
      '--verbose',
    );
    expect(flat).toMatch(
      /^Apart from leases.* 10 writes to etcd failed or were cancelled since the API server started, about 10 min earlier\./,
    );
    expect(flat).toContain(
      'Apart from leases, most writes went to configmaps: 6,000, 10.0 a second.',
    );
    expect(flat).toMatch(
      /about 10 min earlier: .* leases\S+ \(heartbeats\) 90,000 150 .*UTC, 2 h ago/,
    );
  });

  it('name the likely source of history by bytes, not by count', async () => {
    const maps = [
      count('configmaps', 10),
      size('configmaps', 1e6),
      etcd('update', 'configmaps', 2000),
    ];
    const { flat } = await read(
      [...whole, ...pods, ...maps, etcd('update', 'pods', 3000), database(4e8)],
      '--verbose',
    );
    expect(flat).toContain(
      'history is configmaps: 2,000 updates, about 200 MB at their average size, unless they were compacted.',
    );
  });

  it('name no source of history that explains little of the file', async () => {
    const { flat } = await read([...whole, ...pods, etcd('update', 'pods', 600), database(4e8)]);
    expect(flat).not.toContain('likely source');
  });

  it('accuse no resource of a quiet cluster', async () => {
    const { flat } = await read([...ranFor(600), etcd('update', 'pods', 60)]);
    expect(flat).toMatch(/^No resource is written even once a second/);
  });

  it('of clients count only if they store something', async () => {
    const lines = [
      request('code="201",resource="events",verb="POST"', 1),
      request('code="201",group="events.k8s.io",resource="events",verb="POST"', 2),
      request('code="201",resource="pods",subresource="binding",verb="POST"', 2),
      request('code="201",dry_run="All",resource="pods",verb="POST"', 50),
      request('code="403",resource="pods",verb="DELETE"', 50),
      request('code="201",resource="serviceaccounts",subresource="token",verb="POST"', 50),
      request(
        'code="201",group="authorization.k8s.io",resource="subjectaccessreviews",verb="POST"',
        50,
      ),
    ];
    expect(await json(lines)).toMatchObject({
      mostWritten: [
        { resource: 'events', creates: 3 },
        { resource: 'pods', writes: 2, updates: 2 },
      ],
      failedWrites: null,
    });
  });

  it('add up over servers, which counts do not', async () => {
    const server = (seconds: number) => [
      count('pods', 5),
      etcd('update', 'pods', 1000),
      ...ranFor(seconds),
    ];
    expect(await json([...server(1000), ...server(500)])).toMatchObject({
      resources: [{ objects: 5 }],
      mostWritten: [{ writes: 2000, perSecond: 3 }],
    });
  });

  it('come from the later of two scrapes of one server', async () => {
    const at = (writes: number, ago: number) => [
      count('pods', ago),
      etcd('update', 'pods', writes),
      ...ranFor(900 - ago, ago),
    ];
    expect(await json([...at(10, 300), ...at(90, 20)])).toMatchObject({
      resources: [{ objects: 20 }],
      mostWritten: [{ writes: 90 }],
    });
  });
});

it('reads gzip, and skips the prompt above pasted lines', async () => {
  const pasted = gzipSync(textOf(['$ kubectl get --raw /metrics | grep pods', ...pods]));
  const { printed, said } = await run(pasted, '--metrics=-', '-o', 'csv');
  expect(printed).toContain('pods,100,3000000');
  expect(said).toContain('stdin:1: skipped');
});

it.each([
  [['--metrics=-'], 1, 'has no counts of stored objects'],
  [['--metrics='], 2, '--metrics is empty'],
  [['--metrics=no-such-scrape.txt'], 2, 'no-such-scrape.txt'],
  [['--metrics=-', '--context=a'], 2, '--metrics reads a file'],
  [['--metrics=-', '--snapshot=a.db'], 2, '--metrics reads a file'],
])('refuses %j', async (flags, code, text) => {
  const result = await run('up 1\n', ...flags);
  expect([result.code, result.said]).toEqual([code, expect.stringContaining(text)]);
});

describe('through a context', () => {
  const resources = ['pods', 'secrets', 'nodes', 'componentstatuses'].map((name) => ({
    name,
    kind: name,
    verbs: ['list'],
  }));
  const table = (metadata: object) => ({ kind: 'Table', metadata, rows: [{}] });
  const lists = {
    '/api/v1/pods': table({ continue: 'x', remainingItemCount: 1000 }),
    '/api/v1/secrets': table({}),
  };

  /** Refuses all other paths. */
  async function ask(replies: Record<string, unknown>) {
    const all: Record<string, unknown> = {
      '/apis': { groups: [] },
      '/api/v1': { resources },
      ...replies,
    };
    const { url, requests } = await startFakeApiServer(({ url: path = '' }, response) => {
      const reply = all[path.replace(/\?.*/, '')];
      response.statusCode = reply === undefined ? 403 : 200;
      if (path.includes('?')) response.setHeader('Warning', '299 - "this kind is old"');
      response.end(
        typeof reply === 'string' ? reply : JSON.stringify(reply ?? { kind: 'Status', code: 403 }),
      );
    });
    const folder = tempFolder();
    writeFileSync(join(folder, 'config'), kubeconfigText({ server: url }));
    const result = await run('', '--kubeconfig', join(folder, 'config'));
    return { ...result, folder, lists: requests.filter((each) => each.url?.includes('?')) };
  }

  it('is advised by metrics, with the same kubeconfig', async () => {
    const listed = request('verb="LIST",resource="pods",scope="cluster",code="200"', 9);
    const { folder } = await ask({
      '/metrics': textOf([
        ...pods,
        listed,
        etcd('list', 'pods', 9),
        'apiserver_storage_list_total{resource="pods"} 9',
        database(2.1e9),
      ]),
    });
    const { context, rows } = keptContext();
    await runApp(['metrics', '--kubeconfig', join(folder, 'config')], context, '0');
    expect(rows.join('')).toMatch(/"etcd-list usage .?--kubeconfig=/);
  });

  it("drops the server's warnings about the resources that it counts", async () => {
    const asked = await ask(lists);
    expect(asked.flat).toContain('pods 1,001');
    expect(asked.said).not.toContain('is old');
  });

  it('counts what the server reports as -1, and asks for no object', async () => {
    const metrics = textOf([count('pods', -1), count('secrets', 3), count('nodes', -1)]);
    const asked = await ask({ ...lists, '/metrics': metrics });
    expect(asked.flat).toContain('pods 1,001 secrets 3 nodes – Total: at least 1,004 objects');
    expect(
      asked.lists.map(({ method, url, headers }) => [method, url, headers.accept]).sort(),
    ).toEqual(
      ['nodes', 'pods'].map((name) => [
        'GET',
        `/api/v1/${name}?limit=1&includeObject=None`,
        expect.stringContaining('as=Table') as unknown,
      ]),
    );
  });

  it('counts what an account may list if it may not read the metrics', async () => {
    const { code, flat } = await ask(lists);
    expect(code).toBe(0);
    expect(flat).toMatch(/may not read \/metrics.*pods 1,001 secrets 1 nodes – Total/);
  });

  it.each([
    { continue: 'x' },
    { continue: 'x', remainingItemCount: -25 },
    { remainingItemCount: 5 },
  ])('shows no count for a first page that ends with %j', async (metadata) => {
    const { flat } = await ask({ ...lists, '/api/v1/pods': table(metadata) });
    expect(flat).toContain('pods –');
  });

  it('fails if the metrics end in the middle of a line', async () => {
    const metrics = textOf([count('secrets', 3), count('pods', 1200)]).slice(0, -3);
    expect(await ask({ ...lists, '/metrics': metrics })).toMatchObject({
      code: 1,
      printed: '',
      said: expect.stringContaining('/metrics ends in the middle of a line') as unknown,
    });
  });

  it('fails if the account may read nothing', async () => {
    expect(await ask({})).toMatchObject({
      code: 1,
      printed: '',
      said: expect.stringContaining('/metrics') as unknown,
    });
  });
});
