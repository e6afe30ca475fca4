import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { cacheFile, CompileCache } from '#common/launch/compileCache';
import { tempFolder } from '#test/tempFolder';

let home: string;
let file: string;

beforeEach(() => {
  home = tempFolder();
  file = join(home, '.cache', 'etcd-list', 'get');
});
afterEach(() => {
  delete process.versions['electron'];
  vi.restoreAllMocks();
});

/** One run of a program. Returns which of its scripts came from the cache. */
function run(...numbers: number[]): boolean[] {
  const cache = new CompileCache(file);
  const scripts = numbers.map((number) => cache.compile(String(number), 'part.js'));
  expect(scripts.map((script): unknown => script.runInThisContext())).toEqual(numbers);
  cache.save();
  return scripts.map((script) => script.cachedDataRejected === false);
}

it('keeps the scripts of all runs of one build, and drops them for another', () => {
  expect(run(1, 2)).toEqual([false, false]);
  expect(run(1, 3)).toEqual([true, false]);
  const { ino } = fs.statSync(file);
  expect(run(1, 2, 3)).toEqual([true, true, true]);
  expect(fs.statSync(file).ino).toBe(ino);
  expect(run(4, 2)).toEqual([false, false]);
  expect(fs.readdirSync(dirname(file))).toEqual(['get']);
});

it.each([
  ['empty', (data: Buffer) => data.subarray(0, 0)],
  ['cut', (data: Buffer) => data.subarray(0, -9)],
  ['changed', (data: Buffer) => data.fill(0xff, 80, 90)],
])('replaces a file that is %s', (_, damage) => {
  run(1);
  fs.writeFileSync(file, damage(fs.readFileSync(file)));
  expect([...run(1), ...run(1)]).toEqual([false, true]);
});

it('uses no code that Node.js or another Electron compiled', () => {
  run(1);
  for (const version of ['42.0.0', '43.0.0']) {
    process.versions['electron'] = version;
    expect([...run(1), ...run(1)]).toEqual([false, true]);
  }
});

it('ignores a file that others may write', () => {
  run(1);
  fs.chmodSync(file, 0o666);
  expect(run(1)).toEqual([false]);
});

it("neither reads nor writes in another user's home", () => {
  run(1);
  const { ino, uid } = fs.statSync(file);
  vi.spyOn(process as { geteuid(): number }, 'geteuid').mockReturnValue(uid + 1);
  expect(run(1)).toEqual([false]);
  expect(fs.statSync(file).ino).toBe(ino);
});

it('runs when the folder cannot be made', () => {
  fs.writeFileSync(join(home, '.cache'), '');
  expect([...run(1), ...run(1)]).toEqual([false, false]);
});

it('has no file without a home, or when it is turned off', () => {
  expect(cacheFile('get', { HOME: home, XDG_CACHE_HOME: 'relative' })).toContain(file);
  expect(cacheFile('get', {})).toBeUndefined();
  expect(cacheFile('get', { HOME: home, NODE_DISABLE_COMPILE_CACHE: '1' })).toBeUndefined();
});
