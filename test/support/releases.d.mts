export function chosenReleases<T>(releases: readonly T[], newest: T): T[];
