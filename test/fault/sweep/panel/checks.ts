/** What must be true whatever the user does. Each function returns the faults that it finds. */
import type { ListRow } from '#protocol/model';
import { sameSource } from '#protocol/connections/sources';
import type { PanelState } from '../../../../webview/panel/state/panelState';
import { isRunning, type Run } from '../../../../webview/panel/run/run';
import { isOn } from '../../../../webview/panel/watch/watchState';
import { expectedRows, type Cluster, type Clusters } from './clusters';
import type { Editor } from './editor';
import type { FileOutput } from './queryFile';

const clusterOf = ({ source }: Pick<Run, 'source'>, clusters: Clusters): Cluster | undefined =>
  Object.values(clusters).find((each) => source && sameSource(each.source, source));

const namesOf = (rows: readonly ListRow[]): string =>
  rows.map(({ namespace, name }) => `${namespace}/${name}`).join();

export function unexpectedErrors({ history, ...shown }: PanelState): string[] {
  return JSON.stringify([shown, history[0]]).match(/Unexpected error[^"]*/g) ?? [];
}

export function wrongRows({ run, watch }: PanelState, clusters: Clusters): string[] {
  if (!run || run.past) return [];
  const { pods = [], added = [] } = clusterOf(run, clusters) ?? {};
  const all = expectedRows(pods, run.query);
  const isWhole = run.phase === 'done' && run.total?.continue === '';
  const count = run.phase === 'done' ? run.total?.returned : run.rowCount;
  const rows = namesOf(run.rowChunks.flat());
  if (rows !== (isWhole ? all : all.slice(0, count)).join()) {
    return [`Wrong rows: ${run.connection} shows [${rows}]`];
  }
  const watched = watch.resumeAfter ? expectedRows(pods.concat(added).sort(), run.query) : all;
  return watch.rows && namesOf(watch.rows) !== watched.join()
    ? [`Wrong rows: the watch of ${run.connection} shows [${namesOf(watch.rows)}]`]
    : [];
}

/** The servers are healthy, so a list fails only for a lack of rights, or with its connection. */
export function needlessFailure({ run, status }: PanelState, clusters: Clusters): string[] {
  if (!run?.failure || status.state !== 'connected') return [];
  if (status.connectionNumber !== run.connectionNumber) return [];
  const { namespace = run.query.namespace } = clusterOf(run, clusters) ?? {};
  return namespace === run.query.namespace ? [`Failed list: ${run.failure.sentence}`] : [];
}

export function wrongCommand(text: string, run: Run, clusters: Clusters): string[] {
  const isNamed = clusterOf(run, clusters)?.flags.every((flag) => text.includes(flag));
  return isNamed ? [] : [`Wrong command: for the ${run.source?.kind} ${run.connection}, ${text}`];
}

/** A file reads two pages of two Pods, and then all. If a switch ends it, it must say so. */
export function wrongFileOutput({ kind, handle, text }: FileOutput, clusters: Clusters): string[] {
  const { pods, flags } = clusterOf(handle, clusters)!;
  const fault = [`Wrong ${kind} of a query file on ${handle.name}: ${text}`];
  if (kind === 'command') return flags.every((flag) => text.includes(flag)) ? [] : fault;
  const all = pods.filter((each) => each.startsWith('shop/'));
  const expected = [...all.slice(0, 4), ...all].join();
  // A row begins with NAME and READY.
  const rows = [...text.matchAll(/^(\S+) +\d+\/\d+ /gm)].map(([, name]) => `shop/${name}`).join();
  const isEnded = /connection (?:changed|was closed)|Not connected|server ended/.test(text);
  const isNamed = text.match(/^### .*/gm)?.every((title) => title.endsWith(handle.name));
  return isNamed && (isEnded ? expected.startsWith(rows) : rows === expected) ? [] : fault;
}

/** A watch that is on has two requests to the language server, and one to its API server. */
export function stillRunning({ state, pending, clusters }: Editor): string[] {
  const { run, pinned, counting, explain, watch, status } = state;
  const methods = [...pending]
    .map(({ method }) => method)
    .sort()
    .join();
  const replies = Object.values(clusters).flatMap(({ open = [] }) => [...open]);
  const running = {
    'a list': isRunning(run),
    'a count': counting,
    "the work on etcd's pages": run?.isWorkingOut === true || pinned?.run.isWorkingOut === true,
    'a measurement': explain.measuring,
    'the start of a watch': isOn(watch) && watch.status.kind !== 'watching',
    connecting: status.state === 'connecting',
    [`the requests [${methods}]`]:
      methods !== (isOn(watch) ? 'etcdList/watch,etcdList/watchUpdate' : ''),
    'a request to an API server': replies.length > Number(isOn(watch)),
  };
  return Object.entries(running).flatMap(([what, isSo]) => (isSo ? `Still running: ${what}` : []));
}
