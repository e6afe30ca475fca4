/** Handles `etcdList/serve`: answers kubectl from the open connection, and reports its lists. */
import { once } from 'node:events';
import { plainText } from '#common/text/escape';
import { readFilters } from '#common/text/listFilters';
import { asSentence } from '#common/text/sentences';
import { headAndTail } from '#protocol/messages/keptRequests';
import { defaultQuery, queryMembers, type HistoryEntry } from '#protocol/model';
import { valueIfValid } from '#protocol/messages/schema';
import { MAX_CLIENT_LISTS, type ServeParams } from '#protocol/messages/serve';
import { EXAMPLE_COMMANDS, redirectsClient, writeKubeconfig } from '#serve/kubeconfig';
import { ListGroups, type ListGroup } from '#serve/listGroups';
import type { ClientList } from '#serve/model';
import { requestToJson, totalToJson } from '#engine/store/receipt/receiptForm';
import type { OpenConnection } from '../connections/openConnection';
import { engineGates } from '../connections/known/engineGates';
import { cancelled, failureOf } from '../editor/failures';
import type { Router } from '../requests/router';
import { originOf } from '../lists/runRecorder';
import type { Notify } from '../requests/services';
import type { ListDeps } from '../lists/list';
import { kindNames } from '#engine/lists/targets/kindNames';

type ServeDeps = Pick<ListDeps, 'holder' | 'settings' | 'clock' | 'log' | 'metrics'>;

/** A client may read hundreds of pages a second, and the side bar is drawn for each report. */
const REPORT_MS = 200;

export function registerServe(router: Router, deps: ServeDeps, notify: Notify): void {
  router.handle('etcdList/serve', async (params, { signal, connection }) => {
    deps.holder.requireTrust('Trust this workspace to open a kubectl terminal.');
    connection.requireEtcd('keys');
    await serve(params, connection, deps, notify, signal);
    throw cancelled();
  });
}

async function serve(
  { serveId, showSecrets }: ServeParams,
  connection: OpenConnection,
  { holder, settings, clock, log, metrics }: ServeDeps,
  notify: Notify,
  signal: AbortSignal,
): Promise<void> {
  const { startServer } = await import('#serve/startServer');
  const { snapshotNotes } = await import('#serve/snapshotNotes');
  const notes = await snapshotNotes({ source: connection.source }, clock.now(), signal);
  const server = await startServer({
    source: connection.source,
    engine: {
      clock,
      log,
      metrics,
      gates: engineGates(holder, settings),
      guardUnlimitedReads: true,
    },
    showSecrets,
    skipUnreadable: false,
    remedies: { ...connection.remedies, skipUnreadable: 'use etcd-list serve --skip-unreadable' },
    revealSecrets: 'open another kubectl terminal, and choose "Show Secrets"',
    onList: listReporter(serveId, connection, notify),
    onWarning: (text) => log.warn(text),
  });
  try {
    if (signal.aborted) return;

    const kubeconfig = writeKubeconfig(server);
    const inherited = Object.keys(process.env).filter(redirectsClient);
    const cleared = Object.fromEntries(inherited.map((name) => [name, null]));
    const variables = { ...cleared, ...kubeconfig.variables };
    const greeting = [...greetingLines(connection, showSecrets), ...notes.map(asSentence)];
    notify('etcdList/serveStarted', { serveId, variables, greeting });
    await once(signal, 'abort');
    kubeconfig.remove();
  } finally {
    await server.close();
  }
}

function greetingLines({ name, id, damage }: OpenConnection, showSecrets: boolean): string[] {
  const lines = [
    `The context etcd-list reads ${plainText(name)}, and ${showSecrets ? 'shows' : 'hides'} the content of Secrets.`,
    "Name it in each command: your shell's profile may set KUBECONFIG to a real cluster.",
    `  ${EXAMPLE_COMMANDS.kubectl}`,
  ];
  if (showSecrets) lines.push(`  ${EXAMPLE_COMMANDS.helm}`);
  lines.push('The LIST Explorer view shows what each list costs, under Client lists.');
  if (id.kind === 'etcd') lines.push('No watch cache protects this etcd: each list reads it.');
  if (damage !== undefined) lines.push(damage);
  return lines;
}

function listReporter(
  serveId: string,
  connection: OpenConnection,
  notify: Notify,
): (list: ClientList) => void {
  const groups = new ListGroups();
  const pending = new Map<number, ListGroup>();
  const report = (): void => {
    const runs = [...pending.values()].slice(-MAX_CLIENT_LISTS).flatMap((group) => {
      const { id, joined, latest, error } = group;
      const entry = toEntry(latest, connection);
      const failure = error && { failureCode: failureOf(error, connection.remedies).code };
      return entry ? [{ id: `${serveId}/${id}`, joined, entry, ...failure }] : [];
    });
    pending.clear();
    notify('etcdList/clientLists', runs);
  };

  return (list) => {
    if (pending.size === 0) setTimeout(report, REPORT_MS);
    const group = groups.add(list);
    pending.set(group.id, group);
  };
}

/** The history entry for a list that a client such as kubectl sent. Undefined if it failed before it had a receipt. */
function toEntry(
  { list: { request, target }, userAgent, requests, pages, totals, error }: ClientList,
  connection: OpenConnection,
): HistoryEntry | undefined {
  if (totals.total === undefined) return undefined;

  const kind = kindNames(target);
  return {
    ...originOf(connection, connection.clock),
    sentBy: /^[\w.-]{1,40}/.exec(userAgent)?.[0] ?? 'a client',
    query: {
      ...defaultQuery,
      resource: target.name,
      namespace: request.namespace,
      ...readFilters((filter) => request[filter]),
      limit: request.limit > 0n ? String(request.limit) : '',
      resourceVersion: request.resourceVersion,
      resourceVersionMatch:
        valueIfValid(queryMembers.resourceVersionMatch, request.resourceVersionMatch) ?? '',
      continueToken: request.continueToken,
    },
    follow: pages.length > 1,
    requests: headAndTail(requests).map((each) => requestToJson(each, Number)),
    total: totalToJson(totals.total, Number),
    bytes: requests.reduce((sum, { bytes }) => sum + bytes, 0),
    ...(kind && { kind }),
    ...(error && { failure: failureOf(error, connection.remedies) }),
  };
}
