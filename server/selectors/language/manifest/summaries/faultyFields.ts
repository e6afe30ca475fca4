/** Finds the fields that a build must change to repair an error. */
import type { YamlTree, YamlValue } from '../../yaml/yamlTree';
import type { Fault, LabelDiagnostic } from '../diagnosticCollector';
import type { KubeObject } from '../fields/kubeObject';
import { splitApiVersion, type FieldPath } from '../../kustomize/patchEdits';
import { metadataLabels, untemplatedTextAt } from './summarizeObjects';
import { firstIndex } from '#common/collections/firstIndex';
import { isError } from '../../diagnostics';

/** YAML 1.2 reads these as strings. */
const OLD_BOOLEAN = /^(?:y|yes|n|no|on|off)$/i;

/** Adds `faults` to each error that lies in one of the objects. */
export function withFaults(
  tree: YamlTree,
  objects: readonly KubeObject[],
  diagnostics: readonly LabelDiagnostic[],
): LabelDiagnostic[] {
  // A label beside its selector is the field at fault, although the selector is its anchor.
  const startOf = ({ code, span, anchor = span }: LabelDiagnostic): number =>
    (code === 'request' ? span : anchor).start;
  const errors = diagnostics.filter(isError).sort((a, b) => startOf(a) - startOf(b));
  const within = ({ region }: YamlValue): LabelDiagnostic[] =>
    errors.slice(
      firstIndex(errors, (each) => startOf(each) >= region.start),
      firstIndex(errors, (each) => startOf(each) >= region.end),
    );
  const faults = new Map<LabelDiagnostic, Fault[]>();
  const visit = (value: YamlValue, path: FieldPath, outer: Fault): void => {
    const here = within(value.isEditable ? value : { ...value, region: value.span });
    if (here.length === 0) return;

    // An alias may copy the error to any field, and a new operator may need values.
    const isCopied = !value.isEditable || value.node?.anchor !== undefined;
    const lacksValues = tree.field(value, 'operator') && !tree.itemsAt(value, 'values')[0];
    const paths = isCopied ? [[], ...outer.paths] : outer.paths;
    const object = { ...outer, paths, ...((isCopied || lacksValues) && { isUnsure: true }) };
    for (const each of here) {
      const isQuotedByBuild =
        each.code === 'not-a-string' &&
        OLD_BOOLEAN.test(tree.text.slice(each.span.start, each.span.end));
      faults.set(each, faultsOf(each, path, { ...object, isQuotedByBuild }));
    }

    if (!value.isEditable) return;

    for (const entry of tree.entries(value)) {
      visit(entry, [...path, String(entry.key.value)], object);
    }

    for (const [i, item] of tree.items(value).entries()) visit(item, [...path, String(i)], object);
  };

  for (const { value, namespace } of objects.filter((each) => within(each.value).length > 0)) {
    const [kind, name] = ['kind', 'metadata.name'].map((at) => untemplatedTextAt(tree, value, at));
    const id = {
      ...splitApiVersion(untemplatedTextAt(tree, value, 'apiVersion')),
      kind,
      name,
      namespace,
    };
    visit(value, [], { ...id, labels: metadataLabels(tree, value), paths: [] });
  }

  return diagnostics.map((each) =>
    faults.has(each) ? { ...each, faults: faults.get(each) } : each,
  );
}

function faultsOf(error: LabelDiagnostic, path: FieldPath, object: Fault): Fault[] {
  const at = (paths: FieldPath[]): Fault => ({ ...object, paths: [...paths, ...object.paths] });
  if (!error.mismatches) return [at(repairingPaths(path, error))];

  const spec = path.slice(0, path.indexOf('selector'));
  const map = path.length > spec.length + 2 ? ['matchLabels'] : [];
  return error.mismatches.map((mismatch) => {
    const { key, operator } = mismatch;

    // A label with a templated value also counts as `exists`.
    const expressions = operator === 'exists' ? [] : ['matchExpressions'];
    const own = [...spec, 'selector', ...(operator === '=' ? [...map, key] : expressions)];
    return { ...at([own, [...spec, 'template', 'metadata', 'labels', key]]), mismatch };
  });
}

function repairingPaths(path: FieldPath, { code, omission }: LabelDiagnostic): FieldPath[] {
  if (omission?.isSelector === true) {
    return [
      [...path, 'matchLabels', '*'],
      [...path, 'matchExpressions'],
    ];
  }

  // An operator and its values are valid only together, as are the parts of a term.
  const item = path.findLastIndex((step) => /^\d+$/.test(step));
  if (item >= 0 && code === 'operator') return [[...path.slice(0, item + 1), 'operator']];

  if (item >= 0 && code === 'values') {
    return ['operator', 'values'].map((field) => [...path.slice(0, item + 1), field]);
  }

  const own = item >= 0 && code === 'request' ? path.slice(0, item + 1) : path;

  // Setting `manualSelector` also repairs a Job's refused selector.
  return path.at(-1) === 'selector' ? [own, [...path.slice(0, -1), 'manualSelector']] : [own];
}
