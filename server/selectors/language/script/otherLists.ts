/** Finds the kubectl commands that list objects, and for which we have no price. */
import type { ShellWord } from '#common/shell/words';
import { parseFlags } from '../shell/flags';
import { KUBECTL_GET_FLAGS } from '../shell/kubectlFlags';
import { textOf } from './scriptCommands';
import { hasUnknown } from './scriptVariables';

export interface OtherList {
  readonly whyNot: string;
  /** It is a `kubectl describe`, which lists the Events of each object. */
  readonly listsEvents?: true;
}

const SELECTS =
  /^(?:-l|--(?:field-)?selector(?:=|$)|(?:-A|--all|--all-namespaces|--prune)(?:=true)?$)/;
/** Their `-l` sets labels or filters files, or they read no objects. */
const NEVER_SELECTS = /^(?:apply|auth|config|create|expose|kustomize|run)$/;
const ALWAYS_LISTS = /^(?:drain|top|cluster-info|rollout (?:history|undo))(?: |$)/;
/** Given a workload or a Service, these list its Pods to choose one. */
const CHOOSES_POD = /^(?:attach|exec|logs|port-forward) (?!(?:po|pods?)\/)[\w.]+\//;
const TYPE_WITHOUT_NAME = /^(?:edit|rollout \w+) [a-z.,]+$/;

/** kubectl's own commands, and those of oc that list nothing. Any other is a plugin. */
const KNOWN_VERB =
  /^(?:annotate|api-resources|api-versions|apply|attach|auth|autoscale|certificate|cluster-info|completion|config|cordon|cp|create|debug|delete|diff|drain|edit|exec|explain|expose|help|kustomize|label|login|logout|logs|options|patch|plugin|port-forward|project|proxy|replace|rollout|rsh|run|scale|set|taint|top|uncordon|version|wait|whoami)$/;

export const isKnownVerb = (verb: string): boolean => KNOWN_VERB.test(verb);

/** The arguments that kubectl reads itself. Those behind `--` are a container's command. */
export function ownArguments(words: readonly ShellWord[]): readonly ShellWord[] {
  const end = words.findIndex((word, i) => i > 0 && textOf(word) === '--');
  return end < 0 ? words : words.slice(0, end);
}

/** The words that are no flags, from the first one that is known. Empty if the command is a variable. */
export function commandWords(words: readonly ShellWord[]): string[] {
  const operands = parseFlags(ownArguments(words), KUBECTL_GET_FLAGS).operands.map(textOf);
  const verb = operands.findIndex((word) => !hasUnknown(word));
  return verb < 0 ? [] : operands.slice(verb);
}

/** Says what a kubectl command other than `get` lists. Undefined if it reads objects only by name, or none. */
export function findOtherList(words: readonly ShellWord[]): OtherList | undefined {
  const operands = commandWords(words);
  const [verb] = operands;
  const texts = ownArguments(words).map(textOf);
  if (verb === undefined) return undefined;

  if (verb === 'describe' && !texts.includes('--show-events=false')) {
    return {
      whyNot: 'kubectl describe can list Events from etcd, once for each object',
      listsEvents: true,
    };
  }

  const command = operands.join(' ');
  const maySelect = !NEVER_SELECTS.test(verb) || texts.includes('--prune');
  const lists =
    verb === 'describe' ||
    (maySelect && texts.some((word) => SELECTS.test(word))) ||
    [ALWAYS_LISTS, CHOOSES_POD, TYPE_WITHOUT_NAME].some((pattern) => pattern.test(command));
  return lists ? { whyNot: `kubectl ${verb} lists objects too` } : undefined;
}
