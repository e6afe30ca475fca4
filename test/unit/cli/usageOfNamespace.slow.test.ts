/** `usage -n NAMESPACE` on a context: every kind feeds one report. */
import { readFileSync } from 'node:fs';
import { describe, expect, it, vi } from 'vitest';
import type { Context } from '#cli/context';
import { confirmLargeNamespace } from '#cli/sources/confirmFullRead';
import type { UsageDocument } from '#cli/usage/etcdFormats';
import { systemClock } from '#common/time/clock';
import type { KindsServer } from '#engine/sources/apiServer/everyKind/everyKindStore';
import { namespaceUsage } from '#engine/sources/usage/namespaceUsage';
import { expiring, refusal, startKindsCluster, type Override } from '#test/apiServer/kindsCluster';
import { object, type KubeJson } from '#test/objects/kubeObjects';
import { runCommand } from '#test/processes/inProcess';
import { useServer } from '#test/processes/lspClient';
import { askTool } from './mcp/ask';

// A lower limit keeps a namespace that needs consent small.
vi.mock('#engine/sources/usage/readBudget', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  MAX_USUAL_BYTES: 2_000_000,
}));

const many = (length: number, each: (i: number) => KubeJson): KubeJson[] =>
  Array.from({ length }, (_, i) => each(i));
const writtenBy = (manager: string) => ({ managedFields: [{ manager }] });
const secret = (name: string, metadata = {}): KubeJson => ({
  ...object('v1 Secret', name, undefined, metadata),
  data: { password: 'cGx1bS1rZXR0bGU' },
});
const release = (name: string, revisions: number): KubeJson[] =>
  many(revisions, (i) => secret(`sh.helm.release.v1.${name}.v${i + 1}`, writtenBy('Helm')));
const ledgers = (count: number, kB: number): KubeJson[] =>
  many(count, (i) =>
    object(
      'red.example.com/v1 Ledger',
      `day-${i}`,
      { text: 'x'.repeat(1000 * kB) },
      writtenBy('clerk'),
    ),
  );
const SMALL = [object('v1 ConfigMap', 'settings'), object('v1 Service', 'web')];
const FORBIDDEN = refusal(403, 'Forbidden');

const answering =
  (path: RegExp, reply = FORBIDDEN): Override =>
  ({ pathname, search }) =>
    path.test(pathname + search) ? reply : undefined;

async function cluster(objects: KubeJson[], override?: Override) {
  const server = await startKindsCluster(objects, override, ['x.example.com/v1 Gauge unwatched']);
  const flag = `--kubeconfig=${server.kubeconfig}`;
  const usage = async (...words: string[]) => {
    const result = await runCommand(['usage', '-n', 'shop', ...words, flag]);
    return { ...result, text: result.stdout.replace(/\s+/g, ' ') };
  };
  const json = async () => JSON.parse((await usage('-ojson')).stdout) as UsageDocument;
  return { ...server, flag, usage, json };
}

describe('what is read', () => {
  it('counts each object of the namespace once, and lists only the metadata of Secrets', async () => {
    const others = [
      object('v1 Event', 'web.1'),
      object('events.k8s.io/v1 Event', 'web.1'),
      object('v1 ConfigMap', 'far', {}, { namespace: 'dock' }),
    ];
    const { json, lists } = await cluster([...SMALL, ...others, ...ledgers(25, 1), secret('a')]);
    const { resources, total, exact, read } = await json();
    expect(Object.fromEntries(resources.map((it) => [it.resource, it.objects]))).toEqual({
      'ledgers.red.example.com': 25,
      configmaps: 1,
      services: 1,
      events: 1,
      secrets: 1,
    });
    expect([total.objects, total.unsizedObjects, read.keys, exact]).toEqual([29, 1, 29, false]);
    expect(total.averageBytes).toBe(Math.round(Number(total.bytes) / 28));
    expect(lists.filter(({ isWhole }) => !isWhole).map(({ name }) => name)).toEqual(['secrets']);
  });

  it('is exact without Secrets and gaps, and then says nothing of either', async () => {
    const { json, usage } = await cluster(SMALL);
    expect((await json()).exact).toBe(true);
    const { text, stderr, code } = await usage();
    expect(text).toMatch(
      /^The namespace shop has 2 objects with \d+ B of JSON\. The ConfigMap shop\/settings takes .* of the data read \(/,
    );
    expect(text + stderr).not.toMatch(/Secrets|altogether|not fully/);
    expect(code).toBe(0);
  });

  it('says that an empty namespace does not exist', async () => {
    const { flag } = await cluster([]);
    const { stdout } = await runCommand(['usage', '-n', 'shpo', flag]);
    expect(stdout).toMatch(/^No objects were found\.\s+The namespace shpo does not exist\./);
  });
});

describe('the writers of objects with one name', () => {
  const reports = (count: number, stem: string, manager: string, kB: number): KubeJson[] =>
    many(count, (i) =>
      object(
        'v1 ConfigMap',
        `report-${stem}${i}`,
        { a: 'x'.repeat(1000 * kB) },
        writtenBy(manager),
      ),
    );

  it.each([
    [
      'two, if few large objects have the bytes',
      70,
      'bulk',
      /by bulk \(2 with \S+ kB\) and drip \(300 with /,
    ],
    ['one, if it wrote the large and the small', 700, 'drip', /written by drip /],
    [
      'two, if another wrote a few small objects',
      0,
      'bulk',
      /written by drip \(300\) and bulk \(2\)/,
    ],
  ])('are %s', async (_, kB, manager, writers) => {
    const objects = [...reports(300, '1', 'drip', 0), ...reports(2, '9', manager, kB)];
    expect((await (await cluster(objects)).usage()).text).toMatch(writers);
  });
});

describe('objects that are being deleted', () => {
  const deleted = { deletionTimestamp: '2026-01-02T03:04:05Z' };
  const terminating = { status: 200, body: object('v1 Namespace', 'shop', undefined, deleted) };
  const active = { status: 200, body: object('v1 Namespace', 'shop') };

  it.each([
    ['a Service', object('v1 Service', 'old', undefined, deleted), terminating, 1, true],
    ['a Secret', secret('old', deleted), terminating, 1, true],
    ['a Secret of an active namespace', secret('old', deleted), active, 1, false],
    ['a Secret of a refused namespace', secret('old', deleted), FORBIDDEN, 1, false],
    ['nothing', secret('new'), terminating, 0, false],
  ])(
    'are named, and only then is the Namespace read: %s',
    async (_, added, reply, reads, isTerminating) => {
      const override = vi.fn(answering(/^\/api\/v1\/namespaces\/shop(\?|$)/, reply));
      const { text, code } = await (await cluster([...SMALL, added], override)).usage();
      expect(override.mock.results.filter(({ value }) => value !== undefined)).toHaveLength(reads);
      expect(text.includes('is being deleted.')).toBe(reads > 0);
      expect([text.includes('The namespace shop is Terminating.'), code]).toEqual([
        isTerminating,
        0,
      ]);
    },
  );
});

describe('Secrets', () => {
  const server = useServer();

  it('have the writer of most of them, however large the metadata of the others', async () => {
    const annotated = { ...writtenBy('bulk'), annotations: { note: 'x'.repeat(20_000) } };
    const { usage, json } = await cluster([
      ...many(30, (i) => secret(`token-1${i}`, writtenBy('drip'))),
      ...many(3, (i) => secret(`token-9${i}`, annotated)),
    ]);
    expect((await json()).families).toMatchObject([{ objects: 33, writer: 'drip' }]);
    expect((await usage()).text).toContain(
      '33 secrets named token-* are of unknown size, written by drip (30) and bulk (3).',
    );
  });

  it.each([
    [
      7,
      /size\. 7 secrets named token-\* are of unknown size\. 6 ledgers named day-\* take 100 % of the non-Secret data read /,
    ],
    [
      6,
      /size\. 6 ledgers .* 6 secrets named token-\* are of unknown size\. Resources \(shares leave out Secrets\):/,
    ],
  ])('have their largest part named, and first if they are more: %i', async (count, opening) => {
    const tokens = many(count, (i) => secret(`token-${i}`));
    const { usage } = await cluster([...ledgers(6, 1), ...tokens, ...release('gate', 3)]);
    const { text } = await usage();
    expect(text).toMatch(opening);
    expect(text).not.toContain('Helm');
  });

  it('of many small Helm releases are one part', async () => {
    const { usage } = await cluster(['gate', 'till', 'cart'].flatMap((name) => release(name, 18)));
    expect((await usage()).text).toContain(
      '54 secrets of 3 Helm releases are of unknown size, written by Helm.',
    );
  });

  it('are not folded away on the page behind the groups that have a size', async () => {
    const maps = ['ash', 'elm', 'fir', 'oak', 'yew', 'box'].flatMap((stem) =>
      many(3, (i) => object('v1 ConfigMap', `${stem}-${i}`)),
    );
    const { kubeconfig } = await cluster([...maps, ...release('gate', 3)]);
    const client = await server.start();
    await client.request('etcdList/connectContext', { context: 'prod', kubeconfig });
    const scope = { resource: '', namespace: 'shop' };
    const [, families] = (
      await client.request('etcdList/usage', { runId: 'u', isExact: false, scope })
    ).tables;
    expect([families?.rows.length, families?.firstRows]).toEqual([7, 6]);
    expect(families?.rows[5]?.cells[0]?.text).toBe('secrets, Helm release gate');
  });

  it('have an unknown size in every format, and shares say that they leave them out', async () => {
    const { usage, json } = await cluster([...ledgers(6, 1), ...release('gate', 20)]);
    const { text, stderr } = await usage('--top=1');
    expect(text).toMatch(
      /^The namespace shop has 6 objects with \S+ kB of JSON, and 20 Secrets of unknown size\./,
    );
    expect(text).toMatch(/Resources \(shares leave out Secrets\):.* secrets 20 – – – –/);
    expect(text).toMatch(/Helm release gate 20 – /);
    expect(stderr).toMatch(/downloads their values, run: etcd-list usage secrets -n shop /);
    expect((await usage('-ocsv')).stdout).toMatch(/^secrets,shop,20,,,,,\r?$/m);
    const { resources, families, largestObjects } = await json();
    expect(resources.at(-1)).toMatchObject({
      resource: 'secrets',
      bytes: null,
      largestBytes: null,
    });
    expect(families.at(-1)).toMatchObject({ objects: 20, bytes: null, writer: 'Helm' });
    expect(largestObjects.map(({ resource }) => resource)).not.toContain('secrets');
  });

  it('give a Helm release with 20 revisions its card, before the cards by size', async () => {
    const tokens = many(30, (i) => secret(`token-${i}`));
    const releases = [...release('gate', 20), ...release('cart', 19), ...release('till', 21)];
    const { json, usage } = await cluster([...ledgers(30, 40), ...releases, ...tokens]);
    expect((await json()).findings).toMatchObject([
      { title: 'Helm release till in shop keeps many revisions' },
      {
        figures: ['20 secrets of unknown size', 'written by Helm'],
        summary: 'The revisions of Helm release gate in shop are 20 secrets of unknown size.',
      },
      {
        title: 'ledgers named day-* pile up in shop',
        figures: expect.arrayContaining(['100 % of the non-Secret data read (1.2 MB)']) as string[],
      },
    ]);
    expect((await usage()).text).not.toContain('cart');
    expect((await usage('--top=0')).text).toContain('Helm release cart 19');
  });

  it.each([
    ['stop after one page of values', [secret('a')], 'more', 1],
    ['are no failure if there are none', [], '', 0],
  ])('of a server that ignores the Accept header %s', async (_, items, token, expectedCode) => {
    const body = { apiVersion: 'v1', kind: 'SecretList', metadata: { continue: token }, items };
    const { usage, lists } = await cluster(SMALL, answering(/\/secrets\?/, { status: 200, body }));
    const { text, code } = await usage();
    expect(lists.filter(({ name }) => name === 'secrets')).toHaveLength(1);
    expect(text.includes('Failed: secrets (the server sent whole Secrets')).toBe(
      expectedCode === 1,
    );
    expect(code).toBe(expectedCode);
  });

  it('are a part even if they are all there is', async () => {
    const { usage } = await cluster([secret('a')]);
    expect((await usage()).text).toMatch(
      /^The namespace shop has 1 Secret of unknown size\. 1 Secret is of unknown size\./,
    );
  });
});

describe('the total in JSON', () => {
  it('has unknown sizes if there are only Secrets, and a size of 0 if there is nothing', async () => {
    const totalOf = async (objects: KubeJson[]) => (await (await cluster(objects)).json()).total;
    expect(await totalOf([secret('a')])).toMatchObject({ bytes: null, averageBytes: null });
    expect(await totalOf([])).toMatchObject({ bytes: 0, averageBytes: 0 });
  });
});

describe('a kind that cannot be read', () => {
  it('is a named blind spot if the role forbids it', async () => {
    const { usage, json } = await cluster(SMALL, answering(/\/secrets\?/));
    const { text, code } = await usage();
    expect(text).toMatch(/^The namespace shop has at least 2 objects.* Forbidden: secrets\./);
    expect(code).toBe(0);
    expect(await json()).toMatchObject({ exact: false, kinds: { gaps: [{ kinds: ['secrets'] }] } });
    expect((await usage('-ocsv')).stderr).toContain('Forbidden: secrets');
  });

  it('is named with --verbose, however many there are', async () => {
    const { usage } = await cluster(SMALL, answering(/\/(secrets|events|podtemplates|ledgers)\?/));
    expect((await usage()).text).not.toContain('ledgers.red');
    expect((await usage('--verbose')).text).toMatch(/ledgers\.red.*cannot be watched: gauges/);
  });

  it('gives code 1 after the report if it fails, and its objects are not said to have no owner', async () => {
    const lastPage = answering(/ledgers\?.*continue=60/, refusal(500, 'InternalError'));
    const { usage } = await cluster(ledgers(61, 20), lastPage);
    const { text, code, stderr } = await usage();
    expect(text).toMatch(/at least 60 objects.*pile up.*Failed: ledgers\.red/);
    expect(text).not.toContain('no owner');
    expect([code, stderr]).toEqual([1, expect.stringContaining('the report lacks')]);
  });

  it.each([
    [500, 'InternalError'],
    [403, 'Forbidden'],
    [410, 'Expired'],
  ])('has lower bounds and code 1 after a %i on its second page', async (status, reason) => {
    const notes = many(30, (i) => object('v1 ConfigMap', `note-${i}`));
    const secondPage = answering(/ledgers\?.*continue=20/, refusal(status, reason));
    const { usage, json } = await cluster([...ledgers(61, 20), ...notes], secondPage);
    const { text, code } = await usage('--top=0');
    expect(text).toMatch(/Failed: ledgers\.red/);
    expect(text).toMatch(
      /ledgers\.red\S+ ≥ 20 ≥ 404\.0 kB \d+ % \S+ kB ≥ \S+ kB configmaps 30 [^≥]*Related/,
    );
    expect(text).toMatch(/named day-\* ≥ 20 ≥ 404\.0 kB .* named note-\* 30 \d/);
    expect(code).toBe(1);

    const { resources, families } = await json();
    expect(resources.map(({ partial, contents }) => [partial, contents?.exact])).toEqual([
      [true, false],
      [undefined, true],
    ]);
    expect(families.map(({ exact }) => exact)).toEqual([false, true]);
  });

  it('keeps the size of some Secrets unknown, and not a bound', async () => {
    const secondPage = answering(/secrets\?.*continue=20/);
    const { text } = await (await cluster(release('gate', 30), secondPage)).usage('--top=0');
    expect(text).toMatch(/secrets ≥ 20 – – – –.*Helm release gate ≥ 20 – /);
  });

  it('stops a locked-out role after the everyday kinds, unless --yes is given', async () => {
    const { usage, lists } = await cluster(
      ledgers(1, 1),
      answering(/^\/(api\/v1|apis\/apps\/v1)\/namespaces/),
    );
    expect(await usage()).toMatchObject({
      code: 1,
      stdout: '',
      stderr: expect.stringContaining('To try them, add --yes') as string,
    });
    expect(lists.map(({ name }) => name)).not.toContain('secrets');
    expect(await usage('--yes')).toMatchObject({
      code: 0,
      text: expect.stringContaining('at least 1 object') as string,
    });
  });

  it('keeps an empty report from saying that there are no objects', async () => {
    const { usage } = await cluster([], answering(/\/secrets\?/));
    expect((await usage()).text).toMatch(/^No objects were found in the kinds that were read/);
  });

  it('does not call a namespace empty if every kind was refused', async () => {
    const { usage } = await cluster([], answering(/\/namespaces\/[^/]+\/[^/?]+\?/));
    const { text, code } = await usage('--yes');
    expect(text).toMatch(/^No kind could be read, so the content is unknown/);
    expect(code).toBe(1);
  });
});

describe('a token that expires', () => {
  const MIXED = 'the figures may mix several revisions';
  const notes = many(70, (i) => object('v1 ConfigMap', `note-${i}`));

  it.each([[[]], [['configmaps']]])(
    'is replaced by the one that the 410 offers, in usage %j',
    async (resource) => {
      const { usage } = await cluster(notes, expiring(/configmaps$/, '20', '60'));
      const { text, code } = await usage(...resource);
      expect([code, text]).toEqual([0, expect.stringContaining(MIXED)]);
      expect(JSON.parse((await usage(...resource, '-ojson')).stdout)).toMatchObject({
        exact: false,
        total: { objects: 70 },
      });
      expect((await usage(...resource, '-ocsv')).stderr).toContain(MIXED);
    },
  );

  it('is not mentioned if all tokens hold', async () => {
    const { usage } = await cluster(notes);
    expect((await usage()).text + (await usage('configmaps')).text).not.toContain(MIXED);
  });

  it('fails its kind if the offered token is refused too', async () => {
    const { usage, lists } = await cluster(notes, expiring(/configmaps$/, '20', '20.0'));
    const { text, code } = await usage();
    expect(text).toMatch(/at least 20 objects.*Failed: configmaps/);
    expect(text).not.toContain(MIXED);
    expect([code, lists.filter(({ name }) => name === 'configmaps').length]).toEqual([1, 3]);
  });
});

describe('a large namespace', () => {
  async function measure(maxBytes: number, confirmLarge: () => Promise<void>) {
    const { kubeconfig, lists } = await startKindsCluster(ledgers(70, 1));
    const url = /http:\/\/[\d.:]+/.exec(readFileSync(kubeconfig, 'utf8'))?.[0] ?? '';
    const server: KindsServer = {
      async *get(path) {
        yield await (await fetch(url + path)).text();
      },
      clock: systemClock,
      contextNamespace: undefined,
      hasUsersTimeout: false,
    };
    const onProgress = vi.fn();
    const request = {
      signal: new AbortController().signal,
      isExact: false,
      onProgress,
      confirmLarge,
      maxBytes,
    };
    const usage = await namespaceUsage(server, 'shop', request).catch((error: unknown) => error);
    return { usage, onProgress, pages: lists.filter(({ name }) => name.includes('red')).length };
  }

  it.each([
    [10_000, 1],
    [1_000_000, 0],
  ])('above %i bytes is read after %i question', async (maxBytes, questions) => {
    const confirm = vi.fn(() => Promise.resolve());
    const { usage, onProgress } = await measure(maxBytes, confirm);
    expect(usage).toMatchObject({ total: { keys: 70 } });
    expect(confirm).toHaveBeenCalledTimes(questions);
    expect(onProgress).toHaveBeenCalledWith('shop', 0, 0);
    expect(onProgress).toHaveBeenLastCalledWith('shop (9 of 9 kinds done)', 70, expect.any(Number));
  });

  it('gets no further request after a no', async () => {
    const no = new Error('no');
    expect(await measure(10_000, () => Promise.reject(no))).toMatchObject({ usage: no, pages: 1 });
  });

  it('stops without a terminal, and says how to read less', async () => {
    const { usage } = await cluster(ledgers(70, 40));
    const { stdout, stderr } = await usage();
    expect(stdout).toBe('');
    expect(stderr).toMatch(/usage has read about .* use --yes, or name a resource/);
  });

  it('is read on only after a yes in a terminal', async () => {
    const notes = { clearStatus: () => undefined };
    const ask = (confirm?: () => Promise<boolean>) =>
      confirmLargeNamespace(300e6, { notes, confirm } as unknown as Context);
    await expect(ask(() => Promise.resolve(true))).resolves.toBeUndefined();
    await expect(ask(() => Promise.resolve(false))).rejects.toThrow('stopped before all objects');
    await expect(ask()).rejects.toThrow('use --yes');
  });
});

it('lists nothing for MCP, and gives the user the command', async () => {
  const { flag, lists } = await cluster(SMALL);
  const { text, isError } = await askTool({ tool: 'usage', input: { namespace: 'shop' } }, [flag]);
  expect(text).toMatch(/including Secrets, so only the user.*etcd-list usage .*--namespace=shop/s);
  expect([isError, lists]).toEqual([true, []]);
});

describe('the language server', () => {
  const server = useServer();

  async function connect(objects: KubeJson[], override: Override) {
    const { kubeconfig, lists } = await cluster(objects, override);
    const client = await server.start();
    await client.request('etcdList/connectContext', { context: 'prod', kubeconfig });
    const usage = (params: object) =>
      client.request('etcdList/usage', { runId: 'u', isExact: false, ...params });
    return { usage, lists };
  }

  const scope = { resource: '', namespace: 'shop' };

  it("offers the context's namespace if /metrics is refused, and lists nothing before that", async () => {
    const { usage, lists } = await connect([...SMALL, secret('a')], answering(/^\/metrics/));
    expect(await usage({})).toMatchObject({ offeredNamespace: 'default' });
    expect(lists).toEqual([]);

    // Opening the row of Secrets would measure them.
    const { unsized, tables } = await usage({ scope });
    expect(unsized).toEqual({ resource: 'secrets', namespace: 'shop' });
    expect(tables[0]?.rows.map(({ item }) => item?.scope?.namespace)).toEqual([
      'shop',
      'shop',
      undefined,
    ]);
  });

  it('offers a locked-out role to try the other kinds', async () => {
    const { usage } = await connect(
      ledgers(1, 1),
      answering(/^\/(api\/v1|apis\/apps\/v1)\/namespaces/),
    );
    expect(await usage({ scope })).toMatchObject({ offersCount: true, tables: [] });
    expect((await usage({ scope, mayCountAll: true })).summary?.[0]).toContain('at least 1 object');
  });
});
