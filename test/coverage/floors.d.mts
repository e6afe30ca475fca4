export function folderCoverage(
  summary: Record<string, { branches: { covered: number; total: number } }>,
  floors: Record<string, number>,
): {
  folder: string;
  covered: number;
  total: number;
  percent: number;
  floor: number;
  isTooLow: boolean;
}[];
