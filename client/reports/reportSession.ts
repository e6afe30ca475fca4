/** The extension's side of a report page: runs its work, and keeps its report and status. */
import { CancellationTokenSource, type CancellationToken } from 'vscode';
import { plainText } from '#common/text/escape';
import type { SourceId } from '#protocol/connections/sources';
import { settingIn } from '#protocol/names';
import { ReportAction, type ReportMessage, type ReportStatus } from '#protocol/reports/report';
import { fits } from '#protocol/messages/schema';
import { openSetting } from '../common/notices';
import { enterPassword, reopenSnapshot } from '../common/remedies';
import { ConnectionGone } from '../connections/connectionGone';
import { failureOfRequest } from '../common/failure';
import type { StoredReading, StoredPage } from './storedPage';

export interface ReportTab<Report> {
  readonly post: (message: ReportMessage<Report>) => void;
  readonly close: () => void;
}

export interface ReportWork<Report> {
  readonly token: CancellationToken;
  readonly progress: (text: string) => void;
  /** Still works after Cancel, for partial results, until other work starts. */
  readonly show: (report: Report | null) => void;
}

export abstract class ReportSession<Report> {
  protected report: Report | null = null;
  private readAt = 0;
  protected outdatedBy: ReportStatus['outdatedBy'];
  private status: ReportStatus = { kind: 'status', state: 'idle', text: '' };
  private latest: CancellationTokenSource | undefined;
  private isDisposed = false;
  /** If the page's connection is gone: the source that its button offers to read instead. */
  private offered: SourceId | undefined;

  constructor(
    public title: string,
    protected readonly tab: ReportTab<Report>,
  ) {}

  abstract refresh(): Promise<void>;

  /** Handles the page's own actions. The message is not checked yet. A failure appears on the page. */
  protected abstract act(message: unknown): Promise<void>;

  /** For a page whose connection is gone: reads this source instead, or asks for one. */
  protected readOther?(source: SourceId | undefined): Promise<void>;

  /** Whether this kind of page can be about the source. */
  protected canRead(_source: SourceId): boolean {
    return true;
  }

  async receive(message: unknown): Promise<void> {
    if (!fits(ReportAction, message)) {
      return this.act(message).catch((error: unknown) => this.showFailure(error));
    }

    switch (message.kind) {
      case 'ready':
        this.setReport(this.report);
        this.post(this.status);
        return;
      case 'refresh':
        return this.refresh();
      case 'cancel':
        this.cancel();
        return;
      case 'openSetting':
        return openSetting(settingIn(this.status.text));
      case 'reopenSnapshot':
        if (this.status.replacedSnapshot) await reopenSnapshot(this.status.replacedSnapshot);
        return this.refresh();
      case 'enterPassword':
        // After a dismissed prompt, reading would connect and ask a second time.
        if (await enterPassword()) await this.refresh();
        return;
      case 'readOther':
        return this.readOther?.(this.offered).catch((error: unknown) => this.showFailure(error));
    }
  }

  /** Shows a report that was read for another page, in place of any running work. */
  present(report: Report, readAt?: number): void {
    this.cancel();
    this.latest = undefined;
    this.setNewReport(report, readAt);
    this.setStatus('idle', '');
  }

  /** Takes over a page from before a reload. Call it before the page is ready. */
  restore({ title, reading }: Pick<StoredPage, 'title' | 'reading'>): void {
    this.title = title;
    if (reading === undefined) {
      const text = 'The figures of this page were not kept. Read them again.';
      this.status = { ...this.status, text };
      return;
    }

    this.report = reading.report as Report;
    this.readAt = reading.readAt;
    this.outdatedBy = 'reload';
    this.status = { ...this.status, outdatedBy: 'reload' };
  }

  /** What is stored of the page. A session adds the `view` that its actions depend on. */
  get reading(): StoredReading | undefined {
    const { report, readAt } = this;
    return report && this.hasFigures(report) ? { report, readAt } : undefined;
  }

  dispose(): void {
    this.isDisposed = true;
    if (this.isRunning) this.latest?.cancel();
  }

  get isRunning(): boolean {
    return this.status.state === 'running';
  }

  /** False for a placeholder. If work fails with nothing better, the earlier report returns. */
  protected hasFigures(report: Report | null): boolean {
    return report !== null;
  }

  protected cancel(): void {
    if (!this.isRunning) return;

    this.latest?.cancel();
    this.setStatus('idle', 'Cancelled.');
  }

  /** Does nothing while other work runs. Failures appear on the page. */
  protected async run(
    text: string,
    work: (page: ReportWork<Report>) => Promise<void>,
  ): Promise<void> {
    if (this.isRunning || this.isDisposed) return;

    const source = (this.latest = new CancellationTokenSource());
    const { token } = source;
    const progress = (step: string): void => {
      if (!token.isCancellationRequested) this.setStatus('running', step);
    };

    const { report: before, readAt, outdatedBy } = this;
    const show = (report: Report | null): void => {
      if (this.latest === source) this.setNewReport(report);
    };

    progress(text);
    try {
      await work({ token, progress, show });
      if (!token.isCancellationRequested) this.setStatus('idle', '');
    } catch (error) {
      if (token.isCancellationRequested) return;

      // The work brought no new figures, so show the earlier ones, with the time they were read.
      if (this.hasFigures(before) && (this.report === before || !this.hasFigures(this.report))) {
        this.readAt = readAt;
        this.outdatedBy = failureOfRequest(error).code === 'cancelled' ? outdatedBy : 'failure';
        if (this.report !== before) this.setReport(before);
      }

      this.setFailure(error);
    } finally {
      source.dispose();
    }
  }

  /** Shows a side action's failure, unless the page is busy: its progress and Cancel must stay. */
  private showFailure(error: unknown): void {
    if (!this.isRunning) this.setFailure(error);
  }

  private setFailure(error: unknown): void {
    const { code, sentence, replacedSnapshot, needs } = failureOfRequest(error);
    this.setStatus(code === 'cancelled' ? 'idle' : 'failed', sentence, {
      ...(replacedSnapshot && { replacedSnapshot }),
      ...(needs === 'password' && code !== 'cancelled' && { needsPassword: true }),
      ...(error instanceof ConnectionGone && { readOther: this.offerOther(error) }),
    });
  }

  /** Notes which connection to read in place of the one that is gone. Returns the button's label. */
  private offerOther({ open }: ConnectionGone): string {
    const offer = open && this.canRead(open.source) ? open : undefined;
    this.offered = offer?.source;
    return offer ? `Read "${plainText(offer.name)}"` : 'Read another connection…';
  }

  private setNewReport(report: Report | null, readAt = Date.now()): void {
    this.readAt = readAt;
    this.outdatedBy = undefined;
    this.setReport(report);
  }

  /** Changes the report, and keeps its time. */
  protected setReport(report: Report | null): void {
    this.report = report;
    const time = this.hasFigures(report) && { readAt: this.readAt };
    this.post({ kind: 'report', title: this.title, report, ...time });
  }

  private setStatus(
    state: ReportStatus['state'],
    text: string,
    buttons: Pick<ReportStatus, 'replacedSnapshot' | 'needsPassword' | 'readOther'> = {},
  ): void {
    const { outdatedBy } = this;
    this.status = {
      kind: 'status',
      state,
      text,
      ...(outdatedBy && { outdatedBy }),
      ...buttons,
    };
    this.post(this.status);
  }

  private post(message: ReportMessage<Report>): void {
    if (!this.isDisposed) this.tab.post(message);
  }
}
