/** Reads how a template writes the selector of a workload, so that completion can write the same. */
import { columnOf } from '#common/sourceText/lines';
import { isJob } from '#selectors/language/manifest/roles';
import type { ObjectSummary } from '#selectors/language/manifest/summary';
import { blockOf, type Output } from './output';
import type { Block } from './template';

/** The conditions after a block belong to the next key. */
const NEXT_CONDITIONS = /(?:\s*\{\{-? *(?:if|else|with|range)\b.*(?!.))+$/;
const LABEL = /^[\w./-]+: /;
const CALL = /^\{\{-? *(.*\|) *n?indent (\d+) *\}\}$/;

const keepsDot = (block: Block | undefined): boolean =>
  block === undefined || (!/with|range/.test(block.keyword) && keepsDot(block.parent));

/** Undefined if the lines would mean something else in another template. A Job has only labels. */
export function selectorLines(object: ObjectSummary, output: Output): string[] | undefined {
  const { text } = output.template;
  const selector = object.selections.find(({ purpose }) => purpose === 'workload')?.anchor;
  const span = isJob(object.kind) ? object.span : selector;
  const index = output.marks.findIndex(({ at }) => span && at === object.offset + span.start);
  const key = index < 0 ? undefined : output.marks[selector ? index + 1 : index]?.key;
  if (!key || !/^(?:matchLabels|labels)$/.test(key.name) || !keepsDot(key.block)) return undefined;
  const written = text.slice(key.end + 1, blockOf(text, key).end).replace(NEXT_CONDITIONS, '');
  const lines = written.trim().split(/\s*\n\s*/);
  const isLabels = (line: string): boolean =>
    LABEL.test(line) || Number(CALL.exec(line)?.[2]) > columnOf(text, key.start);
  if (/\$\w/.test(written) || !lines.every(isLabels)) return undefined;
  return lines.map((line) => line.replace(CALL, '{{- $1 nindent 0 }}'));
}
