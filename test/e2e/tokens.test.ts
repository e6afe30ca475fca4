/** Continue tokens: hovers in files and the inspector. */
import { expect, it } from 'vitest';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { ListPanel } from './support/panel';
import { connectByPalette } from './support/parts';
import { goodToken, token, tokenFiles, wellFormed } from './support/tokens';
import { fill, until } from './support/waiting';
import type { Workbench } from './support/workbench';

const languageServer = '/dist/server/main.js';
const settings = { 'etcdList.trace.server': 'messages', 'etcdList.demoPods': 200 };

/** Counts hover requests: VS Code's for a document, and the extension's for one line. */
function hoverRequests(code: Workbench) {
  const log = code.server.writtenText();
  const count = (method: string) => log.split(`Sending request '${method} -`).length - 1;
  return { document: count('textDocument/hover'), line: count('etcdList/hoverToken') };
}

/** Hovers over the token; exactly one explanation must show. */
async function explainedOnce(code: Workbench): Promise<void> {
  const hover = await code.hoverOver(goodToken.slice(0, 30), /Inspect/);
  expect(await hover.getByText('Inspect', { exact: true }).count()).toBe(1);
  expect(await hover.innerText()).toMatch(
    /^Continues after (?:Pod )?web\/nginx-009900 at revision 84213\.\s+Inspect$/,
  );
}

const options = { name: 'continue tokens', files: tokenFiles, settings };
describeVSCode([newestVSCode], options, (workbench) => {
  it('start the language server on the first hover, not when a file opens', async () => {
    const code = workbench();
    await code.openFile('notes.md');
    expect(code.server.processes(languageServer)).toEqual([]);
    await explainedOnce(code);
    expect(code.server.processes(languageServer)).toHaveLength(1);
    await until('the line that was sent', () => hoverRequests(code).line > 0);
    expect(hoverRequests(code).document).toBe(0);
    expect(await code.statusBarItem(/etcd LIST/).count()).toBe(0);
  });

  it.each([
    ['list.yaml', 'document'],
    ['list.json', 'document'],
    ['audit.log', 'line'],
    ['audit.jsonl', 'line'],
    ['next.sh', 'document'],
    ['main.go', 'line'],
  ] as const)('are explained once on hover in %s, by %s', async (file, way) => {
    const code = workbench();
    await code.openFile(file);
    const before = hoverRequests(code);
    await explainedOnce(code);
    await until('the request', () => hoverRequests(code)[way] > before[way]);
    const other = way === 'document' ? 'line' : 'document';
    expect(hoverRequests(code)[other]).toBe(before[other]);
    await code.screenshot(`hover ${file}`);
  });

  it('get a hover when a log line cut them off', async () => {
    const code = workbench();
    await code.openFile('cut.log');
    const hover = await code.hoverOver(goodToken.slice(0, 30), /cut off/);
    expect(await hover.innerText()).toContain(
      'It continues after Pod web/nginx… at revision 84213.',
    );
  });

  it('open in the inspector from the hover', async () => {
    const code = workbench();
    await code.openFile('list.yaml');
    const hover = await code.hoverOver(goodToken.slice(0, 30), /Inspect/);
    await hover.getByText('Inspect', { exact: true }).click();
    const panel = await ListPanel.find(code);
    await panel.frame.getByText(wellFormed).waitFor();
    await expect.poll(() => panel.field('Continue token').inputValue()).toBe(goodToken);
    await expect
      .poll(() => panel.field('Start key (start)').inputValue())
      .toBe(String.raw`web/nginx-009900\x00`);
    const facts = panel.frame.getByRole('table', { name: 'Token details' });
    expect(await facts.innerText()).toContain(String.raw`/registry/pods/web/nginx-009900\x00`);
    await code.screenshot('inspector');
  });

  it('get a new verdict as their fields are edited, with a note on revision -1', async () => {
    const code = workbench();
    const panel = await ListPanel.find(code);
    await fill(panel.field('Start key (start)'), 'web/x');
    await panel.frame.getByText(wellFormed).waitFor();
    await fill(panel.field('Revision (rv)'), '0');
    await panel.frame.getByText('Invalid: resourceVersion is zero').waitFor();
    await fill(panel.field('Revision (rv)'), '-1');
    await panel.frame.getByText(/✓ Valid/).waitFor();
    await panel.frame.getByText(/read at the latest revision/).waitFor();
    await panel.button('Copy').click();
    await panel.frame.getByRole('menuitem', { name: 'Token' }).click();
    await code.statusBarItem(/Copied/).waitFor();
    const copied = await code.page.evaluate(() => navigator.clipboard.readText());
    expect(copied).toBe(token({ rv: -1, start: 'web/x' }));
    expect(code.panelErrors).toEqual([]);
  });

  it('do not get what is typed after List resources', async () => {
    const code = workbench();
    const panel = await ListPanel.find(code);
    for (const isBehindFile of [false, true]) {
      await panel.field('Continue token').focus();
      if (isBehindFile) await code.openFile('list.yaml');
      await code.palette('etcd LIST: List resources');
      await panel.field('labels').and(panel.frame.locator(':focus')).waitFor();
      await code.page.keyboard.type('a');
    }
    await expect.poll(() => panel.field('labels').inputValue()).toBe('aa');
    await fill(panel.field('labels'), '');
  });

  it('get advice in the inspector when they are altered or from another scope', async () => {
    const code = workbench();
    const panel = await ListPanel.find(code);
    await fill(panel.field('Continue token'), `${token({ rv: 2, start: 'a\u0000' })}%3D`);
    await panel.frame.getByText('The token was altered').waitFor();
    await code.screenshot('inspector altered');
    await panel.button('Repair the token').click();
    await panel.frame.getByText('from a list of one namespace').waitFor();
    await code.screenshot('inspector scope');
  });

  it('keep their resource when they open from a hover', async () => {
    const code = workbench();
    await code.openFile('events.log');
    const hover = await code.hoverOver(goodToken.slice(0, 30), /Inspect/);
    await hover.getByText('Inspect', { exact: true }).click();
    const panel = await ListPanel.find(code);
    await panel.frame.getByText('/registry/events/web/nginx-009900').waitFor();
  });

  it('get no verdict from the demo when they are from another cluster', async () => {
    const code = workbench();
    await connectByPalette(code, /Connect to demo cluster/);
    await (await ListPanel.find(code)).connectedTo('demo');
    await code.openFile('other.log');
    const hover = await code.hoverOver(goodToken.slice(0, 30), /demo/);
    expect(await hover.innerText()).toContain(
      'Might not be valid on demo. It had no key /registry/pods/web/elsewhere at that revision',
    );
    await code.screenshot('hover from another cluster');
  });

  it('of a run are in the Token tab, page by page', async () => {
    const panel = await ListPanel.open(workbench());
    await panel.run({ resource: 'pods', labels: '', limit: '10', 'continue token': '' });
    await panel.tab('Continue token').click();
    const shown = panel.region('Token of this run');
    for (const name of [
      /^Continues after \S+\/\S+$/,
      /^resourceVersion \d+$/,
      /^Validity Still valid on demo/,
    ]) {
      await shown.getByRole('row', { name }).waitFor();
    }
    await shown.getByText('When it expires').click();
    await shown.getByText('or the list may end with 410 Gone').waitFor();
    await panel.follow('Next page');
    await shown.getByText('Token 2 of 2 so far').waitFor();
    await panel.button('Earlier token').click();
    await shown.getByText('Page 1 ends here.').waitFor();
  });
});
