/** The panel in a real VS Code against the command line, both on one demo cluster. */
import { execFileSync, spawn } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { runnerImport } from 'vite';
import { counted, thousands } from '#common/text/numbers';
import { programs } from '#test/processes/programs';
import type { Answer, Case } from './measure';
import { etcdList } from './peers';

/** The texts of the query bar. */
export type PanelList = Readonly<Record<'labels' | 'limit', string>>;

/** Presses Run and then Fetch all pages. */
type TimeList = (list: PanelList) => Promise<{ seconds: number; sentence: string }>;

export interface WatchingPanel {
  /** Seconds from the start of `write` until the panel has drawn so many rows. */
  timeUntilRows(rows: number, write: () => Promise<unknown>): Promise<number>;
  /** Describes the frame rate. */
  scroll(seconds: number): Promise<string>;
  memory(): Promise<string>;
  rowsText(): Promise<string>;
}

export type Stop = () => unknown;

/** Opens the panel and connects it. `onEnd` receives what stops each program that it starts. */
export type StartPanel<T = TimeList> = (
  endpoint: string,
  onEnd: (stop: Stop) => void,
) => Promise<T>;

interface Driver {
  readonly startPanel: StartPanel;
  readonly startWatch: StartPanel<WatchingPanel>;
}

const root = join(import.meta.dirname, '../..');

/** Packages the extension where the tests in VS Code look for it, unless they are given a package. */
function packageExtension(): void {
  if (process.env['ETCD_LIST_VSIX'] !== undefined) return;
  mkdirSync(join(root, 'build/e2e'), { recursive: true });
  const args = ['run', 'package', '--', '--out', 'build/e2e/etcd-list-explorer.vsix'];
  execFileSync('npm', args, { cwd: root, stdio: ['ignore', 'ignore', 'inherit'] });
}

export async function loadDriver(): Promise<Driver> {
  packageExtension();
  // Not a static import: that folder is a TypeScript project of its own, which imports this one.
  return (await runnerImport<Driver>(join(root, 'test/e2e/bench/main.ts'), { root })).module;
}

async function startDemo(pods: number, onEnd: (stop: Stop) => void): Promise<string> {
  const demo = spawn(process.execPath, [programs.cli, 'demo', `--pods=${pods}`], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  onEnd(() => demo.kill('SIGINT'));
  for await (const line of createInterface(demo.stdout)) {
    const endpoint = /--endpoints (\S+)/.exec(line)?.[1];
    if (endpoint !== undefined) return endpoint;
  }
  throw new Error('the demo did not start');
}

/** The receipt's totals in the words of the panel. */
const readTotals: Answer = (_file, stderr) => {
  const total = JSON.parse(stderr.trimEnd().split('\n').at(-1)!) as Record<string, number>;
  const { returned = 0, requests = 0, fetched = 0 } = total;
  return `${counted(returned, 'Pod')} from ${counted(fetched, 'key')} · ${counted(requests, 'request')}`;
};

function panelCase(name: string, list: PanelList, endpoint: string, timeList: TimeList): Case {
  const get = ['get', 'pods', '-l', list.labels, `--limit=${list.limit}`, '--follow'];
  const flags = ['--receipt=json', `--endpoints=${endpoint}`];
  return {
    name,
    ours: {
      name: 'the panel',
      run: async () => {
        const { seconds, sentence } = await timeList(list);
        return {
          seconds,
          answer: sentence.split(' · ').slice(0, 2).join(' · ').replace('stream', 'request'),
        };
      },
    },
    peers: [
      // Only this output has the columns of the panel.
      { ...etcdList([...get, '-owide', ...flags], readTotals), name: 'etcd-list -o wide' },
    ],
  };
}

export async function* panel(scale: number): AsyncGenerator<Case> {
  const pods = Math.ceil(20_000 * scale);
  const stops: Stop[] = [];
  const onEnd = (stop: Stop): void => void stops.unshift(stop);
  try {
    const driver = await loadDriver();
    const endpoint = await startDemo(pods, onEnd);
    const timeList = await driver.startPanel(endpoint, onEnd);
    const name = `panel, ${thousands(pods)} Pods`;
    const rare = { labels: 'app=nginx', limit: '10' };
    yield panelCase(`${name}: 1 % by label, pages of 10`, rare, endpoint, timeList);
    yield panelCase(`${name}: all, pages of 500`, { labels: '', limit: '500' }, endpoint, timeList);
  } finally {
    for (const stop of stops) await stop();
  }
}
