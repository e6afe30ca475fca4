/** Finds an object that etcd will soon refuse to update, however much room the database has. */
import { NEARLY_FULL } from '#common/cluster/databaseLimit';
import { shareText } from '#common/text/figures';
import { bytesText, counted } from '#common/text/numbers';
import { asSentence } from '#common/text/sentences';
import { isServedUsage, type EtcdUsage } from '#protocol/reports/etcdUsage';
import type { Finding } from '#protocol/reports/report';
import { objectName } from './describeCause';

/** The default of etcd's `--max-request-bytes`. */
const MAX_WRITE_BYTES = 1.5 * 1024 ** 2;

/** Describes the largest object that was read, if it is near etcd's default limit for one write. */
export function findHugeObject(usage: EtcdUsage): { clause: string; finding: Finding } | undefined {
  // JSON can be much larger than what etcd stores.
  if (isServedUsage(usage) && !usage.isServedAsStored) return undefined;

  const [largest, ...others] = usage.largestObjects.filter(
    ({ bytes }) => bytes >= NEARLY_FULL * MAX_WRITE_BYTES,
  );

  // A larger object shows that the limit was raised, and kine has none of its own.
  if (largest === undefined || largest.bytes > MAX_WRITE_BYTES || usage.isKine) return undefined;

  const title = `${objectName(largest)} is near etcd's default limit for one write`;
  const size = `${bytesText(largest.bytes)}, ${shareText(largest.bytes, MAX_WRITE_BYTES)} of the limit`;
  const clause = `${title} (${size})`;
  const figures = [size];
  if (others.length > 0) figures.push(`${counted(others.length, 'more object')} near it`);
  const finding: Finding = {
    severity: 'warning',
    title,
    when: usage.isSnapshot ? 'in the snapshot' : '',
    basis: 'measured',
    figures,
    nextStep: 'Ask its owner to store less in it: etcd refuses an update that exceeds the limit.',
    summary: asSentence(clause),
    evidence: [],
    advice: [],
  };
  return { clause, finding };
}
