/** The arguments of `lint`. */
import { type DiagnosticCode, SEVERITIES } from '../../language/diagnostics';
import { DIAGNOSTICS } from '../../language/rules';
import { usageError } from '../exit';
import { choice, oneOf, readFlags, repeated, toggle, type CommandSpec, type Values } from './flags';
import { lintHelp } from './help';
import { outputFlag } from './sharedFlags';

const CODES = Object.keys(DIAGNOSTICS) as DiagnosticCode[];

const FLAGS = {
  output: outputFlag(['text', 'json', 'sarif']),
  severity: choice(
    '--severity <least>',
    `Lowest severity to show: ${SEVERITIES.join('|')}`,
    SEVERITIES,
    'information',
  ),
  ignore: repeated('--ignore <code>', 'Leave out diagnostics with this code; repeatable'),
  helm: toggle('--helm', 'Render Helm charts with your helm, and check their selectors'),
  values: repeated('--values <file>', 'Values file for --helm; repeatable'),
  set: repeated('--set <key=value>', 'Value for --helm; repeatable'),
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
    const codes = flags.ignore.map((code) => oneOf('--ignore', code, CODES));
    return { command: 'lint', paths, ...flags, ignore: codes };
  },
};
