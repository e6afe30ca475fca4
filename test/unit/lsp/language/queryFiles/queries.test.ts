import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster, type SeedSummary } from '#engine/sources/demo/seed/seed';
import type { ListQuery } from '#protocol/model';
import { encodeContinue } from '#engine/store/tokens/continueToken';
import { QueryFile } from '#selectors/language/query/queryFile';
import { fileRequestOf } from '#lsp/queries/fileRequest';
import { encodeEnvelope } from '#test/objects/encode';
import { connectTo, query, refusalOf, startClient, type Client } from '#test/processes/lspClient';
import { bySize } from '#test/testSize';

const LARGE_LENGTH = bySize(100_000, 5 * 1024 * 1024);

let etcd: DemoEtcd;
let client: Client;
let seeded: SeedSummary;
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

beforeAll(async () => {
  etcd = await startDemoEtcd();
  seeded = await seedCluster(etcd.store, { pods: 200 });
  client = await startClient();
});

afterAll(async () => {
  await client.stop();
  await etcd.stop();
});

const check = (extra: Partial<ListQuery>) => client.request('etcdList/check', query(extra));

describe('check without a connection', () => {
  it.each([
    [{}, []],
    [{ labelSelector: 'app in (a' }, [['labelSelector', 'error']]],
    [{ fieldSelector: 'spec.foo=1' }, [['fieldSelector', 'error']]],
    [{ fieldSelector: 'spec.foo=1', resource: 'widgets.example.com' }, [['resource', 'warning']]],
    [{ resource: 'podz' }, [['resource', 'warning']]],
    [{ resource: '//' }, [['resource', 'error']]],
    [{ resource: '' }, [['resource', 'error']]],
    [{ resource: 'nodes', namespace: 'web' }, [['namespace', 'warning']]],
    [{ namespace: 'a/..' }, [['namespace', 'error']]],
    [{ namespace: 'UPPER' }, [['namespace', 'warning']]],
    [{ limit: '-1' }, [['limit', 'warning']]],
    [{ limit: '1e3' }, [['limit', 'error']]],
    [{ limit: '9223372036854775808' }, [['limit', 'error']]],
    [{ resourceVersion: 'x' }, [['resourceVersion', 'error']]],
    [{ resourceVersionMatch: 'Exact' }, [['resourceVersionMatch', 'error']]],
    [{ resourceVersion: '0', resourceVersionMatch: 'Exact' }, [['resourceVersionMatch', 'error']]],
    [{ continueToken: 'abc' }, [['continueToken', 'error']]],
    [
      { continueToken: encodeContinue(bytes('/p/a\0'), bytes('/p/'), 5n), resourceVersion: '7' },
      [['resourceVersion', 'error']],
    ],
  ] as const)('checks %j and reports %j', async (extra, expected) => {
    const { problems } = await check(extra);
    expect(problems.map(({ field, severity }) => [field, severity])).toEqual(expected);
  });

  it("marks the invalid characters and quotes upstream's error", async () => {
    const { problems } = await check({ labelSelector: 'app=web, tier in (a', limit: '5' });
    const [problem] = problems;
    expect(problem?.message).toContain('unable to parse requirement');
    expect([problem?.start, problem?.end]).toEqual([18, 19]);
    const counted = await check({ labelSelector: 'a,b!=c', fieldSelector: 'metadata.name=x' });
    expect(counted).toMatchObject({ labelRequirements: 2, fieldRequirements: 1 });
  });

  it('recognizes an unlimited list, in one reply or as a stream', async () => {
    const unlimited = async (extra: Partial<ListQuery>) => (await check(extra)).unlimited;
    expect(await unlimited({})).toBe(true);
    expect(await unlimited({ readMode: 'stream' })).toBe(true);
    expect(await unlimited({ readMode: 'pages' })).toBe(true);
    expect(await unlimited({ readMode: 'pages', limit: '0' })).toBe(true);
    expect(await unlimited({ readMode: 'pages', limit: '5' })).toBe(false);
    const single = { fieldSelector: 'metadata.name=a', namespace: 'web' };
    expect(await unlimited({ readMode: 'pages', ...single })).toBe(false);
  });
});

describe('commands', () => {
  const commands = (extra: Partial<ListQuery>) => client.request('etcdList/commands', query(extra));

  it('writes the request for kubectl, the API, etcdctl and etcd-list', async () => {
    const asked = { namespace: 'web', labelSelector: 'app=nginx,tier in (a)', limit: '100' };
    expect(await commands(asked)).toEqual({
      kubectl: "kubectl get pods -n web -l 'app=nginx,tier in (a)'",
      // With a chunk size, kubectl would read all pages.
      kubectlRaw:
        "kubectl get --raw '/api/v1/namespaces/web/pods?labelSelector=app%3Dnginx%2Ctier%20in%20%28a%29&limit=100'",
      apiPath:
        '/api/v1/namespaces/web/pods?labelSelector=app%3Dnginx%2Ctier%20in%20%28a%29&limit=100',
      etcdctl: 'etcdctl get --prefix /registry/pods/web/ --limit=100',
      etcdList: "etcd-list get pods -n web -l 'app=nginx,tier in (a)' --limit=100",
      queryFile:
        "### pods -n web -l app=nginx,tier in (a)\nlist pods -n web -l 'app=nginx,tier in (a)' --limit=100\n",
    });
  });

  it('adds a quoted -L to the commands that print a table', async () => {
    const withLabels = (extra: Partial<ListQuery>) =>
      client.request('etcdList/commands', { ...query(extra), labelColumns: ['app', '$(a)'] });
    const { kubectl, etcdList, ...others } = await withLabels({ limit: '5' });
    expect([kubectl, etcdList]).toEqual([
      "kubectl get pods -A -L 'app,$(a)'",
      "etcd-list get pods -A --limit=5 -L 'app,$(a)'",
    ]);
    const raw = await withLabels({ resourceVersion: '0' });
    expect(JSON.stringify([others, raw.kubectl])).not.toContain('-L');
  });

  describe('for a query file', () => {
    async function readBack(asked: ListQuery, follow = false) {
      const { queryFile } = await client.request('etcdList/commands', { ...asked, follow });
      const queries = new QueryFile(queryFile).queries();
      return queries.map(({ request }) => request && fileRequestOf(request));
    }
    const token = encodeContinue(bytes('/registry/pods/a/b\0'), bytes('/registry/pods/'), 42n);

    it.each<Partial<ListQuery>>([
      { limit: '' },
      { resource: 'nodes', limit: '5', readMode: 'pages' },
      { resource: 'deployments.apps', namespace: 'web', readMode: 'stream', skipUnreadable: true },
      { labelSelector: '!canary,tier notin (a, b),app!=x' },
      { limit: '5', continueToken: token },
      { limit: '5', resourceVersion: '42', resourceVersionMatch: 'Exact' },
      { resource: "/my keys/it's $HOME/" },
      { fieldSelector: 'spec.nodeName=it\'s "$(a)" `b` | c; # d' },
      { fieldSelector: 'spec.nodeName={{first.continue}}' },
      { fieldSelector: 'spec.nodeName=a\\,b\\\\' },
      { fieldSelector: 'spec.nodeName=ä\n### more\nlist secrets\u2028\u202e' },
    ])('writes one query that reads back as %j', async (extra) => {
      const asked = query(extra);
      expect(await readBack(asked)).toEqual([{ query: asked, continueOf: null, follow: false }]);
    });

    it('reads all pages if the list did', async () => {
      expect(await readBack(query({ limit: '5' }), true)).toMatchObject([{ follow: true }]);
    });

    it('says that it reads etcd, not the watch cache', async () => {
      const { queryFile } = await commands({ serveFrom: 'watchCache' });
      expect(queryFile).toContain('\n# The panel used its watch cache.');
      expect(await readBack(query({ serveFrom: 'watchCache' }))).toMatchObject([
        { query: query() },
      ]);
    });
  });

  it('names the object in a request for one object', async () => {
    const one = { namespace: 'web', fieldSelector: 'metadata.name=a', named: true } as const;
    expect(await commands(one)).toMatchObject({
      kubectl: 'kubectl get pods a -n web',
      kubectlRaw: 'kubectl get --raw /api/v1/namespaces/web/pods/a',
    });
  });

  it('writes a plain kubectl get for a list without a limit', async () => {
    const { kubectl } = await commands({ namespace: 'web', labelSelector: 'app=nginx' });
    expect(kubectl).toBe('kubectl get pods -n web -l app=nginx --chunk-size=0');
  });

  it('includes the revision and the continue token', async () => {
    const continueToken = encodeContinue(
      bytes('/registry/deployments/a/b\0'),
      bytes('/registry/deployments/'),
      42n,
    );
    const made = await commands({ resource: 'deploy', continueToken, limit: '10' });
    const path = `/apis/apps/v1/deployments?limit=10&continue=${continueToken}`;
    expect(made.kubectl).toBe(`kubectl get --raw '${path}'`);
    expect(made.apiPath).toBe(path);
    expect(made.etcdctl).toBe(
      'etcdctl get /registry/deployments/a/b /registry/deployments0 --limit=11 --rev=42' +
        '\n# This also returns the key before the start key, because an argument cannot end in NUL.',
    );
    expect(made.etcdList).toContain(`--continue=${continueToken}`);
  });

  it('escapes quotes and newlines', async () => {
    const made = await commands({ labelSelector: '', namespace: "x'; rm -rf /\n#" });
    expect(made.kubectl).toContain("-n $'x\\x27; rm -rf /\\x0a#'");
    const { queryFile, ...lines } = made;
    for (const text of Object.values(lines)) expect(text).not.toMatch(/\n/);
    expect(queryFile).toMatch(/^### .*\nlist .*\n$/);
  });

  it("quotes for the terminal's shell, but not in a query file", async () => {
    onTestFinished(() => client.notify('etcdList/settings', { shell: 'sh' }));
    await client.notify('etcdList/settings', { shell: 'C:\\Windows\\System32\\cmd.exe' });
    const made = await commands({ labelSelector: 'a in (b)' });
    expect(made.kubectl).toContain('-l "a in (b)"');
    expect(made.etcdList).toContain('-l "a in (b)"');
    expect(made.queryFile).toContain("-l 'a in (b)'");
  });
});

describe('with a connection', () => {
  beforeAll(async () => {
    await connectTo(client, etcd.endpoint);
  });

  it('finds the stored resources and namespaces', async () => {
    const entries = await client.request('etcdList/resources', null);
    const named = (name: string) => entries.find((entry) => entry.name === name);
    expect(named('pods')?.stored).toBe(true);
    expect(named('services')?.stored).toBe(true);
    expect(named('leases.coordination.k8s.io')?.stored).toBe(false);
    const widgets = { name: 'widgets.example.com', namespaced: true, stored: true };
    expect(named('widgets.example.com')).toEqual({ ...widgets, kind: '', shortNames: [] });
    const namespaces = await client.request('etcdList/namespaces', null);
    expect(namespaces).toEqual([...seeded.namespaces].sort());
    const unknown = await check({ resource: 'podz' });
    // It could be the short name of a custom resource whose definition has not been read yet.
    expect(unknown.problems[0]).toMatchObject({ severity: 'warning' });
    expect(unknown.problems[0]?.message).toContain('the closest name is pods');
    const absent = await check({ resource: 'gadgets.example.com' });
    expect(absent.problems[0]).toMatchObject({ severity: 'warning' });
    expect(absent.problems[0]?.message).toContain('widgets.example.com');
    for (const resource of ['widgets', 'widgets.example.com']) {
      const { problems } = await check({ resource });
      expect(problems).toMatchObject([{ severity: 'warning' }]);
      expect(problems[0]?.message).toContain('CRD is read when the list runs');
    }
  });

  it('lists a custom resource, a single object and a key prefix', async () => {
    const list = (extra: Partial<ListQuery>) =>
      client.request('etcdList/list', {
        listId: 'l',
        query: query(extra),
        follow: false,
        confirmed: false,
      });
    const widgets = await list({ resource: 'widgets.example.com' });
    expect(widgets.total.returned).toBeGreaterThan(0);
    expect(widgets.commands.apiPath).toMatch(/^\/apis\/example.com\/v1[a-z0-9]*\/widgets$/);
    for (const resource of ['widgets', 'widgets.example.com', 'Widget']) {
      expect((await check({ resource })).problems).toEqual([]);
    }
    const entries = await client.request('etcdList/resources', null);
    const entry = entries.find(({ name }) => name === 'widgets.example.com');
    expect(entry).toMatchObject({ kind: 'Widget', shortNames: ['wd'], stored: true });
    expect((await check({ resource: 'podz' })).problems[0]).toMatchObject({ severity: 'warning' });
    expect((await check({ resource: 'foo' })).problems[0]?.message).toContain('in double quotes');
    expect((await check({ resource: '"foo"' })).problems).toEqual([]);
    const one = await list({ resource: 'nodes', fieldSelector: 'metadata.name=node-0' });
    expect(one.total.requests).toBe(1);
    const values = await list({ resource: '/registry/namespaces/' });
    expect(values.total.returned).toBeGreaterThan(1);
  });

  it('opens objects, and masks Secrets until asked', async () => {
    const keyOf = async (resource: string): Promise<string> => {
      client.events.splice(0);
      const params = {
        listId: 'k',
        query: query({ resource, limit: '1' }),
        follow: false,
        confirmed: false,
      };
      await client.request('etcdList/list', params);
      const rows = client.events.flatMap(({ body }) => (body.kind === 'rows' ? body.rows : []));
      return rows[0]?.key ?? '';
    };
    const open = (key: string, reveal = false) =>
      client.request('etcdList/openObject', { key, revision: '', resource: '', reveal });
    const pod = await open(await keyOf('pods'));
    expect(pod.text).toContain('kind: Pod');
    expect(pod.text).toMatch(/^spec:\n[^]*^ {2}nodeName: /m);
    expect(pod).toMatchObject({ masked: false, warning: '' });
    const secret = await keyOf('secrets');
    expect(await open(secret)).toMatchObject({
      masked: true,
      text: expect.stringContaining('(masked)') as string,
    });
    const shown = await open(secret, true);
    expect(shown.masked).toBe(false);
    expect(shown.text).not.toContain('(masked)');
    const missing = Buffer.from('/registry/pods/none').toString('hex');
    expect((await refusalOf(open(missing))).failure.sentence).toContain('There is no object');
  });

  it('opens binary, encrypted, damaged and large values', async () => {
    const put = (key: string, value: Uint8Array) => {
      etcd.store.put(Buffer.from(key), value);
      return Buffer.from(key).toString('hex');
    };
    const open = (key: string) =>
      client.request('etcdList/openObject', { key, revision: '', resource: '', reveal: false });
    const binary = await open(put('/registry/x', Uint8Array.of(0xff, 0, 1)));
    expect(binary.text).toBe('ff0001\n');
    const encrypted = await open(put('/registry/y', bytes('k8s:enc:aescbc:v1:key1:\x01\x02')));
    expect(encrypted.warning).toBe(
      'This object is encrypted by aescbc (key1). Add "encryptionConfig" to the connection in etcdList.connections to read it. Its value is shown in hex.',
    );
    const damaged = await open(put('/registry/secrets/a/b', bytes('k8s\0 damaged')));
    expect(damaged).toMatchObject({ masked: true, text: '(masked)\n' });
    const spec = Buffer.from('120452026e3112021a7f', 'hex');
    const pod = await open(put('/registry/pods/a/b', encodeEnvelope('v1', 'Pod', spec)));
    expect(pod.text).toContain('nodeName: n1\n');
    expect(pod.text).toContain('x-damaged:\n- "spec.restartPolicy: unexpected EOF"\n');
    expect(pod.warning).toContain('damaged');
    const data = { big: 'x'.repeat(LARGE_LENGTH), markup: '<img onerror=x>' };
    const json = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'big' }, data };
    const large = await open(put('/registry/configmaps/a/big', bytes(JSON.stringify(json))));
    expect(large.text.length).toBeGreaterThan(LARGE_LENGTH);
    expect(large.text).toContain('<img onerror=x>');
  });
});

describe('commands of other lists', () => {
  const commands = (extra: Partial<ListQuery>) => client.request('etcdList/commands', query(extra));

  it('has an etcdctl command only for a prefix that fits in an argument', async () => {
    expect((await commands({ resource: '"foo"' })).etcdctl).toContain('etcdctl get --prefix foo');
    for (const resource of ['"\\xff"', '"-a"']) {
      expect((await commands({ resource })).etcdctl).toBe('');
    }
  });

  it('has no etcdctl command for a token that the engine refuses', async () => {
    expect((await commands({ continueToken: 'abc' })).etcdctl).toBe('');
  });
});
