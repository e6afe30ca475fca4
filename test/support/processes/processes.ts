import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { waitFor } from '../waitFor';

export interface Process {
  readonly pid: number;
  readonly ppid: number;
  readonly args: readonly string[];
}

const strings = (file: string): string[] => readFileSync(file, 'utf8').split('\0').filter(Boolean);

const status = (pid: number): string => readFileSync(`/proc/${pid}/status`, 'utf8');

/** A process that exits while it is read counts as absent. */
function ifAlive<T>(look: () => T): T | undefined {
  try {
    return look();
  } catch {
    return undefined;
  }
}

/** Also true for a zombie, which has no executable any more. */
export const hasEnded = (pid: number): boolean =>
  ifAlive(() => readlinkSync(`/proc/${pid}/exe`)) === undefined;

const parentOf = (pid: number): number | undefined =>
  ifAlive(() => Number(/^PPid:\s*(\d+)/m.exec(status(pid))?.[1]));

const runningPids = (): number[] =>
  readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number)
    .filter((pid) => pid !== process.pid && !hasEnded(pid));

/** The running direct children of a process. */
export const childrenOf = (pid: number): number[] =>
  runningPids().filter((each) => parentOf(each) === pid);

/** The running processes whose environment contains `mark` (`NAME=value`), including orphans. */
export function processesMarked(mark: string): Process[] {
  return runningPids().flatMap((pid) => {
    const environment = ifAlive(() => strings(`/proc/${pid}/environ`));
    if (!environment?.includes(mark)) return [];
    const args = ifAlive(() => strings(`/proc/${pid}/cmdline`));
    const ppid = parentOf(pid);
    return args && ppid !== undefined ? [{ pid, ppid, args }] : [];
  });
}

function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

/** SIGKILL; resolves when they are gone. */
export async function killAll(processes: readonly Pick<Process, 'pid'>[]): Promise<void> {
  for (const { pid } of processes) signal(pid, 'SIGKILL');
  await waitFor(() => processes.every(({ pid }) => hasEnded(pid)), {
    what: `the end of processes ${processes.map(({ pid }) => pid).join(', ')}`,
  });
}
