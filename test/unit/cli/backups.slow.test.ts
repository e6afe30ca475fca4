import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { describe, expect, it, onTestFinished } from 'vitest';
import { runApp } from '#cli/app';
import { StoppedError } from '#cli/exit';
import { systemClock } from '#common/time/clock';
import { judgeEtcd } from '#diagnosis/usage/etcdVerdict';
import { snapshotNotes } from '#serve/snapshotNotes';
import { etcdSource } from '#engine/sources/etcdSource';
import { describeDataFile } from '#engine/notices/snapshotDamage';
import { openSource } from '#engine/sources/openSource';
import { shopSnapshot } from '#test/backups/shopSnapshot';
import { openEtcd } from '#test/lists/followedList';
import { etcdUsage, resourceUsage } from '#test/reports/etcdUsage';
import { tempFolder } from '#test/tempFolder';
import { serve } from '../serve/smallServer';
import { keptContext } from './support';

/** The snapshot of the guides. Its ConfigMap `settings` was changed at the revisions 33 and 34. */
const shop = shopSnapshot();
const folder = tempFolder();

function save(name: string, bytes: Uint8Array | string): string {
  writeFileSync(join(folder, name), bytes);
  return join(folder, name);
}

const whole = save('shop.db', shop);
const wrongHash = save('hash.db', Buffer.from(shop).fill(0, shop.length - 32));

/** Stops `serve` once it has started. */
async function run(command: string, path: string) {
  const clock = { ...systemClock, now: () => Date.parse('2026-12-30T12:27:00Z') };
  const stdin = Readable.from([Buffer.from('kubectl get pods -A\n')]);
  const { context, rows, notes, stop } = keptContext({ clock, stdin });
  const write = async (text: string): Promise<void> => {
    await context.rows.write(text);
    if (command.startsWith('serve')) stop.abort(new StoppedError('interrupt'));
  };
  const argv = [...command.split(' '), `--snapshot=${path}`];
  const code = await runApp(argv, { ...context, rows: { ...context.rows, write } }, '0');
  const [printed, said] = [rows.join(''), notes.join('\n')];
  return { code, printed, said, all: printed + said };
}

describe('the time of a backup', () => {
  it('is shown by recover', async () => {
    expect((await run('recover deploy/web -n shop', whole)).said).toMatch(
      /^ {2}The snapshot's newest write is from 2026-12-30 11:59:\d\d UTC, 27 min/m,
    );
  });

  it('is shown by resources, also in JSON', async () => {
    expect((await run('resources', whole)).said).toMatch(
      /newest write is from 2026-12-30 11:59:\d\d UTC, 27 min/,
    );
    const { printed } = await run('resources --storage -o json', whole);
    expect(JSON.parse(printed)).toHaveProperty('snapshot', {
      writeTime: expect.stringMatching(/^2026-12-30T11:59:/) as string,
      hasChecksum: true,
      isDataFile: false,
    });
  });

  it('is shown when serve starts, with a note on missing Events', async () => {
    const { code, said } = await run('serve', whole);
    expect(code).toBe(0);
    expect(said).toMatch(/ ago\. Ages and durations include the time since then/);
    expect(said).toContain('no Events. They may be in another etcd');
  });

  it('is that of --revision', async () => {
    const { said } = await run('serve --revision=33', whole);
    expect(said).toContain('revision 33 is from 2026-12-30 11:59:48 UTC or later, at most 27 min');
  });

  it('may be later if the file is damaged', async () => {
    expect((await run('resources', wrongHash)).said).toContain('UTC or later, at most 27 min');
  });
});

it('says nothing about Events if the backup has one', async () => {
  const { etcd, put } = await serve();
  put('events/shop/a', {});
  const access = (await openEtcd({ endpoints: [etcd.endpoint] })).etcd!;
  const source = etcdSource({ ...access, snapshot: { hasChecksum: true, isDataFile: false } });
  expect(await snapshotNotes({ source }, 0, new AbortController().signal)).toEqual([
    "the time of the snapshot's newest write is unknown. Ages and durations count up to now",
  ]);
});

it('looks for Events at the revision that is served', async () => {
  const depot = join(import.meta.dirname, '../../../samples/depot.db');
  expect((await run('serve', depot)).said).toContain('no Events');
  const { code, said } = await run('serve --revision=107', depot);
  expect([code, said.includes('no Events')]).toEqual([0, false]);
});

it('says that the command to recover a key of a prefix must be filled in', async () => {
  expect((await run('history /registry/ -n shop --deleted', whole)).said).toContain(
    'fill in: etcd-list recover RESOURCE/NAME -n shop',
  );
  expect((await run('history /registry/ --deleted', whole)).said).toContain('NAME -n NAMESPACE');
});

it('says once that a data file has no checksum', async () => {
  const { code, said } = await run('get pods', save('db', shop.subarray(0, -32)));
  expect([
    code,
    said.match(/no checksum.*wal.*refuses it without --skip-hash-check/g)?.length,
  ]).toEqual([0, 1]);
  expect((await run('get pods', whole)).said).not.toContain('checksum');
});

it.each([0, 32, 100])(
  'does not take a snapshot that is cut %i bytes into a page for a data file',
  async (bytes) => {
    const path = save('short.db', shop.subarray(0, shop.length - 32 - 4096 + bytes));
    const { all } = await run('resources --storage -o json --skip-unreadable', path);
    expect(all).toContain('it is cut off');
    expect(all).not.toMatch(/running member|wal folder|"hasChecksum": true/);
  },
);

it('has no checksum if a snapshot is cut inside its hash', async () => {
  const { printed, said } = await run('history cm -o json', save('end.db', shop.subarray(0, -5)));
  expect(JSON.parse(printed)).toMatchObject({
    snapshot: { hasChecksum: false, isDataFile: false },
  });
  expect(said).not.toContain('wal folder');
});

describe('a damaged backup', () => {
  it('gets no flag that would restore it', () => {
    const damage = { why: 'a page is missing', lost: [] };
    const text = describeDataFile({ hasChecksum: false, isDataFile: true, damage });
    expect(text).toMatch(/no checksum.*wal folder.*refuses to restore it.*is safer/);
    expect(text).not.toContain('--skip-hash-check');
  });

  it.each([
    ['get nodes', 'no nodes found'],
    ['history nodes --deleted', 'no deletions found'],
    ['resources --storage', 'No resource mixes'],
    ['resources nodes --storage', 'no objects found'],
    ['usage -n none', 'has no current keys'],
    ['serve', 'has no Events'],
    ['usage', / % of the data /],
    ['overview', / % of the data /],
    ['lint -n shop', /0 errors, 0 warnings(?!, but)/],
    ['lint -n shop -o sarif', /"executionSuccessful": ?true/],
  ])('gets no all-clear from %s', async (command, allClear) => {
    expect((await run(command, whole)).all).toMatch(allClear);
    const { code, all } = await run(command, wrongHash);
    expect(code).toBe(1);
    expect(all).toContain('Objects may be missing or old, and deleted ones may be back');
    expect(all).not.toMatch(allClear);
  });

  it.each(['resources --storage', 'history cm', 'usage', 'overview', 'lint -n shop'])(
    'is named in the JSON of %s',
    async (command) => {
      expect((await run(`${command} -o json`, whole)).printed).not.toMatch(/damage/i);
      expect((await run(`${command} -o json`, wrongHash)).printed).toMatch(/damage/i);
    },
  );

  it.each([
    ['get cm gone -n shop', 1],
    ['get widgets', 2],
    ['serve', 1],
  ])('has the last word after %s', async (command, exitCode) => {
    const { code, said } = await run(command, wrongHash);
    expect(code).toBe(exitCode);
    expect(said).toMatch(/\nerror: the snapshot is damaged, so [^\n]*$/);
  });

  it('is not called healthy, and its lost pages are not blamed as free space', () => {
    const sizes = { sizeBytes: 1e9, inUseBytes: 1e8, quotaBytes: 8e9, oldBytes: 0 };
    const database = { endpoint: 'a.db', ...sizes };
    const usage = etcdUsage([resourceUsage('pods', 1e8)], { databases: [database] });
    expect(judgeEtcd(usage)).toMatchObject({ status: 'healthy', cause: 'freeSpace' });
    const verdict = judgeEtcd({ ...usage, isDamaged: true });
    expect(verdict).toMatchObject({ status: 'unknown', cause: 'none' });
  });

  it('gets no hint that blames a selector', async () => {
    const hintsOn = async (path: string): Promise<boolean> => {
      const { context, notes } = keptContext();
      const rows = { ...context.rows, isTTY: true };
      const terminal = { ...context, rows, notes: { ...context.notes, isTTY: true } };
      await runApp(['get', 'pods', '-l', 'app=none', `--snapshot=${path}`], terminal, '0');
      return notes.some((text) => text.startsWith('note:'));
    };
    expect([await hintsOn(whole), await hintsOn(wrongHash)]).toEqual([true, false]);
  });

  it('is a warning in each reply of serve, also at an older revision', async () => {
    const { signal } = new AbortController();
    const storage = { root: '/registry', encryption: undefined, byteBudget: 2 ** 20 };
    const address = { kind: 'snapshot', path: wrongHash, signal, ...storage } as const;
    const source = await openSource(address, { clock: systemClock });
    onTestFinished(() => source.close());
    const { get } = await serve({ source, revision: 33n });
    for (const path of ['/apis', '/api/v1/nodes', '/api/v1/nodes/gone']) {
      expect((await get(path)).warning).toContain('the snapshot hash.db is damaged');
    }
  });
});

describe('a backup with a page of zeros', () => {
  const PAGE = 4096;
  const start = Math.floor(shop.lastIndexOf('/registry/configmaps/shop/settings') / PAGE) * PAGE;
  const zeroed = save('zeroed.db', Buffer.from(shop).fill(0, start, start + PAGE));

  it.each(['get pods', 'run -', 'resources', 'history pods', 'serve'])(
    'is read by %s with --skip-unreadable, which the error names',
    async (command) => {
      const refused = await run(command, zeroed);
      expect([refused.code, refused.printed]).toEqual([2, '']);
      expect(refused.said).toContain('add --skip-unreadable');
      const { code, printed, said } = await run(`${command} --skip-unreadable`, zeroed);
      expect([code, printed !== '']).toEqual([1, true]);
      expect(said).toContain('Lost revisions: 31 to 36.');
    },
  );

  it.each(['usage', 'get pods --serve-from=watch-cache'])(
    'is refused by %s without naming a flag that it lacks',
    async (command) => {
      const { code, said } = await run(command, zeroed);
      expect([code, said.includes('--skip-unreadable')]).toEqual([2, false]);
    },
  );

  it('keeps the flag in the command that history prints', async () => {
    const { said } = await run('history pods --deleted --skip-unreadable', zeroed);
    expect(said).toMatch(/to print the last state .* --skip-unreadable/);
  });
});

it('does not name --skip-unreadable if nothing is left', async () => {
  const { code, said } = await run('get pods', save('cut.db', shop.subarray(0, 2 * 4096)));
  expect([code, said.includes('--skip-unreadable')]).toEqual([2, false]);
});

it('does not take a SQLite file for a manifest', async () => {
  const path = save('state.db', 'SQLite format 3\0{"kind":"Pod","apiVersion":"v1"}');
  const { said } = await run('get pods', path);
  expect(said).toContain('SQLite');
  expect(said).not.toContain('manifest');
});

it('does not take a snapshot whose start is zeroed for a manifest', async () => {
  const path = save('zeroed.db', `${'\0'.repeat(8192)}{"kind":"Pod","apiVersion":"v1"}`);
  const { said } = await run('get pods', path);
  expect(said).toContain('top-level index is lost');
  expect(said).not.toContain('manifest');
});

it('recover needs --skip-unreadable for a damaged file, and then suggests only to keep the disks', async () => {
  const refused = await run('recover deploy/web -n shop', wrongHash);
  expect(refused).toMatchObject({ code: 1, printed: '' });
  expect(refused.said).toContain('add --skip-unreadable');
  const { code, printed, said } = await run(
    'recover deploy/web -n shop --skip-unreadable',
    wrongHash,
  );
  expect([code, printed]).toEqual([1, expect.stringContaining('kind: Deployment')]);
  expect(said).toContain('Do not create anything from the file yet');
  for (const text of [refused.said, said]) {
    expect(text.match(/^ {2}kubectl.*/gm)).toEqual([expect.stringContaining('Retain')]);
  }
});
