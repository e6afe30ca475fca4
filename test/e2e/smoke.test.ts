/** Runs the smoke test in code-server: the newest, and the oldest that is supported. */
import { expect, it } from 'vitest';
import { killAll } from '#test/processes/processes';
import type { Process } from '#test/processes/processes';
import { describeVSCode, newestVSCode, vscodeVersions } from './support/describeVSCode';
import { smokeFiles, smokeTests } from './support/smokeTests';
import { useTlsServers } from './support/tlsServers';
import { until } from './support/waiting';

const tlsSettings = useTlsServers();
const prepare = () => Promise.resolve({ settings: tlsSettings() });
const options = { name: 'smoke', files: smokeFiles, newWindow: false, prepare } as const;

describeVSCode(vscodeVersions, options, (workbench, version) => {
  smokeTests({
    workbench,
    restart: () => workbench().reload(),
    readClipboard: () => workbench().page.evaluate(() => navigator.clipboard.readText()),
  });

  it('logs no error in the browser', () => {
    expect(workbench().panelErrors).toEqual([]);
  });

  // Other suites share the window of the newest VS Code, so do not kill it.
  if (version === newestVSCode) return;
  it('leaves no process behind when the extension host is killed', async () => {
    const { server } = workbench();
    const ours = ['/dist/server/main.js', '/dist/demo/main.js'].flatMap((program) =>
      server.processes(program),
    );
    expect(ours).toHaveLength(2);
    await killAll([{ pid: ours[0]?.ppid ?? 0 }]);
    const isOurs = ({ pid }: Process): boolean => ours.some((process) => process.pid === pid);
    await until(
      'the end of the language server and of the demo etcd',
      () => !server.processes('/dist/').some(isOurs),
    );
  });
});
