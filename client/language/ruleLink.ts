/** Links a code to its text. The link is to a document, since a hover runs no command. */
import { posix } from 'node:path';
import { Uri, workspace, type Diagnostic, type Disposable } from 'vscode';

const scheme = 'etcd-list-rule';

export function withRuleLink(diagnostic: Diagnostic): Diagnostic {
  const { code } = diagnostic;
  if (typeof code === 'string')
    diagnostic.code = { value: code, target: Uri.from({ scheme, path: `/${code}.md` }) };
  return diagnostic;
}

/** Each document is one section of the manual that ships in the package. */
export function registerRuleTexts(extension: Uri): Disposable {
  return workspace.registerTextDocumentContentProvider(scheme, {
    async provideTextDocumentContent({ path }): Promise<string | undefined> {
      const manual = await workspace.fs.readFile(Uri.joinPath(extension, 'docs', 'checks.md'));
      const sections = new TextDecoder().decode(manual).split(/^(?=## |<!--)/m);
      return sections.find((text) => text.startsWith(`## ${posix.basename(path, '.md')}\n`));
    },
  });
}
