import { describe, expect, it } from 'vitest';
import { queryNameOf, QueryFiles, runnable } from '#client/queries/place';
import { FakeServer } from '../support';
import { fileOf, request, uri } from './support';

const file = fileOf(request(), null, request());

function files(line: number | undefined, answer: unknown = file) {
  const server = new FakeServer({ 'etcdList/queries': () => answer });
  const cursor = line === undefined ? undefined : { uri, line };
  return { server, files: new QueryFiles(server, () => cursor) };
}

describe('choosing the query for a command', () => {
  it.each<[unknown, number | undefined]>([
    [{ uri, version: 1, index: 2 }, 2],
    // Keybindings and menus pass other arguments, or none.
    [undefined, 0],
    [{ fsPath: '/a' }, 0],
    [{ uri, version: 1, index: '2' }, 0],
    [null, 0],
  ])('uses the query of a code lens, else the one at the cursor: %j', async (argument, index) => {
    const chosen = await files(1).files.chosen(argument);
    expect(chosen).toEqual({ file, index });
  });

  it.each([
    [0, 0],
    [2, 0],
    [3, 1],
    [8, 2],
    [99, 2],
  ])('maps line %i to query %i', async (line, index) => {
    expect((await files(line).files.chosen(undefined)).index).toBe(index);
  });

  it.each([
    ['of a file that changed', 1, { uri, version: 2, index: 0 }, file, /has changed/],
    ['that is no longer there', 1, { uri, version: 1, index: 3 }, file, /has changed/],
    ['without an editor', undefined, undefined, file, /Open a query file first/],
    ['of a file that is not open', 1, undefined, null, /in an editor first/],
    ['in a file without any', 1, undefined, fileOf(), /Place the cursor in a query/],
  ])('refuses a query %s', async (_, line, argument, answer, sentence) => {
    await expect(files(line, answer).files.chosen(argument)).rejects.toThrow(sentence);
  });

  it('does not run a query with errors', () => {
    expect(runnable({ file, index: 2 }).request).toBe(file.queries[2]?.request);
    expect(() => runnable({ file, index: 1 })).toThrow(/Fix the errors/);
    expect([queryNameOf({ file, index: 0 }), queryNameOf({ file, index: 1 })]).toEqual([
      '"first"',
      'query 2',
    ]);
  });

  it('requests only the file for Run all', async () => {
    const { files: found, server } = files(1);
    expect(await found.file({ uri, version: 1, index: 0 })).toEqual(file);
    expect(await found.file(undefined)).toEqual(file);
    expect(server.asked.map(({ params }) => params)).toEqual([{ uri }, { uri }]);
    expect(await found.file({ uri, version: 1.5, index: 0 })).toEqual(file);
  });
});
