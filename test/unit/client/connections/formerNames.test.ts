import { expect, it } from 'vitest';
import { FormerNames } from '#client/connections/formerNames';
import { FakeMemory } from '../support';

/** `a=1 b=2/x` has the names a and b. The second has the endpoint 2 and the root /x. */
const settingsOf = (text: string) =>
  [...text.matchAll(/(\w+)=(\d)(\/\w+)?/g)].map(([, name = '', endpoint = '', root]) => ({
    name,
    endpoints: [endpoint],
    ...(root && { root }),
  }));

// Each list is one state of settings.json. The page opens on a in the first, and `!` is a reload.
it.each([
  [['a=1', 'b=1'], 'b'],
  [['a=1', 'b=1', 'b=1 a=2'], 'b'],
  [['a=1', 'b=1 a=2'], 'b'],
  [['a=1', '! b=1 a=2'], 'b'],
  [['a=1', '', 'b=1 a=2'], 'b'],
  [['a=1 b=2', 'b=1 a=2'], 'b'],
  [['a=1 b=2', 'b=1 c=2'], 'b'],
  [['a=1/x b=1/y', 'b=1/x a=1/y'], 'b'],
  [['a=1 b=2', 'a=2'], 'a (removed)'],
  [['a=1', '', 'a=2'], 'a (removed)'],
  [['a=1', '', '!', 'a=2'], 'a (removed)'],
  [['a=1', '', 'a=1'], 'a'],
  [['a=1', 'a=2'], 'a'],
  [['a=1', '! a=2'], 'a'],
  [['a=1', 'a=1 b=1'], 'a'],
  [['a=1 b=1', 'b=1'], 'a'],
])('finds the connection of a page after the settings %j under %s', (states, expected) => {
  const memory = new FakeMemory();
  let state = states[0]!;
  const start = () => new FormerNames(memory, () => settingsOf(state));
  let names = start();
  const page = names.keep({ kind: 'etcd', id: 'a' });
  for (state of states) {
    if (state.startsWith('!')) names = start();
    names.follow();
  }
  expect(names.resolve(page).id).toBe(expected);
});

it('takes only one of the renames that have no time', async () => {
  const memory = new FakeMemory();
  await memory.update('etcdList.formerNames', [
    ['a', 'b'],
    ['b', 'c'],
  ]);
  const names = new FormerNames(memory, () => settingsOf('b=1 c=2'));
  expect(names.resolve({ kind: 'etcd', id: 'a' }).id).toBe('b');
});

it('keeps one page for a context when an etcd of its name is removed', () => {
  const names = new FormerNames(new FakeMemory(), () => []);
  const context = { kind: 'context', id: 'a' } as const;
  const before = names.keep(context);
  names.noteRemoved('a');
  expect(names.keep(context)).toEqual(before);
});
