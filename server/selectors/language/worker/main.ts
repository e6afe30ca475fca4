/** The worker thread that analyzes documents. */
import { parentPort, workerData } from 'node:worker_threads';
import { openDocument } from '../openDocument';
import { RequestHandler } from './requestHandler';
import type { WorkerData, ToWorker } from './messages';

const port = parentPort;
const { cancelled } = workerData as WorkerData;
const handler = new RequestHandler(openDocument, (id) => id <= Atomics.load(cancelled, 0));

port?.on('message', (message: ToWorker) => {
  const reply = handler.handle(message);
  if (reply !== undefined) port.postMessage(reply);
});
