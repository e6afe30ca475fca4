/** The recorded figures beside the model's, for docs/bench.md. */
import { bytesText, thousands } from '../../server/common/text/numbers';
import { markdownTable, type Row } from '../bench/table';
import { controlPlaneReleases } from '../cluster/programs.mjs';
import { countsKeys, titleOf } from './compare';
import type { Figures, Measurement } from './measure';
import { predict } from './predict';
import { recordedMeasurements } from './recording';

const HEAD = ['client', 'keys', 'scanned', 'bytes from etcd', 'bytes to client', 'seats'];

function row(release: string, measurement: Measurement): Row {
  const [predicted, real] = [predict(release, measurement), measurement.figures];
  const cell = (name: keyof Figures, text: (value: number) => string): string =>
    [predicted, real].map((each) => (each === 'refused' ? each : text(each[name]))).join(' / ');
  const keys = cell('keys', thousands);
  if (predicted === 'refused' && real === 'refused') {
    return [titleOf(measurement), keys, '', '', '', ''];
  }
  return [
    titleOf(measurement),
    countsKeys(measurement) ? keys : keys.replace(/[^ ]+$/, '–'),
    cell('scanned', thousands),
    cell('etcdBytes', bytesText),
    cell('clientBytes', bytesText),
    cell('seats', thousands),
  ];
}

export function drillTables(): string {
  const tables = controlPlaneReleases.map((release) => {
    const rows = recordedMeasurements(release).map((measurement) => row(release, measurement));
    return `### Kubernetes ${release}\n\n${markdownTable({ head: HEAD, rows, textColumns: 1 })}`;
  });
  return tables.join('\n\n');
}
