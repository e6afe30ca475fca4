import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { startDemoEtcd, type DemoEtcdOptions } from '#engine/sources/demo/demoEtcd';
import { pod, startFakeCluster } from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';
import { PATIENT, runningWatch } from './runningWatch';

const PASSWORD = btoa('open sesame');
const keyOf = (name: string): Uint8Array => utf8(`/registry/secrets/web/${name}`);

/** An etcd with the Secrets a, b and c. */
async function cluster(options: DemoEtcdOptions = {}) {
  const etcd = await startDemoEtcd(options);
  onTestFinished(() => etcd.stop());
  const put = (name: string, app = 'web'): void => {
    const metadata = { name, namespace: 'web', labels: { app } };
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata, data: { password: PASSWORD } };
    etcd.store.put(keyOf(name), utf8(JSON.stringify(secret)));
  };
  for (const name of ['a', 'b', 'c']) put(name);
  const env = { ETCDCTL_ENDPOINTS: etcd.endpoint };
  return { ...etcd, put, env, watch: (words: string) => runningWatch(words.split(' '), env) };
}

const firstTwoColumns = (table: string): string[] =>
  table
    .trimEnd()
    .split('\n')
    .map((line) => line.split(/ +/, 2).join(' '));

describe('get --watch', () => {
  it('prints the list, the changes that match, and at Ctrl-C their cost', async () => {
    const { put, watch } = await cluster();
    const { stdout, stderr, interrupt } = await watch(
      'secrets -n web -l app=web -w --output-watch-events --chunk-size=2',
    );
    put('other', 'db');
    put('a');
    put('b', 'db');
    await expect
      .poll(() => firstTwoColumns(stdout()), PATIENT)
      .toEqual(['EVENT NAME', 'ADDED a', 'ADDED b', 'ADDED c', 'MODIFIED a', 'DELETED b']);
    expect(await interrupt()).toBe(130);
    expect(stderr()).toMatch(/^\{"type":"watch","read":3,"matched":2,"bytes":\d+\}$/m);
  });

  it('has no note on a pinned revision, since it goes on to later ones', async () => {
    // The refusal ends the command after its list.
    const { kubeconfig } = await startFakeCluster([pod('web', {})], {}, ({ searchParams }) =>
      searchParams.has('watch') ? [403, { kind: 'Status', code: 403 }] : undefined,
    );
    const list = ['get', 'pods', '-A', '--chunk-size=2', '--resource-version=1'];
    const get = (...flags: string[]) =>
      runCommand([...list, ...flags, `--kubeconfig=${kubeconfig}`]);
    expect((await get()).stderr).toContain('For newer data');

    const { stdout, stderr } = await get('-w');
    expect(stdout).toContain('web');
    expect(stderr).not.toContain('For newer data');
  });

  it.each(['json', 'yaml', 'ndjson'])('masks Secrets in %s until asked', async (form) => {
    const { put, store, watch } = await cluster();
    const flags = ['', ' --output-watch-events', ' --show-secrets'];
    const runs = await Promise.all(flags.map((flag) => watch(`secrets -w -o ${form}${flag}`)));
    put('a');
    store.delete(keyOf('b'));
    for (const { stdout } of runs) {
      await expect.poll(() => stdout().match(/password/g)?.length, PATIENT).toBe(5);
    }
    expect(runs.map(({ stdout }) => stdout().includes(PASSWORD))).toEqual([false, false, true]);
  });

  it('prints only the differences after a 410, and goes on', async () => {
    let release = (): void => undefined;
    const held = new Promise<void>((resolve) => (release = resolve));
    const { put, store, watch } = await cluster({
      onCall: (method) => (method.includes('Watch') ? held : undefined),
    });
    const { stdout, stderr } = await watch('secrets -n web --watch-only --output-watch-events');
    put('a');
    store.delete(keyOf('b'));
    put('d');
    store.compact(store.revision);
    release();
    await expect.poll(stderr, PATIENT).toMatch(/410 Gone.*watching again/s);
    put('e');
    await expect
      .poll(() => firstTwoColumns(stdout()), PATIENT)
      .toEqual(['EVENT NAME', 'DELETED b', 'MODIFIED a', 'ADDED d', 'ADDED e']);
  });

  describe('from a revision far back', () => {
    const COST =
      'etcd must read 5,001 revisions of all keys, of unknown size, which can block its writes if they are large';
    const EVERY_CHANGE = ['secret/a', 'secret/a'];

    async function watchFarBack(flags: readonly string[], answer?: boolean) {
      const { put, store, env } = await cluster();
      const named = [`--resource-version=${store.revision}`, '--resource-version-match=Exact'];
      put('a');
      put('a');
      store.putAll(utf8('/busy'), Array(4999).fill(utf8('1')) as Uint8Array[]);
      const questions: string[] = [];
      const confirm = (question: string): Promise<boolean> => {
        questions.push(question);
        return Promise.resolve(answer === true);
      };
      const words = ['secrets', '--watch-only', '-oname', ...named, ...flags];
      const run = await runningWatch(words, env, answer === undefined ? {} : { confirm });
      return { ...run, questions, lines: () => run.stdout().trimEnd().split('\n') };
    }

    it('warns in a script, and prints every change', async () => {
      const { lines, stderr } = await watchFarBack([]);
      await expect.poll(lines, PATIENT).toEqual(EVERY_CHANGE);
      expect(stderr()).toContain(`warning: ${COST}`);
    });

    it('asks in a terminal, and prints every change after a yes', async () => {
      const { lines, questions } = await watchFarBack([], true);
      await expect.poll(lines, PATIENT).toEqual(EVERY_CHANGE);
      expect(questions).toEqual([expect.stringContaining(COST)]);
    });

    it('lists again after a no', async () => {
      const { lines, stderr } = await watchFarBack([], false);
      await expect.poll(stderr, PATIENT).toMatch(/410 Gone.*watching again/s);
      expect(stderr()).toContain(`410 Gone: to catch up, ${COST}. Listing again`);
      expect(lines()).toEqual(['secret/a']);
    });

    it('neither asks nor warns with --yes', async () => {
      const { lines, stderr, questions } = await watchFarBack(['--yes'], false);
      await expect.poll(lines, PATIENT).toEqual(EVERY_CHANGE);
      expect([questions, stderr()]).toEqual([[], expect.not.stringContaining(COST)]);
    });
  });

  describe('behind a reader that stalls while etcd passes the limit', () => {
    async function stall(revisionsBefore: number) {
      const { put, store, env } = await cluster();
      const busy = (count: number) =>
        store.putAll(utf8('/busy'), Array(count).fill(utf8('1')) as Uint8Array[]);
      const named = [`--resource-version=${store.revision}`, '--resource-version-match=Exact'];
      put('a');
      busy(revisionsBefore);
      const lines: string[] = [];
      let release = (): void => undefined;
      const held = new Promise<void>((resolve) => (release = resolve));
      const write = async (text: string): Promise<void> => {
        if (text === '') return;
        lines.push(text.trimEnd());
        await held;
      };
      vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldAdvanceTime: true });
      onTestFinished(() => void vi.useRealTimers());
      const words = ['secrets', '--watch-only', '-oname', '--yes', ...named];
      const rows = { isTTY: false, columns: undefined, write };
      const { stderr } = await runningWatch(words, env, { rows });
      await expect.poll(() => lines, PATIENT).toEqual(['secret/a']);
      vi.advanceTimersByTime(5000);
      put('b');
      put('b');
      busy(5000);
      release();
      return { lines, stderr };
    }

    it('lists again', async () => {
      const { lines, stderr } = await stall(0);
      await expect.poll(stderr, PATIENT).toMatch(/410 Gone: to catch up.*watching again/s);
      expect(lines).toEqual(['secret/a', 'secret/b']);
    });

    it('goes on with a replay that the user agreed to', async () => {
      const { lines, stderr } = await stall(5000);
      await expect.poll(() => lines, PATIENT).toEqual(['secret/a', 'secret/b', 'secret/b']);
      expect(stderr()).not.toContain('410 Gone');
    });
  });

  it('lists again in pages of the chosen size', async () => {
    let release = (): void => undefined;
    const held = new Promise<void>((resolve) => (release = resolve));
    const { put, store, watch, calls } = await cluster({
      onCall: (method) => (method.includes('Watch') ? held : undefined),
    });
    const { stderr } = await watch('secrets -w --chunk-size=1');
    for (let n = 0; n < 20; n++) put(`new-${n}`);
    store.compact(store.revision);
    const before = calls.length;
    release();
    await expect.poll(stderr, PATIENT).toContain('watching again');
    expect(calls.length - before).toBeGreaterThan(20);
  });

  it('warns when etcd goes away', async () => {
    const etcd = await cluster();
    const { stderr } = await etcd.watch('secrets -w');
    await etcd.stop();
    await expect.poll(stderr, PATIENT).toContain('warning: the watch broke');
  });

  it.each([
    ['pods --output-watch-events', 'needs --watch or --watch-only'],
    ['pods -w --limit=5', 'use --chunk-size instead of --limit'],
    ['pods -w --continue=abc', 'leave out --continue'],
    ['--prefix a --serve-from=watch-cache', 'leave out --serve-from'],
    ['pods --prefix a', 'leave out "pods"'],
  ])('refuses %s', async (words, text) => {
    const { code, stderr } = await runCommand(['get', ...words.split(' ')], await cluster());
    expect([code, stderr]).toEqual([2, expect.stringContaining(text)]);
  });

  it.each(['list secrets -w', 'kubectl get secrets -A -w --output-watch-events'])(
    'runs "%s" in a query file as its first list',
    async (input) => {
      const { env } = await cluster();
      const { code, stdout, stderr } = await runCommand(['run', '-', '-oname'], { env, input });
      expect([code, stdout]).toEqual([0, 'secret/a\nsecret/b\nsecret/c\n']);
      expect(stderr).toContain('only the first list of a watch');
    },
  );
});

describe('get --prefix', () => {
  it('takes the text as it is, also in a query file', async () => {
    const { store, env } = await cluster();
    for (const key of ['fo', 'foo', 'foo//a', 'food', 'fop']) store.put(utf8(key), utf8('1'));
    const runs = await Promise.all([
      runCommand(['get', '--prefix', 'foo', '--chunk-size=1', '-oname'], { env }),
      runCommand(['get', '"foo"', '-oname'], { env }),
      runCommand(['run', '-', '-oname'], { env, input: 'list --prefix foo' }),
      runCommand(['run', '-', '-oname'], { env, input: `list '"foo"'` }),
    ]);
    for (const { stdout, stderr } of runs) expect(stdout, stderr).toBe('foo\nfoo//a\nfood\n');
  });

  it('watches every key if it is empty, and masks Secrets among them', async () => {
    const { store, put, watch } = await cluster();
    const { stdout } = await watch('--prefix= -w -o ndjson');
    put('a');
    store.put(utf8('mode'), utf8('dark'));
    await expect.poll(stdout, PATIENT).toContain('"value":"dark"');
    expect(stdout().match(/password/g)).toHaveLength(4);
    expect(stdout()).not.toContain(PASSWORD);
  });
});
