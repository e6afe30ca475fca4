/** Custom resources by every name that kubectl accepts, with their selectable fields and columns. */
import { afterAll, describe, expect, it } from 'vitest';
import { clusterUnderTest } from './cluster';
import { etcdList } from './etcdList';
import { kubectl, kubectlOutput } from './kubectl';

const under = await clusterUnderTest();

const WORDS = [
  'books',
  'Book',
  'bk',
  'bk.press',
  'book.press.example.com',
  'Book.v1.press.example.com',
  'presses.v1beta1.press.example.com',
  'deploy.app',
  'pods.v1.',
  'ip',
];

describe.skipIf(under === undefined)('names of resources', () => {
  if (under === undefined) return;
  const { cluster, api } = under;
  afterAll(() => {
    api.close();
  });
  const ours = async (args: readonly string[]): Promise<string> =>
    (await etcdList(cluster, ['get', ...args])).stdout;
  const theirs = (args: readonly string[]): Promise<string> =>
    kubectlOutput(cluster, ['get', ...args]);

  it.each(WORDS)('%s', async (word) => {
    const args = [word, '-A', '-o', 'name'];
    expect(await ours(args)).toBe(await theirs(args));
  });

  it.each(['ev', 'no', 'pods'])(
    'warns about the same short name conflicts as kubectl for %s',
    async (word) => {
      const warnings = ({ stderr }: { readonly stderr: string }): string[] =>
        [...stderr.matchAll(/short name .* could .*/g)].map(([text]) => text);
      const args = ['get', word, '-A', '-o', 'name'];
      expect(warnings(await etcdList(cluster, args))).toEqual(
        warnings(await kubectl(cluster, args)),
      );
    },
  );

  it('select by the fields that the definition declares', async () => {
    const args = ['books', '-A', '--field-selector=spec.pages=300', '-o', 'name'];
    expect(await ours(args)).not.toBe('');
    expect(await ours(args)).toBe(await theirs(args));
  });

  it('show the columns of the definition', async () => {
    const cells = (line = ''): string[] => line.trim().split(/ {2,}/);
    const args = ['books', '-A', '-o', 'wide'];
    const [kubectlHead, kubectlRow] = (await theirs(args)).split('\n').map(cells);
    const [head, row] = (await ours(args)).split('\n').map(cells);
    expect(head?.slice(-2)).toEqual(kubectlHead?.slice(-2));
    expect(row?.slice(-2)).toEqual(kubectlRow?.slice(-2));
  });
});
