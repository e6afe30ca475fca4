/** A query file in the editor's window, with what its commands have shown and copied. */
import { CancellationToken, CancellationTokenSource } from 'vscode-jsonrpc';
import type { BridgeSetup, Bridge } from '#client/panel/bridge';
import { copyText } from '#client/queries/copies';
import { LastRuns } from '#client/queries/lastRuns';
import { Lists } from '#client/queries/lists';
import { NamedContexts } from '#client/queries/namedContexts';
import { QueryRunner } from '#client/queries/runner';
import { takeHandle, type WithHandle } from '#protocol/messages/handle';
import { fileOf, request } from '../../../unit/client/queries/support';

/** `handle` is of the connection that was open when the user acted. */
export type FileOutput = WithHandle<{ readonly kind: 'results' | 'command'; text: string }>;

const pods = { namespace: 'shop', labelSelector: '', limit: '2' };
const first = request({}, pods);
const file = fileOf(first, request({ continueOf: 0 }, pods), request({}, { ...pods, limit: '' }));
const ignore = (): undefined => undefined;

export function openQueryFile(
  { lsp, status, connections }: Pick<BridgeSetup, 'lsp' | 'status' | 'connections'>,
  panel: Bridge,
  outputs: FileOutput[],
) {
  const runner = (show: (text: string) => void) =>
    new QueryRunner({
      access: {
        facts: () => status.current,
        ask: () => Promise.resolve(undefined),
        connect: () => Promise.resolve(),
      },
      contexts: new NamedContexts(connections),
      files: { current: (same) => Promise.resolve(same) },
      lists: new Lists(lsp, () => Promise.resolve(true)),
      runs: new LastRuns(),
      documents: { open: () => Promise.resolve({ show }), clear: ignore },
      marks: { clear: ignore, mark: ignore },
      panel,
      progress: (_, work) => work({ token: CancellationToken.None, report: ignore }),
      tell: ignore,
      warn: ignore,
      makeSource: () => new CancellationTokenSource(),
      now: () => Date.now(),
    });
  return {
    runAll(): void {
      const output: FileOutput = { kind: 'results', handle: takeHandle(status.status), text: '' };
      outputs.push(output);
      void runner((text) => (output.text = text)).all(file);
    },
    runInPanel: (): void => void runner(ignore).inPanel({ file, index: 0 }),
    copy(): void {
      const handle = takeHandle(status.status);
      // A switch may refuse the copy.
      copyText(lsp, first.query, first, 'kubectl', handle).then(
        (text) => outputs.push({ kind: 'command', handle, text }),
        ignore,
      );
    },
  };
}
