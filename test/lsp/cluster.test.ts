/** Open manifests are compared with the connected cluster. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it, vi } from 'vitest';
import type { CodeLens, Diagnostic, PublishDiagnosticsParams } from 'vscode-languageserver/node';
import { stringify } from 'yaml';
import { systemClock } from '#common/time/clock';
import type { HoverText } from '#protocol/model';
import { addressIn, type ObjectAddress } from '#protocol/messages/storedObject';
import {
  applied,
  budget,
  deployment,
  namespace,
  object,
  pod,
  service,
  startFakeCluster,
  type KubeJson,
  type Override,
} from '#test/apiServer/fakeCluster';
import { refusalOf, useServer } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';

const server = useServer();

const orders = (labels = {}) => deployment('orders', { app: 'orders' }, labels);

const SHOP = [
  namespace('shop'),
  applied(orders({ tier: 'api' })),
  service('api', { tier: 'api' }),
  ...['a', 'b', 'c'].map((id) =>
    pod(`orders-${id}`, { app: 'orders', tier: 'api' }, 'Deployment/orders'),
  ),
  ...['a', 'b'].map((id) => pod(`migrate-${id}`, { app: 'orders' }, 'Job/orders-migrate')),
];

interface Setup {
  readonly files?: Record<string, object>;
  readonly failures?: Record<string, number>;
  readonly settings?: object;
  readonly override?: Override;
}

const yaml = (value: object) => stringify(value, { aliasDuplicateObjects: false });

const SOURCE = { kind: 'context', id: 'prod' };
const addressOf = (uri = '') => addressIn(decodeURIComponent(new URL(uri).search.slice(1)));

async function editor(
  stored: KubeJson[],
  { files = {}, failures, settings, override }: Setup = {},
) {
  const cluster = await startFakeCluster(stored, failures, override);
  vi.stubEnv('KUBECONFIG', cluster.kubeconfig);
  const folder = tempFolder();
  server.after(() => {
    vi.unstubAllEnvs();
  });
  for (const [name, value] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), yaml(value));
  }
  const client = await server.start({ initialize: false });
  const uriOf = (name: string) => pathToFileURL(join(folder, name)).href;
  const published = new Map<string, PublishDiagnosticsParams>();
  client.rpc.onRequest('client/registerCapability', () => null);
  client.rpc.onRequest('workspace/workspaceFolders', () => [{ uri: uriOf('') }]);
  client.rpc.onNotification('textDocument/publishDiagnostics', (p: PublishDiagnosticsParams) => {
    published.set(p.uri, p);
  });
  await client.rpc.sendRequest('initialize', {
    processId: null,
    rootUri: null,
    capabilities: { workspace: { workspaceFolders: true }, window: { workDoneProgress: true } },
    initializationOptions: { trusted: true, ...settings },
  });
  const texts = new Map<string, string>();
  let version = 0;
  const send = (method: string, name: string, document = {}, rest = {}) =>
    client.notify(`textDocument/${method}`, {
      textDocument: { uri: uriOf(name), ...document },
      ...rest,
    });
  const ask = <T>(method: string, name: string, params = {}) =>
    client.rpc.sendRequest<T>(`textDocument/${method}`, {
      textDocument: { uri: uriOf(name) },
      ...params,
    });
  const connect = () => client.request('etcdList/connectContext', { context: 'prod' });
  await connect();
  return {
    ...cluster,
    client,
    connect,
    open: (name: string, value: object) => {
      texts.set(name, yaml(value));
      return send('didOpen', name, { languageId: 'yaml', version: ++version, text: yaml(value) });
    },
    type: (name: string, value: object) => {
      texts.set(name, yaml(value));
      const contentChanges = [{ text: yaml(value) }];
      return send('didChange', name, { version: ++version }, { contentChanges });
    },
    save: (name: string) => send('didSave', name),
    shows: async (name: string, ...codes: string[]): Promise<Diagnostic[]> => {
      const shown = () => published.get(uriOf(name))?.diagnostics;
      await expect.poll(() => shown()?.map(({ code }) => code)).toEqual(codes);
      return shown() ?? [];
    },
    lenses: async (name: string) =>
      (await ask<CodeLens[]>('codeLens', name)).map(({ command }) => command?.title),
    /** The hover at the last occurrence of a word, as it reads. */
    hover: async (name: string, word: string) => {
      const text = texts.get(name) ?? '';
      const lines = text.slice(0, text.lastIndexOf(word)).split('\n');
      const position = { line: lines.length - 1, character: lines.at(-1)?.length };
      const { contents } = await ask<HoverText>('hover', name, { position });
      return contents.value.replace(/&#(\d+);/g, (_, code: string) => String.fromCharCode(+code));
    },
  };
}

const withoutLinks = (markdown: string) => markdown.replace(/\[([^\]]*)\]\([^)]*\)/g, '$1');

const RESELECTED = deployment('orders', { app: 'orders', tier: 'api' });

describe('marks', () => {
  it('warns of a selector that the server will refuse, until the connection ends', async () => {
    const { open, shows, client, connect } = await editor(SHOP);
    await open('orders.yaml', RESELECTED);
    const [found] = await shows('orders.yaml', 'immutable-selector');
    expect(found).toMatchObject({ severity: 2 });
    expect(found?.message).toMatch(/Cluster: prod\.$/);
    expect(addressOf(found?.relatedInformation?.[0]?.location.uri)).toEqual({
      cluster: 'prod',
      source: SOURCE,
      resource: 'deployments.apps',
      namespace: 'shop',
      name: 'orders',
    });
    await client.request('etcdList/disconnect', null);
    await shows('orders.yaml');
    await connect();
    await shows('orders.yaml', 'immutable-selector');
    const other = await startFakeCluster([namespace('shop')]);
    vi.stubEnv('KUBECONFIG', other.kubeconfig);
    await connect();
    await expect.poll(() => other.lists).toContain('shop/pods');
    await shows('orders.yaml');
  });

  it('follows unsaved edits without a request, and reads again at a save after a minute', async () => {
    const { open, type, save, shows, lists } = await editor(SHOP);
    await open('orders.yaml', RESELECTED);
    await shows('orders.yaml', 'immutable-selector');
    const first = [...lists];
    expect(first.filter((each) => /secrets|^\/pods/.test(each))).toEqual([]);
    await save('orders.yaml');
    await type('orders.yaml', orders({ tier: 'api' }));
    await shows('orders.yaml');
    const monotonic = systemClock.monotonic.bind(systemClock);
    const clock = vi.spyOn(systemClock, 'monotonic').mockImplementation(() => monotonic() + 61_000);
    server.after(() => clock.mockRestore());
    await type('orders.yaml', orders({ tier: 'backend' }));
    const [found] = await shows('orders.yaml', 'breaks-selector');
    expect(found?.message).toContain('the stored Service shop/api selects no Pod');
    expect(lists).toEqual(first);
    await save('orders.yaml');
    await expect
      .poll(() => lists.toSorted())
      .toEqual([...first, ...first, '/networkpolicies'].sort());
  });

  it('reads the ReplicaSets of a namespace that another file has had read', async () => {
    const replicaSet = (app: string) => ({ ...deployment('old', { app }), kind: 'ReplicaSet' });
    const { open, shows } = await editor([...SHOP, applied(replicaSet('old'))]);
    await open('orders.yaml', orders({ tier: 'web' }));
    await shows('orders.yaml', 'breaks-selector');
    await open('old.yaml', replicaSet('new'));
    await shows('old.yaml', 'immutable-selector');
  });

  it('reads nothing for closed files, or while completion is off', async () => {
    const elsewhere = deployment('mail', { app: 'mail' }, {}, { namespace: 'mail' });
    const { open, shows, lists, client, lenses } = await editor([...SHOP, namespace('mail')], {
      files: { 'mail.yaml': elsewhere },
      settings: { 'completion.enabled': false },
    });
    await open('orders.yaml', RESELECTED);
    await shows('orders.yaml');
    expect([await lenses('orders.yaml'), lists]).toEqual([[], []]);
    await client.notify('etcdList/settings', {});
    await shows('orders.yaml', 'immutable-selector');
    expect(lists.filter((each) => each.startsWith('mail/'))).toEqual([]);
  });

  it('counts a closed file that replaces the stored Service, or adds the Pods', async () => {
    const { open, type, shows } = await editor(SHOP, {
      files: {
        'a/api.yaml': service('api', { app: 'orders' }),
        'b/new.yaml': deployment('second', { app: 'order' }),
      },
    });
    await open('orders.yaml', deployment('orders', { app: 'orders', tier: 'backend' }));
    await shows('orders.yaml', 'immutable-selector');
    await open('service.yaml', service('orders', { app: 'ordres' }));
    await shows('service.yaml', 'selects-no-pod');
    await type('service.yaml', service('orders', { app: 'order' }));
    await shows('service.yaml');
  });

  it('marks a typo once, and not the label of a workload without Pods', async () => {
    const idle = deployment('idle', { app: 'order' });
    const { open, type, shows, lenses } = await editor([...SHOP, idle]);
    await open('service.yaml', service('orders', { app: 'ordres' }));
    await expect.poll(() => lenses('service.yaml')).toEqual(['None of 5 Pods in shop']);
    await shows('service.yaml', 'selects-no-pod');
    await type('service.yaml', service('idle', { app: 'order' }));
    await shows('service.yaml');
  });

  it('reads the Pods of a large namespace only when a saved selector misses', async () => {
    const many = Array.from({ length: 600 }, (_, i) => pod(`db-${i}`, { app: 'db' }, 'Cluster/db'));
    const { open, type, save, shows, lists, lenses } = await editor([...SHOP, ...many]);
    await open('orders.yaml', RESELECTED);
    await shows('orders.yaml', 'immutable-selector');
    expect(lists.filter((each) => each.endsWith('/pods'))).toEqual(['shop/pods']);
    await type('orders.yaml', orders({ tier: 'backend' }));
    const message = async () => (await shows('orders.yaml', 'breaks-selector'))[0]?.message;
    expect(await message()).toContain('loses Deployment orders');
    expect(await lenses('orders.yaml')).toContain(
      'Not compared with prod: save the file to read more',
    );
    await save('orders.yaml');
    await expect.poll(() => message()).toContain('selects no Pod');
  });
});

describe('what was not compared', () => {
  it('includes the policies of other namespaces until a changed label is saved', async () => {
    const { open, type, save, shows, lenses } = await editor(SHOP);
    await open('orders.yaml', RESELECTED);
    await shows('orders.yaml', 'immutable-selector');
    await type('orders.yaml', orders({ tier: 'backend' }));
    const note = 'Not compared with prod: save the file to read more';
    await expect.poll(() => lenses('orders.yaml')).toContain(note);
    await save('orders.yaml');
    await expect.poll(() => lenses('orders.yaml')).not.toContain(note);
  });

  const build = { resources: ['orders.yaml'], namePrefix: 'eu-' };

  it.each([
    ['Not compared with prod: another file has the same object', { files: { 'b.yaml': orders() } }],
    [
      'Not compared with prod: a build changes this file',
      { files: { 'kustomization.yaml': build } },
    ],
    [
      'Not checked in shop, since you may not list them: deployments.apps. To ask again, press Refresh in the side bar.',
      { failures: { deployments: 403 } },
    ],
  ])('says once: %s', async (note, setup) => {
    const { open, shows, lenses } = await editor(SHOP, setup);
    await open('orders.yaml', RESELECTED);
    await expect.poll(() => lenses('orders.yaml')).toEqual(['3 of 5 Pods in shop', note]);
    await shows('orders.yaml');
  });

  it('blames no build for a workload without containers', async () => {
    const { open, lenses } = await editor(SHOP);
    const spec = { selector: { matchLabels: { app: 'orders' } } };
    await open('orders.yaml', { ...orders(), spec });
    await expect
      .poll(() => lenses('orders.yaml'))
      .toContain(
        'Not compared with prod: a workload in this file has no containers or no labels, so it might be a patch',
      );
  });

  it('names unread Namespaces only above an object that selects them', async () => {
    const { open, lenses } = await editor(SHOP, { failures: { namespaces: 403 } });
    const from = [{ namespaceSelector: { matchLabels: { team: 'web' } } }];
    await open('api.yaml', service('api', { tier: 'api' }));
    await open('policy.yaml', {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { name: 'web', namespace: 'shop' },
      spec: { podSelector: {}, ingress: [{ from }] },
    });
    const note =
      'Not checked, since you may not list them: namespaces (cluster-wide). To ask again, press Refresh in the side bar.';
    await expect.poll(() => lenses('policy.yaml')).toContain(note);
    await expect.poll(() => lenses('api.yaml')).toEqual(['3 of 5 Pods in shop']);
  });

  it('says that the read failed', async () => {
    const { open, lenses } = await editor(SHOP, { failures: { services: 401 } });
    await open('orders.yaml', RESELECTED);
    await expect
      .poll(async () => (await lenses('orders.yaml')).at(-1))
      .toMatch(/^Not compared with prod: /);
  });
});

describe('hovers and counts', () => {
  it('names the matches by owner, with links, and apart from the files', async () => {
    const { open, hover } = await editor(SHOP, {
      files: { 'orders.yaml': orders({ tier: 'api' }) },
    });
    await open('service.yaml', service('orders', { app: 'orders' }));
    await expect
      .poll(async () => withoutLinks(await hover('service.yaml', 'app:')).split('\n\n'))
      .toEqual([
        '**In the connection "prod"**',
        'Selects all 5 Pods in shop by:',
        '- label **app** is **orders**',
        'Matches: 3 of Deployment orders, 2 of Job orders-migrate.',
        '**In the files**',
        expect.stringMatching(/^Selects Deployment orders \(orders\.yaml:\d+\)\.$/),
      ]);
    const [, link = ''] =
      /openStoredObject\?([^)]*)/.exec(await hover('service.yaml', 'app:')) ?? [];
    expect(JSON.parse(decodeURIComponent(link))).toMatchObject([
      {
        cluster: 'prod',
        source: SOURCE,
        resource: 'deployments.apps',
        namespace: 'shop',
        name: 'orders',
      },
    ]);
  });

  it('gives the age of old counts and matches', async () => {
    const { open, hover } = await editor(SHOP);
    await open('service.yaml', service('orders', { app: 'orders' }));
    await expect.poll(() => hover('service.yaml', 'app:')).toMatch(/all 5 Pods[^]*Matches: /);
    const later = systemClock.monotonic() + 2 * 3_600_000;
    const clock = vi.spyOn(systemClock, 'monotonic').mockReturnValue(later);
    server.after(() => clock.mockRestore());
    expect(await hover('service.yaml', 'app:')).toMatch(
      /Counted 2 h ago\.\n\nMatches: .*\n\nThese matches were read 2 h ago\./,
    );
    // That hover started a new count.
    await expect.poll(() => hover('service.yaml', 'app:')).not.toContain('Counted');
  });

  it('drops old matches beside a higher count, also if the role forbids workloads', async () => {
    const stored = [...SHOP];
    const { open, hover } = await editor(stored, { failures: { deployments: 403 } });
    const text = () => hover('service.yaml', 'app:');
    await open('service.yaml', service('orders', { app: 'orders' }));
    await expect.poll(text).toMatch(/all 5 Pods[^]*Matches: /);

    stored.push(pod('orders-d', { app: 'orders' }, 'Deployment/orders'));
    const later = systemClock.monotonic() + 600_000;
    const clock = vi.spyOn(systemClock, 'monotonic').mockReturnValue(later);
    server.after(() => clock.mockRestore());
    await expect.poll(text).toContain('all 6 Pods');
    expect(await text()).not.toContain('Matches: ');
  });

  it('explains a count above a mark that says that nothing is selected', async () => {
    const files = { 'orders.yaml': orders({ tier: 'apis' }) };
    const { open, shows, hover } = await editor(SHOP, { files });
    await open('api.yaml', service('api', { tier: 'api' }));
    await shows('api.yaml', 'selects-no-pod');
    await expect
      .poll(() => hover('api.yaml', 'tier:'))
      .toMatch(
        /In the connection "prod"[^]*Selects 3 of 5 Pods[^]*In the files\*\*\n\nThe mark on this selector is about/,
      );
  });

  it('says beside the count of a monitor that no Prometheus selects it', async () => {
    const type = 'monitoring.coreos.com/v1';
    const prometheus = object(`${type} Prometheus`, 'main', {
      serviceMonitorSelector: { matchLabels: { release: 'main' } },
    });
    const web = service('web', { app: 'orders' }, { labels: { app: 'web' } });
    const { open, lenses, hover } = await editor([...SHOP, web], {
      files: { 'p.yaml': prometheus },
    });
    const spec = { selector: { matchLabels: { app: 'web' } } };
    await open('monitor.yaml', object(`${type} ServiceMonitor`, 'web', spec));
    await expect
      .poll(() => lenses('monitor.yaml'))
      .toEqual(['1 of 2 Services in shop, but no Prometheus selects this object']);
    expect(await hover('monitor.yaml', 'app:')).toContain('This has no effect: no Prometheus');
  });

  const scrapers = ['default', 'red', 'blue', 'blue', 'green'].map((name, i) =>
    object('v1 Pod', `scraper-${i}`, undefined, { namespace: name, labels: { app: 'scraper' } }),
  );
  const teams = [namespace('red', { team: 'ops' }), namespace('blue', { team: 'ops' })];
  const SPREAD = [...SHOP, ...teams, namespace('default'), namespace('green'), ...scrapers];

  it('counts in the namespace "default" if neither file nor context names one', async () => {
    const { open, lenses } = await editor(SPREAD);
    await open('a.yaml', service('scraper', { app: 'scraper' }, { namespace: undefined }));
    await expect.poll(() => lenses('a.yaml')).toEqual(['1 of 1 Pod in default']);
  });

  it.each([
    [{ 'kubernetes.io/metadata.name': 'blue' }, { app: 'scraper' }, 'All 2 Pods in blue'],
    [{ team: 'ops' }, { app: 'scraper' }, '3 of 10 Pods in all namespaces'],
    [{ team: 'ops' }, {}, '3 of 10 Pods in all namespaces'],
    [{ team: 'none' }, { app: 'scraper' }, 'None of 10 Pods in all namespaces'],
    [{}, { app: 'scraper' }, '5 of 10 Pods in all namespaces'],
  ])("counts a peer's Pods in the namespaces with %j, by %j", async (namespaces, pods, count) => {
    const { open, lenses } = await editor(SPREAD);
    const peer = {
      namespaceSelector: { matchLabels: namespaces },
      podSelector: { matchLabels: pods },
    };
    const spec = { podSelector: {}, ingress: [{ from: [peer] }] };
    await open('a.yaml', object('networking.k8s.io/v1 NetworkPolicy', 'allow', spec));
    await expect.poll(async () => (await lenses('a.yaml')).at(-1)).toBe(count);
  });
});

describe('asking once', () => {
  const API = service('api', { tier: 'api' });
  const BUDGET = object('policy/v1 PodDisruptionBudget', 'api', {
    selector: { matchLabels: { tier: 'api' } },
  });
  const COUNT = '3 of 5 Pods in shop';
  const tenant = () => ({ namespaces: 403, deployments: 403, services: 403 });

  async function withService(failures: Record<string, number>) {
    const all = await editor(SHOP, { failures });
    const showsLenses = (...titles: unknown[]) =>
      expect.poll(() => all.lenses('api.yaml')).toEqual(titles);
    const podReads = () => all.lists.filter((each) => each === 'shop/pods').length;
    /** Returns the paths that the action requests once all that was read is old. */
    const later = async (act: () => Promise<void>) => {
      await expect.poll(() => all.hover('api.yaml', 'tier')).toContain('Matches:');
      const [sent, reads] = [all.requests.length, podReads()];
      const clock = vi
        .spyOn(systemClock, 'monotonic')
        .mockImplementation(() => performance.now() + 600_000);
      server.after(() => clock.mockRestore());
      await act();
      await expect.poll(() => podReads()).toBeGreaterThan(reads);
      return all.requests.slice(sent).map(({ url = '' }) => url);
    };
    await all.open('api.yaml', API);
    return { ...all, showsLenses, later };
  }

  it.each([
    ['refused', true, { services: 403 }, API],
    ['skipped', true, tenant(), BUDGET],
    ['failed', false, { services: 500 }, API],
  ])('names Refresh in the warning about a %s list: %s', async (_, isNamed, failures, manifest) => {
    const { open, shows } = await editor(SHOP, { failures });
    await open('api.yaml', manifest);
    const [found] = await shows('api.yaml', 'not-checked');
    expect(found?.message).toMatch(isNamed ? /press Refresh/ : /Cluster: prod\.$/);
  });

  it('says to check the name and the role if Pods are refused too', async () => {
    const { open, lenses } = await editor(SHOP, { failures: { ...tenant(), pods: 403 } });
    await open('api.yaml', API);
    await expect
      .poll(() => lenses('api.yaml'))
      .toContain(
        "Not checked in shop, since every list there got 403 Forbidden: check the namespace's name and your role. To ask again, press Refresh in the side bar.",
      );
  });

  it('reads only Pods where Deployments and Services are refused, unless the user asks', async () => {
    const { client, lists, showsLenses, later, save } = await withService(tenant());
    await showsLenses(
      COUNT,
      expect.stringMatching(/^Not checked in shop, .* services\. No other kinds.*Refresh/),
    );
    await later(() => save('api.yaml'));
    await client.request('etcdList/namespaces', null);
    const others = () => lists.filter((each) => each !== 'shop/pods').sort();
    expect(others()).toEqual(['/namespaces', 'shop/deployments', 'shop/services']);
    lists.length = 0;
    await refusalOf(
      client.request('etcdList/checkCluster', { namespace: 'shop', isConfirmed: true }),
    );
    expect(others()).toHaveLength(10);
  });

  it.each([{ deployments: 403 }, { services: 403 }, { deployments: 403, services: 500 }])(
    'tries the other kinds after %o',
    async (failures) => {
      const { lists } = await withService(failures);
      await expect.poll(() => lists).toContain('shop/cronjobs');
    },
  );

  it('uses a new permission after Refresh, without a save', async () => {
    const failures = { ...tenant(), pods: 403 };
    const { client, hover, showsLenses, lenses } = await withService(failures);
    await expect.poll(async () => (await lenses('api.yaml')).join()).toContain('got 403');
    await expect.poll(() => hover('api.yaml', 'tier')).toContain('Refresh');
    Object.assign(failures, { deployments: 0, services: 0, pods: 0 });
    await client.request('etcdList/probe', null);
    await showsLenses(COUNT);
  });

  it('repeats no discovery at a save', async () => {
    const { later, save } = await withService({});
    const paths = await later(() => save('api.yaml'));
    expect(paths.filter((path) => !path.includes('?limit='))).toEqual([]);
  });

  it('repeats the discovery after a list was not found', async () => {
    const { later, save } = await withService({ poddisruptionbudgets: 404 });
    expect(await later(() => save('api.yaml'))).toContain('/apis');
  });

  it('repeats the discovery for a custom kind that it has not found yet', async () => {
    const { later, open, requests } = await withService({});
    const spec = { selector: { matchLabels: { tier: 'api' } } };
    const monitor = { ...API, apiVersion: 'monitoring.coreos.com/v1', kind: 'PodMonitor', spec };
    await later(() => open('monitor.yaml', monitor));
    await expect.poll(() => requests.filter(({ url }) => url === '/apis')).toHaveLength(2);
  });

  it('repeats the discovery once for a changed label, which may break a new monitor', async () => {
    const { later, open, requests } = await withService({});
    await later(() => open('orders.yaml', orders({ tier: 'web' })));
    await expect.poll(() => requests.filter(({ url }) => url === '/apis')).toHaveLength(2);
  });

  it('finds a workload whose kind was installed after the discovery', async () => {
    const spec = { template: { metadata: { labels: { tier: 'beta' } } } };
    const rollout = { ...orders(), apiVersion: 'argoproj.io/v1alpha1', kind: 'Rollout', spec };
    let isInstalled = false;
    const groups = ['apps', 'batch', 'policy', 'networking.k8s.io'].map((name) => {
      const preferredVersion = { groupVersion: `${name}/v1`, version: 'v1' };
      return { name, versions: [preferredVersion], preferredVersion };
    });
    const { open, save, shows } = await editor([...SHOP, rollout], {
      override: ({ pathname }) =>
        pathname === '/apis' && !isInstalled ? [200, { groups }] : undefined,
    });
    await open('beta.yaml', service('beta', { tier: 'beta' }));
    await shows('beta.yaml', 'selects-nothing');
    isInstalled = true;
    const clock = vi.spyOn(systemClock, 'monotonic');
    clock.mockImplementation(() => performance.now() + 600_000);
    server.after(() => clock.mockRestore());
    await save('beta.yaml');
    await shows('beta.yaml');
  });

  it.each([
    ['/apis/argoproj.io/v1alpha1', 503],
    ['/apis', 503],
    ['/apis', 429],
  ])('keeps a warning and the new lists if %s then answers %i', async (path, status) => {
    const rollout = { ...orders(), apiVersion: 'argoproj.io/v1alpha1', kind: 'Rollout' };
    const stored = [...SHOP, rollout];
    let isDown = false;
    const { open, save, shows, requests } = await editor(stored, {
      override: ({ pathname }) => (pathname === path && isDown ? [status, {}] : undefined),
    });
    await open('beta.yaml', service('beta', { tier: 'beta' }));
    await shows('beta.yaml', 'selects-nothing');
    await open('cart.yaml', service('cart', { team: 'cart' }));
    await shows('cart.yaml', 'selects-nothing');
    isDown = true;
    stored.push(deployment('cart', { team: 'cart' }));
    const clock = vi.spyOn(systemClock, 'monotonic');
    clock.mockImplementation(() => performance.now() + 600_000);
    server.after(() => clock.mockRestore());
    const sent = requests.length;
    await save('beta.yaml');
    await shows('cart.yaml');
    await shows('beta.yaml', 'selects-nothing');
    expect(requests.slice(sent).filter(({ url }) => url === path)).toHaveLength(1);
  });

  it('reads /metrics once for the status bar and the side bar, and again at Refresh', async () => {
    const { client, requests } = await editor(SHOP);
    for (const reads of [1, 2]) {
      await client.request('etcdList/storedResources', null);
      expect(requests.filter(({ url }) => url === '/metrics')).toHaveLength(reads);
      await client.request('etcdList/probe', null);
    }
  });
});

describe('"Check selectors in cluster"', () => {
  const all = { namespace: '', isConfirmed: false };

  it('names each stored object with a problem, what was not checked, and the cost', async () => {
    const { client, lists } = await editor([...SHOP, service('orders', { app: 'ordres' })], {
      failures: { networkpolicies: 403 },
    });
    const result = await client.request('etcdList/checkCluster', all);
    if ('toRead' in result) throw new Error('asked for confirmation');
    expect(result).toMatchObject({
      objects: 3,
      problems: [{ level: 'warning', code: 'selects-no-pod' }],
      notes: [
        '2 of 3 selectors match',
        'Not checked, since you may not list them: networkpolicies.networking.k8s.io (cluster-wide)',
        expect.stringContaining(`from prod in ${lists.length} lists`),
      ],
    });
    const [problem] = result.problems;
    expect(addressOf(problem?.uri)).toMatchObject({
      source: SOURCE,
      resource: 'services',
      name: 'orders',
    });
    expect(addressOf(problem?.related[0]?.uri)).toMatchObject({
      source: SOURCE,
      resource: 'deployments.apps',
    });
  });

  it('remarks on a Service without a ready Pod, which gets no mark in its file', async () => {
    const spec = { ...(orders().spec as object), replicas: 3 };
    const waiting = { ...orders(), spec, status: { observedGeneration: 1 } };
    const front = service('orders', { app: 'orders' });
    const { client, open, hover, shows } = await editor([namespace('shop'), waiting, front]);
    expect(await client.request('etcdList/checkCluster', all)).toMatchObject({
      problems: [
        {
          level: 'information',
          code: 'no-ready-pod',
          message: expect.stringContaining('-n shop -l app=orders --context=prod"') as string,
        },
      ],
      gaps: [],
    });

    await open('service.yaml', front);
    await expect.poll(() => hover('service.yaml', 'app:')).toContain('Matches: ');
    await shows('service.yaml');
  });

  it('names each selector that matches nothing', async () => {
    const { client } = await editor([...SHOP, budget('later', { job: 'export' })]);
    const result = await client.request('etcdList/checkCluster', all);
    if ('toRead' in result) throw new Error('asked for confirmation');
    expect(result.gaps).toMatchObject([
      {
        title: 'PodDisruptionBudget shop/later',
        state: 'unmatched',
        text: 'nothing here matches job=export',
      },
    ]);
    expect(addressOf(result.gaps[0]?.uri)).toMatchObject({ name: 'later' });
  });

  it('fails for a namespace that does not exist', async () => {
    const { client } = await editor(SHOP);
    const request = client.request('etcdList/checkCluster', { ...all, namespace: 'shpo' });
    expect((await refusalOf(request)).failure.sentence).toBe('prod has no namespace shpo.');
  });

  it('only counts a large cluster until the user confirms', async () => {
    // Only the last one has a selector, since checking them all would be slow.
    const many = Array.from({ length: 10_000 }, (_, i) => object('v1 Service', `s-${i}`));
    const last = service('web', { app: 'orders' });
    const { client, requests } = await editor([namespace('shop'), ...many, last]);
    expect(await client.request('etcdList/checkCluster', all)).toEqual({ toRead: 10_001 });
    expect(requests.filter(({ url }) => /limit=\d\d/.test(url ?? ''))).toEqual([]);

    const confirmed = await client.request('etcdList/checkCluster', { ...all, isConfirmed: true });
    expect(confirmed).toMatchObject({ objects: 1 });
    expect(confirmed).toHaveProperty(
      'notes',
      expect.arrayContaining([expect.stringContaining('Read 10,002 objects')]),
    );
  });

  it('fails if it may read nothing', async () => {
    const { client } = await editor(SHOP, { failures: { services: 403, deployments: 403 } });
    const { failure } = await refusalOf(client.request('etcdList/checkCluster', all));
    expect(failure.sentence).toContain('you may not list them: deployments.apps, services');
    expect(failure.sentence).toMatch(/\. Run the check again, and type a namespace\.$/);
  });

  it('does not ask for a namespace if one was typed', async () => {
    const { client } = await editor(SHOP, { failures: { services: 403, deployments: 403 } });
    const request = client.request('etcdList/checkCluster', { ...all, namespace: 'shop' });
    expect((await refusalOf(request)).failure.sentence).toMatch(
      /^nothing could.* in shop, .*services\.$/i,
    );
  });
});

describe('a link to a stored object', () => {
  const address: ObjectAddress = {
    cluster: 'prod',
    resource: 'services',
    namespace: 'shop',
    name: 'api',
  };

  it('opens the object', async () => {
    const { client } = await editor(SHOP);
    const { text } = await client.request('etcdList/openNamedObject', address);
    expect(text).toContain('tier: api');
  });

  it.each([
    [{ cluster: 'staging' }, 'This object is stored in staging: connect to it first.'],
    [{ name: '../secrets' }, 'must be those of an object'],
  ])('refuses %j', async (change, sentence) => {
    const { client, lists } = await editor(SHOP);
    const refused = await refusalOf(
      client.request('etcdList/openNamedObject', { ...address, ...change }),
    );
    expect([refused.failure.sentence, lists]).toEqual([expect.stringContaining(sentence), []]);
  });
});
