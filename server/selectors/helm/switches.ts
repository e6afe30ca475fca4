/** Guesses the values that make a chart render its optional objects, from the conditions around them. */
import { parseAllDocuments } from 'yaml';
import { contains } from '#common/sourceText/span';
import { blockOf } from './output';
import { isRelevant, isSelectorKey, type Block, type Key, type Template } from './template';

export interface Switch {
  /** Such as `metrics.enabled`. */
  readonly path: string;
  readonly value: unknown;
  /** False if the chart's default will do, and must only stay. */
  readonly isChange: boolean;
}

/** A key that may not be rendered, and what its conditions ask for. */
export interface Guard {
  readonly template: Template;
  readonly key: Key;
  readonly switches: readonly Switch[];
}

/** A word, or a call in parentheses. */
type Term = string | Term[];

const MAX_GUARDS = 200;
const MAX_CONDITIONS = 20;
const MAX_CONDITION_LENGTH = 1_000;
/** Helpers and variables that are followed for one condition. */
const MAX_LOOKUPS = 50;

/** In these kinds, ports and peers decide what a selector does, so every switch counts. */
const SELECTING_KINDS = /^(?:Service|\w+Monitor|\w*NetworkPolicy)$/;

/** Functions whose result is set if one of their arguments is. */
const PASSES_ON =
  /^(?:and|or|include|default|required|coalesce|int|int64|float64|len|toString|lower|tpl)$/;

export function parseValues(text: string): unknown {
  try {
    // A placeholder in braces would print a warning.
    const documents = parseAllDocuments(text, {
      version: '1.1',
      uniqueKeys: false,
      logLevel: 'error',
    });
    return Object.assign({}, ...documents.map((each) => each.toJS() as unknown));
  } catch {
    // Helm says what is wrong with the file.
    return {};
  }
}

export function valueAt(values: unknown, path: string): unknown {
  return path.split('.').reduce((at, key) => (at as Record<string, unknown> | null)?.[key], values);
}

const isSet = (value: unknown): boolean =>
  typeof value === 'object' && value !== null ? Object.keys(value).length > 0 : Boolean(value);

const isPlain = ({ value, isChange }: Switch): boolean =>
  !isChange || value === true || typeof value === 'number';

/** Whether rendering this key takes a made-up map or list, whose fields may differ from those that the chart expects. */
export const hasMadeUpFields = ({ switches }: Guard): boolean =>
  switches.some(({ value, isChange }) => isChange && value instanceof Object && isSet(value));

export class GuardReader {
  /** The first condition of each helper. */
  private readonly helpers = new Map<string, string>();
  private variables = new Map<string, string>();
  private lookups = 0;
  private prefix = '';

  /** `unknown` fills the values that the user would have to invent. */
  constructor(
    templates: readonly Template[],
    private readonly defaultOf: (path: string) => unknown,
    private readonly unknown: string,
  ) {
    for (const { block } of templates.flatMap(({ actions }) => actions).reverse()) {
      if (block?.helper && block.keyword === 'if' && !block.previous) {
        this.helpers.set(`"${block.helper}"`, block.condition);
      }
    }
  }

  /**
   * Finds the keys of a template that matter to selectors, each with the values that make Helm render it.
   * A subchart's values start with `prefix`, and its `conditions` turn it on.
   */
  guardsOf(template: Template, prefix: string, conditions: readonly string[]): Guard[] {
    if (!isRelevant(template)) return [];

    this.prefix = prefix;
    const subchartOn = conditions
      .filter((path) => this.defaultOf(path) === false)
      .map((path) => this.turn(path, true));
    const assignments = template.actions.map(({ code }) => /^(\$\w+)\s*:=([^]*)/.exec(code) ?? []);
    this.variables = new Map(assignments.map(([, name = '', code = '']) => [name, code]));
    const keys = template.keys.filter(({ block }) => block?.helper === undefined);
    const isSelecting = keys.some(({ kind }) => SELECTING_KINDS.test(kind ?? ''));
    const isMain = (key: Key): boolean => key.kind !== undefined || isSelectorKey(key);
    const selectors = keys
      .filter(isSelectorKey)
      .slice(0, MAX_GUARDS)
      .map((key) => blockOf(template.text, key));
    const isLabel = ({ start }: Key): boolean => selectors.some((each) => contains(each, start));
    const matters = (key: Key): boolean =>
      isSelecting || isLabel(key) || key.name === 'volumeClaimTemplates';

    // The keys of one block share their conditions, so the first stands for all.
    const startsBlock = (key: Key, i: number): boolean => key.block !== keys[i - 1]?.block;
    const isWorthRendering = ({ key, switches }: Guard): boolean => {
      // An object or a selector is worth any value, even a made-up one.
      if (isMain(key)) return true;

      // A selector's label is worth `true` or a number, and another part only `enabled: true`.
      return switches.every(isLabel(key) ? isPlain : isOptionalPart);
    };

    return keys
      .filter((key, i) => isMain(key) || (startsBlock(key, i) && matters(key)))
      .slice(0, MAX_GUARDS)
      .map((key) => ({ template, key, switches: [...subchartOn, ...this.around(key.block)] }))
      .filter(isWorthRendering);
  }

  /** The values that each `fail` of a template asks the user to set. */
  demandsOf(template: Template, prefix: string): Guard[] {
    this.prefix = prefix;
    return template.actions.flatMap(({ code, block, start, end }) => {
      const arm = block?.condition === '' ? block.previous : block;
      if (arm === undefined || !/(?:^|\|\s*)fail\b/.test(code)) return [];

      this.lookups = 0;
      const term = parse(arm.condition);
      const switches = (term[0] === 'and' ? term.slice(1) : [term]).flatMap((each) => {
        const wanted = this.wanted(each, arm !== block, arm.parent);
        const path = this.pathOf(each, arm.parent);
        return wanted.length > 0 || path === undefined ? wanted : this.turn(path, true);
      });
      const key = { start, end, name: 'fail', kind: undefined, block };
      return { template, key, switches: switches.filter(({ value }) => Boolean(value)) };
    });
  }

  /** The switches that make Helm enter this block and all blocks around it. */
  private around(inner: Block | undefined): Switch[] {
    const found: Switch[][] = [];
    for (let block = inner; block && found.length < MAX_CONDITIONS; block = block.parent) {
      let arm: Block | undefined = block;
      for (; arm && found.length < MAX_CONDITIONS; arm = arm.previous) {
        this.lookups = 0;
        const wanted = this.wanted(parse(arm.condition), arm === block, block.parent);
        found.unshift(arm.keyword === 'range' ? wanted.map(this.withItem.bind(this, arm)) : wanted);
      }
    }

    const all = found.flat();

    // A map is no longer empty once one of its fields is set.
    return all.filter(({ path }) => !all.some((other) => other.path.startsWith(`${path}.`)));
  }

  /** What a `range` goes through needs an item with fields, in a map if the `range` names its key. */
  private withItem({ condition }: Block, found: Switch): Switch {
    if (isPlain(found) || Array.isArray(found.value)) return found;

    const item = { name: this.unknown };
    const isList = found.value === this.unknown && !/^\$\w+\s*,/.test(condition);
    return { ...found, value: isList ? [item] : { [this.unknown]: item } };
  }

  /** The switches that make a term true, or false. */
  private wanted(term: Term, isOn: boolean, scope: Block | undefined): Switch[] {
    const want = (each: Term, on = isOn): Switch[] => this.wanted(each, on, scope);
    if (typeof term === 'string') {
      const code = this.lookUp(this.variables, term) ?? this.lookUp(this.helpers, term);
      if (code !== undefined) return want(parse(code));

      const path = this.pathOf(term, scope);
      return path === undefined ? [] : [this.turn(path, isOn)];
    }

    const bar = term.lastIndexOf('|');
    const [name, ...args] = bar < 0 ? term : [...term.slice(bar + 1), term.slice(0, bar)];
    if (name === undefined || args.length === 0) return name === undefined ? [] : want(name);
    if (name === 'not' || name === 'empty') return want(args, !isOn);

    // A true `and`, or a false `or`, needs all of its arguments.
    if (name === (isOn ? 'and' : 'or')) return args.flatMap((each) => want(each));

    if (typeof name === 'string' && /^(?:eq|ne|[gl][te])$/.test(name)) {
      return this.compared(name, args, isOn, scope);
    }

    if (!PASSES_ON.test(String(name))) return [];

    const choices = args.map((each) => want(each)).filter(({ length }) => length > 0);

    // One argument is enough, so prefer one that changes no default.
    return choices.find((each) => !each.some(({ isChange }) => isChange)) ?? choices[0] ?? [];
  }

  /** The switches that make a comparison with a literal, such as `gt .Values.replicas 1`, true or false. */
  private compared(name: string, args: Term[], isOn: boolean, scope: Block | undefined): Switch[] {
    const literal = args
      .flat()
      .find((each) => /^(?:"[^"]*"|[\d.]+|true|false)$/.test(String(each)));
    const other = args.filter((each) => ![each].flat().includes(literal ?? ''));
    if (typeof literal !== 'string') return [];

    const text = literal.replaceAll('"', '');
    const isEqual = (name === 'eq') === isOn;

    // A comparison with true, false or "" only asks whether the value is set.
    if (/^(?:true|false|)$/.test(text)) {
      return this.wanted(other, isEqual === (text === 'true'), scope);
    }

    const path = this.pathOf(other, scope);
    if (path === undefined) return [];

    const current = this.defaultOf(path);

    // The literal is about a size or an item, and cannot take the value's place.
    if (current instanceof Object || String(other).split(',').includes('len')) return [];

    if (name === 'eq' || name === 'ne') {
      const value = text === literal ? Number(text) : text;
      return isEqual ? [{ path, value, isChange: value !== current }] : [];
    }

    const wantsMore = (name.startsWith('g') === (args[0] !== literal)) === isOn;
    const isShort = typeof current !== 'object' && Number(current ?? 0) <= Number(text);
    return wantsMore && isShort ? [{ path, value: Number(text) + 1, isChange: true }] : [];
  }

  /** Counts one more variable, helper or `with` that is followed. False beyond the limit, which ends a cycle. */
  private spendLookup(): boolean {
    this.lookups += 1;
    return this.lookups <= MAX_LOOKUPS;
  }

  /** The code behind a variable or a helper. Undefined if it is unknown, or too many were followed. */
  private lookUp(codes: ReadonlyMap<string, string>, name: string): string | undefined {
    if (!codes.has(name)) return undefined;

    const isWithinLimit = this.spendLookup();
    return isWithinLimit ? codes.get(name) : undefined;
  }

  /** The code that a `with` assigns to the dot. Undefined for another block, or if too many were followed. */
  private lookUpDot(block: Block | undefined): string | undefined {
    if (block?.keyword !== 'with') return undefined;

    const isWithinLimit = this.spendLookup();
    return isWithinLimit ? block.condition : undefined;
  }

  /** The first value that a term names: directly, through a variable, or as the dot of a `with`. */
  private pathOf(term: Term, scope: Block | undefined): string | undefined {
    if (typeof term !== 'string') return term.map((each) => this.pathOf(each, scope)).find(Boolean);

    const direct = /\.Values\.([\w.-]+)$/.exec(term)?.[1];
    const [, variable, fields] = /^(\$\w+)?((?:\.[a-z][\w-]*)*)$/.exec(term) ?? [];

    // A subchart shares the global values with its parent, so they get no prefix.
    if (direct !== undefined) return direct.startsWith('global.') ? direct : this.prefix + direct;
    if (fields === undefined) return undefined;

    // The nearest `with` or `range` decides what the dot is.
    let dotBlock = scope;
    while (dotBlock && dotBlock.keyword !== 'with' && dotBlock.keyword !== 'range') {
      dotBlock = dotBlock.parent;
    }

    const dotCode = this.lookUpDot(dotBlock);
    const code = variable === undefined ? dotCode : this.lookUp(this.variables, variable);
    const base = code === undefined ? undefined : this.pathOf(parse(code), dotBlock?.parent);
    return base && base + fields;
  }

  /** Guesses a value that turns `path` on or off, from its default and its name. */
  private turn(path: string, isOn: boolean): Switch {
    const current = this.defaultOf(path);
    if (isSet(current) === isOn) return { path, value: isOn && current, isChange: false };

    const change = (value: unknown, at = path): Switch => ({ path: at, value, isChange: true });
    if (Array.isArray(current)) return change(isOn ? [{ name: this.unknown }] : []);

    // Helm merges maps, so only null empties one.
    if (!isOn) return change(current === true ? false : null);

    // A budget needs a real field, not a made-up one: it gets `maxUnavailable` below.
    const isBudget = /(?:budget|pdb)$/i.test(path);
    if (current instanceof Object && !isBudget) return change({ [this.unknown]: this.unknown });
    if (current === false || /(?:enabled?|create)$/i.test(path)) return change(true);
    if (/(?:minAvailable|maxUnavailable)$/.test(path)) return change(1);
    if (current === 0 || /replica(?:s|Count)$/i.test(path)) return change(2);
    return isBudget ? change(1, `${path}.maxUnavailable`) : change(this.unknown);
  }
}

const isOptionalPart = ({ path, value, isChange }: Switch): boolean =>
  !isChange || (value === true && /enabled$/i.test(path));

function parse(code: string): Term[] {
  const open: Term[][] = [[]];
  const plain = code
    .slice(0, MAX_CONDITION_LENGTH)
    .replace(/^[^"]*:=/, '')
    .replace(
      /\b(?:index|get|hasKey) +([$\w.]+)((?: +"[\w-]+")+)/g,
      (_, map: string, keys: string) => [map, ...(keys.match(/[\w-]+/g) ?? [])].join('.'),
    )
    .replace(/\(+([$\w.]+(?:\)\.[\w.]+)+)/g, (all, chain: string) => {
      // `(.Values.a).b` is `.Values.a.b`.
      const closed = chain.split(')').length - 1;
      return all.slice(closed).replaceAll(')', '');
    });
  for (const [word] of plain.matchAll(/"[^"]*"|[()|]|[^\s()|]+/g)) {
    const term = word === ')' && open.length > 1 ? open.pop() : word;
    if (term === '(') open.push([]);
    else open.at(-1)?.push(term ?? word);
  }

  return open[0] ?? [];
}

/**
 * Chooses the conditional keys to turn on in the next render, so that their values do not conflict.
 * Values that are `true` or a number come first and alone: another mode or an invented value may break
 * or replace other objects. An object that stayed off gets a second try, since another's value may be
 * the cause.
 */
export function nextGuards(waiting: readonly Guard[], tried: readonly Guard[]): Guard[] {
  const open = waiting.filter(({ switches }) => switches.some(({ isChange }) => isChange));
  const fresh = open.filter((guard) => !tried.includes(guard));
  const plain = fresh.filter(({ switches }) => switches.every(isPlain));
  const again = open.filter(
    (guard) => guard.key.kind && tried.filter((each) => each === guard).length === 1,
  );
  const chosen = new Map<string, string>();
  return (tried.length === 0 && plain.length > 0 ? plain : [...fresh, ...again]).filter(
    ({ switches }) => {
      const wishes = switches.map(({ path, value }) => [path, JSON.stringify(value)] as const);
      if (wishes.some(([path, value]) => (chosen.get(path) ?? value) !== value)) return false;

      for (const [path, value] of wishes) chosen.set(path, value);
      return true;
    },
  );
}

/** A values file with the changes. */
export function valuesFile(switches: readonly Switch[]): string {
  type Values = Record<string, unknown>;
  const root = Object.create(null) as Values;
  for (const { path, value } of switches.filter(({ isChange }) => isChange)) {
    const keys = path.split('.');
    const last = keys.pop() ?? '';
    const copy = (at: Values, key: string): Values =>
      (at[key] = Object.assign(
        Object.create(null),
        typeof at[key] === 'object' && at[key],
      ) as Values);
    keys.reduce(copy, root)[last] = value;
  }

  return JSON.stringify(root);
}
