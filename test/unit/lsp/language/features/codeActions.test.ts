import { describe, expect, it } from 'vitest';
import { CodeActionKind, type CodeAction, type Diagnostic } from 'vscode-languageserver/node';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { AnalysisCache } from '#lsp/language/documents/analysisCache';
import { MatchCounts } from '#lsp/language/cluster/matchCounts';
import { ACTION_KINDS, codeActions } from '#lsp/language/features/codeActions';
import type { LabelIndex } from '#engine/labelIndex/labelIndex';
import { shownMessage } from '#selectors/language/firstSentence';
import { openDocument } from '#selectors/language/openDocument';
import { commands } from '#protocol/names';
import { indexOf, times } from '../../../selectors/language/stored/support';
import { inProcessWorker, storedIn } from '../support';

interface Given {
  readonly name?: string;
  readonly only?: CodeActionKind[];
  readonly index?: LabelIndex;
  readonly diagnostics?: Diagnostic[];
  /** Select the whole document instead of only the cursor position. */
  readonly wide?: boolean;
  readonly isInBuild?: boolean;
}

/** Returns the code actions at `|`, and a function that applies one. */
async function actionsAt(marked: string, given: Given = {}) {
  const { name = 'a.yaml', only, index, diagnostics = [], wide = false } = given;
  const offset = marked.indexOf('|');
  const text = marked.slice(0, offset) + marked.slice(offset + 1);
  const document = TextDocument.create(`file:///a/${name}`, 'yaml', 1, text);
  const position = document.positionAt(offset);
  const parts = { worker: inProcessWorker().worker, stored: storedIn(index) };
  const actions = await codeActions(
    {
      ...parts,
      analyses: new AnalysisCache(parts.worker),
      severities: () => ({}),
      counts: new MatchCounts(),
      builds: { isInBuild: () => given.isInBuild === true },
    },
    {
      document,
      range: wide
        ? { start: document.positionAt(0), end: document.positionAt(text.length) }
        : { start: position, end: position },
      context: { diagnostics, ...(only && { only }) },
    },
  );
  const after = (title: string): string => {
    const changes = actions.find((action) => action.title === title)?.edit?.changes;
    return TextDocument.applyEdits(document, changes?.[document.uri] ?? []);
  };
  return { actions, after, titles: actions.map(({ title }) => title) };
}

const POLICY =
  'apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nspec:\n  podSelector: {matchLabels: {a|pp: web}}\n';

const kindsOf = (actions: readonly CodeAction[]) =>
  actions.map(({ kind, title }) => `${kind ?? ''}: ${title}`);

describe('code actions of a selector', () => {
  it('offer to convert and to copy it', async () => {
    const { actions, after } = await actionsAt(POLICY);
    expect(kindsOf(actions)).toEqual([
      'refactor.rewrite: Convert to matchExpressions',
      'refactor.copy: Copy as text',
      'refactor.copy: Copy for kubectl',
      'refactor.copy: Copy for a URL',
    ]);
    expect(after('Convert to matchExpressions')).toBe(
      POLICY.replace('|', '').replace(
        '{matchLabels: {app: web}}',
        '{matchExpressions: [{key: app, operator: In, values: [web]}]}',
      ),
    );
    expect(actions.slice(1).map(({ command }) => command)).toEqual([
      { title: 'Copy as text', command: commands.copySelector, arguments: ['app=web'] },
      { title: 'Copy for kubectl', command: commands.copySelector, arguments: ['-l app=web'] },
      {
        title: 'Copy for a URL',
        command: commands.copySelector,
        arguments: ['labelSelector=app%3Dweb'],
      },
    ]);
  });

  it('are filtered by the requested kinds, all of which the server declares', async () => {
    const titles = async (only: CodeActionKind[]) => (await actionsAt(POLICY, { only })).titles;
    expect(await titles([CodeActionKind.QuickFix])).toEqual([]);
    expect(await titles([CodeActionKind.RefactorRewrite])).toEqual(['Convert to matchExpressions']);
    expect(await titles([CodeActionKind.Refactor])).toHaveLength(4);
    expect(await titles(['refactor.copy'])).toHaveLength(3);
    expect(await titles(['refactor.re'])).toEqual([]);
    const { actions } = await actionsAt(POLICY);
    for (const { kind } of actions) expect(ACTION_KINDS).toContain(kind);
  });

  it('convert nothing in a file that Kustomize builds', async () => {
    const { titles } = await actionsAt(POLICY, { isInBuild: true });
    expect(titles).toEqual(['Copy as text', 'Copy for kubectl', 'Copy for a URL']);
  });

  it('work in queries too', async () => {
    const kubectl = await actionsAt('kubectl get pods -A -l a=|b,c!=d\n', { name: 'q.etcdlist' });
    expect(kubectl.after('Add shell quotes')).toBe("kubectl get pods -A -l 'a=b,c!=d'\n");
    expect(kubectl.after('Convert to in')).toBe("kubectl get pods -A -l 'a in (b),c!=d'\n");
    const get = await actionsAt('GET /api/v1/pods?labelSelector=a=|b,c!=d&limit=5\n', {
      name: 'q.etcdlist',
    });
    expect(get.after('Percent-encode')).toBe(
      'GET /api/v1/pods?labelSelector=a%3Db%2Cc%21%3Dd&limit=5\n',
    );
    const yaml = await actionsAt('resource: pods\nlabelSelector: a==|b\n', {
      name: 'q.etcdlist.yaml',
    });
    expect(yaml.after('Convert to =')).toBe("resource: pods\nlabelSelector: 'a=b'\n");
  });

  it('are not offered outside a selector', async () => {
    expect((await actionsAt('a: b|\n')).actions).toEqual([]);
    expect((await actionsAt('list po|ds\n', { name: 'q.etcdlist' })).actions).toEqual([]);
  });
});

describe('fixes', () => {
  it('are attached to their diagnostics', async () => {
    const text = POLICY.replace('web', '"we|b "').replace('a|pp', 'app');
    const { actions } = await actionsAt(text, { only: [CodeActionKind.QuickFix] });
    expect(actions).toMatchObject([
      { title: 'Remove spaces', isPreferred: true, diagnostics: [] },
      { title: 'Ignore the check "label-value" here', isPreferred: false, diagnostics: [] },
    ]);
    const diagnostic: Diagnostic = {
      source: 'etcd LIST',
      code: 'label-value',
      message: wordsOf(text),
      range: { start: { line: 0, character: 0 }, end: { line: 0, character: 1 } },
    };
    const others = [diagnostic, { ...diagnostic, source: 'another' }];
    const { actions: again } = await actionsAt(text, {
      only: [CodeActionKind.QuickFix],
      diagnostics: others,
    });
    expect(again.map(({ diagnostics }) => diagnostics)).toEqual([[diagnostic], [diagnostic]]);
  });

  it('correct a misspelled value at the cursor, even if other values match', async () => {
    const index = indexOf([
      ...times(3, { labels: { app: 'web', tier: 'db' } }),
      ...times(2, { labels: { app: 'api' } }),
    ]);
    const text = POLICY.replace(
      '{matchLabels: {a|pp: web}}',
      '{matchExpressions: [{key: app, operator: In, values: [web, ap|j]}]}',
    );
    const { actions, after } = await actionsAt(text, { index, only: [CodeActionKind.QuickFix] });
    expect(actions).toHaveLength(1);
    expect(after(actions[0]!.title)).toBe(text.replace('ap|j', 'api'));
    const elsewhere = text.replace('ap|j', 'apj').replace('we', 'w|e');
    expect((await actionsAt(elsewhere, { index, only: [CodeActionKind.QuickFix] })).titles).toEqual(
      [],
    );
  });

  it('are offered once for a selector that matches nothing', async () => {
    const index = indexOf(times(3, { labels: { app: 'web' } }));
    const text = POLICY.replace('a|pp', 'a|qp');
    const position = { line: 0, character: 0 };
    const none: Diagnostic = {
      range: { start: position, end: position },
      message: 'No Pod in web has the label aqp. Did you mean app?',
      source: 'etcd LIST',
      code: 'selects-nothing',
    };
    for (const wide of [false, true]) {
      const { titles, actions } = await actionsAt(text, {
        index,
        only: [CodeActionKind.QuickFix],
        wide,
        diagnostics: [none],
      });
      expect(titles).toEqual([
        'Did you mean app? (3 Pods)',
        'Ignore the check "selects-nothing" here',
      ]);
      expect(actions[0]).toMatchObject({ isPreferred: false, diagnostics: [none] });
    }
  });
});

/** The message of the only diagnostic. */
function wordsOf(marked: string): string {
  const text = marked.replace('|', '');
  const { diagnostics } = openDocument({ uri: 'a.yaml', languageId: '', text })!.analyze();
  return shownMessage(diagnostics[0]!, text);
}
