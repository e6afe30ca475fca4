import { status } from '@grpc/grpc-js';
import { describe, expect, it } from 'vitest';
import { codeFrame, positionText } from '#cli/terminal/codeFrame';
import { StoppedError } from '#cli/exit';
import { editDistance, nearest } from '#common/input/nearest';
import { parseDuration, parseSize } from '#cli/args/quantities';
import { describeError, reportError } from '#cli/errors/describeError';
import { continueCommand } from '#cli/terminal/shell';
import { parseArgs } from '#cli/args/parse';
import { shellWord } from '#common/shell/shellWord';
import { clipped, shortened } from '#common/text/shorten';
import { textWidth } from '#common/text/width';
import { checkListRequest } from '#engine/lists/prepare';
import { plainRequest } from '#engine/lists/request';
import { utf8 } from '#common/cluster/bytes';
import { ConnectionConfigError } from '#engine/etcd/configError';
import { EtcdError } from '#engine/etcd/errors';
import { translateFailure } from '#engine/etcd/translate';
import { TransformError } from '#engine/kube/decode/errors';
import { cacheFull } from '#engine/store/cache/contents';
import { Readiness } from '#engine/store/cache/readiness';
import { StoreError, type StoreErrorCode } from '#engine/store/errors';
import { noticePrinter } from '#cli/notes/notices';
import { keptContext } from './support';

describe('clipped', () => {
  it('keeps the start and the end of a long message', () => {
    const text = `Invalid value: "${'x '.repeat(5000)}": must be no more than 63 characters`;
    expect(clipped(text)).toHaveLength(1001);
    expect(clipped(text)).toMatch(
      /^Invalid value: "x x [x ]*…[x ]*": must be no more than 63 characters$/,
    );
    expect(clipped(text.slice(0, 1000))).toBe(text.slice(0, 1000));
    expect(clipped('x'.repeat(5000)).length).toBeLessThan(200);
  });
});

describe('codeFrame', () => {
  it('puts the caret under the span', () => {
    expect(codeFrame('app=a b', { start: 6, end: 7 })).toEqual(['  app=a b', '        ^']);
  });

  it('masks the credentials in a pasted message, and keeps the caret in place', () => {
    expect(codeFrame('login Pwd=hunter22; failed', { start: 20, end: 26 })).toEqual([
      '  login Pwd=********; failed',
      '                      ^^^^^^',
    ]);
  });

  it('puts the caret at the end of the text', () => {
    expect(codeFrame('a in (b', { start: 7, end: 7 })).toEqual(['  a in (b', '         ^']);
  });

  it('shows the line with the error', () => {
    const text = 'app=a,\ntier in (b';
    expect(codeFrame(text, { start: 17, end: 17 })).toEqual(['  tier in (b', '            ^']);
    expect(positionText(text, { start: 17, end: 17 })).toBe('line 2, column 11');
  });

  it('counts wide characters as two columns', () => {
    const [line, carets] = codeFrame('日本=x y', { start: 5, end: 6 });
    expect(line).toBe('  日本=x y');
    expect(carets).toBe(`  ${' '.repeat(textWidth('日本=x '))}^`);
  });

  it('aligns the caret after escaped control characters', () => {
    const [line, carets] = codeFrame('a\u001b=!', { start: 3, end: 4 });
    expect(line).toBe('  a\\x1b=!');
    expect(carets).toBe('        ^');
  });

  it('shortens a long line around the span', () => {
    const text = `${'a'.repeat(500)}!${'b'.repeat(500)}`;
    const [line, carets] = codeFrame(text, { start: 500, end: 501 });
    expect(line.length).toBeLessThan(140);
    expect(line[carets.indexOf('^')]).toBe('!');
  });

  it('shortens a long span', () => {
    const text = `ab${'x'.repeat(5000)}`;
    const [line, carets] = codeFrame(text, { start: 2, end: 5000 });
    expect(line).toBe(`  ab${'x'.repeat(120)}…`);
    expect(carets).toBe(`    ${'^'.repeat(120)}`);
  });

  it('clamps a span that is outside the text', () => {
    expect(codeFrame('ab', { start: 99, end: 120 })).toEqual(['  ab', '    ^']);
    expect(codeFrame('', { start: 0, end: 0 })).toEqual(['  ', '  ^']);
  });
});

describe('an invalid selector', () => {
  it('is reported with its flag, column, upstream message and carets', () => {
    const refusal = (...flags: string[]) => {
      const parsed = parseArgs(['get', 'pods', ...flags], { env: {}, version: '0', width: 100 });
      if (parsed.kind !== 'plan' || parsed.plan.command !== 'get') throw new Error('no get');
      const { request } = parsed.plan;
      try {
        checkListRequest(request);
        return undefined;
      } catch (error) {
        return describeError(error);
      }
    };
    expect(refusal('-l', 'app in (a,b')).toEqual({
      text:
        "--selector is refused at column 12: unable to parse requirement: found '', expected: ',' or ')'\n" +
        '  app in (a,b\n             ^\n' +
        "The list of values has no closing parenthesis. Try --selector 'app in (a,b)'",
      exitCode: 2,
    });
    expect(refusal('--field-selector', 'a')).toMatchObject({
      text: expect.stringMatching(/^--field-selector is refused at column 1: /) as string,
    });
    expect(refusal('-l', 'app=a')).toBeUndefined();
  });
});

describe('nearest', () => {
  it.each([
    ['pods', 'podz', 1],
    ['limit', 'lmiit', 1],
    ['', 'abc', 3],
    ['kitten', 'sitting', 3],
  ])('%s and %s are %i edits apart', (a, b, distance) => {
    expect(editDistance(a, b)).toBe(distance);
    expect(editDistance(b, a)).toBe(distance);
  });

  it('suggests only similar names', () => {
    expect(nearest('--lmit', ['--limit', '--follow', '--list'])).toEqual(['--limit', '--list']);
    expect(nearest('--frobnicate', ['--limit'])).toEqual([]);
  });
});

describe('quantities', () => {
  it('reads durations and sizes', () => {
    expect(['5s', '1m30s', '250ms', '1.5s', '0'].map((text) => parseDuration('--x', text))).toEqual(
      [5000, 90_000, 250, 1500, 0],
    );
    expect(['1', '1k', '1Ki', '2 MiB'].map((text) => parseSize('--x', text))).toEqual([
      1, 1000, 1024, 2_097_152,
    ]);
    for (const bad of ['', '5', 's', '-5s', '5s5']) {
      expect(() => parseDuration('--x', bad)).toThrow('is not a duration');
    }
    for (const bad of ['', '0', '-1', '1XB', '99999999999999999']) {
      expect(() => parseSize('--x', bad)).toThrow('is not a size');
    }
  });
});

describe('shell', () => {
  it('quotes words that a shell would split or expand', () => {
    expect(['a=b', 'a b', "it's", '', '$x', 'tier in (a)'].map(shellWord)).toEqual([
      'a=b',
      "'a b'",
      '"it\'s"',
      "''",
      "'$x'",
      "'tier in (a)'",
    ]);
  });

  it('builds the next-page command with the new token and no resource version', () => {
    const argv = ['get', 'pods', '-l', 'a in (b)', '--resource-version=5', '--continue', 'OLD'];
    const invocation = {
      program: 'etcd-list',
      argv: [...argv, '--resource-version-match', 'Exact'],
    };
    expect(continueCommand(invocation, 'NEW')).toBe(
      "etcd-list get pods -l 'a in (b)' --continue=NEW",
    );
  });
});

describe('describeError', () => {
  const codes: readonly (readonly [StoreErrorCode, number])[] = [
    ['badRequest', 2],
    ['plain', 2],
    ['otherHistory', 1],
    ['invalidKey', 2],
    ['expired', 3],
    ['expiredWithContinue', 3],
    ['tooLargeResourceVersion', 1],
    ['tooManyRequests', 1],
    ['cacheFull', 1],
    ['internal', 1],
    ['undecodable', 1],
    ['storeRead', 1],
    ['timeout', 1],
    ['cancelled', 130],
    ['overBudget', 1],
    ['streamUnsupported', 1],
    ['etcd', 1],
  ];

  it.each(codes)('%s exits with %i', (code, exitCode) => {
    const explained = describeError(new StoreError({ code, message: 'because' }));
    expect(explained.exitCode).toBe(exitCode);
    expect(explained.text).not.toBe('');
  });

  it('lists at most ten unreadable objects, and says whether the list ended there', () => {
    const objects = Array.from({ length: 100 }, (_, i) => ({
      key: utf8(`/registry/pods/v/${i}`),
      error: new Error('bad\u001b'),
    }));
    const cause = { type: 't', message: 'm' };
    const lines = (count: number, causes = count) =>
      describeError(
        new StoreError({
          code: 'storeRead',
          message: 'm',
          objects: objects.slice(0, count),
          causes: Array.from({ length: causes }, () => cause),
        }),
      ).text.split('\n');
    expect(lines(1)).toEqual([
      expect.stringMatching(/^\/registry\/pods\/v\/0 cannot be read: bad/),
    ]);
    expect(lines(11)).toHaveLength(12);
    expect(lines(11)[0]).toMatch(/^11 objects cannot be read; use --skip-unreadable/);
    expect(lines(11)[11]).toBe('  … 1 more');
    expect(lines(100, 101)[0]).toMatch(/^100 objects cannot be read, and the list ended there; /);
    expect(lines(3).join('')).not.toContain('\u001b');
  });

  it('says only once how to read encrypted objects', () => {
    const error = new TransformError('m', 'noConfig', 'aescbc', 'key1');
    const objects = ['a', 'b'].map((name) => ({ key: utf8(`/registry/secrets/v/${name}`), error }));
    const { text } = describeError(new StoreError({ code: 'storeRead', message: 'm', objects }));
    expect(text.split('\n').slice(1)).toEqual([
      '  /registry/secrets/v/a cannot be read: encrypted by aescbc (key1). Add --encryption-config FILE to read it',
      '  /registry/secrets/v/b cannot be read: encrypted by aescbc (key1)',
    ]);
  });

  it('exits with 3 for a compaction error from the etcd client too', () => {
    const compacted = new EtcdError({ code: 'compacted', message: 'm', endpoint: 'a:1' });
    expect(describeError(compacted).exitCode).toBe(3);
  });

  it('reports the size of a full watch cache in readable units', () => {
    const full = cacheFull({
      of: 'runningCache',
      count: 12_345,
      earlierStates: 3,
      bytes: 1_248_576,
      limitBytes: 1_000_000,
    });
    const sizes =
      '12,345 objects and 3 earlier states take about 1.2 MB, more than its limit of 1.0 MB';
    expect(describeError(full).text).toContain(sizes);
    const readiness = new Readiness({ monotonic: () => 0 });
    readiness.stopped(full);
    expect(describeError(readiness.refusal()).text).toContain(sizes);
  });

  it('offers the token of a 410 with the command', () => {
    const error = new StoreError({ code: 'expiredWithContinue', message: 'm', continueToken: 'T' });
    const list = plainRequest('pods', '', 0n);
    const invocation = { program: 'etcd-list', argv: ['get', 'pods'], list };
    const { text } = describeError(error, keptContext({ invocation }).context);
    expect(text).not.toContain('continue token: T');
    expect(describeError(error).text).toContain('continue token: T');
    expect(text).toContain('etcd-list get pods --continue=T');
  });

  it('names the key that cannot be read', () => {
    const key = utf8('/registry/pods/web/a');
    expect(describeError(new StoreError({ code: 'undecodable', message: 'bad', key })).text).toBe(
      '/registry/pods/web/a cannot be read: bad; use --skip-unreadable to skip such objects',
    );
  });

  it('is not reported as an empty line for a closed pipe', () => {
    const { context, notes } = keptContext();
    expect(reportError(new StoppedError('pipe'), context)).toBe(0);
    expect(notes).toEqual([]);
  });

  it('prints nothing for a closed pipe, and sets the exit code of each signal', () => {
    expect(describeError(new StoppedError('pipe'))).toEqual({ text: '', exitCode: 0 });
    expect(describeError(new StoppedError('interrupt')).exitCode).toBe(130);
    expect(describeError(new StoppedError('hangUp'))).toEqual({
      text: 'interrupted',
      exitCode: 129,
    });
  });

  it('describes transport and configuration errors', () => {
    const etcd = new EtcdError({ code: 'unavailable', message: 'refused', endpoint: 'h:1' });
    expect(describeError(etcd)).toMatchObject({ exitCode: 1 });
    expect(describeError(etcd).text).toContain('h:1');
    expect(describeError(new ConnectionConfigError('Bad key.'))).toEqual({
      text: 'Bad key.',
      exitCode: 2,
    });
  });

  const translated = (code: status, details: string): EtcdError =>
    translateFailure({ code, details }, { endpoint: 'h:1', method: 'range' });

  it.each([
    ['self-signed certificate in certificate chain', '--cacert'],
    ['unable to verify the first certificate', '--cacert'],
    ['certificate signature failure', '--cacert'],
    ['tlsv13 alert certificate required', '--cert and --key'],
    ['wrong version number', 'http:// instead of https://'],
    ["Hostname/IP does not match certificate's altnames", 'name or address'],
    ['Failed to connect', 'write https:// before'],
    ['connect ECONNREFUSED', '"etcd-list doctor"'],
  ])('suggests a fix when gRPC reports %s', (details, remedy) => {
    expect(describeError(translated(status.UNAVAILABLE, details)).text).toContain(remedy);
  });

  it('suggests no flag for an unknown TLS error', () => {
    const text = describeError(
      new EtcdError({ code: 'tls', message: 'odd', endpoint: 'h:1' }),
    ).text;
    expect(text).not.toContain('--');
  });

  it('prints sizes in readable units', () => {
    const oversize = { of: 'read', count: 30_000, bytes: 81_234_567, limitBytes: 2e7 } as const;
    const refused = new StoreError({ code: 'overBudget', message: 'm', oversize });
    expect(describeError(refused).text).toContain(
      'reading 30,000 keys at once would be about 81.2 MB, more than the byte budget of 20.0 MB: ',
    );
    const came = 'Received message larger than max (81234567 vs. 20000000)';
    const cause = translated(status.RESOURCE_EXHAUSTED, came);
    expect(
      describeError(new StoreError({ code: 'overBudget', message: came, cause })).text,
    ).toContain('larger than the byte budget (81.2 MB, and 20.0 MB are allowed): ');
  });

  it('shortens only words that are longer than any key', () => {
    const key = `/registry/${'k'.repeat(380)}`;
    expect(shortened(`a ${key} b`)).toBe(`a ${key} b`);
    const [first = '', long = '', last = ''] = shortened(`a begin${'x'.repeat(9999)}end b`).split(
      ' ',
    );
    expect([first, last, long.startsWith('begin'), long.endsWith('end')]).toEqual([
      'a',
      'b',
      true,
      true,
    ]);
    expect(long.length).toBeLessThan(130);
  });

  it('shows no stack or control character for an unexpected error', () => {
    for (const thrown of [new TypeError('x\u001b[2J\nat y'), 'text', undefined, null, 5, {}]) {
      const { text, exitCode } = describeError(thrown);
      expect(exitCode).toBe(1);
      expect(text).toMatch(/^unexpected error: /);
      expect(text).not.toMatch(/\p{Cc}/u);
    }
    const full = Object.assign(new Error('ENOSPC: no space'), { code: 'ENOSPC', syscall: 'write' });
    expect(describeError(full).text).toBe('cannot write to standard output: no space left');
  });
});

it('names the flags that make a list without a limit', () => {
  const { context, notes } = keptContext();
  noticePrinter(context)({ kind: 'notStreamed', because: 'limitAndSelector' });
  expect(notes).toEqual([expect.stringContaining('use --chunk-size=0 without --limit')]);
});
