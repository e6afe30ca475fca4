/** The arguments of `lint`. */
import { type DiagnosticCode, type DiagnosticLevel, SEVERITIES } from '../../language/diagnostics';
import { DIAGNOSTICS } from '../../language/rules';
import { releaseNameProblem } from '../../helm/release';
import { usageError } from '../exit';
import { oneOf, parsed, readFlags, repeated, toggle, type CommandSpec, type Values } from './flags';
import { lintHelp } from './help';
import { outputFlag } from './sharedFlags';

const CODES = Object.keys(DIAGNOSTICS) as DiagnosticCode[];

const parseLevel = (flag: string, raw: string): DiagnosticLevel => oneOf(flag, raw, SEVERITIES);

function parseRelease(flag: string, raw: string): string {
  const problem = releaseNameProblem(raw);
  if (problem !== undefined) throw usageError(`${flag} is invalid. ${problem}`);
  return raw;
}

const FLAGS = {
  output: outputFlag(['text', 'json', 'sarif']),
  severity: parsed(
    '--severity <least>',
    `Lowest severity to show: ${SEVERITIES.join('|')} (default: "information")`,
    parseLevel,
  ),
  failOn: parsed(
    '--fail-on <least>',
    'Lowest severity that makes the exit code 1 (default: "error")',
    parseLevel,
  ),
  ignore: repeated('--ignore <code>', 'Leave out diagnostics with this code; repeatable'),
  helm: toggle('--helm', 'Render Helm charts with your helm, and check their selectors'),
  values: repeated('--values <file>', 'Values file for --helm; repeatable'),
  set: repeated('--set <key=value>', 'Value for --helm; repeatable'),
  release: parsed('--release <name>', 'Name of the release for --helm', parseRelease),
};

export interface LintPlan extends Values<typeof FLAGS> {
  readonly command: 'lint';
  /** Files and folders; `-` is standard input. */
  readonly paths: readonly string[];
  readonly ignore: readonly DiagnosticCode[];
}

export const lintCommand: CommandSpec<typeof FLAGS, LintPlan> = {
  description: 'Check selectors and labels in manifests and query files',
  help: lintHelp,
  operands: { '[files...]': 'files, folders, or - for standard input' },
  flags: FLAGS,
  plan(paths, given) {
    if (paths.length === 0) {
      throw usageError(
        'FILE is missing: name files, folders, or - for standard input; see "etcd-list lint --help"',
      );
    }
    const flags = readFlags(FLAGS, given);
    if (!flags.helm && flags.values.length + flags.set.length > 0)
      throw usageError('--values and --set need --helm');
    if (!flags.helm && flags.release !== undefined) throw usageError('--release needs --helm');
    const codes = flags.ignore.map((code) => oneOf('--ignore', code, CODES));
    return { command: 'lint', paths, ...flags, ignore: codes };
  },
};
