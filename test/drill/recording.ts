/** One run of the drill for each release, so that `npm test` needs no cluster. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { folderOf } from '../../generate/drill/measurements';
import type { Drill } from './measure';

export type ScrapeName = 'before' | 'after';

export const recordedScrape = (release: string, name: ScrapeName): string =>
  join(folderOf(release), `${name}.txt`);

const KEPT_LINES = [
  /^(kubernetes_build_info|process_start_time_seconds)/,
  /^apiserver_(storage_list|cache_list|storage_objects|resource_|init_events|storage_consistency|watch_cache_(initializations|consistent)).*="\/?(pods|events|secrets)"/,
  /^apiserver_(request_total|(response_sizes|request_duration_seconds)_(sum|count)).*"(pods|events|secrets)".*verb="(LIST|WATCH)"/,
  /^etcd_requests_total(?=.*"list(Stream)?").*"(pods|events|secrets)"/,
  /^apiserver_flowcontrol_rejected_requests_total/,
];

/** Keeps the lists of the drill's resources. */
function trimScrape(text: string): string {
  const lines = text.split('\n').filter((line) => KEPT_LINES.some((kept) => kept.test(line)));
  return `${lines.join('\n')}\n`;
}

export function record(release: string, drill: Drill): void {
  mkdirSync(folderOf(release), { recursive: true });
  const lines = drill.measurements.map((measurement) => `${JSON.stringify(measurement)}\n`);
  writeFileSync(join(folderOf(release), 'clients.jsonl'), lines.join(''));
  for (const name of ['before', 'after'] as const) {
    writeFileSync(recordedScrape(release, name), trimScrape(drill[name]));
  }
}
