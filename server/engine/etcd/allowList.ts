/** The allowed etcd methods. They guarantee that this project only reads. */
import { methods, type MethodName } from './rpc/methods';

const readMethods = [
  'range',
  'rangeStream',
  'watch',
  'status',
  'memberList',
  'authenticate',
  // Only `grants.ts` calls these two, for the logged-in user and its roles.
  'userGet',
  'roleGet',
] as const satisfies readonly MethodName[];

export type ReadMethod = (typeof readMethods)[number];

const allowedPaths: ReadonlySet<string> = new Set(readMethods.map((name) => methods[name]));

/** Throws unless the gRPC path is one of the reading methods (Authenticate included). */
export function assertReadOnly(path: string): void {
  if (!allowedPaths.has(path)) {
    throw new Error(`${path} is refused: this connection only reads`);
  }
}
