/** Follows the advice that changes a selector or deletes something, as worded, on a real control plane. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import type { Diagnostic } from '../../server/language/diagnostics';
import { openDocument } from '../../server/language/openDocument';
import { findHelm, newestHelm } from '../helm/helm.mjs';
import { requireOrSkip } from '../support/requireOrSkip';
import { InstalledApp, REPLICAS, soon, type Manifests } from './installedApp';
import { liveClusterMissing, startLiveCluster, type LiveCluster } from './liveCluster';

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
function inEditor(text: string, code: string): Diagnostic | undefined {
  const { diagnostics } = openDocument({ uri: '/a.yaml', languageId: '', text })!.analyze();
  return diagnostics.find((each) => each.code === code);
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

async function follow(app: InstalledApp, steps: readonly string[], change: Change): Promise<void> {
  for (const step of steps) {
    const command = /`kubectl (.*)`$/.exec(step)?.[1];
    if (command !== undefined) {
      await app.kubectl(...command.replace('$WORKLOAD', app.workload).split(' '));
      continue;
    }
    const [sentence = ''] = partsOf(step, /^(.*)\. Deploy\.$/);
    expect(Object.keys(EDITS)).toContain(sentence);
    const before = app.text;
    app.edit(EDITS[sentence]!(app.manifests, { added: [], removed: [], ...change }));
    if (app.text !== before) await app.deploy();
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
  expect(app.fewestEndpoints).toBeGreaterThan(0);
  expect(await app.messages(code)).toEqual([]);
}

const object = (version: string, kind: string, name: string, spec: string): string =>
  `---\napiVersion: ${version}\nkind: ${kind}\nmetadata:\n  name: ${name}\nspec: { ${spec} }\n`;
const template = (labels: string, more = ''): string =>
  `template: { metadata: { labels: { ${labels} } }, spec: { ${more} containers: [{ name: main, image: tool }] } }`;
const job = (labels: string): string =>
  object('batch/v1', 'Job', 'sweep', template(labels, 'restartPolicy: Never,'));
const budget = (name: string, limit: string, labels = APP): string =>
  object(
    'policy/v1',
    'PodDisruptionBudget',
    name,
    `${limit}, selector: { matchLabels: { ${labels} } }`,
  );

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

  describe.each(['Deployment', 'StatefulSet', 'DaemonSet'])('of the kind %s', (kind) => {
    it('adds the release to the selector', async () => {
      const app = await install([APP], { kind, values: '' });
      const [, message] = await app.messages('selector-lacks-release');
      const added = partsOf(message, /Add (\S+ \{\{.*?\}\}) to/);
      await follow(app, stepsOf(message), { added });
      await expectUnharmed(app, 'selector-lacks-release');
    });

    it('removes a version from the selector', async () => {
      const app = await install([APP, 'app.kubernetes.io/version: 1.4.0'], { kind });
      const [, message] = await app.messages('version-in-selector');
      const [key] = partsOf(message, /^Keep the label (\S+) out of the selector/);
      const removed = app.manifests.selector.filter((each) => each.startsWith(`${key}:`));
      await follow(app, stepsOf(message), { removed });
      await expectUnharmed(app, 'version-in-selector');
    });

    it('changes a misspelled value in the selector', async () => {
      const app = await install([APP, 'tier: fornt'], { kind });
      const text = app.text.replace(/(labels:[^]*)fornt/, '$1front');
      const title = inEditor(text, 'template-labels')?.fixes.at(-1)?.title;
      const [value] = partsOf(title, /^Change to (\w+) /);
      expect(sectionOf(title)).toContain('twice: remove the label, and then add it');
      await follow(app, stepsOf(title), { removed: ['tier: fornt'] });
      await follow(app, stepsOf(title), { added: [`tier: ${value}`] });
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
    await follow(app, rest, {});
    await expectUnharmed(app, 'version-in-claim');
    expect(await claimIds()).toBe(before);
  });

  it('takes podLabels out of the selectors', async () => {
    const podLabels = '{{- toYaml .Values.podLabels | nindent 8 }}';
    const app = await install([APP, RELEASE, podLabels], { values: 'podLabels: { team: a }' });
    const [, message] = await app.messages('pod-labels-in-selector');
    expect(message).toContain('Add them only to the Pod template');
    // The Pod template keeps them, so it gets a line of its own.
    app.edit({ pods: [APP, RELEASE, `${podLabels} `] });
    await follow(app, stepsOf(message), { removed: [podLabels] });
    await expectUnharmed(app, 'pod-labels-in-selector');
  });

  it('removes a duplicate requirement', async () => {
    const expressions = 'matchExpressions: [{ key: app, operator: In, values: [shop] }]';
    const app = await install([APP], { expressions });
    await follow(app, stepsOf(inEditor(app.text, 'duplicate-requirement')?.message), {});
    expect(inEditor(app.text, 'duplicate-requirement')).toBeUndefined();
    await expectUnharmed(app, 'duplicate-requirement');
  });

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
    await app.kubectl('rollout', 'pause', app.workload);
    app.edit({ service: [APP, 'tier: web'], pods: [APP, 'tier: web'] });
    await app.deploy();
    await soon(() => expect(app.fewestEndpoints).toBe(0));
  });

  it('scales down to one Pod if the new workload has no replicas', async () => {
    const app = await install([APP]);
    await app.kubectl('delete', app.workload, '--cascade=orphan');
    app.edit({ isAutoscaled: true });
    await app.deploy();
    await soon(() => expect(app.served).toHaveLength(1));
  });

  describe('of a Service', () => {
    async function labelPodsFirst(app: InstalledApp, label: string): Promise<void> {
      app.edit({ pods: [...app.manifests.pods, label] });
      await app.deploy();
      await app.rollOut();
      await select(app, [...app.manifests.service, label]);
    }

    async function select(app: InstalledApp, service: readonly string[]): Promise<void> {
      app.edit({ service });
      await app.deploy();
    }

    it('adds the release', async () => {
      const app = await install([APP, RELEASE], { service: [APP], values: '' });
      const [message] = await app.messages('selector-lacks-release');
      const pattern = /Add (.*) to the labels that it selects, roll that out, and then add it here/;
      await labelPodsFirst(app, partsOf(message, pattern)[0]!);
      await expectUnharmed(app, 'selector-lacks-release');
    });

    it('adds a label that the Pods have with every value', async () => {
      const mode = ['{{- if .Values.sweep }}', 'mode: swept', '{{- end }}'];
      const app = await install([APP, RELEASE], {
        pods: [APP, RELEASE, ...mode, 'tier: web'],
        others: `{{- if .Values.sweep }}\n${job(`${APP}, release: "{{ .Release.Name }}"`)}{{- end }}\n`,
        values: 'sweep: true',
      });
      const [message] = await app.messages('selects-extra-pods');
      const label = partsOf(message, /Add (\S+)=(\S+) to this selector/).join(': ');
      await select(app, [...app.manifests.service, label]);
      await expectUnharmed(app, 'selects-extra-pods');
      app.edit({ values: 'sweep: false' });
      await app.deploy();
      await app.rollOut();
      await expectUnharmed(app, 'selects-extra-pods');
    });

    it('adds a label that the Pods get first', async () => {
      const app = await install([APP], { others: job(APP) });
      const [message] = await app.messages('selects-extra-pods');
      expect(message).toContain(
        'Add a label to the Pod template of Deployment shop, roll that out, and then add it to this selector.',
      );
      await labelPodsFirst(app, 'role: server');
      await expectUnharmed(app, 'selects-extra-pods');
    });

    it('removes a version', async () => {
      const app = await install([APP, 'helm.sh/chart: shop-1.4.0'], { selector: [APP] });
      const [message] = await app.messages('version-in-selector');
      const [key] = partsOf(message, /^Keep the label (\S+) out of the selector/);
      app.edit({ pods: [APP, `${key}: shop-1.5.0`] });
      await select(
        app,
        app.manifests.service.filter((each) => !each.startsWith(`${key}:`)),
      );
      await app.rollOut();
      await expectUnharmed(app, 'version-in-selector');
    });

    it("adds a label of the operator's own", async () => {
      const service = ['control-plane: controller-manager'];
      const app = await install([...service, 'app.kubernetes.io/name: shop'], { service });
      const [message] = await app.messages('scaffold-selector');
      const [key] = partsOf(message, /Also select a label .* such as (\S+)\.$/);
      await select(app, [...service, `${key}: shop`]);
      await expectUnharmed(app, 'scaffold-selector');
    });

    it('selects the workload of its own name', async () => {
      const spec = `replicas: ${REPLICAS}, selector: { matchLabels: { app: till } }, ${template('app: till')}`;
      const others =
        object('apps/v1', 'Deployment', 'till', spec) +
        object('v1', 'Service', 'till', 'selector: { app: till }, ports: [{ port: 80 }]');
      const app = await install([APP], { service: ['app: till'], others });
      const [message] = await app.messages('selects-other-workload');
      expect(message).toMatch(/misses Deployment shop .* select the labels of the first\.$/);
      await select(app, app.manifests.pods);
      await expectUnharmed(app, 'selects-other-workload');
    });
  });

  describe('of a budget', () => {
    async function eviction(app: InstalledApp): Promise<string> {
      const [name] = app.served;
      const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } };
      const path = `/api/v1/namespaces/${app.namespace}/pods/${name}/eviction?dryRun=All`;
      return (await cluster.api.send('POST', path, {}, body)).text;
    }

    const expectEviction = (app: InstalledApp, text: string) =>
      soon(async () => expect(await eviction(app)).toContain(text));

    it('deletes the second one', async () => {
      const first = budget('first', 'minAvailable: 1');
      // The controller updates the status of only one of two budgets that share a Pod.
      const app = await install([APP], { others: first });
      await expectEviction(app, 'Success');
      app.edit({ others: first + budget('second', 'minAvailable: 2') });
      await app.deploy();
      const [message] = await app.messages('overlapping-budgets');
      const [refusal] = partsOf(message, /^Keep one budget for each Pod: .*\. (This pod .*)\.$/);
      await expectEviction(app, refusal!);
      app.edit({ others: first });
      await app.kubectl('delete', 'pdb/second');
      await expectEviction(app, 'Success');
      await expectUnharmed(app, 'overlapping-budgets');
    });

    it.each([
      ['Select by a label that they lack', budget('one', 'maxUnavailable: 1', 'tier: web')],
      ['give minAvailable as a number', budget('one', 'minAvailable: 2')],
    ])('allows a drain after "%s"', async (advice, repaired) => {
      const others = job(APP) + budget('one', 'maxUnavailable: 1');
      const app = await install([APP, 'tier: web'], { others });
      expect((await app.messages('budget-selects-job'))[0]).toContain(advice);
      const reason = () =>
        app.kubectl('get', 'pdb/one', '-ojsonpath={.status.conditions[0].reason}');
      await soon(async () => expect(await reason()).toBe('SyncFailed'));
      app.edit({ others: job(APP) + repaired });
      await app.deploy();
      await expectEviction(app, 'Success');
      await expectUnharmed(app, 'budget-selects-job');
    });
  });
});
