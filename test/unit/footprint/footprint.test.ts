import { describe, expect, it } from 'vitest';
import { TOOLS } from '#cli/mcp/tools';
import { requestParams } from '#protocol/lsp';
import { tokenAt } from '../../fault/sweep/contextCluster';
import { allCommands } from '../../fault/sweep/sweep';
import { BUDGETS } from './budgets';
import { FakeShop } from './fakeShop';
import { expectWithinBudget, usePerformer, type LoggedRequest } from './perform';
import { ROLES } from './shop';

const perform = usePerformer();

describe.each(ROLES)('the %s stays within the budget', (role) => {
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

const requests = (names: string): string[] => names.split(' ').map((name) => `etcdList/${name}`);

const NOT_ON_A_CONTEXT = [
  ['probe', 'doctor', 'history', 'recover', 'serve', 'compare', 'demo'],
  requests('connect connectDemo connectSnapshot diagnose accessVariables setRangeStreamGate'),
  requests('keyLevel storedNamespaces storedSize stopWatchCache'),
  requests('history recover serve forecastWays compareWays'),
].flat();

const READ_NO_CLUSTER = [
  ['token decode', 'token encode', 'lsp', 'completion'],
  requests('importConnection contexts objectAt queries pastedRequest explain encodeToken'),
  requests('metrics scrapePart readMetrics hoverMetric auditRequests auditQuery'),
].flat();

it('every command, MCP tool and request of the editor has a budget, or a reason for none', () => {
  const covered = BUDGETS.flatMap(({ steps }) => steps).flatMap(({ covers }) => covers);
  const all = [
    ...allCommands().filter((name) => !name.startsWith('editor ')),
    ...Object.keys(TOOLS).map((name) => `mcp ${name}`),
    ...Object.keys(requestParams).filter((name) => name.startsWith('etcdList/')),
  ];
  expect([...new Set(covered), ...NOT_ON_A_CONTEXT, ...READ_NO_CLUSTER].sort()).toEqual(all.sort());
});
