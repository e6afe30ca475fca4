import { describe, expect, it } from 'vitest';
import { readSaved } from '../../../webview/panel/state/savedState';
import { initialState } from '../../../webview/panel/state/state';
import { emptyQuery } from '../../../webview/panel/query/query';

const read = (saved: unknown) =>
  readSaved({ getState: () => saved, setState: () => undefined, postMessage: () => undefined });

describe('the saved state', () => {
  const query = {
    ...emptyQuery,
    labelSelector: 'app=nginx',
    readMode: 'pages',
    limit: '7',
  } as const;

  it('is restored unchanged', () => {
    const saved = { query, tab: 'token', tokenText: 'eyJ2', details: true };
    expect(read(saved)).toEqual(saved);
    const { details, ...older } = saved;
    expect(read(older)).toEqual({ ...older, details: !details });
  });

  it.each([
    undefined,
    null,
    5,
    'x',
    [],
    {},
    { query: null, tokenText: '' },
    { query, tab: 'rows' },
  ])('is ignored if it is %j', (saved) => {
    expect(read(saved)).toBeUndefined();
  });

  it.each([
    { limit: 5 },
    { resource: null },
    { continueToken: {} },
    { skipUnreadable: 'yes' },
    { readMode: 'quickly' },
    { resourceVersionMatch: 'Roughly' },
  ])('falls back to the default for the invalid field %j', (wrong) => {
    const saved = read({ query: { ...query, ...wrong }, tab: 'x', tokenText: '' });
    const [name = ''] = Object.keys(wrong);
    const restored = { ...query, [name]: emptyQuery[name as keyof typeof emptyQuery] };
    expect(saved).toEqual({ query: restored, tab: 'rows', tokenText: '', details: false });
    expect(initialState(saved).query).toEqual(restored);
  });

  it('ignores unknown fields and __proto__', () => {
    const query: unknown = JSON.parse('{ "__proto__": { "limit": "9" }, "other": 1 }');
    expect(read({ query, tokenText: '' })?.query).toEqual(emptyQuery);
  });
});
