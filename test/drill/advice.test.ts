/**
 * Follows each entry of `ADVICE`, as worded, on a real control plane. New Pods stay unready until a step
 * waits for them, and each step must keep the Service's endpoints and the budget's protection.
 * The guide to backups is followed on the same control plane.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { applyEdits } from '../../server/common/sourceText/mappedText';
import { ADVICE } from '../../server/language/advice';
import type { Diagnostic } from '../../server/language/diagnostics';
import { openDocument } from '../../server/language/openDocument';
import { findHelm, newestHelm } from '../helm/helm.mjs';
import { requireOrSkip } from '../support/requireOrSkip';
import { followBackupGuide } from './backupGuide';
import { InstalledApp, REPLICAS, soon, type Manifests } from './installedApp';
import { liveClusterMissing, startLiveCluster, type LiveCluster } from './liveCluster';
import { runRules } from '../../server/language/across/runRules';

const helm = findHelm(newestHelm);
const isMissing =
  liveClusterMissing() || requireOrSkip('Helm', helm, 'see node test/programs/get.mjs');

const APP = 'app: shop';
const RELEASE = 'release: {{ .Release.Name }}';

interface Change {
  readonly added?: readonly string[];
  readonly removed?: readonly string[];
}

const without = (labels: readonly string[], removed: readonly string[]): string[] =>
  labels.filter((each) => !removed.includes(each));

/** What each sentence of the manual's steps does to the files. */
const EDITS: Record<string, (now: Manifests, change: Required<Change>) => Partial<Manifests>> = {
  'Remove the labels that will go from the selectors of Services, budgets, monitors and policies': (
    { service },
    { removed },
  ) => ({ service: without(service, removed) }),
  'Add the new labels to the Pod template, and keep the old ones': ({ pods }, { added }) => ({
    pods: [...pods, ...added],
  }),
  'Write the new selector, and remove the old labels from the Pod template': (now, change) => ({
    selector: [...without(now.selector, change.removed), ...change.added],
    expressions: '',
    pods: without(now.pods, change.removed),
  }),
  'Add the new labels to the selectors of Services, budgets, monitors and policies': (
    { service },
    { added },
  ) => ({ service: [...service, ...added] }),
};

/** The groups of a pattern that the text must match. */
function partsOf(text: string | undefined, pattern: RegExp): string[] {
  expect(text).toMatch(pattern);
  return pattern.exec(text ?? '')!.slice(1);
}

/** `lint` shows no hints, and applies no quick fixes. */
function inEditor(text: string, code: string): Diagnostic[] {
  const alone = openDocument({ uri: '/a.yaml', languageId: '', text })!.analyze();
  return runRules(alone).diagnostics.filter((each) => each.code === code);
}

/** The section of the manual that a message or a quick fix names. */
function sectionOf(advice: string | undefined): string {
  const [title] = partsOf(advice, /"([^"]+)" in the manual/);
  const page = readFileSync(join(import.meta.dirname, '../../docs/selectors.md'), 'utf8');
  return page.split(/^#+ /m).find((section) => section.startsWith(`${title}\n`)) ?? '';
}

function stepsOf(advice: string | undefined): string[] {
  const steps = sectionOf(advice).match(/(?<=^\d\. ).*/gm) ?? [];
  expect(steps).not.toEqual([]);
  return steps;
}

async function takeStep(app: InstalledApp, step: string, change: Change): Promise<void> {
  const command = /`kubectl (.*)`$/.exec(step)?.[1];
  if (command === 'rollout status $WORKLOAD') await app.rollOut();
  else if (command) await app.kubectl(...command.replace('$WORKLOAD', app.workload).split(' '));
  else {
    const [sentence = ''] = partsOf(step, /^(.*)\. Deploy\.$/);
    expect(Object.keys(EDITS)).toContain(sentence);
    const before = app.text;
    app.edit(EDITS[sentence]!(app.manifests, { added: [], removed: [], ...change }));
    if (app.text !== before) await app.deploy();
  }
}

async function follow(app: InstalledApp, steps: readonly string[], change: Change): Promise<void> {
  for (const step of steps) {
    await takeStep(app, step, change);
    expect(await app.harm(), step).toEqual([]);
  }
}

/** The workload owns all Pods, has as many as it should, and the Service sends to exactly those. */
async function expectServing(app: InstalledApp): Promise<void> {
  await soon(async () => {
    expect(await app.pods()).toEqual({ owned: app.served, stray: [] });
    expect(app.served).toHaveLength(REPLICAS);
  });
}

async function expectUnharmed(app: InstalledApp, code: string): Promise<void> {
  await expectServing(app);
  expect(await app.harm()).toEqual([]);
  expect(await app.messages(code)).toEqual([]);
}

const object = (version: string, kind: string, name: string, spec: string): string =>
  `---\napiVersion: ${version}\nkind: ${kind}\nmetadata:\n  name: ${name}\nspec: { ${spec} }\n`;

describe.skipIf(isMissing).concurrent('advice on an installed workload', () => {
  let cluster: LiveCluster;
  let count = 0;

  beforeAll(async () => {
    cluster = await startLiveCluster();
    return () => cluster.stop();
  });

  async function install(labels: string[], more: Partial<Manifests> = {}): Promise<InstalledApp> {
    const manifests = { kind: 'Deployment', selector: labels, pods: labels, service: labels };
    const app = new InstalledApp(cluster, helm!, `shop-${count++}`, { ...manifests, ...more });
    await app.install();
    return app;
  }

  it('recovers deleted objects with the commands of the guide to backups', async () => {
    await expect(followBackupGuide(cluster)).resolves.toBeUndefined();
  });

  const followers: Record<keyof typeof ADVICE, () => void> = { changeSelector, spelling };
  for (const [name, tests] of Object.entries(followers)) describe(`ADVICE.${name}`, () => tests());

  function changeSelector(): void {
    describe.each(['Deployment', 'StatefulSet', 'DaemonSet'])('of the kind %s', (kind) => {
      it('adds the release to the selector', async () => {
        const app = await install([APP], { kind, values: '' });
        const message = (await app.messages('selector-lacks-release')).at(-1);
        await follow(app, stepsOf(message), { added: [RELEASE] });
        await expectUnharmed(app, 'selector-lacks-release');
      });

      it('removes a version from the selector', async () => {
        const app = await install([APP, 'app.kubernetes.io/version: 1.4.0'], { kind });
        const [, message] = await app.messages('version-in-selector');
        const [key] = partsOf(message, /^The label (\S+) is in the selector/);
        const removed = app.manifests.selector.filter((each) => each.startsWith(`${key}:`));
        await follow(app, stepsOf(message), { removed });
        await expectUnharmed(app, 'version-in-selector');
      });

      it('changes a value in the selector', async () => {
        const app = await install([APP, 'tier: fornt'], { kind });
        expect(sectionOf(ADVICE.changeSelector)).toContain(
          'twice: remove the label, and then add it',
        );
        await follow(app, stepsOf(ADVICE.changeSelector), { removed: ['tier: fornt'] });
        await follow(app, stepsOf(ADVICE.changeSelector), { added: ['tier: front'] });
        await expectUnharmed(app, 'template-labels');
        expect(await app.kubectl('get', app.workload, '-ojsonpath={.spec.selector..tier}')).toBe(
          'front',
        );
      });
    });

    it('removes a version from the claims of a StatefulSet, which keeps its volumes', async () => {
      const size = 'accessModes: [ReadWriteOnce]';
      const claims = (labels: string): string =>
        `volumeClaimTemplates: [{ metadata: { name: data, labels: { ${labels} } }, spec: { ${size}, resources: { requests: { storage: 1Mi } } } }]`;
      const volume = `${size}, capacity: { storage: 1Mi }, hostPath: { path: /unused }`;
      const others = Array.from({ length: REPLICAS }, (_, i) =>
        object('v1', 'PersistentVolume', `data-${i}`, volume),
      ).join('');
      const spec = claims('helm.sh/chart: shop-1.0.0');
      const app = await install([APP], { kind: 'StatefulSet', spec, others });
      const claimIds = () => app.kubectl('get', 'pvc', '-ojsonpath={.items[*].metadata.uid}');
      const before = await claimIds();
      const [advice] = await app.messages('version-in-claim');
      const [first, last] = partsOf(sectionOf(advice), /volumeClaimTemplates.* steps (\d) to (\d)/);
      const [remove, ...rest] = stepsOf(advice).slice(Number(first) - 1, Number(last));
      await follow(app, [remove!], {});
      app.edit({ spec: claims('') });
      await app.deploy();
      expect(await app.harm()).toEqual([]);
      await follow(app, rest, {});
      await expectUnharmed(app, 'version-in-claim');
      expect(await claimIds()).toBe(before);
    });

    it('takes podLabels out of the selectors', async () => {
      const podLabels = '{{- toYaml .Values.podLabels | nindent 8 }}';
      const app = await install([APP, RELEASE, podLabels], { values: 'podLabels: { team: a }' });
      const [, message] = await app.messages('pod-labels-in-selector');
      // The Pod template keeps them, so it gets a line of its own.
      app.edit({ pods: [APP, RELEASE, `${podLabels} `] });
      await follow(app, stepsOf(message), { removed: [podLabels] });
      await expectUnharmed(app, 'pod-labels-in-selector');
    });

    it('removes a duplicate requirement', async () => {
      const expressions = 'matchExpressions: [{ key: app, operator: In, values: [shop] }]';
      const app = await install([APP], { expressions });
      await follow(app, stepsOf(inEditor(app.text, 'duplicate-requirement')[0]?.message), {});
      expect(inEditor(app.text, 'duplicate-requirement')).toEqual([]);
      await expectUnharmed(app, 'duplicate-requirement');
    });
  }

  function spelling(): void {
    it.each(['app: shpo', 'App: shop'])('corrects %s in a Service and a budget', async (typo) => {
      const app = await install([APP]);
      const right = app.text;
      app.edit({ service: [typo] });
      await app.deploy();
      expect(await app.harm()).toEqual(['endpoints', 'protection']);
      const fixes = inEditor(app.text, 'selects-no-pod').flatMap((each) => each.fixes);
      for (const { title, edits } of fixes) expect(title).toBe(ADVICE.spelling(edits[0]!.text));
      expect(
        applyEdits(
          app.text,
          fixes.flatMap(({ edits }) => edits),
        ),
      ).toBe(right);
      app.edit({ service: [APP] });
      await app.deploy();
      await expectServing(app);
      app.fewestEndpoints = app.served.length;
      await expectUnharmed(app, 'selects-no-pod');
    });
  }

  // The shortcuts that the manual warns of. They also show that the checks above can fail.

  it('leaves Pods without an owner if they do not get the label first', async () => {
    const app = await install([APP]);
    await app.kubectl('delete', app.workload, '--cascade=orphan');
    app.edit({ selector: [APP, 'tier: web'], pods: [APP, 'tier: web'] });
    await app.deploy();
    await app.rollOut();
    expect((await app.pods()).stray).toHaveLength(REPLICAS);
  });

  it('empties a Service that gets a label together with its Pods', async () => {
    const app = await install([APP]);
    app.edit({ service: [APP, 'tier: web'], pods: [APP, 'tier: web'] });
    await app.deploy();
    expect(await app.harm()).toEqual(['endpoints', 'protection']);
  });

  it('scales down to one Pod if the new workload has no replicas', async () => {
    const app = await install([APP]);
    await app.kubectl('delete', app.workload, '--cascade=orphan');
    app.edit({ isAutoscaled: true });
    await app.deploy();
    await soon(() => expect(app.served).toHaveLength(1));
  });

  it('warns of a budget with minAvailable that counts the Pods of a Job', async () => {
    const app = await install([APP], { budget: 'minAvailable: 2' });
    cluster.heldNamespaces.delete(app.namespace);
    const pods = `metadata: { labels: { ${APP} } }, spec: { restartPolicy: Never, containers: [{ name: main, image: tool }] }`;
    app.edit({ others: object('batch/v1', 'Job', 'sweep', `template: { ${pods} }`) });
    await app.deploy();
    expect(await app.messages('budget-selects-job')).toHaveLength(1);
    await soon(async () => expect(await app.harm()).toEqual(['protection']));
  });
});
