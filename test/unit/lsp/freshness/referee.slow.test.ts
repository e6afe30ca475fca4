import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { bySize } from '#test/testSize';
import { EVENTS, findStaleAnswers } from './referee';

const { seed = 1 } = fc.readConfigureGlobal();

it.each(['context', 'demo', 'backup'] as const)(
  'answers on a %s as a new language server does, whatever has changed',
  async (kind) => {
    for (let round = 0; round < bySize(1, 3); round++) {
      const [first] = await findStaleAnswers(kind, seed + round, 2 * EVENTS.length);
      expect(first?.old, `${first?.action} after: ${first?.events.join('; ')}`).toEqual(
        first?.fresh,
      );
    }
  },
  600_000,
);
