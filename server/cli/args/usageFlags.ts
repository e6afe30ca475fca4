/** The arguments of `usage`. */
import { Option, type Command } from 'commander';
import type { Environment } from '../context';
import { parseCount } from '../quantities';
import { oneOf } from './choice';
import { addConnectionFlags } from './connection';
import { addContextFlags, sourcePlan, type SourceFlags } from './contextFlags';
import { usageFormats, type UsagePlan } from './plan';

export interface UsageFlags extends SourceFlags {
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
  const top = Number(parseCount('--top', given.top ?? DEFAULT_TOP, 'give 0 for all resources'));
  return {
    command: 'usage',
    // A file can be read whole without loading an etcd.
    isExact: given.exact === true || given.snapshot !== undefined,
    skipsQuestion: given.yes === true || given.snapshot !== undefined,
    top: top === 0 ? Infinity : top,
    output: oneOf('--output', given.output ?? 'table', usageFormats),
    connection: sourcePlan(given, env),
  };
}
