import { describe, expect, it } from 'vitest';
import { MAX_TITLE_WORDS } from '#protocol/wording/cardText';
import { describeStatedCause } from '#diagnosis/questions/wording/describeCause';
import { ANSWERED } from '#diagnosis/reasons/details';
import { REASONS } from '#diagnosis/reasons/reasons';

const MAX_STEP_LENGTH = 100;

describe('the card of a stated reason', () => {
  it.each(REASONS)('has a short title and one line of advice for $id', (reason) => {
    const details = [undefined, ...(reason.details ?? []).map(([, words]) => words)];
    const cases = ['', 'policy.example.com'].flatMap((name) =>
      details.map((detail) => ({ name, detail })),
    );
    for (const { name, detail } of cases) {
      const episode = { since: 1, until: 2, isFromStart: false, isToEnd: false };
      const { title, nextStep, figures } = describeStatedCause(
        {
          kind: 'stated',
          stated: { reason, name, detail },
          symptom: undefined,
          lines: 3,
          episode,
          effects: [],
        },
        {
          usualMs: () => undefined,
          meanMs: ({ meanMs }) => meanMs,
          resource: () => '',
          stated: () => name,
          mayQuote: false,
          when: () => '',
          time: String,
        },
      );
      expect(title.split(' ').length).toBeLessThanOrEqual(MAX_TITLE_WORDS);
      expect(nextStep.length).toBeLessThanOrEqual(MAX_STEP_LENGTH);
      if (reason.webhook && name !== '') {
        expect(nextStep.includes('certificate')).toBe(![undefined, ANSWERED].includes(detail));
      }
      expect(figures).toEqual(['3 lines of the log say so']);
    }
  });
});
