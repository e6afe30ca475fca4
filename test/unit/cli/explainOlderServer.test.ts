import { expect, it } from 'vitest';
import { runCommand } from '#test/processes/inProcess';

const TRACE = [
  'I0104 10:00:00.000000 1 trace.go:236] Trace[1]: "List" accept:application/json,url:/api/v1/pods,user-agent:lark,verb:LIST (04-Jan-2027 10:00:00.000) (total time: 900ms):',
  'Trace[1]: ---"About to List from storage" 0ms (10:00:00.000)',
  'Trace[1]: ["List(recursive=true) etcd3" key:/pods,resourceVersion:,limit:0,continue: 800ms (10:00:00.000)]',
  'Trace[1]: [900ms] [900ms] END',
].join('\n');

it.each([
  ['a list', ['list pods'], 1],
  ['a list with its steps', ['--verbose', 'list pods'], 1],
  ['a refused list', ['GET /api/v1/pods?resourceVersionMatch=Exact'], 1],
  ['a trace', [TRACE], 1],
  ['two lists', ['GET /api/v1/pods\nGET /api/v1/nodes'], 2],
])("says once for each answer that it is 1.30's, for %s", async (_, args, answers) => {
  const { stdout } = await runCommand(['explain', '--kubernetes-version=1.28', ...args]);
  expect(stdout.replaceAll('\n', ' ').match(/1\.30, the nearest/g)).toHaveLength(answers);
});
