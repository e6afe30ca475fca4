export function makeFolder(target: string, fill: (dir: string) => void): void;
