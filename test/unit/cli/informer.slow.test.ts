/** What `explain` and `audit` say of an informer's memory. `test/referee/heap.test.ts` checks the figures. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runApp } from '#cli/app';
import { systemClock } from '#common/time/clock';
import type { CheaperWay, InformerHeap } from '#explain/cost/model';
import { tempFolder } from '#test/tempFolder';
import { keptContext } from './support';

const folder = tempFolder();

function written(name: string, lines: readonly string[]): string {
  writeFileSync(join(folder, name), `${lines.join('\n')}\n`);
  return join(folder, name);
}

const scrape = written('metrics.txt', [
  'apiserver_resource_objects{group="",resource="secrets"} 30000',
  'apiserver_resource_size_estimate_bytes{group="",resource="secrets"} 120000000',
  'apiserver_resource_objects{group="",resource="configmaps"} 500',
  'apiserver_resource_size_estimate_bytes{group="",resource="configmaps"} 200000000',
  'apiserver_resource_objects{group="",resource="namespaces"} 100',
]);

async function run(...argv: string[]): Promise<{ printed: string; said: string }> {
  const kept = keptContext({ clock: systemClock, invocation: { program: 'etcd-list', argv } });
  expect(await runApp(argv, kept.context, '0')).toBe(0);
  return { printed: kept.rows.join(''), said: kept.notes.join('\n') };
}

describe('explain', () => {
  const SIZES = ['--keys=30000', '--object-size=4000'];
  const text = async (...words: string[]) => (await run('explain', ...words)).printed;
  const json = async (...words: string[]) =>
    JSON.parse(await text('-o', 'json', ...words)) as {
      informer?: InformerHeap;
      cheaper: CheaperWay[];
    };

  it.each([
    'secrets?resourceVersion=0&limit=500',
    'secrets?watch=1',
    'secrets?watch=1&resourceVersion=7',
    'secrets?watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true',
  ])('estimates the heap of all objects for %s', async (path) => {
    expect(await text(...SIZES, `GET /api/v1/${path}`)).toMatch(
      /(?:Informer +|\(informer\) of these objects )would hold ~160 MB of live Go heap, assuming typed\sGo structs\.?\n/,
    );
  });

  it('counts every page where etcd applies the limit', async () => {
    const { informer } = await json(...SIZES, 'GET /api/v1/events?resourceVersion=0&limit=500');
    expect(informer!.bytes!.likely).toBe(30_000 * informer!.bytesPerObject!.likely);
  });

  it('counts only the objects that match', async () => {
    const query = 'GET /api/v1/secrets?watch=1&labelSelector=a%3Db';
    expect(await text(...SIZES, '--match-rate=10%', query)).toContain('would hold ~16 MB of');
    expect(await text(...SIZES, query)).toMatch(/would hold ~5\.\d kB per object of/);
  });

  it.each([
    'GET /api/v1/secrets',
    'GET /api/v1/secrets?resourceVersion=7',
    'GET /api/v1/namespaces/a/secrets/b?resourceVersion=0',
    'DELETE /api/v1/namespaces/a/secrets?resourceVersion=0',
  ])('names no informer for %s', async (query) => {
    expect(await text('--verbose', ...SIZES, query)).not.toMatch(/^ {2}Informer|informer holds/m);
  });

  it('says that the memory is unknown without a size, and how to get it', async () => {
    const words = ['--keys=30000', 'GET /api/v1/secrets?watch=1&resourceVersion=7'];
    expect(await text(...words)).toMatch(/Informer .*: memory unknown\n.*add --object-size/);
    expect((await json(...words)).informer).toEqual({ form: 'typed' });
  });

  it('assumes that a custom resource is unstructured', async () => {
    expect(await text(...SIZES, 'GET /apis/example.com/v1/widgets?watch=1')).toContain(
      'assuming unstructured objects; typed need less',
    );
  });

  it.each(['resourceVersion=0', 'watch=1', 'watch=1&resourceVersion=7'])(
    'shows the heap of metadata, and none of a namespace or a selector, for %s',
    async (query) => {
      const { informer, cheaper } = await json('--metrics', scrape, `GET /api/v1/secrets?${query}`);
      const way = (name: string) => cheaper.find((each) => each.name === name)!;
      const all = informer!.bytes!.likely;
      // The resource's mean says nothing about the sizes in one namespace.
      expect(way('oneNamespace').informer).not.toHaveProperty('bytes');
      expect(way('oneNamespace').changes).not.toContain('An informer holds');
      expect(way('metadataOnly').changes).toContain('An informer holds');
      expect(way('metadataOnly').informer!.bytes!.likely).toBeLessThan(all / 3);
      expect(way('labelSelector').informer).toEqual({
        form: 'typed',
        bytesPerObject: informer!.bytesPerObject,
      });
    },
  );
});

describe('audit', () => {
  const log = (paths: readonly string[], more: object = {}): string =>
    written(
      'audit.log',
      paths.map((path, i) =>
        JSON.stringify({
          kind: 'Event',
          apiVersion: 'audit.k8s.io/v1',
          auditID: `w${i}`,
          stage: 'ResponseComplete',
          requestURI: path,
          verb: path.includes('watch=') ? 'watch' : 'list',
          user: { username: 'system:serviceaccount:acme:certs' },
          userAgent: 'acme-certs/v2.0.0',
          responseStatus: { code: 200 },
          requestReceivedTimestamp: '2026-03-09T10:00:00.000000Z',
          stageTimestamp: '2026-03-09T10:07:00.000000Z',
          ...more,
        }),
      ),
    );
  const WATCH = '/api/v1/secrets?watch=true&resourceVersion=7';
  const said = async (...words: string[]) => (await run('audit', ...words)).said;

  it('adds one note, and no finding, for the watches of a whole large resource', async () => {
    const file = log([WATCH, '/api/v1/secrets?watch=true']);
    const { printed } = await run('audit', file, '--keys=secrets=30000', '-o', 'json');
    const { findings, notes } = JSON.parse(printed) as { findings: unknown[]; notes: string[] };
    expect(findings).toEqual([]);
    expect(notes.filter((note) => note.includes('holds'))).toEqual([
      expect.stringContaining(
        'acme-certs probably holds all 30,000 secrets in memory (their size is unknown)',
      ),
    ]);
  });

  it('estimates the heap from known sizes, also of a few large objects', async () => {
    const file = log([WATCH, '/api/v1/configmaps?watch=true']);
    expect(await said(file, '--metrics', scrape)).toMatch(
      /all 500 configmaps in memory \(about 2\d0 MB[^]*all 30,000 secrets in memory \(about 160 MB/,
    );
  });

  it.each([
    ['a selector', `${WATCH}&labelSelector=a%3Db`, {}],
    ['a namespace', '/api/v1/namespaces/a/secrets?watch=true', {}],
    ['a list alone', '/api/v1/secrets?resourceVersion=0', {}],
    ['a small resource', '/api/v1/namespaces?watch=true', {}],
    ['a resource without a count', '/api/v1/pods?watch=true', {}],
    ['a refused watch', WATCH, { responseStatus: { code: 403 } }],
    ['kubectl', WATCH, { userAgent: 'kubectl/v1.34.3' }],
  ])('adds no note for %s', async (_, path, more) => {
    expect(await said(log([path], more), '--metrics', scrape)).not.toContain('holds');
  });

  it('shows three notes and counts the others', async () => {
    const names = ['secrets', 'pods', 'configmaps', 'services', 'events'];
    const file = log(names.map((name) => `/api/v1/${name}?watch=true&resourceVersion=7`));
    const notes = await said(file, ...names.map((name) => `--keys=${name}=20000`));
    expect(notes.match(/probably holds/g)).toHaveLength(3);
    expect(notes).toContain('2 more watches of a whole large resource');
  });

  it('replaces the program and a custom resource with --anonymize', async () => {
    const file = log(['/apis/acme.example/v1/vaults?watch=true&resourceVersion=7']);
    const words = [file, '--keys=vaults.acme.example=20000', '--anonymize', '-o', 'json'];
    const output = Object.values(await run('audit', ...words)).join('\n');
    expect(output).toMatch(/program-1.* probably holds all 20,000 resource-1\.group-1 in memory/);
    expect(output).not.toMatch(/acme|vaults/);
  });
});
