/** Finds the Services that end a build with both a selector and hand-written addresses. */
import type { Span } from '#common/sourceText/span';
import { describeEntry, relatedTo } from '../across/places';
import { endpointsText } from '../across/rules/selectorWithEndpoints';
import { diagnostic, type Diagnostic } from '../diagnostics';
import { shiftDiagnostic } from '../manifest/manifestFile';
import { labelsAfter, ownLabels, type BuiltObject } from './builtObject';

const CODE = 'selector-with-endpoints';

const SERVICE_NAME_LABEL = 'kubernetes.io/service-name';

const ADDRESS_LIST = /^(?:subsets|endpoints|addresses)$/;

interface EndpointsFinding {
  /** The file that writes the selector: the Service's own, a kustomization or a patch. */
  readonly path: string;
  readonly found: Diagnostic;
  /** The anchor of the Service's selector. */
  readonly anchor: Span | undefined;
}

export function checkBuiltEndpoints(all: readonly BuiltObject[]): EndpointsFinding[] {
  const known = all.filter((each) => !each.isDeleted && hasKnownId(each));
  const byService = Map.groupBy(known.filter(hasAddresses), serviceOf);
  return known
    .filter(({ source }) => source.object.role === 'services' && !source.object.isExternalName)
    .flatMap((service) => {
      const own = byService.get(serviceOf(service)) ?? [];

      // Losing the addresses is worse than sharing the traffic.
      const endpoints = own.find((each) => !isSlice(each)) ?? own[0];
      return (endpoints && checkService(service, endpoints)) ?? [];
    });
}

function hasKnownId({ id, source }: BuiltObject): boolean {
  const isMovedByBuild = id.namespace.length > 1;
  return !id.isUnsure && (isMovedByBuild || !source.object.isNamespaceTemplated);
}

const isSlice = ({ source }: BuiltObject): boolean => source.object.kind === 'EndpointSlice';

/** The final namespace and name of the Service that the object is, or belongs to. */
function serviceOf(built: BuiltObject): string {
  const { namespace, name } = built.id;
  const service = isSlice(built) ? ownLabels(built)?.get(SERVICE_NAME_LABEL) : name.at(-1);
  return [namespace.at(-1), service].join('/');
}

/** Whether the object has addresses after the patches that replace or remove their list. */
function hasAddresses({ source, steps }: BuiltObject): boolean {
  let has = source.object.endpoints?.hasAddresses;
  if (has === undefined) return false;

  for (const { step, mayMiss } of steps) {
    if ('path' in step && ADDRESS_LIST.test(step.path.at(-1) ?? '')) {
      has = step.hasItems === true && !mayMiss;
    }
  }

  return has;
}

function checkService(service: BuiltObject, endpoints: BuiltObject): EndpointsFinding | undefined {
  const { path, object } = service.source;
  const [selection] = object.selections;
  const written = new Map(selection?.requirements.map(({ key, values }) => [key, values.join()]));
  const labels = labelsAfter(service, ['spec', 'selector'], written) ?? [];
  const selector = [...labels].filter(([, { text }]) => typeof text === 'string');
  const anchor = selection?.anchor ?? object.selectorGap;
  const related = [relatedTo(endpoints.source, 'Addresses')];
  const isOwn = selector.some(([key]) => written.has(key));
  const writer = selector[0]?.[1].writtenBy;

  // An author who writes a selector, in the Service or a patch, may want both Pods and a slice.
  const isFromLabels = !isOwn && writer !== undefined && 'key' in writer.step;
  if (isSlice(endpoints) && !isFromLabels) return undefined;

  if (selection && isOwn) {
    const found = diagnostic(CODE, endpointsText(endpoints.source, path), selection.anchor);
    return { path, anchor, found: shiftDiagnostic({ ...found, related }, object.offset) };
  }

  const { step, file = '' } = writer ?? {};
  if (step?.span === undefined) return undefined;

  const cause = `This label gives ${describeEntry(service.source, file)} a selector`;
  const message = endpointsText(endpoints.source, file, cause);
  return { path: file, anchor, found: { ...diagnostic(CODE, message, step.span), related } };
}
