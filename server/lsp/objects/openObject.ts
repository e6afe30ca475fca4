/** Opens a stored object as a document, and says if it has changed since it was listed. */
import { normalizeRoot, rootBytes } from '#engine/kube/resources/resources';
import { toHex, utf8Strict, startsWithBytes } from '#common/cluster/bytes';
import { cellText } from '#common/text/escape';
import { thousands } from '#common/text/numbers';
import { detectEncoding } from '#engine/kube/decode/encoding';
import { DecodeError, TransformError } from '#engine/kube/decode/errors';
import { decodeObject } from '#engine/kube/decode/object';
import { readByKey } from '#engine/kube/encryption/encryption';
import { metadataFields } from '#engine/kube/fields/selectableFields';
import { yamlText } from '#engine/kube/print/yaml';
import { keyText } from '#engine/kube/print/keyText';
import { withoutManagedFields } from '#engine/kube/print/managedFields';
import { isMasked, toPrintable } from '#engine/kube/print/printable';
import { isSecret, mayBeSecret } from '#engine/kube/print/secrets';
import { keyPrefixOf } from '#engine/lists/prepare';
import { wantedForm } from '#engine/lists/targets/target';
import type { Remedies } from '#engine/notices/remedies';
import { unreadableReason } from '#engine/notices/storeFailures';
import { isStoredIn } from '#protocol/messages/storedObject';
import type { OpenedObject, OpenObjectParams } from '#protocol/model';
import type { Source, StoredEntry } from '#engine/sources/source';
import { InvalidParamsError, badRequest } from '../editor/failures';
import { listedTarget } from '../connections/known/knownTargets';
import type { OpenConnection } from '../connections/openConnection';
import type { StartProgress } from '../editor/progress';
import { cronJobPodsLink } from './cronJobPods';
import { fieldLine } from './fieldLine';
import { objectLinks } from './objectLinks';
import { objectProblems } from './objectProblems';
import { plainDocument } from './plainDocument';
import type { Router } from '../requests/router';
import type { StoredObject } from '#engine/kube/decode/storedObject';

/** Bytes shown of a value that is neither an object nor text. */
const MAX_HEX_BYTES = 64 * 1024;
const PROGRESS_DELAY_MS = 1000;
const MASKED = '(masked)\n';
const FROM_OLD_FILE = 'Another file has replaced this snapshot. This object is from the old file.';

export function registerOpenObject(router: Router, startProgress: StartProgress): void {
  router.handle('etcdList/openObject', async (params, { signal, connection }) => {
    const key = parseKey(params.key);
    const revision = parseRevision(params.revision);
    const readAt = (at: bigint): ReturnType<Source['readObject']> =>
      connection.source.readObject({ resource: params.resource, key, revision: at }, signal);
    const { stored, compacted } = await readAt(revision);
    if (compacted && params.needsRevision === true) {
      throw badRequest(
        `Revision ${String(revision)} of ${keyText(key)} is compacted, so etcd no longer has it: refresh the page to get newer revisions.`,
      );
    }

    if (stored === undefined) throw badRequest(notFoundMessage(key, revision, compacted));

    await recallDefinition(params.resource, connection, signal);
    const object = { ...renderObject(stored, params, connection), ...historyKey(key, connection) };
    const compaction = compacted && ({ isCompacted: true } as const);
    const { pods } = object.links ?? {};
    if (params.jobsAt !== undefined && pods && 'needsJobs' in pods) {
      const progress = startProgress('Listing Jobs', true, PROGRESS_DELAY_MS);
      const { source } = connection;
      const stop = AbortSignal.any([signal, progress.signal]);
      const finding = cronJobPodsLink(decode(stored, source), source, params.jobsAt, stop);
      object.links = { ...object.links, pods: await finding.finally(() => progress.end()) };
    }

    if (params.summaryOnly) return { ...object, text: '', ...compaction };

    const notes: string[] = [];
    if (await connection.source.etcd?.isReplaced?.()) notes.push(FROM_OLD_FILE);
    if (compacted) {
      notes.push(`Revision ${String(revision)} is compacted: this is the latest state.`);
    } else if (revision !== 0n && params.needsRevision !== true) {
      notes.push(changedSince(stored, (await readAt(0n)).stored));
    }

    const warning = [...notes, object.warning].filter(Boolean).join('\n');
    return { ...object, warning, ...compaction };
  });
  router.handle('etcdList/openNamedObject', async (address, { signal, connection }) => {
    const { cluster, resource, namespace, name } = address;
    const { source } = connection;
    if (connection.name !== cluster) {
      throw badRequest(`This object is stored in ${cellText(cluster)}: connect to it first.`);
    }

    if (!isStoredIn(address, connection.name, connection.id)) {
      throw badRequest(
        `This object is stored in another connection named ${cellText(cluster)}: connect to that one first.`,
      );
    }

    // Both become part of a key or a URL path, and must not lead to another object.
    if ([namespace, name].some((each) => /[/%]|^\.\.?$/.test(each))) {
      throw new InvalidParamsError('"name" and "namespace" must be those of an object.');
    }

    const target = await source.findTarget(
      { resource, namespace },
      { signal, notice: () => undefined },
    );
    const path = namespace === '' ? name : `${namespace}/${name}`;
    const key = Buffer.concat([keyPrefixOf(target), Buffer.from(path)]);
    const { stored } = await source.readObject({ resource, key, revision: 0n }, signal);
    if (stored === undefined) {
      throw badRequest(`${cellText(`${resource} ${path}`)} is no longer stored.`);
    }

    const object = renderObject(stored, { resource, reveal: false }, connection);
    return { ...object, ...historyKey(key, connection) };
  });
}

function notFoundMessage(key: Uint8Array, revision: bigint, compacted: boolean): string {
  if (compacted) {
    return `Revision ${String(revision)} is compacted, and there is no object ${keyText(key)} any more: it was deleted since; list again.`;
  }

  const when = revision === 0n ? 'now' : `at revision ${String(revision)}`;
  return `There is no object ${keyText(key)} ${when}: it was deleted or never existed; list again.`;
}

function changedSince(listed: StoredEntry, latest: StoredEntry | undefined): string {
  if (latest === undefined) return 'Deleted since it was listed.';
  if (latest.modRevision === listed.modRevision) return '';
  return `Changed since it was listed: its latest revision is ${String(latest.modRevision)}.`;
}

function historyKey(key: Uint8Array, { source }: OpenConnection): Pick<OpenedObject, 'historyKey'> {
  return source.cannot.history === undefined ? { historyKey: toHex(key) } : {};
}

export function parseKey(hex: string): Uint8Array {
  if (hex === '' || hex.length % 2 !== 0 || !/^[0-9a-f]*$/i.test(hex)) {
    throw new InvalidParamsError('"key" of the parameters must be an etcd key in hex.');
  }

  return Buffer.from(hex, 'hex');
}

function parseRevision(text: string): bigint {
  if (text === '') return 0n;

  const revision = /^\d{1,19}$/.test(text) ? BigInt(text) : -1n;
  if (revision >= 0n && revision < 2n ** 63n) return revision;

  throw new InvalidParamsError('"revision" of the parameters must be a revision in digits.');
}

function decode({ key, value }: StoredEntry, { etcd }: Source): StoredObject {
  const plain = etcd ? readByKey(etcd, value, key) : value;
  return decodeObject(plain, metadataFields(true), undefined, 'metadata');
}

/** Reads a CRD that Refresh has dropped since the list ran. Without it, an object opens in its stored version. */
async function recallDefinition(
  resource: string,
  connection: OpenConnection,
  signal: AbortSignal,
): Promise<void> {
  const { source } = connection;
  if (source.etcd === undefined || listedTarget(resource, connection) !== undefined) return;

  const notice = (): undefined => undefined;
  await source.findTarget({ resource, namespace: '' }, { signal, notice }).catch(() => undefined);
}

/** Renders the object in the version that `etcd-list get` prints. */
function renderObject(
  stored: StoredEntry,
  params: Pick<OpenObjectParams, 'resource' | 'reveal' | 'field' | 'summaryOnly'>,
  connection: OpenConnection,
): OpenedObject {
  const title = documentTitle(stored.key);
  const target = listedTarget(params.resource, connection);
  try {
    const { key, modRevision } = stored;
    const decoded = decode(stored, connection.source);
    const object = target?.convert?.(decoded) ?? decoded;
    const form = target && wantedForm(params.resource, target);
    const asStored = connection.source.etcd === undefined;
    const options = { key, modRevision, reveal: params.reveal, asStored, ...form };
    const { value, warning, damage } = toPrintable(object, options);
    const masked = (isSecret(object) || isMasked(object, key)) && !params.reveal;

    const { etcd } = connection.source;
    const allKinds = etcd && normalizeRoot(etcd.root);

    // A part of a selector would select too many Pods.
    const links = damage === undefined && { links: objectLinks(value, allKinds) };
    if (params.summaryOnly) {
      const now = connection.source.snapshot ? undefined : connection.clock.now();
      return {
        title,
        text: '',
        warning: '',
        masked,
        ...links,
        problems: objectProblems(value, now),
      };
    }

    const shown = withoutManagedFields(value);
    const text = yamlText(shown, 'kubectl');
    const wholeText = shown === value ? text : yamlText(value, 'kubectl');
    const { field } = params;
    const isWhole = field?.startsWith('metadata.managedFields') === true;
    return {
      title: `${title}.yaml`,
      text,
      ...(shown !== value && { wholeText }),
      ...(field && { found: { isWhole, line: fieldLine(isWhole ? wholeText : text, field) } }),
      warning: [connection.damage, joinWarnings(warning, damage)].filter(Boolean).join('\n'),
      masked,
      ...links,
    };
  } catch (error) {
    if (!(error instanceof DecodeError || error instanceof TransformError)) throw error;

    // Outside of the storage root, a value that is no object is another program's, and not damaged.
    const isOutside = !startsWithBytes(stored.key, rootBytes(connection.root));
    const isShown = params.reveal || !mayBeSecret(stored.key, stored.value);
    const plain = isOutside && isShown ? plainDocument(title, stored.value) : undefined;
    return plain ?? renderBytes(stored, params, title, error, connection.remedies);
  }
}

function joinWarnings(warning: string | undefined, damage: string | undefined): string {
  const damaged =
    damage === undefined
      ? []
      : [`This object is damaged and shown as far as it could be read (${cellText(damage)}).`];
  return [...damaged, ...(warning === undefined ? [] : [warning])].join(' ');
}

/** The last parts of the key, such as `web/nginx-1`. */
function documentTitle(key: Uint8Array): string {
  return keyText(key).split('/').filter(Boolean).slice(-2).join('/') || keyText(key);
}

/**
 * Shows a value that cannot be decoded, as text or in hex. A damaged Secret is still a Secret, so its
 * whole value is masked.
 */
function renderBytes(
  { key, value }: StoredEntry,
  { reveal }: Pick<OpenObjectParams, 'reveal'>,
  title: string,
  error: DecodeError | TransformError,
  remedies: Remedies,
): OpenedObject {
  const masked = !reveal && mayBeSecret(key, value);
  const reason = unreadableReason(error, remedies);
  const encrypted = detectEncoding(value).kind === 'encrypted';
  const readable = encrypted ? undefined : utf8Strict(value);
  const text = readable ?? hexDump(value);
  const shownAs = readable === undefined ? 'shown in hex' : 'shown as it is stored';
  const problem =
    error instanceof TransformError
      ? `This object is ${reason}.`
      : `This value is not a readable Kubernetes object (${reason}).`;
  const warning = `${problem} Its value is ${masked ? 'masked' : shownAs}.`;
  return { title: `${title}.yaml`, text: masked ? MASKED : text, warning, masked };
}

function hexDump(value: Uint8Array): string {
  const shown = Buffer.from(value.subarray(0, MAX_HEX_BYTES)).toString('hex');
  const lines = shown.match(/.{1,64}/g) ?? [];
  const rest = value.length - MAX_HEX_BYTES;
  const more = rest > 0 ? [`… ${thousands(rest)} bytes more`] : [];
  return [...lines, ...more, ''].join('\n');
}
