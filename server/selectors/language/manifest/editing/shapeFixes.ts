/** Quick fixes for a value of the wrong shape, such as a string in place of a list. */
import { isMap } from 'yaml';
import { encodeText } from '#common/sourceText/encodeText';
import { columnOf } from '#common/sourceText/lines';
import { labelValueErrors } from '#engine/kube/selectors/index';
import { spanFix, type CodeAction } from '../../diagnostics';
import { hasNoAnchorOrTag, hasSpecialSyntax, splitLineAt } from '../../yaml/editYaml';
import { addSpaceFix } from '../../yaml/missingSpace';
import type { YamlEntry, YamlTree, YamlValue } from '../../yaml/yamlTree';

/** Whether the value is written here as it is meant, so that a fix may rewrite it. */
const isPlain = ({ node, isEditable, isBesideTemplate }: YamlValue): boolean =>
  isEditable && !isBesideTemplate && hasNoAnchorOrTag(node);

/** Turns `web`, or `web, api`, into a list. */
export function listFix(tree: YamlTree, value: YamlValue): CodeAction[] {
  const written = tree.text.slice(value.span.start, value.span.end);
  const items = tree.mappedText(value.node)?.text.split(/ *, */) ?? [''];
  const areLabelValues = items.every((item) => item !== '' && labelValueErrors(item).length === 0);
  if (!isPlain(value) || !areLabelValues || written.includes('\n')) return [];

  const quoted = items.map((item) => (tree.isJson ? `"${item}"` : encodeText(item, 'yaml')));
  const list = `[${quoted.join(', ')}]`;
  return [spanFix(`Change to ${list}`, value.span, list)];
}

/** Turns `app:web` into a map. On the line of its own key, a second colon would be an error. */
export function mapFix(tree: YamlTree, value: YamlValue): CodeAction[] {
  const startsLine = splitLineAt(tree.text, value.span.start).before.trim() === '';
  return isPlain(value) && startsLine ? addSpaceFix(tree.text, value.span) : [];
}

/** Puts the labels of `matchLabels` in its place, if the selector has nothing else. */
export function moveLabelsFix(tree: YamlTree, selector: YamlValue, entry: YamlEntry): CodeAction[] {
  const { node, keySpan, span } = entry;
  const isAlone = isMap(selector.node) && selector.node.items.length === 1;
  const hasComment = hasSpecialSyntax(tree, { start: keySpan.end, end: span.start });
  if (!isAlone || !isMap(node) || !isPlain(entry) || hasComment) return [];

  const title = 'Move the labels out of matchLabels';
  const labels = tree.text.slice(span.start, span.end);
  if (selector.node.flow === true) return [spanFix(title, selector.span, labels)];

  const depth = columnOf(tree.text, span.start) - columnOf(tree.text, keySpan.start);
  const moved = node.flow === true ? labels : labels.replaceAll(`\n${' '.repeat(depth)}`, '\n');
  return [spanFix(title, { start: keySpan.start, end: span.end }, moved)];
}
