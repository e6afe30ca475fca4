/** What `etcd-list recover` prints, as one text with the summary in comments. */
import { latin1 } from '#common/cluster/bytes';
import { untrustedShellWord } from '#common/shell/shellWord';
import { cellText } from '#common/text/escape';
import { EtcdError } from '#engine/etcd/errors';
import { DEFAULT_ROOT } from '#engine/kube/resources/resources';
import { mayReplay } from '#protocol/reports/history';
import type { RecoveryDocument, RecoverySubject } from '#protocol/messages/historyParams';
import { accountLines, detailLines } from '#recover/account';
import { findEarlierState } from '#recover/account/opening';
import type { RecoveryQuery } from '#recover/found';
import { recover } from '#recover/recover';
import { NoHistoryError } from '#engine/sources/history/errors';
import { KeyPlaces } from '#engine/sources/history/keyPlaces';
import { sourceFlags } from '../connections/accessFlags';
import type { OpenConnection } from '../connections/openConnection';
import { badRequest } from '../editor/failures';
import { parseKey } from './openObject';

const SAVE_ROW =
  'If the object is deleted and its row is still under "Show deleted objects", open that row and save its text: it may be the last copy.';
const USE_SNAPSHOT =
  'A snapshot from before the deletion has the whole object. To protect the disks, first set the reclaim policy to Retain for the volumes of each namespace in which something was deleted, or that shares a disk.';
const RUN_AGAIN = 'Run "Show manifests for recovery" again, and choose';

export async function recoveryDocument(
  { source, remedies, access, root }: OpenConnection,
  subject: RecoverySubject,
  options: Parameters<typeof recover>[2],
): Promise<RecoveryDocument> {
  if (!source.etcd || source.cannot.history || 'context' in access) {
    throw new NoHistoryError(source.cannot.history);
  }

  const query = toQuery(subject, source.etcd.root);
  const recovery = await recover(source, query, options).catch((error: unknown) => {
    const isCompacted = error instanceof EtcdError && error.code === 'compacted';
    throw isCompacted ? badRequest(compactedText(query)) : error;
  });
  const { search, plan, yaml } = recovery;
  const flags = [
    ...(root === DEFAULT_ROOT ? [] : [`--root=${untrustedShellWord(root)}`]),
    ...sourceFlags(access),
  ];
  const advice = {
    query,
    verbose: false,
    hasSecrets: options.showSecrets,
    showSecrets: `${RUN_AGAIN} "Include Secrets".`,
    searchFurther: `${RUN_AGAIN} "Search".`,
    addKey: `${remedies.addEncryptionConfig}.`,
    command: (words: readonly string[]): string =>
      ['etcd-list', ...words.map(untrustedShellWord), ...flags].join(' '),
  };
  const summary = comments(accountLines(recovery, advice));
  const details = comments(detailLines(recovery, advice));
  const notes: string[] = [];
  if (search.deletedEarlier.length > 0 || search.gaps.some(({ kind }) => kind === 'namesakes')) {
    notes.push(
      'For earlier deletions, use "Show deleted objects", or etcd-list recover --revision.',
    );
  }

  if (details !== '') {
    notes.push('The comments at the end list every object, and how it was edited.');
  }

  const gap = search.gaps.find((each) => each.kind === 'unsearched');
  const unsearched =
    gap?.unsearched ?? search.unsearchedEarlier ?? search.otherDeletions?.unsearched;
  return {
    text: `${summary}${comments(notes)}${yaml}${details}`,
    lacksSecrets: plan.missing.some(({ why }) => why === 'secret'),
    toReplay: unsearched && mayReplay(unsearched) ? unsearched.revisions : 0,
    earlier: findEarlierState(recovery),
  };
}

function compactedText({ resource }: RecoveryQuery): string {
  // The row of a Secret has only masked values, and revealing them needs the compacted state.
  const advice = resource === 'secrets' ? [USE_SNAPSHOT] : [SAVE_ROW, USE_SNAPSHOT];
  return ['etcd has compacted that state.', ...advice].join(' ');
}

function toQuery(subject: RecoverySubject, root: string): RecoveryQuery {
  if ('namespace' in subject) {
    const { namespace, revision } = subject;
    return { namespace, revision: revision === undefined ? undefined : BigInt(revision) };
  }

  const place = new KeyPlaces(root).find(latin1(parseKey(subject.key)));
  if (place.isOutside) throw badRequest('This key is not a Kubernetes object.');

  const { resource, namespace, name } = place;
  return { resource, namespace, name, revision: BigInt(subject.revision) };
}

const comments = (lines: readonly string[]): string =>
  lines.map((line) => `# ${cellText(line)}\n`).join('');
