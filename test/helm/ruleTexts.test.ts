/** The examples of the rules for charts. */
import { dirname } from 'node:path';
import { it } from 'vitest';
import { checkExample, examples } from '#test/lint/ruleExamples';
import { describeHelm } from './support';

describeHelm('the example of a rule', (helm) => {
  it.each(examples.filter(({ isChart }) => isChart))(
    'has $code on its wrong side, and nothing on the right one',
    (example) => checkExample(example, dirname(helm)),
  );
});
