/** The arguments of `usage`. */
import { Option, type Command } from 'commander';
import type { Environment } from '../context';
import { usageError } from '../exit';
import { parseCount } from '../quantities';
import { oneOf } from './choice';
import { addConnectionFlags, connectionPlan, namesEtcd, type ConnectionFlags } from './connection';
import {
  addContextFlags,
  chosenContext,
  contextFlag,
  contextPlan,
  type ContextFlags,
} from './contextFlags';
import { usageFormats, type UsagePlan } from './plan';

export interface UsageFlags extends ConnectionFlags, ContextFlags {
  readonly exact?: boolean;
  readonly yes?: boolean;
  readonly top?: string;
  readonly output?: string;
}

const DEFAULT_TOP = '15';

export function addUsageFlags(command: Command): void {
  addContextFlags(command, 'Ask the API server of this context instead of etcd');
  command
    .addOption(new Option('--exact', 'Read all values instead of a sample'))
    .addOption(new Option('-y, --yes', 'Do not ask before reading all values'))
    .addOption(
      new Option('--top <n>', `Show at most n resources, 0 for all (default: ${DEFAULT_TOP})`),
    )
    .addOption(
      new Option(
        '-o, --output <format>',
        `Output format: ${usageFormats.join('|')} (default: "table")`,
      ),
    );
  addConnectionFlags(command);
}

export function usagePlan(given: UsageFlags, env: Environment): UsagePlan {
  if (chosenContext(given) !== undefined && namesEtcd(given, {})) {
    throw usageError(
      `${contextFlag(given)} asks an API server: leave out the flags that name an etcd`,
    );
  }
  const top = Number(parseCount('--top', given.top ?? DEFAULT_TOP, 'give 0 for all resources'));
  return {
    command: 'usage',
    ...contextPlan(given),
    // A file can be read whole without loading an etcd.
    isExact: given.exact === true || given.snapshot !== undefined,
    skipsQuestion: given.yes === true || given.snapshot !== undefined,
    top: top === 0 ? Infinity : top,
    output: oneOf('--output', given.output ?? 'table', usageFormats),
    connection: connectionPlan(given, env),
  };
}
