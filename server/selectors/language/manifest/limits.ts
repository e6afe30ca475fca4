/** How much of a file is checked, and the messages where that ends. */
import { MAX_ALIASED_VALUES } from '../yaml/yamlTree';

export interface ManifestLimits {
  /** Maximum UTF-16 units to parse in one document. */
  readonly document: number;
  /** What the documents of a file may cost together, in UTF-16 units. */
  readonly file: number;
  /** Applies to each severity. */
  readonly diagnosticsPerDocument: number;
  readonly diagnosticsPerFile: number;
  readonly selectorsPerFile: number;
}

export const MANIFEST_LIMITS: ManifestLimits = {
  document: 2_000_000,
  file: 8_000_000,
  diagnosticsPerDocument: 1_000,
  diagnosticsPerFile: 5_000,
  selectorsPerFile: 10_000,
};

/** The fixed cost of each document, counted as this many extra UTF-16 units. */
export const COST_OF_DOCUMENT = 250;

/** The cost of each value reached through an alias. */
export const COST_OF_ALIASED_VALUE = 10;

export const FILE_TOO_LARGE =
  'Not checked from here on: the file is too large or has too many documents.';
export const DOCUMENT_TOO_LARGE = 'Not checked: this document is too large.';
export const TOO_DEEP = 'Not checked: this document is nested too deeply.';
export const TOO_MUCH = `Only partly checked: aliases expand this document to more than ${MAX_ALIASED_VALUES / 1000},000 values.`;
export const CONTROL_CHARACTER =
  'Remove this control character. yaml: control characters are not allowed';
export const SELECTOR_TOO_LONG = 'Not checked: this selector is too long.';
export const SCRIPT_TOO_LONG = 'Not checked: this script is too long.';
export const SCRIPT_TOO_DEEP = 'Only partly checked: this script is nested too deeply.';
