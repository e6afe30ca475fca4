/**
 * Node.js flags for test runners and checkers; the processes that tests start run without them. Tests run a lot of
 * code only briefly, on cores that are all busy, so inlining and parallel garbage collection cost more CPU
 * time than they save. Do not add heap sizes: they override the memory limits of worker threads.
 */
export const v8Flags = ['--no-turbo-inlining', '--single-threaded-gc'];
