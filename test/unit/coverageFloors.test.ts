import { expect, it } from 'vitest';
import { folderCoverage } from '../coverage/floors.mjs';

const file = (covered: number, total: number) => ({ branches: { covered, total } });

it('adds up the files in and below a folder, on any system, and no others', () => {
  const summary = {
    total: file(10, 1010),
    '/clone/server/serve/read.ts': file(1, 2),
    'C:\\clone\\server\\serve\\forms\\table.ts': file(8, 8),
    '/clone/server/served/other.ts': file(1, 1000),
  };
  expect(folderCoverage(summary, { 'server/serve': 90 })).toEqual([
    { folder: 'server/serve', covered: 9, total: 10, percent: 90, floor: 90, isTooLow: false },
  ]);
});

it('fails a folder that is just below its floor, or has moved', () => {
  const summary = { '/clone/server/serve/read.ts': file(8999, 10_000) };
  expect(folderCoverage(summary, { 'server/serve': 90, 'server/moved': 90 })).toMatchObject([
    { percent: 89.9, isTooLow: true },
    { percent: 0, isTooLow: true },
  ]);
});
