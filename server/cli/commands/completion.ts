/** `completion`: prints a shell's script, or answers that script. */
import { splitShell } from '#common/shell/splitCommand';
import { buildProgram } from '../args/parse';
import type { CompletionPlan } from '../args/plan';
import { candidates } from '../completion/candidates';
import { LINE_VARIABLE, SCRIPTS } from '../completion/scripts';
import type { Context } from '../context';

export async function runCompletion({ shell }: CompletionPlan, context: Context): Promise<void> {
  await context.rows.write(shell === undefined ? candidateLines(context) : SCRIPTS[shell]);
}

function candidateLines({ env }: Context): string {
  const line = env[LINE_VARIABLE] ?? '';
  const words = splitShell(line, 0, line.length).words.map(({ text }) => text.text);
  if (/\s$/.test(line)) words.push('');
  const program = buildProgram({ env, version: '', width: 0 }, [], () => undefined);
  return candidates(program, words.slice(1))
    .map(({ value, description }) => (description ? `${value}\t${description}\n` : `${value}\n`))
    .join('');
}
