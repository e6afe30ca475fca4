import { describe, expect, it } from 'vitest';
import type { History } from '#protocol/reports/history';
import { startSavedDemo } from '#test/backups/savedDemo';
import { runCommand } from '#test/processes/inProcess';

const MAPS = '/registry/configmaps/';

const object = (name: string, data: object, metadata = {}, kind = 'ConfigMap'): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind,
    metadata: { name, namespace: 'shop', ...metadata },
    data,
  });

const run = (words: string, source: string) => runCommand(['history', ...words.split(' '), source]);

async function history(words: string, source: string): Promise<History> {
  const { stdout, stderr, code } = await run(`${words} -ojson`, source);
  expect(code, stderr).toBe(0);
  return JSON.parse(stdout) as History;
}

describe('history', () => {
  it('names a writer only if its entry of managedFields shows the write', async () => {
    const etcd = await startSavedDemo();
    const time = '2026-01-01T10:00:00Z';
    const entry = (manager: string, ...names: string[]) => {
      const fieldsV1 = { 'f:data': Object.fromEntries(names.map((name) => [`f:${name}`, {}])) };
      return { manager, operation: 'Update', time, fieldsV1 };
    };
    const put = (data: object, ...managedFields: object[]) =>
      etcd.put(`${MAPS}shop/a`, object('a', data, { managedFields }));
    put({ a: '1', b: '1' }, entry('helm', 'a', 'b'));
    put({ a: '1', b: '2' }, entry('helm', 'a'), entry('edit', 'b'));
    put({ a: '1', b: '3' }, entry('helm', 'a'), entry('edit', 'b'));
    put({ b: '3' }, entry('helm'), entry('edit', 'b'));
    put({ b: '3', c: '1' }, entry('helm'), entry('edit', 'b', 'c'));
    etcd.remove(`${MAPS}shop/a`);
    for (const source of etcd.sources()) {
      expect((await run('cm a -n shop', source)).stdout.split('\n')).toEqual([
        'REVISION   CHANGE    TIME                   WRITER             FIELDS',
        '7          deleted   <unknown>              <unknown>',
        `6          changed   ${time}   edit               data.c`,
        '5          changed   <unknown>              <unknown>          data.a',
        '4          changed   <unknown>              possibly by edit   data.b',
        `3          changed   ${time}   edit               data.b`,
        `2          created   ${time}   helm`,
        '',
      ]);
      expect(JSON.stringify(await history('cm a -n shop', source))).not.toContain('owner');
    }
  });

  it('does not report an old time of managedFields as the time of a write', async () => {
    const etcd = await startSavedDemo();
    const put = (manager: string, time: string, fieldsV1: object) => {
      const managedFields = [{ manager, operation: 'Apply', time, fieldsV1 }];
      return etcd.put(`${MAPS}shop/a`, object('a', { a: '1' }, { managedFields }));
    };
    const [lastYear, today] = ['2025-01-01T10:00:00Z', '2026-01-01T10:00:00Z'];
    put('restore', today, { 'f:data': {} });
    // The restore tool puts back the entries of its backup.
    put('helm', lastYear, { 'f:data': {} });
    // An apply that changes no value gains fields, and keeps its time.
    put('helm', lastYear, { 'f:data': { 'f:a': {} } });
    const { changes } = await history('cm a -n shop', etcd.live);
    expect(changes.map((change) => [change.writer, change.time])).toEqual([
      ['helm', undefined],
      [undefined, undefined],
      ['restore', today],
    ]);
  });

  it('selects by the labels before or after, and prints a command for the last state', async () => {
    const etcd = await startSavedDemo();
    const labels = { app: 'web' };
    etcd.put(`${MAPS}shop/a`, object('a', { last: 'words' }, { labels }));
    etcd.put(`${MAPS}shop/ab`, object('ab', {}, { labels }));
    etcd.put(`${MAPS}shop/ab`, object('ab', {}));
    etcd.put(`${MAPS}shop/ab`, object('ab', { other: 'words' }));
    etcd.put(`${MAPS}shop/c`, 'k8s:enc:aescbc:v1:key1:abc');
    etcd.remove(`${MAPS}shop/a`);
    for (const source of etcd.sources()) {
      const changes = ['7', '4', '3', '2'].map((revision) => ({ revision }));
      expect(await history('cm -l app=web', source)).toMatchObject({ changes, unreadable: 1 });
      for (const target of ['cm', '/registry/ -n shop']) {
        const { stderr } = await run(`${target} --deleted`, source);
        const [, command = ''] =
          /of shop\/a before its deletion: etcd-list (.*)/.exec(stderr) ?? [];
        const { stdout } = await runCommand(command.replaceAll("'", '').split(' '));
        expect(stdout.match(/\w+: words/g), stderr).toEqual(['last: words']);
      }
    }
  });

  it('masks Secrets in a diff, and names the entry that changed', async () => {
    const etcd = await startSavedDemo();
    for (const password of ['hush', 'hushhush']) {
      const secret = object('db', { password, user: 'hush' }, {}, 'Secret');
      etcd.put('/registry/secrets/shop/db', secret);
      etcd.put('/registry/secrets/shop/torn', secret.slice(0, -1));
      etcd.put('/registry/secrets/shop/foreign', object('foreign', { [password]: '' }));
    }
    const { stdout } = await run('secrets --diff', etcd.live);
    expect(stdout).toContain(
      '-  password: (masked)\n+  password: (masked, changed)\n   user: (masked)\n',
    );
    const json = await history('secrets --diff', etcd.live);
    expect(json.changes.flatMap(({ fields }) => fields ?? [])).toEqual([
      'data',
      'value',
      'data.password',
    ]);
    expect(stdout + JSON.stringify(json)).not.toContain('hush');
    const storage = await runCommand(['resources', '--storage', '--yes', '-ojson', etcd.live]);
    expect(storage.stdout).toContain('shop/torn');
    expect(storage.stdout + storage.stderr).not.toContain('hush');
    expect((await run('secrets --diff --show-secrets', etcd.live)).stdout).toContain(
      '+  password: hushhush',
    );
  });

  it('shows the control characters of keys and values as text', async () => {
    const etcd = await startSavedDemo();
    for (const n of '12') etcd.put(`${MAPS}shop/\x1b`, object('a', { '\x1b': `\x1b${n}` }));
    etcd.remove(`${MAPS}shop/\x1b`);
    for (const words of ['cm', 'cm --diff']) {
      const { stdout, stderr } = await run(words, etcd.live);
      expect(stdout).toContain('shop/\\x1b');
      expect(stdout + stderr).not.toContain('\x1b');
    }
  });

  it('says that a context has no history', async () => {
    const { code, stderr } = await run('pods', '--context=prod');
    expect(code).toBe(2);
    expect(stderr).toContain('an API server has no history');
  });

  it('points to the watch with a kubeconfig too', async () => {
    const { code, stderr } = await run('pods', '--kubeconfig=prod.yaml');
    expect(code).toBe(2);
    expect(stderr).toContain('etcd-list get pods -w --kubeconfig=prod.yaml');
  });

  it.each([
    ['deployment gateway -n shop', 'etcd-list get deployment gateway -n shop -w --context=prod'],
    ['pods -l app=web', 'etcd-list get pods -l app=web -w --context=prod'],
    ['/registry/pods/', undefined],
  ])('points from history %s on a context to the watch', async (words, command) => {
    const { stderr } = await run(words, '--context=prod');
    expect(/^\s*For changes from now on: (.*)/m.exec(stderr)?.[1]).toBe(command);
  });
});

describe.each(['etcd', 'a snapshot'])('history on %s', (kind) => {
  async function start() {
    const etcd = await startSavedDemo();
    const read = (words: string) => history(words, etcd.sources()[kind === 'etcd' ? 0 : 1]!);
    const list = async (words: string) =>
      (await read(words)).changes.map(({ revision, type, name }) => `${revision} ${type} ${name}`);
    return { ...etcd, read, list };
  }

  it('selects by namespace, name, prefix and deletion, newest first', async () => {
    const { put, remove, list } = await start();
    for (const path of ['shop/a', 'shop/ab', 'shop2/c', 'shop/a']) {
      put(MAPS + path, object('a', {}));
    }
    remove(`${MAPS}shop/a`);
    put(`${MAPS}shop/a`, object('a', {}));
    put('/registry/pods/shop/p', object('p', {}));
    const ofA = ['7 created a', '6 deleted a', '5 changed a', '2 created a'];
    expect(await list('cm a -n shop')).toEqual(ofA);
    expect(await list(`${MAPS}shop/a`)).toEqual(ofA);
    expect(await list('cm -n shop2')).toEqual(['4 created c']);
    expect(await list('/registry/ -n shop2')).toEqual(['4 created c']);
    expect(await list('cm a -n shop --deleted')).toEqual(['6 deleted a']);
    expect(await list('cm --deleted')).toEqual(['6 deleted a']);
    expect(await list('--prefix= --limit=2')).toEqual(['8 created p', '7 created a']);
  });

  it('shows and offers the missing objects first, also from beyond the limit', async () => {
    const { put, remove, sources, list } = await start();
    const names = 'lost a b c d e f g h'.split(' ');
    for (const name of names) put(`${MAPS}shop/${name}`, object(name, {}));
    for (const name of names) remove(`${MAPS}shop/${name}`);
    for (const name of names.slice(1)) put(`${MAPS}shop/${name}`, object(name, {}));
    const { stdout, stderr } = await run(
      'cm --deleted --limit=2',
      sources()[kind === 'etcd' ? 0 : 1]!,
    );
    expect(stdout).toMatch(/NOW\n.* shop\/lost .* missing\n.* shop\/h .* exists again\n$/);
    expect(stderr).toContain('to get it back: etcd-list recover cm/lost');
    expect(await list('cm --deleted --limit=2')).toEqual(['19 deleted h', '18 deleted g']);
  });

  it('sees that an object is back, although it finds the deletion in a later step', async () => {
    const { put, remove, read } = await start();
    put('/app/a', '1');
    remove('/app/a');
    for (let n = 0; n < 500; n++) put(`/other/${n}`, '1');
    put('/app/a', '2');
    expect((await read('/app/ --deleted')).changes).toMatchObject([{ existsAgain: true }]);
  });

  it('points from an empty history to an older backup, once etcd has compacted', async () => {
    const { put, remove, compact, sources } = await start();
    const said = async (words: string) =>
      (await run(words, sources()[kind === 'etcd' ? 0 : 1]!)).stderr;
    put('/registry/namespaces/shop', object('shop', {}, {}, 'Namespace'));
    for (const name of ['a', 'b']) put(`${MAPS}shop/${name}`, object(name, {}));
    expect(await said('cm --deleted')).toMatch(/^no deletions found\n(?![^]*backup)/m);
    remove(`${MAPS}shop/a`);
    compact(5);
    const empty = await said('cm --deleted');
    expect(empty).toMatch(
      /^no deletions found since revision 5\n[^]*older backup has the rest: see/m,
    );
    expect(empty).not.toContain('to keep this history');
    remove(`${MAPS}shop/b`);
    expect(await said('cm --deleted')).not.toMatch(/older backup|NOW/);
  });

  it('says whether the limit left out older changes', async () => {
    const { put, read } = await start();
    for (const n of '1234567') put('/app/a', n);
    for (const target of ['/app/a', '/app/']) {
      const changes = [{ revision: '8', before: '7', after: '8' }, { revision: '7' }];
      expect(await read(`${target} --limit=2`)).toMatchObject({ changes, hasMore: true });
      expect(await read(`${target} --limit=7`)).toMatchObject({ hasMore: false });
    }
  });

  it('starts a key with its state at the compaction, and a prefix after it', async () => {
    const { put, remove, compact, read, list } = await start();
    for (const name of ['a', 'a', 'gone']) put(`/app/${name}`, '1');
    remove('/app/gone');
    compact(5);
    put('/app/b', '1');
    expect(await read('/app/a')).toMatchObject({
      oldestRevision: '5',
      latestRevision: '6',
      isLive: kind === 'etcd',
      hasKubernetes: false,
      changes: [{ revision: '3', type: 'changed', unknown: 'compacted', after: '5' }],
    });
    expect(await list('/app/')).toEqual(['6 created /app/b']);
    expect(await list('/app/gone')).toEqual([]);
  });

  it('shows a binary value in hex, and an encrypted one only by its size', async () => {
    const { put, read } = await start();
    put('/app/binary', Uint8Array.of(0, 0xab));
    put('/registry/secrets/shop/binary', Uint8Array.of(0, 0xab));
    put('/app/locked', 'k8s:enc:aescbc:v1:key1:abc');
    put('/app/locked', 'plain');
    const [unlocked, locked, secret, binary] = (await read('--prefix= --diff')).changes;
    expect(binary).toMatchObject({ binaryBytes: 2, texts: { before: '', masked: false } });
    expect(binary?.texts?.after).toBe('encoding: binary\nsize: 2\nvalue:\n- 00ab\n');
    expect(secret?.texts).toMatchObject({
      after: 'encoding: binary\nsize: 2\nvalue: (masked)\n',
      masked: true,
    });
    expect(locked).toMatchObject({
      unknown: 'unreadable',
      texts: { after: 'unreadableBytes: 26\n' },
    });
    expect(unlocked).toMatchObject({ unknown: 'unreadable', texts: { after: 'value: plain\n' } });
  });
});
