/** Finds the programs that the benchmark compares with, and builds those that are missing. */
import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import { programs } from '#test/processes/programs';
import { findKubernetes } from '../cluster/programs.mjs';
import { cacheDir } from '../programs/etcd/binaries.mjs';
import { findOracle } from '../programs/oracle/binary.mjs';
import { buildGo } from '../programs/oracle/build.mjs';
import { findDuckdb } from '../duckdb/duckdb.mjs';
import { findHelm, newestHelm } from '../helm/helm.mjs';
import type { Answer, Side } from './measure';

function required(name: string, path: string | undefined): string {
  if (path === undefined) throw new Error(`${name} is missing: run node test/programs/get.mjs`);
  return path;
}

export const kubernetes = (program: string): string =>
  join(required('Kubernetes', findKubernetes()), program);

/** Kubernetes' own store, in a small Go program. */
export const oracle = (): string => required('The oracle', findOracle());

export const duckdb = (): string => required('DuckDB', findDuckdb());

export const helm = (): string => required('Helm', findHelm(newestHelm));

export function etcdctl(): string {
  const binary = join(cacheDir(), 'etcdctl', '3.7', 'etcdctl');
  if (!existsSync(binary)) buildGo(join(import.meta.dirname, 'etcdctl'), binary);
  return binary;
}

/** Builds the tool that the module in `folder` pins. */
function goTool(folder: string, version: string, main: string): string {
  const name = posix.basename(main.replace(/\/v\d+$/, ''));
  const binary = join(cacheDir(), name, version, name);
  if (!existsSync(binary)) buildGo(join(import.meta.dirname, folder), binary, 'readonly', main);
  return binary;
}

export const etcdutl = (): string => goTool('etcdutl', '3.7', 'go.etcd.io/etcd/etcdutl/v3');

export const kubeconform = (): string =>
  goTool('kubeconform', '0.8.0', 'github.com/yannh/kubeconform/cmd/kubeconform');

export const kubeLinter = (): string =>
  goTool('kubeLinter', '0.6.4', 'golang.stackrox.io/kube-linter/cmd/kube-linter');

export const etcdList = (args: readonly string[], answer: Answer): Side => ({
  name: 'etcd-list',
  command: [process.execPath, programs.cli, ...args],
  answer,
});
