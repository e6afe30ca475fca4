import * as fc from 'fast-check';
import { beforeAll, describe, expect, it, type TestContext } from 'vitest';
import { parseFieldSelector, parseLabelSelector } from '#engine/kube/selectors/index';
import { mustBeShare, mustHaveMet, tell } from './enough';
import { Oracle, oracleMissing, type Pairs } from './oracle';
import { refereeSettings, timeoutFor } from './settings';
import { Tally } from './tally';
import { fieldKinds, fieldSets, fieldText } from './texts/fields';
import type { Given } from './texts/given';
import { labelKinds, labelSets, labelText } from './texts/labels';
import { tokenKinds, tokenText } from './texts/tokens';
import {
  ourSelector,
  ourToken,
  type Selector,
  upstreamSelector,
  upstreamToken,
  type Verdict,
} from './texts/verdicts';

const { cases, seed, seeded } = refereeSettings();

/** Whether a set has exactly the number that `<` or `>` compares with. */
function isAtBound({ text, operators }: Given, against: readonly Pairs[]): boolean {
  if (operators.length !== 1 || !/[<>]/.test(operators[0]!)) return false;
  const [requirement] = parseLabelSelector(text).requirements;
  return against.some((pairs) => {
    const given = new Map(pairs).get(requirement!.key);
    return given !== undefined && Number(given) === Number(requirement!.values[0]);
  });
}

/** The coverage kinds of a selector, from upstream's result. */
function kindsOf(given: Given, against: readonly Pairs[], verdict: Verdict): string[] {
  const { text, empty = false, matches = [] } = verdict;
  if (text === undefined) return ['refused'];
  if (empty) return ['selects all'];
  const kinds = ['valid', ...given.traits];
  const [operator, ...more] = given.operators;
  if (operator === undefined || more.length > 0) return kinds;
  if (matches.includes(true)) kinds.push(`${operator} matching`);
  if (matches.includes(false)) kinds.push(`${operator} not matching`);
  if (isAtBound(given, against)) kinds.push(`${operator} at its bound`);
  return kinds;
}

describe.skipIf(oracleMissing())('our parsers and upstream’s', () => {
  let oracle: Oracle;
  beforeAll(async () => {
    oracle = await Oracle.start();
    return () => oracle.stop();
  });

  /** Runs `cases` comparisons. `compare` resolves to the kinds that one comparison covered. */
  async function compareAll<T>(
    given: fc.Arbitrary<T>,
    kinds: readonly string[],
    compare: (value: T) => Promise<readonly string[]>,
  ): Promise<Tally> {
    const tally = new Tally();
    let differs = false;
    const property = fc.property(given, async (value) => {
      const found = await compare(value).catch((error: unknown) => {
        differs = true;
        throw error;
      });
      // Comparisons made during shrinking do not count.
      if (!differs) tally.count(...found);
    });
    await fc.assert(property, { seed, numRuns: cases });
    console.log(`referee: ${String(tally.total)} texts compared\n${tally.text()}`);
    expect(tally.total).toBe(cases);
    mustHaveMet(tally, kinds);
    mustBeShare(tally.of('valid'), tally.total, 1 / 3, 'valid texts that ask for something');
    return tally;
  }

  const selectors = (
    op: 'labels' | 'fields',
    [given, against]: readonly [Given, readonly Pairs[]],
    parse: (text: string) => Selector,
  ): Promise<string[]> =>
    oracle.parseSelector(op, given.text, against).then((parsed) => {
      const upstream: Verdict = upstreamSelector(parsed);
      expect(ourSelector(() => parse(given.text), against)).toEqual(upstream);
      return kindsOf(given, against, upstream);
    });
  const timeoutMs = timeoutFor(cases);
  const title = (what: string): string => `agree on ${String(cases)} ${what}${seeded}`;

  it(title('label selectors'), { timeout: timeoutMs }, async (context: TestContext) => {
    const tally = await compareAll(fc.tuple(labelText, labelSets), labelKinds, (given) =>
      selectors('labels', given, parseLabelSelector),
    );
    tell(context, 'label selectors', tally.total);
  });

  it(title('field selectors'), { timeout: timeoutMs }, async (context: TestContext) => {
    const tally = await compareAll(fc.tuple(fieldText, fieldSets), fieldKinds, (given) =>
      selectors('fields', given, parseFieldSelector),
    );
    tell(context, 'field selectors', tally.total);
  });

  it(title('tokens'), { timeout: timeoutMs }, async (context: TestContext) => {
    const prefix = fc.constantFrom('/registry/pods/', '/registry/pods/web/', '/r/');
    const given = fc.tuple(tokenText, prefix);
    const tally = await compareAll(given, tokenKinds, async ([{ text, traits }, below]) => {
      const upstream = upstreamToken(await oracle.parseToken(text, below));
      expect(ourToken(text, below)).toEqual(upstream);
      return upstream.error === undefined ? ['valid', ...traits] : ['refused'];
    });
    tell(context, 'tokens', tally.total);
  });
});
