import { describe, it } from 'vitest';
import { tokenAt } from '../../fault/sweep/contextCluster';
import { BUDGETS } from './budgets';
import { FakeShop } from './fakeShop';
import { expectWithinBudget, usePerformer, type LoggedRequest } from './perform';
import type { Role } from './shop';

/** Adds a test of each budget and role, on the fake API server. */
export function testBudgets(roles: readonly Role[]): void {
  const perform = usePerformer();

  describe.each(roles)('the %s stays within the budget', (role) => {
    it.each(BUDGETS.map((each) => [each.action, each] as const))('%s', async (_, budget) => {
      const shop = new FakeShop(role);
      const log: LoggedRequest[] = [];
      const shown = await perform(budget, {
        token: tokenAt('db-1\0'),
        reply({ url: uri = '', headers }, isCounted) {
          const reply = shop.reply(new URL(uri, 'http://127.0.0.1'));
          if (isCounted) log.push({ ...reply, uri, userAgent: headers['user-agent'] });
          return Promise.resolve(reply);
        },
      });
      expectWithinBudget(budget, role, shown, log);
    });
  });
}
