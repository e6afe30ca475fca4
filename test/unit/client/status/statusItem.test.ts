import { beforeEach, expect, it, vi } from 'vitest';
import { Emitter } from '#client/common/emitter';
import type { ServerGone } from '#client/lsp/lspClient';
import { StatusItem } from '#client/status/statusItem';
import { StatusStore } from '#client/status/statusStore';
import type { ConnectionStatus } from '#protocol/status';
import { connected } from '../support';

const fake = vi.hoisted(() => ({
  TabInputWebview: class {
    constructor(readonly viewType: string) {}
  },
  show: vi.fn(),
  tabs: [] as { input: unknown }[],
  editor: undefined as object | undefined,
  onTabs: (): void => undefined,
  onEditor: (): void => undefined,
}));

vi.mock('vscode', () => ({
  MarkdownString: vi.fn(),
  StatusBarAlignment: {},
  TabInputWebview: fake.TabInputWebview,
  languages: {
    match: (_: unknown, { languageId }: { languageId: string }) =>
      languageId === 'etcdlist' ? 10 : 0,
  },
  window: {
    createStatusBarItem: () => ({ show: fake.show }),
    get activeTextEditor() {
      return fake.editor;
    },
    onDidChangeActiveTextEditor: (listener: () => void) => (fake.onEditor = listener),
    tabGroups: {
      all: [fake],
      onDidChangeTabs: (listener: () => void) => (fake.onTabs = listener),
    },
  },
}));

function start(): StatusStore {
  const lsp = {
    statusChanged: new Emitter<ConnectionStatus>(),
    serverGone: new Emitter<ServerGone>(),
  };
  const store = new StatusStore(lsp, false);
  new StatusItem(store);
  return store;
}

function edit(languageId: string, text: string): void {
  fake.editor = { document: { languageId, lineCount: 1, lineAt: () => ({ text }) } };
  fake.onEditor();
}

function openPage(viewType: string): void {
  fake.tabs = [{ input: new fake.TabInputWebview(`mainThreadWebview-${viewType}`) }];
  fake.onTabs();
}

beforeEach(() => {
  Object.assign(fake, { tabs: [], editor: undefined });
  fake.show.mockClear();
});

it('stays hidden in a project without Kubernetes', () => {
  start().set({ trusted: true });
  edit('typescript', 'apiVersion: "v1",');
  edit('json', '"apiVersion": "2023-01-01",');
  edit('yaml', 'apiVersion: 1');
  openPage('markdown.preview');
  expect(fake.show).not.toHaveBeenCalled();
});

it('appears with the first connection', () => {
  start().set({ status: connected });
  expect(fake.show).toHaveBeenCalledOnce();
});

it('appears when the panel opens', () => {
  start();
  openPage('etcdList.panel');
  expect(fake.show).toHaveBeenCalledOnce();
});

it('appears at once beside a restored panel', () => {
  openPage('etcdList.panel');
  fake.show.mockClear();
  start();
  expect(fake.show).toHaveBeenCalledOnce();
});

it.each([
  ['yaml', 'apiVersion: apps/v1'],
  ['etcdlist', 'list pods'],
])('appears with a Kubernetes file in %s', (language, text) => {
  start();
  edit(language, text);
  expect(fake.show).toHaveBeenCalledOnce();
});
