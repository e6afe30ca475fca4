// The times that `npm test` and `npm run check` print.
import { cpus } from 'node:os';

/** For the whole machine: a process's own figure leaves out the browsers and servers that it kills. */
const cpuSeconds = () =>
  cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0) /
  1000;

/** Returns a function that gives the wall-clock and CPU seconds since this call. */
export function startStopwatch() {
  const began = { clock: performance.now(), cpu: cpuSeconds() };
  return () => ({
    seconds: (performance.now() - began.clock) / 1000,
    cpu: cpuSeconds() - began.cpu,
  });
}

export const timeLine = (name, { seconds }, remark = '') =>
  `${name.padEnd(20)} ${seconds.toFixed(0).padStart(5)} s  ${remark}`.trimEnd();

export const totalLine = (time) =>
  timeLine('total', time, `${time.cpu.toFixed(0)} CPU s (whole machine, ${cpus().length} cores)`);
