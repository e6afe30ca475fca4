/** `--encryption-config`: the keys of encryption at rest. */
import { decodeText } from '../common/decodedText';
import { EncryptionConfigError } from '../kube/encryption/configFile';
import { Encryption } from '../kube/encryption/encryption';
import type { ConnectionPlan } from './args/plan';
import { readNamed } from './connectTo';
import type { Context } from './context';
import { usageError } from './exit';
import { interruptible } from './interruptible';
import { cell } from './output/text';

/** Undefined without the flag. Throws `CliError`. */
export async function encryptionOf(
  { encryptionConfig }: ConnectionPlan,
  context: Context,
): Promise<Encryption | undefined> {
  if (encryptionConfig === undefined) return undefined;
  const bytes = await readNamed('--encryption-config', encryptionConfig, context);
  try {
    const parse = (): Encryption => Encryption.parse(decodeText(bytes));
    return await interruptible(parse, context.signal, bytes.length);
  } catch (error) {
    if (!(error instanceof EncryptionConfigError)) throw error;
    const text = `--encryption-config ${cell(encryptionConfig)}, ${cell(error.message)}`;
    throw usageError(text, { cause: error });
  }
}
