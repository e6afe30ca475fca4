/** Advice that both `audit` and `metrics` give. It must fit a named client and an unknown one. */
export const ADVICE = {
  renewLess: 'Renew Leases less often, or hold fewer.',
  fixEvents: 'Read a few of these Events, and fix what they report.',
  recordLess: 'Record fewer Events, and count repeats in one Event.',
  writeChanges: 'Write only when something has changed, and limit the rate.',
  useInformer: 'Read from an informer, or poll less often.',
  closeWatches: 'Close the watches that are no longer needed, or share one informer.',
  keepWatches: 'Keep watches open, and wait before opening one again.',
  resumeWatch: 'Keep one watch open, and resume it from the last resourceVersion.',
  listAgain: 'After 410 Gone, list again and go on from the new resourceVersion.',
} as const;
