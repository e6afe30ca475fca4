/** The state of all endpoints of a connection. Nothing else decides that etcd is unreachable. */
import type { EtcdReader, Member } from '#engine/etcd/interfaces';
import { matchMembers } from '#engine/sources/clusterMembers';
import { findCoverage, type MemberCoverage } from '#protocol/connections/members';
import type { MemberInfo, Outage, OutageCause } from '#protocol/connections/status';
import { EndpointMonitor, type EndpointCheck, type EndpointMonitorParts } from './endpointMonitor';
import { cancelled, unlessAborted } from '../../editor/failures';

export interface ConnectionMonitorParts extends Pick<
  EndpointMonitorParts,
  'namespaceKey' | 'clock' | 'closed' | 'onServerChanged' | 'onRecovered'
> {
  readonly reader: EtcdReader;
  /** `members` or `outage` changed. */
  readonly onChange: () => void;
  /** Must close the connection before it returns, so that no reply of the other etcd is used. */
  readonly onReplaced: (endpoint: string, evidence: string) => void;
}

export class ConnectionMonitor {
  private readonly endpoints = new Map<string, EndpointMonitor>();
  private reportedState = '';

  constructor(private readonly parts: ConnectionMonitorParts) {
    const { endpoints } = this;
    for (const name of parts.reader.endpoints) endpoints.set(name, this.createMonitor(name));
    parts.closed.addEventListener('abort', () => {
      for (const endpoint of endpoints.values()) endpoint.stop();
    });
    parts.reader.observe?.({
      closed: (name) => endpoints.get(name)?.noteClosed(),
      answered: (name, header) => endpoints.get(name)?.noteAnswer(header),
      failed: (error) => endpoints.get(error.endpoint)?.noteFailure(error),
      gaveStatus: ({ endpoint, errors }) => endpoints.get(endpoint)?.noteErrors(errors),
      foundLeader: (name) => {
        endpoints.get(name)?.noteLeader(true);
        for (const endpoint of endpoints.values()) endpoint.noteLeaderElsewhere();
      },
      waiting: (name) => endpoints.get(name)?.hangs.noteWaiting() ?? (() => undefined),
      beforeCall: (name) => endpoints.get(name)?.beforeCall(),
    });
  }

  /** Empty until an endpoint has been checked. */
  get members(): readonly MemberInfo[] {
    const isKnown = this.all.some(({ identity, member }) => identity ?? member.problem !== '');
    return isKnown ? this.all.map(({ member }) => member) : [];
  }

  /** How many of the cluster's members answer at our endpoints. Undefined if all do. */
  findCoverage(cluster: readonly Member[]): MemberCoverage | undefined {
    const read = this.all.flatMap(({ identity, member: { endpoint, problem } }) => {
      const memberId = identity?.memberId;
      return memberId === undefined || problem !== '' ? [] : [{ endpoint, memberId }];
    });
    return findCoverage(matchMembers(cluster, read), this.endpoints.size - read.length);
  }

  /** The outage of the last endpoint to go down; undefined while any is up. */
  get outage(): Outage | undefined {
    const outages = this.all.flatMap(({ outage }) => outage ?? []);
    if (outages.length < this.endpoints.size) return undefined;
    return outages.toSorted((a, b) => b.since - a.since)[0];
  }

  /** Checks every endpoint. The signal ends only the wait, since calls may share the checks. */
  checkAll(cause: OutageCause, signal: AbortSignal): Promise<readonly EndpointCheck[]> {
    if (signal.aborted) return Promise.reject(cancelled());
    return unlessAborted(Promise.all(this.all.map((each) => each.checkNow(cause))), signal);
  }

  private get all(): readonly EndpointMonitor[] {
    return [...this.endpoints.values()];
  }

  private createMonitor(endpoint: string): EndpointMonitor {
    return new EndpointMonitor({
      ...this.parts,
      endpoint,
      peerIdentity: () => this.all.find(({ identity }) => identity !== undefined)?.identity,
      onChange: () => {
        const state = JSON.stringify([this.members, this.outage]);
        if (state === this.reportedState) return;

        this.reportedState = state;
        this.parts.onChange();
      },
      // No call waits for the other endpoints, but they may be behind the same dead link.
      onHang: () => {
        for (const { hangs } of this.all) void hangs.check();
      },
      onReplaced: (evidence) => this.parts.onReplaced(endpoint, evidence),
    });
  }
}
