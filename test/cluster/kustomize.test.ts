/** `lint` of a tree against what `kubectl kustomize` builds from it: the API server's answer, and `lint -`. */
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, inject, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { runCommand } from '../cli/inProcess';
import { write, type Files, type LintResult } from '../support/overlayTrees';
import { ApiClient } from './apiServer';
import { kubectl } from './kubectl';
import { KINDS, randomBuild } from './randomBuilds';

const cluster = inject('cluster');

const BUILDS = Number(process.env.KUSTOMIZE_BUILDS ?? 40);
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

async function lint(path: string, input = ''): Promise<LintResult> {
  const { stdout } = await runCommand(['lint', '-o', 'json', path], { input });
  return JSON.parse(stdout) as LintResult;
}

const misses = ({ findings }: LintResult): string[] =>
  findings.flatMap(({ code }) => (code.startsWith('selects-no-') ? code : []));

/** Undefined if Kustomize refuses the tree. `lint` may miss something if it advises the build. */
async function compare(api: ApiClient, files: Files) {
  const root = write(files);
  const { code, stdout } = await kubectl(cluster!, ['kustomize', join(root, 'overlay')]);
  if (code !== 0) return undefined;
  const answers = await Promise.all(stdout.split(/^---\n/m).map((text) => isAccepted(api, text)));
  const isValid = answers.every(Boolean);
  const [source, built] = [await lint(root), await lint('-', stdout)];
  const hasError = source.findings.some(({ severity }) => severity === 'error');
  const isAdvised = source.hidden.commands.length > 0;
  const faults: string[] = [];
  if (isValid && hasError) faults.push('false error');
  if (!isValid && !hasError) faults.push('lost error');
  // A refused object has its error first, and `lint -` does not compare its invalid labels.
  if (isValid && misses(source).some((it) => !misses(built).includes(it)))
    faults.push('false warning');
  if (isValid && misses(built).some((it) => !misses(source).includes(it)))
    faults.push('lost warning');
  const wrong = faults.filter((fault) => !isAdvised || fault.startsWith('false'));
  return { isValid, faults, wrong, files, source: source.findings, built: built.findings };
}

describe.skipIf(cluster === undefined)('lint of random Kustomize builds', () => {
  it(
    'reports only what the build has, and advises the build where it may have more',
    { timeout: BUILDS * MS_PER_BUILD },
    async () => {
      const api = new ApiClient(cluster!.api);
      onTestFinished(() => {
        api.close();
      });
      const results = [];
      for (const files of fc.sample(randomBuild, BUILDS)) results.push(await compare(api, files));
      const built = results.flatMap((result) => result ?? []);
      expect(built.filter(({ wrong }) => wrong.length > 0)).toEqual([]);
      expect(built.map(({ isValid }) => isValid)).toEqual(expect.arrayContaining([true, false]));
    },
  );
});
