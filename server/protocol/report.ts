/** Messages of the pages that show one report, such as usage, a comparison or a diagnosis. */
import { oneOf, record, type TypeOf } from './schema';

/** Extension to page. A report stays on the page until the next one, or null, replaces it. */
export type ReportMessage<Report> =
  | { readonly kind: 'report'; readonly title: string; readonly report: Report | null }
  | ReportStatus;

export interface ReportStatus {
  readonly kind: 'status';
  readonly state: 'running' | 'idle' | 'failed';
  readonly text: string;
}

/** Page to extension. Each page may add actions of its own. */
export const ReportAction = record({ kind: oneOf(['ready', 'refresh', 'cancel', 'openSetting']) });
export type ReportAction = TypeOf<typeof ReportAction>;
