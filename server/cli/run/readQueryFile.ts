/** Reads the query file of `run` or `explain`. */
import { whyNotText } from '../../common/decodedText';
import type { Context } from '../context';
import { usageError } from '../exit';
import { readText, UnreadableFileError } from '../readText';

/** Throws `CliError`. */
export async function readQueryFile(file: string, context: Context): Promise<string> {
  try {
    const text = await readText(file, context);
    const why = whyNotText(text);
    if (why !== undefined) throw new UnreadableFileError(file, `it ${why}`);
    return text;
  } catch (error) {
    if (!(error instanceof UnreadableFileError)) throw error;
    throw usageError(error.message, { cause: error });
  }
}
