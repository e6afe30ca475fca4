/** Starts the built command line as an assistant does, with the protocol's own client. */
import { pathToFileURL } from 'node:url';
import { Client, type RequestOptions } from '@modelcontextprotocol/client';
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio';
import { longDialTimeout } from './longDialTimeout';
import { node, programs } from './programs';

export type McpSession = Awaited<ReturnType<typeof connectMcp>>;

interface McpOptions {
  readonly roots?: string[];
  readonly cwd?: string;
  /** The words that start the command line. */
  readonly program?: readonly [string, ...string[]];
}

export async function connectMcp(
  args: string[],
  { roots, cwd, program: [command, ...words] = [node, programs.cli] }: McpOptions = {},
) {
  const client = new Client(
    { name: 'test', version: '1' },
    { capabilities: roots ? { roots: {} } : {} },
  );
  if (roots) {
    client.setRequestHandler('roots/list', () => ({
      roots: roots.map((root) => ({ uri: pathToFileURL(root).href })),
    }));
  }
  const options = { command, args: [...words, ...args], env: { ...longDialTimeout } };
  await client.connect(
    new StdioClientTransport({ ...options, stderr: 'ignore', ...(cwd && { cwd }) }),
  );
  const call = async (name: string, input: Record<string, unknown>, how?: RequestOptions) => {
    const { content, isError = false } = await client.callTool({ name, arguments: input }, how);
    const text = content[0]?.type === 'text' ? content[0].text : '';
    const json = (text.startsWith('{') ? JSON.parse(text) : {}) as Record<string, unknown>;
    return { text, json, isError };
  };
  return { client, call };
}
