import type { Position, TextDocument } from 'vscode';
import { expect, it, vi } from 'vitest';
import { MetricHovers } from '#client/reports/metrics/metricHover';
import { languages } from '#test/vscode/fake';
import { FakeServer, FakeSource } from '../../support';

vi.mock('vscode', () => import('#test/vscode/fake'));

const { registerHoverProvider } = languages;

const TEXT = [
  'up 1',
  'apiserver_storage_list_total{resource="pods"} 2',
  'apiserver_storage_list_total{resource="nodes"} 3',
  'etcd_requests_total{operation="list",type="pods"} 4',
];

function setup(answer: unknown = { markdown: 'words' }) {
  const server = new FakeServer({ 'etcdList/hoverMetric': () => answer });
  const hovers = new MetricHovers(server, () => undefined);
  hovers.setLanguages(['plaintext']);
  const provider = registerHoverProvider.mock.lastCall?.[1];
  let reads = 0;
  const document = {
    uri: { toString: () => 'file:///x' },
    version: 1,
    lineAt: (line: number) => ({ text: TEXT[line], range: line }),
    getText: () => {
      reads++;
      return TEXT.join('\n');
    },
  } as unknown as TextDocument;
  const hover = (line: number) =>
    provider?.provideHover(document, { line } as unknown as Position, new FakeSource().token);
  return { server, hovers, hover, reads: () => reads };
}

it('sends only the lines of the same resource, and reads a document once', async () => {
  const { server, hover, reads } = setup();
  expect(await hover(1)).toMatchObject({ contents: { value: 'words' }, range: 1 });
  expect(await hover(3)).toMatchObject({ contents: { value: 'words' }, range: 3 });
  expect(server.asked.map(({ params }) => params)).toEqual([
    { lines: [TEXT[1], TEXT[3]], index: 0 },
    { lines: [TEXT[1], TEXT[3]], index: 1 },
  ]);
  expect(reads()).toBe(1);
});

it('sends no request for other lines, and trusts no link', async () => {
  const { server, hover, reads } = setup();
  expect(await hover(0)).toBeUndefined();
  expect([server.asked, reads()]).toEqual([[], 0]);
  const shown = (await hover(1)) as unknown as {
    readonly contents: { readonly isTrusted?: unknown };
  };
  expect(shown.contents.isTrusted).toBeUndefined();
});

it('shows nothing when the server returns no hover', async () => {
  expect(await setup(null).hover(1)).toBeUndefined();
});

it('registers for metrics files and the configured languages', () => {
  const dispose = vi.fn();
  registerHoverProvider.mockReturnValueOnce({ dispose });
  const { hovers } = setup();
  hovers.setLanguages(['log']);
  expect(dispose).toHaveBeenCalled();
  expect(registerHoverProvider.mock.calls[1]?.[0]).toEqual([
    { pattern: '**/*.{prom,metrics}' },
    { language: 'log' },
  ]);
});
