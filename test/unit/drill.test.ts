/** The recordings of test/drill: what real control planes counted. */
import { describe, expect, it } from 'vitest';
import { CLIENTS } from '../../generate/drill/clients';
import { recordedMeasurements, titleOf } from '../../generate/drill/measurements';
import { drillReleases } from '../cluster/programs.mjs';
import { differences } from '../drill/compare';
import { recordedScrape } from '../drill/recording';
import { expectVerdict } from '../drill/verdict';

/** An upper bound on the background traffic in the recorded runs. */
const BACKGROUND_BYTES = 2000;

describe.each(drillReleases)('the recorded drill on Kubernetes %s', (release) => {
  const measurements = recordedMeasurements(release);

  it('has every client', () => {
    const recorded = measurements.filter(({ compacted }) => !compacted).map(({ client }) => client);
    expect(recorded).toEqual(CLIENTS.map(({ name }) => name));
  });

  it('has its costly resources in the verdict of metrics', async () => {
    await expectVerdict(recordedScrape(release, 'before'), recordedScrape(release, 'after'));
  });

  it.each(measurements.map((each) => [titleOf(each), each] as const))(
    'costs what the model predicts for %s',
    (_, measurement) => {
      expect(differences(release, measurement, BACKGROUND_BYTES)).toEqual([]);
    },
  );
});
