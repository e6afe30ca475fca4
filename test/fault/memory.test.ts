/**
 * A list that prints rows as they arrive holds about two replies in memory, never all pages.
 * Measured on the command line in its own process, with 400 MB of values.
 */
import { execFile, spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { programs } from '#test/processes/programs';
import { tempFolder } from '#test/tempFolder';

const count = 10_000;
const valueBytes = 40_000;
const megabyte = 1024 ** 2;
const prefix = '/data/';

/**
 * Prints the peak resident memory, in kilobytes, as the last line of stderr. Collects garbage after
 * each 16 MiB of buffers: on a busy machine, V8 itself can wait for over 200 MiB.
 */
const hook = `const buffers = () => process.memoryUsage().arrayBuffers;
let held = 0;
setInterval(() => {
  if (buffers() < held + ${16 * megabyte}) return;
  gc();
  held = buffers();
}, 5).unref();
process.on('exit', () => process.stderr.write(
  '\\npeak ' + process.resourceUsage().maxRSS + '\\n'));`;

/** Prints the bytes of buffers that small collections cannot free, as the last line of stderr. */
const keptHook = `process.on('exit', () => {
  for (let i = 0; i < 3; i++) gc({ type: 'minor' });
  process.stderr.write('\\n' + process.memoryUsage().arrayBuffers);
});`;

interface Measured {
  readonly code: number | null;
  readonly peakBytes: number;
  readonly rows: number;
}

function measure(hookFile: string, args: readonly string[]): Promise<Measured> {
  const flags = ['--expose-gc', '--single-threaded-gc', '--require', hookFile];
  const child = spawn(process.execPath, [...flags, programs.cli, ...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let rows = 0;
  let errors = '';
  child.stdout.on(
    'data',
    (chunk: Buffer) => (rows += chunk.filter((byte) => byte === 0x0a).length),
  );
  child.stderr.on('data', (chunk: Buffer) => (errors += chunk.toString()));
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (code) => {
      const peak = Number(/peak (\d+)/.exec(errors)?.[1]);
      if (code !== 0 || Number.isNaN(peak)) reject(new Error(errors));
      else resolve({ code, peakBytes: peak * 1024, rows });
    });
  });
}

describe('peak memory of a list of 400 MB', () => {
  let demo: DemoEtcd;
  const dir = tempFolder();
  const hookFile = join(dir, 'peak.cjs');
  let base: number;
  const get = (...more: string[]): string[] => [
    'get',
    prefix,
    '--endpoints',
    demo.endpoint,
    '-o',
    'name',
    ...more,
  ];

  beforeAll(async () => {
    demo = await startDemoEtcd({ logCalls: false });
    const value = new Uint8Array(valueBytes).fill(0x78);
    const keys = Array.from({ length: count }, (_, i) => `${prefix}${String(i).padStart(6, '0')}`);
    demo.store.bulkLoad(keys.map((key) => ({ key: new TextEncoder().encode(key), value })));
    writeFileSync(hookFile, hook);
    base = (await measure(hookFile, get('--limit=1'))).peakBytes;
  });
  afterAll(async () => {
    await demo.stop();
  });

  async function expectBounded(name: string, replyBytes: number, ...more: string[]) {
    const { peakBytes, rows } = await measure(hookFile, get(...more));
    const over = peakBytes - base;
    console.info(
      `${name}: peak ${(peakBytes / megabyte).toFixed(0)} MiB, ${(over / megabyte).toFixed(0)} MiB over ` +
        `an idle run, reply ${(replyBytes / megabyte).toFixed(1)} MiB, all pages ` +
        `${((count * valueBytes) / megabyte).toFixed(0)} MiB`,
    );
    expect(rows).toBe(count);
    expect(over).toBeLessThan(5 * replyBytes + 96 * megabyte);
    expect(over).toBeLessThan(0.75 * count * valueBytes);
  }

  it.each([50, 1000])('stays bounded with pages of %i keys', (page) =>
    expectBounded(`pages of ${page}`, page * valueBytes, '--stream=off', `--chunk-size=${page}`),
  );

  it('stays bounded with a stream', () =>
    expectBounded('stream', 2 * megabyte, '--stream=force', '--chunk-size=0'));

  // If only a full collection frees an ended call's reply, V8 marks the whole heap every 30 MB.
  it.each(['off', 'force'])(
    'frees ten replies without a full collection, with --stream=%s',
    async (mode) => {
      const file = join(tempFolder({ 'kept.cjs': keptHook }), 'kept.cjs');
      const flags = [
        '--expose-gc',
        '--single-threaded-gc',
        '--initial-old-space-size=1000',
        '--require',
        file,
      ];
      const keptAfter = async (start: string): Promise<number> => {
        const list = [
          `--prefix=${prefix}${start}`,
          '--chunk-size=100',
          `--stream=${mode}`,
          '-oname',
        ];
        const args = [...flags, programs.cli, 'get', ...list, '--endpoints', demo.endpoint];
        const { stderr } = await promisify(execFile)(process.execPath, args);
        return Number(stderr.split('\n').at(-1));
      };
      const [oneKey, tenPages] = [await keptAfter('000000'), await keptAfter('000')];
      expect(tenPages - oneKey).toBeLessThan(3 * 100 * valueBytes);
    },
  );
});
