import { describe, expect, it } from 'vitest';
import { resultText } from '#cli/mcp/resultText';

const times = <T>(count: number, make: (i: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => make(i));
const cut = (result: object, rows?: number): unknown => JSON.parse(resultText(result, { rows }));

const messages = times(9, (i) => `warning ${i}`);
const remedies = times(7, (i) => ({ text: `step ${i}`, commands: times(6, (n) => `run ${n}`) }));

it.each([undefined, 1])('keeps all warnings and steps of a remedy with rows=%s', (rows) => {
  expect(cut({ messages, remedies, names: messages }, rows)).toEqual({
    messages,
    remedies,
    names: messages.slice(0, rows ?? 5),
    namesLeftOut: 9 - (rows ?? 5),
  });
});

it("cuts a row's details before the rows", () => {
  const namespaces = times(5, () => ({ namespace: 'n'.repeat(1200) }));
  expect(cut({ resources: times(5, () => ({ namespaces })) })).toEqual({
    resources: times(5, () => ({ namespaces: namespaces.slice(0, 2), namespacesLeftOut: 3 })),
  });
});

it("cuts a row's last detail before it cuts a row", () => {
  const caller = { name: 'n'.repeat(1800), rows: [{ advice: 'a'.repeat(1800) }] };
  expect(cut({ callers: times(5, () => caller) })).toEqual({
    callers: times(5, () => ({ name: caller.name, rows: [], rowsLeftOut: 1 })),
  });
});

it('keeps the warnings, the command and one row, even if they exceed 16 kB', () => {
  const whole = { messages: times(20, () => 'w'.repeat(1000)), command: 'c'.repeat(9000) };
  expect(cut({ ...whole, names: ['a', 'b'] })).toEqual({ ...whole, names: ['a'], namesLeftOut: 1 });
});

it("cuts an audit's skipped files, so that they push out no finding", () => {
  const skipped = times(150, () => ({ file: 'f'.repeat(150) }));
  const findings = times(5, String);
  expect(cut({ findings, skipped })).toEqual({
    findings,
    skipped: skipped.slice(0, 5),
    skippedLeftOut: 145,
  });
});

it('counts the warnings beyond 200', () => {
  expect(cut({ messages: times(203, String) })).toEqual({
    messages: times(200, String),
    messagesLeftOut: 3,
  });
});

it("cuts lint's commands for charts, which are rows and no steps", () => {
  expect(cut({ hidden: { commands: messages } }, 2)).toEqual({
    hidden: { commands: messages.slice(0, 2), commandsLeftOut: 7 },
  });
});

describe('with rows=20', () => {
  /** A caller with `kept` of its 30 users and rows, which each have `length` characters. */
  function caller(length: number, kept = 30): object {
    const list = times(kept, (i) => String(i).padEnd(length));
    const leftOut = { usersLeftOut: 30 - kept, rowsLeftOut: 30 - kept };
    return { users: list, rows: list, ...(kept < 30 && leftOut) };
  }

  it.each([
    ['20 entries if they fit 32 kB', 35, 20],
    ['their default length above 32 kB', 37, 5],
  ])('gives the lists inside a row %s, and counts the rest', (_, length, kept) => {
    expect(cut({ callers: times(21, () => caller(length)) }, 20)).toEqual({
      callers: times(20, () => caller(length, kept)),
      callersLeftOut: 1,
    });
  });

  it.each([
    [700, 2],
    [1900, 1],
  ])("cuts a row's details of %d characters to %d, to fit 32 kB", (length, kept) => {
    const namespaces = times(5, () => ({ namespace: 'n'.repeat(length) }));
    const short = { namespaces: namespaces.slice(0, kept), namespacesLeftOut: 5 - kept };
    expect(cut({ resources: times(20, () => ({ namespaces })) }, 20)).toEqual({
      resources: times(20, () => short),
    });
  });

  it("gives 20 entries of each list in a table's only row, also above 32 kB", () => {
    expect(cut({ callers: [caller(1000)] }, 20)).toEqual({ callers: [caller(1000, 20)] });
  });
});

it('cuts the lists inside a row to rows=2', () => {
  const short = { users: ['0', '1'], usersLeftOut: 1 };
  expect(cut({ callers: times(2, () => ({ users: times(3, String) })) }, 2)).toEqual({
    callers: [short, short],
  });
});

it('writes an int64 as a number', () => {
  expect(cut({ receipt: { remainingItemCount: 7n } })).toEqual({
    receipt: { remainingItemCount: 7 },
  });
});

it('hides a JSON Web Token in any text', () => {
  const token = `${Buffer.from('{"alg":"RS256","kid":"one"}').toString('base64url')}.e30.c2ln`;
  expect(cut({ answer: `GET /api?x=${token}` })).toEqual({
    answer: 'GET /api?x=(a JSON Web Token, which is a credential)',
  });
});

it('escapes the characters that reorder text or control a terminal, in names and texts', () => {
  const result = { 'a\u202e': ['b\u009b2J'] };
  expect(resultText(result, {})).toBe(String.raw`{"a\u202e":["b\u009b2J"]}`);
});
