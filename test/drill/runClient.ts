/** Sends the requests of a client, under its name. */
import type { IncomingMessage } from 'node:http';
import { createInterface } from 'node:readline';
import { buffer } from 'node:stream/consumers';
import type { ApiClient } from '../cluster/apiServer';
import { requestPath, type Client } from '../../generate/drill/clients';
import { CLIENT_GROUP } from './workloads';

export interface Tally {
  /** Whole lists, walks or watches that the server answered. */
  served: number;
  /** Rejected with 429. */
  rejected: number;
  /** Refused as invalid. */
  refused: number;
  /** The size of the served responses. */
  bytes: number;
}

const ACCEPT = {
  json: 'application/json',
  protobuf: 'application/vnd.kubernetes.protobuf',
  metadata: 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1',
};

const BURST_SIZE = 8;
const MIN_REJECTED = 30;
const MAX_BURSTS = 100;

function send(api: ApiClient, client: Client, token = ''): Promise<IncomingMessage> {
  const method = client.habit === 'deletecollection' ? 'DELETE' : 'GET';
  return api.open(method, requestPath(client, token === '' ? {} : { continue: token }), {
    accept: ACCEPT[client.format ?? 'json'],
    'impersonate-user': client.name,
    'impersonate-group': CLIENT_GROUP,
  });
}

/** Reads the objects that a watch starts with, and hangs up. */
async function readInitialEvents(reply: IncomingMessage, count: number): Promise<number> {
  let bytes = 0;
  let left = count;
  for await (const line of createInterface({ input: reply })) {
    bytes += Buffer.byteLength(line) + 1;
    if (--left > 0) continue;
    reply.destroy();
    return bytes;
  }
  throw new Error(`The watch ended after ${count - left} of ${count} events`);
}

async function readPages(api: ApiClient, client: Client, reply: IncomingMessage): Promise<number> {
  const body = await buffer(reply);
  if (reply.statusCode !== 200) throw new Error(`${client.name}: ${body.toString()}`);
  if (client.habit !== 'walk') return body.length;
  const token = (JSON.parse(body.toString()) as { metadata: { continue?: string } }).metadata
    .continue;
  if (token === undefined) return body.length;
  return body.length + (await readPages(api, client, await send(api, client, token)));
}

async function runOnce(
  api: ApiClient,
  client: Client,
  matches: number,
  tally: Tally,
): Promise<void> {
  const reply = await send(api, client);
  if (reply.statusCode === 429 || reply.statusCode === 422) {
    await buffer(reply);
    tally[reply.statusCode === 429 ? 'rejected' : 'refused']++;
    return;
  }
  const bytes = await (client.habit === 'watch' && reply.statusCode === 200
    ? readInitialEvents(reply, matches)
    : readPages(api, client, reply));
  tally.bytes += bytes;
  tally.served++;
}

/** `matches` is the number of objects that the client's selectors match. */
export async function runClient(api: ApiClient, client: Client, matches: number): Promise<Tally> {
  const tally = { served: 0, rejected: 0, refused: 0, bytes: 0 };
  const run = (): Promise<void> => runOnce(api, client, matches, tally);
  if (client.habit !== 'burst') {
    for (let i = 0; i < (client.times ?? 1); i++) await run();
    return tally;
  }
  for (let i = 0; i < MAX_BURSTS; i++) {
    await Promise.all(Array.from({ length: BURST_SIZE }, run));
    if (tally.rejected >= MIN_REJECTED && tally.served > 0) return tally;
  }
  throw new Error(`Flow control rejected only ${tally.rejected} lists of ${client.name}`);
}
