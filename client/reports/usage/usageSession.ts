/** Measures a source for the usage page, and runs the page's actions. */
import { randomUUID } from 'node:crypto';
import * as v from 'valibot';
import {
  CancellationTokenSource,
  commands as vscodeCommands,
  env,
  type CancellationToken,
} from 'vscode';
import { plainText } from '#common/text/escape';
import { bytesText, counted, roughBytes } from '#common/text/numbers';
import type { WithHandle } from '#protocol/messages/handle';
import { commands } from '#protocol/names';
import { fits, record, type TypeOf } from '#protocol/messages/schema';
import { SourceId } from '#protocol/connections/sources';
import {
  remediesOf,
  CopyAction,
  isInside,
  rowBytes,
  UsageAction,
  UsageRowAction,
  type OpenedRow,
  RowList,
  type UsageParams,
  type UsageProgress,
  type UsageReport,
} from '#protocol/reports/usage';
import { confirmed } from '../../common/notices';
import type { Connections } from '../../connections/connections';
import { cancelledFailure, failureOfRequest, refused } from '../../common/failure';
import type { LspClient } from '../../lsp/lspClient';
import type { ObjectDocuments } from '../../objects/objectDocuments';
import { followRun } from '../followRun';
import { ReportSession, type ReportTab, type ReportWork } from '../reportSession';

/** A source, or with `scope` one of its resources or namespaces. */
export const UsageSubject = v.intersect([SourceId, record({ scope: v.exactOptional(RowList) })]);
export type UsageSubject = TypeOf<typeof UsageSubject>;

export interface UsageSetup {
  readonly showPage: (subject: UsageSubject) => Promise<void>;
  readonly lsp: Pick<LspClient, 'request' | 'usageProgress'>;
  readonly connections: Pick<Connections, 'ensureOpen' | 'nameOf'>;
  readonly objects: Pick<ObjectDocuments, 'open' | 'compare'>;
}

export class UsageSession extends ReportSession<UsageReport> {
  /** The rows of this report whose objects we have already requested. */
  private readonly requested = new Set<string>();
  /** Ends what was started from the rows of this report. */
  private rowWork = new CancellationTokenSource();
  private isExact = false;
  private readonly source: SourceId;
  private readonly scope: RowList | undefined;

  constructor(
    { scope, ...source }: UsageSubject,
    private readonly setup: UsageSetup,
    tab: ReportTab<UsageReport>,
  ) {
    super(titleOf(scope, setup.connections.nameOf(source)), tab);
    this.source = source;
    this.scope = scope;
  }

  refresh(): Promise<void> {
    // As on the command line: reading all of a file loads no etcd.
    return this.measure(this.source.kind === 'snapshot');
  }

  override present(report: UsageReport, readAt?: number): void {
    this.forgetRows(this.source.kind === 'snapshot');
    super.present(report, readAt);
  }

  override dispose(): void {
    this.rowWork.cancel();
    super.dispose();
  }

  protected override async readOther(source: SourceId | undefined): Promise<void> {
    // The command takes a row of the side bar.
    const row = this.scope && { kind: 'resource', ...this.scope };
    await vscodeCommands.executeCommand(commands.showUsage, { ...row, source });
  }

  protected async act(message: unknown): Promise<void> {
    if (fits(UsageAction, message)) {
      if (message.kind === 'countAll') return this.measure(false, true);

      if (message.kind === 'measure') {
        return this.setup.showPage({ ...this.source, scope: message.list });
      }

      await (message.kind === 'list' ? this.list(message.list) : this.readAll());
    } else if (fits(UsageRowAction, message)) {
      await (message.kind === 'openObject'
        ? this.openObject(message.key)
        : this.readObjects(message.list));
    } else if (fits(CopyAction, message)) {
      const remedy = this.report && remediesOf(this.report)[message.remedy];

      // Without a last line break, a terminal waits for Enter.
      if (remedy?.commands) await env.clipboard.writeText(remedy.commands.join('\n'));
    }
  }

  private measure(isExact: boolean, mayCountAll = false): Promise<void> {
    return this.run('Measuring…', async (page) => {
      const usage = await this.read({ isExact, mayCountAll }, page);
      if (page.token.isCancellationRequested) return;

      // A context may have been renamed since the page opened.
      this.title = titleOf(this.scope, this.setup.connections.nameOf(this.source));
      this.forgetRows(isExact);
      page.show(usage);
    });
  }

  /** Call this before a new report replaces the one whose rows were opened. */
  private forgetRows(isExact: boolean): void {
    this.rowWork.cancel();
    this.rowWork = new CancellationTokenSource();
    this.requested.clear();
    this.isExact = isExact;
  }

  private async read(
    params: { readonly isExact: boolean; readonly mayCountAll: boolean },
    { token, progress }: ReportWork<UsageReport>,
  ): Promise<UsageReport> {
    const { lsp, connections } = this.setup;
    const handle = await connections.ensureOpen(this.source, token);
    const onStep = ({ resource, keys, readBytes }: UsageProgress): void => {
      const read = keys === 0 ? '' : `, ${counted(keys, 'object')} so far`;
      progress(`Measuring ${plainText(resource)}${read} (${bytesText(readBytes)} read in all)…`);
    };

    const { scope } = this;
    return followRun(lsp.usageProgress, onStep, (runId) =>
      this.request({ runId, handle, ...params, ...(scope && { scope }) }, token),
    );
  }

  /** Measures, and asks the user first if an API server would send very much. */
  private async request(
    params: WithHandle<TypeOf<typeof UsageParams>>,
    token: CancellationToken,
  ): Promise<UsageReport> {
    const { lsp, connections } = this.setup;
    const report = await lsp.request('etcdList/usage', params, token);
    if (report.bytesToConfirm === undefined || params.scope === undefined) return report;

    const name = plainText(connections.nameOf(this.source));
    const [scope, size] = [scopeText(params.scope), roughBytes(report.bytesToConfirm)];
    const question =
      params.scope.resource === ''
        ? `Read all objects in ${scope} of ${name}? The API server would send more than ${size}.`
        : `Read all ${scope} of ${name}? The API server would send about ${size}.`;
    if (!(await confirmed(question, 'Read all'))) throw cancelledFailure('Cancelled.');

    return lsp.request('etcdList/usage', { ...params, mayReadLarge: true }, token);
  }

  private async readAll(): Promise<void> {
    if (this.report?.unread === undefined) return;

    const { keys, bytes } = this.report.unread;
    const name = plainText(this.setup.connections.nameOf(this.source));
    const part = this.scope ? `${scopeText(this.scope)} of ` : '';
    const question = `Read all values of ${part}${name}? That is ${counted(keys, 'object')}, about ${bytesText(bytes)}.`;
    if (await confirmed(question, 'Read all')) await this.measure(true);
  }

  private async list(list: RowList): Promise<void> {
    // The user may have switched to another source since the report.
    await this.setup.connections.ensureOpen(this.source);
    const objects = { ...list, labelSelector: '', fieldSelector: '' };
    await vscodeCommands.executeCommand(commands.listSelected, objects);
  }

  /** Measures one row again, since the report names only the largest objects of all rows. */
  private async readObjects(list: RowList): Promise<void> {
    const id = JSON.stringify([list.resource, list.namespace]);
    if (this.requested.has(id)) return;

    this.requested.add(id);
    const { token } = this.rowWork;
    const row = await this.objectsOf(list, token).then(
      (objects): OpenedRow => ({ list, objects }),
      (error: unknown) => ({ list, objects: [], failure: failureOfRequest(error).sentence }),
    );
    if (token.isCancellationRequested || this.report === null) return;

    this.setReport({ ...this.report, opened: [...(this.report.opened ?? []), row] });
  }

  private async objectsOf(list: RowList, token: CancellationToken): Promise<OpenedRow['objects']> {
    // The page of this very row has its largest objects already. That of a whole namespace may not.
    const isOwnRow = this.scope?.namespace === list.namespace && this.scope.resource !== '';
    if (isOwnRow) return this.report?.objects ?? [];

    // The page opens the blamed row by itself, and a reload must not read a cluster.
    if (this.outdatedBy === 'reload' && isInside(this.report?.blamed, list)) {
      throw refused('Refresh the page to read these objects.');
    }

    const rows = this.report?.tables[0]?.rows ?? [];
    const wholeBytes = rows.reduce((sum, row) => sum + rowBytes(row), 0);
    const handle = await this.setup.connections.ensureOpen(this.source, token);
    const params = { runId: randomUUID(), isExact: this.isExact, scope: list, wholeBytes, handle };
    return (await this.request(params, token)).objects;
  }

  /** Compares two revisions if the report has them. */
  private async openObject(key: string): Promise<void> {
    const { objects: named = [], opened = [] } = this.report ?? {};
    const found = [...named, ...opened.flatMap((row) => row.objects)]
      .flatMap(({ item }) => item?.object ?? [])
      .filter((each) => each.key === key);
    const object = found.findLast(({ revisions }) => revisions !== undefined) ?? found[0];
    if (object === undefined) return;

    const { connections, objects } = this.setup;
    const { token } = this.rowWork;
    const handle = await connections.ensureOpen(this.source, token);
    const params = {
      key: Buffer.from(key).toString('hex'),
      resource: object.resource,
      revision: '',
      reveal: false,
      handle,
    };
    const { revisions } = object;
    await (revisions ? objects.compare(params, revisions, token) : objects.open(params, token));
  }
}

const titleOf = (scope: RowList | undefined, name: string): string =>
  `What fills ${scope ? scopeText(scope) : 'etcd'}: ${plainText(name)}`;

/** Such as `configmaps in web`, or `namespace web`. */
function scopeText({ resource, namespace }: RowList): string {
  if (resource === '') return `namespace ${plainText(namespace)}`;
  return plainText(namespace === '' ? resource : `${resource} in ${namespace}`);
}
