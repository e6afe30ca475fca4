// usage: node typing.mjs SERVER SERVICE DEPLOYMENT
// Opens both files, waits until the server has read their folder, and types in the label of the Pod template.
// Prints the codes of the marks, and to standard error the mean seconds from a keystroke to its diagnostics.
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

const saved = readFileSync(deployment, 'utf8');
const codes = new Set();
let waitedMs = 0;
for (let i = 1; i <= KEYSTROKES; i++) {
  // Pauses of different lengths let keystrokes arrive while the closed files are checked.
  await sleep(190 + 5 * i);
  const text = saved.replace(/ labels:\s+app: \S+/, `$&${'x'.repeat(i)}`);
  const marked = once(events, `version ${i + 1}`);
  const started = performance.now();
  await rpc.sendNotification('textDocument/didChange', {
    textDocument: { uri, version: i + 1 },
    contentChanges: [{ text }],
  });
  const [diagnostics] = await marked;
  waitedMs += performance.now() - started;
  for (const { code, severity } of diagnostics) if (severity === 1) codes.add(code);
}
console.log([...codes].join());
console.error(String(waitedMs / KEYSTROKES / 1000));
stop();
