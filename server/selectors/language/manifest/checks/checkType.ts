/** Reports values of another type than Kubernetes' decoder expects, such as a string in place of a map. */
import { isMap, isScalar, isSeq } from 'yaml';
import type { Span } from '#engine/kube/selectors/index';
import type { CodeAction } from '../../diagnostics';
import { ADD_SPACE } from '../../yaml/missingSpace';
import {
  scalarValue,
  stringValue,
  type YamlNode,
  type YamlTree,
  type YamlValue,
} from '../../yaml/yamlTree';
import type { DiagnosticCollector } from '../diagnosticCollector';
import { hasPlaceholder } from '../../yaml/templates';
import { wrongTypeText, quoteFix } from '../editing/scalarFixes';
import { listFix, mapFix } from '../editing/shapeFixes';

export type ValueType = 'map' | 'list' | 'string';

export interface ExpectedType {
  readonly type: ValueType;
  /** How Go's decoder names the field and its type in its error; undefined if unknown. */
  readonly goField?: string | undefined;
  readonly goType?: string | undefined;
}

/**
 * Reports a value of the wrong type, and returns false then. Null and templated values pass. `anchor`
 * is marked if the value has several lines. Any scalar passes as a string: see `checkString`.
 */
export function checkType(
  collector: DiagnosticCollector,
  value: YamlValue,
  anchor: Span,
  expected: ExpectedType,
): boolean {
  const { tree } = collector;
  const { node, span } = value;
  const actual = typeOf(node);
  if (node === undefined || actual === undefined || actual.type === expected.type) return true;
  if (expected.type === 'string' && !isMap(node) && !isSeq(node)) return true;
  if (tree.isTemplated(stringValue(value) ?? '', span)) return true;

  const at = tree.text.slice(span.start, span.end).includes('\n') ? anchor : span;
  const code = expected.type === 'string' ? 'not-a-string' : 'request';
  const fixes = typeFixes(tree, value, expected);
  collector.add(at, code, typeMessage(actual, expected), fixes, colonAdvice(value, expected));
  return false;
}

function typeFixes(tree: YamlTree, value: YamlValue, expected: ExpectedType): CodeAction[] {
  if (!isScalar(value.node)) return [];
  if (expected.type === 'map') return mapFix(tree, value);
  return expected.goType === '[]string' ? listFix(tree, value) : [];
}

/** The message for a map in place of a label's value. */
export function mapForStringText(goField: string | undefined): string {
  const expected = { type: 'string', goField, goType: 'string' } as const;
  return typeMessage({ type: 'map', json: 'object' }, expected);
}

/** The text of a scalar; empty for null, undefined if unknown. Reports numbers and booleans. */
export function checkString(
  collector: DiagnosticCollector,
  { node, span }: YamlValue,
  goField: string | undefined,
  goType?: string,
): string | undefined {
  const { tree } = collector;
  const read = scalarValue(node);
  if (read === undefined || read.as === 'unknown' || tree.overlapsTemplate(span)) return undefined;
  if (read.as === 'null') return '';
  if (read.as === 'string') return hasPlaceholder(read.text) ? undefined : read.text;

  const message = wrongTypeText(tree.mappedText(node)?.text ?? '', read, goField, goType);
  collector.add(span, 'not-a-string', message, quoteFix(tree, node));
  return undefined;
}

/** Advises a plain space after the colon, without which YAML reads `key: value` as one string. */
function colonAdvice(value: YamlValue, { type }: ExpectedType): string | undefined {
  const next = /^[\w./-]+:([^ /])/.exec(stringValue(value) ?? '')?.[1];
  if (type !== 'map' || next === undefined) return undefined;

  return next === '\u00a0' ? 'Replace the no-break space with a plain space.' : ADD_SPACE;
}

interface ActualType {
  readonly type: ValueType | 'number' | 'boolean';
  /** As `encoding/json` names it. */
  readonly json: string;
}

/** A node's type in our words and JSON's. Undefined for null, which every field accepts, and for unknown types. */
function typeOf(node: YamlNode | undefined): ActualType | undefined {
  if (isMap(node)) return { type: 'map', json: 'object' };
  if (isSeq(node)) return { type: 'list', json: 'array' };

  switch (scalarValue(node)?.as) {
    case 'string':
      return { type: 'string', json: 'string' };
    case 'bool':
      return { type: 'boolean', json: 'bool' };
    case 'int':
    case 'float':
      return { type: 'number', json: 'number' };
    default:
      return undefined;
  }
}

function typeMessage(actual: ActualType, { type, goField, goType }: ExpectedType): string {
  const wanted = type === 'map' ? 'map of "key: value" pairs' : type;
  const message = `Must be a ${wanted}, not a ${actual.type}.`;
  if (goField === undefined || goType === undefined) return message;
  return `${message} json: cannot unmarshal ${actual.json} into Go struct field ${goField} of type ${goType}`;
}
