/** Runs command lines inside the test's own process, where each takes milliseconds. */
import '#common/process/quiet';
import { dirname } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, beforeAll } from 'vitest';
import { runApp } from '#cli/app';
import { messageOutput, rowOutput, type Writable } from '#cli/terminal/outputStreams';
import { askSecret } from '#cli/terminal/prompt';
import { makeStyle } from '#cli/terminal/style';
import { productVersion } from '#common/process/productVersion';
import { systemClock } from '#common/time/clock';
import { readSmallFile } from '#common/files/smallFile';
import { longDialTimeout } from './longDialTimeout';
import type { CliResult, RunOptions } from './cli';
import { programs } from './programs';

const version = productVersion(dirname(programs.cli));

/** Collects everything that is written. */
class KeptOutput implements Writable {
  text = '';

  write(text: string | Buffer, done?: () => void): boolean {
    this.text += text.toString();
    if (done) setImmediate(done);
    return true;
  }

  on(): this {
    return this;
  }
}

/** Like `cli.run`, but without `main.ts`. Relative paths start at this process's current folder. */
export async function runCommand(
  argv: readonly string[],
  { env = {}, input = '' }: Pick<RunOptions, 'env' | 'input'> = {},
  terminal: Pick<Writable, 'isTTY' | 'columns' | 'rows'> = {},
): Promise<CliResult> {
  const stop = new AbortController();
  const [stdout, stderr] = [new KeptOutput(), new KeptOutput()];
  const notes = messageOutput(stderr);
  const rows = rowOutput(Object.assign(stdout, terminal), stop, () => {
    notes.clearStatus();
  });
  const stdin = Readable.from([Buffer.from(input)]);
  const style = makeStyle(false);
  const context = {
    env: { ...longDialTimeout, ...env },
    clock: systemClock,
    rows,
    notes,
    style,
    rowStyle: style,
    signal: stop.signal,
    stdin,
    invocation: { program: 'etcd-list', argv },
    outliveReader: rows.outliveReader,
    lateErrors: [],
    askSecret: (question: Parameters<typeof askSecret>[0]) =>
      askSecret(question, stdin, (text) => stderr.write(text)),
    readFile: (path: string) => readSmallFile(path, { signal: stop.signal, pipes: true }),
  };
  const code = await runApp(argv, context, version);
  return { code, stdout: stdout.text, stderr: stderr.text };
}

/** Makes this the current folder while the tests of the file run. */
export function useFolder(folder: string): void {
  const before = process.cwd();
  beforeAll(() => {
    process.chdir(folder);
  });
  afterAll(() => {
    process.chdir(before);
  });
}
