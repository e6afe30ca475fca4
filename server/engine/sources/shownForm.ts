import type { WantedForm } from '#engine/kube/convert/convert';
import type { PreparedList } from '#engine/lists/prepare';
import { wantedForm } from '#engine/lists/targets/target';
import type { Source } from './source';

export interface ShownForm extends WantedForm {
  /** An API server's objects keep the version in which it sent them. */
  readonly asStored: boolean;
}

/** The form in which the user sees a list's objects, so that a field's path is the one in `-o yaml`. */
export const shownForm = (
  { etcd }: Pick<Source, 'etcd'>,
  { request, target }: PreparedList,
): ShownForm => ({ ...wantedForm(request.resource, target), asStored: etcd === undefined });
