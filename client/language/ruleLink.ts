/** Links a code to its text. VS Code does not run a `command:` link of a code in a hover. */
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
      const [intro = '', ...sections] = new TextDecoder().decode(manual).split(/^(?=## |<!--)/m);
      const rule = sections.find((text) => text.startsWith(`## ${posix.basename(path, '.md')}\n`));
      // The last paragraph of the introduction says how to read an example.
      return rule?.includes('```') ? `${rule}${intro.trim().split('\n\n').at(-1)}` : rule;
    },
  });
}
