/** Requests to the API server of a kubeconfig context. */
import * as v from 'valibot';
import { hasControls } from '../common/text/escape';
import { optional, record, text, whole } from './schema';

/** An empty name would make kubectl use its current context, which may be any cluster. */
export const ContextName = v.pipe(
  text(1000),
  v.check((name) => name.trim() !== '' && !hasControls(name), 'must be the name of a context'),
);

export const ContextMetricsParams = record({
  context: ContextName,
  /** What the report calls the context, if the user renamed it. */
  name: optional(text(1000)),
  /** Time between two scrapes; 0 for one scrape, which counts since the server started. */
  seconds: whole(0, 3600),
});
