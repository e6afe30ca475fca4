/** Failures of reading one stored value. The texts marked upstream's are Kubernetes' own. */

/** A value that cannot be decoded (rule E3). `message` is what upstream's decoder says, where known. */
export class DecodeError extends Error {
  override readonly name = 'DecodeError';
}

/** Why a value cannot be decrypted or decompressed. */
export type TransformReason =
  /** No EncryptionConfiguration was given. */
  | 'noConfig'
  /** The EncryptionConfiguration has no key for the value. */
  | 'missingKey'
  /** Only the API server can ask the KMS plugin for its key. */
  | 'kms'
  /** The key does not decrypt the value: the key is wrong, or the value is damaged. */
  | 'wrongKey'
  /** Not encrypted, and the EncryptionConfiguration allows only encrypted values. */
  | 'notEncrypted'
  /** Compressed, and its bytes have changed. */
  | 'badChecksum'
  /** Compressed and intact, but malformed or of an unknown algorithm. */
  | 'badFrame';

/** A value that encryption at rest or compression makes unreadable. `message` is upstream's. */
export class TransformError extends Error {
  override readonly name = 'TransformError';
  constructor(
    message: string,
    readonly reason: TransformReason,
    /** Such as `aescbc`; untrusted text. */
    readonly provider = '',
    /** The key's (or KMS plugin's) name; untrusted text. */
    readonly keyName = '',
  ) {
    super(message);
  }

  /** Whether only the decryption key is missing. Such objects are listed by their etcd key. */
  get lacksKey(): boolean {
    return this.reason === 'noConfig' || this.reason === 'missingKey' || this.reason === 'kms';
  }

  get isCompression(): boolean {
    return this.reason === 'badChecksum' || this.reason === 'badFrame';
  }

  /** The words that follow "it is", such as `encrypted by aescbc (key1)`. */
  get sentence(): string {
    const by = this.provider === '' ? 'an unknown provider' : this.provider;
    const encrypted = `encrypted by ${by}${this.keyName === '' ? '' : ` (${this.keyName})`}`;
    switch (this.reason) {
      case 'noConfig':
        return encrypted;
      case 'missingKey':
        return `${encrypted}, and the encryption config has no such key for this resource`;
      case 'kms':
        return `encrypted by the KMS plugin ${this.keyName}, which only the API server can use`;
      case 'wrongKey':
        return `${encrypted}, and that key of the encryption config does not decrypt it: ${this.message}`;
      case 'notEncrypted':
        return 'not encrypted, and the encryption config has no identity provider for this resource';
      case 'badChecksum':
        return `damaged: ${this.message}`;
      case 'badFrame':
        return `compressed in an unknown way: ${this.message}`;
    }
  }
}
