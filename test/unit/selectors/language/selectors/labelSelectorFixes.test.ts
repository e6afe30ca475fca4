import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseLabelSelectorDetailed } from '#engine/kube/selectors/index';
import { proposeRepairs } from '#selectors/language/selectors/labelSelectorFixes';
import { applyEdits } from '#common/sourceText/mappedText';

/** The text after the first proposed repair. */
function repaired(text: string): string | undefined {
  const [first] = proposeRepairs(text);
  return first === undefined ? undefined : applyEdits(text, first.edits);
}

describe('repairs of common label selector mistakes', () => {
  it.each([
    ['app="nginx"', 'app=nginx'],
    ["app in ('a', 'b')", 'app in (a, b)'],
    ['app=\u201cnginx\u201d', 'app=nginx'],
    ['app\u00a0in (a)', 'app in (a)'],
    ['app IN (a,b)', 'app in (a,b)'],
    ['app NotIn (a)', 'app notin (a)'],
    ['app not in (a,b)', 'app notin (a,b)'],
    ['app in a', 'app in (a)'],
    ['app in a, b', 'app in (a, b)'],
    ['app in a,tier=b', 'app in (a),tier=b'],
    ['app in [a,b]', 'app in (a,b)'],
    ['app in (a,b', 'app in (a,b)'],
    ['app=(a,b)', 'app in (a,b)'],
    ['app == (a,b)', 'app in (a,b)'],
    ['app!=(a,b)', 'app notin (a,b)'],
    ['app: nginx', 'app=nginx'],
    ['app===nginx', 'app=nginx'],
    ['app<>nginx', 'app!=nginx'],
    ['!app=nginx', 'app!=nginx'],
    ['not app', '!app'],
    ['app=a && tier=b', 'app=a,tier=b'],
    ['app=a and tier=b', 'app=a,tier=b'],
    ['app=a;tier=b', 'app=a,tier=b'],
    ['app=a tier=b', 'app=a ,tier=b'],
    ['app=a,', 'app=a'],
    [',app=a', 'app=a'],
    ['app=a,,tier=b', 'app=a,tier=b'],
    ['size>=5', 'size>4'],
    ['size <= -1', 'size <0'],
    ['App.Example.com/Name=x', 'app.example.com/Name=x'],
    ['app=*', 'app'],
    ['app=web AND tier=db', 'app=web,tier=db'],
    ["app==='web'", 'app=web'],
    ['!cpu in (8)', 'cpu notin (8)'],
    ['app = "web" && ex.com/tier : db', 'app = web,ex.com/tier=db'],
  ])('%s becomes %s', (text, wanted) => {
    expect(parseLabelSelectorDetailed(wanted).error).toBeNull();
    expect(repaired(text)).toBe(wanted);
  });

  it.each(['app=nginx', '', 'app in (a,b),!c'])('leaves the valid selector %j alone', (text) => {
    expect(repaired(text)).toBeUndefined();
  });

  it.each([
    '=',
    '((((',
    'a=b=c=d',
    'app=a:b:c',
    'app=*ops',
    "app=d'or",
    '\0',
    `app=${'x'.repeat(64)}`,
  ])('offers nothing for %j, whose intent is unclear', (text) => {
    expect(proposeRepairs(text)).toEqual([]);
  });

  it('never throws, and returns sorted edits that give a valid selector', async () => {
    const piece = fc.constantFrom(
      ...['app', 'tier', ' ', ',', '=', '==', '!=', '!', 'in', 'IN', 'not', 'notin', '(', ')', '"'],
      ...['a', '>=5', '<', '&&', ';', ':', 'Ex.com/', '*', '[', ']', '\u00a0', '\0', '\ud800'],
    );
    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 12 }), (pieces) => {
        const text = pieces.join('');
        for (const { edits } of proposeRepairs(text)) {
          let at = 0;
          for (const { span } of edits) {
            expect(span.start).toBeGreaterThanOrEqual(at);
            expect(span.end).toBeGreaterThanOrEqual(span.start);
            at = span.end;
          }
          expect(at).toBeLessThanOrEqual(text.length);
          expect(parseLabelSelectorDetailed(applyEdits(text, edits)).error).toBeNull();
        }
      }),
    );
  });
});
