/** What `assembly/scan.ts` and its callers agree on. Valid as TypeScript and as AssemblyScript. */

// A step says what to do at a tag. Its lowest bits are one of these kinds.

/** Stop: only `checkMessage` knows this case. */
export const OTHER = 0;
export const VARINT = 1;
export const BYTES = 2;
export const MESSAGE = 3;
/** A message whose fields 1 and 2 are texts, such as an annotation or a container's variable. */
export const PAIR = 4;
export const TIME = 5;
export const QUANTITY = 6;
/** A label that the caller must check if it is marked. */
export const LABEL = 7;
export const KIND_MASK = 0x7;

/** The next bits are a mark. Unless it is 0, the scan reports the field under that number. */
export const MARK_SHIFT = 3;
export const MARK_MASK = 0xff;

/** A row has a 32-bit step for each tag: the field's number times eight, plus its wire type. */
export const TAGS = 512;
export const ROW_BYTES = 4 * TAGS;
/** The highest bits of a step are the address of the nested message's row, or 0 if it has none yet. */
export const ROW_MASK = -ROW_BYTES;

// The memory holds the stack, the marks, the rows, and then the message.

export const MARKS_START = ROW_BYTES;
/** Three 32-bit numbers: the mark, and the field's start and length (for a number, its value). */
export const MARK_BYTES = 12;
export const ROWS_START = 8 * ROW_BYTES;
/** How far the scan may read past a damaged message. */
export const SLACK_BYTES = 512;

/** The scan's result for a message that may be damaged. */
export const UNSURE = -1;
/** Stands for every length or number of more than three bytes. */
export const FAR = 1 << 29;
