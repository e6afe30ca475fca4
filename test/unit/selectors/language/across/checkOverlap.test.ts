import { describe, expect, it } from 'vitest';
import { check, codes, deployment, object } from './support';

const WIDE = deployment('mail', 'app: shop');
const NARROW = deployment('till', 'app: shop, part: till');
const JOB = object(
  'batch/v1',
  'Job',
  'load',
  'template: {metadata: {labels: {app: shop}}, spec: {containers: [{name: a}]}}',
);

const autoscaler = (name: string, more = '', metadata = 'scaler'): string =>
  object(
    'autoscaling/v2',
    'HorizontalPodAutoscaler',
    metadata,
    `scaleTargetRef: {kind: Deployment, name: ${name}}${more}`,
  );

it('warns of two autoscalers for one workload, unless they may be alternatives', () => {
  const [cpu, memory] = [autoscaler('mail', '', 'cpu'), autoscaler('mail', '', 'memory')];
  expect(codes({ 'a.yaml': WIDE + cpu + memory })).toEqual(['autoscaler-counts-others']);
  expect(codes({ 'a.yaml': WIDE + cpu, 'b.yaml': memory })).toEqual([]);
  expect(codes({ 'a.yaml': WIDE + cpu + cpu })).toEqual([]);
});

describe("a workload whose selector matches another's Pods", () => {
  it('gets a remark, and the other gets none', () => {
    const found = check({ 'a.yaml': WIDE, 'b.yaml': NARROW });
    expect(found.map(({ code }) => code)).toEqual(['overlapping-workloads']);
    expect(found[0]!.message).toContain('Deployment till');
  });

  it.each([
    ['by default', autoscaler('mail'), 'autoscaler-counts-others'],
    ['by CPU', autoscaler('mail', ', metrics: [{type: Resource}]'), 'autoscaler-counts-others'],
    ['by a queue', autoscaler('mail', ', metrics: [{type: External}]'), 'overlapping-workloads'],
    ['the other workload', autoscaler('till'), 'overlapping-workloads'],
  ])('beside an autoscaler that scales %s', (_, scaler, code) => {
    expect(codes({ 'a.yaml': WIDE + NARROW, 'b.yaml': scaler })).toEqual([code]);
  });

  it.each(['Resource', 'External'])('stops both autoscalers with a metric of type %s', (type) => {
    const scalers = ['mail', 'till'].map((it) =>
      autoscaler(it, `, metrics: [{type: ${type}}]`, it),
    );
    const found = check({ 'a.yaml': WIDE + JOB + NARROW + scalers.join('') });
    expect(found.map(({ code }) => code)).toEqual(['autoscaler-counts-others']);
    expect(found[0]!.message).toMatch(/Deployment till .* both stop with AmbiguousSelector/);
  });

  it('gets only a remark if the autoscaler is in another namespace', () => {
    const text = (WIDE + NARROW).replaceAll(/name: (mail|till)/g, '$&, namespace: a');
    const scaler = autoscaler('mail', '', 'scaler, namespace: b');
    expect(codes({ 'a.yaml': text + scaler })).toEqual(['overlapping-workloads']);
  });

  it('is reported for a Job only if it is autoscaled', () => {
    expect(codes({ 'a.yaml': WIDE + JOB })).toEqual([]);
    expect(codes({ 'a.yaml': WIDE + JOB + autoscaler('mail') })).toEqual([
      'autoscaler-counts-others',
    ]);
  });

  it.each([
    ['in another folder', { 'a/a.yaml': WIDE, 'b/b.yaml': NARROW }],
    ['a copy of it', { 'a.yaml': WIDE, 'b.yaml': WIDE }],
    [
      'in another namespace',
      { 'a.yaml': deployment('a, namespace: a', 'x: z') + deployment('b, namespace: b', 'x: z') },
    ],
  ])('is not reported if the other is %s', (_, files) => {
    expect(codes(files)).toEqual([]);
  });

  it.each([
    ['pre-install', []],
    ['post-upgrade', ['autoscaler-counts-others']],
  ])('is reported for a %s hook only if that runs beside it', (hook, expected) => {
    const job = JOB.replace('name: load', `$&, annotations: {helm.sh/hook: ${hook}}`);
    expect(codes({ 'a.yaml': WIDE + job + autoscaler('mail') })).toEqual(expected);
  });

  it('is not reported if its own kustomization adds a label to the selector', () => {
    const files = (more: string) => ({
      'kustomization.yaml': 'resources: [a, b.yaml]',
      'a/kustomization.yaml': `resources: [a.yaml]\n${more}`,
      'a/a.yaml': WIDE,
      'b.yaml': NARROW,
    });
    expect(codes(files(''))).toEqual(['overlapping-workloads']);
    expect(codes(files('labels: [{pairs: {part: mail}, includeSelectors: true}]'))).toEqual([]);
  });

  it('is not reported if a template chooses one of the two', () => {
    const guarded = (text: string): string =>
      text.replace('---\n', '{{- if .Values.x }}\n') + '{{- end }}\n';
    expect(codes({ 'a.yaml': guarded(WIDE), 'b.yaml': guarded(NARROW) })).toEqual([]);
    expect(codes({ 'a.yaml': WIDE, 'b.yaml': guarded(NARROW) })).toEqual(['overlapping-workloads']);
  });
});
