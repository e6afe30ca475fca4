import { expect, it } from 'vitest';
import { DeletionTally, tallyDeletions } from '#engine/sources/deletionTally';
import { deletionSentences } from '#protocol/wording/deletionText';

it('finds the commonest finalizer behind thousands of others, and marks its count as a bound', () => {
  const unique = Array.from({ length: 2000 }, (_, i) => ({ finalizers: [`a.example/${i}`] }));
  const common = Array.from({ length: 5 }, () => ({ finalizers: ['a.example/common'] }));
  const [sentence] = deletionSentences(tallyDeletions([...unique, ...common]));
  expect(sentence).toMatch(/^Of these, at least 5 have the finalizer a.example\/common, /);
  expect(sentence).toMatch(/and some have other finalizers$/);
});

it('marks the counts of a sample', () => {
  const tally = new DeletionTally();
  tally.add({ finalizers: ['a.example/guard'] }, 20.4);
  tally.add({ finalizers: [] }, 20.4);
  expect(deletionSentences(tally.deletions, true)).toEqual([
    'Of these, ~20 have the finalizer a.example/guard',
  ]);
});

it('has no sentence for objects without finalizers or conditions', () => {
  expect(deletionSentences(tallyDeletions([{ finalizers: [] }, { finalizers: [] }]))).toEqual([]);
});

it('escapes the names and messages of conditions', () => {
  const conditions = [{ name: 'A\u001b', message: 'b\u202e' }, { name: 'Silent' }];
  expect(deletionSentences(tallyDeletions([{ finalizers: ['c\n'], conditions }]))).toEqual([
    'It has the finalizer c\\n',
    'It has the condition A\\x1b: "b\\u202e"',
    'It has the condition Silent',
    expect.stringContaining('etcd-list get /registry/ -n NAME'),
  ]);
});
