import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { runApp } from '#cli/app';
import { parseArgs } from '#cli/args/parse';
import { type CliError, StoppedError } from '#cli/exit';
import { askYes } from '#cli/terminal/prompt';
import type { Context } from '#cli/context';
import { systemClock } from '#common/time/clock';
import { utf8 } from '#common/cluster/bytes';
import type { CallRecord } from '#engine/sources/demo/grpc/calls';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { EventEmitter } from 'node:events';
import { keptContext } from './support';

function planOf(line: string) {
  const parsed = parseArgs(line.split(' '), { env: {}, version: '1', width: 100 });
  if (parsed.kind === 'text' || parsed.plan.command !== 'compare') throw new Error(line);
  return parsed.plan;
}

describe('the arguments of compare', () => {
  it('defaults to one round of every way, after a confirmation', () => {
    const plan = planOf('compare pods -l app=nginx --limit=100');
    expect(plan).toMatchObject({
      limit: 100n,
      toTheEnd: false,
      ways: ['pages', 'stream', 'naive', 'adaptive'],
      rounds: 1,
      yes: false,
      output: 'table',
      receipt: undefined,
    });
    expect(plan.request).toMatchObject({ labelSelector: 'app=nginx', namespace: '' });
  });

  it('selects the ways, their order and the rounds', () => {
    const line = 'compare pods --limit 5 --ways adaptive,pages --repeat=3 -y -o json --to-the-end';
    expect(planOf(line)).toMatchObject({
      ways: ['adaptive', 'pages'],
      rounds: 3,
      yes: true,
      output: 'json',
      toTheEnd: true,
    });
  });

  it.each([
    ['compare', 'compare needs a resource'],
    ['compare pods', 'compare needs --limit: use the page size of the client'],
    ['compare pods -l app in nginx --limit 5', "in quotes: -l 'app in (nginx)'"],
    ['compare pods --limit 0', '--limit must be above 0'],
    ['compare pods --limit -1', '--limit -1 must not be negative: use the page size'],
    ['compare pods web-1 --limit 5', '"web-1" is a second one'],
    ['compare pods/web-1 --limit 5', '--limit cannot be used with a name'],
    ['compare pods --limit 5 --ways pages', 'is only one'],
    ['compare pods --limit 5 --ways pages,pages', 'names pages twice'],
    ['compare pods --limit 5 --ways pages,adaptiv', 'did you mean adaptive?'],
    ['compare pods --limit 5 --repeat 0', '--repeat 0: give how often'],
    ['compare pods --limit 5 --repeat 101', '1 to 100'],
    ['compare pods --limit 5 -o yaml', '--output "yaml" must be one of table, json'],
    ['compare pods --limit 5 --receipt xml', '--receipt "xml" must be one of text, json'],
    ['compare pods --limit 5 --continue x', 'unknown flag --continue'],
  ])('%s is refused', (line, sentence) => {
    try {
      planOf(line);
    } catch (error) {
      expect(error).toMatchObject({ exitCode: 2 });
      expect((error as CliError).message).toContain(sentence);
      return;
    }
    expect.fail('was accepted');
  });
});

class TypedInput extends EventEmitter {
  readonly isTTY = true;
  paused = 0;
  resume(): this {
    return this;
  }
  pause(): this {
    this.paused++;
    return this;
  }
}

describe('askYes', () => {
  it.each([
    ['y\n', true],
    ['Yes\n', true],
    ['\n', false],
    ['n\n', false],
    ['yesterday\n', false],
  ])('reads the answer %j', async (typed, expected) => {
    const input = new TypedInput();
    const shown: string[] = [];
    const { signal } = new AbortController();
    const asked = askYes('Read it? [y/N] ', input, (text) => shown.push(text), signal);
    input.emit('data', Buffer.from(typed));
    expect(await asked).toBe(expected);
    expect([shown, input.paused]).toEqual([['Read it? [y/N] '], 1]);
  });

  it('returns false at the end of input, and rejects when stopped', async () => {
    const input = new TypedInput();
    const stop = new AbortController();
    const ended = askYes('?', input, () => undefined, stop.signal);
    input.emit('end');
    expect(await ended).toBe(false);
    const stopped = askYes('?', input, () => undefined, stop.signal);
    stop.abort(new StoppedError('interrupt'));
    await expect(stopped).rejects.toBeInstanceOf(StoppedError);
    expect(input.listenerCount('data')).toBe(0);
  });
});

const isRange = (method: string): boolean => method.endsWith('/Range');

describe('compare', () => {
  let etcd: DemoEtcd;
  let onCall: (call: CallRecord) => void | Promise<void> = () => undefined;

  beforeAll(async () => {
    etcd = await startDemoEtcd({ onCall: () => onCall(etcd.calls.at(-1)!) });
    for (let i = 0; i < 1000; i++) {
      const name = `pod-${String(i).padStart(4, '0')}`;
      const labels = i % 10 === 9 ? { app: 'nginx' } : {};
      const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace: 'web', labels } };
      etcd.store.put(utf8(`/registry/pods/web/${name}`), utf8(JSON.stringify(pod)));
    }
  });
  afterAll(() => etcd.stop());
  beforeEach(() => {
    onCall = () => undefined;
  });

  async function run(words: string, extra: Partial<Context> = {}) {
    const kept = keptContext({ clock: systemClock, ...extra });
    const argv = [...words.split(' '), '--endpoints', etcd.endpoint];
    const code = await runApp(argv, kept.context, '1');
    return { ...kept, code };
  }

  it('names each run in the status line', async () => {
    const { statuses } = await run('compare pods --limit 500 --ways pages,naive --yes');
    expect(statuses).toContain('pages, run 1 of 2 …');
  });

  it('does not suggest --skip-unreadable, which compare lacks', async () => {
    etcd.store.put(utf8('/registry/configmaps/web/a'), utf8('{"kind":'));
    const { code, notes } = await run('compare configmaps --limit 5 --yes');
    expect(code).toBe(1);
    const said = notes.join('\n');
    expect(said).toMatch(/^error: \/registry\/configmaps\/web\/a cannot be read: .*without it$/m);
    expect(said).not.toContain('--skip-unreadable');
  });

  it('notes that an empty prefix may be a single key', async () => {
    const note = 'note: no keys have this prefix; to read a single key';
    const said = async (prefix: string) =>
      (await run(`compare ${prefix} --limit 5 --yes`)).notes.join('\n');
    expect(await said('/registry/pods/web/pod-0001')).toContain(note);
    expect(await said('/registry/none/')).not.toContain(note);
  });

  /** Confirms the prompt, and counts the reads after it. */
  function afterYes(onRange: (nth: number) => void): Pick<Context, 'confirm'> {
    return {
      confirm: () => {
        let ranges = 0;
        onCall = ({ method }) => {
          if (isRange(method)) onRange(++ranges);
        };
        return Promise.resolve(true);
      },
    };
  }

  it('reads nothing without a terminal or --yes', async () => {
    const before = etcd.calls.length;
    const { code, notes } = await run('compare pods -l app=nginx --limit=5');
    expect(code).toBe(2);
    expect(notes.join('\n')).toContain('there is no terminal: use --yes');
    expect(etcd.calls).toHaveLength(before);
  });

  it('prints the estimate before it asks, and stops if the answer is no', async () => {
    const before = etcd.calls.length;
    const questions: string[] = [];
    const confirm = (question: string): Promise<boolean> => {
      questions.push(question);
      return Promise.resolve(false);
    };
    const { code, notes, rows } = await run('compare pods -l app=nginx --limit=5 --repeat=2', {
      confirm,
    });
    expect([code, rows]).toEqual([0, []]);
    expect(questions).toEqual(['Read it in 4 ways, each 2 times? [y/N] ']);
    expect(notes.slice(0, 11)).toEqual([
      expect.stringMatching(
        /^The comparison reads the first page of this list 8 times from this etcd, about /,
      ),
      expect.stringMatching(/all\.$/),
      '',
      expect.stringMatching(/^WAY +REQUESTS +KEYS +BYTES$/),
      expect.stringMatching(/^Doubling pages +(~4|\d to \d) +~?\d/),
      expect.stringMatching(/^Stream +~1 +~?\d/),
      expect.stringMatching(/^Fixed pages +\d+ to \d\d +\d/),
      expect.stringMatching(/^Adaptive pages +(~3|\d to \d) +~?\d/),
      expect.stringMatching(/^Total of 2 rounds /),
      '',
      expect.stringMatching(/^Estimated for 1,000 keys of about \d+ B, of which .* match\.$/),
    ]);
    expect(notes.at(-1)).toBe('not compared');
    // Only the sample was read: its first page, the keys, and 500 single objects.
    const calls = etcd.calls.slice(before).filter(({ method }) => isRange(method));
    expect(calls.length).toBeLessThan(510);
    // The probe for RangeStream.
    expect(etcd.calls.slice(before).filter(({ method }) => method.endsWith('Stream'))).toHaveLength(
      1,
    );
  });

  it('leaves the stream out of the estimate on an etcd without RangeStream', async () => {
    const old = await startDemoEtcd({ rangeStream: false });
    onTestFinished(() => old.stop());
    old.store.put(utf8('/things/a'), utf8('x'.repeat(10_000)));
    const confirm = vi.fn(() => Promise.resolve(false));
    const { context, notes } = keptContext({ clock: systemClock, confirm });
    await runApp(['compare', '/things/', '--limit=5', '--endpoints', old.endpoint], context, '1');
    expect(notes.join('\n')).toMatch(/^Stream[ –]+\n +→ This etcd has no RangeStream$/m);
    expect(notes.join('\n')).toMatch(/ about 30\.\d kB in all\.$/m);
    expect(confirm).toHaveBeenCalledWith('Read it in 3 ways? [y/N] ');
  });

  it('prints the table on standard output, and notes that all ways agree', async () => {
    const { code, rows } = await run('compare pods -l app=nginx --limit=5 --yes');
    expect(code).toBe(0);
    const [verdict, table = '', notes] = rows.join('').split('\n\n');
    expect(verdict).toMatch(/^All 4 ways returned the same first page of 5 objects/);
    const [header, ...ways] = table.split('\n');
    expect(header).toMatch(
      /^WAY +REQUESTS +FETCHED +OVER-FETCHED +EVALUATED +RETURNED +BYTES +LARGEST REPLY +TIME$/,
    );
    expect(ways.map((line) => line.split(/ {2,}/).slice(0, 6))).toEqual([
      ['Doubling pages', '4', '75', '25', '50', '5'],
      ['Stream', '1', expect.any(String), expect.any(String), '50', '5'],
      ['Fixed pages', '10', '50', '0', '50', '5'],
      ['Adaptive pages', '3', expect.any(String), expect.any(String), '50', '5'],
    ]);
    expect(notes).toMatch(/^All 4 runs gave the same 5 objects at revision [\d,]+: keys,/m);
  });

  async function comparedWays(words: string): Promise<unknown> {
    const { code, rows } = await run(`compare pods --limit=5 --yes -o json ${words}`);
    expect(code).toBe(0);
    return (JSON.parse(rows.join('')) as { ways: unknown }).ways;
  }

  it.each(['stream,pages', 'pages,stream'])(
    'compares the ways %s, and says in JSON that the stream was closed early',
    async (ways) => {
      expect(await comparedWays(`-l app=nginx --ways=${ways} --repeat=2`)).toMatchObject(
        ways.split(',').map((way) => ({ way, returned: 5, closedEarly: way === 'stream' })),
      );
    },
  );

  it.each(['-n web', '-l app=none'])(
    'has exact figures for a stream that ends: %s',
    async (words) => {
      const exact = { closedEarly: false };
      expect(await comparedWays(`${words} --ways=stream,pages`)).toMatchObject([exact, exact]);
    },
  );

  it('refuses a selector that names one object', async () => {
    const words = 'compare pods -n web --field-selector metadata.name=pod-0001 --limit=5 --yes';
    const { code, notes } = await run(words);
    expect(code).toBe(2);
    expect(notes.join('\n')).toContain('names one object: there is only one way to read it');
  });

  it('stops at once when interrupted, and shows the results so far', async () => {
    const stop = new AbortController();
    const counting = afterYes((nth) => {
      // Four requests for "pages", then the third request for "naive".
      if (nth === 7) stop.abort(new StoppedError('interrupt'));
    });
    const words = 'compare pods -l app=nginx --limit=5 --ways=pages,naive,adaptive';
    const { code, notes, rows } = await run(words, { signal: stop.signal, ...counting });
    expect([code, rows]).toEqual([130, []]);
    const text = notes.join('\n');
    expect(text).toMatch(/^Doubling pages +4 +75 .* ms$/m);
    expect(text).toMatch(/^Fixed pages .*\n +→ Incomplete$/m);
    expect(text).toMatch(/^Adaptive pages[ –]+\n +→ Not run$/m);
  });

  it('reports a revision that is compacted during the comparison', async () => {
    const counting = afterYes((nth) => {
      if (nth !== 5) return;
      etcd.store.put(utf8('/registry/other'), utf8('x'));
      etcd.store.compact(etcd.store.revision);
    });
    const words = 'compare pods -l app=nginx --limit=5 --ways=pages,naive';
    const { code, notes } = await run(words, counting);
    expect(code).toBe(3);
    expect(notes.join('\n')).toMatch(
      /410 Gone: revision [\d,]+ was compacted during the comparison: try again/,
    );
  });

  it('prints the receipt of each run when asked', async () => {
    const words = 'compare pods -l app=nginx --limit=5 --yes --receipt=json --ways=pages,adaptive';
    const { notes } = await run(words);
    const lines = notes
      .filter((line) => line.startsWith('{'))
      .map((line) => JSON.parse(line) as Record<string, unknown>);
    const [first, second] = [lines.slice(0, 6), lines.slice(6)];
    expect(first.map(({ type }) => type)).toEqual([
      'run',
      ...Array<string>(4).fill('request'),
      'total',
    ]);
    expect(second[0]).toEqual({ type: 'run', way: 'adaptive', round: 1 });
    expect(second.at(-1)).toMatchObject({ type: 'total', returned: 5, requests: 3 });
  });
});
