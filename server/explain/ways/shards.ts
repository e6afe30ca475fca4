/** Lists and watches of one shard. Upstream: `pkg/sharding/parser.go`. */
import type { ServerFacts } from '#explain/facts/serverFacts';
import type { ExplainRequest } from './explainRequest';

/** The request as the server understands it. */
export function withoutIgnoredShard(asked: ExplainRequest, { gates }: ServerFacts): ExplainRequest {
  const { shardSelector, ...whole } = asked;
  return shardSelector === undefined || gates.ShardedListAndWatch ? asked : whole;
}

/** Undefined unless the server ignores the request's shard. */
export function ignoredShardText(asked: ExplainRequest, facts: ServerFacts): string | undefined {
  if (asked.shardSelector === undefined || facts.gates.ShardedListAndWatch) return undefined;
  return `Without the gate ShardedListAndWatch, Kubernetes ${facts.version} ignores shardSelector and sends the objects of all shards.`;
}

const BOUND = String.raw`\s*['"](0x[0-9a-f]{16}|0x10{16})['"]\s*`;
const UID_RANGE = new RegExp(
  String.raw`^shardRange\(\s*object\.metadata\.uid\s*,${BOUND},${BOUND}\)$`,
);
const HASHES = 2 ** 64;

/**
 * The share of all objects that a selector matches. Undefined unless it has only valid ranges of
 * UIDs: namespaces differ too much in size.
 */
export function shardShare(selector: string): number | undefined {
  const ranges = selector.split('||').map((term) => {
    const [, start, end] = UID_RANGE.exec(term.trim()) ?? [];
    return { start: Number(start), end: Number(end) };
  });
  if (!ranges.every(({ start, end }) => start < end)) return undefined;
  let [covered, reached] = [0, 0];
  for (const { start, end } of ranges.sort((a, b) => a.start - b.start)) {
    covered += Math.max(0, end - Math.max(start, reached));
    reached = Math.max(reached, end);
  }
  return covered / HASHES;
}

export function shardNote(asked: ExplainRequest, facts: ServerFacts): string | undefined {
  if (asked.shardSelector === undefined) return undefined;
  const isUnknown =
    facts.gates.ShardedListAndWatch && shardShare(asked.shardSelector) === undefined;
  return isUnknown
    ? 'The size of this shard is unknown: its selector is not made of valid ranges of object.metadata.uid. The API server answers 400 if it cannot parse the selector.'
    : ignoredShardText(asked, facts);
}
