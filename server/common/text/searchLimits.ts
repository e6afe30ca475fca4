/** Why a search inside objects may miss a text that the user has seen. */
export const SEARCH_LIMITS =
  'Letter case counts, and the field names of metadata and of built-in kinds are not searched.';
