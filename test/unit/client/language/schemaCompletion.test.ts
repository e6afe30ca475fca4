import { expect, it, vi } from 'vitest';
import { completesBySchema } from '#client/language/schemaCompletion';
import { workspace } from '#test/vscode/fake';

vi.mock('vscode', () => import('#test/vscode/fake'));

it.each<[string, object | undefined, unknown, boolean]>([
  ['no extension declares the setting', undefined, undefined, false],
  ['the user set it for a missing extension', { globalValue: {} }, true, false],
  ['an extension declares it', { defaultValue: {} }, true, true],
  ['an extension declares it, with no completion setting', { defaultValue: {} }, undefined, true],
  ['its completion is off', { defaultValue: {}, globalValue: {} }, false, false],
])('detects schema completion from the settings: %s', (_, schemas, completion, expected) => {
  workspace.getConfiguration.mockReturnValue({ inspect: () => schemas, get: () => completion });
  expect(completesBySchema()).toBe(expected);
});
