/** Requests to the API server of a kubeconfig context. */
import * as v from 'valibot';
import { hasControls } from '../common/text/escape';
import { LONGEST_NAME, record, text, whole, type TypeOf } from './schema';

/** An empty name would make kubectl use its current context, which may be any cluster. */
export const ContextName = v.pipe(
  text(1000),
  v.check((name) => name.trim() !== '' && !hasControls(name), 'must be the name of a context'),
);

export const ContextParams = record({ context: ContextName });

export const ContextMetricsParams = record({
  context: ContextName,
  /** Time between two scrapes; 0 for one scrape, which counts since the server started. */
  seconds: whole(0, 3600),
});

export const MAX_CONTEXT_LIMIT = 5000;

/** One page of a list. */
export const ContextQuery = record({
  context: ContextName,
  resource: text(LONGEST_NAME),
  /** Empty for all. */
  namespace: text(LONGEST_NAME),
  labelSelector: text(),
  fieldSelector: text(),
  limit: whole(1, MAX_CONTEXT_LIMIT),
  continueToken: text(),
});
export type ContextQuery = TypeOf<typeof ContextQuery>;

export interface ContextPage {
  /** The request, its cost and a table of the objects. */
  readonly text: string;
  /** Empty at the end of the list. */
  readonly continueToken: string;
}
