import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { found, open } from './support';

function asset(name: string): unknown {
  const path = join(import.meta.dirname, '../../../../../client/assets', name);
  return JSON.parse(readFileSync(path, 'utf8'));
}

interface Rule {
  readonly match?: string;
  readonly begin?: string;
  readonly end?: string;
  readonly name?: string;
  readonly include?: string;
  readonly patterns?: readonly Rule[];
  readonly captures?: Readonly<Record<string, { readonly name: string }>>;
  readonly beginCaptures?: Readonly<Record<string, { readonly name: string }>>;
}

const grammar = asset('etcdlist.tmLanguage.json') as Rule & {
  readonly scopeName: string;
  readonly repository: Readonly<Record<string, Rule>>;
};

function rules(): Rule[] {
  const found: Rule[] = [];
  const waiting: Rule[] = [grammar, ...Object.values(grammar.repository)];
  for (let rule = waiting.pop(); rule !== undefined; rule = waiting.pop()) {
    found.push(rule);
    waiting.push(...(rule.patterns ?? []));
  }
  return found;
}

describe('the grammar', () => {
  it('embeds a reference, so that VS Code also suggests in a quoted one', () => {
    expect(asset('etcdlist.tmLanguage.json')).toMatchObject({
      repository: { reference: { name: 'meta.embedded.line.etcdlist' } },
    });
  });

  it('includes only defined rules, and ends every scope name with .etcdlist', () => {
    for (const { include, name, captures, beginCaptures } of rules()) {
      if (include !== undefined) expect(grammar.repository).toHaveProperty([include.slice(1)]);
      const names = [...Object.values(captures ?? {}), ...Object.values(beginCaptures ?? {})];
      for (const each of [name, ...names.map((capture) => capture.name)]) {
        if (each !== undefined && each !== grammar.name) {
          expect(each).toMatch(/\.etcdlist$/);
        }
      }
    }
  });

  it.each<[string, string, (string | undefined)[]]>([
    ['separator', '###  All pods', ['###', 'All pods']],
    ['name', '# @name first', ['#', '@name', 'first']],
    ['comment', '  # something', []],
    ['kubectl', 'kubectl get pods', ['kubectl']],
    ['list', 'list /registry/pods/ -l a', ['list', '/registry/pods/', undefined]],
    ['list', 'list pods', ['list', undefined, 'pods']],
    ['list', 'list \\', ['list', undefined, undefined]],
    ['get', 'GET /api/v1/pods', ['GET']],
    ['address', '    &limit=5', []],
    ['address', '"requestURI": "/api/v1/pods"', []],
    ['address', 'https://host/api/v1/pods', []],
    ['reference', '{{first.continue}}', ['{{', 'first.continue', '}}']],
  ])('matches the %s rule on %s', (name, line, groups) => {
    const rule = grammar.repository[name];
    const match = new RegExp(rule?.match ?? rule?.begin ?? '(?!)').exec(line);
    expect(match?.slice(1)).toEqual(groups);
  });

  it.each([
    ['kubectl', 'kubectlget'],
    ['list', 'listing'],
    ['get', 'GETTING'],
    ['separator', '## x'],
    ['address', 'list pods'],
    ['name', '# name x'],
  ])('does not match the %s rule on %s', (name, line) => {
    const rule = grammar.repository[name];
    expect(new RegExp(rule?.match ?? rule?.begin ?? '').test(line)).toBe(false);
  });

  it('continues a command after a backslash', () => {
    const end = new RegExp(grammar.repository['kubectl']?.end ?? '');
    expect([end.test('kubectl get pods'), end.test('kubectl get pods \\')]).toEqual([true, false]);
  });
});

describe('the snippets', () => {
  const snippets = asset('etcdlist.snippets.json') as Readonly<
    Record<string, { readonly prefix: string; readonly body: readonly string[] }>
  >;

  it.each(Object.entries(snippets))('%s expands without diagnostics', (name, { body, prefix }) => {
    let text = body.join('\n').replaceAll('\\}', '}');
    for (let before = ''; before !== text;) {
      before = text;
      text = text.replace(/\$\{\d+:([^${}]*)\}|\$\d+/g, '$1');
    }
    expect(prefix).not.toBe('');
    expect(found(text)).toEqual([]);
    const requests = open(text)
      .queries()
      .map(({ request }) => request !== undefined);
    const unusual: Record<string, boolean[]> = { 'two pages': [true, true], block: [] };
    expect(requests).toEqual(unusual[name] ?? [true]);
  });
});

describe('the language configuration', () => {
  it('defines comments, words and line continuation', () => {
    const configuration = asset('etcdlist.language-configuration.json') as {
      readonly comments: { readonly lineComment: string };
      readonly wordPattern: string;
      readonly onEnterRules: readonly { readonly beforeText: string }[];
    };
    expect(configuration.comments.lineComment).toBe('#');
    const word = new RegExp(configuration.wordPattern, 'g');
    expect("-l 'app.io-x=ng_1,tier'".match(word)).toEqual(['-l', 'app.io-x', 'ng_1', 'tier']);

    // VS Code suggests only at the end of a word, so a query's name must be one.
    expect('{{fi.continue}} a.continue'.match(word)).toEqual(['fi', '.continue', 'a.continue']);
    expect('{{ fi.continue }}'.match(word)).toEqual(['fi', '.continue']);
    const [rule] = configuration.onEnterRules;
    expect(new RegExp(rule?.beforeText ?? '(?!)').test('kubectl get pods \\')).toBe(true);
    expect(new RegExp(rule?.beforeText ?? '').test('kubectl get pods')).toBe(false);
  });
});
