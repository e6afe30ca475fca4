/** The most that one call of a tool makes a cluster send of one resource. */
export const MAX_TOOL_BYTES = 48 * 1024 * 1024;
