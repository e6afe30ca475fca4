import { describe, expect, it } from 'vitest';
import { ignoreAction, withoutIgnored } from '../../../server/language/ignoreComments';
import { openDocument } from '../../../server/language/openDocument';
import { applyEdits } from '../../../server/common/sourceText/mappedText';
import { runRules } from '../../../server/language/across/runRules';

const service = (comment: string): string => `apiVersion: v1
kind: Service
metadata: {name: web}
spec:
${comment}  selector: {app: web}
---
apiVersion: v1
kind: Pod
metadata: {name: db, labels: {app: db}}
`;

const analyzed = (text: string, uri = 'a.yaml') =>
  runRules(openDocument({ uri, languageId: '', text })!.analyze()).diagnostics;

const shown = (text: string, uri?: string): [string, string][] =>
  withoutIgnored(text, analyzed(text, uri)).map(({ code, message }) => [code, message]);

describe('an etcd-list-ignore comment', () => {
  it('silences the diagnostic of the next line', () => {
    expect(shown(service('')).map(([code]) => code)).toEqual(['selects-no-pod']);
    for (const comment of [
      '  # etcd-list-ignore selects-no-pod\n',
      '# etcd-list-ignore selects-no-pod # the Pods come from Helm\n',
      '  #etcd-list-ignore   selects-no-pod\r\n',
      '  # etcd-list-ignore selects-no-pod\n  # another comment\n\n',
    ])
      expect(shown(service(comment)), comment).toEqual([]);
  });

  it('is reported when it silences nothing', () => {
    expect(shown(service('  # etcd-list-ignore selects-no-pod deprecated\n'))).toEqual([
      ['no-effect', 'Remove this: the next line has no "deprecated".'],
    ]);
    expect(
      shown(service('  # etcd-list-ignore select-no-pod\n')).map(([, text]) => text),
    ).toContain('"select-no-pod" is not the code of a diagnostic.');
    expect(shown(service('  # etcd-list-ignore\n')).map(([, text]) => text)).toContain(
      'Add the code of a diagnostic, such as selects-no-pod.',
    );
    expect(shown(`${service('')}# etcd-list-ignore selects-no-pod\n`)).toHaveLength(2);
  });

  it('applies to a multi-line command in a query file', () => {
    const text = "# etcd-list-ignore contradiction\nkubectl get pods -A \\\n  -l 'a=1,a=2'\n";
    expect(shown(text, 'a.etcdlist')).toEqual([]);
  });

  it('is not reported as unused when its diagnostic needs a connection', () => {
    expect(shown('# etcd-list-ignore selects-nothing\nlist pods\n', 'a.etcdlist')).toEqual([]);
  });
});

describe('the quick fix', () => {
  it.each([
    ['a.yaml', service('')],
    ['a.yaml', service('').replaceAll('\n', '\r\n')],
    ['a.etcdlist', "list pods\n###\nkubectl get pods -A \\\n  -l 'a=1,a=2'\n"],
  ])('inserts a comment that silences the diagnostic: %s', (uri, text) => {
    const [first] = analyzed(text, uri);
    const after = applyEdits(text, ignoreAction(text, first!).edits);
    expect(shown(after, uri)).toEqual([]);
    expect(after.length).toBeGreaterThan(text.length);
  });
});
