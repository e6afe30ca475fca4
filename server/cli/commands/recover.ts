/** `recover`: prints manifests on standard output, and their summary on standard error. */
import { isEtcdError } from '#engine/etcd/errors';
import { RequestError } from '#engine/lists/errors';
import { TargetError } from '#engine/lists/targets/errors';
import type { Source } from '#engine/sources/source';
import { liveHistoryNotes } from '#protocol/reports/history';
import { accountLines } from '#recover/account';
import { namespaceLines, notDeletedLines } from '#recover/account/opening';
import { keepDisks, mayLoseDisks } from '#recover/account/steps';
import { numbered, recoverWords } from '#recover/account/wording';
import { recover, type Recovery } from '#recover/recover';
import { missingConsent } from '#recover/verdict';
import type { RecoverPlan } from '../args/recover';
import { note, type Context } from '../context';
import { CliError, ExitCode, failure, StoppedError, usageError } from '../exit';
import { historyOptions } from '../sources/historyOptions';
import { noteEmptyRoot, noticePrinter } from '../notes/notices';
import { sameSourceCommand } from '../sources/sameSourceCommand';
import { withSession } from '../sources/session';

const ADVICE = {
  nameAll: 'Add --verbose for details.',
  showSecrets: 'Add --show-secrets, and keep the output private.',
  addKey: 'Give their keys with --encryption-config.',
  searchFurther: 'Use --snapshot, or --yes.',
};

/** We do not search for it: most unknown names are typos, and a search makes etcd replay revisions. */
const DELETED_DEFINITION = 'if its CRD was deleted, add a --revision from before that. To see when';

const INTERRUPTED =
  'etcd was compacted during the recovery, so no manifests are printed. Run the command again; what was deleted before the compaction now needs a snapshot';

const REVISION_COMPACTED =
  'etcd has compacted this revision, so its objects need a snapshot from before the compaction. Without --revision, you may get newer objects of the same names';

export async function runRecover(plan: RecoverPlan, context: Context): Promise<ExitCode> {
  try {
    return await withSession(plan, context, ({ source }) => printRecovery(source, plan, context));
  } catch (error) {
    if (context.signal.aborted || error instanceof StoppedError || error instanceof RequestError) {
      throw error;
    }

    // The disks cannot wait until the user has found a source that works.
    for (const line of numbered([keepDisks([plan.query.namespace])])) context.notes.line(line);
    if (error instanceof TargetError && error.kind === 'unknownResource') {
      note(
        context,
        `${DELETED_DEFINITION}: ${sameSourceCommand(['history', 'crd', '--deleted'], context)}`,
      );
    }

    if (isEtcdError(error, 'compacted')) {
      // Without --revision we start at the latest one, so the compaction came during the recovery.
      const text = plan.query.revision ? REVISION_COMPACTED : INTERRUPTED;
      throw new CliError(text, ExitCode.expired, { cause: error });
    }

    throw error;
  }
}

/** Whether the whole history was searched, and has no deletion of what the user named. */
function isInVain({ plan, search }: Recovery): boolean {
  if (search.notDeleted) return !search.notDeleted.mayHaveEarlier;

  return plan.entries.length === 0 && search.gaps.every(({ kind }) => kind === 'notFound');
}

async function printRecovery(
  source: Source,
  plan: RecoverPlan,
  context: Context,
): Promise<ExitCode> {
  const { query, showSecrets, verbose, yes } = plan;
  const { clock, notes, rows } = context;
  if (source.cannot.history !== undefined) throw usageError(source.cannot.history);

  // Other commands read a file with a wrong checksum, but people apply this output.
  if (source.snapshot?.damage !== undefined && !plan.skipUnreadable) {
    throw failure('no manifests are printed. To read what is left, add --skip-unreadable');
  }

  const options = { ...historyOptions(yes, context), notice: noticePrinter(context), clock };
  const recovery = await recover(source, query, { ...options, showSecrets }).finally(() =>
    notes.clearStatus(),
  );

  // Users redirect the manifests, and read them later without the summary.
  const comments =
    recovery.yaml === '' ? [] : [...notDeletedLines(recovery), ...namespaceLines(recovery)];
  await rows.write(comments.map((line) => `# ${line}\n`).join('') + recovery.yaml);
  const command = (words: readonly string[]): string => sameSourceCommand(words, context);
  const withConsent = command([...recoverWords(query, query.revision, showSecrets), '--yes']);
  const allowSearch = ['To allow it, run:', { command: withConsent }];
  const wording = { ...ADVICE, allowSearch, query, hasSecrets: showSecrets, verbose, command };
  for (const line of accountLines(recovery, wording)) notes.line(line);
  if (missingConsent(recovery)) return ExitCode.failed;

  const { entries } = recovery.plan;
  if (entries.length === 0) await noteEmptyRoot(source, context);
  if (source.snapshot === undefined) {
    for (const text of liveHistoryNotes(recovery.search.cost, isInVain(recovery))) {
      note(context, text);
    }
  }

  // The urgent step has scrolled away by now.
  if (mayLoseDisks(recovery)) notes.line('Begin with step 1: it protects the disks.');
  return recovery.verdict === 'complete' ? ExitCode.done : ExitCode.failed;
}
