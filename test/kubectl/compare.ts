/** Lets kubectl and the built command list from one server, and expects the same of both. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect } from 'vitest';
import { expectCalm } from '#test/processes/cli';
import { node, programs } from '#test/processes/programs';
import { requireOrSkip } from '#test/requireOrSkip';
import { findKubernetes } from '../cluster/programs.mjs';
import { ACCEPTED, type Difference } from './accepted';
import { KUBECTLS_FILE, LOGINS_FILE, POD_FOLDER, writeHome, type Home } from './home';
import { startProxy } from './proxy';
import { NAMESPACE, OBJECT_NAME, startRecordingServer, type Sender } from './recordingServer';
import type { Setup, Setups } from './setup';

const kubernetes = findKubernetes();
export const lacksKubectl = requireOrSkip(
  'kubectl',
  kubernetes,
  'run `node test/programs/get.mjs kubernetes`',
);

interface Client {
  readonly program: readonly string[];
  readonly flags: readonly string[];
}

const KUBECTL: Client = { program: ['kubectl'], flags: [] };
const ETCD_LIST: Client = {
  program: [node, process.env['COMPARED_CLI'] ?? programs.cli],
  flags: ['--context', '.'],
};

/** We also read the server's version, and count objects for the receipt. */
const MAX_EXTRA_REQUESTS = 4;
/** kubectl's parallel requests share a connection of HTTP/2, and we replace one that was idle for a second. */
const MAX_EXTRA_CONNECTIONS = 8;
/** If we cannot connect, we let kubectl try, which logs in again. */
const MAX_LOGINS_OF_A_REFUSAL = 2;

/** Runs the command that follows it with `POD_FOLDER` as its `/var/run`, which no other process sees. */
export const AS_IN_A_POD = [
  'unshare',
  '--map-root-user',
  '--mount',
  'sh',
  '-c',
  `mount --bind ${POD_FOLDER} /var/run && exec "$@"`,
  'sh',
];

interface Ended {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

interface Outcome extends Required<Difference> {
  readonly kubectlProcesses: number;
  readonly ended: Ended;
}

/** The signal kills the program, and all that it has started. */
async function runProgram(words: string[], home: Home, signal: AbortSignal): Promise<Ended> {
  const child = spawn(words[0]!, words.slice(1), {
    cwd: home.folder,
    env: home.env,
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  });
  const kill = (): void => void process.kill(-child.pid!, 'SIGKILL');
  signal.addEventListener('abort', kill);
  child.once('exit', () => signal.removeEventListener('abort', kill));
  const [stdout, stderr, [code]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'close') as Promise<[number | null]>,
  ]);
  return { code, stdout, stderr };
}

/** Starts the set-up's servers. Returns a function that lists with a client, each time in a new home folder. */
async function startServers(setup: Setup, testSignal: AbortSignal) {
  let onRequest: ((sender: Sender) => void) | undefined;
  const port = await startRecordingServer(setup.server ?? {}, (sender) => onRequest?.(sender));
  const proxy = setup.proxy && (await startProxy(setup.proxy, port));
  const describeSender = ({ credentials, port }: Sender): string => {
    const who = credentials.join(', ') || 'anonymous';
    return proxy?.outgoingPorts.has(port) ? `${who}, through the proxy` : who;
  };

  return async (client: Client, maxRequests = Infinity): Promise<Outcome> => {
    const ports = { server: port, proxy: proxy?.port };
    const home = writeHome(setup, ports, join(kubernetes!, 'kubectl'));
    const senders: string[] = [];
    const senderPorts = new Set<Sender['port']>();
    // A client that reads each group with a process of its own would take minutes.
    const tooManyRequests = new AbortController();
    onRequest = (sender) => {
      senders.push(describeSender(sender));
      senderPorts.add(sender.port);
      if (senders.length > maxRequests) tooManyRequests.abort();
    };
    const list = ['get', setup.resource ?? 'deploy', '-n', NAMESPACE, '-o', 'name'];
    const words = [
      ...(setup.isInPod ? AS_IN_A_POD : []),
      ...client.program,
      ...list,
      ...client.flags,
    ];
    const signal = AbortSignal.any([testSignal, tooManyRequests.signal]);
    const ended = await runProgram(words, home, signal);
    const countLines = (file: string): number =>
      readFileSync(join(home.folder, file), 'utf8').split('\n').length - 1;
    return {
      connects: ended.code === 0 && ended.stdout.endsWith(`/${OBJECT_NAME}\n`),
      identities: [...new Set(senders)].toSorted(),
      logins: countLines(LOGINS_FILE),
      requests: senders.length,
      connections: senderPorts.size,
      kubectlProcesses: countLines(KUBECTLS_FILE),
      ended,
    };
  };
}

/** The values of our outcome that differ from kubectl's. Fewer logins, requests or connections are no difference. */
function findDifference(ours: Outcome, kubectls: Outcome): Difference {
  const { connects, identities, logins, requests, connections } = ours;
  const maxLogins = Math.max(kubectls.logins, kubectls.connects ? 1 : MAX_LOGINS_OF_A_REFUSAL);
  // If kubectl refuses, we need not ask the server at all, but must not tell it more than kubectl does.
  const isSameUser = kubectls.connects
    ? identities.join('\n') === kubectls.identities.join('\n')
    : identities.every((each) => kubectls.identities.includes(each));
  return {
    ...(connects !== kubectls.connects && { connects }),
    ...(!isSameUser && { identities }),
    ...(logins > maxLogins && { logins }),
    ...(requests > kubectls.requests + MAX_EXTRA_REQUESTS && { requests }),
    ...(connections > kubectls.connections + MAX_EXTRA_CONNECTIONS && { connections }),
  };
}

export interface Case {
  readonly name: string;
  readonly setup: Setup;
  readonly kubectlConnects: boolean;
}

export const listCases = ({ connects, refuses }: Setups): Case[] => [
  ...Object.entries(connects).map(([name, setup]) => ({ name, setup, kubectlConnects: true })),
  ...Object.entries(refuses).map(([name, setup]) => ({ name, setup, kubectlConnects: false })),
];

export function titleOf({ name, kubectlConnects }: Case): string {
  if (name in ACCEPTED) return `differs from kubectl only as accepted: ${name}`;
  return `${kubectlConnects ? 'connects' : 'refuses'} as kubectl does: ${name}`;
}

/** Expects exactly the set-up's accepted difference, or none. */
export async function expectLikeKubectl(
  { name, setup, kubectlConnects }: Case,
  signal: AbortSignal,
): Promise<void> {
  const accepted = ACCEPTED[name]?.ours ?? {};
  const listWith = await startServers(setup, signal);

  const kubectls = await listWith(KUBECTL);
  // A mistake in the set-up must not pass because it makes both refuse.
  expect(kubectls.connects, `kubectl connects\n${kubectls.ended.stderr}`).toBe(kubectlConnects);

  const maxRequests = accepted.requests ?? kubectls.requests + MAX_EXTRA_REQUESTS;
  const ours = await listWith(ETCD_LIST, maxRequests);
  const both = JSON.stringify({ kubectl: kubectls, ours }, undefined, 2);
  expect(findDifference(ours, kubectls), both).toEqual(accepted);
  expectCalm(ours.ended);
}
