/** The text in `server/engine/kube/kinds/descriptor.ts`, or undefined where the oracle or Go is missing. */
export function descriptorTable(): string | undefined;
