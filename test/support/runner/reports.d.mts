export function replaceResults(report: string, laterReport: string): void;
export function secondTries(reports: readonly string[]): string[];
export function unexpectedSkips(report: string, expectedIn?: readonly string[]): string[];
