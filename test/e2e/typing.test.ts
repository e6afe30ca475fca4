/** The referee for typing, with real keys: one Enter ends a valid line, and accepted offers run. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { findResource } from '#engine/kube/resources/resources';
import { etcdMissing } from '#test/etcd/etcdServer';
import { requireOrSkip } from '#test/requireOrSkip';
import {
  APPS,
  FILE_KINDS,
  NAMESPACE,
  validLines,
  type TypedLine,
  waysToType,
} from '#test/vscode/typedLines';
import { findKubernetes } from '../cluster/programs.mjs';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { ListPanel } from './support/panel';
import { startTeamCluster, type TeamCluster } from './support/teamCluster';
import { retry } from './support/waiting';
import type { Workbench } from './support/workbench';

const LINES_PER_KIND = 5;

/** In milliseconds. Some offers appear only if the server answers between two keys, others only if not. */
const PACES = [
  { key: 0, beforeEnter: 0 },
  { key: 0, beforeEnter: 700 },
  { key: 120, beforeEnter: 700 },
] as const;

const seed = Number(process.env['PROPERTY_SEED'] ?? 1);

function wayOf(line: string, turn: number) {
  const ways = Object.values(waysToType(line));
  return ways[turn % ways.length]!;
}

const KEY_NAMES: Readonly<Record<string, string>> = { '\b': 'Backspace', '\x7f': 'Delete' };

/** Draws lines of each kind of file. Each line gets a file of its own. */
async function drawLines(round: number) {
  const lines: TypedLine[] = [];
  for (const kind of Object.keys(FILE_KINDS)) {
    const all = validLines().filter((each) => each.kind === kind);
    const some = fc.subarray(all, { minLength: LINES_PER_KIND, maxLength: LINES_PER_KIND });
    lines.push(...(await fc.sample(some, { numRuns: 1, seed: 2 * seed + round })).flat());
  }
  return lines.map((each, i) => ({
    ...each,
    typing: wayOf(each.line, i + seed),
    name: FILE_KINDS[each.kind].name.replace(/\ba\./, `line-${round}-${i}.`),
    pace: PACES[Math.floor(i / 2) % PACES.length]!,
  }));
}

/** Tab accepts `first` at the end of `typed`. */
const ACCEPTED = [
  { typed: 'kubectl get cm', first: 'configmaps', wanted: 'kubectl get configmaps' },
  { typed: 'kubectl get ns', first: 'namespaces', wanted: 'kubectl get namespaces' },
  // No prefix: a line drawn above may have left one in the workspace, and an exact match comes first.
  { typed: 'kubectl get po -l app=crt', first: 'cart', wanted: 'kubectl get po -l app=cart' },
].map((each) => ({ ...each, name: `${each.first}.etcdlist` }));

const [OFFLINE, CONNECTED] = [await drawLines(0), await drawLines(1)];
const files = {
  ...Object.fromEntries(
    [...OFFLINE, ...CONNECTED].map(({ name, above, typing }) => [
      name,
      above + typing.before + typing.behind,
    ]),
  ),
  'chart/Chart.yaml': 'apiVersion: v2\nname: a\nversion: 1.0.0\n',
  ...Object.fromEntries(ACCEPTED.map(({ name }) => [name, ''])),
};

async function openAtEnd(code: Workbench, name: string): Promise<void> {
  await code.openFile(name);
  await code.page.locator('.editor-instance .view-lines').click();
  await code.page.keyboard.press('Control+End');
}

/** Types `;` where the cursor is, and returns the saved text around it. The mark shows that all keys have arrived. */
async function textAroundCursor(code: Workbench, name: string): Promise<string[]> {
  const saved = (): string => readFileSync(join(code.folder.path, name), 'utf8');
  await code.page.keyboard.type(';');
  await code.page.keyboard.press('Control+S');
  await expect.poll(saved).toContain(';');
  return saved().split(';');
}

async function expectKept(
  code: Workbench,
  { name, above, typing, pace }: (typeof OFFLINE)[number],
): Promise<void> {
  const { keyboard } = code.page;
  await openAtEnd(code, name);
  for (let i = 0; i < typing.behind.length; i++) await keyboard.press('ArrowLeft');
  for (const key of typing.keys) await keyboard.press(KEY_NAMES[key] ?? key, { delay: pace.key });
  // The pause is the user's. The line must stay as typed after any pause.
  await keyboard.press('Shift', { delay: pace.beforeEnter });
  await keyboard.press('Enter');

  // The editor indents the new line.
  const [before = '', behind = ''] = await textAroundCursor(code, name);
  expect(before.replace(/[ \t]*$/, '')).toBe(`${above}${typing.end[0]}\n`);
  expect(behind.trim()).toBe(typing.end[1].trim());
}

const missing =
  requireOrSkip('Kubernetes', findKubernetes(), 'see test/README.md') || etcdMissing('3.7');

describe.skipIf(missing)('typing', () => {
  const stops: (() => Promise<void> | void)[] = [];
  let cluster: TeamCluster;
  const prepare = async () => {
    const apps = Object.fromEntries(APPS.map((app) => [app, 1]));
    const team = { name: NAMESPACE, apps, mayRead: ['pods'] };
    cluster = await startTeamCluster(findKubernetes()!, [team], stops);
    return {};
  };
  afterAll(async () => {
    for (const stop of stops) await stop();
  });

  const options = { name: 'typing', newProfile: true, prepare, files } as const;
  describeVSCode([newestVSCode], options, (workbench) => {
    const suggestions = () => workbench().page.locator('.suggest-widget .label-name:visible');

    /** Types a query into the emptied file, and opens the list until it begins with this row. */
    async function offer(query: string, first: string): Promise<void> {
      const { keyboard } = workbench().page;
      await keyboard.press('Escape');
      await keyboard.press('Control+A');
      await keyboard.type(query);
      await retry(`${first} as the first suggestion`, async (brief) => {
        await keyboard.press('Escape');
        await keyboard.press('Control+Space');
        await suggestions().first().waitFor(brief);
        return (await suggestions().first().innerText()) === first;
      });
    }

    it.each(OFFLINE)('keeps $line in $name', (each) => expectKept(workbench(), each));

    it('connects to a context', async () => {
      const code = workbench();
      const folder = join(code.server.address.home, '.kube');
      mkdirSync(folder);
      const kubeconfig = { ...cluster.kubeconfig, 'current-context': NAMESPACE };
      writeFileSync(join(folder, 'config'), JSON.stringify(kubeconfig));
      const panel = await ListPanel.open(code);
      await panel.button(`Connect to ${NAMESPACE}`).first().click();
      await panel.button('List Pods').waitFor();
      await code.palette('View: Close All Editors');
      expect(await code.statusBarItem(new RegExp(NAMESPACE)).count()).toBe(1);
    });

    it.each(CONNECTED)('keeps $line in $name, connected', (each) => expectKept(workbench(), each));

    it.each(ACCEPTED)('accepts $first with Tab', async ({ name, typed, first, wanted }) => {
      const code = workbench();
      await openAtEnd(code, name);
      await offer(typed, first);
      await code.page.keyboard.press('Tab');
      expect(await textAroundCursor(code, name)).toEqual([wanted, '']);
    });

    it('offers without Ctrl+Space, even if the keys come faster than the answers', async () => {
      const { keyboard } = workbench().page;
      await keyboard.press('Control+A');
      await keyboard.type('kubectl get po -l app=ca');
      await expect.poll(() => suggestions().allInnerTexts()).toContain('cart');
    });

    it('offers only resources that the API server lists', async () => {
      await offer('kubectl get pod', 'pods');
      const names = await suggestions().allInnerTexts();
      expect(names).toContain('poddisruptionbudgets');
      for (const name of names) {
        const { group, versions, resource } = findResource(name)!.resource;
        const path = `${group === '' ? '/api' : `/apis/${group}`}/${versions[0]}/${resource}`;
        await expect(cluster.names(path), name).resolves.toBeInstanceOf(Array);
      }
    });
  });
});
