/** A list gets the same notes and cells in each front end. */
import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runCommand } from '#test/processes/inProcess';
import { listOnAnySource, rowsOf, useServer } from '#test/processes/lspClient';

const SHOP = '--snapshot=samples/shop.db';
const server = useServer();

const notesOf = async (words: string, input = ''): Promise<string> =>
  (await runCommand(words.split(' '), { input })).stderr;

async function listInPanel(path: string, query: Parameters<typeof listOnAnySource>[1]) {
  const client = await server.start();
  await client.request('etcdList/connectSnapshot', { path: resolve(path) });
  await listOnAnySource(client, query, { cells: true });
  const notices = client.events.flatMap(({ body }) => (body.kind === 'notice' ? body.text : []));
  return { notices, rows: rowsOf(client) };
}

describe.each([
  ['status.phase!=Running', 'misses Pods in CrashLoopBackOff'],
  ['status.phase=Running', 'includes Pods that kubectl shows'],
])('the note on %s', (fieldSelector, note) => {
  const list = `pods -A --field-selector=${fieldSelector}`;

  it('is the same in get, run, explain and the panel', async () => {
    const { notices } = await listInPanel('samples/shop.db', { resource: 'pods', fieldSelector });
    expect(notices).toEqual([expect.stringContaining(note)]);

    const line = `note: ${notices[0]}\n`;
    expect(await notesOf(`get ${list} ${SHOP}`)).toContain(line);
    expect(await notesOf(`run - ${SHOP}`, `list ${list}`)).toContain(line);
    expect(await notesOf(`explain ${list}`)).toContain(line);
  });

  it('stays out of a JSON receipt', async () => {
    expect(await notesOf(`get ${list} ${SHOP} --receipt=json`)).not.toContain(note);
    expect(await notesOf(`run - ${SHOP} --receipt=json`, `list ${list}`)).not.toContain(note);
  });
});

it.each([
  ['pods -l a=b -l c=d', 'only the last -l counts'],
  ['kettle', 'If you mean etcd keys'],
])('keeps the advice on get %s out of a JSON receipt', async (list, advice) => {
  expect(await notesOf(`get ${list} ${SHOP}`)).toContain(advice);
  expect(await notesOf(`get ${list} ${SHOP} --receipt=json`)).not.toContain(advice);
});

it('keeps a warning beside a JSON receipt', async () => {
  const list = 'pods -A --field-selector=metadata.namespace=shop --receipt=json';
  expect(await notesOf(`get ${list} ${SHOP}`)).toContain('lose or repeat');
});

it('has no note on the phase of a Namespace', async () => {
  expect(await notesOf('explain ns --field-selector=status.phase=Running')).not.toContain('Pods');
});

it.each([
  [`get pods --limit=5 --resource-version=7 ${SHOP}`, '--resource-version-match'],
  ['explain pods --limit=5 --resource-version=7', '--resource-version-match'],
  ['explain /api/v1/pods?limit=5&resourceVersion=7', 'resourceVersionMatch'],
  ['explain /api/v1/pods?limit=5&resourceVersion=7&watch=1', undefined],
  ['explain /api/v1/pods?limit=5&resourceVersion=7&resourceVersionMatch=Exact', undefined],
  ['explain /api/v1/pods?limit=5&resourceVersion=0', undefined],
  ['explain /api/v1/pods?resourceVersion=7', undefined],
])('names the option that unpins the revision of %s', async (words, option) => {
  expect(/For newer data add (\S+)=/.exec(await notesOf(words))?.[1]).toBe(option);
});

it('shows the cells of an encrypted object as unknown, in the panel as in get', async () => {
  const { rows } = await listInPanel('samples/secrets.db', { resource: 'secrets' });
  expect(new Set(rows.flatMap(({ cells }) => cells))).toEqual(new Set(['<unknown>']));

  const words = ['get', 'secrets', '-A', '--snapshot=samples/secrets.db', '-o', 'kubectl'];
  expect((await runCommand(words)).stdout).toMatch(/<unknown> +<unknown> +<unknown>/);
});
