export function newConditions(
  root: string,
  commit: string,
): { file: string; line: number; text: string }[];
