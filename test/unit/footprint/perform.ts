/** Performs an action on the sweep's clock, and compares its requests with its budget. */
import { readFileSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { beforeAll, expect } from 'vitest';
import { ResponseError } from 'vscode-jsonrpc/node';
import { startClient } from '#test/processes/lspClient';
import type { Reply } from '../../fault/sweep/contextCluster';
import { send, useContextServer } from '../../fault/sweep/contextServer';
import { inVirtualTime } from '../../fault/sweep/virtualTime';
import { inThisThread } from '../support/inThisThread';
import type { Budget, ByRole } from './budgets';
import { FILES, ROLES, type Role } from './shop';
import { untilQuiet, type Step, type User } from './steps';

export interface LoggedRequest {
  readonly uri: string;
  readonly status: number;
  readonly userAgent: string | undefined;
  /** The Events that it examined. An audit log does not have them. */
  readonly keys?: number | undefined;
}

interface Shop {
  readonly token: string;
  /** `isCounted` is false during the steps that prepare the action. */
  reply(request: IncomingMessage, isCounted: boolean): Promise<Reply>;
}

const HOUR_MS = 3_600_000;

async function runSteps(steps: readonly Step[], user: User): Promise<string> {
  const shown: string[] = [];
  for (const step of steps) {
    const result = await step.run(user).catch((error: unknown) => {
      if (error instanceof ResponseError) return error.message;
      throw error;
    });
    shown.push(typeof result === 'string' ? result : JSON.stringify(result));
    await untilQuiet();
  }
  return shown.join(' ').replace(/\s+/g, ' ');
}

/** Returns a function that performs an action, and resolves with what the user sees. */
export function usePerformer(): (budget: Budget, shop: Shop) => Promise<string> {
  const server = useContextServer();
  const { folder, kubeconfig } = server;
  beforeAll(() => {
    for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text);
    const config = JSON.parse(readFileSync(kubeconfig, 'utf8')) as {
      contexts: [{ context: object }];
    };
    Object.assign(config.contexts[0].context, { namespace: 'shop' });
    writeFileSync(kubeconfig, JSON.stringify(config));
  });
  return async ({ after = [], steps }, shop) => {
    let isCounted = false;
    let unanswered = 0;
    const close = server.serveWith((request, response) => {
      unanswered++;
      void shop
        .reply(request, isCounted)
        .then((reply) => send(response, reply))
        .finally(() => unanswered--);
    });
    const work = async (): Promise<string> => {
      const client = await startClient({}, inThisThread);
      const user = { client, folder, kubeconfig, token: shop.token };
      try {
        await runSteps(after, user);
        isCounted = true;
        return await runSteps(steps, user);
      } finally {
        await client.stop();
      }
    };
    const isBusy = (): boolean => unanswered > 0;
    const shown = await inVirtualTime(work, { limitMs: HOUR_MS, isBusy }).finally(close);
    if (shown === undefined) throw new Error('the action never ended');
    return shown;
  };
}

export function expectWithinBudget(
  { most, shows }: Budget,
  role: Role,
  shown: string,
  log: readonly LoggedRequest[],
): void {
  const ofRole = <T>(value: ByRole<T>): T =>
    Array.isArray(value) ? value[ROLES.indexOf(role)]! : value;
  const spent: Record<keyof typeof most, number> = {
    requests: log.length,
    refused: log.filter(({ status }) => status === 403).length,
    secrets: log.filter(({ uri }) => /\/secrets\b/.test(uri)).length,
    metrics: log.filter(({ uri }) => uri.startsWith('/metrics')).length,
    keys: log.reduce((sum, { keys = 0 }) => sum + keys, 0),
  };
  const excess = Object.entries(spent).flatMap(([name, count]) => {
    const limit = ofRole(most[name as keyof typeof most] ?? 0);
    return count > limit ? `${name}: ${count}, but the budget is ${limit}` : [];
  });
  expect(excess, log.map(({ status, uri }) => `${status} ${uri}\n`).join('')).toEqual([]);
  expect(shown).toMatch(ofRole(shows));
  // With a version in it, each release would look like a new client.
  expect(log.filter(({ userAgent }) => userAgent !== 'etcd-list')).toEqual([]);
}
