import { describe, expect, it } from 'vitest';
import { withoutIgnored } from '#selectors/language/ignoreComments';
import { openDocument } from '#selectors/language/openDocument';
import { runRules } from '#selectors/language/across/runRules';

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
    ]) {
      expect(shown(service(comment)), comment).toEqual([]);
    }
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

  const after = (line: string, comment: string) => shown(service('').replace(line, line + comment));

  it.each([
    ' # etcd-list-ignore selects-no-pod',
    " # it's fine # etcd-list-ignore selects-no-pod # they're made later\r",
  ])('silences only the line that ends with %j', (comment) => {
    expect(after('{app: web}', comment)).toEqual([]);
    expect(after('spec:', comment).map(([code]) => code)).toEqual(['selects-no-pod']);
  });

  it('silences the whole command that it ends', () => {
    const text = "kubectl get pods -l 'a=1,a=2' \\\n  -A # etcd-list-ignore contradiction\n";
    expect(shown(text, 'a.etcdlist')).toEqual([]);
  });

  it.each([
    'a: "b # etcd-list-ignore x"',
    "a: ['b # etcd-list-ignore x']",
    'a: b#etcd-list-ignore x',
    '# a: b # etcd-list-ignore x',
  ])('is not found in %s', (text) => {
    expect(withoutIgnored(text, [])).toEqual([]);
  });

  it.each([
    [' selects-no-pod since an operator makes them', 'Write "# etcd-list-ignore CODE # reason".'],
    ['-file all of it', '"-file" is not the code'],
    [' deprecated syntax', 'this line has no "deprecated"'],
  ])('gets one hint if it goes on with %j', (rest, message) => {
    const found = after('{app: web}', ` # etcd-list-ignore${rest}`);
    expect(found.filter(([code]) => code === 'no-effect')).toEqual([
      ['no-effect', expect.stringContaining(message)],
    ]);
  });

  it('applies to a multi-line command in a query file', () => {
    const text = "# etcd-list-ignore contradiction\nkubectl get pods -A \\\n  -l 'a=1,a=2'\n";
    expect(shown(text, 'a.etcdlist')).toEqual([]);
  });

  it('is not reported as unused when its diagnostic needs a connection', () => {
    expect(shown('# etcd-list-ignore selects-nothing\nlist pods\n', 'a.etcdlist')).toEqual([]);
  });
});
