/** The pages "What fills etcd": one for each source, and one for each resource that was measured. */
import type { Uri } from 'vscode';
import type { UsageReport } from '#protocol/reports/usage';
import { ReportPages } from '../reportPages';
import { UsageSession, type UsageSetup, type UsageSubject } from './usageSession';

export class UsagePanels extends ReportPages<UsageSubject, UsageReport> {
  constructor(extension: Uri, setup: Omit<UsageSetup, 'showPage'>) {
    const showPage = (subject: UsageSubject): Promise<void> => this.show(subject);
    super(
      extension,
      'usage',
      (subject, tab) => new UsageSession(subject, { ...setup, showPage }, tab),
    );
  }
}
