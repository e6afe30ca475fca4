import { afterAll, describe, expect, it } from 'vitest';
import { isFull } from '#test/testSize';
import { failureText, isOwnDir, loadFiles, vectorsDir, type VectorFile } from './harness';
import { topicLines } from './language/report';
import { runForm, type FormRun } from './language/topic';
import { LANGUAGE_TOPICS } from './language/topics';

const dir = vectorsDir();
const files = loadFiles(dir);
const runs: FormRun[] = [];
const topics = LANGUAGE_TOPICS.filter(
  ({ topic }) => isOwnDir(dir) || files.some((file) => file.topic === topic),
);

/** At the quick size, each form runs half of a long file's cases. The halves alternate. */
function casesFor(file: VectorFile, form: number): VectorFile {
  if (isFull || !isOwnDir(dir) || file.cases.length < 100) return file;
  return { ...file, cases: file.cases.filter((_, index) => index % 2 === form % 2) };
}

/** At the quick size, each topic runs a quarter of the forms. The quarters rotate. */
function formsOf({ topic, forms }: (typeof topics)[number]) {
  if (isFull || !isOwnDir(dir) || forms.length < 8) return forms;
  const place = topics.findIndex((each) => each.topic === topic);
  return forms.filter((_, index) => index % 4 === place % 4);
}

describe.each(topics)('$topic through documents', (topic) => {
  const file = files.find((each) => each.topic === topic.topic);

  it.each(formsOf(topic))('as %s', (form) => {
    if (file === undefined || 'problem' in file) throw new Error('no vectors');
    const run = runForm(topic, form, casesFor(file, topic.forms.indexOf(form)));
    runs.push(run);
    expect(run.failures.slice(0, 20).map(failureText).join('\n')).toBe('');
    if (isOwnDir(dir)) expect(run.passed).toBeGreaterThan(0);
  });
});

afterAll(() => {
  console.log(topicLines(runs).join('\n'));
});
