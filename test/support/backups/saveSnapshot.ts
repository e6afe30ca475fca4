import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { request, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';

interface Part {
  readonly result?: { readonly blob?: string };
}

/** Saves a snapshot as `etcdctl snapshot save` does, over etcd's JSON gateway. `url` is that of a client port. */
export async function saveSnapshot(url: string, file: string): Promise<void> {
  // `fetch` cannot connect under Wine 8.
  const asked = request(`${url}/v3/maintenance/snapshot`, { method: 'POST', agent: false });
  const [reply] = (await once(asked.end('{}'), 'response')) as [IncomingMessage];
  const parts = (await text(reply)).trim().split('\n');
  const blobs = parts.map((line) => (JSON.parse(line) as Part).result?.blob ?? '');
  writeFileSync(file, Buffer.concat(blobs.map((blob) => Buffer.from(blob, 'base64'))));
}
