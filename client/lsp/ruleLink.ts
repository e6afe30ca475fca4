/** Links a code to its text. VS Code does not run a `command:` link of a code in a hover. */
import { posix } from 'node:path';
import { commands, Uri, workspace, type Diagnostic, type Disposable } from 'vscode';

/** `workbench.editorAssociations` in package.json opens these documents rendered. */
const scheme = 'etcd-list-rule';

export function withRuleLink(diagnostic: Diagnostic): Diagnostic {
  const { code } = diagnostic;
  if (typeof code === 'string') {
    diagnostic.code = {
      value: code,
      target: Uri.from({ scheme, path: `/docs/${code}@checks.md` }),
    };
  }

  return diagnostic;
}

/** Shows one section of the manual. */
export async function openSection(page: string, anchor: string): Promise<void> {
  const section = Uri.from({ scheme, path: `/docs/${anchor}@${page}` });
  await commands.executeCommand('vscode.open', section);
}

const anchorOf = (section: string): string | undefined =>
  /^#+ (.*)/
    .exec(section)?.[1]
    ?.toLowerCase()
    .replace(/[^\w -]/g, '')
    .replaceAll(' ', '-');

/** Serves the manual that ships in the package as documents: a whole page, or its section `ANCHOR@PAGE.md`. */
export function registerRuleTexts(extension: Uri): Disposable {
  return workspace.registerTextDocumentContentProvider(scheme, {
    async provideTextDocumentContent({ path }): Promise<string> {
      const [name = '', anchor] = posix.basename(path).split('@').reverse();
      const file = Uri.joinPath(extension, posix.resolve('/', path, '..', name));
      const page = new TextDecoder().decode(await workspace.fs.readFile(file));
      const [intro = '', ...sections] = page.split(/^(?=##+ )/m);
      const section = sections.find((text) => anchorOf(text) === anchor);

      // The last paragraph before the rules links to the guide.
      const footer =
        name === 'checks.md' ? intro.trim().split('\n\n').at(-2) : `[The whole page](${name})`;

      // The preview opens each link at the top of its page, and loads no picture from a provider.
      return (section === undefined ? page : `${section}\n${footer}`)
        .replaceAll('](#', `](${name}#`)
        .replace(/(?<=\]\([\w./]*)([\w-]+\.md)#([\w-]+)/g, '$2@$1')
        .replace(/^!\[.*/gm, '');
    },
  });
}
