/** Which prompts the user sees, and what is sent to the language server. */
import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { Uri } from 'vscode';
import { Metrics } from '#client/metrics/metrics';
import type { ReportSession, ReportTab } from '#client/reports/reportSession';
import { MAX_PART_LENGTH } from '#protocol/names';
import { FakeServer } from '../support';

class FakeUri {
  constructor(
    readonly scheme: string,
    readonly path: string,
  ) {}
  get fsPath(): string {
    return this.path;
  }
  toString(): string {
    return `${this.scheme}:${this.path}`;
  }
}

interface FakeWindow {
  editor: unknown;
  picked: string;
  dialogs: unknown[][];
  clipboard: string;
  opened: { uri: string; text: string }[];
  pageKeys: string[];
}

const vscode = vi.hoisted<FakeWindow>(() => ({
  editor: undefined,
  picked: '',
  dialogs: [],
  clipboard: '',
  opened: [],
  pageKeys: [],
}));

const executeCommand = vi.hoisted(() => vi.fn());

vi.mock('#client/reports/reportPages', () => ({
  ReportPages: class {
    readonly show;
    constructor(
      _extension: unknown,
      _kind: string,
      create: (subject: unknown, tab: ReportTab<unknown>) => ReportSession<unknown>,
    ) {
      this.show = (subject: unknown, key: string) => {
        vscode.pageKeys.push(key);
        return create(subject, { post: vi.fn(), close: vi.fn() }).refresh();
      };
    }
  },
}));

vi.mock('vscode', async () => {
  const { FakeSource } = await import('../support');
  const nothing = { dispose: () => undefined };
  const providers: { provideTextDocumentContent: (uri: unknown) => string }[] = [];
  const Uri = {
    parse: (text: string) => ({ path: decodeURIComponent(text.replace(/^[^:]*:/, '')) }),
    from: ({ scheme, path }: { scheme: string; path: string }) => ({
      toString: () => `${scheme}:${path}`,
    }),
    [Symbol.hasInstance]: (value: unknown) => value instanceof FakeUri,
  };
  return {
    Uri,
    commands: { executeCommand },
    Range: vi.fn(),
    EventEmitter: class {
      event = () => nothing;
      fire = () => undefined;
      dispose = () => undefined;
    },
    ViewColumn: { Beside: -2 },
    CancellationTokenSource: FakeSource,
    env: { clipboard: { readText: () => Promise.resolve(vscode.clipboard) } },
    languages: { registerHoverProvider: () => nothing },
    workspace: {
      registerTextDocumentContentProvider: (scheme: string, provider: (typeof providers)[0]) => {
        if (scheme === 'etcd-list-metrics') providers.push(provider);
        return nothing;
      },
      onDidCloseTextDocument: () => nothing,
      openTextDocument: (uri: { toString(): string }) => {
        const text = providers.at(-1)?.provideTextDocumentContent(uri) ?? '';
        vscode.opened.push({ uri: uri.toString(), text });
        return Promise.resolve({});
      },
      fs: { readFile: () => Promise.resolve(new TextEncoder().encode('up 1\n')) },
    },
    window: {
      get activeTextEditor() {
        return vscode.editor;
      },
      visibleTextEditors: [],
      showTextDocument: () => Promise.resolve(),
      showQuickPick: (items: { label: string }[]) =>
        Promise.resolve(items.find(({ label }) => label.includes(vscode.picked))),
      showOpenDialog: () => Promise.resolve(vscode.dialogs.shift()),
    },
  };
});

const file = (path: string, scheme = 'file') => new FakeUri(scheme, path);

function setup() {
  const server = new FakeServer({
    'etcdList/metrics': () => ({ text: '# TYPE m counter\nm 1\n' }),
    'etcdList/scrapePart': () => null,
    'etcdList/readMetrics': () => ({ name: 'read' }),
  });
  const connections = { ensureOpen: vi.fn(), nameOf: vi.fn(), contextParams: vi.fn() };
  const parts = { lsp: server, connections, panel: { explainQuery: vi.fn() } };
  const metrics = new Metrics(
    new FakeUri('file', '/extension') as unknown as Uri,
    parts,
    () => undefined,
  );
  const asked = (method: string) =>
    server.asked.filter((each) => each.method === method).map(({ params }) => params);
  return { metrics, server, asked };
}

beforeEach(() => {
  Object.assign(vscode, {
    editor: undefined,
    picked: '',
    dialogs: [],
    clipboard: '',
    opened: [],
    pageKeys: [],
  });
});

describe('reading metrics', () => {
  it.each([
    ['Kubeconfig context', 'etcdList.analyzeContext'],
    ['Extension metrics', 'etcdList.showMetrics'],
  ])('leaves the choice "%s" to its command', async (row, command) => {
    vscode.picked = row;
    await setup().metrics.readTexts(undefined);
    expect(executeCommand).toHaveBeenLastCalledWith(command);
    expect(vscode.pageKeys).toEqual([]);
  });

  it('lets the server read the file of a saved document', async () => {
    const { metrics, asked } = setup();
    vscode.editor = { document: { uri: file('/a/now.txt'), isDirty: false } };
    vscode.picked = 'now.txt';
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
    vscode.editor = { document };
    vscode.picked = 'now.txt';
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
    vscode.picked = 'Clipboard';
    vscode.clipboard = 'pasted';
    await metrics.readTexts(undefined);
    vscode.picked = 'Files';
    vscode.dialogs = [[file('/far/now.txt', 'vscode-vfs')]];
    await metrics.readTexts(undefined);
    expect(asked('etcdList/scrapePart')).toMatchObject([
      { name: 'the clipboard', text: 'pasted' },
      { name: 'now.txt', text: 'up 1\n' },
    ]);
  });

  it('asks for the older scrape, then the newer one', async () => {
    const { metrics, asked } = setup();
    vscode.picked = 'Two scrapes';
    vscode.dialogs = [[file('/old')], [file('/new')]];
    await metrics.readTexts(undefined);
    expect(asked('etcdList/readMetrics')).toMatchObject([
      { older: [{ path: '/old' }], newer: [{ path: '/new' }] },
    ]);
  });

  it('reuses a page only for the same files or the same text', async () => {
    const { metrics } = setup();
    for (const path of ['/a/now', '/a/now', '/b/now']) await metrics.readTexts(file(path));
    vscode.picked = 'Clipboard';
    for (vscode.clipboard of ['one', 'two']) await metrics.readTexts(undefined);
    expect(vscode.pageKeys.map((key) => vscode.pageKeys.indexOf(key))).toEqual([0, 0, 2, 3, 4]);
  });

  it('does not reuse the page of a text from before a reload, which has lost that text', async () => {
    Object.assign(vscode, { picked: 'Clipboard', clipboard: 'one' });
    for (const { metrics } of [setup(), setup()]) await metrics.readTexts(undefined);
    expect(new Set(vscode.pageKeys).size).toBe(2);
  });

  it('reads nothing when a prompt is dismissed', async () => {
    const { metrics, server } = setup();
    for (const [picked, dialogs] of [
      ['none of these', []],
      ['Files', []],
      ['Two scrapes', [[file('/old')]]],
    ] as const) {
      Object.assign(vscode, { picked, dialogs: [...dialogs] });
      await metrics.readTexts(undefined);
    }
    expect(server.asked).toEqual([]);
  });
});

describe('own metrics', () => {
  it('open as a document, or say that there are none yet', async () => {
    const { metrics, server } = setup();
    await metrics.show();
    server.answers['etcdList/metrics'] = () => ({ text: '# HELP m x\n# TYPE m counter\n' });
    await metrics.show();
    expect(vscode.opened.map(({ text }) => text)).toEqual([
      '# TYPE m counter\nm 1\n',
      '# No list has been run since the language server started.\n',
    ]);
    expect(vscode.opened[0]?.uri).toMatch(/^etcd-list-metrics:.*\/etcd LIST metrics\.txt$/);
  });
});
