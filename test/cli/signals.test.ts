/** Ctrl-C, closed pipes, and behavior that needs a terminal. */
import { execFileSync, spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { closeSync, openSync, readdirSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { shellWord } from '#common/shell/shellWord';
import type { CallRecord } from '#engine/sources/demo/grpc/calls';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { WINDOW_BYTES } from '#engine/etcd/client';
import type { WireRangeRequest } from '#engine/etcd/rpc/messages';
import { cli, expectCalm, receiptOf, type CliResult } from '#test/processes/cli';
import { requireOrSkip } from '#test/requireOrSkip';
import { tempFolder } from '#test/tempFolder';
import { waitFor } from '#test/waitFor';

const PODS = 12_000;
/** Makes the Pods add up to four times what a stream sends before anyone reads, so it cannot end early. */
const padding = 'x'.repeat((4 * WINDOW_BYTES.streams) / PODS);
/** Allows for the start-up of a process. */
const slowStart = { timeoutMs: 60_000 };

let etcd: DemoEtcd;
/** Calls wait for the promise that this returns, if any. */
let hold: (call: CallRecord) => Promise<void> | undefined = () => undefined;

beforeAll(async () => {
  etcd = await startDemoEtcd({ onCall: () => hold(etcd.calls.at(-1)!) });
  const pods = function* () {
    for (let i = 0; i < PODS; i++) {
      const name = `pod-${i.toString().padStart(6, '0')}`;
      const metadata = { name, namespace: 'web', annotations: { padding } };
      const object = { apiVersion: 'v1', kind: 'Pod', metadata };
      yield { key: utf8(`/registry/pods/web/${name}`), value: utf8(JSON.stringify(object)) };
    }
  };
  etcd.store.bulkLoad(pods());
});

afterAll(async () => {
  await etcd.stop();
});

/**
 * Runs a command and interrupts it during a call that matches `isInTheMiddle`. Resolves once the
 * server has seen that call cancelled.
 */
function interrupt(
  args: readonly string[],
  isInTheMiddle: (call: CallRecord) => boolean,
): Promise<CliResult> {
  const before = etcd.calls.length;
  const whileRunning = async (child: ChildProcess): Promise<void> => {
    // Nobody reads the rows, so a stream stalls.
    child.stdout?.pause();
    const running = (): CallRecord | undefined =>
      etcd.calls.slice(before).find((call) => call.endedAt === undefined && isInTheMiddle(call));
    const call = await waitFor(running, slowStart);
    child.kill('SIGINT');
    await waitFor(() => call.cancelled, slowStart);
    child.stdout?.resume();
  };
  return cli.run([...args, '--endpoints', etcd.endpoint], { whileRunning });
}

function expectInterrupted(result: CliResult): void {
  expectCalm(result);
  expect(result.code).toBe(130);
  expect(result.stderr).toContain('interrupted');
  const { total } = receiptOf(result.stderr);
  expect(total).toMatchObject({ error: { code: 'cancelled' } });
  expect(total?.['fetched']).toBeGreaterThan(0);
  expect(total?.['fetched']).toBeLessThan(PODS);
}

describe('Ctrl-C', () => {
  it('stops waiting for a password from a silent pipe', async () => {
    const dir = tempFolder();
    const pipe = join(dir, 'password');
    execFileSync('mkfifo', [pipe]);
    const silent = openSync(pipe, 'r+');
    try {
      const args = ['get', 'pods', '--user=root', '--password-file', pipe];
      const result = await cli.run([...args, '--endpoints', etcd.endpoint], {
        whileRunning: async (child) => {
          const open = `/proc/${String(child.pid)}/fd`;
          const opened = () =>
            readdirSync(open).some((fd) => readlinkSync(join(open, fd)) === pipe);
          await waitFor(opened, slowStart);
          child.kill('SIGINT');
        },
      });
      expectCalm(result);
      expect([result.code, result.stderr]).toEqual([130, expect.stringContaining('interrupted')]);
    } finally {
      closeSync(silent);
    }
  });

  afterEach(() => {
    hold = () => undefined;
  });

  it('cancels a running stream and still writes the totals', async () => {
    const result = await interrupt(
      ['get', 'pods', '--chunk-size=0', '--receipt=json'],
      ({ method, messages }) => method.endsWith('/RangeStream') && messages > 3,
    );
    expectInterrupted(result);
    expect(receiptOf(result.stderr).requests).toHaveLength(1);
  });

  it('cancels the Range in flight of a paged list', async () => {
    const isLate = ({ method, request }: CallRecord): boolean =>
      method.endsWith('/Range') && (request as WireRangeRequest).limit >= 8_000n;
    let open: () => void = () => undefined;
    hold = (call) => (isLate(call) ? new Promise((resolve) => (open = resolve)) : undefined);
    const result = await interrupt(
      ['get', 'pods', '-l', 'app=none', '--limit=500', '--stream=off', '--receipt=json'],
      isLate,
    );
    open();
    expectInterrupted(result);
    // Pages of 500, 1000, 2000, 4000 and the one in flight.
    expect(receiptOf(result.stderr).requests).toHaveLength(5);
  });

  it('cancels a call that etcd does not answer', async () => {
    let open: () => void = () => undefined;
    hold = (call) =>
      call.method.endsWith('/Range') ? new Promise((resolve) => (open = resolve)) : undefined;
    const before = etcd.calls.length;
    const result = await cli.run(
      ['get', 'pods', '--stream=off', '--limit=5', '--receipt=json', '--endpoints', etcd.endpoint],
      {
        whileRunning: async (child) => {
          await waitFor(() => etcd.calls.length > before, slowStart);
          child.kill('SIGINT');
          await waitFor(() => etcd.calls.at(-1)?.cancelled, slowStart);
        },
      },
    );
    open();
    expectCalm(result);
    expect(result.code).toBe(130);
    expect(receiptOf(result.stderr).total).toMatchObject({ returned: 0 });
  });

  it.each([
    ['etcd-list', {}],
    ['node start.mjs', { npm_lifecycle_event: 'start' }],
  ])('stops a serving demo that was started as %s', async (program, env) => {
    const result = await cli.run(['demo', '--pods', '10'], {
      env,
      whileRunning: async (child) => {
        const text: string[] = [];
        child.stdout?.on('data', (chunk: Buffer) => text.push(chunk.toString()));
        await waitFor(() => text.join('').includes('Press Ctrl-C to stop.'), slowStart);
        child.kill('SIGINT');
      },
    });
    expect(result.code).toBe(0);
    expect(result.stdout).toContain(`  ${program} get pods -l `);
  });
});

describe('closed or full output', () => {
  const closeAfterFirst = (stream: 'stdout' | 'stderr') => (child: ChildProcess) =>
    new Promise<void>((resolve) => {
      child[stream]?.once('data', () => {
        child[stream]?.destroy();
        resolve();
      });
    });

  it.each(['table', 'name', 'ndjson', 'json', 'yaml'])(
    'stops -o %s silently when the reader closes the pipe',
    async (form) => {
      const before = etcd.calls.length;
      const result = await cli.run(
        ['get', 'pods', '--chunk-size=0', '-o', form, '--endpoints', etcd.endpoint],
        { whileRunning: closeAfterFirst('stdout') },
      );
      expect([result.code, result.stderr]).toEqual([0, '']);
      const list = () => etcd.calls.slice(before).find(({ method }) => method.includes('/Range'));
      await waitFor(() => list()?.cancelled, slowStart);
    },
  );

  it('reports a full disk in one sentence', async () => {
    const full = openSync('/dev/full', 'w');
    const child = spawn(process.execPath, [cli.main, '--help'], {
      stdio: ['ignore', full, 'pipe'],
    });
    const text: string[] = [];
    child.stderr?.on('data', (chunk: Buffer) => text.push(chunk.toString()));
    const code = await new Promise((resolve) => child.on('close', resolve));
    closeSync(full);
    expect([code, text.join('')]).toEqual([
      1,
      'error: cannot write to standard output: no space left\n',
    ]);
  });

  it('prints all rows when standard error is closed', async () => {
    const result = await cli.run(
      ['get', 'pods', '--limit=3', '-o', 'name', '--endpoints', etcd.endpoint],
      { whileRunning: closeAfterFirst('stderr') },
    );
    expect([result.code, result.stdout.trim().split('\n').length]).toEqual([0, 3]);
  });
});

const script = spawnSync('script', ['--version'], { encoding: 'utf8' });
const scriptMissing = requireOrSkip(
  'script of util-linux',
  script.status === 0 && script.stdout.includes('util-linux'),
  'it makes the pseudo-terminal for the prompt, colours and progress',
);

describe.skipIf(scriptMissing)('on a terminal', () => {
  interface Typed {
    readonly text: string;
    readonly code: number | null;
  }

  /** Types `answers` in turn, each once its prompt has appeared. */
  function onTerminal(
    args: readonly string[],
    answers: readonly (readonly [prompt: string, keys: string])[],
    env: Record<string, string> = {},
  ): Promise<Typed> {
    const command = [process.execPath, cli.main, ...args].map(shellWord).join(' ');
    const child = spawn('script', ['-qec', command, '/dev/null'], {
      // Do not inherit the test run's color settings.
      env: { ...process.env, NO_COLOR: undefined, TERM: 'xterm', ...env },
    });
    let text = '';
    const left = [...answers];
    child.stdout.on('data', (chunk: Buffer) => {
      text += chunk.toString();
      const next = left[0];
      if (next === undefined || !text.includes(next[0])) return;
      left.shift();
      child.stdin.write(next[1]);
    });
    return new Promise((resolve) => {
      child.on('close', (code) => {
        resolve({ text, code });
      });
    });
  }

  const get = (...more: string[]): string[] => [
    ...['get', 'pods', '--limit=3', '--endpoints', etcd.endpoint],
    ...more,
  ];

  it('asks for the password without showing it', async () => {
    const prompt = 'Password for etcd user root: ';
    const { text } = await onTerminal(get('--user=root'), [[prompt, 'hunter2\r']]);
    expect(text).toContain(prompt);
    expect(text).not.toContain('hunter2');
    expect(etcd.calls.some(({ method }) => method.endsWith('/Authenticate'))).toBe(true);
  });

  it('stops on Ctrl-C at the prompt', async () => {
    const { text, code } = await onTerminal(get('--user=root'), [['root: ', '\u0003']]);
    expect(code).toBe(130);
    expect(text).toContain('interrupted');
  });

  it('stops on Ctrl-C during a read', async () => {
    const args = ['get', 'pods', '--chunk-size=0', '--endpoints', etcd.endpoint];
    const { text, code } = await onTerminal(args, [['pod-000000', '\u0003']]);
    expect(code).toBe(130);
    expect(text).toContain('interrupted');
    expect(text).toContain(' fetched');
  });

  it('shows colours and thousands separators, and no colours with NO_COLOR', async () => {
    const coloured = await onTerminal(get(), []);
    expect(coloured.text).toContain('\u001b[1m');
    expect(coloured.text).toContain('11,997 more objects');
    const plain = await onTerminal(get(), [], { NO_COLOR: '1' });
    expect(plain.text).not.toContain('\u001b[1m');
  });
});
