/** The longest timeout, in whole seconds. Node's timers fire at once beyond 2^31 - 1 ms. */
export const MAX_TIMER_MS = 2_147_483_000;
