/** `get -o kubectl` from a context, beside `kubectl get`. */
import { afterAll, describe, expect, it } from 'vitest';
import { runCommand } from '#test/processes/inProcess';
import { clusterUnderTest } from './cluster';
import { qualified } from './discovery';
import { kubectlOutput } from './kubectl';

const under = await clusterUnderTest();

/** The lines with single spaces, without ages and without the last `dropped` columns. */
function comparable(table: string, dropped = 0): string[] {
  return table
    .trimEnd()
    .split('\n')
    .map((line) => line.replace(/\b(\d+[smhdy])+\b/g, 'AGE').split(/ +/))
    .map((words) =>
      words
        .slice(0, words.length - dropped)
        .join(' ')
        .trimEnd(),
    );
}

describe.skipIf(under === undefined)('-o kubectl on a context prints the table of kubectl', () => {
  if (under === undefined) return;
  const { cluster, api, resources } = under;
  afterAll(() => {
    api.close();
  });
  const onContext = (...args: string[]) =>
    runCommand(['get', ...args, `--kubeconfig=${cluster.api.kubeconfig}`]);

  it.each(resources.map(qualified))('%s', async (resource) => {
    const theirs = comparable(await kubectlOutput(cluster, ['get', resource, '-A']));
    expect(theirs.length).toBeGreaterThan(1);
    const served = await onContext(resource, '-A', '-okubectl');
    expect(comparable(served.stdout, 1)).toEqual(theirs);
  });

  it.each(['pods -n press --chunk-size=1', 'nodes rack-1'])('%s', async (line) => {
    const args = line.split(' ');
    const theirs = await kubectlOutput(cluster, ['get', ...args]);
    const ours = await onContext(...args, '-okubectl');
    expect(comparable(ours.stdout, 1)).toEqual(comparable(theirs));
  });

  it('works out the pages of a table whose rows the server sorts', async () => {
    const pagesOf = async (output: string): Promise<unknown> => {
      const args = ['flowschemas', '-l', '!none', '--limit=5', '--receipt=json', '-o', output];
      const { stderr } = await onContext(...args);
      const receipt = stderr.trimEnd().split('\n').at(-1)!;
      return (JSON.parse(receipt) as { workedOut: { etcd?: object } }).workedOut.etcd;
    };
    const pages = await pagesOf('kubectl');
    expect(pages).toMatchObject({ evaluated: 5 });
    expect(pages).toEqual(await pagesOf('json'));
  });
});
