export const MAY_IMPORT: Readonly<Record<string, readonly string[]>>;
export const MAY_NOT_IMPORT: readonly (readonly string[])[];
