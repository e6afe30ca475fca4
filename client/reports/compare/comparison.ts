/** The pages that compare ways to read, one for each list. */
import type { Uri } from 'vscode';
import type { CompareParams, CompareReport } from '#protocol/reports/compare';
import type { ListQuery } from '#protocol/model';
import { refused } from '../../common/failure';
import { canRun } from '../../status/access';
import { ReportPages } from '../reportPages';
import { CompareSession, type CompareSetup } from './compareSession';

export class WaysComparison extends ReportPages<CompareParams, CompareReport> {
  constructor(
    extension: Uri,
    private readonly setup: CompareSetup,
  ) {
    super(extension, 'compare', (params, tab) => new CompareSession(params, setup, tab));
  }

  /** Opens the page with its estimate. The user starts the comparison there. */
  async run(query: ListQuery, toTheEnd: boolean): Promise<void> {
    const { access } = this.setup;
    if (!(await canRun(access))) return;

    const { status } = access.facts();
    const why = status.state === 'connected' ? status.cannot.compare : undefined;
    if (why !== undefined) throw refused(`Cannot compare ways to read here: ${why}.`);

    await this.show({ query, toTheEnd });
  }
}
