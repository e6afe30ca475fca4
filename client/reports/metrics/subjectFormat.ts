/** Stores which metrics a page shows. Pasted or unsaved text could be anything, so only its name is kept. */
import { Uri } from 'vscode';
import { either, fits, listOf, record, text, type TypeOf } from '#protocol/messages/schema';
import { SourceId } from '#protocol/connections/sources';
import type { SubjectFormat } from '../storedPage';
import type { MetricsSubject } from './metricsSession';
import type { ChosenText } from './sources';

const MAX_SCRAPES = 1000;

const Scrape = either('file', { uri: text() }, 'text', { name: text() });
type Scrape = TypeOf<typeof Scrape>;
const Scrapes = record({ older: listOf(Scrape, MAX_SCRAPES), newer: listOf(Scrape, MAX_SCRAPES) });
const Context = record({ context: SourceId });

const writeScrape = (chosen: ChosenText): Scrape =>
  chosen.kind === 'file'
    ? { kind: 'file', uri: chosen.uri.toString() }
    : { kind: 'text', name: chosen.name };

const readScrape = (stored: Scrape): ChosenText =>
  stored.kind === 'file' ? { kind: 'file', uri: Uri.parse(stored.uri) } : { ...stored, text: '' };

export const subjectFormat: SubjectFormat<MetricsSubject> = {
  write: (subject) =>
    'context' in subject
      ? subject
      : { older: subject.older.map(writeScrape), newer: subject.newer.map(writeScrape) },
  read: (stored, hasReport) => {
    if (fits(Context, stored)) return stored;
    if (!fits(Scrapes, stored)) return undefined;

    const hasText = [...stored.older, ...stored.newer].some(({ kind }) => kind === 'text');

    // The text was not stored, so without its report the page would have nothing to show.
    if (hasText && !hasReport) return undefined;
    return { older: stored.older.map(readScrape), newer: stored.newer.map(readScrape) };
  },
};
