import {
  isMap,
  isScalar,
  isSeq,
  LineCounter,
  parseDocument,
  type Pair,
  type ParsedNode,
} from 'yaml';
import { LINEAR_YAML } from '#engine/kube/decode/yamlData';
import { pathSteps } from '#engine/kube/search/firstField';

/** The line of a field that a search found, from 0. If it is gone, that of its nearest parent. */
export function fieldLine(yaml: string, field: string): number {
  const lineCounter = new LineCounter();
  let node: ParsedNode | null | undefined = parseDocument(yaml, {
    ...LINEAR_YAML,
    lineCounter,
  }).contents;
  let offset = 0;
  for (const step of pathSteps(field)) {
    if (isMap(node)) {
      const pair: Pair<ParsedNode, ParsedNode | null> | undefined = node.items.find(
        ({ key }) => isScalar(key) && key.value === step,
      );
      offset = pair?.key.range[0] ?? offset;
      node = pair?.value;
    } else {
      node = isSeq(node) ? node.items[Number(step)] : undefined;
      offset = node?.range[0] ?? offset;
    }
  }

  return lineCounter.linePos(offset).line - 1;
}
