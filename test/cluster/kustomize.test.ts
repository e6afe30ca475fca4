/** `lint` of a tree against what `kubectl kustomize` builds from it: the API server's answer, and `lint -`. */
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, inject, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { BUILD_CASES, PEER_CASES } from '#test/lint/overlayCases';
import { type Files, type LintResult } from '#test/lint/overlayTrees';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';
import { bySize } from '#test/testSize';
import { ApiClient } from './apiServer';
import { kubectl } from './kubectl';
import { KINDS, randomBuild, randomBuildWithNodes } from './randomBuilds';

const cluster = inject('cluster');

const BUILDS = Number(process.env.KUSTOMIZE_BUILDS ?? bySize(20, 40));
const MS_PER_BUILD = 15_000;

async function isAccepted(api: ApiClient, text: string): Promise<boolean> {
  const object = parse(text) as { kind: string; metadata: object } | null;
  const [version, resource] = KINDS[object?.kind ?? ''] ?? [];
  // The server has no monitors. Their operator refuses the one invalid value that they can get here.
  if (!object || version === undefined) return !text.includes('_UNSET_');
  const path = `/${version === 'v1' ? 'api' : 'apis'}/${version}/namespaces/default/${resource}`;
  const body = JSON.stringify({
    ...object,
    metadata: { ...object.metadata, namespace: 'default' },
  });
  const headers = { 'content-type': 'application/json' };
  const { status } = await api.send('POST', `${path}?dryRun=All`, headers, body);
  expect([201, 400, 422]).toContain(status);
  return status === 201;
}

async function lint(path: string, input = '', ...flags: string[]): Promise<LintResult> {
  const { stdout } = await runCommand(['lint', '-o', 'json', ...flags, path], { input });
  return JSON.parse(stdout) as LintResult;
}

/** `probably-invalid` says only that a build may repair an error, so no build has it. */
const codes = ({ findings }: LintResult): string[] =>
  findings.map(({ code }) => code).filter((code) => code !== 'probably-invalid');

const onlyIn = (a: LintResult, b: LintResult): string[] =>
  codes(a).filter((code) => !codes(b).includes(code));

type Labels = Readonly<Record<string, unknown>>;

interface BuiltObject {
  readonly kind: string;
  readonly metadata?: { readonly labels?: Labels };
  readonly spec?: {
    readonly selector?: Labels & { readonly matchLabels?: Labels };
    readonly podSelector?: { readonly matchLabels?: Labels };
    readonly template?: BuiltObject;
    readonly jobTemplate?: BuiltObject;
  };
}

/** The kind of the object that selects nothing, if the finding says that. */
const subjectOf = (message: string): string | undefined => /(\w+) selects no /.exec(message)?.[1];

/** Whether a selector of this kind matches nothing in the build. It uses none of `lint`'s code. */
function missesAll(objects: readonly BuiltObject[], kind: string | undefined): boolean {
  const targets =
    kind === 'ServiceMonitor'
      ? objects.filter((each) => each.kind === 'Service')
      : objects.flatMap(({ spec }) => (spec?.jobTemplate?.spec ?? spec)?.template ?? []);
  const matches = (wanted: Labels): boolean =>
    targets.some(({ metadata }) =>
      Object.entries(wanted).every(([key, value]) => metadata?.labels?.[key] === value),
    );
  return objects
    .filter((each) => each.kind === kind)
    .map(({ spec }) =>
      kind === 'Service' ? spec?.selector : (spec?.selector ?? spec?.podSelector)?.matchLabels,
    )
    .some((wanted) => wanted !== undefined && !matches(wanted));
}

/**
 * A workload that another selector of the same kind matches is not taken for a near miss. `lint`
 * judges that in the base and `lint -` in the build, so only one of them may give a true warning.
 */
function hasRival(files: Files, kind: string | undefined): boolean {
  const prefix = `base/${kind?.toLowerCase()}-`;
  return Object.keys(files).filter((name) => name.startsWith(prefix)).length > 1;
}

/**
 * A selector for another application resembles a workload only by the labels that the build adds to
 * both. `lint -` cannot tell these from written ones, so only it takes the workload for a near miss.
 */
function isForAnotherApp(files: Files, kind: string | undefined): boolean {
  const prefix = `base/${kind?.toLowerCase()}-`;
  return Object.entries(files).some(
    ([name, text]) => name.startsWith(prefix) && text.includes('app: mail'),
  );
}

/** Undefined if Kustomize refuses the tree. `lint` may miss something if it advises the build. */
async function compare(api: ApiClient, files: Files) {
  const root = tempFolder(files);
  const { code, stdout } = await kubectl(cluster!, ['kustomize', join(root, 'overlay')]);
  if (code !== 0) return undefined;
  const documents = stdout.split(/^---\n/m);
  const answers = await Promise.all(documents.map((text) => isAccepted(api, text)));
  const isValid = answers.every(Boolean);
  const [source, built] = [await lint(root), await lint('-', stdout)];
  const hasError = source.findings.some(({ severity }) => severity === 'error');
  const isAdvised = source.hidden.commands.length > 0;
  const faults: string[] = [];
  if (isValid && hasError) faults.push('false error');
  if (!isValid && !hasError) faults.push('lost error');
  const objects = documents.flatMap((text) => (parse(text) as BuiltObject | null) ?? []);
  const subjects = ({ findings }: LintResult, code: string) =>
    findings.filter((each) => each.code === code).map(({ message }) => subjectOf(message));
  const extra = onlyIn(source, built).filter(
    (code) => !subjects(source, code).every((kind) => missesAll(objects, kind)),
  );
  // A prefix hides from `lint -` that an anti-affinity term names its own workload.
  const unprefixed =
    extra.length > 0 ? await lint('-', stdout.replace(/name: (?:a-)+/g, 'name: ')) : built;
  const unproven = extra.filter(
    (code) => code !== 'selects-no-pod' || !codes(unprefixed).includes(code),
  );
  // A refused object has its error first, and `lint -` does not compare its invalid labels.
  if (isValid) faults.push(...unproven.map((code) => `false ${code}`));
  const isLeftUnmatched = (code: string): boolean =>
    source.coverage.matched <= built.coverage.matched &&
    subjects(built, code).every(
      (kind) => (hasRival(files, kind) || isForAnotherApp(files, kind)) && missesAll(objects, kind),
    );
  const lost = isValid ? onlyIn(built, source).filter((code) => !isLeftUnmatched(code)) : [];
  // Sharing a file makes an object a near miss, and the tree has a file for each.
  const apart = Object.fromEntries(documents.map((text, i) => [`${i}.yaml`, text]));
  const due = lost.length > 0 ? codes(await lint(tempFolder(apart))) : [];
  faults.push(...lost.filter((code) => due.includes(code)).map((code) => `lost ${code}`));
  const wrong = faults.filter((fault) => !isAdvised || fault.startsWith('false'));
  return { isValid, faults, wrong, files, source: source.findings, built: built.findings };
}

const budget = (name: string, labels: string): string =>
  `apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: ${name}}\nspec: {minAvailable: 1, selector: {matchLabels: {${labels}}}}\n`;

/** The budget `other` selects nothing. The overlay changes whether `web` selects the workload. */
const twoBudgets = (labels: string, overlay: string): Files => ({
  'base/deployment-0.yaml': `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: main, image: web}]}}
`,
  'base/poddisruptionbudget-1.yaml': budget('web', labels),
  'base/poddisruptionbudget-2.yaml': budget('other', 'app: web, tier: z'),
  'base/kustomization.yaml':
    'resources: [deployment-0.yaml, poddisruptionbudget-1.yaml, poddisruptionbudget-2.yaml]',
  'overlay/kustomization.yaml': `resources: [../base]\n${overlay}`,
});

const DELETES_WEB = `patches:
  - patch: '{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, $patch: delete}'`;

describe.skipIf(cluster === undefined)('lint of random Kustomize builds', () => {
  it.each([
    ['lint', twoBudgets('app: wbe', 'commonLabels: {app: web}'), [1, 0]],
    ['lint -', twoBudgets('app: web', DELETES_WEB), [0, 1]],
  ])('accepts a true warning that only "%s" gives', async (_, files, counts) => {
    const api = new ApiClient(cluster!.api);
    onTestFinished(() => {
      api.close();
    });
    const { isValid, faults, source, built } = (await compare(api, files))!;
    expect([isValid, faults, [source.length, built.length]]).toEqual([true, [], counts]);
  });

  it('takes a warning for true only if the selector of its kind matches nothing', () => {
    const files = twoBudgets('app: web', '');
    const objects = Object.values(files)
      .slice(0, 3)
      .map((text) => parse(text) as BuiltObject);
    expect(missesAll(objects, 'PodDisruptionBudget')).toBe(true);
    expect(missesAll(objects.slice(0, 2), 'PodDisruptionBudget')).toBe(false);
    expect(missesAll(objects, 'Service')).toBe(false);
  });

  it(
    'reports only what the build has, and advises the build where it may have more',
    { timeout: BUILDS * MS_PER_BUILD },
    async () => {
      const api = new ApiClient(cluster!.api);
      onTestFinished(() => {
        api.close();
      });
      const results = [];
      for (const files of await fc.sample(randomBuild, { numRuns: BUILDS })) {
        results.push(await compare(api, files));
      }
      const built = results.flatMap((result) => result ?? []);
      expect(built.filter(({ wrong }) => wrong.length > 0)).toEqual([]);
      expect(built.map(({ isValid }) => isValid)).toEqual(expect.arrayContaining([true, false]));
    },
  );

  it(
    'finds what lacks a Prometheus or a Node, or else names the build in the closing lines',
    { timeout: BUILDS * MS_PER_BUILD },
    async () => {
      const found: string[] = [];
      for (const files of await fc.sample(randomBuildWithNodes, { numRuns: BUILDS })) {
        const root = tempFolder(files);
        const { code, stdout } = await kubectl(cluster!, ['kustomize', join(root, 'overlay')]);
        if (code !== 0) continue;
        // This rule compares spellings as they are written, and does not follow builds.
        const flag = '--ignore=probably-misspelled';
        const [source, built] = [await lint(root, '', flag), await lint('-', stdout, flag)];
        const tree = JSON.stringify({ source: codes(source), built: codes(built), files });
        found.push(...codes(built));
        expect.soft(onlyIn(source, built), tree).toEqual([]);
        expect.soft(codes(source), tree).toEqual([...new Set(codes(source))]);
        if (onlyIn(built, source).length === 0) continue;
        const text = await runCommand(['lint', root]);
        expect.soft(text.stdout + text.stderr, tree).toContain('kubectl kustomize');
      }
      expect(found).not.toEqual([]);
    },
  );
});

describe.skipIf(cluster === undefined)('the real build', () => {
  const build = async (files: Files): Promise<string> => {
    const { code, stdout } = await kubectl(cluster!, [
      'kustomize',
      join(tempFolder(files), 'prod'),
    ]);
    expect(code).toBe(0);
    return stdout;
  };

  it.each(BUILD_CASES)('agrees on %s', async (_, files, expected, count) => {
    const built = await lint('-', await build(files));
    expect([codes(built), built.selectors]).toEqual([expected, count]);
  });

  it.each(PEER_CASES)("agrees on a peer's added label if %s", async (_, files, isLabelled) => {
    expect(/app: flour\s+team: bread/.test(await build(files))).toBe(isLabelled);
  });
});
