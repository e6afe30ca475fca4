/** How many rows there are, whether more follow, and what to do with them. */
import type { VNode } from 'preact';
import { UNCOUNTED_REST } from '#common/text/laterPages';
import { rowCountText } from '#common/text/rows';
import { asSentence } from '#common/text/sentences';
import type { ExportFormat, PanelTab } from '#protocol/messages/panel';
import type { QueryCommands } from '#protocol/model';
import type { ShownTable } from '../../export/exporters';
import { listToCopy } from '../../export/listToCopy';
import { hasCommand } from '../../export/outputs';
import {
  hasNextPage,
  isCutOff,
  isElsewhere,
  listsEveryKind,
  mustListAgain,
  type Run,
} from '../../run/run';
import { selectorsOf } from '../../run/runPages';
import type { PanelState } from '../../state/panelState';
import { nameOf } from '../../state/state';
import { mayLackRows, rowsText } from '../../run/totalsText';
import { Button } from '../controls/toolkit';
import { Menu } from '../controls/menu';
import type { MenuEntry } from '../controls/menuList';
import { NextPage } from './nextPage';
import type { ViewProps } from '../view';
import { freshnessText } from '../watch/watch';

const copies: readonly (readonly [keyof QueryCommands, string, string])[] = [
  ['kubectl', 'As kubectl', 'kubectl command'],
  ['kubectlRaw', 'As kubectl --raw', 'kubectl command'],
  ['apiPath', 'As API path', 'API path'],
  ['etcdctl', 'As etcdctl', 'etcdctl command'],
  ['etcdList', 'As etcd-list', 'etcd-list command'],
];

const exports: readonly (readonly [ExportFormat, string, string])[] = [
  ['csv', 'Rows as CSV…', 'as filtered and sorted'],
  ['json', 'Rows as JSON…', 'as filtered and sorted'],
  ['ndjson', 'Rows as NDJSON…', 'as filtered and sorted'],
  ['receipt', 'Request log as NDJSON…', 'requests and totals'],
];

function originOf({ past, connection }: Run, connected: string): string {
  if (past) return '';
  return connection === connected ? ' · from an earlier connection' : ` · from ${connection}`;
}

/** Names the revision that was read, if the query asked for one: the answer may be newer. */
function revisionRead({ run, watch }: PanelState): string {
  const revision = run?.total?.resourceVersion;
  const isOfOneRevision = !watch.rows && run?.snapshots.length === 0;
  return run?.query.resourceVersion && revision && isOfOneRevision ? ` · revision ${revision}` : '';
}

/** The tabs that show a list. */
const ofLists: ReadonlySet<PanelTab> = new Set<PanelTab>(['rows', 'roundTrips']);

interface FooterProps extends ViewProps {
  readonly shownTable: () => ShownTable;
}

export function Footer({ state, controller, shownTable }: FooterProps): VNode | null {
  const { run, tab, status, watch } = state;
  if (run === null) return null;

  const { outputs } = controller;
  const elsewhere = isElsewhere(run, status);
  const isLast = !hasNextPage(run, status, watch);
  const mayFetchAll = !isLast || (isCutOff(run) && !elsewhere);
  const listsAgain = mayFetchAll && mustListAgain(run);
  const isUncounted = !isLast && selectorsOf(run).length > 0;
  const count = watch.rows
    ? rowCountText(watch.rows.length, 0, false, mayLackRows(run))
    : rowsText(run);
  const copyEntries = (): MenuEntry[] =>
    copies
      .filter(([which]) => hasCommand(run, which))
      .map(([which, text, what]) => {
        const { difference } = listToCopy(run, state, which);
        const act = (): void => void outputs.copyCommand(which, what);
        return { text, act, ...(difference !== '' && { detail: difference }) };
      });
  const exportEntries = (): MenuEntry[] =>
    exports
      .filter(([format]) => format === 'receipt' || !run.past)
      .map(([format, text, detail]) => ({
        text,
        detail,
        act: () => outputs.export(format, shownTable()),
      }));
  return (
    <section class="footer" aria-label="Row count and actions" hidden={!ofLists.has(tab)}>
      <span>
        <span class="rows-text" title={isUncounted ? asSentence(UNCOUNTED_REST) : undefined}>
          {count + revisionRead(state) + (elsewhere ? originOf(run, nameOf(status)) : '')}
        </span>
        {freshnessText(state)}
      </span>
      <div class="footer-actions">
        {!listsEveryKind(run) && (
          <NextPage controller={controller} disabled={isLast} listsAgain={listsAgain} />
        )}
        <Button disabled={!mayFetchAll} onClick={() => void controller.lists.fetchAllPages()}>
          {listsAgain ? 'Relist all pages' : 'Fetch all pages'}
        </Button>
        <Menu text="Copy" side="above at-end" entries={copyEntries} />
        <Menu text="Export" side="above at-end" entries={exportEntries} />
      </div>
    </section>
  );
}
