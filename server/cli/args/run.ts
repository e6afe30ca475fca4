/** The arguments of `run`. */
import type { FeatureGates } from '#engine/store/interfaces';
import { usageError } from '../exit';
import { defaultFormat, type OutputFormat } from '../output/formats';
import { CONNECTION_FLAGS, type ConnectionPlan } from './connection';
import {
  contextFlags,
  refuseEngineFlags,
  SERVER_COUNTERS,
  sourcePlan,
  sourceWords,
  wantsServerCounters,
} from './contextFlags';
import { grouped, readFlags, text, toggle, type CommandSpec, type Values } from './flags';
import { flagGates } from './gates';
import { runHelp } from './help';
import { requireVersion } from './serverFlags';
import {
  ENGINE_GATES,
  EVERY_REQUEST,
  LIST_OUTPUT,
  METRICS_FILE_FLAGS,
  QUERY_NAMESPACE,
  RECEIPT,
  SHOW_SECRETS,
  SKIP_UNREADABLE,
} from './sharedFlags';

const RUN_FLAGS = {
  namespace: QUERY_NAMESPACE,
  output: LIST_OUTPUT,
  keepGoing: toggle('--keep-going', 'Continue after a query that fails'),
  kubernetesVersion: text(
    '--kubernetes-version <value>',
    "Rank for this version, such as 1.33 (default: the cluster's)",
  ),
  featureGates: ENGINE_GATES,
  skipUnreadable: SKIP_UNREADABLE,
  showSecrets: SHOW_SECRETS,
  receipt: RECEIPT,
  verbose: EVERY_REQUEST,
};

const FLAGS = {
  ...grouped('What to run:', {
    ...RUN_FLAGS,
    ...contextFlags('Run the queries through the API server of this context'),
    serverCounters: SERVER_COUNTERS,
  }),
  ...CONNECTION_FLAGS,
  ...METRICS_FILE_FLAGS,
};

export interface RunPlan extends Values<typeof RUN_FLAGS> {
  readonly command: 'run';
  /** A query file; `-` is standard input. */
  readonly file: string;
  /** Queries to run, with those whose tokens they take; none for all. */
  readonly names: readonly string[];
  /** The format to print; `output` is set only if the user named one. */
  readonly format: OutputFormat;
  readonly gates: FeatureGates;
  readonly metricsFile: string | undefined;
  readonly serverCounters: boolean;
  readonly connection: ConnectionPlan;
  /** The connection flags as they were given, for command lines that go on with a list. */
  readonly connectionWords: readonly string[];
}

export const runCommand: CommandSpec<typeof FLAGS, RunPlan> = {
  description: 'Run the queries of a file',
  help: runHelp,
  operands: {
    '[file]': 'a query file (.etcdlist, .etcdlist.yaml), or - for standard input',
    '[names...]': 'Names of the queries to run (default: all)',
  },
  flags: FLAGS,
  plan([file = '', ...names], given, { env, isTerminal }) {
    if (file === '') {
      throw usageError('FILE is missing: name a query file, or - for standard input');
    }

    refuseEngineFlags(given);
    const flags = readFlags(RUN_FLAGS, given);
    if (flags.kubernetesVersion !== undefined) requireVersion(flags.kubernetesVersion);
    return {
      command: 'run',
      file,
      names,
      ...flags,
      format: flags.output ?? defaultFormat(isTerminal),
      gates: flagGates(given.featureGates),
      metricsFile: readFlags(METRICS_FILE_FLAGS, given).metrics,
      serverCounters: wantsServerCounters(given),
      connection: sourcePlan(given, env),
      connectionWords: sourceWords(given),
    };
  },
};
