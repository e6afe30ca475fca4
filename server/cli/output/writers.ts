/** Picks the output format. */
import type { Clock } from '#common/clock';
import type { OutputFormat, WatchPlan } from '../args/plan';
import type { Style } from '../style';
import { columnsFor, type ColumnFlags } from './columns';
import {
  jsonWriter,
  lineWriter,
  ndjsonWriter,
  singleWriter,
  watchWriter,
  yamlWriter,
} from './documents';
import { nameLine } from './name';
import { plainConverter, type PlainOptions } from './plain';
import type { RowWriter, Write, WriteBytes } from './rows';
import { tableWriter, type TerminalColumn } from './table';

export interface WriterOptions extends PlainOptions, Omit<ColumnFlags, 'wide' | 'grouped'> {
  readonly output: OutputFormat;
  /** On a terminal, numbers get thousands separators. */
  readonly terminal: boolean;
  readonly style: Style;
  readonly clock: Clock;
  readonly watch?: WatchPlan | undefined;
}

export function rowWriter(
  options: WriterOptions,
  write: Write,
  writeBytes?: WriteBytes,
): RowWriter {
  const { output, watch } = options;
  if (watch && (output === 'json' || output === 'ndjson' || output === 'yaml')) {
    return watchWriter(output, watch.printsEvents, options, write);
  }
  const toPlain = plainConverter(options);
  switch (output) {
    case 'table':
    case 'wide':
      return tableWriter(tableColumns(options), write, { ...options, ...options.table });
    case 'name':
      return lineWriter((item) => nameLine(item, options.form?.group, options.showSecrets), write);
    case 'json':
      return options.single
        ? singleWriter('json', toPlain, write)
        : jsonWriter(options, write, writeBytes);
    case 'yaml':
      return options.single ? singleWriter('yaml', toPlain, write) : yamlWriter(toPlain, write);
    case 'ndjson':
      return ndjsonWriter(options, write);
  }
}

const EVENT_COLUMN: TerminalColumn = {
  header: 'EVENT',
  cell: ({ event = 'ADDED' }) => event.padEnd('MODIFIED'.length),
};

function tableColumns({ output, terminal: grouped, clock, ...rest }: WriterOptions) {
  const columns = columnsFor({ ...rest, wide: output === 'wide', grouped }, clock);
  return rest.watch?.printsEvents === true ? [EVENT_COLUMN, ...columns] : columns;
}
