import { expect, it } from 'vitest';
import { TOOLS } from '#cli/mcp/tools';
import { requestParams } from '#protocol/messages/lsp';
import { allCommands } from '../../fault/sweep/sweep';
import { BUDGETS } from './budgets';
import { testBudgets } from './testBudgets';

// The other roles are in footprint.slow.test.ts.
testBudgets(['tenant']);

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
  requests('metrics scrapePart readMetrics hoverMetric auditRequests auditQuery renameConnection'),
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
