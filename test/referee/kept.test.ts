/**
 * Replays the plans in kept/, whose differences were fixed, and checks that README.md lists them.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { etcdMissing } from '#test/etcd/etcdServer';
import { Cluster } from './cluster';
import { Court } from './court';
import { tell } from './enough';
import { Referee } from './match';
import { oracleMissing } from './oracle';
import { planFrom } from './replay';

const folder = join(import.meta.dirname, 'kept');
const names = readdirSync(folder).sort();

const page = readFileSync(join(import.meta.dirname, 'README.md'), 'utf8');

describe('README.md', () => {
  it('lists every kept plan', () => {
    expect(names.length).toBeGreaterThan(5);
    expect(names.filter((name) => !page.includes(`(kept/${name})`))).toEqual([]);
  });
});

describe.skipIf(oracleMissing() || etcdMissing('3.7'))(
  'a plan that once differed now matches upstream',
  () => {
    let court: Court;
    beforeAll(async () => {
      court = await Court.open('3.7');
      return () => court.close();
    });

    it.for(names)('%s', async (name, context) => {
      const { plan } = await planFrom(join(folder, name));
      const referee = new Referee(court.oracle, court.engine);
      await new Cluster(referee, plan, `kept${String(names.indexOf(name))}`).play();
      const { total } = referee.tally;
      expect(total).toBeGreaterThanOrEqual(plan.steps.length);
      tell(context, 'kept plans', 1);
    });
  },
);
