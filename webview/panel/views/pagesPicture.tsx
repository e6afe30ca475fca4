/** Page sizes over round trips: doubling, fixed and streamed, each in the style of the chart, on one scale. */
import type { VNode } from 'preact';
import { useMemo, useRef } from 'preact/hooks';
import { counted, thousands } from '#common/text/numbers';
import type { PageSeries } from '#protocol/estimate';
import { seriesTitle } from '#protocol/estimateNames';
import { scaleFor } from '../chartLayout';
import { CostTable } from './costTable';
import { PageBars, useWidth } from './pageBars';

/** Rows of one series in the table of numbers; the picture has them all. */
const MAX_ROWS = 40;

export function PagesPicture({ series }: { readonly series: readonly PageSeries[] }): VNode {
  const box = useRef<HTMLDivElement>(null);
  const width = useWidth(box);
  const pictures = useMemo(() => {
    const scale = scaleFor(series.flatMap(({ pages }) => pages));
    return width > 0 && series.map((one) => pictureOf(one, width, scale));
  }, [series, width]);
  const tables = useMemo(() => series.map(numbersOf), [series]);
  return (
    <figure class="pages-figure" hidden={series.length === 0}>
      <figcaption>Estimated page sizes</figcaption>
      <div class="pages-pictures" ref={box}>
        {pictures}
      </div>
      <details>
        <summary>Show as a table</summary>
        <div class="pages-numbers">{tables}</div>
      </details>
    </figure>
  );
}

function pictureOf(series: PageSeries, width: number, scale: number): VNode {
  const { name, pages, count } = series;
  const hasMatches = name !== 'stream';
  const sizeTitle = hasMatches ? 'keys asked for' : 'keys sent';
  return (
    <div class="pages-picture">
      <p class="quiet">{seriesTitle(series)}</p>
      <PageBars
        drawing={{ pages, scale, width, sizeTitle, hasMatches, omitted: count - pages.length }}
        summary={`Chart of ${seriesTitle(series)}. The table below has the numbers.`}
      />
    </div>
  );
}

function numbersOf(series: PageSeries): VNode {
  const isStream = series.name === 'stream';
  const shown = series.pages.slice(0, MAX_ROWS);
  const rest = series.count - shown.length;
  return (
    <CostTable
      caption={seriesTitle(series)}
      head={isStream ? ['Chunk', 'Keys'] : ['Request', 'Keys', 'Matched']}
      foot={rest > 0 ? counted(rest, isStream ? 'more chunk' : 'more request') : undefined}
    >
      {shown.map(({ keys, matched }, i) => (
        <tr>
          <th scope="row">{thousands(i + 1)}</th>
          <td>{thousands(keys)}</td>
          {!isStream && <td>{thousands(matched)}</td>}
        </tr>
      ))}
    </CostTable>
  );
}
