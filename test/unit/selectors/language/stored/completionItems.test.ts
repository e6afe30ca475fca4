import { describe, expect, it } from 'vitest';
import { customFieldTransform } from '#engine/kube/fields/fieldLabels';
import {
  completionItems,
  type StoredNames,
  type CompletionItem,
} from '#selectors/language/stored/completionItems';
import type { CompletionContext } from '#selectors/language/model';
import { indexOf, times } from './support';

const span = { start: 5, end: 9 };

function spot(more: Partial<CompletionContext>): CompletionContext {
  return {
    kind: 'labelKey',
    span,
    typed: '',
    target: { resource: 'pods', namespace: 'web' },
    key: '',
    alreadyUsed: [],
    choices: [],
    encoding: 'plain',
    ...more,
  };
}

const objects = [
  ...times(1203, { labels: { app: 'web', tier: 'a' }, fields: { 'status.phase': 'Running' } }),
  { labels: { app: 'api', 'example.com/x': 'true' }, fields: { 'status.phase': 'Running' } },
  ...times(96, { labels: { tier: 'b' }, fields: { 'status.phase': 'Pending' } }),
];
const index = indexOf(objects);
const sample = indexOf(objects, { total: 40_000 });

const known = (more: Partial<StoredNames> = {}): StoredNames => ({
  index,
  namespaces: [],
  customResources: [],
  ...more,
});

const shown = (offers: readonly CompletionItem[]) =>
  offers.map(({ label, detail }) => [label, detail]);
const offered = (more: Partial<CompletionContext>, from: StoredNames = known()) =>
  shown(completionItems(spot(more), from));

describe('label completion', () => {
  it('offers the stored keys with their counts, most frequent first', () => {
    const items = completionItems(spot({}), known());
    expect(shown(items)).toEqual([
      ['tier', '1,299 of 1,300 Pods'],
      ['app', '1,204 of 1,300 Pods'],
      ['example.com/x', '1 of 1,300 Pods'],
    ]);
    expect(items.map(({ sortText }) => sortText)).toEqual(['0000', '0001', '0002']);
    expect(items[1]).toMatchObject({ edit: { span, text: 'app' }, filterText: 'app' });
  });

  it('scales the counts of a sample to all objects', () => {
    expect(offered({}, known({ index: sample }))).toEqual([
      ['tier', 'nearly all Pods'],
      ['app', 'about 37,000 Pods'],
      ['example.com/x', '1 of 1,300 sampled Pods'],
    ]);
  });

  it('offers the values of the key, except those in use', () => {
    expect(offered({ kind: 'labelValue', key: 'app' })).toEqual([
      ['web', '1,203 of 1,300 Pods'],
      ['api', '1 of 1,300 Pods'],
    ]);
    expect(offered({ kind: 'labelValue', key: 'app', alreadyUsed: ['web'] })).toEqual([
      ['api', '1 of 1,300 Pods'],
    ]);
    expect(offered({ kind: 'labelValue', key: 'gone' })).toEqual([]);
  });

  it('offers nothing without an index', () => {
    expect(offered({}, known({ index: undefined }))).toEqual([]);
    expect(offered({ kind: 'labelValue', key: 'app' }, known({ index: undefined }))).toEqual([]);
  });

  it('encodes the inserted text for its context', () => {
    const at = (
      encoding: CompletionContext['encoding'],
      kind: CompletionContext['kind'],
      key = '',
    ) =>
      completionItems(
        spot({ kind, key, typed: 'ex'.slice(0, key === '' ? 2 : 0), encoding }),
        known(),
      )[0];
    expect(at('percent', 'labelKey')).toMatchObject({
      label: 'example.com/x',
      filterText: 'example.com/x example.com%2Fx',
      edit: { text: 'example.com%2Fx' },
    });
    expect(at('yaml', 'labelValue', 'example.com/x')).toMatchObject({
      label: 'true',
      filterText: 'true',
      edit: { text: "'true'" },
    });
    expect(at('yamlDouble', 'labelValue', 'example.com/x')?.edit.text).toBe('true');
  });

  it('offers an empty value only where it can be quoted', () => {
    const from = known({ index: indexOf([{ labels: { canary: '' } }]) });
    const value = { kind: 'labelValue', key: 'canary' } as const;
    expect(completionItems(spot({ ...value, encoding: 'yaml' }), from)).toMatchObject([
      { label: "''", edit: { text: "''" } },
    ]);
    expect(offered(value, from)).toEqual([]);
  });

  it('skips invalid keys and values', () => {
    const from = known({
      index: indexOf([
        {
          labels: { 'a b': 'x', 'a\n': 'x', 'x:\u202ey': 'x', ok: 'v: 1', ['k'.repeat(2000)]: 'x' },
        },
      ]),
    });
    expect(offered({}, from)).toEqual([['ok', '1 of 1 Pod']]);
    expect(offered({ kind: 'labelValue', key: 'ok' }, from)).toEqual([]);
  });

  it('returns at most 200 items', () => {
    const labels = Object.fromEntries(Array.from({ length: 250 }, (_, i) => [`key-${i}`, 'x']));
    const from = known({ index: indexOf([{ labels }]) });
    const all = completionItems(spot({}), from);
    expect(all).toHaveLength(200);
    const alreadyUsed = Object.keys(labels).slice(0, 50);
    const rest = completionItems(spot({ alreadyUsed }), from);
    expect(rest).toHaveLength(200);
    expect(rest.some(({ label }) => alreadyUsed.includes(label))).toBe(false);
  });
});

describe('field completion', () => {
  it('offers the selectable fields with a summary of their stored values', () => {
    expect(offered({ kind: 'fieldName', typed: 'status' })).toEqual([
      ['status.phase', '2 values, most often Running'],
      ['status.podIP', ''],
      ['status.podIPs', ''],
      ['status.nominatedNodeName', ''],
    ]);
    const widgets = { resource: 'widgets.example.com', namespace: undefined };
    const fieldTransform = customFieldTransform(true, ['.spec.color']);
    const fields = { 'metadata.name': 'x', 'spec.color': 'red' };
    const custom = indexOf([{ fields }], {}, { fieldTransform });
    expect(offered({ kind: 'fieldName', target: widgets }, known({ index: custom }))).toEqual([
      ['metadata.name', 'always x'],
      ['spec.color', 'always red'],
    ]);
    expect(offered({ kind: 'fieldName', target: widgets }, known({ index: undefined }))).toEqual([
      ['metadata.name', ''],
      ['metadata.namespace', ''],
    ]);
    const choices = ['metadata.name', 'spec.size'].map((text) => ({ text, detail: '' }));
    const given = { kind: 'fieldName', target: widgets, choices } as const;
    expect(offered(given, known({ index: undefined }))).toEqual([
      ['metadata.name', ''],
      ['spec.size', ''],
    ]);
  });

  it('offers the stored values, then the other possible ones', () => {
    expect(offered({ kind: 'fieldValue', key: 'status.phase' })).toEqual([
      ['Running', '1,204 of 1,300 Pods'],
      ['Pending', '96 of 1,300 Pods'],
      ['Succeeded', '0 of 1,300 Pods'],
      ['Failed', '0 of 1,300 Pods'],
      ['Unknown', '0 of 1,300 Pods'],
    ]);
    expect(
      offered({ kind: 'fieldValue', key: 'status.phase', typed: 'F' }, known({ index: undefined })),
    ).toEqual([['Failed', '']]);
  });

  it('finds the values of a field by its alias', () => {
    const nodes = known({ index: indexOf([{ fields: { 'spec.nodeName': 'node-1' } }]) });
    expect(offered({ kind: 'fieldValue', key: 'spec.host' }, nodes)).toEqual([
      ['node-1', '1 of 1 Pod'],
    ]);
    expect(offered({ kind: 'fieldValue', key: 'spec.nope' }, nodes)).toEqual([]);
  });

  it('escapes the special characters of field selectors', () => {
    const odd = known({ index: indexOf([{ fields: { 'spec.nodeName': 'a,b=c\\' } }]) });
    const items = completionItems(spot({ kind: 'fieldValue', key: 'spec.nodeName' }), odd);
    expect(items).toMatchObject([{ label: 'a,b=c\\', edit: { text: 'a\\,b\\=c\\\\' } }]);
  });
});

describe('other completions', () => {
  it('offers resources by name and short name', () => {
    expect(offered({ kind: 'resource', typed: 'po' })[0]).toEqual(['pods', 'Pod, v1']);
    expect(offered({ kind: 'resource', typed: 'deploy' })[0]).toEqual([
      'deployments',
      'Deployment, apps/v1',
    ]);
    const widgets = { group: 'example.com', plural: 'widgets', otherNames: ['wg'] };
    const customResources = [{ ...widgets, namespaced: true, selectablePaths: [] }];
    for (const typed of ['wid', 'wg']) {
      const [first] = offered({ kind: 'resource', typed }, known({ customResources }));
      expect(first).toEqual(['widgets.example.com', 'custom resource']);
    }
    const events = offered({ kind: 'resource', typed: 'events' }).map(([text]) => text);
    expect(events.slice(0, 2)).toEqual(['events', 'events.events.k8s.io']);
  });

  it('offers the known namespaces', () => {
    const from = known({ namespaces: ['default', 'kube-system', 'web-prod'] });
    expect(offered({ kind: 'namespace' }, from)).toHaveLength(3);
    expect(offered({ kind: 'namespace', typed: 'sys' }, from)).toEqual([['kube-system', '']]);
  });

  it('offers operators, or the choices of the context', () => {
    const texts = (more: Partial<CompletionContext>) => offered(more).map(([text]) => text);
    expect(texts({ kind: 'labelOperator' })).toEqual(['=', '!=', 'in', 'notin', '==', '>', '<']);
    expect(texts({ kind: 'labelOperator', typed: '!' })).toEqual(['!=']);
    expect(texts({ kind: 'fieldOperator' })).toEqual(['=', '!=', '==']);
    const choices = [
      { text: 'In', detail: 'one of the values' },
      { text: 'NotIn', detail: 'none of the values' },
    ];
    expect(offered({ kind: 'labelOperator', choices })).toEqual([
      ['In', 'one of the values'],
      ['NotIn', 'none of the values'],
    ]);
    expect(texts({ kind: 'flag', choices, typed: 'no' })).toEqual(['NotIn']);
    expect(texts({ kind: 'choice', choices, alreadyUsed: ['In'] })).toEqual(['NotIn']);
  });
});
