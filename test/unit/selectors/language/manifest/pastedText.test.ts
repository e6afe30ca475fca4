import { expect, it } from 'vitest';
import { found } from './support';

it.each([
  ['kubectl get pods \u2013l app=web', '\u2013', 'Replace the dash'],
  ['sudo kubectl get pods \u2014selector=app=web', '\u2014', 'Replace the dash'],
  ['kubectl get pods\u00a0-l app=web', '\u00a0', 'no-break space'],
])('names the pasted character in the CI step %j', (command, character, advice) => {
  expect(found(`run: ${command}\n`)).toEqual([
    ['no-effect', character, expect.stringContaining(advice)],
  ]);
});

it.each(['echo kubectl get pods \u2013l app=web', 'kubectl annotate pod a "note=1\u00a0kB"'])(
  'leaves %j alone',
  (command) => {
    expect(found(`run: ${command}\n`)).toEqual([]);
  },
);
