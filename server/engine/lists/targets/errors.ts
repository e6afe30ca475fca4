import type { EmptyRoot } from './storedKeys';

/**
 * A resource that cannot be listed by its name. The message is for the user and has no control
 * characters.
 */
export class TargetError extends Error {
  override readonly name = 'TargetError';

  constructor(
    readonly kind: 'unknownResource' | 'unservedVersion' | 'unreadableDefinition',
    message: string,
    cause?: unknown,
    readonly emptyRoot?: EmptyRoot,
  ) {
    super(message, { cause });
  }
}
