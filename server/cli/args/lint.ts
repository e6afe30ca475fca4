/** The arguments of `lint`. */
import {
  type DiagnosticCode,
  type DiagnosticLevel,
  LEVEL_NAMES,
  levelNamed,
} from '#selectors/language/diagnostics';
import { DIAGNOSTICS } from '#selectors/language/rules';
import { releaseNameProblem } from '#selectors/helm/release';
import type { Environment } from '../context';
import { usageError } from '../exit';
import { CONNECTION_FLAGS, namesEtcd, type ConnectionPlan } from './connection';
import { contextFlags, contextPlan, sourcePlan } from './contextFlags';
import {
  oneOf,
  parsed,
  readFlags,
  repeated,
  toggle,
  givenFlags,
  type CommandSpec,
  type Given,
  type Values,
} from './flags';
import { lintHelp } from './help';
import { outputFlag, parseNamespace } from './sharedFlags';

const CODES = Object.keys(DIAGNOSTICS) as DiagnosticCode[];

const parseLevel = (flag: string, raw: string): DiagnosticLevel =>
  levelNamed(oneOf(flag, raw, LEVEL_NAMES));

function parseRelease(flag: string, raw: string): string {
  const problem = releaseNameProblem(raw);
  if (problem !== undefined) throw usageError(`${flag} is invalid. ${problem}`);
  return raw;
}

function parseRevision(flag: string, raw: string): string {
  // Git would read a dash as the start of an option.
  if (raw !== '' && !raw.startsWith('-')) return raw;

  throw usageError(`${flag} needs a branch, tag or commit, such as origin/main`);
}

const LINT_FLAGS = {
  output: outputFlag(['text', 'json', 'sarif']),
  severity: parsed(
    '--severity <least>',
    'Lowest severity to show: error|warning|remark|hint (default: "remark")',
    parseLevel,
  ),
  failOn: parsed(
    '--fail-on <least>',
    'Lowest severity that makes the exit code 1 (default: "error")',
    parseLevel,
  ),
  ignore: repeated('--ignore <code>', 'Leave out diagnostics with this code; repeatable'),
  skipGitIgnored: toggle('--skip-git-ignored', 'In folders, skip the files that Git ignores'),
  verbose: toggle('--verbose', 'List the selectors that do not count as matching, and say why'),
  explain: parsed('--explain <code>', 'Print what a code means, with an example', (flag, raw) =>
    oneOf(flag, raw, CODES),
  ),
  base: parsed(
    '--base <revision>',
    'Report changes to immutable selectors since this Git revision',
    parseRevision,
  ),
  helm: toggle('--helm', 'Render Helm charts with your helm, and check their selectors'),
  values: repeated('--values <file>', 'Values file for --helm; repeatable'),
  set: repeated('--set <key=value>', 'Value for --helm; repeatable'),
  release: parsed('--release <name>', 'Name of the release for --helm', parseRelease),
};

const CLUSTER_FLAGS = {
  live: toggle('--live', 'Also check against the etcd that the environment names'),
  namespace: parsed(
    '-n, --namespace <name>',
    "Namespace to check, or of objects that name none (default: the context's)",
    parseNamespace,
  ),
  allNamespaces: toggle('-A, --all-namespaces', 'Without files, check all namespaces'),
  yes: toggle('-y, --yes', 'Do not ask before reading all namespaces of a large cluster'),
};

const SOURCE_FLAGS = {
  ...contextFlags('Also check against the cluster of this context'),
  ...CONNECTION_FLAGS,
};

const FLAGS = { ...LINT_FLAGS, ...CLUSTER_FLAGS, ...SOURCE_FLAGS };

export interface LintPlan extends Values<typeof LINT_FLAGS>, Values<typeof CLUSTER_FLAGS> {
  /** Undefined unless a flag asks for a cluster, whatever the environment holds. */
  readonly connection: ConnectionPlan | undefined;
  readonly command: 'lint';
  /** Files and folders; `-` is standard input. */
  readonly paths: readonly string[];
  readonly ignore: readonly DiagnosticCode[];
}

export type ClusterPlan = LintPlan & { readonly connection: ConnectionPlan };

export const lintCommand: CommandSpec<typeof FLAGS, LintPlan> = {
  description: 'Check selectors and labels in manifests, query files or a cluster',
  help: lintHelp,
  operands: { '[files...]': 'files, folders, or - for standard input' },
  flags: FLAGS,
  plan(paths, given, { env }) {
    const connection = clusterConnection(paths, given, env);
    if (paths.length === 0 && connection === undefined && given.explain === undefined) {
      throw usageError(
        'FILE is missing: name files, folders, or - for standard input, or check a cluster with --context; see "etcd-list lint --help"',
      );
    }

    const flags = readFlags({ ...LINT_FLAGS, ...CLUSTER_FLAGS }, given);
    if (flags.explain !== undefined && (paths.length > 0 || connection !== undefined)) {
      throw usageError('--explain checks nothing: leave out the files and the cluster');
    }

    if (flags.helm && paths.length === 0) throw usageError('--helm needs the folder of a chart');

    if (!flags.helm && flags.values.length + flags.set.length > 0) {
      throw usageError('--values and --set need --helm');
    }

    if (!flags.helm && flags.release !== undefined) throw usageError('--release needs --helm');

    if (flags.base !== undefined && connection !== undefined) {
      throw usageError('--base compares with Git in place of a cluster: leave out one of them');
    }

    if (flags.base !== undefined && [...paths, ...flags.values].includes('-')) {
      throw usageError('--base cannot find standard input in Git: name files or folders');
    }

    const codes = flags.ignore.map((code) => oneOf('--ignore', code, CODES));
    return { command: 'lint', paths, ...flags, ignore: codes, connection };
  },
};

function clusterConnection(
  paths: readonly string[],
  given: Given<typeof FLAGS>,
  env: Environment,
): ConnectionPlan | undefined {
  const flags = readFlags(CLUSTER_FLAGS, given);
  if (flags.live || namesEtcd(given, {}) || contextPlan(given) !== undefined) {
    if (flags.allNamespaces && paths.length > 0) {
      throw usageError(
        '-A checks what is stored, and files name their own namespaces: leave out one of them',
      );
    }

    return sourcePlan(given, env);
  }

  // A chart is rendered for a namespace.
  const rest = given.helm ? { ...given, namespace: undefined } : given;
  const [idle] = givenFlags({ ...CLUSTER_FLAGS, ...SOURCE_FLAGS }, rest as typeof given);
  if (idle === undefined) return undefined;

  throw usageError(
    `${idle.name} needs a cluster: add --context, --endpoints, --snapshot or --live`,
  );
}
