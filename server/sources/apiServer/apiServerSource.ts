/** Lists through an API server, and reads the cost from the server's counters. */
import { ClusterError } from '../../cluster/errors';
import type { GetPath } from '../../cluster/kubectl';
import { startCounting } from '../../cluster/serverCost';
import type { Clock } from '../../common/clock';
import { DEFAULT_ROOT } from '../../kube/resources/resources';
import {
  checkRequest,
  listForTarget,
  resolveTarget,
  type PreparedList,
  type PrepareOptions,
} from '../../lists/prepare';
import { isPrefix, type ListRequest } from '../../lists/request';
import { customTarget, type ListTarget } from '../../targets/target';
import type { Source } from '../source';
import { ApiServerStore } from './apiServerStore';
import { Discovery } from './discovery';

const CANNOT = {
  keys: 'an API server has no etcd prefixes: name a resource, such as pods',
  chooseStream: 'an API server decides by itself whether it streams from etcd',
  skipUnreadable: 'an API server cannot skip unreadable objects',
} as const;

/** Besides the errors of every list, it throws `ClusterError`. */
export function apiServerSource(get: GetPath, clock: Clock): Source {
  return {
    cannot: CANNOT,
    prepare: (request, options) => prepare(request, new Discovery(get), options),
    open: async (list, signal) => {
      const costOf = await startCounting(get, list.target, { clock, signal });
      const store = new ApiServerStore(get, list);
      const counters = { requests: () => store.requests, cost: () => costOf(store.lists) };
      return { store, counters, servedFrom: 'apiServer' };
    },
  };
}

async function prepare(
  request: ListRequest,
  discovery: Discovery,
  options: PrepareOptions,
): Promise<PreparedList> {
  checkRequest(request);
  if (isPrefix(request)) throw new ClusterError(CANNOT.keys);
  if (request.stream !== 'auto') throw new ClusterError(CANNOT.chooseStream);
  if (request.skipUnreadable) throw new ClusterError(CANNOT.skipUnreadable);
  const found = await resolveTarget(request, {
    catalog: discovery,
    root: DEFAULT_ROOT,
    notice: (notice) => {
      // These announce large reads of etcd.
      if (notice.kind !== 'searching' && notice.kind !== 'checkingShortName')
        options.notice(notice);
    },
  });
  const isCustom = found.objectKind !== undefined;
  const needsDefinition = options.needsColumns === true || request.fieldSelector !== '';
  const target =
    isCustom && needsDefinition ? await withDefinition(found, discovery, options) : found;
  // The server checks the fields: it may know more of them than we do.
  return { ...listForTarget({ ...request, fieldSelector: '' }, target), request };
}

/** Discovery has neither columns nor selectable fields, and not every user may read definitions. */
async function withDefinition(
  target: ListTarget,
  discovery: Discovery,
  { needsColumns, notice }: PrepareOptions,
): Promise<ListTarget> {
  try {
    const definition = await discovery.readFullDefinition(target.name);
    return definition ? customTarget(definition, target.version, target.root) : target;
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    if (needsColumns === true) notice({ kind: 'noColumns', name: target.name, error });
    return target;
  }
}
