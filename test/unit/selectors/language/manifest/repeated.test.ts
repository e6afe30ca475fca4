/** Duplicate keys and flags. kubectl sends only the last one. */
import { describe, expect, it } from 'vitest';
import { found, marks, selects, yaml } from './support';

const service = (spec: string): string => `apiVersion: v1\nkind: Service\n${spec}`;

describe('a key that appears twice', () => {
  it.each([
    ['spec: {selector: {app: web, app: api}}\n', 'app'],
    ['spec:\n  selector: {app: web}\n  selector: {tier: db}\n', 'selector'],
    ['metadata:\n  labels: {a: b}\n  labels: {c: d}\n', 'labels'],
    ['metadata: {labels: {a: b}}\nmetadata: {name: a}\n', 'metadata'],
  ])('is reported in %j', (spec, key) => {
    expect(found(service(spec))).toEqual([
      ['no-effect', key, `"${key}" appears twice: kubectl sends only the last one.`],
    ]);
  });

  it('is reported in a label selector', () => {
    const text =
      'apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nspec:\n  podSelector:\n    matchLabels: {a: b}\n    matchLabels: {c: d}\n';
    expect(marks(text)).toEqual([['no-effect', 'matchLabels']]);
    expect(selects(text)).toEqual(['pods -: c=d']);
  });

  it('is not reported in template branches, or when it overrides a merged key', () => {
    const chosen = yaml`
      apiVersion: v1
      kind: Service
      spec:
        selector:
          {{- if .x }}
          app: web
          {{- else }}
          app: api
          {{- end }}
      `;
    expect(marks(chosen)).toEqual([]);
    const merged = 'x: &x {app: web}\nspec:\n  selector:\n    <<: *x\n    app: api\n';
    expect(marks(service(merged))).toEqual([]);
  });
});

describe('a flag that appears twice', () => {
  it.each([
    ['kubectl get pods -l a=b -l c=d', '-l', '-l, --selector'],
    ['kubectl get pods --selector=a=b -l c=d', '--selector', '-l, --selector'],
    [
      'kubectl get pods --field-selector a=b --field-selector c=d',
      '--field-selector',
      '--field-selector',
    ],
  ])('is reported in %j', (command, at, flag) => {
    const message = `Join the selectors with a comma: kubectl uses only the last ${flag}.`;
    expect(found(`run: ${command}\n`)[0]).toEqual(['no-effect', at, message]);
    const words = command.split(' ').join(', ');
    expect(found(`command: [${words}]\n`)[0]).toEqual(['no-effect', at, message]);
  });

  it('is not reported across two commands', () => {
    expect(marks('run: kubectl get pods -l a=b && kubectl get pods -l c=d\n')).toEqual([]);
  });
});
