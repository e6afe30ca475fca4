import { describe, expect, it } from 'vitest';
import { typographic } from '#common/input/typography';
import { shownMessage } from '#selectors/language/firstSentence';
import { openDocument } from '#selectors/language/openDocument';
import { applyEdits } from '#common/sourceText/mappedText';

it('names typographic characters and their plain equivalents', () => {
  expect(typographic('\u00a0')).toEqual({ name: 'a no-break space', plain: ' ' });
  expect(typographic('\u201d')).toEqual({ name: 'a curly quote', plain: '"' });
  expect(typographic('\u2013')).toEqual({ name: 'a dash', plain: '-' });
  expect(typographic('-')).toBeUndefined();
});

const analyzed = (uri: string, text: string) =>
  openDocument({ uri, languageId: '', text, isNamed: true })!
    .analyze()
    .diagnostics.filter(({ code }) => code !== 'assumed-namespace');

const PLAIN = 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\n  labels:\n    app: web\n';

describe('text copied from a web page', () => {
  it.each([
    ['name: web', 'name:\u00a0web', 'Replace a no-break space: YAML needs plain characters here.'],
    [
      '  name: web',
      '\u00a0\u00a0name: web',
      'Replace a no-break space: YAML needs plain characters here.',
    ],
    ['name: web', 'name\uff1aweb', 'Replace a wide colon: YAML needs plain characters here.'],
    [
      'app: web',
      'app: \u201cweb\u201d',
      '"\u201cweb\u201d" is not a valid label value: it contains a curly quote.',
    ],
    [
      'app: web',
      'app: web\u00a0',
      '"web\u00a0" is not a valid label value: it contains a no-break space.',
    ],
  ])('is explained and fixed in a manifest: %j as %j', (plain, copied, sentence) => {
    const text = PLAIN.replace(plain, copied);
    const [first] = analyzed('a.yaml', text);
    expect(shownMessage(first!, text)).toContain(sentence);
    expect(applyEdits(text, first!.fixes[0]!.edits)).toBe(PLAIN);
  });

  it.each([
    ['kubectl get pods\u00a0-A', 'Replace a no-break space with a plain space'],
    ['kubectl\u00a0get\u00a0pods', 'Replace a no-break space: a request needs plain characters.'],
    ['\u001b[32mkubectl get pods\u001b[0m', 'Replace a colour code'],
    ['kubectl get pods \u2013A', 'Replace the dash'],
    ['kubectl get pods -A -l \u201capp=web\u201d', 'Curly quotes are not allowed in a selector.'],
    [
      'kubectl get pods -A --field-selector \u201cstatus.ready=true\u201d',
      'Curly quotes are not allowed in a selector.',
    ],
    ["kubectl get pods -A -l 'app=$(APP)'", '`$(APP)` was not replaced before this selector'],
    [
      'kubectl get events -A --field-selector type=warning',
      'Values are compared exactly. Did you mean Warning?',
    ],
  ])('is explained in a command: %j', (text, sentence) => {
    const found = analyzed('a.etcdlist', text);
    expect(found.map((each) => shownMessage(each, text)).join('\n')).toContain(sentence);
  });
});
