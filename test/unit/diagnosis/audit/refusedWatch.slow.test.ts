/** A client that may list some objects, but not watch them. */
import { describe, expect, it } from 'vitest';
import type { AuditReport } from '#protocol/reports/audit';
import { reasonOfAnswer } from '#diagnosis/reasons/findReason';
import { atRest, auditHabits, type Auditing, type Habit } from './traffic';

const END = 600;
const SECRETS = '/api/v1/secrets';
const USER = 'system:serviceaccount:tools:keeper';
const OTHER = { user: 'system:serviceaccount:mill:keeper' };
const GRANT =
  'If it should have the objects that it lists, grant its account "watch" on them. Otherwise stop the client.';
const inNamespace = (name: string): string => `/api/v1/namespaces/${name}/secrets`;

const FORBIDDEN = {
  code: 403,
  stated: reasonOfAnswer({
    code: 403,
    uri: SECRETS,
    message: `secrets is forbidden: User "${USER}" cannot watch resource "secrets"`,
  }),
};

type Changes = Partial<Habit> & { readonly path?: string; readonly query?: string };

const lists = ({ path = SECRETS, query = '', more, ...rest }: Changes = {}): Habit => ({
  program: 'keeper',
  request: `list ${path}?resourceVersion=7${query}`,
  to: END,
  every: 10,
  ms: 900,
  more: { user: USER, ...more },
  ...rest,
});
const watches = ({ path = SECRETS, query = '', more, ...rest }: Changes = {}): Habit => ({
  program: 'keeper',
  request: `watch ${path}?watch=true&resourceVersion=8${query}`,
  from: 1,
  to: END,
  every: 10,
  more: { user: USER, ...FORBIDDEN, ...more },
  ...rest,
});
const informer = (changes?: Changes): Habit[] => [lists(changes), watches(changes)];
const WORKS = { code: 200, stated: undefined, stage: 'ResponseStarted' } as const;

const reportOn = async (habits: Habit[], how?: Auditing): Promise<AuditReport> =>
  (await auditHabits([...atRest(END), ...habits], how)).report;
const cardOf = async (habits: Habit[], how?: Auditing) =>
  (await reportOn(habits, how)).findings.find(({ kind }) => kind === 'refused');

describe('one card', () => {
  it('has the refused watches, the lists and the cure', async () => {
    const { findings, episodes, programs } = await reportOn(informer());
    expect(findings).toMatchObject([
      {
        kind: 'refused',
        reason: 'missing-permission',
        title: 'keeper lacks the permission to watch Secrets, and keeps listing them',
        figures: ['60 watches got 403', '60 lists of Secrets succeeded'],
        nextStep: GRANT,
      },
    ]);
    expect(findings[0]?.trace?.requests.map(({ request }) => request.split(' ')[0])).toEqual([
      'watch',
      'list',
    ]);
    expect(episodes).toMatchObject([{ cause: findings[0]?.title }]);
    expect(programs[0]?.rows[0]).toMatchObject({ verb: 'list', advice: GRANT });
  });

  it("counts an informer's first list, but points only to those that repeat", async () => {
    const first = lists({ request: `list ${SECRETS}?limit=500&resourceVersion=0`, every: END });
    const card = await cardOf([first, ...informer()]);
    expect(card?.figures[1]).toBe('61 lists of Secrets succeeded');
    expect(card?.trace?.requests).toHaveLength(2);
  });

  it('has the bytes if the sizes of all lists are known', async () => {
    const how = { keys: { secrets: 1000 } };
    expect((await cardOf(informer(), how))?.figures[1]).toMatch(
      /^60 lists of Secrets succeeded \(about \d+ MB as JSON\)$/,
    );

    const both = [...informer(), ...informer({ path: '/api/v1/configmaps' })];
    expect((await cardOf(both, how))?.figures[1]).toMatch(/^120 lists of \w+ and \w+ succeeded$/);
  });

  it('counts the kinds if it cannot name them', async () => {
    const all = ['secrets', 'pods', 'services'].flatMap((name) =>
      informer({ path: `/api/v1/${name}` }),
    );
    expect((await cardOf(all))?.figures).toEqual([
      '180 watches got 403',
      '180 lists of 3 kinds succeeded',
    ]);
  });

  it('counts the pages of a list once, and no failed list', async () => {
    const pages = lists({ request: `list ${SECRETS}?limit=500&continue=abc`, from: 0.5 });
    const failed = lists({ from: 5, every: 200, more: { code: 500 } });
    expect((await cardOf([...informer(), pages, failed]))?.figures[1]).toBe(
      '60 lists of Secrets succeeded',
    );
  });

  it('leaves out the lists of another account and of a namespace with a working watch', async () => {
    const shop = { path: inNamespace('shop') };
    const mill = { path: inNamespace('mill'), every: 100 };
    const habits = [
      ...informer(shop),
      lists(mill),
      watches({ ...mill, more: WORKS }),
      lists({ ...shop, every: 100, more: OTHER }),
    ];
    expect((await cardOf(habits))?.figures[1]).toBe('60 lists of Secrets succeeded');
  });

  it('links them in a namespace whose permission was granted later', async () => {
    const shop = { path: inNamespace('shop') };
    const habits = [
      ...informer({ ...shop, to: 300 }),
      watches({ ...shop, from: 400, every: 500, more: WORKS }),
    ];
    expect((await cardOf(habits))?.figures[1]).toBe('30 lists of Secrets succeeded');
  });

  it('counts the lists of its own episode', async () => {
    const works = watches({ from: 205, every: 500, more: WORKS });
    const habits = [...informer({ to: 200 }), works, lists({ from: 480 }), watches({ from: 481 })];
    const { figures = [] } = (await cardOf(habits)) ?? {};
    expect(Number.parseInt(figures[1] ?? '')).toBe(Number.parseInt(figures[0] ?? ''));
  });

  it('links them in a log without times', async () => {
    const { report } = await auditHabits(
      informer({ more: { receivedAt: undefined, stageAt: undefined } }),
    );
    expect(report.findings).toHaveLength(1);
    expect(report.findings[0]?.figures[1]).toBe('60 lists of Secrets succeeded');
  });

  it('links them if the client retries its watch without a pause', async () => {
    const card = await cardOf([lists({ ms: 5 }), watches({ every: 0.01, to: 200 })]);
    expect(card).toMatchObject({ nextStep: GRANT });
    expect(card?.figures).toContain('20 lists of Secrets succeeded');
  });

  it.each([
    ['a write', 'update /api/v1/namespaces/shop/configmaps/a', 'fails to update ConfigMaps'],
    ['a list of the same objects', `list ${SECRETS}?resourceVersion=7`, 'to list Secrets'],
  ])('keeps the title and the advice for %s that is refused too', async (_, request, title) => {
    const card = await cardOf([...informer(), watches({ request, every: 5 })]);
    expect(card?.title).toContain(title);
    expect(card?.facts).toEqual([
      'It lacks the permission to watch Secrets, and keeps listing them.',
    ]);
    expect(card?.figures).toContain('60 lists of Secrets succeeded');
    expect(card?.nextStep).toMatch(/^Check who sends it\. .* grant its account "watch"/);
  });

  it('is in the timeline, unless other requests are refused too', async () => {
    const causesOf = async (habits: Habit[]) =>
      (await reportOn(habits)).episodes.map(({ cause }) => cause);
    expect(await causesOf([lists({ ms: 5 }), watches({ every: 0.01, to: 200 })])).toContain(
      'keeper lacks the permission to watch Secrets, and keeps listing them',
    );

    const write = watches({ request: 'update /api/v1/namespaces/shop/configmaps/a', every: 5 });
    for (const habits of [[...informer(), write], [watches()]]) {
      expect(await causesOf(habits)).toEqual(['keeper: its account lacks the permission']);
    }
  });

  it('gives each of two such clients its own line in the timeline', async () => {
    const { episodes } = await reportOn([
      ...informer(),
      ...informer({ program: 'miller', more: OTHER }),
    ]);
    expect(episodes.map(({ cause }) => cause.split(' lacks')[0]).sort()).toEqual([
      'keeper',
      'miller',
    ]);
  });

  it('ranks as its lists would', async () => {
    const poller = lists({ program: 'poller', path: '/api/v1/pods', ms: 500 });
    const { findings } = await reportOn([poller, ...informer()]);
    expect(findings.map(({ program }) => program)).toEqual(['keeper', 'poller']);
  });

  it('hides the name of a custom resource with --anonymize', async () => {
    const report = await reportOn(informer({ path: '/apis/lamps.example.org/v1/wicks' }), {
      anonymize: true,
    });
    expect(report.findings[0]?.nextStep).toBe(GRANT);
    expect(JSON.stringify(report)).not.toMatch(/keeper|lamps|wicks/i);
  });
});

describe('a card for the lists', () => {
  it('advises the permission if the refusals are too few for a finding', async () => {
    const { findings } = await reportOn([
      lists({ every: 70, ms: 6000 }),
      watches({ from: 7, every: 70 }),
    ]);
    expect(findings).toMatchObject([
      { kind: 'apiServerLoad', facts: ['9 watches of these objects got 403.'], nextStep: GRANT },
    ]);
  });

  it('stays if they cause an incident', async () => {
    const during = { from: 300, to: 400, every: 1, more: { flow: 'tenants/tools' } };
    const victim = {
      ...during,
      program: 'wren',
      request: 'get /api/v1/nodes/a',
      more: { ...during.more, code: 429 },
    };
    const { findings } = await reportOn([lists({ ...during, ms: 2400 }), watches(during), victim]);
    expect(findings[0]).toMatchObject({
      kind: 'apiServerLoad',
      severity: 'error',
      nextStep: GRANT,
    });
  });

  it('stays for heavier lists of other objects', async () => {
    const { findings } = await reportOn([...informer(), lists({ path: '/api/v1/pods', every: 2 })]);
    expect(findings.map(({ kind }) => kind)).toEqual(['apiServerLoad', 'refused']);
    expect(findings[0]?.nextStep).not.toBe(GRANT);
    expect(findings[0]?.facts).toBeUndefined();
  });

  it('keeps its advice if most lists came long after the refusals', async () => {
    const { findings } = await reportOn([lists(), watches({ to: 120 })]);
    expect(findings.find(({ kind }) => kind === 'apiServerLoad')?.nextStep).toContain(
      'instead of listing again',
    );
  });
});

it('advises the permission for a component of Kubernetes too', async () => {
  const scheduler = { program: 'kube-scheduler', more: { user: 'system:kube-scheduler' } };
  const { programs } = await reportOn(informer(scheduler));
  expect(programs[0]?.rows[0]?.advice).toBe(GRANT);
});

it.each<[string, Habit[]]>([
  ['a Node', informer({ program: 'kubelet', more: { user: 'system:node:a' } })],
  ['an anonymous user', informer({ more: { user: 'system:anonymous' } })],
  ['an unknown user', informer({ more: { user: '' } })],
  ['two accounts', [lists({ more: OTHER }), watches()]],
  [
    'an account whose own watch works',
    [lists({ more: OTHER }), watches({ every: 300, more: { ...OTHER, ...WORKS } }), watches()],
  ],
  ['two programs', [lists({ program: 'poller' }), watches()]],
  ['two resources', [lists({ path: '/api/v1/pods' }), watches()]],
  ['two scopes', [lists({ path: inNamespace('shop') }), watches()]],
  [
    'two namespaces',
    [lists({ path: inNamespace('shop') }), watches({ path: inNamespace('mill') })],
  ],
  ['two selectors', [lists({ query: '&labelSelector=owner%3Dhelm' }), watches()]],
  ['two times', [lists({ to: 200 }), watches({ from: 300 })]],
  ['a single list', [lists({ every: END }), watches()]],
  ['one list of each copy', [lists({ copies: 12, to: 120 }), watches({ copies: 12 })]],
  [
    'one list in each namespace',
    ['a', 'b', 'c'].flatMap((name) => [
      lists({ path: inNamespace(name), every: END }),
      watches({ path: inNamespace(name) }),
    ]),
  ],
  [
    'one list in many pages',
    [
      lists({ every: END }),
      lists({ request: `list ${SECRETS}?limit=500&continue=abc` }),
      watches(),
    ],
  ],
  ['lists that are refused too', [lists({ more: FORBIDDEN }), watches()]],
  ['watches that get 410', [lists(), watches({ more: { code: 410, stated: undefined } })]],
  ['refused gets', [lists(), watches({ request: `get ${inNamespace('shop')}/a` })]],
])('links no lists to refused watches for %s', async (_, habits) => {
  const report = await reportOn(habits);
  expect(report.findings.map(({ kind }) => kind)).toContain('refused');
  expect(JSON.stringify(report)).not.toMatch(/grant its account|keeps listing/);
});
