import type { MessageConnection } from 'vscode-jsonrpc/node';

export function startServer(
  program: string,
  folder: string,
  initializationOptions?: object,
  minutes?: number,
): Promise<{
  rpc: MessageConnection;
  pid: number;
  open: (file: string) => Promise<void>;
  stop: () => void;
}>;
