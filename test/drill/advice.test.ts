/**
 * Checks on a real control plane what "Did you mean" repairs, and the facts of "Change a selector" in the
 * manual. New Pods stay unready until a test waits for them.
 */
import { beforeAll, describe, expect, it } from 'vitest';
import { applyEdits } from '#common/sourceText/mappedText';
import { ADVICE } from '#selectors/language/advice';
import type { Diagnostic } from '#selectors/language/diagnostics';
import { openDocument } from '#selectors/language/openDocument';
import { InstalledApp, REPLICAS, soon, type Manifests } from './installedApp';
import { liveClusterMissing, startLiveCluster, type LiveCluster } from './liveCluster';
import { runRules } from '#selectors/language/across/runRules';

const isMissing = liveClusterMissing();

const APP = 'app: shop';

/** `lint` shows no hints, and applies no quick fixes. */
function inEditor(text: string, code: string): Diagnostic[] {
  const alone = openDocument({ uri: '/a.yaml', languageId: '', text })!.analyze();
  return runRules(alone).diagnostics.filter((each) => each.code === code);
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
  expect(inEditor(app.text, code)).toEqual([]);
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
    const app = new InstalledApp(cluster, `shop-${count++}`, { ...manifests, ...more });
    await app.install();
    return app;
  }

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

  // What the manual warns of. It also shows that the checks above can fail.

  it.each(['Deployment', 'StatefulSet', 'DaemonSet'])(
    'refuses another form of the same selector in a %s',
    async (kind) => {
      const app = await install([APP], { kind });
      app.edit({ expressions: 'matchExpressions: [{ key: app, operator: In, values: [shop] }]' });
      await expect(app.deploy()).rejects.toThrow(/field is immutable|are forbidden/);
    },
  );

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
    expect(inEditor(app.text, 'budget-selects-job')).toHaveLength(1);
    await soon(async () => expect(await app.harm()).toEqual(['protection']));
  });
});
