/** The heading of a query in the output of `run`. */
import { maskSecrets } from '#common/maskSecrets';
import { programWord } from '#common/shellWord';
import { truncate } from '#common/text/escape';
import type { QueryRequest } from '#selectors/language/query/model';
import { referenceTo } from '#selectors/language/query/references';
import type { RunPlan } from '../args/run';
import type { SelectedQuery } from './selectQueries';
import { planForQuery, requestArgs } from './planForQuery';

export interface Heading {
  /** Empty for a query without one. */
  readonly name: string;
  /** The request's first line, or the equivalent command if it is written in YAML. */
  readonly request: string;
  /** The request's line number, from 1. */
  readonly line: number;
}

const MAX_HEADING_LENGTH = 200;

export function queryHeading(query: SelectedQuery, text: string, plan: RunPlan): Heading {
  const request =
    query.form === 'yaml'
      ? asCommand(query, plan)
      : firstLine(text, query.anchor.start, query.span.end);
  const excerpt = truncate(maskSecrets(request), MAX_HEADING_LENGTH);
  return { name: query.name ?? '', request: excerpt, line: query.line + 1 };
}

function asCommand({ request }: SelectedQuery, plan: RunPlan): string {
  const words = requestArgs(planForQuery(request, '', plan).request);
  return [...words.map((word) => programWord(word, 'posix')), ...continueFlag(request)].join(' ');
}

function continueFlag({ continue: source }: QueryRequest): string[] {
  if (source.kind === 'none') return [];
  return [`--continue=${source.kind === 'token' ? source.token : referenceTo(source.name)}`];
}

function firstLine(text: string, start: number, limit: number): string {
  const excerpt = text.slice(start, Math.min(limit, start + MAX_HEADING_LENGTH + 1));
  const end = excerpt.search(/[\r\n]/);
  const line = (end < 0 ? excerpt : excerpt.slice(0, end)).trimEnd();
  // The request continues on the next line.
  return line.endsWith('\\') ? `${line.slice(0, -1)}…` : line;
}

export function headingTitle({ name, request }: Heading): string {
  return name === '' ? request : name;
}

export function headingText(heading: Heading): string {
  const { name, request } = heading;
  return name === '' ? `### ${request}` : `### ${name}: ${request}`;
}
