/**
 * The referee for typing: Enter ends a valid line, an offer changes only its word, and works on the cluster.
 * `TYPING=all` types every line, and orders the offers with VS Code's own matcher, which it installs.
 */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import * as fc from 'fast-check';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { CompletionList } from 'vscode-languageserver/node';
import { qualifiedName } from '#common/cluster/groupResource';
import { BUILT_IN, findResource } from '#engine/kube/resources/resources';
import { displayName } from '#engine/kube/resources/suggest';
import { TRIGGERS } from '#lsp/language/features/completion';
import { QueryFile } from '#selectors/language/query/queryFile';
import { namespace, object, startFakeCluster } from '#test/apiServer/fakeCluster';
import { query, startClient } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';
import {
  APPS,
  FILE_KINDS,
  NAMESPACE,
  validLines,
  waysToType,
  type FileKind,
} from '#test/vscode/typedLines';
import manifest from '../../../../../package.json' with { type: 'json' };
import {
  accept,
  cursorIn,
  inEditorOrder,
  type Matcher,
} from '../../../../corpus/completion/rows.mjs';
import { pressKeys } from '../../../../corpus/completion/typist.mjs';
import { inProcessThread } from '../support';

const isAll = process.env['TYPING'] === 'all';
const LINES_PER_KIND = 24;

afterEach(() => vi.unstubAllEnvs());

/** As in VS Code, the first letter must begin a word. The whole text beats its start, and that the rest. */
const plainMatch: Matcher = (_typed, lowerTyped, _start, text) => {
  const lower = text.toLowerCase();
  if (lower.startsWith(lowerTyped)) return [lower === lowerTyped ? 3 : 2];

  const letters = Array.from(lowerTyped, (letter) => letter.replace(/\W/, '\\$&'));
  return new RegExp(`(?:\\b|(?=\\W))${letters.join('.*')}`).test(lower) ? [1] : undefined;
};
const match = isAll ? (await import('../../../../corpus/completion/editor.mjs')).match : plainMatch;

/** The cluster has none of the resources of these groups. */
const UNSERVED = ['scheduling.k8s.io', 'policy', 'lifecycle.k8s.io'];
const SERVED = BUILT_IN.filter(({ group }) => !UNSERVED.includes(group));

const WIDGETS_PATH = '/customresourcedefinitions/widgets.example.com';
const WIDGETS = {
  metadata: { name: 'widgets.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { plural: 'widgets', kind: 'Widget' },
    versions: [
      { name: 'v1', served: true, storage: true, selectableFields: [{ jsonPath: '.spec.color' }] },
    ],
  },
};
const FORBIDDEN = { kind: 'Status', code: 403, reason: 'Forbidden' };

async function startEditor(isConnected: boolean, { mayReadCrds = true, failedGroup = '' } = {}) {
  let requests: readonly { readonly url?: string | undefined }[] = [];
  const client = await startClient({}, inProcessThread());
  onTestFinished(() => client.stop());
  if (isConnected) {
    const pods = APPS.map((app) =>
      object('v1 Pod', app, {}, { namespace: NAMESPACE, labels: { app } }),
    );
    const node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'node-1' } };
    const objects = [namespace(NAMESPACE), node, object('example.com/v1 Widget', 'a'), ...pods];
    const cluster = await startFakeCluster(objects, {}, ({ pathname }) => {
      if (pathname === '/version') return [200, { gitVersion: 'v1.34.3' }];
      if (pathname.endsWith(WIDGETS_PATH)) return mayReadCrds ? [200, WIDGETS] : [403, FORBIDDEN];
      if (pathname === `/apis/${failedGroup}/v1`) return [403, FORBIDDEN];

      const isUnserved = UNSERVED.some((group) => pathname === `/apis/${group}/v1`);
      return isUnserved ? [200, { resources: [] }] : undefined;
    });
    const { kubeconfig } = cluster;
    requests = cluster.requests;
    vi.stubEnv('KUBECONFIG', kubeconfig);
    await client.request('etcdList/connectContext', { context: 'prod' });
  }

  const folder = tempFolder({ 'chart/Chart.yaml': 'apiVersion: v2\nname: a\nversion: 1.0.0\n' });
  const open = new Set<FileKind>();
  let version = 0;

  async function list(kind: FileKind, marked: string, trigger?: string): Promise<CompletionList> {
    const { name, languageId } = FILE_KINDS[kind];
    const textDocument = { uri: pathToFileURL(join(folder, name)).href, version: ++version };
    const text = marked.replace('‸', '');
    await (open.has(kind)
      ? client.notify('textDocument/didChange', { textDocument, contentChanges: [{ text }] })
      : client.notify('textDocument/didOpen', {
          textDocument: { ...textDocument, languageId, text },
        }));
    open.add(kind);
    const { line, character } = cursorIn(marked);
    const position = { line, character };
    const context = trigger && { triggerKind: 2, triggerCharacter: trigger };
    return client.rpc.sendRequest('textDocument/completion', { textDocument, position, context });
  }

  /** The text after accepting each row that the editor shows at the end of `text`. */
  async function offers(text: string, kind: FileKind = 'query'): Promise<string[]> {
    const marked = `${text}‸`;
    const { items } = await list(kind, marked);
    const rows = inEditorOrder(items, cursorIn(marked).before, match);
    return rows.map((row) => accept(marked, row).replace('‸', ''));
  }

  /** What the panel's Fields offers after `text`. */
  async function fields(resource: string, text: string): Promise<string[]> {
    const position = { resource, namespace: '', text, offset: text.length };
    const field = 'fieldSelector';
    const { items } = await client.request('etcdList/completeSelector', { ...position, field });
    return items.map(({ label }) => label);
  }

  return { client, requests, list, offers, fields };
}

/** Our default of an editor's setting for this kind of file. */
function settingFor(kind: FileKind, name: string): unknown {
  const defaults: Record<string, Record<string, unknown> | undefined> =
    manifest.contributes.configurationDefaults;
  return defaults[`[${FILE_KINDS[kind].languageId}]`]?.[name];
}

async function drawLines(kind: FileKind) {
  const all = validLines().filter((each) => each.kind === kind);
  const count = Math.min(all.length, isAll ? Infinity : LINES_PER_KIND);
  return (
    await fc.sample(fc.subarray(all, { minLength: count, maxLength: count }), { numRuns: 1 })
  ).flat();
}

/** Gives each line one way to type it. The seed decides which. */
async function drawTypings(kind: FileKind) {
  const drawn = await drawLines(kind);
  const choices = await fc.sample(fc.noBias(fc.nat()), { numRuns: drawn.length });
  return drawn.map(({ above, line }, i) => {
    const ways = Object.entries(waysToType(line));
    const [way, typing] = ways[choices[i]! % ways.length]!;
    const start = above.lastIndexOf('\n') + 1;
    const indent = above.slice(start);
    const before = indent + typing.before;
    const end = [indent + typing.end[0], typing.end[1]] as const;
    return { ...typing, way, above: above.slice(0, start), before, end, below: '\n' };
  });
}

const quotesIn = (text: string): string => text.replace(/[^"']/g, '');

/** Whether an accepted offer has kept all but the word before the cursor, and added no single quote. */
function changesOnlyItsWord(offer: string, before: string, rest: string): boolean {
  const kept = before.replace(/[\w./%-]*$/, '');
  const isEven = (quotesIn(offer).length - quotesIn(before + rest).length) % 2 === 0;
  return offer.startsWith(kept) && offer.endsWith(`‸${rest}`) && isEven;
}

describe.each([
  ['connected', true],
  ['not connected', false],
])('typing, %s', (_title, isConnected) => {
  it('ends a valid line with one Enter, and keeps the text around an accepted offer', async () => {
    const editor = await startEditor(isConnected);
    const faults: string[] = [];
    let offered = 0;
    for (const kind of Object.keys(FILE_KINDS) as FileKind[]) {
      const server = { triggers: TRIGGERS, match, list: editor.list.bind(undefined, kind) };
      for (const typing of await drawTypings(kind)) {
        const { outcome, result, rest, offers } = await pressKeys(server, typing);
        const [before, behind] = typing.end;
        const place = `${kind}, ${typing.way}: ${before.trim()}‸${behind}`;
        expect(rest, place).toBe(behind);
        if (outcome !== 'new line') {
          faults.push(`${place} → ${result.trim()} (${outcome})`);
        }

        offered += offers.length;
        const harmful = offers.find((offer) => !changesOnlyItsWord(offer, before, rest));
        if (harmful !== undefined) faults.push(`${place} → ${harmful.trim()} (Tab)`);
      }
    }

    expect(faults).toEqual([]);
    expect(offered).toBeGreaterThan(0);
  });
});

it.each([
  ['list pods --limi‸', 'list pods --limit=‸'],
  ['list pods --limi‸ -A', 'list pods --limit=‸ -A'],
  ['list pods --limi‸ | wc', 'list pods --limit=‸ | wc'],
  ['list pods --limi‸--watch', 'list pods --limit=‸--watch'],
  ['list pods --limi‸=5', 'list pods --limit‸=5'],
  ['list pods --limi‸ 5', 'list pods --limit‸ 5'],
  ['list pods --all-n‸', 'list pods --all-namespaces‸'],
])('adds = to a name that lacks its value, and then offers values: %s', async (marked, wanted) => {
  const { list } = await startEditor(false);
  const [first] = (await list('query', marked)).items;
  expect(accept(marked, first!)).toBe(wanted);
  expect(first?.command !== undefined).toBe(wanted.includes('=‸'));
});

it("leaves the file's words out of a query file, where Tab takes the best offer", async () => {
  expect(settingFor('query', 'editor.wordBasedSuggestions')).toBe('off');
  const { offers, list } = await startEditor(false);
  expect((await offers('kubectl get deploym'))[0]).toBe('kubectl get deployments');
  expect(await offers('kubectl get pods -l rare!')).toEqual([]);
  // The editor's own filter would not find the resource of a short name.
  expect((await list('query', 'kubectl get c‸')).isIncomplete).toBe(true);
});

it.each([
  ['resource: pods\nfollow: t', 'resource: pods\nfollow: true'],
  ['resource: pods\nlabelS', 'resource: pods\nlabelSelector: '],
  ['resource: pods\nlimit', 'resource: pods\nlimit: '],
  ['resource: ', 'resource: configmaps'],
])('completes %j, which cannot be valid', async (text, first) => {
  const { offers } = await startEditor(false);
  expect((await offers(text, 'yamlQuery'))[0]).toBe(first);
});

it('does not offer to drop the group that was typed after a resource', async () => {
  const { offers } = await startEditor(false);
  expect(await offers('kubectl get deployments.apps')).not.toContain('kubectl get deployments');
});

it.each([
  ['manifest', 'apiVersion: policy/v1\nkind: PodDisruptionBudget\nspec:\n  maxUnav‸'],
  ['script', 'kubectl get pods -n $NAMESP‸'],
  ['script', 'echo kubectl get pods -n prod‸'],
  ['script', 'kubectl get pods | grep Runn‸'],
] as const)("leaves the file's words to the editor in the %s %j", async (kind, marked) => {
  const { list } = await startEditor(false);
  expect((await list(kind, marked)).items).toEqual([]);
});

describe('offers on a cluster', () => {
  it('begin with the resource of a short or singular name', async () => {
    const { offers } = await startEditor(true);
    await expect.poll(() => offers('kubectl get resourcecl')).not.toEqual([]);
    const faults: string[] = [];
    for (const word of SERVED.flatMap(({ shortNames, singular }) => [...shortNames, singular])) {
      const [first] = await offers(`kubectl get ${word}`);
      const wanted = `kubectl get ${displayName(findResource(word)!.resource)}`;
      if (first !== wanted) faults.push(`${word} → ${first}`);
    }

    expect(faults).toEqual([]);
  });

  it('have the resources that it serves, and no others', async () => {
    const { offers, client } = await startEditor(true);
    await expect
      .poll(() => offers('kubectl get '))
      .toEqual(
        [...SERVED.map(displayName), 'widgets.example.com'].map((it) => `kubectl get ${it}`),
      );
    const inPanel = await client.request('etcdList/resources', null);
    expect(inPanel.map(({ name }) => name)).toEqual([
      ...SERVED.map(qualifiedName),
      'widgets.example.com',
    ]);

    // An API server lists no keys, so the advice is not to quote the word.
    const { problems } = await client.request('etcdList/check', query({ resource: 'xyzzy.io' }));
    expect(problems[0]?.message).toBe('There is no resource "xyzzy.io": check its spelling.');
  });

  it('have the same built-in resources in a URL', async () => {
    const { list } = await startEditor(true);
    const resources = async (): Promise<unknown[]> =>
      (await list('query', 'GET /api‸')).items.map(({ label }) => label.split('/').at(-1)).sort();
    await expect.poll(resources).toEqual(SERVED.map(({ resource }) => resource).sort());
  });

  it('keep the resources that every cluster has, if the discovery of their group fails', async () => {
    const { offers } = await startEditor(true, { failedGroup: 'networking.k8s.io' });
    await expect.poll(() => offers('kubectl get widg')).not.toEqual([]);
    const all = await offers('kubectl get ');
    expect(all).toContain('kubectl get ingresses');
    expect(all).not.toContain('kubectl get servicecidrs');
  });

  it("have a CRD's selectable fields", async () => {
    const { fields, offers } = await startEditor(true);
    await expect.poll(() => fields('widgets', '')).toContain('spec.color');
    const query = 'kubectl get widgets --field-selector spec.c';
    expect(await offers(query)).toEqual([`${query}olor`]);
    expect(await fields('pods', 'spec.col')).toEqual([]);
  });

  it("read a definition only for the names of a custom resource's fields", async () => {
    const { fields, offers, requests } = await startEditor(true);
    await expect
      .poll(() => offers('kubectl get widg'))
      .toEqual(['kubectl get widgets.example.com']);
    const sent = requests.length;
    await fields('widgets', 'spec.color=');
    expect(await fields('jobs', 'status.')).toEqual(['status.successful']);
    expect(requests.slice(sent).map(({ url }) => url)).toEqual([]);
  });

  it('ask for a forbidden CRD only once', async () => {
    const { fields, requests } = await startEditor(true, { mayReadCrds: false });
    await fields('widgets', '');
    const asked = () => requests.filter(({ url }) => url?.includes(WIDGETS_PATH));
    await expect.poll(asked).toHaveLength(1);
    expect(await fields('widgets', 'meta')).toEqual(['metadata.name', 'metadata.namespace']);
    expect(await fields('widgets', 'metadata.names')).toEqual(['metadata.namespace']);
    expect(asked()).toHaveLength(1);
  });

  it('have the names of Nodes only once those are in memory', async () => {
    const { fields, offers, requests } = await startEditor(true);
    expect(await fields('pods', 'spec.nodeName=')).toEqual([]);
    expect(await offers('kubectl get pods --field-selector spec.nodeName=', 'script')).toEqual([]);
    expect(requests.filter(({ url }) => url?.includes('/nodes'))).toEqual([]);
    await expect.poll(() => fields('nodes', 'metadata.name=')).toEqual(['node-1']);
    expect(await fields('pods', 'spec.nodeName=')).toEqual(['node-1']);
    expect(await fields('pods', 'spec.serviceAccountName=')).toEqual([]);
  });

  it('give a query without an error, wherever a selector is half typed', async () => {
    const { offers } = await startEditor(true);
    const head = `kubectl get pods -n ${NAMESPACE} `;
    await expect.poll(() => offers(`${head}-l app=c`)).toEqual([`${head}-l app=cart`]);
    const faults: string[] = [];
    for (const selector of ['-l rare!=web,app=web', '-l !app,app==web']) {
      for (let end = '-l '.length; end <= selector.length; end++) {
        const accepted = await offers(head + selector.slice(0, end));
        faults.push(...accepted.filter((text) => hasError(text)));
      }
    }

    expect(faults).toEqual([]);
  });
});

const hasError = (text: string): boolean =>
  new QueryFile(text).queries().some(({ request }) => request === undefined);
