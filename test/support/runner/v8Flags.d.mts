export const v8Flags: string[];
export const sharedHeapFlags: string[];
