import { commands, env, Uri, window, type QuickPickItem } from 'vscode';
import * as names from '#protocol/names';
import { chosenName, ofDocument, type ChosenText } from './sources';

export interface ChosenTexts {
  readonly newer: readonly ChosenText[];
  /** Earlier scrapes of the same servers; empty to count from server start. */
  readonly older: readonly ChosenText[];
}

type Ask = () => Promise<ChosenTexts | undefined>;

/** Asks which metrics to read, unless a link or a keybinding names the file. Undefined if the user chose no scrape. */
export async function chooseTexts(argument: unknown): Promise<ChosenTexts | undefined> {
  if (argument instanceof Uri) return only([{ kind: 'file', uri: argument }]);

  const picked = await window.showQuickPick(choices(), {
    title: 'etcd LIST: Read metrics',
    placeHolder: 'Read a cluster, or the output of kubectl get --raw /metrics',
  });
  return picked?.ask();
}

function choices(): (QuickPickItem & { ask: Ask })[] {
  const document = window.activeTextEditor?.document;
  const own = document === undefined ? [] : [editorChoice(ofDocument(document))];
  return [
    ...own,
    {
      label: '$(cloud) Kubeconfig context…',
      detail: 'Read the metrics of a cluster now',
      ask: () => runInstead(names.commands.analyzeContext),
    },
    {
      label: '$(folder-opened) Files…',
      detail: 'One scrape, or one of each API server',
      ask: async () => only(await chooseFiles('Read')),
    },
    {
      label: '$(diff) Two scrapes of the same servers…',
      detail: 'Compare two scrapes: select the older one first',
      ask: chooseTwo,
    },
    {
      label: '$(clippy) Clipboard',
      ask: async () => {
        const text = await env.clipboard.readText();
        return only([{ kind: 'text', name: 'the clipboard', text }]);
      },
    },
    {
      label: '$(window) Extension metrics',
      detail: "This window's lists, under the API server's metric names",
      ask: () => runInstead(names.commands.showMetrics),
    },
  ];
}

async function runInstead(command: names.Command): Promise<undefined> {
  await commands.executeCommand(command);
  return undefined;
}

function editorChoice(chosen: ChosenText): QuickPickItem & { ask: Ask } {
  return {
    label: `$(file) ${chosenName(chosen).replaceAll('$(', '$ (')}`,
    detail: 'The text of the active editor',
    ask: () => Promise.resolve(only([chosen])),
  };
}

function only(newer: readonly ChosenText[]): ChosenTexts | undefined {
  return newer.length === 0 ? undefined : { newer, older: [] };
}

async function chooseTwo(): Promise<ChosenTexts | undefined> {
  const older = await chooseFiles('Older');
  const newer = older.length === 0 ? [] : await chooseFiles('Newer');
  return newer.length === 0 ? undefined : { newer, older };
}

async function chooseFiles(openLabel: string): Promise<ChosenText[]> {
  const title = `etcd LIST: ${openLabel === 'Read' ? 'Scrapes' : `${openLabel} scrape`}`;
  const uris = await window.showOpenDialog({ title, openLabel, canSelectMany: true });
  return (uris ?? []).map((uri) => ({ kind: 'file', uri }));
}
