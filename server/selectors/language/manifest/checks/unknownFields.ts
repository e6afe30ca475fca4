/** Reports members of a selector that its type does not have, such as `matchLabel`. */
import { isMap, isScalar } from 'yaml';
import { nearest } from '#common/input/nearest';
import type { CodeAction } from '../../diagnostics';
import { columnOf } from '#common/sourceText/lines';
import { hasPlaceholder } from '../../yaml/templates';
import type { YamlEntry, YamlTree, YamlValue } from '../../yaml/yamlTree';
import type { DiagnosticCollector } from '../diagnosticCollector';
import type { KubeObject } from '../fields/kubeObject';
import { reportBareKey } from './checkLabels';
import { reportRepeatedKey } from './repeatedKeys';
import { replaceScalarFix } from '../editing/scalarFixes';
import type { ManifestSelectorField } from '../fields/selectorFields';

export const LABEL_SELECTOR_MEMBERS: readonly string[] = ['matchLabels', 'matchExpressions'];

/** Reports and returns a selector's unknown fields. Skips half-typed keys, placeholders and directives like `$patch`. */
export function reportUnknownFields(
  collector: DiagnosticCollector,
  { isOpen }: KubeObject,
  field: ManifestSelectorField,
): YamlEntry[] {
  const { members = LABEL_SELECTOR_MEMBERS, isUnchecked = false } = field.rule.options;
  const known = field.rule.form === 'members' ? members : LABEL_SELECTOR_MEMBERS;
  const others = collector.tree.entries(
    field.value,
    (key) => typeof key === 'string' && !known.includes(key),
  );

  // Unlike a half-typed member, `{app:web}` is meant as a label.
  for (const entry of others.filter(({ key }) => /[:=]/.test(String(key.value)))) {
    reportBareKey(collector, field.value, entry);
  }

  const unknown = others.filter(
    ({ key, isMissingColon }) => !isMissingColon && !hasPlaceholder(String(key.value)),
  );
  const rules = { members, path: field.path, isAccepted: isOpen || isUnchecked };
  const moveFixes = members.includes('matchLabels')
    ? moveToMatchLabelsFix(collector.tree, field.value, unknown)
    : [];
  for (const entry of unknown.filter(({ key }) => !members.includes(String(key.value)))) {
    reportUnknownField(collector, entry, rules, isScalar(entry.node) ? moveFixes : undefined);
  }

  return unknown;
}

export interface MemberRules {
  readonly members: readonly string[];
  readonly path: string;
  /** The API server accepts other members. */
  readonly isAccepted: boolean;
}

/** Reports the unknown and repeated members of a requirement or a node selector term. */
export function checkMembers(
  collector: DiagnosticCollector,
  value: YamlValue,
  rules: MemberRules,
): void {
  const seen = new Map<string, YamlEntry>();
  for (const entry of collector.tree.entries(value)) {
    const name = String(entry.key.value);
    if (entry.isMissingColon || entry.isBesideTemplate || hasPlaceholder(name)) continue;

    if (rules.members.includes(name)) reportRepeatedKey(collector, seen.get(name), entry);

    // A chart may have settings of its own beside the members.
    else if (!collector.isGuessing || nearest(name, rules.members).length > 0) {
      reportUnknownField(collector, entry, rules);
    }

    seen.set(name, entry);
  }
}

function reportUnknownField(
  collector: DiagnosticCollector,
  entry: YamlEntry,
  { members, path, isAccepted }: MemberRules,
  ownFixes?: readonly CodeAction[],
): void {
  const name = String(entry.key.value);
  const known = members.join(', ').replace(/, (?=\w+$)/, ' or ');
  if (isAccepted) {
    const message = `"${name}" has no effect in a selector, which takes ${known}.`;
    collector.add(entry.keySpan, 'no-effect', message);
  } else {
    const fixes = ownFixes ?? renameFix(collector.tree, entry, name, members);
    const advice = `${fixes[0]?.title ?? `Use ${known}`}.`;
    collector.add(entry.keySpan, 'request', unknownFieldText(`${path}.${name}`), fixes, advice);
  }
}

export function reportMisspelledField(
  collector: DiagnosticCollector,
  { key, keySpan }: YamlEntry,
  path: string,
  meant: string,
): void {
  const hasNoBreakSpace = String(key.value).includes('\u00a0');
  const title = hasNoBreakSpace
    ? 'Replace the no-break spaces with plain spaces'
    : `Change to ${meant}`;
  const fixes = hasNoBreakSpace ? [] : replaceScalarFix(collector.tree, key, meant);
  collector.add(keySpan, 'request', unknownFieldText(path), fixes, `${title}.`);
}

/** The API server's error text. Upstream: `NewStrictDecodingError` (`apimachinery/pkg/runtime/error.go`). */
export function unknownFieldText(path: string): string {
  return `strict decoding error: unknown field "${path}"`;
}

function renameFix(
  tree: YamlTree,
  entry: YamlEntry,
  name: string,
  members: readonly string[],
): CodeAction[] {
  // Renaming `value: a` would leave a string in place of a list.
  const fitting = members.filter(
    (each) => !isScalar(entry.node) || !/^(?:values|match)/.test(each),
  );
  const [near] = nearest(name, fitting, 1);
  return near !== undefined && entry.isEditable ? replaceScalarFix(tree, entry.key, near) : [];
}

/** The fix that moves all unknown keys below `matchLabels`, if the selector holds nothing else. */
function moveToMatchLabelsFix(
  tree: YamlTree,
  { node, isEditable }: YamlValue,
  unknown: readonly YamlEntry[],
): CodeAction[] {
  const [first] = unknown;
  const last = unknown.at(-1);
  if (!isEditable || !isMap(node) || first === undefined || last === undefined) return [];

  if (node.items.length !== unknown.length || !unknown.every((each) => isOnOneLine(tree, each))) {
    return [];
  }

  const title = 'Move to matchLabels';
  const put = (at: number, text: string) => ({ span: { start: at, end: at }, text });
  if (node.flow === true) {
    const name = tree.isJson ? '"matchLabels"' : 'matchLabels';
    const edits = [put(first.keySpan.start, `${name}: {`), put(last.span.end, '}')];
    return [{ title, edits, isPreferred: true }];
  }

  const indent = ' '.repeat(columnOf(tree.text, first.keySpan.start) + 2);
  const edits = unknown.map(({ keySpan }, i) =>
    put(keySpan.start, i === 0 ? `matchLabels:${tree.lineEnd}${indent}` : '  '),
  );
  return [{ title, edits, isPreferred: true }];
}

/** A value on the line of its key. */
function isOnOneLine(tree: YamlTree, { node, isEditable, keySpan, span }: YamlEntry): boolean {
  const isOneLine = !tree.text.slice(keySpan.start, span.end).includes('\n');
  return isEditable && isScalar(node) && isOneLine && span.end > keySpan.end;
}
