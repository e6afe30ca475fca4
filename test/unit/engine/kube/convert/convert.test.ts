import { expect, it } from 'vitest';
import { toServedVersion } from '#engine/kube/convert/convert';

it('names the version that an API server serves', () => {
  const claim = { apiVersion: 'resource.k8s.io/v1beta2', kind: 'ResourceClaim', spec: {} };
  expect(toServedVersion(claim)).toEqual({ ...claim, apiVersion: 'resource.k8s.io/v1' });
  const older = { ...claim, apiVersion: 'resource.k8s.io/v1alpha3' };
  expect(toServedVersion(older)).toBe(older);
});

it('copies the shared v1beta1 fields of a CRD into each version', () => {
  const type = { apiVersion: 'apiextensions.k8s.io/v1beta1', kind: 'CustomResourceDefinition' };
  const versions = ['v1', 'v2'].map((name, i) => ({ name, served: true, storage: i === 0 }));
  const validation = { openAPIV3Schema: { type: 'object' } };
  const column = { name: 'Size', type: 'integer' };
  const stored = {
    ...type,
    spec: {
      group: 'example.com',
      version: 'v1',
      versions,
      validation,
      additionalPrinterColumns: [{ ...column, JSONPath: '.spec.size' }],
      preserveUnknownFields: false,
      conversion: {
        strategy: 'Webhook',
        webhookClientConfig: { url: 'https://example.com' },
        conversionReviewVersions: ['v1'],
      },
    },
  };
  const own = {
    schema: validation,
    additionalPrinterColumns: [{ ...column, jsonPath: '.spec.size' }],
  };
  expect(toServedVersion(stored)).toEqual({
    ...type,
    apiVersion: 'apiextensions.k8s.io/v1',
    spec: {
      group: 'example.com',
      versions: versions.map((version) => ({ ...version, ...own })),
      conversion: {
        strategy: 'Webhook',
        webhook: {
          clientConfig: { url: 'https://example.com' },
          conversionReviewVersions: ['v1'],
        },
      },
    },
  });
});

it('builds the versions list of a CRD that has only spec.version', () => {
  const type = { apiVersion: 'apiextensions.k8s.io/v1beta1', kind: 'CustomResourceDefinition' };
  expect(toServedVersion({ ...type, spec: { version: 'v1' } })['spec']).toEqual({
    versions: [{ name: 'v1', served: true, storage: true }],
  });
});
