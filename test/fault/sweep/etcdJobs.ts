/** The ways in which the sweep reads an etcd: a command, a watch, `serve`, a tool, the editor. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { connect } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { connect as startTls } from 'node:tls';
import { ResponseError } from 'vscode-jsonrpc/node';
import type { TOOLS } from '#cli/mcp/tools';
import { pod } from '#test/objects/kubeObjects';
import { connectTo, startClient, type Client } from '#test/processes/lspClient';
import { callTool, startCommand, type CommandOptions, type StartedCommand } from './command';
import { asUser } from './editorJobs';
import { put, remove } from './etcdCluster';
import { onEtcd, type Etcd } from './etcdRun';
import type { Outcome } from './sweep';

/** Enough for two timeouts in a row. */
const PATIENCE_S = 150;

export const lines = (texts: readonly unknown[]): string =>
  texts.map((each) => `${typeof each === 'string' ? each : JSON.stringify(each)}\n`).join('');

function start(etcd: Etcd, words: readonly string[], options?: CommandOptions): StartedCommand {
  const started = startCommand([...words, `--endpoints=${etcd.endpoint}`], options);
  etcd.onEnd(() => started.interrupt());
  return started;
}

async function outcomeOf(started: StartedCommand): Promise<Outcome> {
  return { code: await started.ended, answer: started.stdout(), messages: started.stderr() };
}

export function command(line: string, options: CommandOptions = {}, ...more: string[]) {
  const words = line.split(' ');
  const run = onEtcd((etcd) => outcomeOf(start(etcd, [...words, ...more], options)));
  return { command: words.slice(0, words[0] === 'token' ? 2 : 1).join(' '), title: line, run };
}

export const tool = (name: keyof typeof TOOLS, input: object) => ({
  command: 'mcp',
  title: `the tool ${name}`,
  run: onEtcd(({ endpoint }) => callTool([`--endpoints=${endpoint}`], name, input)),
});

/** Resolves with false if it is still not so after this many seconds. */
async function within(seconds: number, isSo: () => boolean): Promise<boolean> {
  for (let waited = 0; waited < seconds && !isSo(); waited++) await pause(1000);
  return isSo();
}

function hasSettled(work: Promise<unknown>): () => boolean {
  let isOver = false;
  void Promise.allSettled([work]).then(() => (isOver = true));
  return () => isOver;
}

/** Changes three Pods around a quiet time, and waits for the reader. False if it neither ended nor caught up. */
async function changePods(
  { store }: Etcd,
  reader: { text(): string; hasEnded(): boolean },
  quietSeconds: number,
): Promise<boolean> {
  const has = (name: string) => () => reader.hasEnded() || reader.text().includes(name);
  await within(PATIENCE_S, has('db-23'));
  put(store, 'pods', pod('web-30', { app: 'web' }));
  remove(store, 'pods/shop/db-10');
  await within(quietSeconds, () => reader.hasEnded());
  put(store, 'pods', pod('web-31', { app: 'web' }));
  return within(PATIENCE_S, has('web-31'));
}

/** Such as `ADDED web-30`, sorted: a watch that lists again finds the changes in another order. */
function eventLines(text: string): string {
  const events = text.matchAll(/^\{"type":"(ADDED|MODIFIED|DELETED)".*?"name":"(.*?)"/gm);
  return lines([...events].map(([, type, name]) => `${type} ${name}`).sort());
}

/** After a single fault, the watch must end with an error or catch up. */
export const watch = (quietSeconds: number) =>
  onEtcd(async (etcd) => {
    const started = start(etcd, 'get pods -n shop -w --output-watch-events -o json'.split(' '));
    const reader = { text: () => started.stdout(), hasEnded: hasSettled(started.ended) };
    const isDone = await changePods(etcd, reader, quietSeconds);
    const messages = started.stderr();
    const isStuck = !isDone && etcd.requests.plan?.isLasting !== true;
    const isBroken = !isDone && /the watch broke|410 Gone/.test(messages);
    // Exit code 1 for a watch that says that it is not current.
    const code = reader.hasEnded() ? await started.ended : Number(isBroken);
    return { code: isStuck ? undefined : code, answer: eventLines(started.stdout()), messages };
  });

async function sendGet(kubeconfig: string, path: string): Promise<IncomingMessage> {
  const { clusters, users } = JSON.parse(readFileSync(kubeconfig, 'utf8')) as {
    clusters: [{ cluster: { server: string; 'certificate-authority-data': string } }];
    users: [{ user: { token: string } }];
  };
  const { server, 'certificate-authority-data': ca } = clusters[0].cluster;
  const headers = { authorization: `Bearer ${users[0].user.token}` };
  const { hostname: host, port } = new URL(server);
  // Only a socket of `node:net` is announced to the clock, which waits for its bytes.
  const createConnection = () =>
    startTls({ host, ca: atob(ca), socket: connect(Number(port), host) });
  const sent = request(server + path, { headers, createConnection }).end();
  return ((await once(sent, 'response')) as [IncomingMessage])[0];
}

/** The code is 1 if `serve` does not start, or if its client gets an error. */
export function served(path: string) {
  const isWatch = path.includes('watch=');
  const run = onEtcd(async (etcd) => {
    const started = start(etcd, ['serve']);
    const hasFailed = hasSettled(started.ended);
    await within(PATIENCE_S, () => hasFailed() || started.stdout() !== '');
    if (hasFailed()) return outcomeOf(started);
    const reply = await sendGet(/KUBECONFIG=["']?([^"'\n]+)/.exec(started.stdout())![1]!, path);
    let body = '';
    const ended = once(
      reply.on('data', (bytes: Buffer) => (body += bytes.toString())),
      'end',
    );
    const reader = { text: () => body, hasEnded: hasSettled(ended) };
    const isDone = isWatch ? await changePods(etcd, reader, 7) : await ended;
    const errors = body.match(/^.*"kind":"Status".*$/gm) ?? [];
    started.interrupt();
    await started.ended;
    const answer = isWatch ? eventLines(body) : body;
    const messages = lines([...errors, reply.headers.warning ?? '']);
    return { code: isDone ? Number(errors.length > 0) : undefined, answer, messages };
  });
  return { command: 'serve', title: `serve of ${path}`, run };
}

/** The requests that connect are the first of each job. */
export function editor(job: string, title: string, ask: (client: Client) => Promise<Outcome>) {
  const run = onEtcd(async ({ endpoint, onEnd, requests }) => {
    const client = await startClient();
    onEnd(() => client.stop());
    try {
      return await asUser(client, requests, async (user) => {
        await connectTo(user, endpoint);
        return ask(user);
      });
    } catch (error) {
      if (!(error instanceof ResponseError)) throw error;
      return { code: 1, answer: '', messages: error.message };
    }
  });
  return { command: `editor ${job}`, title: `the editor's ${title}`, run };
}
