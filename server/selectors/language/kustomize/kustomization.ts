/** Reads what a kustomization says about other files. Upstream: `sigs.k8s.io/kustomize/api/types`. */
import { basename, join, resolve } from 'node:path';
import { LineIndex } from '#common/sourceText/lines';
import type { RelatedPlace } from '../diagnostics';
import type { Span } from '#engine/kube/selectors/index';
import { tryParseYaml } from '../yaml/parseYaml';
import { isTrue, stringValue, type YamlTree, type YamlValue } from '../yaml/yamlTree';
import { DEFAULT_LABEL_RULES, parseLabels } from '../manifest/checks/checkLabels';
import { KNOWN_FIELDS, normalizeKeys } from './kustomizationKeys';
import {
  editsOf,
  NAME_PATH,
  parseEdits,
  parseTarget,
  UNKNOWN_EDIT,
  type EditFile,
  type FieldEdit,
} from './patchEdits';
import { settingEdits } from './settingEdits';

export interface Kustomization {
  readonly isComponent: boolean;
  readonly namespace: string | undefined;
  /** Absolute paths of files and folders, from `resources`, `bases` and `components`. */
  readonly resources: readonly string[];
  /** The paths from `components` only. */
  readonly components: readonly string[];
  /** Absolute paths of patch files. */
  readonly patches: readonly string[];
  /** From `commonLabels` and `labels`. */
  readonly labels: readonly AddedLabel[];
  /** The patches that run before its own namespace, names and labels are set, in order. */
  readonly edits: readonly (FieldEdit | EditFile)[];
  /** What runs afterwards: `patchesJson6902`, replacements, and the fields that we do not read. */
  readonly lateEdits: readonly (FieldEdit | EditFile)[];
  /** `namePrefix` and `nameSuffix`. */
  readonly affixes: readonly string[];
  readonly hasCharts: boolean;
  /** It may build objects that are in no file, or add its labels to the selectors of other kinds. */
  readonly hasUnknownSelectors: boolean;
}

export function allEdits(overlay: Kustomization | undefined): (FieldEdit | EditFile)[] {
  return overlay ? [...overlay.edits, ...overlay.lateEdits] : [];
}

/** Names a build by its `folder`. One that ends in a dot would look like punctuation, so it gets the file's name. */
export function buildTitle(folder: string, kustomization: string): string {
  return `the build of ${folder.endsWith('.') ? join(folder, basename(kustomization)) : folder}`;
}

const PATCH_FIELDS = ['patches', 'patchesStrategicMerge', 'patchesJson6902'];

const CHART_FIELDS = ['helmCharts', 'helmChartInflationGenerator'];

const OTHER_SELECTOR_FIELDS = [...CHART_FIELDS, 'generators', 'transformers', 'configurations'];

/** The schemas of `crds` may add labels to the selectors of custom kinds, whose groups have a dot. */
const CUSTOM_KINDS_EDIT = { ...UNKNOWN_EDIT, target: { group: '.*[.].*', isUnsure: true } };

export interface AddedLabel extends Pick<RelatedPlace, 'start' | 'end'> {
  readonly key: string;
  /** Undefined if a template or placeholder sets it. */
  readonly value: string | undefined;
  readonly span: Span;
  /** Every label is added to the objects' metadata; these say where else. */
  readonly isInSelectors: boolean;
  readonly isInTemplates: boolean;
}

/** Reads what a kustomization builds, and how it changes those objects. Its paths start at `folder`. */
export function parseKustomization(text: string, folder: string): Kustomization {
  const tree = tryParseYaml(text)?.[0];
  if (tree === undefined) return unreadKustomization(text, folder);

  const root = tree.root();
  normalizeKeys(tree, root);
  const items = (...names: string[]): YamlValue[] =>
    names.flatMap((name) => tree.itemsAt(root, name));
  const paths = (values: readonly YamlValue[]): string[] =>
    values.flatMap((value) => pathIn(tree, value) ?? []).map((path) => resolve(folder, path));
  const hasLabelFields = items('labels').some((item) => tree.field(item, 'fields') !== undefined);
  const isUnread =
    tree.syntaxFault !== undefined ||
    !tree.hasCertainKeys(root) ||
    tree.entries(root, (key) => !KNOWN_FIELDS.includes(String(key))).length > 0 ||
    hasLabelFields;
  const editsIn = (item: YamlValue): (FieldEdit | EditFile)[] => {
    const written = tree.field(item, 'target');
    const target = written && parseTarget(tree, written);
    const [file] = paths([item]);
    const patch = tree.mappedText((tree.field(item, 'patch') ?? item).node);

    // With `allowNameChange`, later targets use a name that we do not follow.
    const renames = target && tree.field(item, 'options') ? [{ target, path: NAME_PATH }] : [];
    if (file !== undefined) return [{ file, target }, ...renames];
    if (patch === undefined) return editsOf(tree, item);

    const edits = parseEdits(patch.text, target).map((edit) => {
      const span = edit.span && patch.toDocument(edit.span);
      const spreads = edit.spreads
        ?.map((it) => ({ ...it, span: patch.toDocument(it.span) }))
        .filter((it) => !tree.overlapsTemplate(it.span));
      return { ...edit, span, spreads, ...(span && tree.overlapsTemplate(span) && { text: null }) };
    });
    return [...edits, ...renames];
  };

  const settingIn = (item: YamlValue): (FieldEdit | EditFile)[] => {
    const [file] = paths([item]);
    if (file !== undefined) return [{ file, target: undefined, isSetting: true }];

    const text = stringValue(item);
    return text?.includes('kind') ? parseEdits(text, undefined, settingEdits) : [UNKNOWN_EDIT];
  };

  const resources = paths(items('resources', 'bases', 'components'));
  const lines = new LineIndex(text);
  const guessed = tree.syntaxFault ? unreadKustomization(text, folder).resources : [];
  return {
    isComponent: stringValue(tree.field(root, 'kind')) === 'Component',
    namespace: stringValue(tree.field(root, 'namespace')),
    resources: [...new Set([...resources, ...guessed])],
    components: paths(items('components')),
    patches: paths(items(...PATCH_FIELDS)),
    edits: items('patchesStrategicMerge', 'patches').flatMap(editsIn),
    lateEdits: items('patchesJson6902', 'replacements')
      .flatMap(editsIn)
      .concat(items('configurations', 'transformers').flatMap(settingIn))
      .concat(items('crds').length > 0 ? CUSTOM_KINDS_EDIT : [])
      .concat(isUnread ? UNKNOWN_EDIT : []),
    affixes: ['namePrefix', 'nameSuffix'].map((name) => stringValue(tree.field(root, name)) ?? ''),
    hasCharts: items(...CHART_FIELDS).length > 0,
    hasUnknownSelectors:
      !tree.hasCertainKeys(root) || hasLabelFields || items(...OTHER_SELECTOR_FIELDS).length > 0,
    labels: [
      ...items('labels').flatMap((item) => {
        const isSet = (name: string): boolean => isTrue(tree.field(item, name));
        const isInSelectors = isSet('includeSelectors');
        const isInTemplates = isInSelectors || isSet('includeTemplates');
        return addedLabels(tree, lines, tree.field(item, 'pairs'), {
          isInSelectors,
          isInTemplates,
        });
      }),
      ...addedLabels(tree, lines, tree.field(root, 'commonLabels'), EVERYWHERE),
    ],
  };
}

/** The items of lists that look like paths. */
const LISTED_PATH = /(?<=(?:-[ \t]|[[,])[ \t]{0,9}["']?)[\w./-]{1,255}(?=["']?\s*(?:$|[#,\]]))/gm;

const MAX_GUESSED_PATHS = 1_000;

/** Stands in for a kustomization that cannot be parsed. It may build each path that it lists, and change anything. */
export function unreadKustomization(text: string, folder: string): Kustomization {
  const paths = [...new Set(text.match(LISTED_PATH))].slice(0, MAX_GUESSED_PATHS);
  const resources = paths.map((path) => resolve(folder, path));
  return {
    ...parseKustomization('{}', folder),
    resources,
    lateEdits: [UNKNOWN_EDIT],
    hasUnknownSelectors: true,
  };
}

/** The path that an item names, itself or in its `path`. Undefined for the text of a patch. */
function pathIn(tree: YamlTree, item: YamlValue): string | undefined {
  const path = stringValue(tree.field(item, 'path') ?? item);
  return path === undefined || /[\n{]/.test(path) ? undefined : path;
}

const EVERYWHERE = { isInSelectors: true, isInTemplates: true };

function addedLabels(
  tree: YamlTree,
  lines: LineIndex,
  map: YamlValue | undefined,
  where: typeof EVERYWHERE,
): AddedLabel[] {
  if (map === undefined) return [];

  const read = parseLabels(tree, map, { ...DEFAULT_LABEL_RULES, isTyped: true });
  const unknown = read.unknownValues.map(({ key, entry }) => ({
    key,
    value: undefined,
    span: entry.keySpan,
  }));
  return [...read.labels, ...unknown].map(({ key, value, span }) => ({
    key,
    value,
    span,
    start: lines.positionAt(span.start),
    end: lines.positionAt(span.end),
    ...where,
  }));
}
