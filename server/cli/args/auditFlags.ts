/** The arguments of `audit`. */
import { Option, type Command } from 'commander';
import { cellText } from '../../common/text/escape';
import type { Environment } from '../context';
import { usageError } from '../exit';
import { parseCount } from '../quantities';
import { oneOf } from './choice';
import { addConnectionFlags, namesEtcd } from './connection';
import { addContextFlags, sourcePlan, type SourceFlags } from './contextFlags';
import { auditFormats, type AuditPlan } from './plan';
import { METRICS_FLAG, serverPlan, VERSION_FLAG, type ServerFlags } from './serverFlags';

export interface AuditFlags extends SourceFlags, ServerFlags {
  readonly keys?: readonly string[];
  readonly anonymize?: boolean;
  readonly top?: string;
  readonly output?: string;
}

const DEFAULT_TOP = '20';

const collect = (text: string, before: readonly string[] = []): string[] => [...before, text];

export function addAuditFlags(command: Command): void {
  command.argument('[files...]', 'audit logs or logs of kube-apiserver, or - for standard input');
  const flags: readonly Option[] = [
    new Option(...METRICS_FLAG),
    new Option(
      '--keys <resource=n>',
      'Number of objects of a resource, such as pods=20000; can be repeated',
    ).argParser(collect),
    new Option('--anonymize', "Replace all names except Kubernetes' own, also in selectors"),
    new Option('--top <n>', `Show at most n rows, 0 for all (default: ${DEFAULT_TOP})`),
    new Option(
      '-o, --output <format>',
      `Output format: ${auditFormats.join('|')} (default: "table")`,
    ),
    new Option(...VERSION_FLAG),
    new Option('--feature-gates <list>', 'Feature gates of the API server'),
  ];
  for (const flag of flags) command.addOption(flag);
  addContextFlags(command, 'Take the version, feature gates and object counts from this context');
  addConnectionFlags(command);
}

export function auditPlan(
  files: readonly string[],
  given: AuditFlags,
  env: Environment,
): AuditPlan {
  if (files.length === 0) {
    throw usageError('FILE is missing: name audit logs of the API server, or - for standard input');
  }
  const server = serverPlan(given);
  const connection = sourcePlan(given, env);
  const top = Number(parseCount('--top', given.top ?? DEFAULT_TOP, 'give 0 for all rows'));
  return {
    command: 'audit',
    files,
    server,
    keys: new Map((given.keys ?? []).map(keysOf)),
    anonymizes: given.anonymize ?? false,
    top: top === 0 ? Infinity : top,
    output: oneOf('--output', given.output ?? 'table', auditFormats),
    connection,
    asksSource: connection.context !== undefined || namesEtcd(given, env),
  };
}

function keysOf(text: string): readonly [string, number] {
  const [, resource, count] = /^([^=]+)=(\d{1,12})$/.exec(text.trim()) ?? [];
  if (resource !== undefined) return [resource.toLowerCase(), Number(count)];
  throw usageError(`--keys "${cellText(text)}": write a resource and a number, such as pods=20000`);
}
