/** The receipt of a list on a context, with a shell script in place of kubectl. */
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runApp } from '#cli/app';
import { systemClock } from '#common/time/clock';
import { CONFIG_VIEW } from '#test/apiServer/fakeKubectl';
import { tempFolder } from '#test/tempFolder';
import { keptContext } from '../support';

const folder = tempFolder();

/** Runs a command with this script as kubectl. */
async function run(script: string, argv: string[], columns?: number) {
  const kubectl = join(folder, 'kubectl');
  writeFileSync(kubectl, `#!/bin/sh\n${CONFIG_VIEW}\n${script}\n`);
  chmodSync(kubectl, 0o755);
  const env = { PATH: `${folder}:${process.env['PATH']}` };
  const kept = keptContext({ clock: systemClock, env, invocation: { program: 'etcd-list', argv } });
  const notes = { ...kept.context.notes, columns };
  const code = await runApp(argv, { ...kept.context, notes }, '0');
  return { code, printed: kept.rows.join(''), said: kept.notes.join('\n') };
}

describe("etcd's pages", () => {
  const start = Buffer.from('{"v":"meta.k8s.io/v1","rv":7,"start":"a\\u0000"}');
  const page = (name: string, metadata: object = {}): string =>
    `printf '%s' '${JSON.stringify({ kind: 'NodeList', metadata: { resourceVersion: '7', ...metadata }, items: [{ metadata: { name } }] })}'`;
  /** Nodes `a` and `b` match, of 20. 13 follow `a`. */
  const script = `case "$*" in
      */version*) echo '{"gitVersion":"v1.30.2"}';;
      *watch=*) exit 1;;
      *labelSelector*continue*|*continue*labelSelector*) ${page('b')};;
      *labelSelector*) ${page('a', { continue: start.toString('base64url') })};;
      *continue*) ${page('b', { continue: 'more', remainingItemCount: 12 })};;
      *) ${page('a', { continue: 'more', remainingItemCount: 19 })};;
    esac`;
  const get = ['get', 'nodes', '-l', 'app', '--context=a'];
  const list = (...flags: string[]) => run(script, [...get, ...flags]);

  it('are inferred through kubectl', async () => {
    const { code, said } = await list('--limit=1');
    expect(code).toBe(0);
    expect(said).toContain('reads 7 keys from etcd in 3 requests.');
    expect(said).toMatch(
      /read from etcd \(inferred, not measured\):\nrequest +page size +keys\n.* 1 +█{6}\n.* 2 +█{12}\n.* 4 +█{24}\nThis tool sent 2 extra requests/,
    );
  });

  it('are only a comparison if the watch cache answers', async () => {
    // The watch cache begins its start key with a slash.
    const token = Buffer.from(start.toString().replace('"a', '"/a')).toString('base64url');
    const cached = script.replace('v1.30.2', 'v1.34.0').replace(start.toString('base64url'), token);
    const { said } = await run(cached, [...get, '--limit=1']);
    expect(said).toContain('Without a cache, the API server would ask etcd for these pages:');
  });

  it('have the share of evaluated keys only with --verbose', async () => {
    expect((await list('--limit=1', '--verbose')).said).toContain('would evaluate 7 of 20 keys');
    expect((await list('--limit=1')).said).not.toContain('7 of 20 keys');
  });

  it('have no bars for a walk, whose first page is counted', async () => {
    const { said } = await list('--chunk-size=1');
    expect(said).toContain(
      'reads 20 keys from etcd in 7 requests.\nThis tool sent 2 extra requests',
    );
  });

  it('do not delay a watch', async () => {
    const { printed, said } = await list('--chunk-size=1', '--watch', '-o', 'name');
    expect(printed).toBe('node/a\nnode/b\n');
    expect(said).not.toMatch(/inferred|extra request/);
  });
});
