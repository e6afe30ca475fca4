import { expect, it, vi } from 'vitest';
import { textToExplain } from '#client/commands/textToExplain';
import { window } from '#test/vscode/fake';
import { FakeServer, query } from '../support';

vi.mock('vscode', () => import('#test/vscode/fake'));
vi.mock('#client/common/notices', () => ({ askText: () => Promise.resolve('pasted') }));

const TOKEN = Buffer.from('{"v":"meta.k8s.io/v1","rv":7,"start":"a"}').toString('base64url');
const NO_REQUEST = { problem: 'It has no list request.', isOtherText: true };

function chosenText(text: string, reply: object, isEmpty = true): Promise<string | undefined> {
  const document = { lineAt: () => ({ text }), getText: () => text };
  Object.assign(window, {
    terminals: [],
    activeTextEditor: { document, selection: { isEmpty, active: { line: 0 } } },
  });
  return textToExplain(undefined, new FakeServer({ 'etcdList/pastedRequest': () => reply }));
}

it.each([
  ['charge failed: context deadline exceeded', NO_REQUEST],
  ['410 Gone', NO_REQUEST],
  [`continue: ${TOKEN}`, NO_REQUEST],
  ['08:00:01 path=/api/v1/pods', NO_REQUEST],
  ['kubectl get pods', { query }],
  ['kubectl get pods -l', { problem: 'The flag -l needs a value.' }],
])('takes the line at the cursor if it is %s', async (line, reply) => {
  expect(await chosenText(line, reply)).toBe(line);
});

it('asks for a paste if the line at the cursor has no answer', async () => {
  expect(await chosenText('replicas: 3', NO_REQUEST)).toBe('pasted');
});

it('takes a selection even if it has no answer', async () => {
  expect(await chosenText('replicas: 3', NO_REQUEST, false)).toBe('replicas: 3');
});
