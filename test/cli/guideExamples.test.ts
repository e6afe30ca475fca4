import { join } from 'node:path';
import { expect, it } from 'vitest';
import {
  guidesWithExamples,
  readGuide,
  updateExamples,
} from '../../generate/docs/examples/updateExamples';

const root = join(import.meta.dirname, '../..');

const example = (mark: string, command: string): string =>
  `<!-- ${mark} -->\n\n\`\`\`console\n$ ${command}\nold output\n\`\`\`\n`;

it.each(guidesWithExamples(root))('%s shows what its commands print', async (name) => {
  const guide = readGuide(root, name);
  expect(await updateExamples(root, guide), 'To update it, run: npm run docs').toBe(guide);
});

it('replaces an old output with the chosen lines', async () => {
  const guide = example('example lines=1', 'etcd-list demo --help');
  expect(await updateExamples(root, guide)).toMatch(/--help\nUsage: .*\n…\n```\n$/);
});

it.each([
  ['example', 'etcd-list lint missing.yaml', 'exited with 2, not 0'],
  ['example', 'etcd-list --help | head', 'one etcd-list command'],
  ['example line=1', 'etcd-list --help', 'Cannot read this example'],
  ['example lines=999', 'etcd-list --help', 'No line 999'],
])('refuses "%s" with "%s"', async (mark, command, error) => {
  await expect(updateExamples(root, example(mark, command))).rejects.toThrow(error);
});
