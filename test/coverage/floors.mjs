/** The folders of the main jobs, each with the percentage of its branches that `npm test` must take. */
export const FLOORS = {
  'server/engine/store': 96,
  'server/engine/lists': 95,
  'server/engine/etcd': 95,
  'server/engine/sources/snapshot': 95,
  'server/engine/sources/history': 94,
  'server/serve': 94,
  'server/recover': 97,
  'server/lsp/tokens': 94,
  'server/lsp/lists': 93,
  'server/lsp/objects': 93,
  'server/lsp/queries': 92,
  'server/lsp/queryBar': 89,
  'server/lsp/ports': 57,
  'server/lsp/connections': 91,
  'server/lsp/connecting': 91,
};

/** Of the other projects of `npm test`, `smoke` runs `dist/`, and `page` tests the webview. */
export const PROJECTS = ['unit', 'mocked', 'vectors'];

/** Adds up the files of Istanbul's summary for each folder. A folder without branches has 0 %. */
export function folderCoverage(summary, floors) {
  return Object.entries(floors).map(([folder, floor]) => {
    let [covered, total] = [0, 0];
    for (const [file, { branches }] of Object.entries(summary)) {
      if (!file.replaceAll('\\', '/').includes(`/${folder}/`)) continue;
      covered += branches.covered;
      total += branches.total;
    }
    const percent = total === 0 ? 0 : Math.floor((1000 * covered) / total) / 10;
    return { folder, covered, total, percent, floor, isTooLow: percent < floor };
  });
}
