/** The page that compares ways to read a list: first what it would read, then what each one took. */
import type { VNode } from 'preact';
import type {
  CompareAction,
  CompareReport,
  ComparisonDescription,
} from '#protocol/reports/compare';
import { Bar } from '../barView';
import { Frame, startPage, type PageProps } from '../page';
import { TableView } from '../tableView';
import { Notes } from '../textViews';

function ComparePage(page: PageProps<CompareReport, CompareAction>): VNode {
  const { report, isRunning, send } = page;
  const result = report?.result?.report;
  const question = result === undefined ? report?.forecast.report : undefined;
  const shown = result ?? question;
  return (
    <Frame
      page={page}
      answer={shown?.verdict[0]}
      refreshLabel={question ? undefined : 'Compare again…'}
    >
      {result && (
        <div class="cards">
          {result.chartedColumns.map((column) => (
            <Chart table={result.tables[0]} column={column} />
          ))}
        </div>
      )}
      {shown?.tables.map((table) => (
        <TableView table={table} />
      ))}
      {shown && <Notes texts={shown.notes} />}
      {question && !isRunning && (
        <div class="actions">
          <button class="primary" onClick={() => send({ kind: 'agree' })}>
            Read and compare
          </button>
          <button onClick={() => send({ kind: 'decline' })}>Cancel</button>
        </div>
      )}
    </Frame>
  );
}

interface ChartProps {
  readonly table: ComparisonDescription['tables'][0];
  readonly column: number;
}

/** One column of the table as bars. */
function Chart({ table: { columns, rows }, column }: ChartProps): VNode | null {
  const title = columns[column]?.header;
  const values = rows.map(({ cells }) => cells[column]?.value ?? null);
  if (values.every((value) => value === null)) return null;

  const isBound = rows.map(({ cells }) => cells[column]?.certainty === 'estimated');
  const scale = Math.max(...values.map(Number));
  return (
    <section>
      <h2>{title}</h2>
      <table class="chart" aria-label={title}>
        <tbody>
          {rows.map(({ cells, note, item }, i) => (
            <tr>
              <th scope="row">{cells[0]?.text}</th>
              {values[i] === null ? (
                <td class="muted">{note}</td>
              ) : (
                <td>
                  <div class="measured">
                    <Bar
                      scale={scale}
                      segments={[
                        [item?.isDone && !isBound[i] ? 'fill' : 'hatched', 0, Number(values[i])],
                      ]}
                    />
                    <span>
                      {cells[column]?.text}
                      {note !== undefined && <small> {note}</small>}
                    </span>
                  </div>
                </td>
              )}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

startPage(ComparePage);
