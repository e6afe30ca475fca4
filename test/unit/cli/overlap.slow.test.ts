/** `get` prints a page of whole objects while etcd builds the next one. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { runApp } from '#cli/app';
import { StoppedError } from '#cli/exit';
import { latin1, utf8 } from '#common/cluster/bytes';
import { readSmallFile } from '#common/files/smallFile';
import { systemClock, type Clock } from '#common/time/clock';
import { pod, startFakeCluster } from '#test/apiServer/fakeCluster';
import { etcdRefusals, startFakeEtcd } from '#test/etcd/fakeEtcd';
import { longDialTimeout } from '#test/processes/longDialTimeout';
import { tempFolder } from '#test/tempFolder';
import { waitFor } from '#test/waitFor';
import { keptContext } from './support';

const NAMES = ['p1', 'p2', 'p3', 'p4', 'p5', 'p6', 'p7'];
const PREFIX = '/registry/configmaps/shop/';

/** A short field of protobuf. */
const field = (number: number, text: string) =>
  String.fromCharCode(number * 8 + 2, text.length) + text;

/** The list itself finds a field that is cut off. Only printing finds a time beyond all calendars. */
const DAMAGES = { cutOff: '\n\x7f', farTime: field(8, `\x08${'\x80'.repeat(8)}\x01`) };

function configMap(name: string, damage: string): Uint8Array {
  const type = field(1, 'v1') + field(2, 'ConfigMap');
  const metadata = field(1, name) + field(3, 'shop') + damage;
  return Buffer.from(`k8s\0${field(1, type)}${field(2, field(1, metadata))}`, 'latin1');
}

interface Setting {
  /** Runs before the write of this object's row ends. `pages` counts the pages that etcd was asked for. */
  readonly onRow?: (name: string, pages: () => number, stop: AbortController) => Promise<unknown>;
  readonly damaged?: string;
  readonly damage?: string;
  readonly refusedPage?: number;
  readonly isTTY?: boolean;
  readonly names?: readonly string[];
  readonly clock?: Clock;
}

/** Lists seven ConfigMaps in pages of two. */
async function get(flags: string, setting: Setting = {}) {
  const { onRow, damaged, damage = DAMAGES.farTime, refusedPage, isTTY = false } = setting;
  const { names: stored = NAMES, clock = systemClock } = setting;
  const header = { clusterId: 1n, memberId: 1n, revision: 9n, raftTerm: 1n };
  const revisions = { createRevision: 2n, modRevision: 2n, version: 1n, lease: 0n };
  const starts: string[] = [];
  const etcd = await startFakeEtcd({
    status: () => ({ header, version: '3.6.4' }),
    range: ({ key, rangeEnd, limit }) => {
      const [start, end] = [latin1(key), latin1(rangeEnd)];
      if (!start.startsWith(PREFIX) || limit !== 2n) return { header, kvs: [], count: 0n };
      if (starts.push(start) === refusedPage) throw etcdRefusals.denied;
      const rest = stored.filter((name) => PREFIX + name >= start && PREFIX + name < end);
      const kvs = rest.slice(0, 2).map((name) => ({
        ...revisions,
        key: utf8(PREFIX + name),
        value: configMap(name, name === damaged ? damage : ''),
      }));
      return { header, kvs, count: BigInt(rest.length), more: rest.length > 2 };
    },
  });
  onTestFinished(() => etcd.stop());
  const printed: string[] = [];
  const write = async (text: string) => {
    const names = text.match(/\bp\d\b/g) ?? [];
    for (const name of names) await onRow?.(name, () => starts.length, stop);
    printed.push(...names);
  };
  const env = { ...longDialTimeout, ETCDCTL_ENDPOINTS: etcd.endpoint };
  const rows = { isTTY, columns: undefined, write };
  const { context, notes, stop } = keptContext({ env, clock, rows });
  const args = ['get', 'configmaps', '-n', 'shop', '--chunk-size=2', ...flags.split(' ')];
  const code = await runApp(args, context, '0');
  return { code, printed, starts, notes: notes.join('\n') };
}

/** The key at which the printed command goes on. */
function resumesAt(notes: string): unknown {
  const token = /--continue[= ](\S+)/.exec(notes)?.[1] ?? '';
  return (JSON.parse(Buffer.from(token, 'base64url').toString()) as { start: string }).start;
}

/** Lets a row wait until etcd has been asked for this many pages. */
const untilPage = (row: string, page: number) => async (name: string, pages: () => number) => {
  if (name === row) await waitFor(() => pages() >= page);
};

describe('the next LIST', () => {
  it.each(['json', 'yaml', 'ndjson'])('is sent while -o %s prints', async (format) => {
    const beside = await get(`-o ${format}`, { onRow: untilPage('p2', 2) });
    const inTurn = await get(`-o ${format} --verbose`);
    expect(beside).toMatchObject({ code: 0, printed: NAMES, starts: inTurn.starts });
    expect(beside.notes).toContain('7 keys · 4 requests');
  });

  it('leaves the printing of a full last page in the time of the list', async () => {
    let now = 0;
    const clock = { now: () => 0, monotonic: () => now };
    const onRow = () => Promise.resolve((now += 5000));
    const { notes } = await get('-o json', { names: NAMES.slice(0, 4), clock, onRow });
    expect(notes).toMatch(/4 keys · 2 requests · .* · 20 s ·/);
  });

  /** How many pages etcd is asked for while the first page's rows are slow to print. */
  async function pagesBehindSlowRows(flags: string, isTTY = false): Promise<number> {
    let seen = 0;
    const onRow = async (name: string, pages: () => number) => {
      if (name !== 'p2') return;
      await sleep(100);
      seen = pages();
    };
    expect(await get(flags, { onRow, isTTY })).toMatchObject({ code: 0, printed: NAMES });
    return seen;
  }

  it('is only one page ahead of a slow reader', async () => {
    expect(await pagesBehindSlowRows('-o json')).toBeLessThanOrEqual(2);
  });

  it.each([
    '-o name',
    '-o json --verbose',
    '-o json --receipt=json',
    '-o json -l !canary',
    '-o json --skip-unreadable',
  ])('waits for the rows of %s', async (flags) => {
    expect(await pagesBehindSlowRows(flags)).toBe(1);
  });

  it('waits for the rows if the times of requests go to a file', async () => {
    const file = join(tempFolder({}), 'metrics.prom');
    expect(await pagesBehindSlowRows(`-o json --metrics=${file}`)).toBe(1);
  });

  it('waits for the rows on a terminal', async () => {
    expect(await pagesBehindSlowRows('-o json', true)).toBe(1);
  });

  it('waits for the rows on a context', async () => {
    const cluster = await startFakeCluster(NAMES.map((name) => pod(name, {})));
    let seen = 0;
    const write = async (text: string) => {
      if (!text.includes('"p2"')) return;
      await sleep(100);
      seen = cluster.lists.length;
    };
    const rows = { isTTY: false, columns: undefined, write };
    const readFile = (path: string) =>
      readSmallFile(path, { signal: new AbortController().signal });
    const { context } = keptContext({ clock: systemClock, rows, readFile });
    const args = ['get', 'pods', '-A', '-ojson', '--chunk-size=2'];
    expect(await runApp([...args, '--kubeconfig', cluster.kubeconfig], context, '0')).toBe(0);
    expect(seen).toBe(1);
  });
});

describe('a list that ends early', () => {
  it('stops after a failed write, and counts the page that was already asked for', async () => {
    const onRow = async (name: string, pages: () => number) => {
      await untilPage('p3', 3)(name, pages);
      if (name === 'p3') throw new Error('the disk is full');
    };
    const { code, printed, starts, notes } = await get('-o json', { onRow });
    expect([code, printed, starts.length]).toEqual([1, ['p1', 'p2'], 3]);
    expect(notes).toContain('the disk is full');
    expect(notes).toContain('3 requests');
    expect(notes).toContain('to resume, which may print some rows again:');
    expect(resumesAt(notes)).toBe('p2\0');
  });

  it('goes on after Ctrl-C with the page that was not printed', async () => {
    const onRow = async (name: string, pages: () => number, stop: AbortController) => {
      await untilPage('p3', 3)(name, pages);
      if (name === 'p3') stop.abort(new StoppedError('interrupt'));
      stop.signal.throwIfAborted();
    };
    const { code, printed, starts, notes } = await get('-o json', { onRow });
    expect([code, printed, starts.length]).toEqual([130, ['p1', 'p2'], 3]);
    expect(notes).toContain('to resume, which may print some rows again:');
    expect(resumesAt(notes)).toBe('p2\0');
  });

  it.each(['p3', 'p4', 'p7'])(
    'prints the rows before a damaged %s, and names it',
    async (damaged) => {
      const { code, printed, notes } = await get('-o json', { damaged });
      expect([code, printed]).toEqual([1, NAMES.slice(0, NAMES.indexOf(damaged))]);
      expect(notes).toContain(PREFIX + damaged);
    },
  );

  it('draws no times that include printing, if damage has made the pages grow', async () => {
    const setting = { damaged: 'p3', damage: DAMAGES.cutOff };
    const [beside, inTurn] = [await get('-o json', setting), await get('-o json -l !a', setting)];
    expect(beside).toMatchObject({ code: 1, printed: inTurn.printed, starts: inTurn.starts });
    expect(inTurn.notes).toMatch(/matched +bytes +time/);
    expect(beside.notes).not.toMatch(/matched +bytes +time/);
  });

  it('prints the waiting rows if etcd refuses the next page', async () => {
    const setting = { refusedPage: 2, onRow: untilPage('p2', 2) };
    const { code, printed, notes } = await get('-o json', setting);
    expect([code, printed]).toEqual([1, ['p1', 'p2']]);
    expect(notes).toContain('may not read the prefix');
    expect(notes).toContain('to resume:');
    expect(resumesAt(notes)).toBe('p2\0');
  });

  it('reports a damaged object before the refusal of the next page', async () => {
    const { printed, notes } = await get('-o json', {
      damaged: 'p2',
      refusedPage: 2,
      onRow: untilPage('p1', 2),
    });
    expect(printed).toEqual(['p1']);
    expect(notes).toContain(`${PREFIX}p2`);
  });
});
