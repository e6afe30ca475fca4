/** The pages "What fills etcd", one for each connection or context. */
import type { Uri } from 'vscode';
import type { StorageUsage } from '../../server/protocol/usage';
import { ReportPages } from '../reports/reportPages';
import { UsageSession, type UsageSetup, type UsageSource } from './usageSession';

export class UsagePanels extends ReportPages<UsageSource, StorageUsage> {
  constructor(extension: Uri, setup: UsageSetup) {
    super(extension, 'usage', (source, tab) => new UsageSession(source, setup, tab));
  }
}
