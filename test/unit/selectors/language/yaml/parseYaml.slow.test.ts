/** Values with unindented lines, which the Kubernetes parser accepts. */
import { expect, it } from 'vitest';
import { parseYaml } from '#selectors/language/yaml/parseYaml';
import { someOf } from '#test/testSize';

const values = [
  '"b\nc"',
  '"b\n"',
  "'b: x\nd: e'",
  '"b\n\nc d\ne: f"',
  '{\nx: y\n}',
  '[\nx, "y\nz"\n]',
  '"b\nc: \'x\n"',
];

it.each(someOf(values, 4))('reads many values such as %j in at most three passes', (value) => {
  const lines = (written: string): string =>
    Array.from({ length: 1_000 }, (_, i) => `  a${i}: ${written}\n`).join('');
  const steps = (text: string): number => {
    let count = 0;
    const trees = parseYaml(text, () => count++);
    expect(Array.isArray(trees) && trees.map(({ syntaxFault }) => syntaxFault)).toEqual([
      undefined,
    ]);
    return count;
  };
  const indented = steps(`data:\n${lines(value.replaceAll('\n', '\n    '))}`);
  expect(steps(`data:\n${lines(value)}`)).toBeLessThan(4 * indented);
});
