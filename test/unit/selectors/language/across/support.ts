import { resolve } from 'node:path';
import { ObjectIndex } from '#selectors/language/across/objectIndex';
import type { Diagnostic } from '#selectors/language/diagnostics';
import { openDocument } from '#selectors/language/openDocument';
import { runRules } from '#selectors/language/across/runRules';
import { Builds } from '#selectors/language/kustomize/builds';

export type Files = Readonly<Record<string, string>>;

/** The diagnostics of all files, which see each other. `former` has the labels before an edit, by name. */
export function check(
  files: Files,
  former: Record<string, Record<string, string>> = {},
): Diagnostic[] {
  const index = new ObjectIndex();
  const analyzed = Object.entries(files).map(([file, text]) => {
    const path = resolve('/repo', file);
    const analysis = openDocument({ uri: path, languageId: '', text })!.analyze();
    const { summary } = analysis;
    const objects = (summary?.objects ?? []).map((each) => {
      const labels = former[each.name ?? ''];
      return labels ? { ...each, formerLabels: new Map(Object.entries(labels)) } : each;
    });
    index.set(path, summary && { ...summary, objects });
    return { path, analysis };
  });
  const builds = new Builds(index);
  return analyzed.flatMap(({ path, analysis }) =>
    builds.apply(runRules(analysis, { index, path }).diagnostics, path),
  );
}

export const codes = (files: Files): string[] => check(files).map(({ code }) => code);

export const messages = (files: Files): string[] => check(files).map(({ message }) => message);

/** `name` may go on with other metadata: `cart, namespace: shop`. */
export const object = (version: string, kind: string, name: string, spec = ''): string =>
  `---\n{apiVersion: ${version}, kind: ${kind}, metadata: {name: ${name}}, spec: {${spec}}}\n`;

export const deployment = (name: string, labels: string, selector = labels): string =>
  object(
    'apps/v1',
    'Deployment',
    name,
    `selector: {matchLabels: {${selector}}}, template: {metadata: {labels: {${labels}}}, spec: {containers: [{name: a}]}}`,
  );

export const service = (name: string, selector: string): string =>
  object('v1', 'Service', name, `selector: {${selector}}`);
