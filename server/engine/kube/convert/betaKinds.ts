/**
 * Old versions that differ from `v1` in a few members. Upstream: `conversion.go` and `defaults.go` of
 * `pkg/apis/GROUP/VERSION`.
 */
import { annotate, edit, objectOf, objectsOf, omitUndefined, unlessEmpty } from './edit';
import type { JsonObject } from '../decode/jsonValue';

const ZONE = 'topology.kubernetes.io/zone';
const HOSTNAME = 'kubernetes.io/hostname';

export function convertEndpointSlice(slice: JsonObject): JsonObject {
  return edit(slice, 'endpoints', ({ topology, ...endpoint }) => {
    const { [ZONE]: zone, [HOSTNAME]: host, ...others } = objectOf(topology);
    const left = omitUndefined({
      ...others,
      // `v1` keeps the host name in the topology only if `nodeName` does not already say it.
      [HOSTNAME]: host === endpoint['nodeName'] ? undefined : host,
    });
    return omitUndefined({ ...endpoint, zone, deprecatedTopology: unlessEmpty(left) });
  });
}

/** No Pod has this label, so a selector can use it to match all Pods, or none. */
export const EMPTY_BUDGET_KEY = 'pdb.kubernetes.io/deprecated-v1beta1-empty-selector-match';

/** Converts a PodDisruptionBudget to `v1`. An empty selector matches no Pod in `v1beta1`, and all Pods in `v1`. */
export function convertPdb(budget: JsonObject): JsonObject {
  return edit(budget, 'spec.selector', (selector) => {
    const expressions = objectsOf(selector['matchExpressions']);
    const hasLabels = unlessEmpty(objectOf(selector['matchLabels'])) !== undefined;
    if (!hasLabels && expressions.length === 0) {
      return { matchExpressions: [{ key: EMPTY_BUDGET_KEY, operator: 'Exists' }] };
    }

    const own = expressions.filter(({ key }) => key !== EMPTY_BUDGET_KEY);
    return omitUndefined({ ...selector, matchExpressions: unlessEmpty(own) });
  });
}

export function convertIngress(ingress: JsonObject): JsonObject {
  const withPaths = edit(ingress, 'spec.rules.http.paths', (path) => ({
    pathType: 'ImplementationSpecific',
    ...edit(path, 'backend', convertBackend),
  }));
  return edit(withPaths, 'spec', (spec) => {
    const { backend, ...rest } = edit(spec, 'backend', convertBackend);
    return omitUndefined({ ...rest, defaultBackend: backend });
  });
}

function convertBackend({ serviceName = '', servicePort = 0, ...rest }: JsonObject): JsonObject {
  if (serviceName === '' && servicePort === 0) return rest;

  const member = typeof servicePort === 'string' ? 'name' : 'number';
  const port = servicePort === 0 || servicePort === '' ? {} : { [member]: servicePort };
  return { ...rest, service: { name: serviceName, port } };
}

/** Tells a share of zero from the default in `v1beta3`. */
const KEEPS_ZERO = 'flowcontrol.k8s.io/v1beta3-preserve-zero-concurrency-shares';

export function convertPriorityLevel(level: JsonObject): JsonObject {
  const converted = edit(level, 'spec.limited', ({ assuredConcurrencyShares, ...limited }) =>
    omitUndefined({
      nominalConcurrencyShares: assuredConcurrencyShares,
      lendablePercent: 0,
      ...limited,
    }),
  );
  return annotate(converted, { [KEEPS_ZERO]: undefined });
}

/** Defaults `parameterNotFoundAction`, which `v1` requires and the first releases of `v1alpha1` lacked. */
export function convertPolicyBinding(binding: JsonObject): JsonObject {
  return edit(binding, 'spec.paramRef', (ref) => ({ parameterNotFoundAction: 'Deny', ...ref }));
}

export function convertCertificateRequest(request: JsonObject): JsonObject {
  return edit(request, 'spec', (spec) =>
    // `v1` no longer has these two members.
    omitUndefined({ ...spec, pkixPublicKey: undefined, proofOfPossession: undefined }),
  );
}

export function convertClaim(claim: JsonObject): JsonObject {
  return edit(claim, 'spec.devices.requests', ({ name, firstAvailable, ...exactly }) => {
    // A request with `firstAvailable` has only empty strings here, and gets no `exactly`.
    const isExact = Object.values(exactly).some((value) => value !== '');
    return omitUndefined({ name, firstAvailable, exactly: isExact ? exactly : undefined });
  });
}

export function convertClaimTemplate(template: JsonObject): JsonObject {
  return edit(template, 'spec', convertClaim);
}

export function convertResourceSlice(slice: JsonObject): JsonObject {
  return edit(slice, 'spec.devices', ({ basic, ...device }) => ({ ...objectOf(basic), ...device }));
}
