/** A command from the panel's Copy gives the objects on the screen, or just the difference that it names. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, inject, it, onTestFinished, vi } from 'vitest';
import type { ConnectionStatus } from '#protocol/connections/status';
import {
  PanelClient,
  PanelServer,
  type PanelHandlers,
  type PanelListeners,
} from '#protocol/messages/panelRpc';
import type { ListQuery } from '#protocol/model';
import { startEtcd } from '#test/etcd/etcdServer';
import { findProgram } from '#test/processes/findProgram';
import { runCommand } from '#test/processes/inProcess';
import { startClient, type Client } from '#test/processes/lspClient';
import { requireOrSkip } from '#test/requireOrSkip';
import { tempFolder } from '#test/tempFolder';
import { waitFor } from '#test/waitFor';
import { Controller } from '../../webview/panel/controller';
import { listToCopy } from '../../webview/panel/export/listToCopy';
import { hasCommand } from '../../webview/panel/export/outputs';
import { emptyQuery } from '../../webview/panel/query/query';
import { hasNextPage } from '../../webview/panel/run/run';
import { initialState } from '../../webview/panel/state/state';
import { Store } from '../../webview/panel/state/store';
import { pathOf, startOwnCluster } from './ownCluster';

const FORMS = ['kubectl', 'kubectlRaw', 'apiPath', 'etcdctl', 'etcdList'] as const;
type Form = (typeof FORMS)[number];

/** In key order. A name ends with its label `app`. */
const NAMES = Array.from({ length: 30 }, (_, i) => `pod-${i + 10}-${i % 3 ? 'db' : 'web'}`);
/** It is created last, so an earlier revision lacks it. */
const NEWEST = 'pod-00-web';

/** It starts about 100 programs. */
const SLOW = { timeout: 600_000 };

const kubectl = inject('cluster')?.kubectl ?? '';
const etcdctl = findProgram('etcdctl');
const isMissing = requireOrSkip('etcdctl', etcdctl, 'see test/README.md') || kubectl === '';

const output = async (program: string, args: readonly string[]): Promise<string> =>
  (await promisify(execFile)(program, args)).stdout;

/** Runs a command as a shell would, and returns what it prints. */
async function run(command: string): Promise<string> {
  const words = await output('sh', ['-c', `printf '%s\\0' ${command}`]);
  const [program, ...args] = words.split('\0').slice(0, -1);
  if (program === 'kubectl') return output(kubectl, args);
  if (program === 'etcdctl') {
    return (await output(etcdctl!, [...args, '--keys-only'])).replaceAll(/.*\//g, '');
  }
  if (args[0] !== 'serve') return (await runCommand(args)).stdout;

  // The kubectl that `serve` starts does not print into the test's streams.
  const file = join(tempFolder(), 'out');
  const at = args.indexOf('--') + 1;
  const toFile = ['sh', '-c', '"$@" > "$0"', file, kubectl, ...args.slice(at + 1)];
  await runCommand([...args.slice(0, at), ...toFile], { env: { PATH: process.env['PATH'] ?? '' } });
  return readFileSync(file, 'utf8');
}

const namesIn = (text: string): string[] => text.match(/pod-\d\d-(?:db|web)/g) ?? [];

/** The objects that a command must give if it names this difference. */
function promised(difference: string, shown: string[], range: string[], query: ListQuery) {
  const app = query.labelSelector.replace('app=', '');
  const limit = Number(query.limit) || Infinity;
  if (difference.includes('all pages')) return range.filter((name) => name.endsWith(app));
  if (difference.includes('before filtering')) return range.slice(0, limit);
  return shown;
}

/** A panel whose lists and commands are those of the language server. */
async function openPanel(client: Client, status: ConnectionStatus) {
  const store = new Store(initialState());
  const copied: string[] = [];
  const nothingKept = {
    connections: [],
    formerNames: [],
    history: [],
    watchCaches: [],
    columnChoices: {},
  };
  const handlers: Partial<PanelHandlers> = {
    ready: () => Promise.resolve({ status, trusted: true, interrupted: false, ...nothingKept }),
    check: (query) => client.request('etcdList/check', query),
    measure: (params) => client.request('etcdList/measure', params),
    commands: (params) => client.request('etcdList/commands', params),
    copy: ({ text }) => Promise.resolve(copied.push(text)).then(() => null),
    list: async (params) => {
      const done = await client.request('etcdList/list', { ...params, acknowledged: false });
      const events = client.events.filter(({ listId }) => listId === params.listId);
      store.dispatch({ type: 'events', events });
      return done;
    },
  };
  const host = new PanelServer(
    (message) => rpc.receive(message),
    handlers as PanelHandlers,
    (error) => ({ code: 'internal', sentence: String(error) }),
  );
  const rpc: PanelClient = new PanelClient(
    (message) => host.receive(message),
    {} as PanelListeners,
  );
  const controller = new Controller(store, rpc, () => undefined);
  onTestFinished(() => controller.dispose());
  await controller.start();
  return { controller, copied };
}

describe.skipIf(isMissing)('a copied command', () => {
  async function start() {
    const etcd = await startEtcd('3.7');
    onTestFinished(() => etcd.stop());
    const options = { etcdUrl: etcd.url, namespaces: ['shop'], resources: ['pods'] };
    const { api, create, kubeconfig } = await startOwnCluster(options);
    const addPod = (name: string) =>
      create(pathOf('pods', 'shop'), {
        metadata: { name, labels: { app: name.split('-').at(-1) } },
        spec: { containers: [{ name: 'main', image: 'nginx' }] },
      });
    await Promise.all(NAMES.map(addPod));
    const { text } = await api.get(pathOf('pods', 'shop'));
    const [, revision = ''] = /"resourceVersion":"(\d+)"/.exec(text) ?? [];
    await addPod(NEWEST);

    return { api, revision, endpoint: etcd.endpoint, kubeconfig };
  }

  it('gives the objects on the screen, or the difference that it names', SLOW, async () => {
    const { api, revision, endpoint, kubeconfig } = await start();
    vi.stubGlobal('requestAnimationFrame', (show: () => void) => setTimeout(show));
    vi.stubGlobal('cancelAnimationFrame', (frame: number) => clearTimeout(frame));
    onTestFinished(() => void vi.unstubAllGlobals());
    const client = await startClient();
    onTestFinished(() => client.stop());
    const connection = { name: 'etcd', endpoints: [endpoint] };
    const sources = [
      () => client.request('etcdList/connect', { connection }),
      () => client.request('etcdList/connectContext', { context: 'reader', kubeconfig }),
    ];

    const lists = fc.record({
      labelSelector: fc.constantFrom('', 'app=web', 'app=db'),
      limit: fc.constantFrom('', '3', '4', '7', '10', '50'),
      resourceVersion: fc.constantFrom('', '', revision),
      extent: fc.constantFrom(1, 2, 3, 20, 'all' as const),
    });
    for (const connect of sources) {
      const { controller, copied } = await openPanel(client, await connect());
      const copy = async (form: Form): Promise<string> => {
        await controller.outputs.copyCommand(form, form);
        const text = await waitFor(() => copied.pop());
        return form === 'apiPath' ? (await api.get(text)).text : run(text);
      };

      const property = fc.property(lists, async ({ extent, ...options }) => {
        const query = { ...emptyQuery, resource: 'pods', namespace: 'shop', ...options };
        await controller.lists.runGiven({ query, extent });
        const { state } = controller.store;
        const shown = state.run!.rowChunks.flat().map(({ name }) => name);
        const isEarlier = query.resourceVersion !== '' && query.limit !== '';
        const range = isEarlier ? NAMES : [NEWEST, ...NAMES];
        const hasMore = hasNextPage(state.run!, state.status, state.watch);
        expect(shown).not.toEqual([]);
        for (const form of FORMS.filter((each) => hasCommand(state.run!, each))) {
          const { difference } = listToCopy(state.run!, state, form);
          const given = [...new Set(namesIn(await copy(form)))];
          expect(given, form).toEqual(promised(difference, shown, range, query));
          if (!hasMore) expect(difference, form).not.toContain('all pages');
        }
      });
      await fc.assert(property, { numRuns: 12, plugins: [fc.unbiased()] });
    }
  });
});
