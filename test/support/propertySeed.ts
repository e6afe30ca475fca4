/** Property tests use a fixed seed, so that a commit always gets the same result. `PROPERTY_SEED` sets another. */
import * as fc from 'fast-check';

fc.configureGlobal({ seed: Number(process.env.PROPERTY_SEED ?? 1) });
