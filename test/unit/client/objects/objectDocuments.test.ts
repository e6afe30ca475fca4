import { describe, expect, it, vi } from 'vitest';
import type { Uri } from 'vscode';
import { ObjectDocuments } from '#client/objects/objectDocuments';
import { FailureError } from '#protocol/messages/errors';
import { defaultQuery } from '#protocol/model';
import { commands, fire, Range, window, workspace } from '#test/vscode/fake';
import { connected, FakeServer, FakeSource, handle } from '../support';

vi.mock('vscode', () => import('#test/vscode/fake'));

const params = { key: '2f61', revision: '7', resource: 'pods', reveal: false, handle };
const object = {
  title: 'web/a.yaml',
  text: 'kind: Pod\n',
  warning: '',
  masked: false,
};

function setup(answer: (params: never, token: FakeSource['token']) => unknown = () => object) {
  const server = new FakeServer({ 'etcdList/openObject': answer });
  const source = new FakeSource();
  const documents = new ObjectDocuments(server, { status: { ...connected, connectionNumber: 4 } });
  const open = () => documents.open(params, source.token);
  return { documents, source, open };
}

const opened = () => workspace.openTextDocument.mock.calls.map(([uri]) => uri as Uri);

describe('ObjectDocuments', () => {
  it('opens each object under its own URI, even across sessions', async () => {
    for (const { documents, open } of [setup(), setup()]) {
      await open();
      const uri = opened().at(-1)!;
      expect(documents.provideTextDocumentContent(uri)).toBe('kind: Pod\n');
    }
    const [first, second] = opened();
    expect(String(first)).not.toBe(String(second));
    const restored = setup();
    expect(restored.documents.provideTextDocumentContent(first!)).toContain('earlier session');
  });

  it('names the source in the title, and never a connection that did not read the object', async () => {
    await setup().open();
    await setup().documents.open(
      { ...params, handle: { ...handle, name: 'old' } },
      new FakeSource().token,
    );
    expect(opened().map(({ path }) => path)).toEqual(['/web/a (prod).yaml', '/web/a (old).yaml']);
  });

  it('reads again only the objects that were opened by name on the connected cluster', () => {
    const { documents } = setup();
    const named = (cluster: string, source?: object | null) => ({
      scheme: 'etcd-list',
      query: JSON.stringify({ cluster, source, resource: 'pods', namespace: 'web', name: 'a' }),
    });
    const listed = { scheme: 'etcd-list', query: 'an id' };
    const own = [named('prod'), named('prod', handle.source)];
    const others = [named('old'), named('prod', { kind: 'snapshot', id: '/old/prod' }), listed];
    workspace.textDocuments = [...own, ...others].map((uri) => ({ uri }));
    const reread: Uri[] = [];
    documents.onDidChange((uri) => reread.push(uri));
    documents.rereadNamed();
    expect(reread).toEqual(own);
  });

  it('opens at the field that a search found, below the comments', async () => {
    const wholeText = 'kind: Pod\nmanagedFields: []\n';
    const found = { line: 1, isWhole: true };
    const { documents, open } = setup(() => ({ ...object, wholeText, found, warning: 'a\nb' }));
    await open();
    expect(documents.provideTextDocumentContent(opened()[0]!)).toContain(wholeText);
    expect(window.showTextDocument.mock.calls[0]).toMatchObject([
      {},
      { selection: { start: { line: 3 } } },
    ]);
  });

  it('offers the links that have a query, but only on the connection that read the object', async () => {
    const query = { ...defaultQuery, resource: 'events' };
    const links = {
      events: { query },
      owner: { whyNot: 'Pod a has no owner.' },
    };
    const { documents, open } = setup(() => ({ ...object, links }));
    await open();
    const uri = opened()[0]!;
    expect(documents.provideCodeLenses({ uri }).map(({ command }) => command)).toEqual([
      { title: 'Show Events', command: 'etcdList.followLink', arguments: [String(uri), 'events'] },
    ]);
    const follow = (name: string) => documents.linkedQuery(String(uri), name);
    expect(follow('events')).toEqual({ query, handle });
    expect(() => follow('owner')).toThrow('Open an object');
  });

  it('shows progress while it waits for etcd', async () => {
    const busy: unknown[] = [];
    window.withProgress.mockImplementation(({ title }, work) => {
      busy.push(title);
      return work({}, {}).finally(() => busy.pop());
    });
    const waiting = setup(() => new Promise(() => undefined));
    void waiting.open();
    await expect.poll(() => busy).toEqual(['Opening the stored object…']);
    busy.splice(0);
    const refusal = new FailureError({ code: 'etcd', sentence: 'Not reached.' });
    await expect(setup(() => Promise.reject(refusal)).open()).rejects.toThrow('Not reached.');
    await setup().open();
    expect(busy).toEqual([]);
  });

  it('opens no editor once it is cancelled, and passes the cancellation on', async () => {
    const tokens: unknown[] = [];
    const late = setup((_, token) => {
      tokens.push(token);
      late.source.cancel();
      return object;
    });
    await late.open();
    expect(tokens).toEqual([late.source.token]);
    expect(opened()).toEqual([]);
    const later = setup();
    workspace.openTextDocument.mockImplementation(() => {
      later.source.cancel();
      return Promise.resolve({});
    });
    await later.open();
    expect(opened()).toHaveLength(1);
    expect(window.showTextDocument).not.toHaveBeenCalled();
  });

  it('reveals values only over the connection that read the object', async () => {
    const asked: unknown[] = [];
    const { open } = setup((given) => {
      asked.push(given);
      if (asked.length > 1) {
        throw new FailureError({ code: 'badRequest', sentence: 'Changed [x](command:y).' });
      }
      return { ...object, title: 'web/[x](command:y).yaml', masked: true };
    });
    window.showInformationMessage.mockImplementation((_, action) => Promise.resolve(action));
    await open();
    await expect.poll(() => window.showErrorMessage).toHaveBeenCalledTimes(1);
    expect(asked).toEqual([params, { ...params, reveal: true }]);
    const said = [window.showInformationMessage, window.showErrorMessage].map(
      ({ mock }) => mock.calls[0]?.[0],
    );
    expect(said).toEqual(['Values of web/[x] (command:y) are masked.', 'Changed [x] (command:y).']);
  });

  it('reveals values from a code lens after the prompt is dismissed, and says so', async () => {
    const { documents, open } = setup(({ reveal }: { reveal: boolean }) => ({
      ...object,
      text: reveal ? 'password: x\n' : 'password: ***\n',
      masked: !reveal,
    }));
    window.showInformationMessage.mockResolvedValue(undefined);
    await open();
    const uri = opened()[0]!;
    const lenses = documents.provideCodeLenses({ uri });
    expect(lenses.map(({ command }) => command)).toEqual([
      { title: 'Reveal values', command: 'etcdList.revealValues', arguments: [String(uri)] },
    ]);
    await documents.reveal(String(uri));
    expect(documents.provideTextDocumentContent(uri)).toBe(
      '# Values of this Secret are revealed.\npassword: x\n',
    );
    expect(documents.provideCodeLenses({ uri })).toEqual([]);
    await expect(documents.reveal(String(uri))).rejects.toThrow('Open a Secret from a list');
    await expect(documents.reveal(undefined)).rejects.toThrow('Open a Secret from a list');
  });

  it('offers the command that reveals values only while the active editor masks some', async () => {
    const { documents, open } = setup(({ reveal }: { reveal: boolean }) => ({
      ...object,
      masked: !reveal,
    }));
    window.showInformationMessage.mockResolvedValue(undefined);
    await open();
    for (const uri of ['file:///a.yaml', String(opened()[0])]) {
      window.activeTextEditor = { document: { uri } };
      fire(window.onDidChangeActiveTextEditor);
    }
    await documents.reveal(undefined);
    expect(commands.executeCommand.mock.calls).toEqual(
      [false, true, false].map((isMasked) => ['setContext', 'etcdList.isMasked', isMasked]),
    );
  });

  it('has no lens for a document of an earlier session', async () => {
    await setup().open();
    expect(setup().documents.provideCodeLenses({ uri: opened()[0]! })).toEqual([]);
  });

  it.each([
    ['a Kubernetes object', { historyKey: '2f61' }, 7],
    ['the latest state after a compaction', { historyKey: '2f61', isCompacted: true }, 0],
  ])('offers the recovery of %s, also for its row', async (_, more, revision) => {
    const { documents, open, source } = setup(() => ({ ...object, ...more }));
    await open();
    const uri = opened()[0]!;
    expect(documents.provideCodeLenses({ uri }).at(-1)?.command).toEqual({
      title: 'Show manifests for recovery',
      command: 'etcdList.showRecovery',
      arguments: [String(uri)],
    });
    const subject = { key: '2f61', revision, handle };
    expect(documents.recoverySubject(String(uri))).toEqual(subject);
    expect(await documents.recoveryOfRow(params, source.token)).toEqual(subject);
  });

  it.each([
    ['on a context', {}],
    ['for a plain value', { historyKey: '2f61', text: 'hello\n' }],
  ])('offers no recovery %s', async (_, more) => {
    const { documents, open } = setup(() => ({ ...object, ...more }));
    await open();
    const uri = opened()[0]!;
    expect(JSON.stringify(documents.provideCodeLenses({ uri }))).not.toContain('recovery');
    expect(() => documents.recoverySubject(String(uri))).toThrow('Open an object of an etcd');
  });

  it.each([
    ['apiVersion: v1\nkind: PersistentVolume\n', true],
    ['apiVersion: v1\nkind: PersistentVolumeClaim\n', false],
    ['data:\n  a: |\n    kind: PersistentVolume\nkind: ConfigMap\n', false],
  ])('warns only above a volume: %j', async (text, warns) => {
    const { documents, open } = setup(() => ({ ...object, text }));
    await open();
    const warning =
      '# Creating a PersistentVolume from this\n# output can delete its data.\n' +
      '# Use "Show manifests for recovery" on\n# an etcd or a snapshot.\n';
    expect(documents.provideTextDocumentContent(opened()[0]!)).toBe(warns ? warning + text : text);
  });

  it('toggles managedFields from a code lens', async () => {
    const { documents, open } = setup(() => ({ ...object, wholeText: 'managedFields: []\n' }));
    await open();
    const uri = opened()[0]!;
    const titles = () => documents.provideCodeLenses({ uri }).map(({ command }) => command?.title);
    expect(titles()).toEqual(['Show managedFields']);
    documents.toggleManagedFields(String(uri));
    expect(documents.provideTextDocumentContent(uri)).toBe('managedFields: []\n');
    expect(titles()).toEqual(['Hide managedFields']);
    documents.toggleManagedFields(String(uri));
    expect(documents.provideTextDocumentContent(uri)).toBe(object.text);
    expect(() => {
      documents.toggleManagedFields('other');
    }).toThrow('This object has no managedFields.');
  });

  it('keeps no text of a document that could not be opened', async () => {
    const { documents, open } = setup();
    workspace.openTextDocument.mockRejectedValue(new Error('no editor'));
    await expect(open()).rejects.toThrow('no editor');
    expect(documents.provideTextDocumentContent(opened()[0]!)).toContain('earlier session');
  });
});

describe('comparing two revisions', () => {
  async function compare(answer: (asked: typeof params) => object) {
    const { documents, source } = setup(answer);
    await documents.compare(params, ['8', '9'], source.token);
    const [, left, right, title] = commands.executeCommand.mock.lastCall ?? [];
    const texts = () =>
      [left, right].map((uri) => documents.provideTextDocumentContent(uri as Uri) as string);
    return { documents, title, texts };
  }

  it('shows the older one on the left', async () => {
    const { title, texts } = await compare(({ revision }) => ({
      ...object,
      text: `tick: ${revision}`,
    }));
    expect([title, ...texts()]).toEqual(['web/a (prod, revision 8 ↔ 9)', 'tick: 8', 'tick: 9']);
  });

  it.each([
    ['a changed value', 'spec:\n  image: a\n', 'spec:\n  image: b\n', new Range(6, 0, 6, 0)],
    ['a removed last line', 'spec:\n  a: 1\n  b: 2', 'spec:\n  a: 1', new Range(6, 0, 6, 0)],
    ['a template', 'spec:\n  metadata: a\n', 'spec:\n  metadata: b\n', new Range(6, 0, 6, 0)],
    ['no such change', 'spec: {}\n', 'spec: {}\n', undefined],
  ])('opens at the first change outside metadata: %s', async (_, before, after, selection) => {
    const older = { text: `kind: Pod\nmetadata:\n  generation: 1\n${before}` };
    const newer = {
      text: `kind: Pod\nmetadata:\n  generation: 2\n  labels: {}\n${after}`,
      warning: 'It has changed.',
    };
    await compare(({ revision }) => ({ ...object, ...(revision === '8' ? older : newer) }));
    const options = commands.executeCommand.mock.lastCall?.at(4);
    expect(options).toEqual({ viewColumn: -2, preview: true, selection });
  });

  it('shows managedFields if nothing else differs', async () => {
    const { texts } = await compare(({ revision }) => ({
      ...object,
      text: `metadata:\n  resourceVersion: "${revision}"\n`,
      wholeText: `time: ${revision}`,
    }));
    expect(texts()).toEqual(['time: 8', 'time: 9']);
  });

  it('reveals both sides for the command, which names only one', async () => {
    const { documents, texts } = await compare(({ reveal }) => ({ ...object, masked: !reveal }));
    await documents.reveal(String(commands.executeCommand.mock.lastCall?.at(2)));
    expect(
      texts()
        .join('')
        .match(/are revealed/g),
    ).toHaveLength(2);
  });

  it('masks a Secret, and reveals both sides when asked', async () => {
    let choose: (choice: string) => void = () => undefined;
    window.showInformationMessage.mockReturnValueOnce(new Promise((resolve) => (choose = resolve)));
    const { texts } = await compare(({ reveal }) => ({ ...object, masked: !reveal }));
    expect(
      texts()
        .join('')
        .match(/are masked/g),
    ).toHaveLength(2);
    choose('Reveal values');
    await expect
      .poll(() =>
        texts()
          .join('')
          .match(/are revealed/g),
      )
      .toHaveLength(2);
  });
});
