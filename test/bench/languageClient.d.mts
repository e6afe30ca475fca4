import type { MessageConnection } from 'vscode-jsonrpc/node';

export function startServer(
  program: string,
  folder: string,
  initializationOptions?: object,
): Promise<{ rpc: MessageConnection; open: (file: string) => Promise<void>; stop: () => void }>;
