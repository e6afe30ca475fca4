/** The arguments of `lsp`. */
import { toggle, type CommandSpec } from './flags';
import { lspHelp } from './help';

const FLAGS = {
  helm: toggle('--helm', 'Render charts with your Helm, and check their templates'),
  // Some editors add this flag to every server's command.
  stdio: toggle('--stdio', undefined),
};

export interface LspPlan {
  readonly command: 'lsp';
  readonly helm: boolean;
}

export const lspCommand: CommandSpec<typeof FLAGS, LspPlan> = {
  description: 'Start the language server for Neovim, Helix and other editors',
  help: lspHelp,
  flags: FLAGS,
  plan: (_operands, { helm }) => ({ command: 'lsp', helm: helm === true }),
};
