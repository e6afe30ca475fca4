/** Every code action that rewrites a selector keeps its meaning and the text around it. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { CodeAction } from '#selectors/language/diagnostics';
import { openDocument } from '#selectors/language/openDocument';
import { canonicalRequirement } from '#selectors/language/selectors/contradictions';
import { applyEdits } from '#common/sourceText/mappedText';
import { bySize, runs } from '#test/testSize';

const word = fc.constantFrom('a', 'app', 'tier', 'x.y/z', 'example.com/name', 'b-c');
const value = fc.constantFrom('web', 'db', '1', 'true', 'v1.2', 'a_b', '');

const requirement = fc.oneof(
  fc.tuple(word, value).map(([key, text]) => ({ key, operator: '=', values: [text] })),
  fc.tuple(word, value).map(([key, text]) => ({ key, operator: '!=', values: [text] })),
  fc
    .tuple(
      word,
      fc.constantFrom('in', 'notin'),
      fc.uniqueArray(value, { minLength: 1, maxLength: 3 }),
    )
    .map(([key, operator, values]) => ({ key, operator, values })),
  word.map((key) => ({ key, operator: 'exists', values: [] as string[] })),
  word.map((key) => ({ key, operator: '!', values: [] as string[] })),
);
type Requirement = typeof requirement extends fc.Arbitrary<infer T> ? T : never;

const requirements = fc.array(requirement, { minLength: 1, maxLength: 4 });
const blank = fc.constantFrom('', '', ' ', '  ');

/** A string selector, with optional spaces. */
const text = fc.tuple(requirements, blank, fc.boolean()).map(([all, space, isDouble]) =>
  all
    .map(({ key, operator, values }) => {
      const list = values.join(`${space},${space}`);
      if (operator === 'exists') return key;
      if (operator === '!') return `!${space}${key}`;
      if (operator === 'in' || operator === 'notin') return `${key} ${operator} (${space}${list})`;
      return `${key}${space}${operator === '=' && isDouble ? '==' : operator}${space}${list}`;
    })
    .join(`,${space}`),
);

interface Style {
  readonly quote: string;
  readonly comment: boolean;
  readonly labelsInFlow: boolean;
  readonly listInFlow: boolean;
  readonly itemsInFlow: boolean;
  readonly dashIndent: string;
  readonly listFirst: boolean;
}

const style: fc.Arbitrary<Style> = fc.record({
  quote: fc.constantFrom('"', "'"),
  comment: fc.boolean(),
  labelsInFlow: fc.boolean(),
  listInFlow: fc.boolean(),
  itemsInFlow: fc.boolean(),
  dashIndent: fc.constantFrom('', '  '),
  listFirst: fc.boolean(),
});

const OPERATORS: Readonly<Record<string, string>> = {
  in: 'In',
  notin: 'NotIn',
  '!=': 'NotIn',
  exists: 'Exists',
  '!': 'DoesNotExist',
};

function objectLines(all: readonly Requirement[], how: Style): string[] {
  const { quote, comment } = how;
  const put = (each: string): string => `${quote}${each}${quote}`;
  const note = (about: string): string => (comment ? ` # ${about}` : '');
  const labels = new Map(
    all.flatMap(({ key, operator, values }) =>
      operator === '=' ? [[key, values[0] ?? ''] as const] : [],
    ),
  );
  const others = all.filter(({ operator }) => operator !== '=');
  const pairs = [...labels].map(([key, each]) => `${key}: ${put(each)}`);
  const labelLines = how.labelsInFlow
    ? [`matchLabels: {${pairs.join(', ')}}${note('labels')}`]
    : [`matchLabels:${note('labels')}`, ...pairs.map((pair, i) => `  ${pair}${note(`l${i}`)}`)];
  const labelPart = pairs.length === 0 ? [] : labelLines;
  const items = others.map(({ key, operator, values }) => ({
    key: `key: ${put(key)}`,
    operator: `operator: ${OPERATORS[operator] ?? ''}`,
    values: values.length === 0 ? undefined : `values: [${values.map(put).join(', ')}]`,
  }));
  const flow = items.map((item) => `{${Object.values(item).filter(Boolean).join(', ')}}`);
  const lines = items.flatMap((item, i) => {
    if (how.itemsInFlow) return [`${how.dashIndent}- ${flow[i] ?? ''}${note(`e${i}`)}`];
    const rest = [item.operator, item.values].flatMap((each) => each ?? []);
    return [
      `${how.dashIndent}- ${item.key}`,
      ...rest.map((each, j) => `${how.dashIndent}  ${each}${note(`e${i}.${j}`)}`),
    ];
  });
  const listLines = how.listInFlow
    ? [`matchExpressions: [${flow.join(', ')}]${note('list')}`]
    : [`matchExpressions:${note('list')}`, ...lines];
  const listPart = items.length === 0 ? [] : listLines;
  return how.listFirst ? [...listPart, ...labelPart] : [...labelPart, ...listPart];
}

const manifest = fc.tuple(requirements, style).map(
  ([all, how]) =>
    `apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nspec:\n  # above\n  podSelector:\n${objectLines(
      all,
      how,
    )
      .map((line) => `    ${line}\n`)
      .join('')}  policyTypes: [Ingress] # below\n`,
);

const quotedYaml = (each: string): string => `'${each.replaceAll("'", "''")}'`;

const inYaml = fc
  .tuple(
    text,
    fc.constantFrom<(each: string) => string>(
      (each) => `labelSelector: ${quotedYaml(each)} # why\n`,
      (each) => `labelSelector: "${each}"\n`,
      (each) => `a:\n- labelSelector: >-\n    ${each}\n  b: 1 # why\n`,
      (each) => `run: kubectl get pods -A -l ${quotedYaml(each)} -o name # why\n`,
      (each) => `run: "kubectl get pods -l '${each}'"\n`,
      (each) =>
        `steps:\n- run: |\n    kubectl get pods -l "${each}" # why\n    kubectl get nodes\n`,
      (each) => `run: kubectl get pods -l ${each.replaceAll(/[ ()]/g, '')}\n`,
      (each) => `args: [kubectl, get, pods, -l, ${quotedYaml(each)}]\n`,
    ),
  )
  .map(([each, form]) => form(each));

const inQueries = fc
  .tuple(
    text,
    fc.constantFrom<(each: string) => string>(
      (each) => `list pods -l '${each}' # why\n`,
      (each) => `kubectl get pods -A -l "${each}"\n`,
      (each) => `kubectl get pods -A --selector=${each.replaceAll(/[ ()]/g, '')}\n`,
      (each) => `GET /api/v1/pods?labelSelector=${encodeURIComponent(each)}&limit=5\n`,
      (each) => `GET /api/v1/pods?labelSelector=${each.replaceAll(' ', '+')}&limit=5\n`,
    ),
  )
  .map(([each, form]) => form(each));

interface Summary {
  readonly requirements: readonly string[];
  readonly comments: readonly string[];
  readonly breaks: readonly string[];
  readonly errors: readonly string[];
}

function summarize(document: string, uri: string): Summary {
  const { selectors, diagnostics } = openDocument({
    uri,
    languageId: '',
    text: document,
  })!.analyze();
  return {
    requirements: selectors.flatMap((site) => site.requirements.map(canonicalRequirement)).sort(),
    comments: [...document.matchAll(/# [\w.]+/g)].map(([comment]) => comment).sort(),
    breaks: [...new Set([...document.matchAll(/\r?\n/g)].map(([each]) => each))],
    errors: diagnostics.map(({ code }) => code).sort(),
  };
}

const INSTEAD = 'Convert to matchLabels and matchExpressions';

/** Code actions are requested every this many characters. */
const STEP = 9;

/** Applies and checks every code action, and returns how many there were. */
async function tried(documents: fc.Arbitrary<string>, uri: string): Promise<number> {
  let count = 0;
  await fc.assert(
    fc.property(documents, fc.boolean(), fc.nat(STEP - 1), (document, isCrLf, first) => {
      const written = isCrLf ? document.replaceAll('\n', '\r\n') : document;
      const file = openDocument({ uri, languageId: '', text: written })!;
      const known = new Map<string, CodeAction>();
      for (let at = first; at < written.length; at += STEP) {
        for (const fix of file.codeActionsAt(at)) known.set(JSON.stringify(fix), fix);
      }
      for (const { title, edits } of known.values()) {
        // Once it is an object, it is recognized as a selector only in a known kind.
        if (title === INSTEAD) continue;
        const after = applyEdits(written, edits);
        expect(after).not.toBe(written);
        expect(summarize(after, uri), `${title}\n${after}`).toEqual(summarize(written, uri));
        count++;
      }
    }),
    runs(25, 120),
  );
  return count;
}

describe('code actions keep the meaning of a selector', () => {
  it('in objects', async () => {
    expect(await tried(manifest, 'a.yaml')).toBeGreaterThan(bySize(0, 20));
  });

  it('in YAML strings', async () => {
    expect(await tried(inYaml, 'a.yaml')).toBeGreaterThan(bySize(10, 50));
  });

  it('in queries', async () => {
    expect(await tried(inQueries, 'a.etcdlist')).toBeGreaterThan(bySize(10, 50));
  });
});
