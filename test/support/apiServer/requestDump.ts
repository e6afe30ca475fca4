/** The text of `/debug/api_priority_and_fairness/dump_requests`, with kube-apiserver's columns. */
export interface DumpedRequest {
  readonly user: string;
  readonly verb?: string;
  /** `PLURAL`, `PLURAL/SUBRESOURCE` or `/PATH`. */
  readonly target: string;
  readonly apiVersion?: string;
  /** How long ago it arrived. */
  readonly ageMs?: number;
  readonly isWaiting?: boolean;
}

const HEADER =
  'PriorityLevelName FlowSchemaName QueueIndex RequestIndexInQueue FlowDistingsher ArriveTime InitialSeats FinalSeats AdditionalLatency StartTime UserName Verb APIPath Namespace Name APIVersion Resource SubResource';
const OWN = { user: 'ann', verb: 'get', target: '/debug/api_priority_and_fairness/dump_requests' };

export function requestDump(nowMs: number, requests: readonly DumpedRequest[]): string {
  const rows = [{ ...OWN, ageMs: 0 }, ...requests].map((request: DumpedRequest) => {
    const { user, verb = 'list', target, apiVersion = 'v1', ageMs = 100, isWaiting } = request;
    const at = new Date(nowMs - ageMs).toISOString();
    const [resource = '', subresource = ''] = target.split('/');
    const queue = ['workload-low', 'service-accounts', '7', isWaiting ? '0' : '-1', user];
    const times = [at, '10', '0', '0s', isWaiting ? '0001-01-01T00:00:00Z' : at];
    const what =
      resource === ''
        ? [target, '', '', '', '', '']
        : [`/api/v1/${target}`, '', '', apiVersion, resource, subresource];
    return [...queue, ...times, user, verb, ...what];
  });
  const all = [HEADER.split(' '), ...rows];
  const width = (i: number) => Math.max(...all.map((row) => (row[i] ?? '').length)) + 2;
  const line = (row: readonly string[]) =>
    row.map((cell, i) => (i === row.length - 1 ? cell : `${cell},`.padEnd(width(i)))).join('');
  return `${all.map(line).join('\n')}\n`;
}
