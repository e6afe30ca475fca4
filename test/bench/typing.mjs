// usage: node typing.mjs SERVER SERVICE DEPLOYMENT
// Opens both files, waits until the server has read their folder, and breaks and repairs the label of the Pod template.
// Prints the codes of the marks, and to standard error the mean seconds from a repair until its mark is cleared.
import { EventEmitter, once } from 'node:events';
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { startServer } from './languageClient.mjs';

const KEYSTROKES = 30;

const [program, service, deployment] = process.argv.slice(2);
const uri = pathToFileURL(deployment).href;
const { rpc, open, stop } = await startServer(program, dirname(service));
const events = new EventEmitter();
rpc.onNotification('$/progress', ({ value }) => events.emit(value.kind));
rpc.onNotification('textDocument/publishDiagnostics', (params) => {
  if (params.uri === uri) events.emit(`version ${params.version}`, params.diagnostics);
});
const searched = once(events, 'end');
await open(service);
await open(deployment);
await searched;

/** Resolves with the codes of the errors in this version. */
async function type(text, version) {
  const [[diagnostics]] = await Promise.all([
    once(events, `version ${version}`),
    rpc.sendNotification('textDocument/didChange', {
      textDocument: { uri, version },
      contentChanges: [{ text }],
    }),
  ]);
  return diagnostics.filter(({ severity }) => severity === 1).map(({ code }) => code);
}

const saved = readFileSync(deployment, 'utf8');
const codes = new Set();
let waitedMs = 0;
for (let i = 1; i <= KEYSTROKES; i++) {
  const marked = type(saved.replace(/ labels:\s+app: \S+/, '$&x'), 2 * i);
  // A save shows the mark without the usual wait.
  await rpc.sendNotification('textDocument/didSave', { textDocument: { uri } });
  for (const code of await marked) codes.add(code);
  // Pauses of different lengths let keystrokes arrive while the closed files are checked.
  await sleep(190 + 5 * i);
  const started = performance.now();
  const left = await type(saved, 2 * i + 1);
  waitedMs += performance.now() - started;
  for (const code of left) codes.add(`${code} was not cleared`);
}
console.log([...codes].join());
console.error(String(waitedMs / KEYSTROKES / 1000));
stop();
