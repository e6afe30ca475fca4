import type { ThrowIfCancelled } from '../model';

/** A custom resource whose definition is known. */
export interface KnownCustomResource {
  readonly group: string;
  readonly plural: string;
  /** The resource's singular and short names, in lower case. */
  readonly otherNames: readonly string[];
  /** Undefined while only its name is known. */
  readonly namespaced: boolean | undefined;
  /** JSON paths of its selectable fields; undefined while only its name is known. */
  readonly selectablePaths: readonly string[] | undefined;
}

/** The kubeconfig context that the editor is connected to. */
export interface OpenContext {
  /** Undefined if it is not in the default kubeconfig, so that no query can name it. */
  readonly name: string | undefined;
  readonly namespace: string | undefined;
  /** The URL of its API server, once it is known. */
  readonly server?: string | undefined;
}

export interface QueryFileOptions {
  /** The namespace of all kubectl queries without `-n`. Otherwise that of `context`, or `default`. */
  readonly namespace?: string | undefined;
  readonly context?: OpenContext | undefined;
  /** What the queries run on, such as `the snapshot a.db`. */
  readonly source?: string;
  /** The URL of the API server that they run on. Otherwise that of `context`. */
  readonly server?: string | undefined;
  /** Storage root, for prefixes; `/registry` when absent. */
  readonly root?: string;
  /**
   * From the open connection. Other names are not errors, because the file may run on another
   * cluster.
   */
  readonly customResources?: readonly KnownCustomResource[];
  /** Suggest similar names for unknown ones, which is slow for very many. Default: true. */
  readonly suggests?: boolean;
  readonly throwIfCancelled?: ThrowIfCancelled;
  /** The text is a log or a terminal's output, so a command after a prompt is no query. */
  readonly isOutput?: boolean;
  /** An editor shows the file. Its Run all skips lines of shell or prose, so they get only a hint. */
  readonly isInEditor?: boolean;
}

/** In UTF-16 units. Longer files are not checked. */
export const MAX_FILE_LENGTH = 2 * 1024 * 1024;

/** In UTF-16 units. Longer requests are not checked. */
export const MAX_REQUEST_LENGTH = 256 * 1024;

/** Blocks of a file that are looked at. */
export const MAX_BLOCKS = 10_000;

/** UTF-16 units of a YAML file: its parser takes much more time and memory for each. */
export const MAX_YAML_LENGTH = 256 * 1024;

export const MAX_QUERY_DIAGNOSTICS = 1000;

/** Comment lines that are marked; the grammar colours the others. */
export const MAX_COMMENT_LINES = 100_000;
