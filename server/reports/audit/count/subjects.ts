/** What a write is about, where a finding may name it. */
import { CONFIGURATION } from '../../diagnosis/changes';
import { LEASES } from '../../diagnosis/model';
import { copied, limited } from './keep';
import type { ShapedRequest } from './requestShape';

const MAX_SUBJECTS = 10_000;
/** Kubernetes generates suffixes without vowels. A StatefulSet numbers its Pods, and an Event's name ends in its time. */
const SUFFIXES = /(?:-[bcdfghj-np-tv-xz2-9]{5,10}|-\d{1,10}){0,2}(?:\.[\da-f]{16})?$/;

/** Equal subjects are the same string, so that rows need no copies. */
export class Subjects {
  private readonly known = new Map<string, string>();

  /** The workload for Kubernetes' components, and the object for a write of the server's configuration. */
  of({ shape, namespace, name }: ShapedRequest, isKubernetes: boolean): string | undefined {
    if (shape.kind !== 'write' || name === '' || shape.resource === LEASES) return undefined;
    if (!isKubernetes && !CONFIGURATION.has(shape.resource)) return undefined;
    const isWorkload = isKubernetes && namespace !== '';
    const subject = `${namespace}/${isWorkload ? limited(name).replace(SUFFIXES, '') : limited(name)}`;
    if (!this.known.has(subject)) {
      if (this.known.size >= MAX_SUBJECTS) this.known.clear();
      const copy = copied(subject);
      this.known.set(copy, copy);
    }
    return this.known.get(subject);
  }
}
