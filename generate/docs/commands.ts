/** The commands and flags of docs/cli-reference.md, from their definitions. */
import type { Command, Option } from 'commander';
import { variableOf } from '../../server/cli/args/connection';
import { buildProgram } from '../../server/cli/args/parse';
import { commandPath } from '../../server/cli/args/parserErrors';

const program = buildProgram({ env: {}, version: '', width: 100 }, [], () => undefined);

/** These have no notes of their own, and share one part of the page. */
const OTHERS: ReadonlySet<string> = new Set([
  'probe',
  'doctor',
  'resources',
  'lsp',
  'demo',
  'completion',
]);

/** The page describes their flags in full. Other commands refer to them. */
const MAIN = program.commands.filter((command) => ['get', 'explain'].includes(command.name()));

const leaves = (command: Command): readonly Command[] =>
  command.commands.length === 0 ? [command] : command.commands.flatMap(leaves);

export const isConnection = (option: Option): boolean =>
  option.helpGroupHeading?.startsWith('Connection') === true;

export const flagsOf = (command: Command): Option[] =>
  command.options.filter((option) => !option.hidden);

const nameOf = (command: Command): string => commandPath(command).replace('etcd-list ', '');

function itemOf(option: Option): string {
  const { flags, description, negate } = option;
  // The page says that the first format is the default.
  const formats = /^Output format: ((\w+)\|[\w|]+) \(default: "\2"\)$/.exec(description)?.[1];
  if (formats !== undefined) return `- \`${flags.replace('<format>', formats)}\``;
  const otherwise: unknown = option.defaultValue;
  const value = otherwise === undefined || negate ? '' : ` (default: ${JSON.stringify(otherwise)})`;
  const text = (description + value)
    .replace(/\(default: "([^"]*)"\)/, '(default: $1)')
    .replace(/\b(1\.\d\d)(?:, 1\.\d\d)+, (1\.\d\d)/, '$1 to $2');
  return `- \`${flags}\`: ${text}`;
}

const quoted = (names: readonly string[]): string => names.map((name) => `\`${name}\``).join(', ');

/** The page describes these once, for all commands. */
const isContext = ({ long }: Option): boolean => long === '--context' || long === '--kubeconfig';

function usageOf(command: Command): string {
  const context = flagsOf(command).some(isContext) ? ' [context]' : '';
  const connection = flagsOf(command).some(isConnection) ? ' [connection]' : '';
  const usage = ` ${command.usage()}`.replace(' [options]', context + connection);
  const words = command.registeredArguments.filter(({ description }) => description !== '');
  const own = flagsOf(command).filter((option) => !isConnection(option) && !isContext(option));
  const describedIn = (option: Option): Command | undefined =>
    MAIN.find(({ options }) => options.some((each) => itemOf(each) === itemOf(option)));
  const shared = MAIN.filter((main) => main !== command).flatMap((main) => {
    const flags = own.filter((option) => describedIn(option) === main);
    const names = quoted(flags.map(({ long }) => long ?? ''));
    return flags.length > 0 ? [`- As in [\`${main.name()}\`](#${main.name()}): ${names}`] : [];
  });
  return [
    `\`${nameOf(command)}${usage}\`: ${command.description()}.\n`,
    ...words.map((word) => `- \`${word.name()}\`: ${word.description}`),
    ...own.filter((option) => (describedIn(option) ?? command) === command).map(itemOf),
    ...shared,
  ].join('\n');
}

const partOf = (group: readonly Command[]) => (): string =>
  group.flatMap(leaves).map(usageOf).join('\n\n');

const isOther = (command: Command): boolean => OTHERS.has(command.name());

/** One part for each command with its subcommands, and one for the connection flags. */
export const commands: Readonly<Record<string, () => string>> = {
  ...Object.fromEntries(
    program.commands.filter((each) => !isOther(each)).map((each) => [each.name(), partOf([each])]),
  ),
  otherCommands: partOf(program.commands.filter(isOther)),
  connection: () => {
    const flags = leaves(program).flatMap((command) => flagsOf(command).filter(isConnection));
    const variables = new Set(flags.flatMap(({ long }) => variableOf(long ?? '') ?? []));
    const names = quoted([...variables].map((name) => name.replace('ETCDCTL_', '')));
    const items = [...new Set(flags.map(itemOf))].join('\n');
    return `${items}\n\nAs in etcdctl, a variable \`ETCDCTL_NAME\` sets the flag of that name: ${names}.`;
  },
};
