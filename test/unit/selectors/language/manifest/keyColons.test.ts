import { describe, expect, it } from 'vitest';
import { completionItems } from '#selectors/language/stored/completionItems';
import { applyEdits } from '#common/sourceText/mappedText';
import { ManifestFile } from '#selectors/language/manifest/manifestFile';
import { indexOf } from '../stored/support';
import { selects } from './support';

const index = indexOf([{ labels: { tier: 'db' } }]);
const HEAD = 'apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nspec:\n  podSelector:\n';

/** The text after accepting the only completion item at `|`. */
function completed(marked: string): string | undefined {
  const offset = marked.indexOf('|');
  const text = marked.slice(0, offset) + marked.slice(offset + 1);
  const spot = new ManifestFile(text).completionContextAt(offset);
  if (spot === undefined) return undefined;
  const items = completionItems(spot, { index, namespaces: [], customResources: [] });
  expect(items.map((offer) => offer.label)).toEqual(['tier']);
  return applyEdits(text, [items[0]!.edit]);
}

const inPolicy = (lines: string): string => `${HEAD}    ${lines.replaceAll('\n', '\n    ')}\n`;

describe('completing a map key', () => {
  it.each([
    ['alone', 'matchLabels:\n  ti|', 'matchLabels:\n  tier: '],
    ['after others', 'matchLabels:\n  a: b\n  ti|', 'matchLabels:\n  a: b\n  tier: '],
    ['before others', 'matchLabels:\n  ti|\n  a: b', 'matchLabels:\n  tier: \n  a: b'],
    ['on an empty line', 'matchLabels:\n  |\n  a: b', 'matchLabels:\n  tier: \n  a: b'],
    [
      'above a comment',
      'matchLabels:\n  ti|\n\n  # why\n  a: b',
      'matchLabels:\n  tier: \n\n  # why\n  a: b',
    ],
    ['before a comment', 'matchLabels:\n  ti| # why', 'matchLabels:\n  tier:  # why'],
    ['in braces', 'matchLabels: {ti|}', 'matchLabels: {tier: }'],
    ['in braces, before others', 'matchLabels: {ti|, a: b}', 'matchLabels: {tier: , a: b}'],
  ])('adds a colon: %s', (_where, marked, wanted) => {
    expect(completed(inPolicy(marked))).toBe(inPolicy(wanted));
    const broken = inPolicy(marked).replaceAll('\n', '\r\n');
    expect(completed(broken)).toBe(inPolicy(wanted).replaceAll('\n', '\r\n'));
  });

  it.each([
    ['in double quotes', 'matchLabels:\n  "ti|"', 'matchLabels:\n  "tier"'],
    ['in single quotes', "matchLabels:\n  'ti|'\n  a: b", "matchLabels:\n  'tier'\n  a: b"],
    ['in braces and quotes', 'matchLabels: {"ti|"}', 'matchLabels: {"tier"}'],
    ['that has one', 'matchLabels:\n  ti|: db', 'matchLabels:\n  tier: db'],
    ['that has one and no value', 'matchLabels:\n  ti|:', 'matchLabels:\n  tier:'],
    ['that has one after a space', 'matchLabels:\n  ti| : db', 'matchLabels:\n  tier : db'],
    ['in quotes that has one', 'matchLabels:\n  "ti|": db', 'matchLabels:\n  "tier": db'],
    ['in braces that has one', 'matchLabels: {ti|: db}', 'matchLabels: {tier: db}'],
    [
      'with one on the next line',
      'matchLabels:\n  ? ti|\n  : db',
      'matchLabels:\n  ? tier\n  : db',
    ],
    ['of an expression', 'matchExpressions:\n- key: ti|', 'matchExpressions:\n- key: tier'],
  ])('adds no colon to a key %s', (_where, marked, wanted) => {
    expect(completed(inPolicy(marked))).toBe(inPolicy(wanted));
  });

  it('offers nothing inside an unclosed quote', () => {
    expect(completed(inPolicy('matchLabels:\n  "ti|'))).toBeUndefined();
  });
});

describe('a key without a colon', () => {
  it.each([
    'matchLabels:\n  app: web\n  ti',
    'matchLabels:\n  ti\n  app: web',
    'matchLabels:\n  ti',
    'matchLabels: {ti}',
    'matchLabels: {app: web, ti}',
    'matchLabels:\n  ? ti',
    'matchLabels',
    'matchExpressions:\n- {key: a, operator: Exists}\n- ke',
    'matchExpressions:\n- key: a\n  operator: Exists\n  val',
  ])('adds no requirement and makes the selector unknown: %j', (lines) => {
    // `matchLabels` alone makes podSelector a string, so there is no selector at all.
    expect(selects(inPolicy(lines))).toEqual(lines === 'matchLabels' ? [] : ['pods -: -']);
    const { diagnostics, selectors } = new ManifestFile(inPolicy(lines)).analyze();
    // A half-typed key parses as a string where a map is expected.
    const others = diagnostics.filter(({ code }) => code !== 'syntax' && code !== 'request');
    expect(others.map(({ code }) => code)).toEqual(lines.endsWith('ti}') ? ['read-as-other'] : []);
    const keys = selectors.flatMap(({ requirements }) => requirements.map(({ key }) => key));
    expect(keys.filter((key) => key !== 'app' && key !== 'a')).toEqual([]);
  });

  it('does not affect a selector elsewhere in the document', () => {
    expect(selects(`${inPolicy('matchLabels:\n  app: web')}ap`)).toEqual(['pods -: app=web']);
    expect(selects('apiVersion: v1\nkind: Service\nspec:\n  selector\n')).toEqual([]);
  });

  it('turns off the template label check while it is among the labels', () => {
    const text = (labels: string): string =>
      `apiVersion: apps/v1\nkind: Deployment\nspec:\n  selector: {matchLabels: {app: web}}\n  template:\n    metadata:\n      labels:\n        tier: db\n${labels}    spec:\n      containers: [{name: a}]\n`;
    const codes = (of: string) =>
      new ManifestFile(of).analyze().diagnostics.map(({ code }) => code);
    expect(codes(text(''))).toEqual(['template-labels']);
    expect(codes(text('        ap\n'))).toEqual(['syntax']);
  });
});
