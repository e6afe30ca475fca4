/** Explains why a text has no metrics of lists. */
import type { Scrape } from './model';

/** The end of a sentence that begins with the text's name; undefined when there are metrics. */
export function noListsText({ servers, others, faultCount, lines }: Scrape): string | undefined {
  if (servers.length > 0) return undefined;
  if (others > 0) {
    return 'has no list metrics of an API server: use the output of "kubectl get --raw /metrics"';
  }
  if (lines === 0) return 'is empty: use the output of "kubectl get --raw /metrics"';
  const what = faultCount > 0 ? 'is not in Prometheus text format' : 'has no metrics';
  return `${what}: use the output of "kubectl get --raw /metrics"`;
}
