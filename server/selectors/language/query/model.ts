/** Queries as plain data with UTF-16 offsets. */
import type { Filters } from '#common/text/listFilters';
import type { Span } from '#engine/kube/selectors/index';
import type { CompletionContext, NamedCluster, SelectorInfo } from '../model';
import type { CodeAction } from '../diagnostics';
import type { Edit } from '#common/sourceText/span';
import type { DocumentAnalysis } from '../documentAnalysis';

export type QueryForm = 'kubectl' | 'get' | 'list' | 'yaml';

export type ContinueSource =
  | { readonly kind: 'none' }
  | { readonly kind: 'token'; readonly token: string }
  /** The token that the last list of an earlier query ended with; `index` counts the queries. */
  | { readonly kind: 'query'; readonly name: string; readonly index: number };

export type UnknownOption = 'limit' | 'selectors' | 'resourceVersion';

/** What a copied log line or a command shows besides the options of a list. */
export interface RequestRemarks {
  /** Options that the input does not show. Their values in the request are placeholders. */
  readonly unknown?: readonly UnknownOption[];
  /** A trace or etcd's log shows that etcd served it. A prefix is then the API server's range. */
  readonly hasReadEtcd?: true;
  /** A trace shows that the watch cache served it. */
  readonly hasReadCache?: true;
  /** The objects that a trace counted in the answer. */
  readonly sentObjects?: number;
  readonly logged?: LoggedRange;
  /** The API server sent it for itself, so nobody can make it cheaper. */
  readonly isOwn?: boolean;
  /** A DELETE of a collection: the API server lists the objects first. */
  readonly deleteCollection?: boolean;
  /** What kubectl does after the list. `explain` prices only the list. */
  readonly followedBy?: 'watch' | 'deletes';
  /** kubectl has `--sort-by`, so it ignores `--chunk-size`. */
  readonly isSorted?: true;
  /** kubectl prints only names or fields, as with `-o name`, and still downloads whole objects. */
  readonly printsPart?: true;
  /** The keys of kubectl's `-L`. */
  readonly labelColumns?: readonly string[];
}

/** What etcd's log says of the answer to a range. */
export interface LoggedRange {
  readonly keys: number;
  readonly bytes: number;
  /** The range has no values. */
  readonly isKeysOnly?: true;
  /** As Go prints a duration. */
  readonly took: string | undefined;
}

/** One request of a query file. Texts are decoded. */
export interface QueryRequest extends Filters, RequestRemarks {
  /** As kubectl names it, such as `pods` or `deployments.apps`; a prefix of keys begins with a slash. */
  readonly resource: string;
  /** Empty for all namespaces, and for a resource that is known to have none. */
  readonly namespace: string;
  /** The query names none, and the resource may turn out to have none. */
  readonly isNamespaceAssumed?: true;
  /** A decimal int64; empty or 0 for no limit, negative ones mean none as well. */
  readonly limit: string;
  readonly resourceVersion: string;
  readonly resourceVersionMatch: string;
  readonly continue: ContinueSource;
  /** Exactly one request, or pages of `limit` that are followed to the end, as kubectl does. */
  readonly paging: 'one' | 'toEnd';
  readonly readMode: 'auto' | 'pages' | 'stream';
  readonly skipUnreadable: boolean;
  /** The request gets one object by name; the field selector holds the name. */
  readonly named: boolean;
  /** A missing object is not an error (`--ignore-not-found`). */
  readonly mayBeMissing?: boolean;
  readonly cluster?: NamedCluster;
  /** It reads the namespace of `cluster`, which is not known here. */
  readonly usesContextNamespace?: true;
  /** The request is written as a watch; we run its initial list. */
  readonly watch: boolean;
  /** Absent unless a watch states it. */
  readonly sendInitialEvents?: boolean;
}

/** One block of a query file, or one document of a YAML one. */
export interface Query {
  /** From `# @name x` or the member `name`. */
  readonly name: string | undefined;
  /** The text after its `###`, if any. */
  readonly title?: string;
  /** Undefined where the block begins with none of the forms. */
  readonly form: QueryForm | undefined;
  readonly span: Span;
  /** The first word of the request, where its CodeLens appears. */
  readonly anchor: Span;
  /** Where the list ends, if it is only a part of a script's line. */
  readonly listEnd?: number;
  /** The line of the anchor, from 0. */
  readonly line: number;
  /** Undefined while it has errors. */
  readonly request: QueryRequest | undefined;
  /** The request, even if an API server would refuse it. Absent if nothing can be sent. */
  readonly sent?: QueryRequest;
  /** Set if a CRD has resolved the request: its resource and namespace without that CRD. */
  readonly unresolved?: Pick<QueryRequest, 'resource' | 'namespace'>;
  /** The message of its first error. */
  readonly problem?: string;
  /** The line is a command such as `kubectx`, after which the queries would read something else. */
  readonly changesTarget?: true;
  /** Why a run of the file stops before it: the line of an earlier query ends with such a command. */
  readonly stopReason?: string;
  /** What a run leaves out that may change the rows, such as `--as`, `--sort-by` or a URL's server. */
  readonly warnings?: readonly string[];
}

/** Kinds of words, for colours. */
export type SemanticTokenType =
  | 'keyword'
  | 'type'
  | 'parameter'
  | 'property'
  | 'operator'
  | 'string'
  | 'number'
  | 'variable'
  | 'comment';

/** A semantic token never spans lines. */
export interface SemanticToken {
  readonly span: Span;
  readonly type: SemanticTokenType;
}

export interface QuerySymbol {
  readonly name: string;
  /** The request, where `name` is not it; else empty. */
  readonly detail: string;
  readonly span: Span;
  readonly selectionSpan: Span;
}

/** What an editor and the command line ask of a file of queries. */
export interface QueryDocument {
  analyze(): DocumentAnalysis;
  /** One for each block that holds a request, in order. */
  queries(): readonly Query[];
  /** False if the file exceeds a limit, so that `queries` may lack some. */
  isComplete(): boolean;
  completionContextAt(offset: number): CompletionContext | undefined;
  /** The selectors of the query whose selector text is at this offset. */
  selectorAt(offset: number): SelectorInfo | undefined;
  /** Other ways to write the selector at an offset, each of which means the same. */
  codeActionsAt(offset: number): readonly CodeAction[];
  symbols(): readonly QuerySymbol[];
  /** One span for each block, without trailing blanks. */
  folds(): readonly Span[];
  semanticTokens(): readonly SemanticToken[];
  /** Edits of white space only, in document order. */
  format(): readonly Edit[];
}
