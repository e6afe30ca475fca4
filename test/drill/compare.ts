/** The rules by which the model must agree with the servers. */
import {
  countsKeys,
  titleOf,
  type Figures,
  type Measurement,
} from '../../generate/drill/measurements';
import { predict } from '../../generate/drill/predict';

const BYTES_TOLERANCE = 0.25;

/**
 * Returns one line per figure that the model gets wrong. etcd's counter may include up to
 * `backgroundBytes` sent to other clients.
 */
export function differences(
  release: string,
  measurement: Measurement,
  backgroundBytes: number,
): string[] {
  const [predicted, real] = [predict(release, measurement), measurement.figures];
  const line = (name: string, ours: unknown, theirs: unknown): string =>
    `${titleOf(measurement)}: ${name} predicted ${JSON.stringify(ours)}, true ${JSON.stringify(theirs)}`;
  if (predicted === 'refused' || real === 'refused') {
    return predicted === real ? [] : [line('answer', predicted, real)];
  }
  const isClose = (name: keyof Figures, background: number): boolean =>
    predicted[name] <= real[name] * (1 + BYTES_TOLERANCE) &&
    predicted[name] >= (real[name] - background) * (1 - BYTES_TOLERANCE);
  const agrees: Record<keyof Figures, boolean> = {
    keys: !countsKeys(measurement) || predicted.keys === real.keys,
    scanned: predicted.scanned === real.scanned,
    etcdBytes: isClose('etcdBytes', backgroundBytes),
    clientBytes: isClose('clientBytes', 0),
    seats: predicted.seats === real.seats,
  };
  return (Object.keys(agrees) as (keyof Figures)[])
    .filter((name) => !agrees[name])
    .map((name) => line(name, predicted[name], real[name]));
}
