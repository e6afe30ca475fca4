/**
 * Node.js flags for test runners and checkers; the processes that tests start run without them. Tests run a lot of
 * code only briefly, on cores that are all busy, so inlining and parallel garbage collection cost more CPU
 * time than they save. Do not add heap sizes: they override the memory limits of worker threads.
 */
export const v8Flags = ['--no-turbo-inlining', '--single-threaded-gc'];

const FEWER_COLLECTIONS = [
  // Otherwise every 64 MB of buffers start a full collection.
  '--external-memory-accounted-in-global-limit',
  '--heap-growing-percent=150',
  '--no-memory-reducer',
  '--no-compact',
  '--no-flush-bytecode',
];

/**
 * More flags for a process that runs hundreds of test files, whose full collections are slow. Node.js
 * refuses to start with a flag that its V8 does not know, so only the release that we tried gets them.
 */
export const sharedHeapFlags = process.versions.node.startsWith('26.') ? FEWER_COLLECTIONS : [];
