/** The heading of a query in the output of `run`. */
import { programWord } from '#common/shell/shellWord';
import type { Query, QueryRequest } from '#selectors/language/query/model';
import { referenceTo } from '#selectors/language/query/references';
import { commandHeading, requestHeading } from '#selectors/language/query/blocks/requestHeading';
import type { RunPlan } from '../args/run';
import { requestArgs, requestFromQuery } from './planForQuery';

export interface Heading {
  /** Empty for a query without one. */
  readonly name: string;
  /** The request's first line, or the equivalent command if it is written in YAML. */
  readonly request: string;
  /** The request's line number, from 1. */
  readonly line: number;
}

type Reading = Pick<RunPlan, 'skipUnreadable'>;

export function queryHeading(query: Query, text: string, plan?: Reading): Heading {
  const request =
    query.form === 'yaml' && query.request
      ? commandHeading(asCommand(query.request, plan))
      : requestHeading(text, query);
  return { name: query.name ?? '', request, line: query.line + 1 };
}

function asCommand(request: QueryRequest, plan?: Reading): string {
  const skipUnreadable = request.skipUnreadable || plan?.skipUnreadable === true;
  const words = requestArgs({ ...requestFromQuery(request, ''), skipUnreadable });
  return [...words.map((word) => programWord(word, 'posix')), ...continueFlag(request)].join(' ');
}

function continueFlag({ continue: source }: QueryRequest): string[] {
  if (source.kind === 'none') return [];
  return [`--continue=${source.kind === 'token' ? source.token : referenceTo(source.name)}`];
}

export function headingTitle({ name, request }: Heading): string {
  return name === '' ? request : name;
}

export function headingText(heading: Heading): string {
  const { name, request } = heading;
  return name === '' ? `### ${request}` : `### ${name}: ${request}`;
}
