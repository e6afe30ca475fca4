import { expect, it, vi } from 'vitest';
import { completesBySchema } from '#client/language/schemaCompletion';

interface Inspected {
  readonly defaultValue?: unknown;
  readonly globalValue?: unknown;
}

const vscode = vi.hoisted(() => ({
  schemas: undefined as Inspected | undefined,
  completion: undefined,
}));

vi.mock('vscode', () => ({
  workspace: {
    getConfiguration: () => ({
      inspect: () => vscode.schemas,
      get: () => vscode.completion,
    }),
  },
}));

it.each<[string, Inspected | undefined, unknown, boolean]>([
  ['no extension declares the setting', undefined, undefined, false],
  ['the user set it for a missing extension', { globalValue: {} }, true, false],
  ['an extension declares it', { defaultValue: {} }, true, true],
  ['an extension declares it, with no completion setting', { defaultValue: {} }, undefined, true],
  ['its completion is off', { defaultValue: {}, globalValue: {} }, false, false],
])('detects schema completion from the settings: %s', (_, schemas, completion, expected) => {
  Object.assign(vscode, { schemas, completion });
  expect(completesBySchema()).toBe(expected);
});
