/** `lint`: what the API server would refuse, and what cannot be meant, in the selectors of files. */
import type { DiagnosticCode } from '#selectors/language/rules';
import { ruleMarkdown } from '#selectors/language/ruleMarkdown';
import type { LintPlan } from '../args/lint';
import { warn, type Context } from '../context';
import { ExitCode, failure } from '../exit';
import { baseLine } from '../lint/baseText';
import { uncheckedLines } from '../lint/clusterText';
import { costText } from '#selectors/checks/cluster/clusterText';
import { lintDocument, lintJson } from '../lint/json';
import { lintFiles } from '../lint/lintFiles';
import { totalCounts } from '../lint/report';
import { sarif } from '../lint/sarif';
import { chartFailures, gapLines, hiddenLines, lintSummary } from '../lint/text';
import { handOver } from '../reports/handOver';
import { sameSourceCommand } from '../sources/sameSourceCommand';

export async function runLint(
  given: LintPlan,
  context: Context,
  version: string,
): Promise<ExitCode> {
  // An assistant cannot add --verbose. It reads the gaps as rows of the JSON, not as lines.
  const isAssistant = context.confinement !== undefined;
  const plan = isAssistant ? { ...given, verbose: true } : given;
  if (plan.explain !== undefined) return explainRule(plan.explain, context);

  // The exit code is the result, also in `lint | head`.
  context.outliveReader();
  const report = await lintFiles(plan, context);
  const { files, unread, excluded } = report;
  if (plan.paths.length > 0 && files.length + unread.length + excluded === 0) {
    throw failure('no .yaml, .yml, .json or .etcdlist files found');
  }

  if (plan.output === 'json') await context.rows.write(lintJson(report, plan.verbose));
  if (plan.output === 'sarif') await context.rows.write(sarif(report, version));
  handOver(context, () => ({ kind: 'lint', document: lintDocument(report, plan.verbose) }));
  for (const { text } of chartFailures(report)) warn(context, text);
  const failing = files.find(({ failsRun }) => failsRun);

  // An assistant cannot add --helm either.
  const canAddHelm = !plan.helm && !isAssistant;
  const hidden = hiddenLines(files, canAddHelm);
  const lines = isAssistant ? hidden : [...gapLines(files), ...hidden];

  // With no errors and no --fail-on, nothing else would explain the exit code.
  if (failing !== undefined && plan.failOn === undefined && totalCounts(files).error === 0) {
    lines.push(`The check fails, because the project file has failOn: ${failing.failOn}.`);
  }

  const lint = sameSourceCommand(['lint'], context);
  if (report.cluster) {
    lines.push(...uncheckedLines(report.cluster, !isAssistant, lint), costText(report.cluster));
  }

  if (report.base) lines.push(baseLine(report.base, given.verbose));
  lines.push(lintSummary(report, plan.verbose, canAddHelm));
  for (const line of lines) context.notes.line(line);
  if (report.cluster?.error) throw failure(report.cluster.error);

  const isClean = failing === undefined && unread.length === 0;
  return isClean ? ExitCode.done : ExitCode.failed;
}

async function explainRule(code: DiagnosticCode, { rows }: Context): Promise<ExitCode> {
  await rows.write(`${code}\n\n${ruleMarkdown(code, (text) => text)}\n`);
  return ExitCode.done;
}
