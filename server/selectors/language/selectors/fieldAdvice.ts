/** Advice for a field that cannot be selected by, and for a field that is written as a label. */
import { startsWithCurlyQuote } from '#common/input/typography';
import { truncate } from '#common/text/escape';
import { resourcesWithField, type KnownSelectableFields } from './selectableFields';

const MAX_SHOWN_FIELD = 60;

/** The fields that both API groups of Events have, under the object that an Event is about. */
const EVENT_FIELD =
  /^(involvedObject|regarding)\.(kind|namespace|name|uid|apiVersion|resourceVersion|fieldPath)$/;

/** Says what to use for a field that is not selectable. `near` is the selectable field that was probably meant. */
export function unknownFieldAdvice(
  field: string,
  { names }: Pick<KnownSelectableFields, 'names'>,
  near: string | undefined,
): string {
  if (/^metadata\.labels\b/.test(field)) return 'Labels are not fields: use a label selector (-l).';
  if (field !== field.trim()) return 'Spaces count as part of the field or value.';
  if (startsWithCurlyQuote(field)) return 'Curly quotes are not allowed in a selector.';

  const ofEvents = eventFieldAdvice(field);
  if (ofEvents !== undefined) {
    return names.includes('reason') ? ofEvents : 'Only events have this field.';
  }

  const refusal = `The API server cannot select these objects by "${truncate(field, MAX_SHOWN_FIELD)}"`;
  if (near !== undefined) return `${refusal}: use ${near}.`;

  const only = names.length === 0 ? '' : `, only by ${names.join(', ')}`;
  const mayBeLabel = !/^(?:metadata|spec|status)\./.test(field);
  if (mayBeLabel) return `${refusal}${only}. For a label, use a label selector (-l).`;
  return `${refusal}${only}. ${otherResourcesText(field)}`.trim();
}

/** Names the resources that can be selected by a field of `spec` or `status`. Empty if there are none. */
export function otherResourcesText(field: string): string {
  if (!/^(?:spec|status)\./.test(field)) return '';

  const names = resourcesWithField(field).map(({ resource }) => resource);
  return names.length === 0 ? '' : `You can select ${names.join(', ')} by that field.`;
}

/** Gives the name that a field of Events has in their other API group. Undefined for any other field. */
export function eventFieldAdvice(field: string): string | undefined {
  const [, parent, name = ''] = EVENT_FIELD.exec(field) ?? [];
  if (parent === undefined) return undefined;

  return parent === 'regarding'
    ? `In core Events, this field is involvedObject.${name}.`
    : `In events.k8s.io, this field is regarding.${name}.`;
}

/** Advises a field selector if the label key is the path of a field. Keys such as `type` may well be labels. */
export function fieldAsLabelAdvice(
  key: string,
  { names }: KnownSelectableFields,
): string | undefined {
  const field = names.find((name) => name.toLowerCase() === key.toLowerCase());
  if (field?.includes('.') !== true) return undefined;
  return `${field} is a field, not a label: only a field selector (--field-selector) reads it.`;
}
