/** "Check selectors in cluster": checks the objects that the connected cluster stores. */
import { appliedFiles } from '#selectors/checks/cluster/appliedFiles';
import { checkCluster } from '#selectors/checks/cluster/checkCluster';
import { costText, undecidedLines, unreadLines } from '#selectors/checks/cluster/clusterText';
import type { ClusterView } from '#selectors/checks/cluster/clusterView';
import { countStates, gapText, type CoveredSelector } from '#selectors/checks/coverage';
import { systemClock } from '#common/time/clock';
import { coverageText } from '#common/text/coverageText';
import { counted } from '#common/text/numbers';
import { Turns } from '#common/time/turns';
import { ObjectIndex, type IndexedObject } from '#selectors/language/across/objectIndex';
import { storedName, titleOf } from '#selectors/language/across/places';
import { chosenLevel, type Diagnostic, type Severities } from '#selectors/language/diagnostics';
import { shownMessage } from '#selectors/language/firstSentence';
import type { CheckedCluster, StoredGap, StoredProblem } from '#protocol/queries/check';
import { objectUri, type StoredIn } from '#protocol/messages/storedObject';
import { badRequest } from '../../editor/failures';
import { openReader } from '../../labelIndexes/openReader';
import type { StartProgress } from '../../editor/progress';
import type { Router } from '../../requests/router';
import type { Services } from '../../requests/services';

export function registerCheckCluster(
  router: Router,
  { settings, startProgress }: Services & { readonly startProgress: StartProgress },
): void {
  router.handle('etcdList/checkCluster', async ({ namespace, isConfirmed }, call) => {
    const { connection } = call;
    const progress = startProgress('Checking selectors in the cluster');
    const signal = AbortSignal.any([call.signal, progress.signal]);
    try {
      const { kind, id, kubeconfig } = connection.id;
      const reader = openReader(connection, {
        signal,
        kubectl: kind === 'context' ? { context: id, kubeconfig } : {},
        onProgress: (resource, { objects }) =>
          progress.report(`${resource}, ${counted(objects, 'object')} so far`),
      });

      // A file can be read whole without loading a server.
      const mayReadAll = isConfirmed || kind === 'snapshot';
      const subject = { namespace };
      const files = appliedFiles(new ObjectIndex(), subject);
      const check = await checkCluster(reader, files, subject, mayReadAll);
      if (check.kind === 'tooLarge') return { toRead: check.toRead };

      if (check.kind !== 'checked') {
        // Only on a context does the command ask for a namespace.
        const mayBeTenant = namespace === '' && kind === 'context';
        const hint = mayBeTenant ? ' Run the check again, and type a namespace.' : '';
        throw badRequest(`${check.lines.join('. ')}.${hint}`);
      }

      const { view, entries } = check;
      const severities = settings.current['diagnostics.severity'];
      const storedIn = { cluster: view.stored.cluster, source: connection.id };
      const found = await reportOn(view, entries, storedIn, severities, signal);
      const notes = [
        ...found.notes,
        ...unreadLines(view.stored.unread, view.stored.refusedNamespaces),
        ...undecidedLines(view.undecided(subject)),
        costText({ name: view.stored.cluster, read: reader.cost }),
      ];
      return { ...found, notes };
    } finally {
      progress.end();
    }
  });
}

async function reportOn(
  view: ClusterView,
  entries: readonly IndexedObject[],
  storedIn: StoredIn,
  severities: Severities,
  signal: AbortSignal,
): Promise<CheckedCluster> {
  const problems: StoredProblem[] = [];
  const gaps: StoredGap[] = [];
  const selectors: CoveredSelector[] = [];
  const turns = new Turns(systemClock);
  for (const entry of entries) {
    if (turns.due()) await turns.give();
    signal.throwIfAborted();
    const findings = view.check(entry.path);
    const covered = view.cover(entry, findings, severities);
    selectors.push(...covered);
    const name = storedName(entry.object);
    if (name === undefined) continue;

    const uri = objectUri({ ...storedIn, ...name });
    problems.push(...problemsOf(findings, storedIn, uri, severities));
    for (const gap of covered.filter(({ state }) => state !== 'matched')) {
      gaps.push({ uri, title: titleOf(entry.object), state: gap.state, text: gapText(gap) });
    }
  }

  const objects = entries.filter(({ object }) => object.selections.length > 0).length;
  const notes = selectors.length > 0 ? [coverageText(countStates(selectors))] : [];
  return { objects, problems, gaps, notes };
}

function problemsOf(
  findings: readonly Diagnostic[],
  storedIn: StoredIn,
  uri: string,
  severities: Severities,
): StoredProblem[] {
  return findings.flatMap((found) => {
    const level = chosenLevel(found, severities);

    // The Problems view shows no hints.
    if (level === 'off' || level === 'hint') return [];

    const related = (found.related ?? []).flatMap(({ object, message }) =>
      object ? { uri: objectUri({ ...storedIn, ...object }), message } : [],
    );
    return { uri, level, code: found.code, message: shownMessage(found, ''), related };
  });
}
