/** How the report writes requests, times and rates. */
import { UNKNOWN } from '#common/text/figures';
import { counted, thousands } from '#common/text/numbers';
import { utcClock, utcDay } from '#common/text/utcTime';
import type { TracedRequest } from '#protocol/reports/audit';
import type { Period } from '#diagnosis/questions/model';
import { isRead, type RequestShape } from '../count/requestShape';
import { MAX_ROW_NAMESPACES } from '../count/row';
import type { RankedRow, WrittenObject } from '../rank/rankPrograms';

/** Requests of one shape, and the namespaces that they were sent to. */
type Requests = Pick<RankedRow, 'shape' | 'namespaces'> & Partial<Pick<RankedRow, 'row'>>;

/** What a request addresses, such as `pods/status` or `/healthz`. */
export const targetText = ({ resource, subresource }: RequestShape): string =>
  subresource === '' && resource !== '' ? resource : `${resource}/${subresource}`;

/** A request in one line, such as `list pods -A -l app=nginx limit=500`. */
export function requestText(requests: Requests): string {
  const { shape } = requests;
  const { labelSelector, fieldSelector, limit, resourceVersion, resourceVersionMatch } = shape;
  const options = [
    labelSelector !== '' && `-l ${labelSelector}`,
    fieldSelector !== '' && `--field-selector ${fieldSelector}`,
    shape.isSharded && '(one shard)',
    limit !== '0' && `limit=${limit}`,
    resourceVersion !== '' && `resourceVersion=${resourceVersion}`,
    resourceVersionMatch !== '' && `resourceVersionMatch=${resourceVersionMatch}`,
    shape.isContinued && '(next pages)',
    !shape.hasQuery && shape.kind === 'list' && '(options unknown)',
  ].filter((text) => text !== false);
  return [shape.verb, targetText(shape), ...scopeWords(requests), ...options].join(' ');
}

function scopeWords({ shape, namespaces, row }: Requests): string[] {
  if (shape.scope === 'all') return isRead(shape) ? ['-A'] : [];
  if (shape.scope === 'object') return [];

  const count = Math.max(namespaces.length, row?.countedNamespaces ?? 0);
  if (count === 1) return [`-n ${namespaces.join()}`];

  const more = namespaces.length >= MAX_ROW_NAMESPACES ? ' or more' : '';
  return [`in ${counted(count, 'namespace')}${more}`];
}

/** Whether a successful write may have changed nothing. The API server then does not write to etcd. */
export const mayChangeNothing = ({ verb }: RequestShape): boolean =>
  verb === 'update' || verb === 'patch';

export const writeNounOf = (shape: RequestShape): string =>
  mayChangeNothing(shape) ? 'write request' : 'write';

export const writtenObjectText = ({ namespace, name }: Omit<WrittenObject, 'writes'>): string =>
  namespace === '' ? name : `${namespace}/${name}`;

/** Returns a formatter for times. It adds the day if the period spans several days. */
export function clockFor(period: Period | undefined): (at: number) => string {
  const hasDays = period !== undefined && utcDay(period.since) !== utcDay(period.until);
  return (at) => (hasDays ? `${utcDay(at)} ${utcClock(at)}` : utcClock(at));
}

export const betweenText = (from: string, to: string): string =>
  from === to ? `, at ${from} UTC` : `, from ${from} to ${to} UTC`;

/** Such as `12 a second` or `2.5 a minute`. */
export function frequencyText(perSecond: number): string {
  if (perSecond >= 1) return `${roundRate(perSecond)} a second`;

  return 60 * perSecond >= 1
    ? `${roundRate(60 * perSecond)} a minute`
    : `${roundRate(3600 * perSecond)} an hour`;
}

/** Formats a rate as a whole number, or with up to one decimal if it rounds to less than 10. */
const roundRate = (rate: number): string =>
  rate < 9.95 ? rate.toFixed(1).replace(/\.0$/, '') : thousands(rate);

function perMinute(perSecond: number): string {
  const rate = 60 * perSecond;
  return rate < 10 ? String(Number(rate.toPrecision(2))) : thousands(rate);
}

/** Formats rates as `0 → 41/min`. Always per minute, so that rows can be compared. */
export const ratesArrow = ({ before, during }: NonNullable<TracedRequest['rates']>): string =>
  `${before === null ? UNKNOWN : perMinute(before)} → ${perMinute(during)}/min`;
