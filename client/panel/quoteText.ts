import { maskMessage, maskSecrets } from '#common/secrets/maskSecrets';
import { cellText, truncate } from '#common/text/escape';
import { counted } from '#common/text/numbers';
import { explainLoggedError } from '#diagnosis/errorLines/explainErrors';

const MAX_QUOTE_LENGTH = 160;

/** Quotes a text that the panel explains, without its credentials. Of a log, it quotes the first error. */
export function quoteText(text: string): string {
  // A credential may span lines.
  const lines = maskSecrets(text)
    .split('\n')
    .filter((each) => each.trim() !== '');
  const line = lines.find((each) => explainLoggedError(each)) ?? lines[0] ?? '';
  const quote = `"${cellText(truncate(maskMessage(line.trim()), MAX_QUOTE_LENGTH))}"`;
  return lines.length > 1 ? `${quote} and ${counted(lines.length - 1, 'more line')}` : quote;
}
