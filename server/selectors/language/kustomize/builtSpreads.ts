/** Compares the spread constraints of a workload with its own Pods, as a build leaves both. */
import { diagnostic, type Diagnostic } from '../diagnostics';
import { isMet, mayBeMet } from '../across/search';
import { describeSpreadMiss } from '../manifest/checks/checkSpread';
import { CONTROLLER_LABEL, templatePath } from '../manifest/summaries/roles';
import type { SelectorRequirement } from '../model';
import { overlaps, sets } from './buildSteps';
import { finalObjects, type BuiltObject, type PlacedStep } from './builtObject';
import type { FieldEdit } from './patchEdits';

/** The outcome of one requirement, which starts at `start` in the file at `path`. */
export interface ComparedSpread {
  readonly path: string;
  readonly start: number;
  /** Undefined if the final requirement or label is unknown. */
  readonly isMet: boolean | undefined;
  readonly found?: Diagnostic;
}

export function compareSpreads(built: BuiltObject): ComparedSpread[] {
  const { source, steps } = built;
  const { kind, offset, spreads = [] } = source.object;
  const isPatched = steps.some(({ step }) => 'path' in step && step.spreads);
  const [final] = spreads.length > 0 || isPatched ? finalObjects([built]) : [];
  if (final?.object.role !== 'pods') return [];

  const { labels, unknownKeys } = final.object;
  const compare = (path: string, asked: SelectorRequirement, isKnown: boolean): ComparedSpread => {
    const place = { path, start: asked.span.start };
    if (CONTROLLER_LABEL.test(asked.key)) return { ...place, isMet: true };

    // A template without labels is a patch whose base we do not see.
    const hasLabel = labels.size > 0 && unknownKeys?.includes(asked.key) === false;
    if (!isKnown || !hasLabel) return { ...place, isMet: undefined };
    if (isMet(asked, final.object)) return { ...place, isMet: true };

    const found = diagnostic('selects-no-pod', describeSpreadMiss(asked, labels), asked.span);
    return { ...place, isMet: false, found };
  };

  const own = spreads.map((written): ComparedSpread => {
    const span = { start: offset + written.span.start, end: offset + written.span.end };
    const { asked, isKnown } = afterLaterSteps({ ...written, span }, kind, steps);
    const { found, ...compared } = compare(source.path, asked, isKnown);

    // The file alone already shows a miss that the build did not cause.
    return found && mayBeMet(written, source.object) ? { ...compared, found } : compared;
  });
  const patched = steps.flatMap(({ step, file, mayMiss }, i) => {
    if (!('path' in step)) return [];

    return (step.spreads ?? []).map((written) => {
      const { asked, isKnown } = afterLaterSteps(written, kind, steps.slice(i + 1), step);
      return compare(file, asked, isKnown && !mayMiss);
    });
  });
  return [...own, ...patched];
}

/** The requirement at the end of the build. We do not follow a later patch into the list of constraints. */
function afterLaterSteps(
  written: SelectorRequirement,
  kind: string,
  later: readonly PlacedStep[],
  writtenBy?: FieldEdit,
): { asked: SelectorRequirement; isKnown: boolean } {
  const selector = `${templatePath(kind)}spec.topologySpreadConstraints.*.labelSelector`;
  const member = written.operator === '=' ? ['matchLabels', written.key] : ['matchExpressions'];
  const path = [...selector.split('.'), ...member];
  let asked = written;
  for (const { step } of later) {
    if ('path' in step) {
      // The other fields of the same merge patch belong to other constraints.
      const isSamePatch = step.target === writtenBy?.target && !step.isJsonPatch;
      if (!isSamePatch && overlaps(step.path, path)) return { asked, isKnown: false };
    } else if (sets(step, kind, path)) asked = { ...asked, values: [step.value ?? ''] };
  }

  return { asked, isKnown: true };
}
