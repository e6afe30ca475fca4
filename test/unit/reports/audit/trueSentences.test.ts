/** What `audit` says about failures agrees with what the log states. */
import { describe, expect, it } from 'vitest';
import { atRest, auditHabits, type Habit } from './traffic';

const END = 600;

const reportOn = async (...habits: Habit[]) =>
  (await auditHabits([...atRest(END), ...habits])).report;

describe('a list that is logged with 200', () => {
  const lists = { program: 'heron', request: 'list /api/v1/pods', to: 300, every: 100 };

  it('may have failed if it took longer than the default time limit', async () => {
    const { health } = await reportOn({ ...lists, ms: 75_000 });
    expect(health).toContainEqual({
      status: 'unknown',
      text: 'lists over 60 s were probably cut off',
    });
    expect(health.map(({ text }) => text)).not.toContain('none failed');
  });

  it('has not failed if it ended before that limit', async () => {
    const { health } = await reportOn({ ...lists, ms: 55_000 });
    expect(health).toContainEqual({ status: 'healthy', text: 'none failed' });
  });
});
