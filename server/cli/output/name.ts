/** kubectl's `-o name`: `pod/web-1`, `deployment.apps/web`. */
import { namesOf } from '#engine/kube/decode/object';
import { groupOf } from '#engine/kube/fields/selectableFields';
import { keyText } from '#engine/kube/print/keyText';
import { storedText } from './columns';
import type { PrintedItem } from './rows';

/** Events use `requestedGroup`, because the stored events of both groups look the same. */
export function nameLine(item: PrintedItem, requestedGroup = '', showSecrets = false): string {
  const { object } = item.object;
  if (object === undefined) return keyText(item.key);
  const stored = groupOf(object.apiVersion);
  const name = object.kind === 'Event' && requestedGroup !== '' ? requestedGroup : stored;
  const group = name === '' ? '' : `.${name}`;
  return storedText(
    `${object.kind.toLowerCase()}${group}/${namesOf(object).name}`,
    item,
    showSecrets,
  );
}
