import { describe, expect, it, vi } from 'vitest';
import type { CancellationToken } from 'vscode-jsonrpc';
import { Emitter } from '#client/common/emitter';
import { ConnectionGone } from '#client/connections/connectionGone';
import { refused } from '#client/common/failure';
import { formatOf, pageKey, readStoredPage, sourceFormat } from '#client/reports/storedPage';
import { UsageSession, UsageSubject } from '#client/reports/usage/usageSession';
import { FailureError } from '#protocol/messages/errors';
import type { ReportMessage } from '#protocol/reports/report';
import type { UsageProgress, UsageReport } from '#protocol/reports/usage';
import { commands, env, Uri, window } from '#test/vscode/fake';
import { FakeServer, handle } from '../../support';

vi.mock('vscode', () => import('#test/vscode/fake'));

const stored = { resource: 'pods', namespace: 'web', name: 'a', bytes: 9 };
const usage = {
  findings: [{ advice: [{ text: 'Compact.', commands: ['etcdctl compact 9', 'etcdctl defrag'] }] }],
  tables: [{ rows: [{ item: { bar: { live: 5e6, history: 1e6 } } }] }],
  objects: [{ key: '/a' }, { key: '/b', revisions: ['8', '9'] }].map((each) => ({
    item: { object: { ...stored, ...each } },
  })),
  unread: { keys: 2000, bytes: 5e6 },
};

const source = { kind: 'etcd', id: 'prod' } as const;

function setup(during?: (runId: string, token: CancellationToken) => unknown) {
  const server = new FakeServer({
    'etcdList/usage': async ({ runId }: UsageProgress, token: CancellationToken) => {
      await during?.(runId, token);
      return usage;
    },
  });
  const lsp = Object.assign(server, { usageProgress: new Emitter<UsageProgress>() });
  const ensureOpen = vi.fn(() => Promise.resolve(handle));
  const posted: ReportMessage<UsageReport>[] = [];
  const objects = { open: vi.fn(), compare: vi.fn() };
  const showPage = vi.fn(() => Promise.resolve());
  const nameOf = vi.fn(() => 'prod');
  const session = new UsageSession(
    source,
    { lsp, objects, showPage, connections: { ensureOpen, nameOf } },
    { post: (message) => posted.push(message), close: vi.fn() },
  );
  const press = (kind: string) => session.receive({ kind });
  const shown = () => posted.map((message) => ('text' in message ? message.text : message.report));
  return { session, objects, lsp, ensureOpen, nameOf, posted, press, shown };
}

it('takes the new name of its connection at Refresh', async () => {
  const { session, nameOf } = setup();
  nameOf.mockReturnValue('live');
  await session.refresh();
  expect(session.title).toBe('What fills etcd: live');
});

it('offers to open a replaced snapshot again, and then measures it', async () => {
  const failure = { code: 'badRequest', sentence: 'Replaced.', replacedSnapshot: '/a.db' } as const;
  const { session, ensureOpen, posted, press, shown } = setup();
  ensureOpen.mockRejectedValueOnce(new FailureError(failure));
  await session.refresh();
  expect(posted.at(-1)).toMatchObject({ replacedSnapshot: '/a.db' });
  await press('reopenSnapshot');
  expect(commands.executeCommand.mock.calls).toEqual([
    ['etcdList.openSnapshot', Uri.file('/a.db')],
  ]);
  expect(shown().slice(-2)).toEqual([usage, '']);
});

it('offers to enter a refused password, and then measures', async () => {
  const failure = { code: 'etcd', sentence: 'Refused.', needs: 'password' } as const;
  const { session, ensureOpen, posted, press, shown } = setup();
  ensureOpen.mockRejectedValueOnce(new FailureError(failure));
  await session.refresh();
  expect(posted.at(-1)).toMatchObject({ needsPassword: true });
  commands.executeCommand.mockResolvedValue(true);
  await press('enterPassword');
  expect(commands.executeCommand.mock.calls).toEqual([['etcdList.enterPassword']]);
  expect(shown().slice(-2)).toEqual([usage, '']);
});

it('does not ask for the password again after the user dismisses the prompt', async () => {
  const { ensureOpen, press } = setup();
  commands.executeCommand.mockResolvedValue(false);
  await press('enterPassword');
  expect(ensureOpen).not.toHaveBeenCalled();
});

it.each([
  { code: 'cancelled', sentence: 'Not connected: password missing.', needs: 'password' },
  { code: 'etcd', sentence: 'No answer.' },
] as const)('offers no password after "$sentence"', async (failure) => {
  const { session, ensureOpen, posted } = setup();
  ensureOpen.mockRejectedValueOnce(new FailureError(failure));
  await session.refresh();
  expect(posted.at(-1)).not.toHaveProperty('needsPassword');
});

it('gives a page of 1.9.0 the key under which its connection opens it now', () => {
  const saved = { ...source, address: 'a' };
  const connections = {
    all: () => [{ source: saved, name: 'prod', detail: '' }],
    formerNames: () => [],
  };
  const scope = { resource: 'pods', namespace: '' };
  const subject = JSON.stringify({ ...source, namedAt: 7, scope });
  const stored = { version: '1.9.0', key: 'old', title: '', subject };
  const page = readStoredPage(stored, '2.0.0', sourceFormat(formatOf(UsageSubject), connections));
  expect(page?.key).toBe(pageKey(JSON.stringify({ ...saved, scope })));
});

it.each([
  [{ source: { ...source, id: 'live' }, name: 'live' }, 'Read "live"'],
  [undefined, 'Read another connection…'],
])('says that its connection is gone, and offers to read %j', async (open, readOther) => {
  const { session, ensureOpen, lsp, posted, press } = setup();
  ensureOpen.mockRejectedValueOnce(new ConnectionGone({ ...source, address: 'a' }, open));
  await session.refresh();
  const text = 'The connection "prod" was renamed, changed or removed.';
  expect(posted.at(-1)).toEqual({ kind: 'status', state: 'failed', text, readOther });
  await press('readOther');
  expect(commands.executeCommand.mock.calls).toEqual([
    ['etcdList.showUsage', { source: open?.source }],
  ]);
  expect(lsp.asked).toEqual([]);
});

it('shows its own progress and the report, also to a page that loads later', async () => {
  const { session, lsp, press, shown } = setup((runId) => {
    lsp.usageProgress.fire({ runId: 'other', resource: 'nodes', keys: 0, readBytes: 0 });
    lsp.usageProgress.fire({ runId, resource: 'pods', keys: 1500, readBytes: 3e6 });
  });
  await session.refresh();
  await press('ready');
  expect(shown()).toEqual([
    'Measuring…',
    'Measuring pods, 1,500 objects so far (3.0 MB read in all)…',
    usage,
    '',
    usage,
    '',
  ]);
});

it.each(['cancel', 'close'])('stops reading on %s, and drops a late report', async (how) => {
  let isCancelled = false;
  const { session, press, shown, ensureOpen } = setup(async (_, token): Promise<void> => {
    if (how === 'cancel') await press('cancel');
    else session.dispose();
    expect(ensureOpen).toHaveBeenCalledWith(source, token);
    isCancelled = token.isCancellationRequested;
  });
  await session.refresh();
  expect(isCancelled).toBe(true);
  expect(shown()).toEqual(['Measuring…', ...(how === 'cancel' ? ['Cancelled.'] : [])]);
});

it('reads all values only after the user agrees to their size', async () => {
  const { session, lsp, press } = setup();
  await session.refresh();
  await press('readAll');
  expect(window.showWarningMessage.mock.lastCall?.[0]).toContain('2,000 objects, about 5.0 MB');
  window.showWarningMessage.mockResolvedValueOnce('Read all');
  await press('readAll');
  expect(lsp.asked).toMatchObject([{ params: { isExact: false } }, { params: { isExact: true } }]);
});

it('lists only in the etcd that it measured', async () => {
  const { session, ensureOpen, shown } = setup();
  const list = { resource: 'pods', namespace: 'web' };
  ensureOpen.mockRejectedValueOnce(refused('No answer.'));
  await session.receive({ kind: 'list', list });
  expect(shown()).toEqual(['No answer.']);
  await session.receive({ kind: 'list', list });
  expect(ensureOpen).toHaveBeenLastCalledWith(source);
  expect(commands.executeCommand.mock.calls).toMatchObject([['etcdList.listSelected', list]]);
});

it('compares a rewritten object and opens a large one, but no other key', async () => {
  const { session, objects, shown } = setup();
  await session.refresh();
  objects.compare.mockRejectedValueOnce(refused('Compacted.'));
  for (const key of ['/a', '/b', '/c']) await session.receive({ kind: 'openObject', key });
  expect(objects.open.mock.calls).toMatchObject([[{ key: '2f61', reveal: false }, {}]]);
  expect(objects.compare.mock.calls).toMatchObject([
    [{ key: '2f62', reveal: false }, ['8', '9'], {}],
  ]);
  expect(shown().at(-1)).toBe('Compacted.');
});

it('reads the objects of a row once for each report, and shows a failure in that row', async () => {
  const { session, lsp, ensureOpen, shown } = setup();
  const list = { resource: 'pods', namespace: 'web' };
  const open = () => session.receive({ kind: 'readObjects', list });
  await session.refresh();
  await Promise.all([open(), open()]);
  expect(lsp.asked).toMatchObject([
    {},
    { params: { scope: list, isExact: false, wholeBytes: 6e6 } },
  ]);
  expect(shown().at(-1)).toMatchObject({
    opened: [{ list, objects: usage.objects }],
  });
  await session.refresh();
  ensureOpen.mockRejectedValueOnce(refused('No answer.'));
  await open();
  expect(shown().at(-1)).toMatchObject({ opened: [{ list, failure: 'No answer.' }] });
});

it('copies the commands of a step without a last line break', async () => {
  const { session } = setup();
  await session.refresh();
  for (const remedy of [0, 1]) await session.receive({ kind: 'copy', remedy });
  expect(env.clipboard.writeText.mock.calls).toEqual([['etcdctl compact 9\netcdctl defrag']]);
});

it('does not read the row that a restored page opens by itself', async () => {
  const { session, ensureOpen, shown } = setup();
  const reading = { report: { ...usage, blamed: stored }, readAt: 0 };
  session.restore({ title: '', reading });
  await session.receive({ kind: 'readObjects', list: { resource: 'pods', namespace: 'web' } });
  expect(ensureOpen).not.toHaveBeenCalled();
  expect(JSON.stringify(shown())).toContain('Refresh the page');
  await session.receive({ kind: 'readObjects', list: { resource: 'pods', namespace: 'db' } });
  expect(ensureOpen).toHaveBeenCalledOnce();
});

it('allows listing every resource only for the read that its button starts', async () => {
  const { session, lsp } = setup();
  for (const kind of ['refresh', 'countAll', 'refresh']) await session.receive({ kind });
  expect(lsp.asked).toMatchObject(
    [false, true, false].map((mayCountAll) => ({ params: { mayCountAll } })),
  );
});

describe("a resource's page", () => {
  const scope = { resource: 'configmaps', namespace: 'web' };

  function setupLarge(namespace = scope.namespace, resource = scope.resource) {
    const server = new FakeServer({
      'etcdList/usage': ({ mayReadLarge }: { mayReadLarge?: boolean }) =>
        mayReadLarge ? usage : { bytesToConfirm: 3e8 },
    });
    const lsp = Object.assign(server, { usageProgress: new Emitter<UsageProgress>() });
    const connections = { ensureOpen: () => Promise.resolve(handle), nameOf: () => 'prod' };
    const showPage = vi.fn(() => Promise.resolve());
    const session = new UsageSession(
      { ...source, scope: { resource, namespace } },
      { lsp, connections, showPage, objects: { open: vi.fn(), compare: vi.fn() } },
      { post: vi.fn(), close: vi.fn() },
    );
    return { session, lsp, showPage };
  }

  it('asks before a large read, and does not read again to open its own row', async () => {
    const { session, lsp } = setupLarge();
    window.showWarningMessage.mockResolvedValue('Read all');
    await session.refresh();
    await session.receive({ kind: 'readObjects', list: scope });
    expect(window.showWarningMessage.mock.calls[0]?.[0]).toMatch(/configmaps in web .* 300 MB/);
    expect(session.title).toBe('What fills configmaps in web: prod');
    expect(session.reading?.report).toMatchObject({ opened: [{ objects: usage.objects }] });
    expect(lsp.asked).toHaveLength(2);
  });

  it('names a whole namespace in its title and before a large read', async () => {
    const { session } = setupLarge('web', '');
    await session.refresh();
    expect(session.title).toBe('What fills namespace web: prod');
    expect(window.showWarningMessage.mock.lastCall?.[0]).toMatch(
      /^Read all objects in namespace web of prod\? .* more than 300 MB/,
    );
  });

  it("is read to open a row on a namespace's page, which may lack that row's objects", async () => {
    const { session, lsp } = setupLarge(scope.namespace, '');
    window.showWarningMessage.mockResolvedValue('Read all');
    await session.refresh();
    await session.receive({ kind: 'readObjects', list: scope });
    expect(lsp.asked.at(-1)).toMatchObject({ params: { scope } });
  });

  it.each([
    ['web', 'Read all values of configmaps in web of prod?'],
    ['', 'Read all values of configmaps of prod?'],
  ])(
    'names its part in the question before it reads all values: "%s"',
    async (namespace, question) => {
      const { session } = setupLarge(namespace);
      window.showWarningMessage.mockResolvedValueOnce('Read all');
      await session.refresh();
      await session.receive({ kind: 'readAll' });
      expect(window.showWarningMessage.mock.lastCall?.[0]).toContain(question);
    },
  );

  it('shows no report if the user declines', async () => {
    const { session, lsp } = setupLarge();
    await session.refresh();
    expect([session.reading, lsp.asked.length]).toEqual([undefined, 1]);
  });

  it('is opened by a row of a report', async () => {
    const { session, showPage } = setupLarge();
    const list = { resource: 'pods', namespace: '' };
    await session.receive({ kind: 'measure', list });
    expect(showPage).toHaveBeenCalledWith({ ...source, scope: list });
  });

  it('is stored with its resource, and a page from before those still opens', () => {
    const read = (stored: object) => formatOf(UsageSubject).read(stored, true);
    expect([read({ ...source, scope }), read(source)]).toEqual([{ ...source, scope }, source]);
  });
});
