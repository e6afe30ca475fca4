/** Rewords the parser's errors, with the nearest flag and the help command. */
import { cellText } from '#common/text/escape';
import type { Command, CommanderError } from 'commander';
import { ExitCode, usageError } from '../exit';
import { nearest } from '#common/input/nearest';
import { hasWebToken, WEB_TOKEN_WARNING } from '#common/secrets/webTokens';
import { withoutSource, type Advise } from './advice';
import { PASSWORD_REFUSED } from './connection';
import { longName } from './flags';
import { commandAdvice, flagAdvice, KubectlOnlyError, SERVED_FLAG } from './kubectlFlags';

/** Thrown after the parser printed help or the version. */
export class HelpShown extends Error {
  override readonly name = 'HelpShown';
}

export function translateParserError(
  command: Command,
  error: CommanderError,
  advise: Advise = withoutSource,
): Error {
  if (error.exitCode === ExitCode.done) return new HelpShown();

  // `Bearer` and its token, pasted without quotes.
  if (error.code === 'commander.excessArguments' && command.args.some(hasWebToken)) {
    return usageError(WEB_TOKEN_WARNING);
  }

  const path = commandPath(command);
  const quoted = quotedIn(error);
  const advice = error.code === 'commander.unknownOption' && adviceFor(command, quoted, advise);
  if (advice) return advice;

  const message = describeParserError(command, error, advise);
  if (!command.parent && quoted === 'describe') return new KubectlOnlyError(message, 'describe …');
  return usageError(`${message}${message.endsWith('?') ? ' See' : '; see'} "${path} --help"`);
}

const quotedIn = ({ message }: CommanderError): string =>
  /'(.*)'/s.exec(message.split('\n(Did you mean')[0] ?? '')?.[1] ?? '';

/** A flag without its value, which may be a password. A short flag needs no `=`, as in `-uroot:PASSWORD`. */
const flagName = (given: string): string => /^(?:-[^-]|[^=]*)/.exec(given)?.[0] ?? '';

/** Advice on an unknown flag, only for commands that read etcd. */
function adviceFor(command: Command, given: string, advise: Advise): Error | undefined {
  if (!longFlags(command).includes('--endpoints')) return undefined;

  const flag = flagName(given);
  const advice = flagAdvice(command.name(), flag, advise);
  if (advice === undefined) return undefined;

  const problem = `${command.name()} has no ${cellText(flag)}: ${advice}`;
  const [served] = (command.name() === 'get' && SERVED_FLAG.exec(flag)) || [];
  return served ? new KubectlOnlyError(problem, `get ${served} …`) : usageError(problem);
}

function describeParserError(command: Command, error: CommanderError, advise: Advise): string {
  const quoted = quotedIn(error);
  switch (error.code) {
    case 'commander.unknownOption':
      return unknownFlag(command, quoted);
    case 'commander.unknownCommand':
      return unknownCommand(command, quoted, advise);
    case 'commander.optionMissingArgument':
      return longName(quoted) === '--password'
        ? PASSWORD_REFUSED
        : `${longName(quoted)} needs a value`;
    case 'commander.missingArgument':
      return `${quoted.toUpperCase()} is missing`;
    case 'commander.excessArguments':
      // Leave out the arguments, since one may be a password.
      return error.message.replace(/^error: (.*?but got \d+).*/s, '$1');
    case 'commander.help':
      return 'no command is given';
    default:
      return error.message.replace(/^error: /, '').replace(/\.$/, '');
  }
}

function unknownFlag(command: Command, given: string): string {
  const flag = flagName(given);
  if (command.name() === 'explain' && flag === '--revision') {
    return 'explain has no --revision: use --resource-version=N --resource-version-match=Exact';
  }

  const [selectorFlag] = /^(?:-l|--selector|--field-selector)(?![\w-])/.exec(flag) ?? [];
  if (command.name() === 'explain' && selectorFlag !== undefined) {
    return `unknown flag ${selectorFlag}: put it inside the quotes of a command, or after a resource, as in "etcd-list explain pods ${selectorFlag} SELECTOR"`;
  }

  const known = longFlags(command);
  const hasFlag = ({ options }: Command): boolean =>
    options.some(({ short, long }) => flag === short || flag === long);
  if (command.commands.some(hasFlag)) {
    return `${flag} goes after the command it belongs to`;
  }

  const others = command.parent?.commands.filter((each) => longFlags(each).includes(flag)) ?? [];
  if (others.length > 0) {
    const names = others.map((each) => each.name());
    const all = [names.slice(0, -1).join(', '), ...names.slice(-1)].filter((name) => name !== '');
    return `unknown flag ${flag}: it belongs to ${all.join(' and ')}`;
  }

  // A long flag may lack one of its dashes.
  const [typed = ''] = given.split('=', 1);
  return `unknown flag ${flag}${didYouMean(nearest(typed, known, 1))}`;
}

function longFlags(command: Command): string[] {
  const options = command.createHelp().visibleOptions(command);
  return options.flatMap((option) => (option.long === undefined ? [] : [option.long]));
}

function unknownCommand(command: Command, given: string, advise: Advise): string {
  const advice = command.parent ? undefined : commandAdvice(advise).get(given);
  if (advice !== undefined) return `unknown command "${given}": ${advice}`;

  const names = command.commands.flatMap((each) => [each.name(), ...each.aliases()]);
  const close = nearest(given, names, 1);
  return `unknown command "${cellText(given)}"${didYouMean(close)}`;
}

function didYouMean(names: readonly string[]): string {
  return names[0] === undefined ? '' : `; did you mean ${names[0]}?`;
}

function commandPath(command: Command): string {
  const parent = command.parent;
  return parent ? `${commandPath(parent)} ${command.name()}` : command.name();
}
