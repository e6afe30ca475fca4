/** What the search for a resource read, chose or skipped. `word` is what the user typed. */
export type LookupNotice =
  | { readonly kind: 'readingDefinition' }
  | {
      readonly kind: 'searching' | 'checkingShortName';
      readonly word: string;
      readonly definitions: number;
    }
  | ({ readonly kind: 'searchEnded'; readonly limitMiB: number } & SomeDefinitions)
  | ({ readonly kind: 'unreadableDefinitions' } & SomeDefinitions)
  | { readonly kind: 'noDefinition'; readonly name: string }
  /** An API server did not say which resources these groups have. `''` is the core group. */
  | { readonly kind: 'failedGroups'; readonly groups: readonly string[] }
  | { readonly kind: 'noColumns'; readonly name: string; readonly error: Error }
  | { readonly kind: 'encryptedDefinition'; readonly error: Error }
  | {
      readonly kind: 'resolved';
      readonly word: string;
      readonly name: string;
      /** A built-in resource that also matches, but that this cluster does not serve. */
      readonly unserved?: string;
    }
  | {
      readonly kind: 'alsoMatches';
      readonly word: string;
      readonly name: string;
      readonly byShortName: boolean;
    }
  /** kubectl would show the version `wanted`, converted by a webhook. */
  | {
      readonly kind: 'storedVersion';
      readonly name: string;
      readonly shown: string;
      readonly wanted: string;
    };

export interface SomeDefinitions {
  readonly count: number;
  readonly total: number;
  /** The full name of one definition. */
  readonly example: string;
}
