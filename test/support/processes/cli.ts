/** Runs the built command line as a process, as a user would. */
import { spawn, type ChildProcess } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { longDialTimeout } from './longDialTimeout';
import { node, programs } from './programs';

export interface CliResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunOptions {
  readonly env?: Record<string, string>;
  /** Standard input. Empty by default. */
  readonly input?: string | Uint8Array;
  /** Standard input is left open; `whileRunning` writes to it. */
  readonly keepsInput?: boolean;
  readonly cwd?: string;
  /** Called once the process has started, for example to send it a signal. */
  readonly whileRunning?: (child: ChildProcess) => Promise<void>;
}

/** The built command line. */
export const cli = {
  /** The script's path, for tests that build their own command. */
  main: programs.cli,
  run: runCli,
};

function runCli(
  args: readonly string[],
  { env = {}, input, keepsInput = false, cwd, whileRunning }: RunOptions = {},
): Promise<CliResult> {
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^ETCDCTL_|^NODE_OPTIONS$|^npm_lifecycle_event$/.test(name),
  );
  const child = spawn(node, [programs.cli, ...args], {
    env: { ...Object.fromEntries(inherited), ...longDialTimeout, ...env },
    stdio: [input === undefined && !keepsInput ? 'ignore' : 'pipe', 'pipe', 'pipe'],
    ...(cwd === undefined ? {} : { cwd }),
  });
  // The process may exit before it has read all input.
  child.stdin?.on('error', () => undefined);
  if (!keepsInput) child.stdin?.end(input);
  const interfering = whileRunning?.(child);
  return new Promise((resolve, reject) => {
    const out: Buffer[] = [];
    const err: Buffer[] = [];
    child.stdout?.on('data', (chunk: Buffer) => out.push(chunk));
    child.stderr?.on('data', (chunk: Buffer) => err.push(chunk));
    child.on('error', reject);
    child.on('close', (code) => {
      const text = (chunks: Buffer[]): string => Buffer.concat(chunks).toString('utf8');
      const result = { code, stdout: text(out), stderr: text(err) };
      Promise.resolve(interfering).then(() => {
        resolve(result);
      }, reject);
    });
  });
}

/** Picks the receipt's JSON lines out of standard error. */
export function receiptOf(stderr: string): {
  requests: Record<string, unknown>[];
  total: Record<string, unknown> | undefined;
} {
  const lines = stderr
    .split('\n')
    .filter((line) => line.startsWith('{"type":'))
    .map((line) => JSON.parse(line) as Record<string, unknown>);
  return {
    requests: lines.filter((line) => line['type'] === 'request'),
    total: lines.find((line) => line['type'] === 'total'),
  };
}

/** Expects no stack trace, unexpected error or control character on standard error. */
export function expectCalm({ stderr }: CliResult): void {
  expect(stderr).not.toMatch(/^\s+at .*[(:]\d+/m);
  expect(stderr).not.toContain('unexpected error:');
  expect(stderr.replaceAll('\n', '')).not.toMatch(/\p{Cc}/u);
}

/** Compares with a golden file; `RESET_GOLDEN=1` writes it instead. */
export function expectGolden(name: string, actual: string): void {
  const file = join(import.meta.dirname, '../../cli/golden', name);
  if (process.env['RESET_GOLDEN'] === '1') writeFileSync(file, actual);
  expect(actual).toBe(readFileSync(file, 'utf8'));
}

/** Masks ports and times, which differ from run to run. */
export function masked(text: string): string {
  return text
    .replace(/127\.0\.0\.1:\d+/g, '127.0.0.1:PORT')
    .replace(/ *\d[\d,.]* m?s\b/g, ' TIME ms')
    .replace(/"(durationMs|firstByteMs)":[\d.]+/g, '"$1":0');
}
