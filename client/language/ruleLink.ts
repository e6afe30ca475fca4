/** Links a code to its text. VS Code does not run a `command:` link of a code in a hover. */
import { posix } from 'node:path';
import { Uri, workspace, type Diagnostic, type Disposable } from 'vscode';

/** `workbench.editorAssociations` in package.json opens these documents rendered. */
const scheme = 'etcd-list-rule';

export function withRuleLink(diagnostic: Diagnostic): Diagnostic {
  const { code } = diagnostic;
  if (typeof code === 'string')
    diagnostic.code = { value: code, target: Uri.from({ scheme, path: `/docs/${code}.md` }) };
  return diagnostic;
}

/** A document is a rule's section of the manual that ships in the package, or a page that it links to. */
export function registerRuleTexts(extension: Uri): Disposable {
  const read = async (path: string): Promise<string> =>
    new TextDecoder().decode(await workspace.fs.readFile(Uri.joinPath(extension, path)));
  return workspace.registerTextDocumentContentProvider(scheme, {
    async provideTextDocumentContent({ path }): Promise<string> {
      const [intro = '', ...sections] = (await read('docs/checks.md')).split(/^(?=## |<!--)/m);
      const rule = sections.find((text) => text.startsWith(`## ${posix.basename(path, '.md')}\n`));
      // The last paragraph of the introduction links to the guide.
      if (rule !== undefined) return `${rule}${intro.trim().split('\n\n').at(-1)}`;
      // The preview cannot load a picture from a provider of texts.
      return (await read(posix.resolve('/', path))).replace(/^!\[.*/gm, '');
    },
  });
}
