/** Starts the worker thread that analyzes documents. */
import { Worker } from 'node:worker_threads';
import type { FromWorker, WorkerData } from '#selectors/language/worker/messages';
import type { StartThread, ThreadEnd, ThreadHooks, WorkerThread } from './documentWorker';

/** Memory of the thread, for all documents and their analyses. */
export const MEMORY_MIB = 1024;

/** Node's error code when a thread runs out of memory. */
const OUT_OF_MEMORY = 'ERR_WORKER_OUT_OF_MEMORY';

/** Returns a function that runs the program at `path` in a thread. If it runs out of memory, only that thread ends. */
export function workerStarter(path: string, memoryMib = MEMORY_MIB): StartThread {
  return ({ received, ended }) => {
    const workerData: WorkerData = { cancelled: new Int32Array(new SharedArrayBuffer(4)) };
    const resourceLimits = { maxOldGenerationSizeMb: memoryMib };
    const worker = new Worker(path, { workerData, resourceLimits });
    let failed: unknown;
    worker.on('error', (error) => {
      failed = error;
    });
    worker.on('message', (message: FromWorker) => received(message));

    // The process may end while the thread runs. Adding a 'message' listener would undo this.
    worker.unref();

    // 'exit' comes after 'error'.
    const exited = (code: number): void => ended(endOf(failed, code));
    worker.once('exit', exited);
    return {
      send: (message) => worker.postMessage(message),
      cancel: (id) => {
        Atomics.store(workerData.cancelled, 0, id);
      },
      end: () => {
        worker.off('exit', exited);
        void worker.terminate();
      },
    };
  };
}

/** Starts the first thread now, so that it is ready when the first document arrives. */
export function startEarly(start: StartThread): StartThread {
  let hooks: ThreadHooks | undefined;
  let first: WorkerThread | undefined = start({
    received: (message) => hooks?.received(message),
    ended: (end) => {
      first = undefined;
      hooks?.ended(end);
    },
  });
  return (wanted) => {
    if (first === undefined || hooks !== undefined) return start(wanted);

    hooks = wanted;
    return first;
  };
}

function endOf(failed: unknown, code: number): ThreadEnd {
  if (failed instanceof Error && 'code' in failed && failed.code === OUT_OF_MEMORY) return {};

  const why = failed instanceof Error ? (failed.stack ?? failed.message) : `exit code ${code}`;
  return { fault: `The analysis thread ended: ${why}` };
}
