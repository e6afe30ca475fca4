import { mkdirSync, mkdtempSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, test, vi } from 'vitest';
import { MAX_KEYS } from '#selectors/language/across/readers';
import { tempFolder } from '#test/tempFolder';
import { bySize } from '#test/testSize';
import {
  budget,
  deployment,
  drawnFiles,
  drawnStep,
  labelPatch,
  perform,
  service,
  yamlOf,
  type Step,
} from '../drawnWorkspace';
import { EditorSession, writeFile } from '../editorSession';

const scratch = realpathSync(tempFolder());

async function start(files: Record<string, string>): Promise<EditorSession> {
  const root = mkdtempSync(join(scratch, 'repository-'));
  mkdirSync(join(root, '.git'));
  for (const [name, text] of Object.entries(files)) writeFile(root, name, text);
  const editor = new EditorSession(root);
  await editor.settle();
  return editor;
}

async function expectMarksOfNewServer(editor: EditorSession): Promise<void> {
  await editor.settle();
  const fresh = new EditorSession(editor.root);
  // A server remembers the first labels on purpose, to report the selectors that an edit has broken.
  for (const [path, labels] of editor.language.workspace.objects['firstRead']['first']) {
    fresh.language.workspace.objects['firstRead']['first'].set(path, labels);
  }
  Object.assign(fresh.language.workspace.objects['firstRead'], {
    atStart: editor.language.workspace.objects['firstRead']['atStart'],
    rememberStart: () => undefined,
  });
  for (const [name, text] of editor.openTexts) {
    // After a restart, an editor has no text for the tab of a removed file, unless it was edited.
    if (!editor.isPast(name)) fresh.type(name, text);
  }
  await fresh.settle();
  expect(Object.fromEntries(editor.marks)).toEqual(Object.fromEntries(fresh.marks));
}

test('shows the marks of a new server after any edits, saves, renames and deletions', async () => {
  const burst = fc.array(drawnStep, { minLength: 1, maxLength: 2 });
  const bursts = fc.array(burst, { minLength: 1, maxLength: 8 });
  let marks = 0;
  const property = fc.property(drawnFiles, bursts, async (files, all) => {
    const editor = await start(files);
    for (const steps of all) {
      for (const step of steps) {
        perform(editor, step);
        await editor.hesitate();
      }
      // A later step may check all files, and hide a stale mark.
      await expectMarksOfNewServer(editor);
      marks += editor.marks.size;
    }
  });
  await fc.assert(property, { numRuns: bySize(5, 30) });
  expect(marks).toBeGreaterThan(0);
});

const pods = (name: string, app = name): string => deployment({ name }, { app, tier: 'front' });

/** A base and an overlay with a patch. All applications share the label `tier`. */
const application = (name: string, selected = name): Record<string, string> => ({
  [`${name}/base/app.yaml`]: pods(name),
  [`${name}/base/service.yaml`]: service({ name }, { app: selected, tier: 'front' }),
  [`${name}/base/kustomization.yaml`]: yamlOf({ resources: ['app.yaml', 'service.yaml'] }),
  [`${name}/prod/patch.yaml`]: labelPatch(name, { app: name }),
  [`${name}/prod/kustomization.yaml`]: yamlOf({
    resources: ['../base'],
    patches: [{ path: 'patch.yaml' }],
    labels: [{ pairs: { env: 'live' } }],
  }),
});

describe('an edit checks only the closed files that it can affect', () => {
  const orders = (...names: string[]): string[] => names.map((name) => `orders/${name}.yaml`);

  test.each<[Step, string[]]>([
    [['comment', 'orders/base/app.yaml'], []],
    [['comment', 'orders/prod/kustomization.yaml'], []],
    [['write', 'orders/base/main.o'], []],
    [['comment', 'billing/base/app.yaml'], ['billing/base/service.yaml']],
    [
      ['relabel', 'orders/base/app.yaml', 'x'],
      orders('base/service', 'prod/kustomization', 'prod/patch'),
    ],
    [
      ['relabel', 'orders/prod/patch.yaml', 'x'],
      orders('base/app', 'base/service', 'prod/kustomization'),
    ],
  ])('%j', async (step, expected) => {
    const others = Array.from({ length: 5 }, (_, i) => pods(`other-${i}`)).join('---\n');
    const editor = await start({
      ...application('orders'),
      ...application('billing', 'biling'),
      'others.yaml': others,
    });
    const { closed, objects } = editor.language.checks;
    const { overlays } = objects.index;
    const check = vi.spyOn(closed, 'checkSaved');
    perform(editor, step);
    await expectMarksOfNewServer(editor);
    expect(check.mock.calls.map(([path]) => editor.nameOf(path)).sort()).toEqual(expected);
    expect(objects.index.overlays).toBe(overlays);
  });

  test('skips the workloads of the same folder that only share a common label', async () => {
    const names = ['orders', 'billing', 'search', 'mail'];
    const editor = await start(Object.fromEntries(names.map((it) => [`${it}.yaml`, pods(it)])));
    const check = vi.spyOn(editor.language.checks.closed, 'checkSaved');
    perform(editor, ['relabel', 'orders.yaml', 'x']);
    await expectMarksOfNewServer(editor);
    expect(check).not.toHaveBeenCalled();
  });
});

describe('an edit updates the marks of another file', () => {
  const query = (app: string): string => `list pods -l app=${app}\n`;
  const manyQueries = Array.from({ length: MAX_KEYS }, (_, i) => `list services -l a=${i}\n`).join(
    '\n',
  );
  const overlay = (app: string): string =>
    yamlOf({ resources: ['../base'], labels: [{ pairs: { app }, includeTemplates: true }] });

  test.each<[string, Record<string, string>, Step[], Step]>([
    [
      'an open query that had a match',
      { 'a.yaml': pods('orders') },
      [['type', 'q.etcdlist', query('orders')]],
      ['relabel', 'a.yaml', 'ordres'],
    ],
    [
      'a file that reads too many keys to remember',
      { 'a.yaml': pods('orders'), 'q.etcdlist': `${manyQueries}\n${query('orders')}` },
      [],
      ['relabel', 'a.yaml', 'ordres'],
    ],
    [
      'a Service that names the first of two workloads',
      {
        'a.yaml': pods('orders'),
        'b.yaml': pods('orders'),
        's.yaml': service({ name: 'orders' }, { app: 'ordres' }),
      },
      [],
      ['comment', 'a.yaml'],
    ],
    [
      'a distant Service that loses its Pods',
      { 'a/a.yaml': pods('orders'), 'b/s.yaml': service({ name: 'front' }, { app: 'orders' }) },
      [],
      ['relabel', 'a/a.yaml', 'x'],
    ],
    [
      'a Service that gets its first workload',
      { 's.yaml': service({ name: 'orders' }, { app: 'ordres' }) },
      [],
      ['write', 'a.yaml', pods('orders')],
    ],
    [
      'an overlay and a patch that share a cached build',
      { ...application('orders'), 'orders/prod/patch.yaml': labelPatch('orders', { app: 'x' }) },
      [],
      ['comment', 'orders/base/service.yaml'],
    ],
    [
      'a base that gets its first overlay',
      {
        'base/a.yaml': pods('orders'),
        'base/s.yaml': service({ name: 'orders' }, { app: 'ordres' }),
        'base/kustomization.yaml': 'resources: [a.yaml, s.yaml]',
      },
      [],
      ['write', 'prod/kustomization.yaml', overlay('ordres')],
    ],
    [
      'a budget that overlaps with one that has moved before',
      {
        'a.yaml': budget({ name: 'a' }, { tier: 'front', app: 'orders', zone: 'x' }),
        'b.yaml': budget({ name: 'b' }, { tier: 'front' }),
        'pods.yaml': pods('orders'),
      },
      [['comment', 'a.yaml']],
      ['type', 'a.yaml', budget({ name: 'a' }, { tier: 'front', app: 'orders' })],
    ],
    [
      'a kustomization whose missing resource turns out to have no selector',
      {
        'kustomization.yaml':
          'resources: [a.yaml]\ncommonLabels: {app.kubernetes.io/version: 1.2.3}',
      },
      [],
      ['write', 'a.yaml', yamlOf({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' } })],
    ],
    [
      'a project file whose values file is deleted',
      { '.etcd-list.yaml': 'charts: {c: {values: [v.yaml]}}', 'c/Chart.yaml': '', 'v.yaml': '' },
      [],
      ['remove', 'v.yaml'],
    ],
    [
      'an unused ignore comment in a file that becomes a template',
      { 'c/templates/a.yaml': `# etcd-list-ignore label-value\n${pods('orders')}` },
      [],
      ['write', 'c/Chart.yaml', 'name: c'],
    ],
  ])('%s', async (_, files, earlier, step) => {
    const editor = await start(files);
    for (const each of earlier) perform(editor, each);
    await editor.settle();
    const otherMarks = () => [...editor.marks].filter(([name]) => name !== step[1]);
    const before = otherMarks();
    perform(editor, step);
    await expectMarksOfNewServer(editor);
    expect(otherMarks()).not.toEqual(before);
  });
});

describe('a Service whose Deployment got a new name and label', () => {
  const MARKED = ['front.yaml'];

  async function afterEdit(more: Record<string, string> = {}): Promise<EditorSession> {
    const front = service({ name: 'front' }, { app: 'orders' });
    const editor = await start({ 'front.yaml': front, 'a/x/app.yaml': pods('orders'), ...more });
    editor.write('a/x/app.yaml', pods('ledger'));
    await editor.settle();
    expect([...editor.marks.keys()]).toEqual(MARKED);
    return editor;
  }

  test.each([
    ['file', ['a/x/app.yaml', 'a/x/ledger.yaml']],
    ['file, back and forth', ['a/x/app.yaml', 'b.yaml', 'a/x/app.yaml', 'c.yaml']],
    ['folder', ['a', 'b']],
  ])('keeps its mark after a rename of the %s', async (_, names) => {
    const editor = await afterEdit();
    for (const [i, name] of names.slice(1).entries()) {
      editor.rename(names[i]!, name);
      await editor.settle();
      expect([...editor.marks.keys()]).toEqual(MARKED);
    }
  });

  const namedIn = ({ marks }: EditorSession) => marks.get('front.yaml')?.[0]?.message;

  test('names the same one of two equal Deployments after their folder is renamed', async () => {
    const editor = await afterEdit({
      'a/a/app.yaml': pods('ledger'),
      'a/z/app.yaml': pods('ledger'),
    });
    editor.rename('a', 'b');
    await editor.settle();
    expect(namedIn(editor)).toContain(join('b', 'x', 'app.yaml'));
  });

  test('takes neither a copy nor another new file for the Deployment', async () => {
    const editor = await afterEdit();
    editor.write('copy.yaml', pods('ledger'));
    await editor.settle();
    editor.remove('a');
    editor.write('other.yaml', pods('mail'));
    await editor.settle();
    expect(editor.marks.size).toBe(0);
  });
});

describe('a file that the search skips clears a mark', () => {
  const patch = (path: string): string => `- {op: add, path: ${path}, value: orders}`;
  const files = {
    'a/a.yaml': pods('orders'),
    'a/s.yaml': service({ name: 'orders' }, { app: 'ordres' }),
    'a/vendor/p.yaml': patch('/spec/externalName'),
    'a/kustomization.yaml': yamlOf({
      resources: ['a.yaml', 's.yaml'],
      patches: [{ path: 'vendor/p.yaml', target: { kind: 'Service' } }],
    }),
  };

  test('at once, if the editor reports its change', async () => {
    const editor = await start(files);
    expect([...editor.marks.keys()]).toEqual(['a/s.yaml']);
    editor.write('a/vendor/p.yaml', patch('/spec/selector/app'));
    await editor.settle();
    expect(editor.marks.size).toBe(0);
  });

  test('when any file is closed, if the editor does not watch it', async () => {
    const editor = await start({
      'a/a.yaml': yamlOf({
        apiVersion: 'apps/v1',
        kind: 'Deployment',
        metadata: { name: 'orders' },
        spec: {
          template: {
            metadata: { labels: { app: 'orders' } },
            spec: { containers: [{ name: 'a', image: 'a' }] },
          },
        },
      }),
      'a/kustomization.yaml': 'resources: [a.yaml]',
    });
    const overlay = yamlOf({ resources: ['../a'], commonLabels: { app: 'orders' } });
    writeFile(editor.root, 'prod/kustomization.yaml', overlay);
    editor.type('notes.yaml', '');
    await editor.settle();
    expect([...editor.marks.keys()]).toEqual(['a/a.yaml']);
    editor.close('notes.yaml');
    await editor.settle();
    expect(editor.marks.size).toBe(0);
  });
});

describe('a Deployment that gets a new name', () => {
  const joined = (...objects: string[]): string => objects.join('---\n');
  const guard = yamlOf({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'guard' },
    spec: {
      podSelector: {},
      ingress: [{ from: [{ podSelector: { matchLabels: { app: 'orders' } } }] }],
    },
  });

  async function markedAfter(before: string, after: string): Promise<string[]> {
    const editor = await start({
      'apps/pods.yaml': before,
      'network/service.yaml': service({ name: 'front' }, { app: 'orders' }),
      'network/policy.yaml': guard,
    });
    editor.type('apps/pods.yaml', after);
    editor.save('apps/pods.yaml');
    await editor.settle();
    return [...editor.marks.keys()].sort();
  }

  test.each([
    ['alone in its file', pods('orders'), pods('quince')],
    ['beside another', joined(pods('mail'), pods('orders')), joined(pods('quince'), pods('mail'))],
  ])('and a new label marks the selectors of the old label, %s', async (_, before, after) => {
    expect(await markedAfter(before, after)).toEqual([
      'network/policy.yaml',
      'network/service.yaml',
    ]);
  });

  test.each([
    ['is new', 'quince', []],
    ['stays', 'depot', ['network/policy.yaml']],
  ])(
    'marks a later policy for the old label only without a rename: the name %s',
    async (_, name, marked) => {
      const editor = await start({
        'apps/pods.yaml': joined(
          pods('depot', 'orders'),
          service({ name: 'front' }, { app: 'orders' }),
        ),
        'network/policy.yaml': guard.replace('orders', 'gateway'),
      });
      editor.type('apps/pods.yaml', pods(name, 'quince'));
      editor.type('network/policy.yaml', guard);
      editor.save('network/policy.yaml');
      await editor.settle();
      expect([...editor.marks.keys()]).toEqual(marked);
    },
  );

  describe('beside a chart', () => {
    const TEMPLATE = 'chart/templates/pods.yaml';
    const templated = pods('orders').replaceAll('orders', '{{ .Values.name }}');
    const files = {
      'apps/pods.yaml': pods('orders'),
      'chart/Chart.yaml': 'apiVersion: v2\nname: chart\nversion: 1.0.0\n',
      'network/service.yaml': service({ name: 'front' }, { app: 'orders' }),
    };

    test.each([
      ['marks nothing if it may have moved into a new template', templated, []],
      ['is marked if a new template has other labels', pods('mail'), ['network/service.yaml']],
    ])('%s', async (_, template, marked) => {
      const editor = await start(files);
      editor.type('apps/pods.yaml', pods('quince'));
      editor.save('apps/pods.yaml');
      await editor.settle();
      expect([...editor.marks.keys()]).toEqual(['network/service.yaml']);

      editor.type(TEMPLATE, template);
      editor.save(TEMPLATE);
      editor.close(TEMPLATE);
      await editor.settle();
      expect([...editor.marks.keys()]).toEqual(marked);
    });

    test('is marked if the template was there before, also by another name', async () => {
      const editor = await start({ ...files, [TEMPLATE]: templated });
      editor.type('apps/pods.yaml', pods('quince'));
      editor.save('apps/pods.yaml');
      await editor.settle();
      expect([...editor.marks.keys()]).toEqual(['network/service.yaml']);

      editor.rename(TEMPLATE, TEMPLATE.replace('.yaml', '-2.yaml'));
      await editor.settle();
      expect([...editor.marks.keys()]).toEqual(['network/service.yaml']);
    });
  });

  test.each([
    ['it keeps its label', pods('orders'), pods('quince', 'orders')],
    ['two have left the file', joined(pods('orders'), pods('mail')), pods('quince')],
    ['the other one was there before', joined(pods('orders'), pods('mail')), pods('mail')],
    ['it becomes another kind', pods('orders'), pods('quince').replace('Deployment', 'DaemonSet')],
  ])('marks nothing if %s', async (_, before, after) => {
    expect(await markedAfter(before, after)).toEqual([]);
  });
});
