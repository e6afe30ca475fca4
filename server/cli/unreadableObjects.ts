/** Describes the objects that a list could not read. */
import { unreadableObjects } from '../notices/storeFailures';
import { isStoreError, type StoreError, type StoreErrorCode } from '../store/errors';
import { REMEDIES } from './remedies';

const CODES: ReadonlySet<StoreErrorCode> = new Set(['internal', 'undecodable', 'storeRead']);

/** Whether a list failed with objects that cannot be read. */
export function isUnreadable(error: unknown): error is StoreError {
  return isStoreError(error) && CODES.has(error.code);
}

/** Objects to name; the rest is counted. */
const NAMED_OBJECTS = 10;

/** One sentence of one object; of several a line each. `hint` is what to do about it, empty for nothing. */
export function unreadableText(error: StoreError, hint: string): string {
  const end = hint === '' ? '' : `; ${hint}`;
  const reasons = unreadableObjects(error, REMEDIES);
  const [first = '', second] = reasons;
  if (second === undefined) return `${first}${end}`;
  const left = reasons.length - NAMED_OBJECTS;
  return [
    `${reasons.length} objects cannot be read${endedBy(error)}${end}`,
    ...reasons.slice(0, NAMED_OBJECTS).map((reason) => `  ${reason}`),
    ...(left > 0 ? [`  … ${left} more`] : []),
  ].join('\n');
}

/** The engine gives up at a hundred such objects, and at one that fails otherwise. */
const endedBy = ({ objects, causes }: StoreError): string =>
  causes.length > objects.length ? ', and the list ended there' : '';
