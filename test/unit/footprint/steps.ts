/** What a user does. A step in the editor sends the messages that the extension sends for it. */
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import type { TOOLS } from '#cli/mcp/tools';
import { takeHandle } from '#protocol/messages/handle';
import type { LspRequest, LspRequests } from '#protocol/messages/lsp';
import type { ListQuery } from '#protocol/model';
import { listOnAnySource, query, type Client } from '#test/processes/lspClient';
import { callTool, startCommand } from '../../fault/sweep/command';
import { auditPage } from '../../fault/sweep/editorJobs';
import { FILES } from './shop';

export interface User {
  readonly client: Client;
  /** Its context, `prod`, has the namespace `shop`. */
  readonly kubeconfig: string;
  /** Has the `FILES`. */
  readonly folder: string;
  /** The continue token after the first two Pods of `shop`. */
  readonly token: string;
}

export interface Step {
  /** The commands, tools and requests of the language server that the step uses. */
  readonly covers: readonly string[];
  /** Resolves with what the user sees. */
  readonly run: (user: User) => Promise<unknown>;
}

type FileName = keyof typeof FILES;
type Params<M extends LspRequest> = LspRequests[M]['params'];

/** The clock jumps only when nothing else runs, so all reads in the background end before this. */
export const untilQuiet = (): Promise<void> => pause(2000);

/** Longer than the editor keeps any successful read. */
export const tenMinutes: Step = { covers: [], run: () => pause(600_000) };

/** Presses Ctrl-C after a minute, which ends a watch. `TOKEN` stands for the user's token. */
export const command = (line: string): Step => ({
  covers: [line.split(' ', line.startsWith('token') ? 2 : 1).join(' ')],
  async run({ folder, kubeconfig, token }) {
    const words = line
      .replace('TOKEN', token)
      .split(' ')
      .map((word) => (word in FILES ? join(folder, word) : word));
    const started = startCommand([...words, `--kubeconfig=${kubeconfig}`], { isTerminal: true });
    const timer = setTimeout(() => started.interrupt(), 60_000);
    await started.ended;
    clearTimeout(timer);
    return started.stdout() + started.stderr();
  },
});

export const tool = (name: keyof typeof TOOLS, input: object = {}): Step => ({
  covers: ['mcp', `mcp ${name}`],
  async run({ folder, kubeconfig }) {
    const { answer, messages } = await callTool([`--kubeconfig=${kubeconfig}`], name, input, {
      roots: [folder],
    });
    return answer + messages;
  },
});

type OfUser<T> = T | ((user: User) => T);

const valueFor = <T>(user: User, given: OfUser<T>): T =>
  typeof given === 'function' ? (given as (user: User) => T)(user) : given;

export const ask = <M extends LspRequest>(method: M, params: OfUser<Params<M>>): Step => ({
  covers: [method],
  run: (user) => user.client.request(method, valueFor<Params<M>>(user, params)),
});

/** The steps follow each other without a pause. */
const together = (...steps: Step[]): Step => ({
  covers: steps.flatMap(({ covers }) => covers),
  async run(user) {
    const results: unknown[] = [];
    for (const step of steps) results.push(await step.run(user));
    return results;
  },
});

/** The side bar asks for the resources as soon as the context is connected. */
export const connect = together(
  ask('etcdList/connectContext', ({ kubeconfig }) => ({ context: 'prod', kubeconfig })),
  ask('etcdList/storedResources', null),
);

export const refresh = together(ask('etcdList/probe', null), ask('etcdList/storedResources', null));

export const inShop = (more: Partial<ListQuery> = {}): ListQuery =>
  query({ namespace: 'shop', ...more });

export const openPanel = together(
  ask('etcdList/check', inShop()),
  ask('etcdList/resources', null),
  ask('etcdList/namespaces', null),
);

export const typeSelector = (
  resource: string,
  field: 'labelSelector' | 'fieldSelector',
  text: string,
): Step =>
  together(
    ask('etcdList/completeSelector', {
      resource,
      namespace: 'shop',
      field,
      text,
      offset: text.length,
    }),
    ask('etcdList/checkMatches', inShop({ resource, [field]: text })),
  );

export const runList = (more: Partial<ListQuery>): Step => ({
  covers: ['etcdList/list', 'etcdList/etcdCost'],
  async run({ client }) {
    const { failure, total } = await listOnAnySource(client, inShop(more));
    return failure ?? [total, await client.request('etcdList/etcdCost', { listId: 'list' })];
  },
});

export const watchPods: Step = {
  covers: ['etcdList/watch', 'etcdList/watchUpdate'],
  async run({ client }) {
    const status = await client.request('etcdList/status', null);
    const handle = takeHandle(status);
    const watchId = 'watch';
    return Promise.race([
      client.request('etcdList/watch', {
        watchId,
        query: inShop(),
        revision: '7',
        handle,
      }),
      untilQuiet().then(() => client.request('etcdList/watchUpdate', { watchId })),
    ]);
  },
};

export const explain = (more: Partial<ListQuery>, how: { measure: boolean }): Step =>
  ask('etcdList/explainList', {
    query: inShop(more),
    follow: false,
    given: { keys: '', matchRate: '', objectSize: '', clustered: false },
    ...how,
  });

export const hoverToken = (before: string): Step =>
  ask('etcdList/hoverToken', ({ token }) => ({
    line: before + token,
    character: before.length + 9,
  }));

export const openAuditLog = (name: FileName): Step => ({
  covers: ['etcdList/audit'],
  run: ({ client, folder }) => auditPage(join(folder, name))(client),
});

const uriOf = ({ folder }: User, name: FileName): string => pathToFileURL(join(folder, name)).href;

/** Sends a notification about a file, and returns the file's lenses. */
const onFile = (method: string, name: FileName, document = {}, more = {}): Step => ({
  covers: [],
  async run(user) {
    const uri = uriOf(user, name);
    const lenses = () =>
      user.client.rpc.sendRequest('textDocument/codeLens', { textDocument: { uri } });
    await user.client.notify(`textDocument/${method}`, {
      textDocument: { uri, ...document },
      ...more,
    });
    await lenses();
    await untilQuiet();
    return lenses();
  },
});

export function open(name: FileName): Step {
  const languageId = name.endsWith('.sh') ? 'shellscript' : name.split('.')[1];
  return onFile('didOpen', name, { languageId, version: 1, text: FILES[name] });
}

export const edit = (name: FileName, from: string, to: string): Step =>
  onFile(
    'didChange',
    name,
    { version: 2 },
    { contentChanges: [{ text: FILES[name].replace(from, to) }] },
  );

export const save = (name: FileName): Step => onFile('didSave', name);

/** Hovers or completes at the label's value in the file's first line. */
export const atSelector = (method: 'hover' | 'completion', name: FileName): Step => ({
  covers: [],
  run: (user) =>
    user.client.rpc.sendRequest(`textDocument/${method}`, {
      textDocument: { uri: uriOf(user, name) },
      position: { line: 0, character: FILES[name].indexOf('=') + 1 },
    }),
});
