/**
 * A kubeconfig may change while we use it. Its new credentials are then only for the cluster that
 * it names now, so each context is pinned to the cluster, user and namespace that it had at first.
 */
import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { cellText } from '#common/text/escape';
import type { ContextIdentity } from './contextSettings';
import { ClusterError, KubeconfigChangedError, KubeconfigGoneError } from './errors';
import type { Kubeconfig, KubeconfigSource, ParsedFiles } from './kubeconfig';

type Pin = ContextIdentity & { readonly namespace: string | undefined };
type CheckedPin = Partial<Pin> & { readonly hasNewAuthority?: boolean };

export class PinnedKubeconfig {
  private readonly files: ParsedFiles = new Map();
  private readonly pins = new Map<string, Pin>();
  /** Once we use a Pod's service account, a kubeconfig that appears later does not count. */
  private ofPod: Kubeconfig | undefined;

  /** `serviceAccount` replaces the usual folder of a Pod's files. */
  constructor(readonly serviceAccount?: string) {}

  /**
   * Reads the files as they are now. For a pinned context, an unreadable file counts as gone:
   * otherwise we would fall back to kubectl, which might find another cluster in it.
   */
  async load(context: string | undefined, options: KubeconfigSource): Promise<Kubeconfig> {
    if (this.ofPod !== undefined) return this.ofPod;

    const { loadKubeconfig } = await import('./kubeconfig');
    const config = await loadKubeconfig(options, this.files).catch((error: unknown) => {
      const isPinned = context !== undefined && this.pins.has(context);
      throw isPinned && error instanceof ClusterError
        ? new KubeconfigGoneError(error.message)
        : error;
    });

    // Use a Pod's service account only if the kubeconfig is empty and the user named no context.
    const isEmpty = config.contexts.size === 0 && config.currentContext === '';
    if (context !== undefined || !isEmpty) return config;

    const { podKubeconfig } = await import('./podKubeconfig');
    this.ofPod = await podKubeconfig(options, this.serviceAccount);
    return this.ofPod ?? config;
  }

  /** Returns the context as it was at first, with its credentials of now. Throws `KubeconfigChangedError`. */
  async pin(context: string, config: Kubeconfig, signal: AbortSignal): Promise<CheckedPin> {
    const { contextIdentity, contextNamespace } = await import('./contextSettings');
    const now = await contextIdentity(config, context, signal);
    const first = this.pins.get(context);
    if (first === undefined) {
      const namespace = contextNamespace(config, context);
      if (now !== undefined) this.pins.set(context, { ...now, namespace });
      return { ...now, namespace };
    }

    const change = describeChange(first, now);
    if (change === undefined) {
      const renewed = { ...first, credentials: now?.credentials };
      this.pins.set(context, renewed);
      return { ...renewed, hasNewAuthority: now?.authority !== first.authority };
    }

    const files = config.paths.join(', ') || 'the kubeconfig';

    // A program may be rewriting a file, so a missing one does not prove another cluster.
    let gone = first.paths.find((path) => !config.filled.has(path));
    const lacksOnlyAuthority =
      now !== undefined &&
      describeChange(first, { ...now, authority: now.authority ?? first.authority }) === undefined;
    if (lacksOnlyAuthority) gone ??= `the certificate authority of context ${context}`;
    if (gone) throw new KubeconfigGoneError(`${cellText(gone)} is missing or empty`);

    throw new KubeconfigChangedError(cellText(`context ${context} in ${files} ${change}`));
  }

  /** Reads the files, and checks them as `pin` does. A context that only kubectl knows has no pin, and passes. */
  async check(context: string, options: KubeconfigSource): Promise<CheckedPin> {
    if (!this.pins.has(context)) return {};
    return this.pin(context, await this.load(context, options), options.signal);
  }

  /**
   * A hash of the context's cluster. It is equal for two connections to it, even with different
   * users.
   */
  fingerprint(context: string): string | undefined {
    const pin = this.pins.get(context);
    const text = pin && JSON.stringify([pin.cluster, certificates(pin)]);
    return text && createHash('sha256').update(text).digest('hex');
  }
}

/** Says how a context's cluster or user differs from the pinned one. Undefined if neither does. */
function describeChange(first: Pin, now: ContextIdentity | undefined): string | undefined {
  if (now === undefined) return 'no longer exists, or has no cluster';

  // The same cluster may gain or lose an authority.
  const isTrusted = first.authority === now.authority || trusts(now, first) || trusts(first, now);
  if (!isTrusted || !isDeepStrictEqual(now.cluster, first.cluster)) {
    return 'may now be another cluster: its address, certificate authority, proxy or TLS settings changed';
  }

  if (isDeepStrictEqual(now.user, first.user)) return undefined;

  // A renamed or copied user sends nothing new.
  if (now.credentials !== undefined && now.credentials === first.credentials) return undefined;
  return `now has another user: "${now.user.name}" of ${now.user.path}`;
}

/** Whether the first has all authorities of the second. Sharing one, such as a company's root, proves nothing. */
function trusts(bundle: ContextIdentity, part: ContextIdentity): boolean {
  const all = new Set(certificates(bundle));
  return certificates(part)?.every((each) => all.has(each)) === true;
}

const certificates = ({ authority = '' }: ContextIdentity): string[] | null =>
  authority.replace(/\s/g, '').match(/(?<=BEGINCERTIFICATE-----)[^-]+/g);
