import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { applyEdits } from '#common/sourceText/mappedText';
import { similarLabelFixes } from '#selectors/language/stored/similarLabels';
import {
  selectorLensTitle,
  countMatches,
  requirementInlayHint,
  selectorHover,
  placesText,
} from '#selectors/language/stored/selectorHover';
import { escapeMarkdown } from '#selectors/language/tokenMarkdown';
import type { SelectorInfo } from '#selectors/language/model';
import { indexOf, requirement, site, times } from './support';
import { ManifestFile } from '#selectors/language/manifest/manifestFile';

const objects = [
  ...times(12, { labels: { app: 'nginx' }, fields: { 'spec.nodeName': 'node-1' } }),
  ...times(3, { labels: { app: 'api' } }),
  ...times(5, { labels: { tier: 'db' } }),
];
const index = indexOf(objects);
const nginx = site('app=nginx', [requirement('app', '=', ['nginx'])]);

/** Decodes the character references. */
const read = (markdown: string): string =>
  markdown.replace(/&#(\d+);/g, (_, code: string) => String.fromCharCode(Number(code)));

describe('the inlay hint of a requirement', () => {
  const hint = (text: Parameters<typeof requirement>, from = index) =>
    requirementInlayHint(requirement(...text), nginx, from);

  it('counts what the requirement alone matches', () => {
    expect(hint(['app', '=', ['nginx']])).toBe('(12 Pods)');
    expect(hint(['app', '!=', ['nginx']])).toBe('(8 Pods)');
    expect(hint(['app', 'exists'], indexOf(objects, {}, { namespace: undefined }))).toBe(
      '(15 Pods)',
    );
  });

  it('scales the count of a sample', () => {
    const sample = indexOf(objects, { total: 500 });
    expect(hint(['tier', 'exists'], sample)).toBe('(about 100 Pods)');
  });

  it('is left out if the sample supports no estimate', () => {
    const sample = indexOf(objects, { total: 500 });
    expect(hint(['zone', 'exists'], sample)).toBeUndefined();
    expect(hint(['zone', '!'], sample)).toBeUndefined();
    expect(
      hint(['tier', 'exists'], indexOf(objects, { total: 500, isFair: false })),
    ).toBeUndefined();
  });

  it('counts only fields that the resource supports', () => {
    const field = (key: string) => ({
      ...requirement(key, '=', ['node-1']),
      kind: 'field' as const,
    });
    expect(requirementInlayHint(field('spec.nodeName'), nginx, index)).toBe('(12 Pods)');
    expect(requirementInlayHint(field('spec.nope'), nginx, index)).toBeUndefined();
  });
});

describe('the code lens of a selector', () => {
  it('shows exact counts and the namespace when every object was read', () => {
    expect(selectorLensTitle(nginx, index)).toBe('12 of 20 Pods in web');
    expect(selectorLensTitle(nginx, indexOf(objects, {}, { namespace: undefined }))).toBe(
      '12 of 20 Pods in all namespaces',
    );
    expect(
      selectorLensTitle(nginx, indexOf(objects, {}, { namespace: undefined, namespaced: false })),
    ).toBe('12 of 20 Pods');
    expect(
      selectorLensTitle(
        site('app', [requirement('app', 'exists')]),
        indexOf(times(2, objects[0]!)),
      ),
    ).toBe('All 2 Pods in web');
    expect(selectorLensTitle(nginx, indexOf(times(1, objects[0]!)))).toBe('1 of 1 Pod in web');
    expect(selectorLensTitle(nginx, indexOf(times(4, {})))).toBe('None of 4 Pods in web');
    expect(selectorLensTitle(nginx, indexOf([]))).toBe('Nothing: there are no Pods in web');
  });

  it.each([
    [250, 250, 'About 2,100 of 4,210 Pods'],
    [16, 484, 'About 100 of 4,210 Pods'],
    [4, 496, '4 of 500 sampled Pods'],
    [499, 1, 'About 4,200 of 4,210 Pods'],
    [0, 500, 'None of 500 sampled Pods'],
    [500, 0, 'All 500 sampled Pods'],
  ])('scales a sample to all objects: %i and %i others', (matching, rest, text) => {
    const seen = [...times(matching, { labels: { app: 'nginx' } }), ...times(rest, {})];
    expect(selectorLensTitle(nginx, indexOf(seen, { total: 4210 }))).toBe(`${text} in web`);
  });

  it('shows nothing without an index, or for a selector with errors', () => {
    expect(selectorLensTitle(nginx, undefined)).toBeUndefined();
    expect(selectorLensTitle({ ...nginx, alternatives: undefined }, index)).toBeUndefined();
    const unknown = { ...nginx, alternatives: [{ labels: '', fields: 'spec.nope=x' }] };
    expect(selectorLensTitle(unknown, index)).toBeUndefined();
  });

  it('names the group of a custom resource without objects, since another may have that kind', () => {
    const none = indexOf([], {}, { fullName: 'pods.a.example' });
    expect(selectorLensTitle(nginx, none)).toBe('Nothing: there are no pods.a.example in web');
    expect(selectorLensTitle(site('', [], { emptyMeaning: 'all' }), none)).toBe(
      'Empty: selects all pods.a.example, but there are none in web',
    );
  });

  it('says what an empty selector means in its field', () => {
    const empty = (meaning: SelectorInfo['emptyMeaning']) =>
      selectorLensTitle(site('', [], { emptyMeaning: meaning }), index);
    expect(empty('all')).toBe('Empty: all 20 Pods in web');
    expect(selectorLensTitle(site('', [], { emptyMeaning: 'all' }), indexOf([]))).toBe(
      'Empty: selects all Pods, but there are none in web',
    );
    expect(empty('none')).toBe('Empty: selects nothing');
    expect(empty('own')).toBe('Absent: selects its own namespace');
    expect(empty('refused')).toBeUndefined();
    expect(empty('filled')).toBeUndefined();
    expect(empty('unknown')).toBeUndefined();
  });

  it('counts alternatives together, each object once', () => {
    const both = [
      { labels: 'app', fields: '' },
      { labels: 'app=nginx', fields: '' },
      { labels: '', fields: 'spec.host=node-1' },
    ];
    expect(countMatches({ ...nginx, alternatives: both }, index)).toBe(15);
    expect(countMatches({ ...nginx, alternatives: [] }, index)).toBe(0);
  });
});

describe('a hover', () => {
  it('describes each requirement with its count, and shows the total', () => {
    const selector = site('app!=nginx,tier notin (db,web),!gone', [
      requirement('app', '!=', ['nginx']),
      requirement('tier', 'notin', ['db', 'web']),
      requirement('gone', '!'),
      { ...requirement('spec.host', '=', ['node-1']), kind: 'field' },
    ]);
    expect(read(selectorHover(selector, index))).toBe(
      [
        'Selects 3 of 20 Pods in web by:',
        '',
        '- label **app** is anything but **nginx**; objects without the label match too: matches 8 Pods, 5 without the label',
        '- label **tier** is neither **db** nor **web**; objects without the label match too: matches 15 Pods, 15 without the label',
        '- label **gone** is missing: matches 20 Pods',
        '- field **spec.host** is **node-1**: matches 12 Pods',
      ].join('\n'),
    );
  });

  it('does not repeat the count of a single requirement', () => {
    expect(read(selectorHover(nginx, index))).toBe(
      'Selects 12 of 20 Pods in web by:\n\n- label **app** is **nginx**',
    );
    const others = site('app!=nginx', [requirement('app', '!=', ['nginx'])]);
    expect(read(selectorHover(others, index))).toMatch(/match too: 5 without the label$/);
  });

  it('says in a whole sentence that the namespace has no objects', () => {
    expect(read(selectorHover(nginx, indexOf([])))).toMatch(
      /^Selects nothing: there are no Pods in web\. It would select by:\n/,
    );
    const custom = indexOf([], {}, { fullName: 'pods.a.example' });
    expect(read(selectorHover(nginx, custom))).toContain('there are no pods.a.example in web');
  });

  it('says how a sample was taken', () => {
    expect(read(selectorHover(nginx, indexOf(objects, { total: 4210, unreadable: 2 })))).toContain(
      'Estimated from a sample of 20 of 4,210 Pods; 2 could not be read.',
    );
    expect(read(selectorHover(nginx, indexOf(objects, { total: 4210, isFair: false })))).toMatch(
      /^Selects an unknown number of 4,210 Pods in web.*They are not a random sample/s,
    );
  });

  it('says nothing of a sample that gave no count', () => {
    const unread = requirement('spec.size', '=', ['big'], { kind: 'field' });
    const alternatives = [{ labels: '', fields: 'spec.size=big' }];
    const sample = indexOf(objects, { total: 4210 });
    expect(selectorHover(site('', [unread], { alternatives }), sample)).not.toContain('sample');
  });

  it('works without an index', () => {
    const { target, ...rest } = nginx;
    expect(read(selectorHover({ ...rest, target }, undefined))).toBe(
      'Selects Pods by:\n\n- label **app** is **nginx**',
    );
    const nobody = { ...rest, target: { resource: undefined, namespace: undefined } };
    expect(read(selectorHover(nobody, undefined))).toContain('Selects objects by:');
  });

  it.each([
    ['all', 'Selects Pods. Here an empty selector selects all Pods.'],
    ['none', 'Selects Pods. Here an empty selector selects nothing.'],
    ['own', 'Selects Pods. Here a missing selector selects the namespace of this object.'],
    ['refused', 'Selects Pods. The API server refuses an empty selector here.'],
    ['filled', 'Selects Pods. It is empty, and the API server fills it in here.'],
  ] as const)('says what an empty selector means: %s', (meaning, text) => {
    expect(read(selectorHover(site('', [], { emptyMeaning: meaning }), index))).toBe(text);
  });

  it('says that a selector has errors instead of calling it empty', () => {
    const siteIn = (text: string) => new ManifestFile(text).analyze().selectors[0]!;
    const policy = 'apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nspec:\n  podSelector: ';
    const broken = siteIn(`${policy}{matchExpressions: [{key: a, operator: IN}]}\n`);
    expect(selectorLensTitle(broken, index)).toBeUndefined();
    expect(read(selectorHover(broken, index))).toBe(
      'Selects Pods. Contains errors or template expressions.',
    );
    const half = siteIn(
      `${policy}{matchLabels: {b: c}, matchExpressions: [{key: a, operator: IN}]}\n`,
    );
    expect(selectorLensTitle(half, index)).toBeUndefined();
    expect(read(selectorHover(half, undefined))).toContain(
      'Parts with errors or template expressions are not shown.',
    );
  });

  it('explains a null selector', () => {
    const textOf = (text: string) =>
      read(selectorHover(new ManifestFile(text).analyze().selectors[0]!, undefined));
    const monitor = 'apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nspec:\n  ';
    expect(textOf(`${monitor}serviceMonitorNamespaceSelector: null\n`)).toContain(
      'a missing selector',
    );
    const controller = 'apiVersion: v1\nkind: ReplicationController\nspec:\n  selector:\n';
    expect(textOf(controller)).toContain('the API server fills it in here');
  });

  it('escapes all text from the document and from etcd', () => {
    const evil = '[x](command:y) <img src=z> `a` **b**\n# c \u202e https://d.e';
    const stored = indexOf(
      [{ labels: { [`${evil}!`]: evil } }],
      {},
      {
        noun: { singular: evil, plural: evil },
        namespace: evil,
      },
    );
    const selector = site('a', [requirement(evil, '=', [evil])]);
    const markdown = selectorHover(selector, stored);
    const bare = markdown
      .replaceAll('**', '')
      .replaceAll(/^ *- /gm, '')
      .replaceAll(/&#\d+;/g, '');
    expect(bare).not.toMatch(/[[\]<>`*#!_~@\\\u202e]|:\/|\(c/);
    expect(markdown.split('\n').length).toBeLessThan(12);
  });

  it('shows at most fifty requirements', () => {
    const many = Array.from({ length: 1000 }, (_, i) => requirement(`k${i}`, 'exists'));
    const lines = selectorHover(site('k', many), undefined).split('\n');
    expect(lines).toHaveLength(53);
    expect(lines.at(-1)).toBe('- and 950 more');
  });
});

describe('a key or value that no object has', () => {
  const text = 'apq=nginx,app in (ngimx,api),tier=db';
  const at = (word: string) => {
    const start = text.indexOf(word);
    return { span: { start, end: start + word.length }, encoding: 'plain' as const };
  };
  const selector = site(text, [
    requirement('apq', '=', ['nginx'], { keyLocation: at('apq'), valueLocations: [at('nginx')] }),
    requirement('app', 'in', ['ngimx', 'api'], {
      keyLocation: at('app'),
      valueLocations: [at('ngimx'), at('api')],
    }),
    requirement('tier', '=', ['db'], { keyLocation: at('tier'), valueLocations: [at('db')] }),
  ]);

  it('gets a fix to the nearest stored one, with its count', () => {
    const fixes = similarLabelFixes(selector, index);
    expect(fixes.map(({ title, isPreferred }) => [title, isPreferred])).toEqual([
      ['Did you mean app? (15 Pods)', false],
      ['Did you mean nginx? (12 Pods)', false],
    ]);
    expect(fixes.map(({ edits }) => applyEdits(text, edits))).toEqual([
      'app=nginx,app in (ngimx,api),tier=db',
      'apq=nginx,app in (nginx,api),tier=db',
    ]);
  });

  it('shows the estimate of a sample in the fix, and the singular for one object', () => {
    expect(similarLabelFixes(selector, indexOf(objects, { total: 900 }))[0]?.title).toBe(
      'Did you mean app? (about 700 Pods)',
    );
    expect(similarLabelFixes(selector, indexOf([{ labels: { app: 'x' } }]))[0]?.title).toBe(
      'Did you mean app? (1 Pod)',
    );
  });

  it('gets no fix where the document cannot be edited', () => {
    const coarse = site(text, [requirement('apq', '=', ['nginx'])]);
    expect(similarLabelFixes(coarse, index)).toEqual([]);
    expect(read(selectorHover(coarse, index))).toContain(
      '    - Nothing read carries **apq**; near it: **app** (15)',
    );
  });

  it('gets a fix in a field value too, also under an alias of the field', () => {
    const place = at('nginx');
    const host = {
      ...requirement('spec.host', '=', ['node-2'], { valueLocations: [place] }),
      kind: 'field' as const,
    };
    expect(similarLabelFixes(site('', [host]), index).map(({ title }) => title)).toEqual([
      'Did you mean node-1? (12 Pods)',
    ]);
  });

  it('offers the similar key for a selector with one requirement', () => {
    const none = site('apq=nginx', selector.requirements.slice(0, 1));
    expect(similarLabelFixes(none, index)).toMatchObject([
      { title: 'Did you mean app? (15 Pods)' },
    ]);
  });
});

it.each([
  ['charts/queue.tgz-unpacked/a.yaml', `a.yaml:7 in ${join('charts/queue.tgz')}`],
  ['a.tgz-unpacked/b.tgz-unpacked/c.yaml', 'c.yaml:7 in b.tgz in a.tgz'],
  ['queue-unpacked/a.yaml', `${join('queue-unpacked/a.yaml')}:7`],
])('names a packed subchart, and the path inside it: %s', (file, shown) => {
  const start = { line: 7, column: 1 };
  const place = { path: resolve(file), start, end: start, message: 'Pod a' };
  expect(placesText([place], resolve('service.yaml'))).toBe(escapeMarkdown(`Pod a (${shown})`));
});
