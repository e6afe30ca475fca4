import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { stringify } from 'yaml';
import { programs } from '#test/processes/programs';
import { requireOrSkip } from '#test/requireOrSkip';
import { tempFolder } from '#test/tempFolder';
import { digests, wholeText } from '../bench/answers';
import { measureGroups, resultRow, withBaseline } from '../bench/main';
import { measure, TIME, type Side } from '../bench/measure';

const dir = tempFolder();

const side = (name: string, script: string): Side => ({
  name,
  command: ['sh', '-c', script],
  answer: wholeText,
});

describe.skipIf(requireOrSkip('GNU time', existsSync(TIME), 'install it'))('the benchmark', () => {
  it('runs the sides in turns, after a round that warms up', async () => {
    const log = join(dir, 'turns');
    const [ours, floor] = [side('a', `printf a >> ${log}`), side('b', `printf b >> ${log}`)];
    const figures = await measure({ name: 'x', ours, floor, peers: [] }, 2, dir);
    expect(readFileSync(log, 'utf8')).toBe('ababab');
    expect(figures.map(({ peakBytes }) => peakBytes > 0)).toEqual([true, true]);
  });

  it('gives each side a home of its own, and keeps it for its next run', async () => {
    const [ours, peer] = ['ours', 'peer'].map((name) => side(name, `printf ${name} >> ~/cache`));
    await measure({ name: 'x', ours: ours!, peers: [peer!] }, 1, dir);
    expect(readFileSync(join(dir, 'homes/peer/cache'), 'utf8')).toBe('peerpeer');
  });

  it.each([
    ['echo 8', 'x: the answers differ:\n  ours: 7\n  floor: 7\n  peer: 8'],
    ['echo no space >&2; exit 1', 'peer failed: no space'],
  ])('fails when a peer runs %s', async (script, message) => {
    const [ours, floor] = [side('ours', 'echo 7'), side('floor', 'echo 7')];
    const peers = [side('peer', script)];
    await expect(measure({ name: 'x', ours, floor, peers }, 1, dir)).rejects.toThrow(message);
  });

  it('fails when all sides give the same wrong answer', async () => {
    const [ours, floor] = [side('ours', 'echo 7'), side('floor', 'echo 7')];
    const measured = measure({ name: 'x', ours, floor, peers: [], expected: '8' }, 1, dir);
    await expect(measured).rejects.toThrow('the answers differ:\n  expected: 8\n  ours: 7');
  });

  it('fails for a case that compares no answers', async () => {
    const floor: Side = { name: 'floor', command: ['true'] };
    const measured = measure({ name: 'x', ours: side('ours', 'echo 7'), floor, peers: [] }, 1, dir);
    await expect(measured).rejects.toThrow('x: there is no answer to compare with');
  });

  it('measures a case without a floor, and a side that exits with its own code', async () => {
    const peers = [{ ...side('linter', 'echo 7; exit 1'), exitCode: 1 }];
    const subject = { name: 'x', ours: side('ours', 'echo 7'), peers };
    const figures = await measure(subject, 1, dir);
    expect(figures.map(({ peakBytes }) => peakBytes > 0)).toEqual([true, true]);
    const fixed = [4, 2].map((seconds) => ({ seconds, cpuSeconds: seconds + 1, peakBytes: 1e6 }));
    expect(resultRow(subject, fixed).join('|')).toBe('x||linter|4.00|5.00|1||2.00|1.67|1');
  });

  it('takes the time and the answer of a side that measures itself', async () => {
    const ours = { name: 'panel', run: () => Promise.resolve({ seconds: 3, answer: '7' }) };
    const subject = { name: 'x', ours, peers: [side('peer', 'echo 7')] };
    const [figures] = await measure(subject, 1, dir);
    const peer = { seconds: 2, cpuSeconds: 1, peakBytes: 1e6 };
    expect(resultRow(subject, [figures!, peer]).join('|')).toBe('x||peer|3.00||||1.50||1');
    const differing = measure({ ...subject, peers: [side('peer', 'echo 8')] }, 1, dir);
    await expect(differing).rejects.toThrow('the answers differ:\n  panel: 7\n  peer: 8');
  });

  it("runs our command from a baseline's build", () => {
    const ours: Side = { name: 'ours', command: ['node', programs.cli, 'lint'], exitCode: 1 };
    expect(withBaseline({ name: 'x', ours, peers: [] }, '/old').peers).toEqual([
      { name: 'baseline', command: ['node', '/old/dist/cli/main.js', 'lint'], exitCode: 1 },
    ]);
  });

  it('leaves out a baseline that is older than what the case measures', () => {
    writeFileSync(join(dir, 'package.json'), '{"version":"0.9.0"}');
    const subject = { name: 'x', ours: side('ours', ''), peers: [] };
    const peers = (since: string): number => withBaseline({ ...subject, since }, dir).peers.length;
    expect(['0.8.0', '0.9.0', '0.10.0'].map(peers)).toEqual([1, 1, 0]);
  });

  it('shows no CPU time for a process that measures a part of its run', async () => {
    const ours = { ...side('ours', 'echo 7; echo 0.25 >&2'), isSelfTimed: true } as const;
    const [figures] = await measure({ name: 'x', ours, peers: [], expected: '7' }, 1, dir);
    expect(figures).toMatchObject({ seconds: 0.25, cpuSeconds: NaN });
  });

  it('reports a group that fails, and measures the next', async () => {
    const logged = vi.spyOn(console, 'error').mockReturnValue();
    onTestFinished(() => logged.mockRestore());
    const group = (name: string, script: string) =>
      [name, () => [{ name, ours: side('ours', script), peers: [], expected: '7' }]] as const;
    const groups = [group('a', 'echo no space >&2; exit 1'), group('b', 'echo 7')];
    const { rows, failed } = await measureGroups(groups, { scale: 1, rounds: 1 });
    expect({ names: rows.map(([name]) => name), failed }).toEqual({ names: ['b'], failed: ['a'] });
    expect(logged).toHaveBeenCalledWith('a: ours failed: no space');
  });

  it('divides our times by those of the floor and of each peer', () => {
    const [ours, floor, ...peers] = ['ours', 'cat', 'jq', 'awk'].map((name) => side(name, ''));
    const figures = [2, 0.5, 8, 4].map((seconds, i) => ({
      seconds,
      cpuSeconds: 3 + i,
      peakBytes: 90e6 + i * 1e6,
    }));
    const row = resultRow({ name: 'x', ours: ours!, floor: floor!, peers }, figures);
    expect(row.join(' | ')).toBe(
      'x | cat | jq, awk | 2.00 | 3.00 | 90 | 4.00 | 0.25, 0.50 | 0.60, 0.50 | 92, 93',
    );
  });
});

describe.each([
  ['json', (list: object) => JSON.stringify(list, null, 2)],
  ['yaml', (list: object) => stringify(list, { indentSeq: false })],
] as const)('the digest of a List in %s', (output, print) => {
  function digest(...items: object[]): Promise<string> {
    const file = join(dir, 'list');
    writeFileSync(file, print({ kind: 'List', items, metadata: { resourceVersion: '1' } }));
    return digests[output](file);
  }
  const first = { kind: 'Pod', spec: { ports: [{ name: 'http', port: 80 }] } };
  // It is longer than one read of the file.
  const second = { kind: 'Pod', note: 'é'.repeat(2 ** 20) };

  it('ignores the order of keys', async () => {
    const reordered = { spec: { ports: [{ port: 80, name: 'http' }] }, kind: 'Pod' };
    const same = await digest(first, second);
    expect(same).toMatch(/^2 items/);
    expect(await digest(reordered, second)).toBe(same);
  });

  it('changes with a value, a type, a field and the order of items', async () => {
    const withPort = (port: object) => ({ ...first, spec: { ports: [{ name: 'http', ...port }] } });
    const all = [
      await digest(first, { kind: 'Node' }),
      await digest({ kind: 'Node' }, first),
      await digest(withPort({ port: 81 }), { kind: 'Node' }),
      await digest(withPort({ port: '80' }), { kind: 'Node' }),
      await digest(withPort({}), { kind: 'Node' }),
    ];
    expect(new Set(all).size).toBe(all.length);
  });

  it('fails without items', async () => {
    await expect(digest()).rejects.toThrow('the output has no items');
  });
});
