import { describe, expect, it } from 'vitest';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { describeChosenValue } from '#recover/manifests/changes';
import { makeSafe } from '#recover/manifests/makeSafe';
import { whyLeftOut } from '#recover/manifests/whyLeftOut';
import { found } from './foundObjects';

/** An entry of `managedFields` that owns these members of `spec`. */
const sent = (fields: string[], rest: JsonObject = {}): JsonObject => ({
  manager: 'kubectl',
  fieldsV1: { 'f:spec': Object.fromEntries(fields.map((name) => [`f:${name}`, {}])) },
  ...rest,
});
const FIRST_APPLY = { manager: 'before-first-apply' };

function edited(kind: string, spec: JsonObject, metadata: JsonObject = {}) {
  const { manifest, changes, chosen } = makeSafe({ metadata, spec }, kind);
  return { spec: manifest['spec'], changes, chosen };
}

describe('a StatefulSet', () => {
  it.each([
    ['Delete', ['claimsRetained']],
    ['Retain', []],
  ])('with whenScaled %s keeps its claims', (whenScaled, changes) => {
    const spec = (value: string) => ({
      persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete', whenScaled: value },
    });
    expect(edited('StatefulSet', spec(whenScaled))).toEqual({ spec: spec('Retain'), changes });
  });

  it('gets no retention policy if it had none, since old releases refuse the field', () => {
    expect(edited('StatefulSet', {})).toEqual({ spec: {}, changes: [] });
  });

  it('loses the owners of its claim templates', () => {
    const metadata = { name: 'data', ownerReferences: [{ uid: 'old' }] };
    expect(edited('StatefulSet', { volumeClaimTemplates: [{ metadata }] })).toEqual({
      spec: { volumeClaimTemplates: [{ metadata: { name: 'data' } }] },
      changes: ['ownersRemoved'],
    });
  });
});

describe('a cluster IP', () => {
  const spec = { clusterIP: '10.96.0.10', clusterIPs: ['10.96.0.10', 'fd00::a'] };
  const chosen = { field: 'clusterIP', value: '10.96.0.10' };
  const service = (...managedFields: JsonObject[]) => edited('Service', spec, { managedFields });

  it('stays if a client sent it, without the second address that the cluster added', () => {
    expect(service(sent(['ports']), sent(['clusterIP']))).toEqual({
      spec: { clusterIP: '10.96.0.10' },
      changes: [],
      chosen: { ...chosen, isKept: true },
    });
  });

  it('stays with its second address if a client sent the list', () => {
    expect(service(sent(['clusterIPs']))).toEqual({
      spec,
      changes: [],
      chosen: { ...chosen, value: '10.96.0.10,fd00::a', isKept: true },
    });
  });

  it.each([
    ['only other fields were sent', [sent(['ports', 'type', 'sessionAffinity'])]],
    ['the first apply found only other fields', [sent(['ports']), sent(['type'], FIRST_APPLY)]],
  ])('is removed and not named if %s', (_, entries) => {
    expect(service(...entries)).toEqual({ spec: {}, changes: ['clusterIpRemoved'] });
  });

  it.each([
    ['there are no managedFields', []],
    ['only the status has a manager', [{ manager: 'lb', fieldsV1: { 'f:status': {} } }]],
    ['it is older than the first apply', [sent(['ports']), sent(['clusterIP'], FIRST_APPLY)]],
  ])('is removed and named if %s', (_, entries) => {
    expect(service(...entries)).toEqual({
      spec: {},
      changes: ['clusterIpRemoved'],
      chosen: { ...chosen, isKept: false },
    });
  });

  it.each<JsonObject>([{ clusterIP: 'None', clusterIPs: ['None'] }, { type: 'ExternalName' }])(
    'is not named for %j',
    (other) => {
      expect(edited('Service', other)).toEqual({ spec: other, changes: [] });
    },
  );
});

describe("a Pod's node", () => {
  const spec = { nodeName: 'n1' };
  const chosen = { field: 'nodeName', value: 'n1' };
  const pod = (...managedFields: JsonObject[]) => edited('Pod', spec, { managedFields });

  it('stays if a client sent it', () => {
    expect(pod(sent(['nodeName']))).toEqual({
      spec,
      changes: [],
      chosen: { ...chosen, isKept: true },
    });
  });

  it('is removed if a binding set it', () => {
    const binding = sent(['nodeName'], { subresource: 'binding' });
    expect(pod(sent(['containers']), binding)).toEqual({ spec: {}, changes: ['unscheduled'] });
  });

  it('is removed and named without managedFields', () => {
    expect(pod()).toMatchObject({ changes: ['unscheduled'], chosen: { ...chosen, isKept: false } });
  });

  it('is not named for another kind with that field', () => {
    expect(edited('ResourceSlice', spec)).toEqual({ spec, changes: [] });
  });
});

it.each([
  ['clusterIP', true, /^a keeps its clusterIP x\..* remove spec.clusterIP and spec.clusterIPs/],
  ['nodeName', true, /^a keeps its nodeName x\. That Node must exist/],
  ['nodeName', false, /^a had the nodeName x\..* set spec.nodeName/],
] as const)('says what to do about a %s (kept: %s)', (field, isKept, text) => {
  expect(describeChosenValue({ field, value: 'x', isKept }, 'a')).toMatch(text);
});

describe("the expressions that the API server added to a Pod's selectors", () => {
  const labels = { rev: '2', tenant: 'a' };
  const expression = (key: string, operator: string, value: string) => ({
    key,
    operator,
    values: [value],
  });

  it('are removed from each kind of term, even if the label has changed since', () => {
    const specWith = (labelSelector: JsonObject) => {
      const term = { matchLabelKeys: ['rev'], labelSelector };
      const terms = {
        requiredDuringSchedulingIgnoredDuringExecution: [term],
        preferredDuringSchedulingIgnoredDuringExecution: [{ podAffinityTerm: term }],
      };
      const affinity = { podAffinity: terms, podAntiAffinity: terms };
      return { affinity, topologySpreadConstraints: [term] };
    };
    const stored = specWith({ matchExpressions: [expression('rev', 'In', '1')] });
    expect(edited('Pod', stored, { labels })).toEqual({
      spec: specWith({}),
      changes: ['expressionsRemoved'],
    });
  });

  it("leave the author's own expressions", () => {
    const specWith = (matchExpressions: JsonObject[]) => {
      const keys = { matchLabelKeys: ['zone', 'rev'], mismatchLabelKeys: ['tenant'] };
      const term = { ...keys, labelSelector: { matchExpressions } };
      return {
        affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } },
      };
    };
    const own = [
      expression('zone', 'In', 'north'),
      expression('tenant', 'NotIn', 'system'),
      expression('rev', 'NotIn', '0'),
      expression('app', 'In', 'web'),
    ];
    const stored = specWith([...own, expression('tenant', 'NotIn', 'a')]);
    expect(edited('Pod', stored, { labels }).spec).toEqual(specWith(own));
  });
});

describe('a claim that has an owner', () => {
  const POD = { apiVersion: 'v1', kind: 'Pod', name: 'web-0' };
  const ownedBy = (owner: JsonObject) => ({ metadata: { ownerReferences: [owner] } });
  const CLAIM = 'PersistentVolumeClaim';

  it('is left out if it belongs to an ephemeral volume', () => {
    expect(whyLeftOut(found(CLAIM, 'web-0-scratch', ownedBy(POD)))).toBe('ephemeralClaim');
  });

  it.each([
    ['the user names it', found(CLAIM, 'web-0-scratch', ownedBy(POD), { reason: 'object' })],
    ['a StatefulSet is scaled down', found(CLAIM, 'data-web-0', ownedBy(POD))],
    ['its owner is no Pod', found(CLAIM, 'web-0-data', ownedBy({ ...POD, kind: 'ConfigMap' }))],
    ['its owner is custom', found(CLAIM, 'web-0-data', ownedBy({ ...POD, apiVersion: 'a.io/v1' }))],
    ['it is no claim', found('ConfigMap', 'web-0-settings', ownedBy(POD))],
  ])('is printed if %s', (_, object) => {
    expect(whyLeftOut(object)).toBeUndefined();
  });
});
