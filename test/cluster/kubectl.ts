/** Runs kubectl on the cluster and reads what it prints. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { isObject, parseJsonValue } from '#engine/kube/decode/jsonText';
import { redirectsClient } from '#serve/kubeconfig';
import type { Cluster } from './setup';
import type { JsonObject } from '#engine/kube/decode/jsonValue';

export interface KubectlRan {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export const kubectl = (
  cluster: Cluster,
  args: readonly string[],
  input = '',
): Promise<KubectlRan> => runClient(cluster.kubectl, cluster, args, input);

/** Runs a program that reads KUBECONFIG. */
export async function runClient(
  binary: string,
  { api, certificates }: Cluster,
  args: readonly string[],
  input = '',
): Promise<KubectlRan> {
  const inherited = Object.entries(process.env).filter(([name]) => !redirectsClient(name));
  const env = {
    ...Object.fromEntries(inherited),
    KUBECONFIG: api.kubeconfig,
    HOME: certificates.dir,
  };
  const child = spawn(binary, args, { env, stdio: ['pipe', 'pipe', 'pipe'] });
  child.stdin.on('error', () => undefined);
  child.stdin.end(input);
  const [stdout, stderr, [code]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'close') as Promise<[number | null]>,
  ]);
  return { code, stdout, stderr };
}

/** Its standard output; rejects with its error text when it fails. */
export async function kubectlOutput(...args: Parameters<typeof kubectl>): Promise<string> {
  const { code, stdout, stderr } = await kubectl(...args);
  if (code !== 0) throw new Error(`kubectl ${args[1].join(' ')}: ${stderr}`);
  return stdout;
}

export function parseObject(json: string): JsonObject {
  const value = parseJsonValue(json);
  if (!isObject(value)) throw new Error(`not an object: ${json.slice(0, 200)}`);
  return value;
}

export function itemsOf(list: JsonObject): readonly JsonObject[] {
  return list['items'] as readonly JsonObject[];
}

/** The objects in a YAML text as kubectl reads them. */
export async function readYaml(cluster: Cluster, yaml: string): Promise<JsonObject[]> {
  const args = [
    'patch',
    '--local',
    '--type=merge',
    '--patch={}',
    '-o',
    'json',
    '--show-managed-fields',
    '-f',
    '-',
  ];
  const output = await kubectlOutput(cluster, args, yaml);
  return output
    .split(/^(?=\{$)/m)
    .filter((part) => part.trim() !== '')
    .map(parseObject);
}
