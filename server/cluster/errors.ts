/** An API server could not be read. The message starts in lower case and is safe to print. */
export class ClusterError extends Error {
  override readonly name = 'ClusterError';
}

/** The user's word cannot be the name of a resource. */
export class ResourceNameError extends ClusterError {}
