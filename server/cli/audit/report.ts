/** Whose requests cost etcd most, as a table, CSV or JSON. */
import { cellText } from '../../common/text/escape';
import { bytesText, counted, thousands } from '../../common/text/numbers';
import { elideMiddle } from '../../common/text/shorten';
import { alignRow, columnWidths } from '../../common/text/table';
import { csvText } from '../../common/text/csv';
import { UNKNOWN } from '../../common/text/figures';
import { indentedJson } from '../../kube/print/encode';
import { MOST_NAMED, type CallerReport } from '../../reports/audit/callers';
import { readsEtcd, type ShownGroup } from '../../reports/audit/rankCallers';

export interface AuditReport extends Omit<CallerReport, 'groups'> {
  readonly groups: readonly ShownGroup[];
}

const HEADERS = ['ETCD KEYS', 'BYTES', 'REQUESTS', 'SERVED BY', 'CALLER', 'REQUEST'];
const NUMBERS = 3;
const CALLER_WIDTH = 40;

const SERVED: Readonly<Record<ShownGroup['way'], string>> = {
  watchCache: 'watch cache',
  etcdPages: 'etcd',
  etcdStream: 'etcd',
  etcdKey: 'etcd',
  etcdCount: 'etcd',
  otherServer: 'another server',
  refused: 'refused',
};

export function auditText(report: AuditReport, top: number): string {
  const shown = report.groups.slice(0, top);
  const rows = shown.map(cellsOf);
  const widths = columnWidths([HEADERS, ...rows]);
  const line = (cells: readonly string[]): string =>
    alignRow(cells, widths, { isRight: (i) => i < NUMBERS });
  const indent = ' '.repeat(widths.slice(0, NUMBERS).reduce((sum, width) => sum + width + 3, 0));
  const lines = [line(HEADERS)];
  for (const [i, { advice }] of shown.entries()) {
    lines.push(line(rows[i] ?? []));
    if (advice !== '') lines.push(`${indent}→ ${advice}`);
  }
  const rest = report.groups.length - shown.length;
  if (rest > 0) lines.push(`${counted(rest, 'more row')} (--top=0 shows all)`);
  lines.push('', summary(report));
  return lines.map((each) => `${each}\n`).join('');
}

function summary({ groups, requests, from, to }: AuditReport): string {
  const toEtcd = groups.filter(readsEtcd).reduce((sum, group) => sum + group.requests, 0);
  const minutes = from === undefined || to === undefined ? 0 : (to - from) / 60_000;
  const time = minutes < 1 ? '' : ` in ${counted(Math.round(minutes), 'minute')}`;
  const costs = groups.some(({ keys }) => keys !== undefined);
  const mark = costs
    ? ' Keys and bytes are estimates; for a single page with a selector, the worst case.'
    : '';
  return `${counted(requests, 'request')}${time}, ${thousands(toEtcd)} of them to etcd.${mark}`;
}

function cellsOf({ keys, bytes, requests, way, caller, shape, namespaces }: ShownGroup): string[] {
  const who = [caller.user || 'unknown user', caller.agent].filter((text) => text !== '');
  return [
    keys === undefined ? UNKNOWN : thousands(keys),
    bytes === undefined ? UNKNOWN : bytesText(bytes),
    thousands(requests),
    SERVED[way],
    elideMiddle(cellText(who.join(' ')), CALLER_WIDTH),
    cellText(requestText({ shape, namespaces })),
  ];
}

/** Such as `list pods -A -l app=nginx limit=500`. */
function requestText({ shape, namespaces }: Pick<ShownGroup, 'shape' | 'namespaces'>): string {
  const { verb, resource, scope, labelSelector, fieldSelector, limit } = shape;
  const { resourceVersion, resourceVersionMatch, isContinued } = shape;
  const words = [verb, resource];
  if (scope === 'all') words.push('-A');
  if (scope === 'namespace') {
    const [name = ''] = namespaces.keys();
    words.push(
      namespaces.size === 1 ? `-n ${name}` : `in ${counted(namespaces.size, 'namespace')}`,
    );
    if (namespaces.size >= MOST_NAMED) words.push('or more');
  }
  if (labelSelector !== '') words.push(`-l ${labelSelector}`);
  if (fieldSelector !== '') words.push(`--field-selector ${fieldSelector}`);
  if (limit !== '0') words.push(`limit=${limit}`);
  if (resourceVersion !== '') words.push(`resourceVersion=${resourceVersion}`);
  if (resourceVersionMatch !== '') words.push(`resourceVersionMatch=${resourceVersionMatch}`);
  if (isContinued) words.push('(next pages)');
  return words.join(' ');
}

export function auditCsv({ groups }: AuditReport): string {
  const columns = [
    'etcdKeys',
    'bytes',
    'requests',
    'servedBy',
    'user',
    'agent',
    'request',
    'advice',
  ];
  return csvText(
    columns,
    groups.map(({ keys, bytes, requests, way, caller, shape, namespaces, advice }) => [
      ...[
        keys,
        bytes,
        requests,
        way,
        caller.user,
        caller.agent,
        requestText({ shape, namespaces }),
        advice,
      ],
    ]),
  );
}

export function auditJson({ groups, requests, ungrouped, from, to }: AuditReport): string {
  const time = (at: number | undefined) => (at === undefined ? null : new Date(at).toISOString());
  const report = {
    requests,
    ungrouped,
    from: time(from),
    to: time(to),
    groups: groups.map((group) => ({
      user: group.caller.user,
      agent: group.caller.agent,
      addresses: group.addresses,
      ...group.shape,
      namespaces: [...group.namespaces.keys()].filter((name) => name !== ''),
      limit: Number(group.shape.limit),
      requests: group.requests,
      way: group.way,
      etcdKeys: group.keys ?? null,
      bytes: group.bytes ?? null,
      advice: group.advice,
    })),
  };
  return `${indentedJson(report)}\n`;
}
