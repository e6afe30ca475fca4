export function thirdPartyNotices(
  outputs: Record<string, { inputs: Record<string, unknown> }>,
  root: string,
): string;
