/** Adds items one by one. `push(...items)` fails with very many. */
export function append<T>(into: T[], items: Iterable<T>): void {
  for (const item of items) into.push(item);
}
