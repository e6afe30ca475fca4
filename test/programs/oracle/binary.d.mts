export function oraclePath(): string;
export function pinnedModule(path: string): string | undefined;
/** Throws unless the oracle's `path version` pairs match the pinned modules. */
export function requirePinned(versions: readonly string[]): void;
export function findOracle(): string | undefined;
export function getOracle(): string | undefined;
export function findGoClient(): string | undefined;
export function getGoClient(): string | undefined;
export function goMissing(): boolean;
