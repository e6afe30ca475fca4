export function chosenReleases<T>(releases: readonly T[], main: T): T[];
