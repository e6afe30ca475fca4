/** Applies random events to a cluster and its files, and compares an old language server with a new one. */
import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { stringify } from 'yaml';
import { deployment, service } from '#test/objects/kubeObjects';
import type { ListQuery } from '#protocol/model';
import { seeded, type Random } from '#test/seeded';
import { tempFolder } from '#test/tempFolder';
import { asBackup, asContext, asDemo, Cluster } from './cluster';
import { Editor, orRefusal } from './editor';

export const SOURCES = { context: asContext, demo: asDemo, backup: asBackup };

const QUERIES = [
  'kubectl get pods -n shop -l app=stock',
  'kubectl get kilns.pottery.example -n shop --field-selector spec.glaze=blue',
];

const FILES = {
  'mail.yaml': stringify(service('mail', { app: 'mail' })),
  'silo.yaml': stringify(deployment('silo', { app: 'tower' })),
  'barn.yaml': stringify(deployment('barn', { app: 'barn' })),
  'barn-service.yaml': stringify(service('barn', { app: 'barn' })),
  'queries.etcdlist': `${QUERIES.join('\n')}\n`,
};
const TABS = ['mail.yaml', 'silo.yaml', 'barn.yaml', 'queries.etcdlist'] as const;

const RUNS: Record<string, Partial<ListQuery>> = {
  'Run of a full name': { resource: 'kilns.pottery.example' },
  'Run of a short name': { resource: 'kl' },
  'Run with a field': { resource: 'kilns.pottery.example', fieldSelector: 'spec.glaze=red' },
  'Run with rows': { labelSelector: 'tier=back' },
  'Run without rows': { labelSelector: 'app=mail,tier=front' },
};

const toggled = (all: string[] = [], one: string): string[] => (all.includes(one) ? [] : [one]);

const CLUSTER_EVENTS: Record<string, (cluster: Cluster, step: number) => unknown> = {
  'a CRD is installed or removed': (cluster) =>
    (cluster.kilns = cluster.kilns ? undefined : { shortNames: [], fields: [] }),
  'a CRD gains or loses a short name': (cluster) =>
    (cluster.kilns = {
      fields: cluster.kilns?.fields ?? [],
      shortNames: toggled(cluster.kilns?.shortNames, 'kl'),
    }),
  'a CRD gains or loses a field': (cluster) =>
    (cluster.kilns = {
      shortNames: cluster.kilns?.shortNames ?? [],
      fields: toggled(cluster.kilns?.fields, 'spec.glaze'),
    }),
  'a Pod is relabelled': ({ pods }) =>
    pods.set('web-1', pods.get('web-1') === 'web' ? 'mail' : 'web'),
  'a label begins or ceases to exist': ({ pods }) =>
    pods.delete('stock-1') || pods.set('stock-1', 'stock'),
  'Pods are deleted': ({ pods }) => {
    for (const name of pods.keys()) if (name.startsWith('mail-')) pods.delete(name);
  },
  'a Pod is created': ({ pods }, step) => pods.set(`mail-new-${step}`, 'mail'),
  'a Deployment is deleted or created': (cluster) =>
    (cluster.hasDeployment = !cluster.hasDeployment),
  'the cluster is upgraded': (cluster) => (cluster.minor = Math.min(cluster.minor + 2, 38)),
  'etcd dies or returns': (cluster) => (cluster.isEtcdUp = !cluster.isEtcdUp),
};

function toggleFile(path: string, text: string): void {
  if (existsSync(path)) rmSync(path);
  else writeFileSync(path, text);
}

/** Each returns the names that it has changed. None relabels an object: first labels stay on purpose. */
const FILE_EVENTS: Record<string, (root: string) => string[]> = {
  'Git removes or restores an open file': (root) => {
    toggleFile(join(root, 'barn.yaml'), FILES['barn.yaml']);
    return ['barn.yaml'];
  },
  'Git moves an open file': (root) => {
    const [here, there] = [join(root, 'silo.yaml'), join(root, 'moved.yaml')];
    if (existsSync(here)) renameSync(here, there);
    else renameSync(there, here);
    return ['silo.yaml', 'moved.yaml'];
  },
  'a file with a mistake comes or goes': (root) => {
    toggleFile(join(root, 'typo.yaml'), stringify(service('typo', { app: 'not valid' })));
    return ['typo.yaml'];
  },
  'the project file above the folder comes or goes': (root) => {
    toggleFile(join(root, '../.etcd-list.yaml'), 'exclude: [typo.yaml, silo.yaml]\n');
    return [];
  },
};

export const EVENTS = [...Object.keys(CLUSTER_EVENTS), ...Object.keys(FILE_EVENTS)];

function shuffled<T>(all: readonly T[], random: Random): T[] {
  const ranked = all.map((each) => ({ each, rank: random() }));
  return ranked.sort((a, b) => a.rank - b.rank).map(({ each }) => each);
}

/** What the user can ask for. */
const ACTIONS: Record<string, (editor: Editor) => Promise<unknown>> = {
  ...Object.fromEntries(
    Object.entries(RUNS).map(([name, query]) => [name, (editor: Editor) => editor.run(query)]),
  ),
  'the cluster check': (editor) => editor.checkCluster(),
  'the workspace check': (editor) => orRefusal(editor.checkWorkspace()),
  'the history of the Pods': (editor) => editor.history(),
  'the recovery of a namespace': (editor) => editor.recover(),
  'a link to an object': (editor) => editor.openNamed('pods', 'web-1'),
  Refresh: async (editor) => {
    const answer = await editor.refresh();
    return typeof answer === 'string' ? answer : [answer, await editor.look()];
  },
};

type Action = [name: string, act: (editor: Editor) => Promise<unknown>];

export interface Difference {
  readonly events: readonly string[];
  readonly action: string;
  readonly old: unknown;
  readonly fresh: unknown;
}

/** Applies `steps` events, and returns each answer that differs from a new server's. */
export async function findStaleAnswers(
  kind: keyof typeof SOURCES,
  seed: number,
  steps: number,
): Promise<Difference[]> {
  const random = seeded(seed);
  const cluster = new Cluster();
  const source = await SOURCES[kind](cluster);
  const root = join(tempFolder({ '.git/HEAD': '' }), 'deploy');
  mkdirSync(root);
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(root, name), text);

  // A restarted editor has no tab of a file that is gone.
  const start = async (): Promise<Editor> => {
    const editor = await Editor.start(root);
    await source.connect(editor.client);
    for (const name of TABS) if (existsSync(join(root, name))) await editor.open(name);
    await editor.client.request('etcdList/resources', null);
    await editor.look();
    return editor;
  };

  const editor = await start();
  for (const act of Object.values(ACTIONS)) await act(editor);

  const differences: Difference[] = [];
  const events = shuffled(EVENTS.concat(EVENTS), random).slice(0, steps);
  for (const [step, event] of events.entries()) {
    const changeCluster = CLUSTER_EVENTS[event];
    changeCluster?.(cluster, step);
    if (changeCluster) source.update();

    // An editor may miss a change of files, and then only the workspace check finds it.
    const changed = FILE_EVENTS[event]?.(root);
    const isReported = changed?.[0] !== undefined && random() < 0.5;
    if (isReported) await editor.report(...changed);

    const actions = shuffled(Object.entries(ACTIONS), random);
    const check = actions.findIndex(([action]) => action === 'the workspace check');
    if (changed) actions.unshift(...actions.splice(check, 1));

    const fresh = await start();
    const compare = async ([action, act]: Action, old: unknown): Promise<void> => {
      const answers = { old, fresh: await act(fresh) };
      if (!isDeepStrictEqual(answers.old, answers.fresh)) {
        differences.push({ events: events.slice(0, step + 1), action, ...answers });
      }
    };

    // Every action must meet the replaced backup, so it is opened again only after the last one.
    const refused: Action[] = [];
    for (const [action, act] of actions) {
      const old = await act(editor);
      const isRefused =
        kind === 'backup' && typeof old === 'string' && old.includes('has replaced');
      if (isRefused) refused.push([action, act]);
      else await compare([action, act], old);
    }

    if (refused.length > 0) {
      await source.connect(editor.client);
      await editor.look();
    }

    for (const [action, act] of refused) await compare([action, act], await act(editor));

    await fresh.client.stop();

    // The next event must find something remembered.
    await editor.look();
  }

  return differences;
}
