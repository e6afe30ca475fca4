/** What a request is about, where a finding may name it. */
import { LEASES } from '#diagnosis/questions/model';
import { flatKey } from './keep';
import type { ShapedRequest } from './requestShape';

const MAX_SUBJECTS = 10_000;
/** Kubernetes allows 63 characters for a namespace and 253 for a name. */
const MAX_LENGTH = 63 + 253;
/** Kubernetes generates suffixes without vowels. A StatefulSet numbers its Pods, and an Event's name ends in its time. */
const SUFFIXES = /(?:-[bcdfghj-np-tv-xz2-9]{5,10}|-\d{1,10}){0,2}(?:\.[\da-f]{16})?$/;

/** Works out a Pod's workload from its name. Both are `NAMESPACE/NAME`. */
export const workloadOfPod = (pod: string): string => pod.replace(SUFFIXES, '');

/** A CronJob names each Job after its minute since 1970. */
export const isPodOfCronJob = (pod: string): boolean => /-\d{8}-[a-z\d]{5}$/.test(pod);

/** Equal subjects are the same string, so that rows need no copies. */
export class Subjects {
  private readonly known = new Map<string, string>();

  /** The request's object, or its workload for a write of Kubernetes' components. */
  of({ shape, namespace, name, object }: ShapedRequest, isKubernetes: boolean): string | undefined {
    if (name === '' || namespace.length + name.length > MAX_LENGTH) return undefined;

    const isWorkload = isKubernetes && shape.kind === 'write' && namespace !== '';
    if (isWorkload && shape.resource === LEASES) return undefined;

    const subject = isWorkload ? flatKey(namespace, name.replace(SUFFIXES, '')) : object;
    const known = this.known.get(subject);
    if (known !== undefined) return known;

    if (this.known.size >= MAX_SUBJECTS) this.known.clear();
    this.known.set(subject, subject);
    return subject;
  }
}
