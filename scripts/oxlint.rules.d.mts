export const MAY_IMPORT: Readonly<Record<string, readonly string[]>>;
export const FOLDER_ORDER: Readonly<Record<string, readonly string[]>>;
