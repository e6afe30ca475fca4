/** Which prompts the user sees, and what is sent to the language server. */
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { Uri } from 'vscode';
import { CancellationToken } from 'vscode-jsonrpc';
import { Metrics } from '#client/reports/metrics/metrics';
import type { ReportSession, ReportTab } from '#client/reports/reportSession';
import { MAX_PART_LENGTH } from '#protocol/names';
import { commands, env, pick, window, workspace } from '#test/vscode/fake';
import { FakeServer } from '../../support';

const pageKeys = vi.hoisted((): string[] => []);

vi.mock('#client/reports/reportPages', () => ({
  ReportPages: class {
    readonly show;
    constructor(
      _extension: unknown,
      _kind: string,
      create: (subject: unknown, tab: ReportTab<unknown>) => ReportSession<unknown>,
    ) {
      this.show = (subject: unknown, key: string) => {
        pageKeys.push(key);
        return create(subject, { post: vi.fn(), close: vi.fn() }).refresh();
      };
    }
  },
}));

vi.mock('vscode', () => import('#test/vscode/fake'));

const file = (path: string, scheme = 'file') => Uri.from({ scheme, path });

function setup() {
  const server = new FakeServer({
    'etcdList/metrics': () => ({ text: '# TYPE m counter\nm 1\n' }),
    'etcdList/scrapePart': () => null,
    'etcdList/readMetrics': () => ({ name: 'read' }),
  });
  const connections = { ensureOpen: vi.fn(), nameOf: vi.fn(), contextParams: vi.fn() };
  const parts = { lsp: server, connections, panel: { explainQuery: vi.fn() } };
  const metrics = new Metrics(file('/extension'), parts, () => undefined);
  const asked = (method: string) =>
    server.asked.filter((each) => each.method === method).map(({ params }) => params);
  return { metrics, server, asked };
}

beforeEach(() => {
  pageKeys.length = 0;
});

describe('reading metrics', () => {
  it.each([
    ['Kubeconfig context', 'etcdList.analyzeContext'],
    ['Extension metrics', 'etcdList.showMetrics'],
  ])('leaves the choice "%s" to its command', async (row, command) => {
    pick(row);
    await setup().metrics.readTexts(undefined);
    expect(commands.executeCommand).toHaveBeenLastCalledWith(command);
    expect(pageKeys).toEqual([]);
  });

  it('lets the server read the file of a saved document', async () => {
    const { metrics, asked } = setup();
    window.activeTextEditor = { document: { uri: file('/a/now.txt'), isDirty: false } };
    pick('now.txt');
    await metrics.readTexts(undefined);
    expect(asked('etcdList/readMetrics')).toEqual([
      {
        older: [],
        newer: [{ kind: 'file', path: '/a/now.txt' }],
        byServer: false,
      },
    ]);
    expect(asked('etcdList/scrapePart')).toEqual([]);
  });

  it('sends an unsaved document in parts', async () => {
    const { metrics, asked } = setup();
    const text = `${'x'.repeat(MAX_PART_LENGTH)}end`;
    const document = { uri: file('/a/now.txt'), isDirty: true, getText: () => text };
    window.activeTextEditor = { document };
    pick('now.txt');
    await metrics.readTexts(undefined);
    const parts = asked('etcdList/scrapePart') as {
      text: string;
      first: boolean;
      scrape: string;
    }[];
    expect(parts.map((part) => [part.text.length, part.first])).toEqual([
      [MAX_PART_LENGTH, true],
      [3, false],
    ]);
    expect(asked('etcdList/readMetrics')).toMatchObject([
      { newer: [{ kind: 'parts', scrape: parts[0]?.scrape }] },
    ]);
  });

  it('reads the clipboard and files on other file systems', async () => {
    const { metrics, asked } = setup();
    pick('Clipboard');
    env.clipboard.readText.mockResolvedValue('pasted');
    workspace.fs.readFile.mockResolvedValue(Buffer.from('up 1\n'));
    await metrics.readTexts(undefined);
    pick('Files');
    window.showOpenDialog.mockResolvedValueOnce([file('/far/now.txt', 'vscode-vfs')]);
    await metrics.readTexts(undefined);
    expect(asked('etcdList/scrapePart')).toMatchObject([
      { name: 'the clipboard', text: 'pasted' },
      { name: 'now.txt', text: 'up 1\n' },
    ]);
  });

  it('asks for the older scrape, then the newer one', async () => {
    const { metrics, asked } = setup();
    pick('Two scrapes');
    window.showOpenDialog
      .mockResolvedValueOnce([file('/old')])
      .mockResolvedValueOnce([file('/new')]);
    await metrics.readTexts(undefined);
    expect(asked('etcdList/readMetrics')).toMatchObject([
      { older: [{ path: '/old' }], newer: [{ path: '/new' }] },
    ]);
  });

  it('reuses a page only for the same files or the same text', async () => {
    const { metrics } = setup();
    for (const path of ['/a/now', '/a/now', '/b/now']) await metrics.readTexts(file(path));
    pick('Clipboard');
    for (const text of ['one', 'two']) {
      env.clipboard.readText.mockResolvedValue(text);
      await metrics.readTexts(undefined);
    }
    expect(pageKeys.map((key) => pageKeys.indexOf(key))).toEqual([0, 0, 2, 3, 4]);
  });

  it('does not reuse the page of a text from before a reload, which has lost that text', async () => {
    pick('Clipboard');
    env.clipboard.readText.mockResolvedValue('one');
    for (const { metrics } of [setup(), setup()]) await metrics.readTexts(undefined);
    expect(new Set(pageKeys).size).toBe(2);
  });

  it('reads nothing when a prompt is dismissed', async () => {
    const { metrics, server } = setup();
    for (const [picked, dialogs] of [
      ['none of these', []],
      ['Files', []],
      ['Two scrapes', [[file('/old')]]],
    ] as const) {
      pick(picked);
      for (const files of dialogs) window.showOpenDialog.mockResolvedValueOnce(files);
      await metrics.readTexts(undefined);
    }
    expect(server.asked).toEqual([]);
  });
});

describe('own metrics', () => {
  it('open as a document, or say that there are none yet', async () => {
    const { metrics, server } = setup();
    const providers = new Map(workspace.registerTextDocumentContentProvider.mock.calls);
    const texts: unknown[] = [];
    workspace.openTextDocument.mockImplementation((uri) => {
      const provider = providers.get('etcd-list-metrics');
      texts.push(provider?.provideTextDocumentContent(uri as Uri, CancellationToken.None));
      return Promise.resolve({});
    });
    await metrics.show();
    server.answers['etcdList/metrics'] = () => ({ text: '# HELP m x\n# TYPE m counter\n' });
    await metrics.show();
    expect(texts).toEqual([
      '# TYPE m counter\nm 1\n',
      '# No list has been run since the language server started.\n',
    ]);
    const uri = workspace.openTextDocument.mock.calls[0]![0] as Uri;
    expect(`${uri.scheme}:${uri.path}`).toMatch(/^etcd-list-metrics:.*\/etcd LIST metrics\.txt$/);
  });
});
