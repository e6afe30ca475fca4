/** What `audit` says about failures agrees with what the log states. */
import { describe, expect, it } from 'vitest';
import { programTable } from '#diagnosis/audit/auditTables';
import { atRest, auditHabits, START, type Habit } from './traffic';

const END = 600;
const SHOP = '/api/v1/namespaces/shop';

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
    expect(health.map(({ text }) => text)).not.toContain('no requests failed');
  });

  it('has not failed if it ended before that limit', async () => {
    const { health } = await reportOn({ ...lists, ms: 55_000 });
    expect(health).toContainEqual({ status: 'healthy', text: 'no requests failed' });
  });
});

describe('failures that stop before the log ends', () => {
  const failing = { program: 'wren', request: `get ${SHOP}/services/web`, more: { code: 500 } };

  it('are over if the client tried far more often than the silence since', async () => {
    const { episodes } = await reportOn({ ...failing, from: 510, to: 556, every: 0.5 });
    expect(episodes[0]).toMatchObject({ kind: 'incident', isOngoing: false });
    expect(episodes[0]?.until).toBe(START + 555_500);
  });

  it('go on if the client may only be backing off', async () => {
    const { episodes } = await reportOn({ ...failing, from: 196, to: 557, every: 30 });
    expect(episodes[0]).toMatchObject({ kind: 'incident', isOngoing: true });
  });
});

it('does not call two different counts "refused"', async () => {
  const gets = { request: `get ${SHOP}/secrets/token`, to: END, every: 2 };
  const { health, total } = await reportOn(
    { ...gets, program: 'wren', more: { code: 403 } },
    { ...gets, program: 'heron', more: { code: 404 } },
  );
  expect(total.refused).toBe(600);
  expect(health.at(-1)?.text).toMatch(/^300 requests denied with 401 or 403 /);
});

it.each([
  [404, /^heron lists .*; all got 404$/],
  [200, /^heron lists [^;]*$/],
])('says on the line of a burst whether its requests got %d', async (code, cause) => {
  const request = 'list /apis/example.org/v1/namespaces/shop-#/dials';
  const burst = { program: 'heron', request, from: 300, to: 340, every: 0.02, copies: 2000 };
  const { episodes } = await reportOn({ ...burst, ms: 10, more: { code, user: 'heron' } });
  expect(episodes[0]?.cause).toMatch(cause);
});

describe('a client that sets a timeout', () => {
  const client = { program: 'wren', from: 300, to: 400, every: 2 };
  const request = `get ${SHOP}/services/web?timeout=500ms`;

  it.each([495, 503])('sees that limit if it ends requests after %d ms', async (ms) => {
    const { findings, episodes } = await reportOn({ ...client, request, ms, more: { code: 504 } });
    expect(findings[0]?.title).toBe('wren reaches its own timeout of 500 ms');
    expect(episodes[0]?.cause).toBe('wren reaches its own timeout of 500 ms');
  });

  it('sees that limit on a card about slow answers', async () => {
    const slow = { request: `get ${SHOP}/services/web?timeout=2s`, ms: 2003, more: { code: 504 } };
    const { findings } = await reportOn({ ...client, ...slow });
    expect(findings[0]?.figures).toContain('wren reaches its own timeout of 2.0 s');
  });

  it('gets server errors if they come before that limit', async () => {
    const { findings } = await reportOn({ ...client, request, ms: 5, more: { code: 500 } });
    expect(findings[0]?.title).toBe('wren gets server errors or no answer');
  });

  it('is not said to reach that limit if a 500 comes just before it', async () => {
    const slow = { request: `get ${SHOP}/services/web?timeout=32s`, ms: 30_000 };
    const { findings } = await reportOn({ ...client, ...slow, more: { code: 500 } });
    expect(findings).not.toEqual([]);
    expect(JSON.stringify(findings)).not.toContain('own timeout');
  });

  it('sees that limit if it cuts off lists, which have an end in the log', async () => {
    const lists = { ...client, request: 'list /api/v1/pods?timeout=2s', ms: 2003 };
    const { findings } = await reportOn(lists);
    expect(findings[0]?.summary).toContain('its own timeout of 2.0 s');
    expect(findings[0]?.evidence).toContain('Of these, 50 were cut off.');
  });
});

describe('slow answers that nothing explains', () => {
  const ms = (second: number): number =>
    second >= 300 && second < 400 && second % 3 < 1 ? 2500 : 4;
  const clients = ['wren', 'heron', 'crane', 'swift', 'finch'].map((program, i): Habit => {
    const request = `${i % 2 ? 'update' : 'get'} /api/v1/namespaces/${program}/${['services', 'secrets', 'pods', 'configmaps', 'endpoints'][i]}/web`;
    return {
      program,
      request,
      to: END,
      every: 1,
      ms,
      more: { user: program, address: `10.1.0.${i}` },
    };
  });
  const titleWith = async (leaseMs: Habit['ms']) => {
    const habits = [atRest(END, 50, leaseMs)[0]!, ...clients];
    return (await auditHabits(habits)).report.findings[0]?.title;
  };

  it("are not blamed on etcd if none of Kubernetes' components was slow", async () => {
    expect(await titleWith(4)).toMatch(/^Only \w+ from clients other than Kubernetes' components/);
  });

  it("are blamed on etcd if Kubernetes' components were slow too", async () => {
    expect(await titleWith(ms)).toMatch(/^etcd.* is probably slow$/);
  });

  it('are not blamed on etcd if only the requests in one namespace were slow', async () => {
    const inShop = clients.map((each) => ({
      ...each,
      request: each.request.replace(each.program, 'shop'),
    }));
    const elsewhere = clients.map((each) => ({ ...each, every: 0.25, ms: 4 }));
    const { findings } = await reportOn(...inShop, ...elsewhere);
    expect(findings[0]?.contrast?.traits).toEqual([{ kind: 'namespace', values: ['shop'] }]);
    expect(findings[0]?.title).toBe('Only requests in the namespace shop are slow');
  });

  it('are not blamed on etcd if all reads of one resource were slow, and nothing else', async () => {
    const slowMs = (second: number): number => (second >= 300 && second < 400 ? 2500 : 4);
    // No other request runs in the same seconds as these.
    const secrets = { request: `get ${SHOP}/secrets/web`, from: 1, to: END, every: 2, ms: slowMs };
    const { findings } = (
      await auditHabits([
        atRest(END, 5)[0]!,
        { program: 'wren', request: `get ${SHOP}/services/web`, to: END, every: 2 },
        { ...secrets, program: 'wren' },
        { ...secrets, program: 'kubelet' },
      ])
    ).report;
    expect(findings[0]?.title).toBe('Only requests for Secrets are slow');
  });

  it.each([0.01, 0.03])(
    'are blamed on etcd if its stalls catch a batch (every %d s) and the Leases of those moments',
    async (every) => {
      const stalled = (second: number): number =>
        second >= 300 && second < 330 && second % 10 < 2 ? 2500 : 4;
      const request = `create ${SHOP}/configmaps/sheet-#`;
      const batch = { program: 'wren', request, from: 310, to: 312, every, copies: 1000, ms: 2500 };
      const { findings } = (await auditHabits([atRest(END, 20, stalled)[0]!, batch])).report;
      expect(findings[0]?.title).toMatch(/^etcd.* is probably slow$/);
    },
  );
});

it("says on a client's card when the harm began, if that was later than its load", async () => {
  const more = { flow: 'shared/tools' };
  const { findings, episodes } = await reportOn(
    { program: 'hog', request: 'list /api/v1/pods', from: 300, to: 500, every: 2, ms: 2400, more },
    {
      program: 'wren',
      request: `get ${SHOP}/services/web`,
      from: 325,
      to: 500,
      every: 1,
      more: { ...more, code: 429 },
    },
  );
  expect(findings[0]?.when).toMatch(/^10:05:00–/);
  expect(episodes[0]?.since).toBe(START + 325_000);
  expect(findings[0]?.figures).toContain(
    '175 requests from wren got 429 in the shared priority level shared, starting at 10:05:25',
  );
});

it('does not count lists of over a second as slow, when it says who suffered', async () => {
  const lists = { request: 'list /api/v1/pods', from: 300, to: 500, every: 10 };
  const { findings } = await reportOn(
    { ...lists, program: 'heron', ms: 35_000 },
    { ...lists, program: 'wren', ms: 2000 },
  );
  expect(findings[0]?.contrast?.text).toMatch(
    /^20 of 20 requests from heron were slow, compared with 0 of \d+ other requests$/,
  );
});

describe('a file of only traces', () => {
  const slow = { request: `get ${SHOP}/services/web`, program: 'wren', every: 1, ms: 4000 };
  const traces = { ...slow, more: { slowLog: 'trace', code: undefined } } as const;

  it('does not show that its only incident began earlier or goes on', async () => {
    const { findings, episodes, headline } = (await auditHabits([{ ...traces, to: 40 }])).report;
    expect(findings).toMatchObject([
      { when: '10:00:00–10:00:39 UTC, end unknown', isFromStart: false, isOngoing: false },
    ]);
    expect(episodes).toMatchObject([{ isOngoing: false }]);
    expect(headline).toContain('from 10:00:00 to 10:00:39 UTC');
  });

  it('differs from a log that has fast requests too', async () => {
    const { findings } = await reportOn({ ...slow, from: END - 40, to: END });
    expect(findings[0]?.when).toBe('since 10:09:20 UTC, ongoing');
  });
});

describe('a count of writes', () => {
  const updates = { program: 'wren', request: `update ${SHOP}/secrets/key`, to: 60, every: 2 };
  const tableOf = async (...habits: Habit[]) =>
    JSON.stringify(programTable((await auditHabits(habits)).report));

  it('says that it leaves out those that failed', async () => {
    const table = await tableOf(updates, { ...updates, from: 1, every: 6, more: { code: 409 } });
    expect(table).toContain('"Accepted writes"');
    expect(table).toContain('shop/key with 30 accepted write requests');
  });

  it('does not claim success if the log has no statuses', async () => {
    const table = await tableOf({ ...updates, more: { slowLog: 'trace', code: undefined } });
    expect(table).toContain('shop/key with 30 write requests');
    expect(table).not.toMatch(/accepted|at least/i);
  });
});

it.each([
  ['/api/v1/secrets', true],
  [`${SHOP}/secrets`, false],
  ['/api/v1/secrets?fieldSelector=metadata.namespace%3Dshop', false],
  ['/api/v1/nodes', false],
])('advises fewer namespaces after 403 for %s: %s', async (path, isAdvised) => {
  const lists = { program: 'heron', request: `list ${path}`, to: END, every: 0.5 };
  const { findings } = await reportOn({ ...lists, more: { code: 403 } });
  expect(findings[0]?.nextStep).toMatch(/^Check its credentials/);
  expect(findings[0]?.nextStep.includes('namespaces')).toBe(isAdvised);
});
