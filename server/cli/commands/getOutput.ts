/** Chooses how `get` prints a list, and which notes follow its rows. */
import type { PreparedList } from '#engine/lists/prepare';
import { wantedForm } from '#engine/lists/targets/target';
import { DeletedObjects } from '#engine/notices/deletedObjects';
import { LargeObjects } from '#engine/notices/largeObjects';
import type { OpenList, Source } from '#engine/sources/source';
import { asksEachKind } from '#protocol/connections/sources';
import { tableFor } from '#serve/table';
import type { GetPlan } from '../args/plan';
import { warn, type Context } from '../context';
import { withClosingNotes } from '../notes/closingNotes';
import { withFormatNote } from '../notes/formatNote';
import { withMaskNote } from '../notes/maskNote';
import { withVolumeWarning } from '../notes/volumeWarning';
import { showsLabels } from '../output/columns';
import { FORMATS } from '../output/formats';
import type { RowWriter } from '../output/rows';
import type { WatchPrinter } from '../output/watchPrinter';
import { rowWriter } from '../output/writers';
import { makeStyle, wantsColour } from '../terminal/style';

/** What the output shows of the objects, and so what the list must fetch. */
interface OutputNeeds {
  readonly needsContent: boolean;
  readonly needsColumns: boolean;
  readonly showsWholeObject: boolean;
  /** An API server may send its own table. */
  readonly asTable: boolean;
  readonly metadataOnly: boolean;
  readonly mixesKinds: boolean;
  readonly notesDeletions: boolean;
}

export function outputNeeds(plan: GetPlan, source: Source): OutputNeeds {
  const { shows, needsContent, needsColumns, asksFor } = FORMATS[plan.output];
  const showsWholeObject = shows === 'objects';
  const mixesKinds = asksEachKind(plan.request, source);
  const showsMetadata = shows !== 'names' && !plan.keysOnly && plan.watch?.printsList !== false;
  return {
    needsContent: needsContent || (shows === 'table' && showsLabels(plan.table)),
    needsColumns,
    showsWholeObject,
    // The changes of a watch are whole objects, and must fit the columns of its list.
    asTable: asksFor === 'table' && plan.watch === undefined,
    metadataOnly: asksFor === 'metadata' || (mixesKinds && !showsWholeObject),
    mixesKinds,
    notesDeletions: showsMetadata && plan.receipt === 'text',
  };
}

interface Printing {
  readonly source: Source;
  readonly served: OpenList;
  readonly list: PreparedList;
  readonly plan: GetPlan;
  readonly context: Context;
}

/** Creates the writer of the list's rows with its notes, and the printer of a watch that follows. */
export async function openWriter(
  printing: Printing,
  { showsWholeObject, metadataOnly, mixesKinds, notesDeletions }: OutputNeeds,
  formatNotes: Set<string>,
  onOwnColumns: () => void,
): Promise<{ writer: RowWriter; watch: WatchPrinter | undefined }> {
  const { source, served, list, plan, context } = printing;
  let writer = createWriter(printing, onOwnColumns);
  if (showsWholeObject && plan.receipt === 'text') {
    if (!plan.showSecrets) writer = withMaskNote(writer, list.target, context);
    writer = withVolumeWarning(writer, plan, context);
  }

  if (!metadataOnly && plan.receipt === 'text' && !plan.watch) {
    writer = withClosingNotes(writer, new LargeObjects(source, list), context);
  }

  if (!mixesKinds) writer = withFormatNote(writer, list.target, plan, context, formatNotes);
  const watch =
    plan.watch && new (await import('../output/watchPrinter')).WatchPrinter(writer, plan, context);
  if (watch) writer = watch.listWriter();

  if (notesDeletions) {
    const deleted = new DeletedObjects(source, plan.request, served, context);
    writer = withClosingNotes(writer, deleted, context);
  }

  return { writer, watch };
}

function createWriter(
  { source, served, list: { target, options }, plan, context }: Printing,
  onOwnColumns: () => void,
): RowWriter {
  const { request, output, showSecrets, showManagedFields } = plan;
  const single = request.name !== undefined;
  const mixesKinds = asksEachKind(request, source);
  return rowWriter(
    {
      output,
      keysOnly: plan.keysOnly,
      kind: mixesKinds ? 'kinds' : target.kind,
      columns: target.columns,
      kubectl: tableFor(target),
      onOwnColumns,
      search: options.predicate.search,
      table: plan.table,
      watch: plan.watch,
      single,
      namespaces: (target.namespaced || mixesKinds) && (request.namespace === '' || single),
      showSecrets,
      showManagedFields,
      skipUnreadable: request.skipUnreadable && !single,
      terminal: context.rows.isTTY,
      fitInto: plan.isDefaultOutput ? context.rows.columns : undefined,
      style: makeStyle(wantsColour(context.rows.isTTY, context.env)),
      clock: context.clock,
      form: wantedForm(request.resource, target),
      served: served.servedFrom === 'apiServer',
      notice: (text) => warn(context, text),
    },
    (text) => context.rows.write(text),
    context.rows.writeBytes,
  );
}
