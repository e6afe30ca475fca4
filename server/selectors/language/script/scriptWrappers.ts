/** Finds the functions and arrays through which a script runs kubectl. We name their calls, and do not price them. */
import type { ShellWord } from '#common/shell/words';
import { kubectlIndex } from '../shell/kubectlSelectors';
import {
  commandWords,
  findOtherList,
  isKnownVerb,
  ownArguments,
  type OtherList,
} from './otherLists';
import { textOf, type ScriptCommand } from './scriptCommands';

interface Wrapper {
  /** Such as `the function kc`. */
  readonly title: string;
  /** The arguments that it gives to kubectl. */
  readonly words: readonly ShellWord[];
}

interface WrapperCall extends Wrapper {
  /** The word that names the function or array. */
  readonly callee: ShellWord;
}

const ARRAY_START = /(\w+)\+?=\([\s\\]*$/;
const MAX_ARRAY_START = 100;
const ARRAY_USE = /^"?\$\{(\w+)\[[@*]\]\}"?$/;
const ALL_ARGUMENTS = /\$\{?[@*]/;
/** After these words, the name of a function or array is no call. */
const NAMES_ONLY = /^(?:echo|printf|export|function|unset|declare|type|for)$/;
/** How many wrappers may call each other, if each is defined below its caller. */
const MAX_DEPTH = 3;

export class Wrappers {
  private readonly functions = new Map<string, Wrapper>();
  private readonly arrays = new Map<string, Wrapper>();
  /** The commands that only fill an array, or pass a function's arguments on. Their calls say what runs. */
  private readonly definitions = new Set<ScriptCommand>();

  constructor(
    commands: readonly ScriptCommand[],
    private readonly text: string,
  ) {
    for (let depth = 0; depth < MAX_DEPTH; depth++) {
      const known = this.functions.size + this.arrays.size;
      for (const command of commands) this.define(command);
      if (this.functions.size + this.arrays.size === known) break;
    }
  }

  isDefinition(command: ScriptCommand): boolean {
    return this.definitions.has(command);
  }

  /** The call of a wrapper in a command, with all arguments that kubectl may get. */
  callIn({ words, inFunction }: ScriptCommand): WrapperCall | undefined {
    // In `kubectl get deploy`, the resource is no call of a function `deploy`.
    const kubectl = kubectlIndex(words);
    const candidates = kubectl < 0 ? words : words.slice(0, kubectl + 1);
    for (const [at, callee] of candidates.entries()) {
      if (NAMES_ONLY.test(textOf(callee))) return undefined;

      const written = this.written(callee);
      const [, array = ''] = ARRAY_USE.exec(written) ?? [];

      // Within a function, its own name is its head, or the program that it wraps.
      const called = written === inFunction ? undefined : this.functions.get(written);
      const wrapper = this.arrays.get(array) ?? called;
      if (wrapper) return { ...wrapper, callee, words: [...wrapper.words, ...words.slice(at + 1)] };
    }

    return undefined;
  }

  private define(command: ScriptCommand): void {
    const { inFunction } = command;
    const at = kubectlIndex(command.words);
    const words = this.callIn(command)?.words ?? (at < 0 ? undefined : command.words.slice(at + 1));
    if (words === undefined || this.isDefinition(command)) return;

    const start = command.words[0]?.span.start ?? 0;
    const before = this.text.slice(Math.max(0, start - MAX_ARRAY_START), start);
    const [, array] = ARRAY_START.exec(before) ?? [];
    if (array !== undefined) {
      this.arrays.set(array, { title: `the array ${array}`, words });
      this.definitions.add(command);
      return;
    }

    if (inFunction === undefined) return;

    const own = ownArguments(words).filter((word) => command.words.includes(word));
    const passesAll = own.some((word) => ALL_ARGUMENTS.test(this.written(word)));
    const hasVerb = commandWords(words).length > 0;
    if (!passesAll && (hasVerb || own.length === 0)) return;

    this.functions.set(inFunction, { title: `the function ${inFunction}`, words });
    if (passesAll && !hasVerb) this.definitions.add(command);
  }

  private written({ span }: ShellWord): string {
    return this.text.slice(span.start, span.end);
  }
}

/** Says why a wrapper's call has no price. Undefined if it lists nothing. */
export function findWrappedList({ title, words }: Wrapper): OtherList | undefined {
  // A function may take an argument of its own before the verb, such as a namespace.
  const operands = commandWords(words);
  const reading = operands.find((word) => /^(?:get|events|describe)$/.test(word));
  const verb = reading ?? operands.find(isKnownVerb);
  const fromVerb = verb ? words.slice(words.map(textOf).indexOf(verb)) : words;
  const other = findOtherList(fromVerb) ?? findOtherList(words);
  if (other?.listsEvents) return other;

  // Without a known verb, the command is a variable or a plugin.
  const mayList = reading !== undefined || other !== undefined || verb === undefined;
  return mayList ? { whyNot: `it runs kubectl through ${title}` } : undefined;
}
