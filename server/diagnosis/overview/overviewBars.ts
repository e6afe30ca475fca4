/** The pictures of an overview: who was seen in flight, the largest resources, and the database. */
import { findLimit } from '#common/cluster/databaseLimit';
import { sum } from '#common/collections/sum';
import { shareText } from '#common/text/figures';
import { bytesText, counted } from '#common/text/numbers';
import type { Watching } from '#engine/scrape/live/serverReading';
import type { ServerUsage } from '#engine/scrape/storage/serverUsage';
import type { Cluster } from '#protocol/reports/etcdUsage';
import type { Bars, Gauge } from '#protocol/reports/overview';
import { rowBytes, type UsageReport } from '#protocol/reports/usage';
import { estimated, measured, UNKNOWN_CELL } from '#protocol/reportLayout/table';
import { accountName, seenAccounts } from '#diagnosis/metrics/findings/describeSample';

export const MAX_BARS = 4;
/** Fewer sightings neither fill a bar nor give a share, so that a stray request does not look like load. */
const MIN_SIGHTINGS = 10;
const UNKNOWN_FIGURE = { ...UNKNOWN_CELL, text: 'unknown' };

/**
 * A bar for each of the accounts seen most in the requests in flight. Each bar reaches the account's
 * share when the interval ends. Undefined without samples.
 */
export function accountBars({ sample, progress }: Watching): Bars | undefined {
  if (sample.samples === 0) return undefined;

  const accounts = seenAccounts(sample.seen);
  const all = sum(accounts.map(({ sightings }) => sightings));
  const rows = accounts.slice(0, MAX_BARS).map(({ users, sightings }) => ({
    name: accountName(users) || 'other accounts',
    length: progress * (sightings / Math.max(all, MIN_SIGHTINGS)),
    figure:
      all < MIN_SIGHTINGS
        ? measured(sightings, (times) => `seen ${counted(times, 'time')}`)
        : estimated(sightings / all, (share) => shareText(share, 1)),
  }));
  const samples = counted(sample.samples, 'sample');
  if (all === 0) return { title: `${samples} showed no request in flight`, rows };

  return { title: `Requests in flight by account (${samples})`, rows };
}

export function resourceBars({ tables }: UsageReport): Bars {
  const all = tables[0]?.rows ?? [];
  if (all.length === 0) return { title: 'No resources to show', rows: [] };

  // A resource of unknown size, usually Events, may be the largest.
  const unsized = all.find((row) => rowBytes(row) === 0);
  const shown = all.filter((row, i) => i < MAX_BARS || row === unsized);
  const largest = Math.max(1, ...shown.map(rowBytes));
  const isCount = shown.some(({ item }) => item?.bar.isCount === true);
  const hasHistory = shown.some(({ item }) => (item?.bar.history ?? 0) > 0);
  const format = isCount ? (keys: number) => counted(keys, 'object') : bytesText;
  const rows = shown.map((row) => {
    const weight = Math.round(rowBytes(row));
    const isExact = row.cells.every(({ certainty }) => certainty !== 'estimated');
    const toFigure = isExact ? measured : estimated;
    return {
      name: row.cells[0]?.text ?? '',
      length: weight / largest,
      // The table has no empty resources, so this one has no known size.
      figure: weight === 0 ? UNKNOWN_FIGURE : toFigure(weight, format),
    };
  });
  const title = isCount ? 'Most numerous resources' : 'Largest resources';
  return { title: hasHistory ? `${title}, with history` : title, rows };
}

/** The gauge of the fullest member. Undefined if none reports its quota. */
export function etcdGauge({ databases }: Cluster): Gauge | undefined {
  return databases
    .flatMap(({ sizeBytes, quotaBytes }) => (quotaBytes ? gaugeOf(sizeBytes, quotaBytes) : []))
    .sort((a, b) => b.sizeBytes / b.limitBytes - a.sizeBytes / a.limitBytes)[0];
}

/**
 * The gauge of how full etcd is. An API server does not report the quota, so that comes from etcd
 * itself or from a provider's known limit.
 */
export function serverGauge({
  databases: [largest],
  provider,
  etcd,
}: ServerUsage): Gauge | undefined {
  if (etcd) return etcdGauge(etcd);

  const limit = provider && largest && findLimit(largest.sizeBytes, provider);
  return largest && limit && gaugeOf(largest.sizeBytes, limit.bytes, limit.size);
}

const gaugeOf = (sizeBytes: number, limitBytes: number, limit = bytesText(limitBytes)): Gauge => ({
  text: `${bytesText(sizeBytes)} of ${limit}`,
  sizeBytes,
  limitBytes,
});
