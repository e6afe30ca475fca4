const PAGE_ROWS = 10;

/** Makes the rows of a grid one tab stop, with the keys of a list. */
export class RowFocus {
  /** The row that Tab reaches. */
  current = 0;

  constructor(private readonly body: HTMLTableSectionElement) {}

  /** The row that a key moves to; undefined for other keys. */
  targetOf(key: string, index: number): number | undefined {
    const targets: Readonly<Record<string, number>> = {
      ArrowUp: index - 1,
      ArrowDown: index + 1,
      PageUp: index - PAGE_ROWS,
      PageDown: index + PAGE_ROWS,
      Home: 0,
      End: this.body.rows.length - 1,
    };
    return targets[key];
  }

  select(index: number, takesFocus = true): void {
    const { rows } = this.body;
    rows[this.current]?.setAttribute('tabindex', '-1');
    this.current = Math.max(0, Math.min(index, rows.length - 1));
    rows[this.current]?.setAttribute('tabindex', '0');
    if (takesFocus) rows[this.current]?.focus();
  }
}
