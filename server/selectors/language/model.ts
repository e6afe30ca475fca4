/**
 * What the checks know of a document: plain data with UTF-16 offsets, which may cross to another
 * thread. The language server and the command line both present it.
 */
import type { Operator, Span } from '#engine/kube/selectors/index';
import type { TextEncoding } from '#common/sourceText/encodeText';

/** Which objects a selector selects from. */
export interface SelectorTarget {
  /** As kubectl names it, such as `pods` or `deployments.apps`; undefined if unknown. */
  readonly resource: string | undefined;
  /** Undefined for all namespaces, or if unknown. */
  readonly namespace: string | undefined;
  /** The manifest sets no namespace. In the editor, `namespace` is then that of the open context. */
  readonly usesContextNamespace?: true;
  /** Where the selector of its namespaces is: the distance from this selector's anchor to that one's. */
  readonly namespacesAt?: number;
  /** In the editor, the only namespaces that it selects from, if they are known. */
  readonly namespaces?: readonly string[];
  /** Absent for the cluster that is open. */
  readonly cluster?: NamedCluster;
  /** A script's command may read any cluster or namespace, as with `-n $1`, so no count applies. */
  readonly isScopeUnknown?: true;
  /** It selects only among the Pods of some Nodes. The cluster's labels show a typo, but no count applies. */
  readonly isOnSomeNodes?: true;
}

/** The values of `--context` and, if it is given with it, `--kubeconfig`. */
export interface NamedCluster {
  readonly context: string;
  readonly kubeconfig?: string;
}

export interface SelectorRequirement {
  readonly kind: 'label' | 'field';
  readonly span: Span;
  readonly key: string;
  readonly operator: Operator;
  readonly values: readonly string[];
  /** A label without a value: `kubectl apply` drops it. */
  readonly isNull?: boolean;
  /** Absent if the key cannot be replaced on its own. */
  readonly keyLocation?: TextLocation;
  /** One for each value. Absent if they cannot be replaced on their own. */
  readonly valueLocations?: readonly TextLocation[];
}

/** A key or value that can be replaced. */
export interface TextLocation {
  readonly span: Span;
  /** How to escape a replacement for this text. */
  readonly encoding: TextEncoding;
}

/**
 * What an empty or missing selector selects. `own` is the object's own namespace. `spread` depends on
 * the release: see `EMPTY_SPREAD`.
 */
export type EmptyMeaning = 'all' | 'none' | 'own' | 'refused' | 'filled' | 'spread' | 'unknown';

export interface SelectorInfo {
  /** How it is written: as one text, as `matchLabels` and `matchExpressions`, as a plain map, or as terms for nodes. */
  readonly form: 'text' | 'object' | 'map' | 'terms';
  readonly span: Span;
  /** The position of the code lens: the selector's first key or text. */
  readonly anchor: Span;
  readonly target: SelectorTarget;
  readonly requirements: readonly SelectorRequirement[];
  /**
   * What it selects, as texts that kubectl takes; undefined while it has errors or holds parts that
   * a template fills in. Several are alternatives, as terms for nodes are.
   */
  readonly alternatives:
    readonly { readonly labels: string; readonly fields: string }[] | undefined;
  /** Whether all of it was read: without errors, and nothing in it that a template fills in. */
  readonly isComplete: boolean;
  readonly emptyMeaning: EmptyMeaning;
  /** A workload finds its own Pods with it, so no fix may respell it. */
  readonly isOfWorkload?: true;
  /** Its command also has a selector of the other kind, so a count is for the labels or the fields alone. */
  readonly countsOnly?: 'labels' | 'fields' | undefined;
}

/** Long work calls this regularly. It throws if the request was cancelled. */
export type ThrowIfCancelled = () => void;

export type CompletionKind =
  | 'labelKey'
  | 'labelOperator'
  | 'labelValue'
  | 'fieldName'
  | 'fieldOperator'
  | 'fieldValue'
  | 'resource'
  | 'namespace'
  | 'flag'
  | 'choice';

export interface CompletionContext {
  readonly kind: CompletionKind;
  /** The whole word at the cursor. A completion replaces only the part before the cursor. */
  readonly span: Span;
  /** The decoded text before the cursor. */
  readonly typed: string;
  readonly target: SelectorTarget;
  /** The key whose value or operator is asked for; empty for others. */
  readonly key: string;
  /** Items that the list already has, and that are not offered again. */
  readonly alreadyUsed: readonly string[];
  /** The labels that the selector already asks for. */
  readonly otherLabels?: readonly (readonly [key: string, value: string])[];
  /** In a selector that is one text, its other requirements as such a text. */
  readonly rest?: string;
  /** The fixed choices at this position, such as flags, fields or operators. */
  readonly choices: readonly CompletionChoice[];
  /** How to escape a completion at this position. */
  readonly encoding: TextEncoding;
  /** Appended to a completion unchanged, such as the missing colon of a key. */
  readonly suffix?: string;
  /** The end of each completion that already follows the cursor, such as braces that the editor closed. */
  readonly closing?: string;
  /** The schema of query documents, by which other extensions complete, says the same. */
  readonly isInSchema?: boolean;
}

export interface CompletionChoice {
  readonly text: string;
  /** One short line. */
  readonly detail: string;
  /** Replaces the context's suffix for this choice. */
  readonly suffix?: string;
}
