/** What leaves the page: copies, files, and texts that open as documents. */
import { isKeyPrefix, resourceText } from '#common/text/keyPrefix';
import { findOwnFilter } from '#common/text/listFilters';
import { lacksKinds } from '#protocol/costs/served';
import { takeHandle } from '#protocol/messages/handle';
import type { CommandsParams, ListQuery, QueryCommands } from '#protocol/model';
import type { ExportFormat } from '#protocol/messages/panel';
import { attempt, reportOtherConnection } from '../host/failures';
import { fileName, toCsv, rowsToJson, toNdjson, toReceipt, type ShownTable } from './exporters';
import type { PanelClient } from '#protocol/messages/panelRpc';
import { listToCopy, type ListToCopy } from './listToCopy';
import { shownLabels } from '../rows/labelColumns';
import { lacksToken } from '../run/shownList';
import { sourceText } from '../query/sourceChoices';
import { clusterKey, handleOfRun, listsEveryKind, wholeEtcdCost, type Run } from '../run/run';
import type { Store } from '../state/store';
import type { CopiedTable } from './tableText';
import { connectFirst, noCommand, tokenNotStored } from '../state/texts';

/**
 * Whether a run can be copied as this kind of command. A tool must be able to name the run's source.
 * Otherwise it would read its default cluster.
 */
export function hasCommand(run: Run, which: keyof QueryCommands): boolean {
  const { query, served, source } = run;
  if (which === 'etcdctl') return !served && source?.kind !== 'snapshot';

  const needsOurCommand = findOwnFilter(query) !== undefined || isKeyPrefix(query.resource);
  return which === 'etcdList' || which === 'queryFile' || !needsOurCommand;
}

export class Outputs {
  constructor(
    private readonly store: Store,
    private readonly rpc: PanelClient,
  ) {}

  copy(text: string, what: string, difference = ''): void {
    const params = { text, what, ...(difference !== '' && { difference }) };
    void attempt(this.store, () => this.rpc.call('copy', params));
  }

  /** Copies text and HTML if the browser allows it; otherwise the host copies the text. */
  copyTable({ text, html }: CopiedTable, what: string): void {
    const written = writeClipboard({ 'text/plain': text, 'text/html': html });
    void attempt(this.store, () => this.rpc.call('copy', { text, what, written }));
  }

  /** Copies the command for another query, such as of one row, on the run's source. */
  async copyCommandOf(query: ListQuery, which: keyof QueryCommands, what: string): Promise<void> {
    if (!this.requireCommand(which, what)) return;

    const commands = await this.askForCommands(query, true);
    if (commands) this.copyOneOf(commands, which, what);
  }

  async copyCommand(which: keyof QueryCommands, what: string): Promise<void> {
    if (!this.requireCommand(which, what)) return;

    const list = this.listFor(which);
    const commands = await this.commandsOf(list, which !== 'apiPath', this.labelsFor(which));
    if (commands) this.copyOneOf(commands, which, what, list.difference);
  }

  async saveQuery(): Promise<void> {
    const { run, status } = this.store.state;
    const { source, name } = run ? handleOfRun(run) : takeHandle(status);

    const list = this.listFor('queryFile');

    // A query file can name a context, but no other source.
    const text = (await this.commandsOf(list, run?.source?.kind === 'context'))?.queryFile;
    if (!text) return;

    const [title, ...lines] = text.split('\n');
    if (list.difference !== '') lines.unshift(`# Unlike the panel: ${list.difference}.`);
    const isNamedByFlag = source?.kind === 'context' && source.kubeconfig === undefined;
    const runsOn =
      source?.kind === 'context' ? '' : ' The query runs on whichever connection is open.';
    if (source && !isNamedByFlag) {
      lines.unshift(`# Saved from ${sourceText(source, name)}.${runsOn}`);
    }

    await attempt(this.store, () =>
      this.rpc.call('saveQuery', { text: [title, ...lines].join('\n') }),
    );
  }

  private requireCommand(which: keyof QueryCommands, what: string): boolean {
    const { run } = this.store.state;
    if (run && hasCommand(run, which)) return true;

    this.store.dispatch({ type: 'trouble', failure: noCommand(what) });
    return false;
  }

  /** The list on the screen, or without one the query of the query bar. */
  private listFor(which: keyof QueryCommands): ListToCopy {
    const { state } = this.store;
    const { run, query } = state;
    return run ? listToCopy(run, state, which) : { query, follow: false, difference: '' };
  }

  /** The keys for `-L`. Only the language server can quote them, and it writes commands for the open cluster. */
  private labelsFor(which: keyof QueryCommands): readonly string[] {
    const { state } = this.store;
    const printsTable = which === 'kubectl' || which === 'etcdList';
    const isOpen = state.run?.cluster === clusterKey(state.status);
    return printsTable && isOpen ? shownLabels(state) : [];
  }

  private async commandsOf(
    { query, follow }: ListToCopy,
    namesSource: boolean,
    labelColumns: readonly string[] = [],
  ): Promise<QueryCommands | undefined> {
    const { run } = this.store.state;
    if (run && lacksToken(run)) {
      this.store.dispatch({ type: 'trouble', failure: tokenNotStored });
      return undefined;
    }

    if (!run) return this.askForCommands(query, namesSource);

    if (labelColumns.length > 0) {
      return this.askForCommands({ ...query, follow, labelColumns }, namesSource);
    }

    // The run's commands are those of its last list, which may have another extent.
    const isOutdated = query !== run.query || follow !== run.follow;

    // A kubeconfig may have changed since the run, which only the language server can check.
    const needsCheck = namesSource && run.served;
    if (run.commands && !isOutdated && !needsCheck) return run.commands;

    return this.askForCommands({ ...query, follow }, namesSource);
  }

  /** The language server names the open source, so that must have the run's cluster. */
  private async askForCommands(
    params: CommandsParams,
    namesSource: boolean,
  ): Promise<QueryCommands | undefined> {
    const { store } = this;
    const { run, status } = store.state;
    if (run?.cluster !== clusterKey(status) && reportOtherConnection(store)) return undefined;

    if (run && namesSource && status.state !== 'connected') {
      store.dispatch({ type: 'trouble', failure: connectFirst(run) });
      return undefined;
    }

    return attempt(store, () =>
      this.rpc.call('commands', { ...params, handle: takeHandle(status) }),
    );
  }

  private copyOneOf(
    commands: QueryCommands,
    which: keyof QueryCommands,
    what: string,
    difference = '',
  ): void {
    const text = commands[which] ?? '';
    if (text !== '') this.copy(text, what, difference);
    else this.store.dispatch({ type: 'trouble', failure: noCommand(what) });
  }

  export(format: ExportFormat, { rows, columns }: ShownTable): void {
    const { run, watch } = this.store.state;
    if (!run) return;

    const hasSizes = !listsEveryKind(run);
    const write = {
      csv: () => toCsv(rows, columns, hasSizes),
      json: () => rowsToJson(rows, !run.served, columns, hasSizes),
      ndjson: () => toNdjson(rows, !run.served, columns, hasSizes),
      receipt: () =>
        toReceipt(
          run.served ? run.pages.filter(({ ended }) => ended) : run.requests,
          run.total,
          wholeEtcdCost(run)?.lists,
        ),
    };
    const ending = format === 'receipt' ? 'receipt.jsonl' : format;
    const [resource, namespace] = [resourceText(run.query), run.query.namespace];

    // Watched rows are newer than their list, and a list that went on after 410 Gone mixes revisions.
    const isMixed = (watch.rows && format !== 'receipt') || run.snapshots.length > 0;
    const revision = isMixed ? null : run.total?.resourceVersion;

    // A file of rows has no other place to say so. A watch has listed all rows.
    const isUnfinished = run.phase !== 'done' && !watch.rows;
    const mark = isUnfinished || lacksKinds(run.total) ? 'incomplete.' : '';
    const suggestedName = fileName(resource, namespace, revision ?? null, mark + ending);
    void attempt(this.store, () =>
      this.rpc.call('export', { format, text: write[format](), suggestedName }),
    );
  }
}

/**
 * Copies one text for each MIME type; false if the browser refuses. Avoids the newer clipboard API:
 * that parses the formats, and the page's policy then takes the styles out.
 */
function writeClipboard(texts: Readonly<Record<string, string>>): boolean {
  let isWritten = false;
  const write = (event: ClipboardEvent): void => {
    if (!event.clipboardData) return;

    for (const [type, text] of Object.entries(texts)) event.clipboardData.setData(type, text);
    event.preventDefault();
    isWritten = true;
  };

  document.addEventListener('copy', write);
  // oxlint-disable-next-line typescript/no-deprecated -- nothing else makes a copy event
  document.execCommand('copy');
  document.removeEventListener('copy', write);
  return isWritten;
}
