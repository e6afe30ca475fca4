/** Wraps text for terminals. */

export const LINE_WIDTH = 100;

/** `first` and `others` begin the lines. A word longer than a line gets its own line. */
export function wrapText(
  text: string,
  first: string,
  others: string,
  width = LINE_WIDTH,
): string[] {
  const lines: string[] = [];
  let line = first;
  let isEmpty = true;
  for (const word of text.split(' ')) {
    if (!isEmpty && line.length + 1 + word.length > width) {
      lines.push(line);
      line = others;
      isEmpty = true;
    }
    line += isEmpty ? word : ` ${word}`;
    isEmpty = false;
  }
  return [...lines, line];
}
