import { beforeEach, expect, it, vi } from 'vitest';
import { CompletionItem, Range } from 'vscode';
import { keepTyped } from '#client/language/keepTyped';
import { window } from '#test/vscode/fake';

vi.mock('vscode', () => import('#test/vscode/fake'));

function inserted(insertText: string, preselect = true) {
  const range = new Range(0, 6, 0, 6);
  const item = Object.assign(new CompletionItem(''), { insertText, preselect, range });
  keepTyped(item, '{app: }');
  return item.insertText;
}

beforeEach(() => {
  window.activeTextEditor = { selections: [{}] };
});

it.each([
  ['', '$1'],
  ['web', '${1:-web}'],
  ['{{ $.Values.app }}', '${1:-{{ \\$.Values.app \\}\\}}'],
])('reads the value from the line, and fills a gap with %j', (text, format) => {
  expect(inserted(text)).toEqual({ value: `\${TM_CURRENT_LINE/^.{6}(.*).{1}$/${format}/}` });
});

it('leaves a row alone that is not preselected', () => {
  expect(inserted('web', false)).toBe('web');
});

it('leaves the row alone with several cursors, whose lines differ', () => {
  window.activeTextEditor = { selections: [{}, {}] };
  expect(inserted('web')).toBe('web');
});
