import { expect, it, vi } from 'vitest';
import { editQuery } from '../../../../client/contexts/contextPrompts';

/** What the user picks and types, in order. */
const answers = vi.hoisted((): string[] => []);
vi.mock('vscode', () => ({
  window: {
    showQuickPick: (items: readonly { label: string }[]) => {
      const answer = answers.shift();
      return items.find(({ label }) => label.replace(/^\$\(.*\) /, '') === answer);
    },
    showInputBox: ({ validateInput }: { validateInput: (text: string) => unknown }) => {
      const accepted = answers.findIndex((text) => validateInput(text) === undefined);
      return answers.splice(0, accepted + 1).at(-1);
    },
  },
}));

const last = {
  context: 'prod',
  resource: 'pods',
  namespace: '',
  labelSelector: '',
  fieldSelector: '',
  limit: 100,
  continueToken: 'next',
};

it.each([
  [['Next page'], last],
  [['Run'], { ...last, continueToken: '' }],
  [['Limit', '', '0', '5001', '1e3', ' 7 ', 'Run'], { ...last, limit: 7, continueToken: '' }],
  // A changed query has no next page.
  [['Namespace', 'web', 'Next page'], undefined],
])('edits the last query with %j', async (given, query) => {
  answers.push(...given);
  expect(await editQuery(last)).toEqual(query);
  expect(answers).toEqual([]);
});
