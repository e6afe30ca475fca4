export function npm(
  args: readonly string[],
  options: { dir: string; log: string; env?: Readonly<Record<string, string>> },
): void;
