/** The quick fix Ignore changes nothing that Helm renders. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { applyEdits } from '#common/sourceText/mappedText';
import { diagnostic } from '#selectors/language/diagnostics';
import { ignoreActions } from '#selectors/language/ignoreAction';
import { HELPERS, LABELS, service } from './charts';
import { describeHelm, lintHelm, ovenWith } from './support';

const HELPER = 'templates/_helpers.tpl';
const SERVICE = 'templates/service.yaml';

/** Undefined if the fix is not offered. */
function ignoredAt(text: string, start: number): string | undefined {
  const found = diagnostic('selects-no-pod', '', { start, end: start });
  const [fix] = ignoreActions({ uri: SERVICE, languageId: 'yaml', text }, true)(found);
  return fix && applyEdits(text, fix.edits);
}

const SETTINGS = `kind: ConfigMap
apiVersion: v1
metadata:
  name: {{ "a" -}}
    -b
data:
  {{- range list "a" "b" }}
  {{ . }}: |+
    one  

    {{- " two" }}
    {{ "three" }}

  {{ end }}
  c: {{ list
    "d" | toJson | quote }}
  e: "f
    g"
`;

describeHelm('Ignore', (helm) => {
  it('keeps the output byte for byte, above any line', () => {
    const files = { [HELPER]: HELPERS, 'templates/settings.yaml': SETTINGS };
    const chart = join(ovenWith(files), 'oven');
    const render = (): string => execFileSync(helm, ['template', chart], { encoding: 'utf8' });
    const before = render();
    const refused: string[] = [];
    for (const [name, text] of Object.entries(files)) {
      for (const { 0: line, index } of text.matchAll(/\S.*/g)) {
        const after = ignoredAt(text, index);
        if (after === undefined) refused.push(line);
        writeFileSync(join(chart, name), after ?? text);
        expect(render(), after).toBe(before);
      }

      writeFileSync(join(chart, name), text);
    }

    expect(refused).toEqual(['"d" | toJson | quote }}']);
  });

  it.each([
    [SERVICE, 'app: ovne', { [SERVICE]: service('app: ovne') }],
    [
      HELPER,
      'app: ovne',
      {
        [HELPER]: `${HELPERS}{{- define "wanted" -}}\napp: ovne\n{{- end }}\n`,
        [SERVICE]: service(LABELS.replace('oven.labels', 'wanted')),
      },
    ],
  ])('silences a finding in %s', async (name, marked, files: Record<string, string>) => {
    const found = async (changed = {}) =>
      (await lintHelm(helm, [ovenWith({ ...files, ...changed })])).found;
    expect(await found()).toEqual([expect.stringMatching(`^${name.split('/')[1]}.*no-pod`)]);
    const text = files[name]!;
    expect(await found({ [name]: ignoredAt(text, text.indexOf(marked)) })).toEqual([]);
  });
});
