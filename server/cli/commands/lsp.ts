/** `lsp`: hands standard input and output to the language server's own program. */
import { join } from 'node:path';
import type { LspPlan } from '../args/lsp';
import { note, type Context } from '../context';
import type { ExitCode } from '../exit';
import { runInForeground } from '../serve/runInForeground';

export async function runLsp({ helm }: LspPlan, context: Context): Promise<ExitCode> {
  if (context.rows.isTTY) note(context, 'your editor should start this command; Ctrl-C stops it');
  const server = join(__dirname, '..', 'server', 'main.js');
  const command = [process.execPath, server, '--stdio', '--standalone'];
  if (helm) command.push('--helm');
  return (await runInForeground(command, context.env)) as ExitCode;
}
