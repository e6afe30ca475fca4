/** A check that passes a limit says so, or has no such limit. */
import { resolve } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { checkFile } from '#selectors/checks/checkFile';
import { coverSelectors } from '#selectors/checks/coverage';
import { ObjectIndex } from '#selectors/language/across/objectIndex';
import { Search } from '#selectors/language/across/search';
import { Builds } from '#selectors/language/kustomize/builds';
import { MAX_OVERLAYS, Overlays } from '#selectors/language/kustomize/overlays';
import { openDocument } from '#selectors/language/openDocument';
import { codes, deployment, object, service, type Files } from './support';

interface Limits {
  readonly index?: number;
  readonly build?: number;
}

/** Each finding as `FILE CODE`, and the state of each selector. */
async function checkWith(files: Files, limits: Limits = {}) {
  const index = new ObjectIndex(limits.index);
  const analyzed = Object.entries(files).map(([file, text]) => {
    const path = resolve('/repo', file);
    const analysis = openDocument({ uri: path, languageId: '', text })!.analyze();
    index.set(path, analysis.summary);
    return { file, path, analysis };
  });
  const builds = new Builds(index, undefined, limits.build);
  const [found, states]: [string[], string[]] = [[], []];
  for (const { file, path, analysis } of analyzed) {
    const known = { place: { index, path }, builds };
    const checked = await checkFile(analysis, known);
    found.push(...checked.diagnostics.map(({ code }) => `${file} ${code}`));
    states.push(...coverSelectors(checked, known, checked.diagnostics, {}).map((it) => it.state));
  }
  return { found, states };
}

/** Runs a check in which each comparison counts as all that are allowed. */
async function withoutComparisons<T>(check: () => Promise<T>): Promise<T> {
  const spy = vi.spyOn(Search.prototype, 'isExhausted', 'get');
  spy.mockImplementation(function (this: Search) {
    return this.comparisons > 0;
  });
  return check().finally(() => spy.mockRestore());
}

const times = (length: number, make: (i: number) => string): string =>
  Array.from({ length }, (_, i) => make(i)).join('');

const budget = (name: string, selector: string): string =>
  object(
    'policy/v1',
    'PodDisruptionBudget',
    name,
    `maxUnavailable: 1, selector: {matchLabels: {${selector}}}`,
  );

const CART = deployment('cart', 'app: cart') + service('cart', 'app: cart');
const BASE = { 'base/kustomization.yaml': 'resources: [all.yaml]', 'base/all.yaml': CART };
const RELABEL = 'labels: [{pairs: {app: till}, includeTemplates: true}]';
const BROKEN = { ...BASE, 'prod/kustomization.yaml': `resources: [../base]\n${RELABEL}` };

describe('a Kustomize build', () => {
  it('is checked up to its limit of objects', async () => {
    const { found, states } = await checkWith(BROKEN, { build: 2 });
    expect(found).toContain('prod/kustomization.yaml selects-no-pod');
    expect(found.join()).not.toContain('not-checked');
    expect(states).toEqual(['withFinding', 'withFinding']);
  });

  it('is not checked with one object more', async () => {
    expect(await checkWith(BROKEN, { build: 1 })).toEqual({
      found: ['prod/kustomization.yaml not-checked'],
      states: ['notChecked', 'notChecked'],
    });
  });

  it('keeps its findings if only another of its bases is too large', async () => {
    const { found, states } = await checkWith(
      {
        ...BASE,
        'big/kustomization.yaml': 'resources: [all.yaml]',
        'big/all.yaml': times(4, (i) => deployment(`w${i}`, `w: w${i}`)),
        'prod/kustomization.yaml': `resources: [../base, ../big]\n${RELABEL}`,
      },
      { build: 3 },
    );
    expect(found).toContain('prod/kustomization.yaml not-checked');
    expect(states).toEqual(['withFinding', ...Array<string>(5).fill('notChecked')]);
  });

  it.each([
    ['a remote base', 'resources: [../base, https://example.com/more]'],
    ['a chart', 'resources: [../base]\nhelmCharts: [{name: more}]'],
    ['nothing else', 'resources: [../base]'],
  ])('is not too large with %s', async (_, text) => {
    expect(await checkWith({ ...BASE, 'prod/kustomization.yaml': text })).toEqual({
      found: [],
      states: ['matched', 'matched'],
    });
  });

  it('is not checked with too many kustomizations', async () => {
    const empty = Array.from({ length: MAX_OVERLAYS }, (_, i) => `part${i}`);
    const { found, states } = await checkWith({
      ...BASE,
      ...Object.fromEntries(empty.map((name) => [`${name}/kustomization.yaml`, 'resources: []'])),
      'kustomization.yaml': `resources: [${empty.join()}, base]`,
    });
    expect(found).toEqual(['kustomization.yaml not-checked']);
    expect(states).toEqual(['notChecked', 'notChecked']);
  });

  it('is checked if it only shares a base with one that has too many kustomizations', async () => {
    const empty = Array.from({ length: MAX_OVERLAYS }, (_, i) => `part${i}`);
    const { found } = await checkWith({
      'all/kustomization.yaml': `resources: [${empty.join()}, ../base]`,
      ...Object.fromEntries(
        empty.map((name) => [`all/${name}/kustomization.yaml`, 'resources: []']),
      ),
      ...BROKEN,
    });
    expect(found.filter((it) => it.endsWith('not-checked'))).toEqual([
      'all/kustomization.yaml not-checked',
    ]);
    expect(found).toContain('prod/kustomization.yaml selects-no-pod');
  });

  it('follows a base that includes itself only for the first of its overlays', async () => {
    const spy = vi.spyOn(Overlays.prototype, 'at');
    onTestFinished(() => spy.mockRestore());
    const { found } = await checkWith({
      'base/kustomization.yaml': 'resources: [../base]',
      'dev/kustomization.yaml': 'resources: [../base]',
      'prod/kustomization.yaml': 'resources: [../base]',
    });
    expect(found).toContain('prod/kustomization.yaml not-checked');
    expect(spy.mock.calls.length).toBeLessThan(2 * (MAX_OVERLAYS - 1));
  });

  it('counts a base once, however many of its parts use it', async () => {
    const parts = Array.from({ length: MAX_OVERLAYS / 2 }, (_, i) => `part${i}`);
    const { found } = await checkWith({
      'kustomization.yaml': `resources: [${parts.join()}]`,
      ...Object.fromEntries(
        parts.map((name) => [`${name}/kustomization.yaml`, 'resources: [../base]']),
      ),
      'base/kustomization.yaml': 'resources: []',
    });
    expect(found).toEqual([]);
  });

  it('is not checked with too many comparisons', async () => {
    const { found } = await withoutComparisons(() => checkWith(BROKEN));
    expect(found).toContain('prod/kustomization.yaml not-checked');
  });

  it('says so if its comparisons end before they confirm a finding', async () => {
    const files = {
      ...BASE,
      'base/all.yaml': CART + budget('a', 'app: cart') + budget('b', 'app: cart'),
    };
    expect((await checkWith(files)).found).toEqual(['base/all.yaml overlapping-budgets']);
    const spy = vi.spyOn(Search.prototype, 'isExhausted', 'get');
    // A build is searched under the path of its kustomization.
    spy.mockImplementation(function (this: Search) {
      return this.path.endsWith('kustomization.yaml');
    });
    const { found } = await checkWith(files).finally(() => spy.mockRestore());
    expect(found).toEqual(['base/all.yaml not-checked']);
  });
});

it('marks a file without selectors that the full index leaves out', async () => {
  const pod = '{apiVersion: v1, kind: Pod, metadata: {name: a, labels: {app: cart}}}';
  expect((await checkWith({ 'pod.yaml': pod })).found).toEqual([]);
  expect((await checkWith({ 'pod.yaml': pod }, { index: 1 })).found).toEqual([
    'pod.yaml not-checked',
  ]);
});

it("marks a file whose comparisons end in a patch's target", async () => {
  const patch = 'patches: [{path: p.yaml, target: {labelSelector: app=cart}}]';
  const files = { 'kustomization.yaml': `resources: [a.yaml]\n${patch}`, 'a.yaml': CART };
  const index = new ObjectIndex();
  const [analysis] = Object.entries(files).map(([file, text]) => {
    const each = openDocument({ uri: resolve('/repo', file), languageId: '', text })!.analyze();
    index.set(resolve('/repo', file), each.summary);
    return each;
  });
  const place = { index, path: resolve('/repo/kustomization.yaml') };
  const { diagnostics } = await withoutComparisons(() => checkFile(analysis!, { place }));
  expect(diagnostics).toMatchObject([{ code: 'not-checked' }]);
});

describe('a budget of many workloads', () => {
  const many = times(30, (i) => deployment(`w${i}`, `app: w${i}, team: shop`, `app: w${i}`));

  it('overlaps another budget in the last of them', () => {
    const text = many + budget('one', 'app: w29') + budget('all', 'team: shop');
    expect(codes({ 'a.yaml': text })).toEqual(['overlapping-budgets']);
  });

  it('is reported for a Job that comes after them', () => {
    const pods = 'template: {metadata: {labels: {team: shop}}, spec: {containers: [{name: a}]}}';
    const text = many + object('batch/v1', 'Job', 'sweep', pods) + budget('all', 'team: shop');
    expect(codes({ 'a.yaml': text })).toEqual(['budget-selects-job']);
  });
});

it("does not compare a budget's copies for each of its workloads", async () => {
  const spy = vi.spyOn(Search.prototype, 'isExhausted', 'get');
  spy.mockImplementation(function (this: Search) {
    return this.comparisons > 2000;
  });
  const { found } = await checkWith({
    'budget.yaml': budget('all', 'team: shop'),
    'copies.yaml': times(100, () => budget('all', 'team: shop')),
    'workloads.yaml': times(100, (i) => deployment(`app${i}x`, `team: shop, app: a${i}`)),
  }).finally(() => spy.mockRestore());
  expect(found.filter((each) => each.startsWith('budget.yaml'))).toEqual([]);
});

it('stops going through the workloads of a budget that has no other near it', async () => {
  const spy = vi.spyOn(Search.prototype, 'selectorsOf');
  onTestFinished(() => spy.mockRestore());
  const searchesWith = async (count: number): Promise<number> => {
    spy.mockClear();
    const workloads = times(count, (i) => deployment(`app${i}x`, `team: shop, app: a${i}`));
    await checkWith({ 'all.yaml': budget('all', 'team: shop') + workloads });
    return spy.mock.calls.filter(([, purpose]) => purpose === 'budget').length;
  };
  expect(await searchesWith(60)).toBe(await searchesWith(30));
});
