/** The timeline's entries, as lines and as bands. Both are radio buttons: one tab stop, with arrow keys. */
import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';
import { cellText } from '#common/text/escape';
import type { AuditEpisode, AuditReport, AuditTimeline } from '#protocol/reports/audit';
import { chooseEntries } from '#protocol/reports/auditMeasures';
import { entryTexts, hiddenEntriesText } from '#protocol/wording/entryText';
import { Mark } from '../cardView';
import { showRequestsButton, type Send } from './programs';

interface EntriesProps {
  readonly report: AuditReport;
  readonly selected: AuditEpisode | undefined;
  readonly onSelect: (entry: AuditEpisode) => void;
}

function radio(name: string, entry: AuditEpisode, props: EntriesProps): VNode {
  const select = (): void => props.onSelect(entry);
  const isSelected = entry === props.selected;
  return <input type="radio" class="unseen" name={name} checked={isSelected} onClick={select} />;
}

/** The list of what happened in the log, one line for each entry. `card` is shown below the selected line. */
export function EntryList(
  props: EntriesProps & { card: ComponentChildren; send: Send },
): VNode | null {
  const { report, selected, card, send } = props;
  const [showsAll, setShowsAll] = useState(false);
  const first = chooseEntries(report);
  if (first.length === 0) return null;

  const shown = report.episodes.filter(
    (entry) => showsAll || first.includes(entry) || entry === selected,
  );
  const hidden = hiddenEntriesText(report, shown);
  const canShowMore = shown.length < report.episodes.length;
  return (
    <>
      <div class="entries" role="radiogroup" aria-label="What happened">
        <div class="entry" aria-hidden="true">
          <span class="start">UTC</span>
          <span class="length">For</span>
          <span class="cause">What happened</span>
        </div>
        {shown.map((entry) => {
          const { start, length, texts } = entryTexts(entry, report);

          // Arrow keys select a line, so only its button is a tab stop.
          const button = showRequestsButton(entry.filter, `of ${start}`, send, entry === selected);
          return [
            <label key={entry.rank} class="entry">
              {radio('line', entry, props)}
              <Mark of={entry.severity} />
              <span class="start">{start}</span>
              <span class="length">{length}</span>
              <span class="cause">{cellText(texts.join(' · '))}</span>
            </label>,
            button && <span class="request-buttons">{button}</span>,
            entry === selected && card,
          ];
        })}
      </div>
      {(canShowMore || showsAll) && (
        <button onClick={() => setShowsAll(!showsAll)}>
          {showsAll ? 'Show fewer entries' : `Show ${hidden}`}
        </button>
      )}
      {!canShowMore && hidden !== '' && <p class="muted">Not shown: {hidden}</p>}
    </>
  );
}

/** Marks incidents and bursts on the timeline. The bands lie behind the charts, so that a drag can start on one. */
export function Bands(props: EntriesProps & { timeline: AuditTimeline }): VNode | null {
  const { start, bucketMs, length } = props.timeline;
  const percentAt = (at: number): number =>
    Math.max(0, Math.min(100, (100 * (at - start)) / (bucketMs * length)));
  const entries = props.report.episodes.filter(({ kind }) => kind !== 'habit');
  if (entries.length === 0) return null;

  return (
    <div class="bands" role="radiogroup" aria-label="Incidents and bursts">
      {entries.map((entry) => {
        const { start: when, texts } = entryTexts(entry, props.report);
        const text = cellText(`${when} ${texts.join(': ')}`);
        const bands = entry.times.map(({ since, until }) => {
          const width = percentAt(until) - percentAt(since);

          // An incident covers a burst, and otherwise a short band covers a long one.
          const zIndex = Math.round(100 - width) + (entry.kind === 'incident' ? 101 : 0);
          const style = { left: `${percentAt(since) + width / 2}%`, width: `${width}%`, zIndex };
          return (
            <span class={`band ${entry.severity}`} style={style} title={text} aria-hidden="true">
              <span class={`mark ${entry.severity}`} />
            </span>
          );
        });
        return (
          <label>
            {radio('band', entry, props)}
            <span class="unseen">{text}</span>
            {bands}
          </label>
        );
      })}
    </div>
  );
}
