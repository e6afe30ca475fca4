import { EventEmitter } from 'node:events';
import { describe, expect, it } from 'vitest';
import { StoppedError } from '#cli/exit';
import { messageOutput, rowOutput, type Writable } from '#cli/terminal/outputStreams';
import { askSecret, type SecretInput } from '#cli/terminal/prompt';

class FakeStream extends EventEmitter implements Writable {
  readonly written: string[] = [];
  /** Callbacks of the pending writes. */
  readonly waiting: ((error?: Error | null) => void)[] = [];
  constructor(
    readonly isTTY: boolean,
    readonly columns?: number,
  ) {
    super();
  }
  write(text: string, done?: (error?: Error | null) => void): boolean {
    this.written.push(text);
    if (done) this.waiting.push(done);
    return true;
  }
}

const nothing = (): void => undefined;

/** On a busy machine, the output first lets other work run, and only then writes. */
const untilWritten = (stream: FakeStream) => expect.poll(() => stream.waiting).toHaveLength(1);

describe('a terminal that reports 0 columns', () => {
  it('has an unknown width', () => {
    const stream = new FakeStream(true, 0);
    expect(rowOutput(stream, new AbortController(), nothing).columns).toBeUndefined();
    expect(messageOutput(stream).columns).toBeUndefined();
  });

  it('gets a status line for 80 columns', () => {
    const stream = new FakeStream(true, 0);
    messageOutput(stream).status('x'.repeat(200));
    expect(stream.written).toEqual([`\r\x1b[K${'x'.repeat(79)}`]);
  });
});

describe('standard output', () => {
  it('waits until the write completes', async () => {
    const stream = new FakeStream(false);
    const out = rowOutput(stream, new AbortController(), nothing);
    let taken = false;
    const writing = out.write('row').then(() => {
      taken = true;
    });
    await untilWritten(stream);
    expect(taken).toBe(false);
    stream.waiting[0]?.();
    await writing;
    expect(taken).toBe(true);
  });

  it('passes bytes on as they are, and skips an empty write', async () => {
    const stream = new FakeStream(false);
    const out = rowOutput(stream, new AbortController(), nothing);
    const bytes = Buffer.from('row');
    for (const each of [Buffer.alloc(0), bytes]) void out.writeBytes?.(each);
    await expect.poll(() => stream.written).toEqual([bytes]);
  });

  it.each(['EPIPE', 'ERR_STREAM_DESTROYED'])('turns %s into a stop', async (code) => {
    const stream = new FakeStream(false);
    const stop = new AbortController();
    const out = rowOutput(stream, stop, nothing);
    const writing = out.write('row');
    await untilWritten(stream);
    stream.waiting[0]?.(Object.assign(new Error(code), { code }));
    await expect(writing).rejects.toBeInstanceOf(StoppedError);
    await expect(out.write('more')).rejects.toBeInstanceOf(StoppedError);
    expect(stream.written).toEqual(['row']);
    expect(stop.signal.reason).toMatchObject({ by: 'pipe' });
  });

  it('abandons a pending write when interrupted', async () => {
    const stop = new AbortController();
    const stream = new FakeStream(false);
    const out = rowOutput(stream, stop, nothing);
    const writing = out.write('row');
    await untilWritten(stream);
    stop.abort(new StoppedError('interrupt'));
    await expect(writing).rejects.toMatchObject({ by: 'interrupt' });
  });

  it('rethrows other write errors', async () => {
    const stream = new FakeStream(false);
    const out = rowOutput(stream, new AbortController(), nothing);
    const full = Object.assign(new Error('full'), { code: 'ENOSPC' });
    const writing = out.write('row');
    await untilWritten(stream);
    stream.emit('error', full);
    await expect(writing).rejects.toBe(full);
    await expect(out.write('more')).rejects.toBe(full);
  });
});

describe('standard error', () => {
  it('shows a status line on a terminal and clears it before the next line', () => {
    const stream = new FakeStream(true, 20);
    const out = messageOutput(stream);
    out.status('round trip 1: list, a page of 100');
    out.line('done');
    expect(stream.written.join('')).toBe('\r\u001b[Kround trip 1: list,\r\u001b[Kdone\n');
  });

  it('shows no status line in a pipe, and survives a closed pipe', () => {
    const stream = new FakeStream(false);
    const out = messageOutput(stream);
    out.status('passing');
    stream.emit('error', new Error('EPIPE'));
    out.line('lost');
    expect(stream.written).toEqual([]);
  });
});

class FakeInput extends EventEmitter implements SecretInput {
  raw = false;
  constructor(readonly isTTY: boolean) {
    super();
  }
  setRawMode(raw: boolean): this {
    this.raw = raw;
    return this;
  }
  resume(): this {
    return this;
  }
  pause(): this {
    return this;
  }
  type(text: string): void {
    this.emit('data', Buffer.from(text));
  }
}

const question = {
  prompt: 'Password: ',
  elsewhere: { what: 'a password', how: 'set ETCDCTL_PASSWORD or give --password-file FILE' },
};

describe('the prompt', () => {
  const ask = (input: FakeInput, shown: string[] = []) =>
    askSecret(question, input, (text) => shown.push(text));

  it.each([
    ['hunter2\r', 'hunter2'],
    ['huntex\u007fr2\n', 'hunter2'],
    ['wrong\u0015right\r', 'right'],
    ['pä\u007f\u007fass\u0004', 'ass'],
    ['日本\u007f\r', '日'],
    ['\u007f\r', ''],
  ])('reads the keys %j as %j', async (typed, expected) => {
    const input = new FakeInput(true);
    const shown: string[] = [];
    const asked = ask(input, shown);
    expect(input.raw).toBe(true);
    input.type(typed);
    expect(await asked).toBe(expected);
    expect(input.raw).toBe(false);
    expect(shown).toEqual(['Password: ', '\n']);
  });

  it('stops on Ctrl-C and restores the terminal', async () => {
    const input = new FakeInput(true);
    const asked = ask(input);
    input.type('abc\u0003');
    await expect(asked).rejects.toBeInstanceOf(StoppedError);
    expect(input.raw).toBe(false);
    expect(input.listenerCount('data')).toBe(0);
  });

  it('fails without a terminal', async () => {
    await expect(ask(new FakeInput(false))).rejects.toMatchObject({ exitCode: 2 });
  });
});

it('hides the status line while another program has the terminal', () => {
  const written: string[] = [];
  const write = (text: string | Buffer): boolean => written.push(String(text)) > 0;
  const notes = messageOutput({ isTTY: true, write, on: () => undefined });
  notes.status('first');

  const returnTerminal = notes.lendTerminal!();
  notes.clearStatus();
  notes.status('second');
  expect(written).toEqual(['\r\x1b[Kfirst', '\r\x1b[K']);

  returnTerminal();
  expect(written.at(-1)).toBe('\r\x1b[Ksecond');
});
