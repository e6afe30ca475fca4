/** Keeps a few items at even steps through a growing total, such as their bytes or their number. */
const MAX_ITEMS = 10;

export class EvenSample<T> {
  /** An item that adds much to the total may be here more than once. */
  items: T[] = [];
  private step = 1;

  /** `total` includes the item. */
  add(item: T, total: number): void {
    while (total >= this.step * (this.items.length + 1)) {
      if (this.items.push(item) < MAX_ITEMS) continue;

      // The list is full: keep every second item, as if the step had always been twice as long.
      this.items = this.items.filter((_, i) => i % 2 === 1);
      this.step *= 2;
    }
  }
}
