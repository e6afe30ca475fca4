/** What an API server says about the space that its resources take, as a table, CSV or JSON. */
import type { ClusterRow } from '../../cluster/clusterRows';
import { cellText } from '../../common/text/escape';
import { bytesText, counted, thousands } from '../../common/text/numbers';
import { csvText } from '../../common/text/csv';
import { UNKNOWN, percentText } from '../../common/text/figures';
import { layOut } from './report';

export function clusterText(rows: readonly ClusterRow[], top: number): string {
  const total = rows.reduce((sum, { bytes = 0 }) => sum + bytes, 0);
  const unknown = rows.filter(({ keys, bytes }) => bytes === undefined && keys > 0);
  // Events have no size, but are often what fills etcd.
  const events = unknown.filter(({ resource }) => resource === 'events');
  const lines = [...new Set([...rows.slice(0, top), ...events])].map(
    ({ resource, keys, bytes }) => [
      cellText(resource),
      thousands(keys),
      ...(bytes === undefined
        ? [UNKNOWN, UNKNOWN, UNKNOWN]
        : [bytesText(bytes), percentText(bytes, total), bytesText(averageOf(keys, bytes))]),
    ],
  );
  const rest = rows.length - lines.length;
  const objects = rows.reduce((sum, { keys }) => sum + keys, 0);
  const text = [
    ...layOut([['RESOURCE', 'OBJECTS', 'SIZE', 'SHARE', 'AVERAGE'], ...lines]),
    ...(rest === 0 ? [] : [`${counted(rest, 'more resource')} (--top=0 shows them)`]),
    '',
    `Total: ${counted(objects, 'object')}${total > 0 ? `, ${bytesText(total)} where the size is known` : ''}.`,
    ...(unknown.length === 0
      ? []
      : [
          `${UNKNOWN} marks an unknown size. Kubernetes reports sizes since 1.34, but not for events.`,
        ]),
  ];
  return text.map((line) => `${line}\n`).join('');
}

const averageOf = (keys: number, bytes: number): number =>
  keys === 0 ? 0 : Math.round(bytes / keys);

export const clusterCsv = (rows: readonly ClusterRow[]): string =>
  csvText(
    ['resource', 'objects', 'bytes'],
    rows.map(({ resource, keys, bytes }) => [resource, keys, bytes]),
  );

export function clusterJson(rows: readonly ClusterRow[]): string {
  const resources = rows.map(({ resource, keys, bytes }) => ({
    ...{ resource, objects: keys, bytes: bytes ?? null },
    averageBytes: bytes === undefined ? null : averageOf(keys, bytes),
  }));
  return `${JSON.stringify({ exact: false, resources }, undefined, 2)}\n`;
}
