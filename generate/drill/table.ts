/** The recorded figures beside the model's, for test/drill/README.md. */
import { bytesText, thousands } from '../../server/common/text/numbers';
import { table, type Row } from '../docs/markdown';
import {
  countsKeys,
  recordedMeasurements,
  recordedReleases,
  titleOf,
  type Figures,
  type Measurement,
} from './measurements';
import { predict } from './predict';

const HEAD = [
  'client',
  'release',
  'keys',
  'scanned',
  'bytes from etcd',
  'bytes to client',
  'seats',
];

function row(release: string, measurement: Measurement): Row {
  const [predicted, real] = [predict(release, measurement), measurement.figures];
  const texts = (name: keyof Figures, text: (value: number) => string): string[] =>
    [predicted, real].map((each) => (each === 'refused' ? each : text(each[name])));
  const cell = (name: keyof Figures, text: (value: number) => string): string =>
    [...new Set(texts(name, text))].join(' / ');
  const keys = cell('keys', thousands);
  if (predicted === 'refused' && real === 'refused') {
    return [titleOf(measurement), release, keys, '', '', '', ''];
  }
  return [
    titleOf(measurement),
    release,
    countsKeys(measurement) ? keys : `${texts('keys', thousands)[0]} / –`,
    cell('scanned', thousands),
    cell('etcdBytes', bytesText),
    cell('clientBytes', bytesText),
    cell('seats', thousands),
  ];
}

/** The releases of one client are next to each other. */
export function drillTable(): string {
  const rows = recordedReleases().flatMap((release) =>
    recordedMeasurements(release).map((measurement) => row(release, measurement)),
  );
  const titles = rows.map(([title]) => title);
  const byClient = rows.toSorted(([a], [b]) => titles.indexOf(a) - titles.indexOf(b));
  return table(HEAD, byClient, 2);
}
