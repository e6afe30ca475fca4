import { parseJson } from '#common/input/parseJson';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { fromLineWithBodies } from '#diagnosis/audit/log/forms/skipBodies';
import { someOf } from '#test/testSize';
import { event, line, read, request } from './support';

const level = 'RequestResponse';
const bodies = {
  level,
  requestObject: [{ op: 'add', path: '/a', value: [[1, -0.5, 1e21], {}, [], null, true] }],
  responseObject: {
    kind: 'Pod',
    metadata: { name: 'é"}\\\n\x01', labels: {} },
    spec: { on: false },
  },
};

/** Only a line that begins as an Event has its bodies skipped. The reader has no other use for `kind`. */
const parsedWhole = (log: string): string => log.replaceAll('{"kind":"Event"', '{"kind":"Other"');

/** Each text that differs from `text` by one lost, added or changed character, or by its lost end. */
function* damaged(text: string, from: number, characters: string): Generator<string> {
  for (let at = from; at < text.length; at++) {
    const [before, after] = [text.slice(0, at), text.slice(at + 1)];
    yield* [before, before + after];
    for (const each of characters) yield* [before + each + after, before + each + text.slice(at)];
  }
}

describe('the bodies of an audit event', () => {
  it('are skipped, whatever they hold', async () => {
    const value = fc.jsonValue({ stringUnit: 'binary' });
    await fc.assert(
      fc.property(value, value, (sent, returned) => {
        const text = line('a', { level, requestObject: [sent], responseObject: { returned } });
        expect(fromLineWithBodies(text)).toEqual(request('a'));
      }),
    );
  });

  it('are skipped if they are very deep, or have very many escapes', () => {
    const deep = `${'['.repeat(100_000)}1${']'.repeat(100_000)}`;
    const text = line('a', {
      level,
      requestObject: 'deep',
      responseObject: ['\n'.repeat(400_000)],
    });
    expect(fromLineWithBodies(text.replace('"deep"', deep))).toEqual(request('a'));
  });

  it('change nothing in what is read, also if they name another object or error', async () => {
    const responseStatus = { metadata: {}, message: 'etcdserver: request timed out', code: 500 };
    const log = (changes: object): string =>
      [
        line('a', changes),
        line('b', { ...changes, responseStatus }),
        line('c', { ...changes, impersonatedUser: { username: 'bob' } }),
      ].join('\n');
    const status = { kind: 'Status', message: 'exceeded quota: pods', code: 403 };
    const { requests } = await read(log({}));
    expect(requests).toHaveLength(3);
    for (const changes of [bodies, { level, requestObject: event('x'), responseObject: status }]) {
      expect(await read(log(changes))).toMatchObject({ requests, skips: [] });
    }
  });

  it('are never skipped in a line that JSON.parse refuses', () => {
    const texts = [...damaged(line('a', bodies), 0, '{}[]",:\\0-.eu \t\0')];
    const accepted = texts.filter((text) => fromLineWithBodies(text) !== undefined);
    expect(accepted.length).toBeGreaterThan(1000);
    expect(accepted.filter((text) => parseJson(text) === undefined)).toEqual([]);
  });

  it('give the same requests and warnings in damaged lines, skipped or parsed', async () => {
    const whole = line('a', bodies);
    // Each place has 12 changes, so a step of 23 takes every kind of change in turn.
    const log = someOf([...damaged(whole, whole.indexOf('"level"'), '}]",9\0')], 23).join('\n');
    expect(fromLineWithBodies(parsedWhole(whole))).toBeUndefined();
    const result = await read(log);
    expect(result.skips).not.toEqual([]);
    expect(JSON.stringify(result)).toBe(JSON.stringify(await read(parsedWhole(log))));
  });

  it('leave the duration unknown in a log whose times are rounded', async () => {
    const [requestReceivedTimestamp, stageTimestamp] = [1, 2].map(
      (second) => `2026-05-06T10:00:0${second}.000000Z`,
    );
    const { requests } = await read(
      line('a', { ...bodies, requestReceivedTimestamp, stageTimestamp }),
    );
    expect(requests).toMatchObject([{ stageAt: undefined }]);
  });
});
