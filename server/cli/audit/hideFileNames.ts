/** Replaces file names in the messages of `audit --anonymize`: they often name a cluster or a person. */
import { Anonymizer } from '../../audit/anonymize';
import type { AuditPlan } from '../args/plan';
import type { Context } from '../context';
import { CliError } from '../exit';
import { shownName, STDIN } from '../readText';

/** Runs the command. Its messages call the files `file-1`, `file-2` and so on, logs first. */
export async function hideFileNames(
  { files, metricsFile }: AuditPlan,
  context: Context,
  run: (context: Context) => Promise<void>,
): Promise<void> {
  const hide = replacer(metricsFile === undefined ? files : [...files, metricsFile]);
  const { notes } = context;
  const line = (text: string): void => {
    notes.line(hide(text));
  };
  const status = (text: string): void => {
    notes.status(hide(text));
  };
  try {
    await run({ ...context, notes: { ...notes, line, status } });
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    throw new CliError(hide(error.message), error.exitCode, { cause: error, code: error.code });
  }
}

function replacer(paths: readonly string[]): (message: string) => string {
  const anonymizer = new Anonymizer();
  const names = paths.filter((path) => path !== STDIN).map(shownName);
  if (names.length === 0) return (message) => message;
  for (const name of names) anonymizer.file(name);
  const longestFirst = names
    .toSorted((a, b) => b.length - a.length)
    .map((name) => name.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
  const pattern = new RegExp(`(?<!\\w)(?:${longestFirst.join('|')})(?!\\w)`, 'g');
  return (message) => message.replace(pattern, (name) => anonymizer.file(name));
}
