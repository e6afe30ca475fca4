/** Prints the notices of a list. */
import type { ListNotice } from '../lists/notices';
import { noticeText, type NoticeAdvice } from '../notices/noticeText';
import { note, warn, type Context } from './context';

const ADVICE: NoticeAdvice = {
  addConfig: 'Add --encryption-config FILE to read them.',
  // Without either flag, pages have a limit.
  dropLimit: 'use --chunk-size=0 without --limit',
};

const WARNINGS: ReadonlySet<ListNotice['kind']> = new Set([
  'notNamespaced',
  'fallback',
  'inexactToken',
  'nonObjects',
]);

export const noticePrinter =
  (context: Context) =>
  (notice: ListNotice): void => {
    const print = WARNINGS.has(notice.kind) ? warn : note;
    print(context, noticeText(notice, ADVICE));
  };
