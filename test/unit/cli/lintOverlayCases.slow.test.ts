/** `test/cluster/kustomize.test.ts` compares the same cases with their real builds. */
import { expect, it } from 'vitest';
import {
  BUILD_CASES,
  labelledPeer,
  PEER_CASES,
  RESET_PEER,
  service,
} from '#test/lint/overlayCases';
import { codes, lint, withOverlay } from '#test/lint/overlayTrees';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

it.each(BUILD_CASES)('checks and counts %s', async (_, files, expected, count) => {
  const { findings, selectors } = await lint(files);
  expect(findings.map(({ code }) => code)).toEqual(expected);
  expect(selectors).toBe(count);
});

it.each(PEER_CASES)("follows a peer's added label if %s", async (_, files, isLabelled) => {
  expect(await codes(files)).toEqual(isLabelled ? ['selects-no-pod'] : []);
});

it('warns of a peer that only one of two overlays repairs', async () => {
  const files = labelledPeer(RESET_PEER, { 'test/kustomization.yaml': 'resources: [../base]' });
  expect(await codes(files)).toEqual(['selects-no-pod']);
});

it('does not warn of a peer that one overlay labels and repairs, and another leaves alone', async () => {
  const { 'base/kustomization.yaml': labelling = '', ...rest } = labelledPeer('');
  const files = {
    ...rest,
    'base/kustomization.yaml': 'resources: [all.yaml]',
    'team/kustomization.yaml': labelling.replace('all.yaml', '../base'),
    'test/kustomization.yaml': `resources: [../team]\n${RESET_PEER}`,
  };
  expect(await codes(files)).toEqual([]);
});

const CHART = 'helmCharts: [{name: oven}]';
const ADD_HEAT =
  "patches: [{target: {kind: Service}, patch: '- {op: add, path: /spec/selector/heat, value: high}'}]";

it.each([
  [`${CHART}\n${ADD_HEAT}`, '--enable-helm '],
  [CHART, '--enable-helm '],
  ['generators: [oven.yaml]', ''],
  ["components: ['https://example.com/oven']", ''],
])('names the build that may have the Pods of a Service: %s', async (overlay, flags) => {
  const root = tempFolder(withOverlay(service('selector: {app: oven}'), overlay));
  const { stdout, stderr } = await runCommand(['lint', '--verbose', root]);
  expect(stdout + stderr).toContain('not checked, since an overlay');
  expect(stdout + stderr).toContain(`kubectl kustomize ${flags}`);
});

it('says that nothing matches if it has read the whole build', async () => {
  const root = tempFolder(withOverlay(service('selector: {app: oven}'), ADD_HEAT));
  const { stdout, stderr } = await runCommand(['lint', '--verbose', root]);
  expect(stdout + stderr).toContain('nothing here matches');
});

it('counts no selector for an ExternalName Service, which ignores it', async () => {
  const alias = service('type: ExternalName, externalName: example.com');
  const { selectors } = await lint(withOverlay(alias, 'commonLabels: {team: bread}'));
  expect(selectors).toBe(0);
});
