import '#common/process/quiet';
import { join } from 'node:path';
import { createConnection, ProposedFeatures } from 'vscode-languageserver/node';
import { productVersion } from '#common/process/productVersion';
import { surviveClosedTerminal } from '#common/process/surviveClosedTerminal';
import { demoStarter } from './connections/demoProcess';
import { startEarly, workerStarter } from './language/worker/workerThread';

/** The exit code after a crash, so that the client restarts the server. */
const CRASHED = 70;

const connection = createConnection(ProposedFeatures.all);

/** An uncaught error leaves the state unknown, so report it and exit. */
function onUncaughtError(error: unknown): void {
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  const exit = (): void => process.exit(CRASHED);

  // The client may be gone, so do not wait for it indefinitely.
  setTimeout(exit, 1000);
  const [sentence = ''] = text.split('\n');
  process.stderr.write(`error: the language server ends after a fault of its own: ${sentence}\n`);
  const message = `The language server ends after a fault of its own: ${text}`;
  try {
    connection.sendNotification('window/logMessage', { type: 1, message }).then(exit, exit);
  } catch {
    exit();
  }
}

// The client is gone, so exit silently.
process.stdout.on('error', () => process.exit(0));

// The library only checks the client's process ID, which a client that has ended may still have.
process.on('disconnect', () => process.exit(0));
process.on('uncaughtException', onUncaughtError);
process.on('unhandledRejection', onUncaughtError);
surviveClosedTerminal();

const runsHelm = process.argv.includes('--helm');
const startWorker = startEarly(workerStarter(join(__dirname, 'worker.js')));

// The thread loads its code while this one loads the server's.
void import('./server').then(({ startServer }) => {
  const disconnect = startServer({
    connection,
    startDemo: demoStarter(join(__dirname, '..', 'demo', 'main.js')),
    startWorker,
    version: productVersion(__dirname),
    standalone: process.argv.includes('--standalone') ? { runsHelm } : undefined,
  });

  // End a waiting credential plugin with us. A signal skips the event `exit`.
  process.once('exit', disconnect);
  process.once('SIGTERM', (signal) => {
    disconnect();
    process.kill(process.pid, signal);
  });
});
