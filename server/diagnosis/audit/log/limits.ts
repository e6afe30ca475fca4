/** What keeps memory and time bounded, whatever a log holds. */

/** Levels of JSON around an event. JSON inside a string goes on counting. */
export const MAX_DEPTH = 32;

/** Characters of one JSON string or CSV row. An event that is not inside one may have any size. */
export const MAX_TEXT_LENGTH = 4 * 1024 * 1024;

/** Layers of gzip, tar and zip around a log. */
export const MAX_ARCHIVE_DEPTH = 6;

/** A zip file has its index at the end, so one in a pipe or in another archive is held in memory. */
export const MAX_HELD_ZIP_BYTES = 32 * 1024 * 1024;
