/** Runs `lint` on one side of a rule's example. */
import { expect } from 'vitest';
import { parseAllDocuments } from 'yaml';
import type { PlacedDiagnostic } from '../../server/cli/lint/report';
import { RULE_TEXTS } from '../../server/language/ruleTexts';
import { runCommand } from '../cli/inProcess';
import { namespace, startFakeCluster, type KubeJson } from './fakeCluster';
import { write } from './overlayTrees';

const API_VERSIONS: readonly [RegExp, string][] = [
  [/^(?:Deployment|StatefulSet)$/, 'apps/v1'],
  [/^Job$/, 'batch/v1'],
  [/^PodDisruptionBudget$/, 'policy/v1'],
  [/^NetworkPolicy$/, 'networking.k8s.io/v1'],
  [/^HorizontalPodAutoscaler$/, 'autoscaling/v2'],
  [/^Prometheus|Monitor$/, 'monitoring.coreos.com/v1'],
  [/./, 'v1'],
];

export const STORED = 'in the cluster';

export const examples = Object.entries(RULE_TEXTS).flatMap(([code, { example }]) =>
  example === undefined ? [] : { code, example, isChart: example.includes('# templates/') },
);

export function filesOf(example: string, side: '-' | '+'): Record<string, string> {
  const files: Record<string, string> = {};
  let name = 'objects.yaml';
  for (const line of example.split('\n').filter((each) => [' ', '!', side].includes(each[0]!))) {
    const kind = /^.kind: (\w+)/.exec(line)?.[1];
    const version = kind && API_VERSIONS.find(([kinds]) => kinds.test(kind))![1];
    if (line.startsWith(' # ')) name = line.slice(3);
    else
      files[name] =
        `${files[name] ?? ''}${version ? `apiVersion: ${version}\n` : ''}${line.slice(1)}\n`;
  }
  return files;
}

export async function clusterFlags(text: string): Promise<string[]> {
  const objects = parseAllDocuments(text)
    .map((each) => each.toJS() as KubeJson)
    .map((each) =>
      ['Node', 'Namespace'].includes(each.kind)
        ? each
        : {
            ...each,
            metadata: { ...each.metadata, namespace: each.metadata.namespace ?? 'default' },
          },
    );
  const { kubeconfig } = await startFakeCluster([
    namespace('default'),
    namespace('shop'),
    ...objects,
  ]);
  return ['--kubeconfig', kubeconfig];
}

/** With `helmFolder`, the files are those of a chart. */
export async function checkExample(
  code: string,
  example: string,
  helmFolder?: string,
): Promise<void> {
  const lint = async (side: '-' | '+'): Promise<PlacedDiagnostic[]> => {
    const { [STORED]: stored, ...files } = filesOf(example, side);
    if (helmFolder) files['Chart.yaml'] = 'apiVersion: v2\nname: web\nversion: 1.0.0\n';
    const flags = helmFolder ? ['--helm'] : stored ? await clusterFlags(stored) : [];
    const argv = ['lint', '-ojson', '--severity=hint', ...flags, write(files)];
    const { stdout } = await runCommand(argv, { env: { PATH: helmFolder ?? '' } });
    return (JSON.parse(stdout) as { findings: PlacedDiagnostic[] }).findings;
  };
  const said = ({ code, message }: PlacedDiagnostic) => `${code}: ${message}`;
  const found = await lint('-');
  expect(found.map(said).join('\n')).toContain(`${code}: `);
  if (!/^!/m.test(example)) expect((await lint('+')).map(said)).toEqual([]);
}
