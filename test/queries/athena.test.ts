/** The query for Athena on Trino, on which Athena is built: its rows must give the same diagnosis as the log. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { beforeAll, describe, expect, it } from 'vitest';
import { audit, logText, printQuery, START, verdict } from '#test/reports/countedLogs';
import { requireOrSkip } from '#test/requireOrSkip';
import { INCIDENTS } from '../incidents/incidents';
import { recordedLog } from '../incidents/recording';
import { findTrino } from './programs.mjs';
import { startTrino, type Trino } from './trinoServer';

const environment = findTrino();

describe.skipIf(requireOrSkip('Trino', environment, 'run node test/queries/get.mjs'))(
  'Trino',
  () => {
    let trino: Trino;
    beforeAll(async () => {
      trino = await startTrino(environment!);
      return () => trino.stop();
    });

    async function count(...flags: string[]) {
      const { csv, scannedRows } = await trino.run(await printQuery('athena', ...flags));
      return { report: await audit('-', csv), scannedRows };
    }

    it('counts the selected time, and scans less if it is absolute', async () => {
      await trino.load(logText(new Array<object>(10).fill({})));
      const absolute = await count('--since', new Date(START + 7000).toISOString());
      const relative = await count('--since', '3s');
      expect([absolute, relative]).toMatchObject([
        { report: { total: { requests: 3 } }, scannedRows: 30 },
        { report: { total: { requests: 3 } }, scannedRows: 60 },
      ]);
    });

    it("has totals over a long time, in CloudWatch's export to S3", async () => {
      const log = logText(new Array<object>(1440).fill({}), 60_000);
      await trino.load(log.replaceAll(/^\{/gm, '2026-03-04T08:00:00.000Z {'));
      expect((await count()).report).toMatchObject({ total: { requests: 1440 }, standouts: [] });
    });

    it.each(INCIDENTS)('gives the first finding of the log for $name', async (incident) => {
      const log = recordedLog(incident);
      await trino.load(gunzipSync(readFileSync(log)).toString());
      expect(verdict((await count()).report)).toEqual(verdict(await audit(log)));
    });
  },
);
