/** Finds the labels that Pods have whatever the values are. No render tries every value, so it reads the templates. */
import { columnOf } from '../common/sourceText/lines';
import { contains } from '../common/sourceText/span';
import type { ObjectSummary } from '../language/manifest/summary';
import type { Output } from './output';
import { calleeOf, lineOf, MAX_CALL_DEPTH, type Action, type Key, type Template } from './template';

type PartTest = (part: Key | Action) => boolean;

export function steadyLabels(
  pods: ObjectSummary,
  output: Output,
  all: readonly Template[],
  release: string,
): string[] {
  const { template } = output;
  const path = output.parents(pods.offset + pods.span.start).map((at) => output.nearestKey(at));
  const [labels, spec] = [path[0], path.at(-1)].map((span) =>
    template.keys.find(({ start }) => start === span?.start),
  );
  if (labels?.name !== 'labels') return [];
  const column = (key: Key): number => columnOf(template.text, key.start);
  const next = template.keys.find(
    (key) => key.start > labels.start && column(key) <= column(labels),
  );
  const span = { start: labels.start, end: next?.start ?? Infinity };
  const isSteady: PartTest = ({ block, start }) => block === spec?.block && contains(span, start);
  const lines = writtenLines([template], isSteady, all).map((line) =>
    line.replace(/\{\{ *\.Release\.Name *\}\}/, release).replace(/["']/g, ''),
  );
  return [...pods.labels.keys()].filter((key) => lines.includes(`${key}: ${pods.labels.get(key)}`));
}

/** The lines of these keys, and those that these calls write without a condition. */
function writtenLines(
  within: readonly Template[],
  isPart: PartTest,
  all: readonly Template[],
  depth = 0,
): string[] {
  const lines = within.flatMap(({ text, keys }) =>
    keys.filter(isPart).map((key) => lineOf(text, key)),
  );
  const called = within.flatMap(({ actions }) =>
    actions.filter(isPart).map(({ code }) => calleeOf(code)),
  );
  if (called.length === 0 || depth === MAX_CALL_DEPTH) return lines;
  const isCalled: PartTest = ({ block }) =>
    block?.keyword === 'define' && called.includes(block.helper ?? '');
  return [...lines, ...writtenLines(all, isCalled, all, depth + 1)];
}
