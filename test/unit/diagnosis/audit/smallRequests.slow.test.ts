/** Requests that store nothing, and that the price list takes to be cheap. */
import { describe, expect, it } from 'vitest';
import { atRest, auditHabits, type Habit } from './traffic';

const END = 300;
const SHOP = '/api/v1/namespaces/shop';

describe('dry runs that rise as the server slows down', () => {
  const titlesWith = async (calmMs: number, every = 1 / 3) => {
    const isSlow = (second: number): boolean => second >= 100 && second < 160;
    const applies = {
      program: 'provider',
      request: `patch ${SHOP}/configmaps/c#?dryRun=All`,
      copies: 9,
      ms: (second: number) => (isSlow(second) || second === 50 ? 4000 : calmMs),
      more: { user: 'provider', address: '10.0.1.1' },
    };
    const { report } = await auditHabits([
      ...atRest(END, 60, (second) => (isSlow(second) ? 800 : 4)),
      { ...applies, to: 100, every: 5 },
      { ...applies, from: 100, to: 160, every },
    ]);
    return report.findings.map(({ title }) => title);
  };

  it.each([5, 120])(
    'are the cause if they take most time, and took %d ms on the calm server',
    async (calmMs) => {
      expect(await titlesWith(calmMs)).toEqual([
        'provider patches ConfigMaps as a dry run 3 times a second',
      ]);
    },
  );

  it('are not accused if they are too few to take much of the time', async () => {
    expect(await titlesWith(60, 12)).toEqual(["The API server's answers were slow"]);
  });
});

it('says that a client requests tokens', async () => {
  const request = `create ${SHOP}/serviceaccounts/web/token`;
  const flood: Habit = { program: 'vault', request, to: END, every: 0.02 };
  const { report } = await auditHabits([...atRest(END), flood]);
  expect(report.findings[0]?.title).toMatch(/ requests ServiceAccount tokens 50 times a second$/);
});
