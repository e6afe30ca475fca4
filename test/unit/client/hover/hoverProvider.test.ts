import type { Position, TextDocument } from 'vscode';
import { describe, expect, it, vi } from 'vitest';
import { errorHover } from '#client/hover/errorHover';
import { TokenHovers } from '#client/hover/hoverProvider';
import { ADVICE_PAGES } from '#protocol/wording/errorAdvice';
import { languages, Range, Uri } from '#test/vscode/fake';
import { FakeServer, FakeSource } from '../support';

vi.mock('vscode', () => import('#test/vscode/fake'));

const { registerHoverProvider } = languages;

const token = Buffer.from('{"v":"meta.k8s.io/v1","rv":7,"start":"a"}').toString('base64url');

function setup({ isRunning = false, languages = ['yaml', 'log'] } = {}) {
  const server = Object.assign(
    new FakeServer({
      'etcdList/hoverToken': () => ({ markdown: 'facts', start: 3, end: 3 + token.length, token }),
    }),
    { isRunning },
  );
  const hovers = new TokenHovers(server, () => undefined);
  hovers.setLanguages(languages);
  const provider = registerHoverProvider.mock.lastCall?.[1];
  const at = (languageId: string, character: number, text = `a: ${token}`, path = '/a') =>
    [
      { languageId, uri: Uri.file(path), lineAt: () => ({ text }) } as unknown as TextDocument,
      { line: 4, character } as unknown as Position,
    ] as const;
  const hover = (languageId: string, character: number, text?: string) =>
    provider?.provideHover(...at(languageId, character, text), new FakeSource().token);
  return { server, hovers, hover, at };
}

describe('hovers of the extension host', () => {
  it('send the line to the server in every configured language while it is not running', async () => {
    const { server, hover } = setup();
    for (const languageId of ['yaml', 'log']) {
      expect(await hover(languageId, 5)).toMatchObject({
        contents: {
          value: 'facts',
          isTrusted: { enabledCommands: ['etcdList.inspectToken', 'etcdList.openStoredObject'] },
        },
        range: new Range(4, 3, 4, 3 + token.length),
      });
    }
    expect(server.asked).toHaveLength(2);
    expect(server.asked[0]?.params).toEqual({ line: `a: ${token}`, character: 5 });
  });

  it('do not start the server for text that cannot be a token', async () => {
    const { server, hover } = setup();
    expect(await hover('log', 1)).toBeUndefined();
    expect(await hover('log', 5, 'a: plain')).toBeUndefined();
    expect(server.asked).toEqual([]);
  });

  it("leave the server's own languages to it while it runs", async () => {
    const { server, hover } = setup({ isRunning: true, languages: ['yaml', 'log', 'markdown'] });
    expect(await hover('yaml', 5)).toBeUndefined();
    expect(server.asked).toEqual([]);
    expect(await hover('log', 5)).toBeDefined();
    expect(await hover('markdown', 5)).toBeDefined();
  });
});

describe('hovers on errors', () => {
  it.each([
    'etcdserver: mvcc: database space exceeded',
    'I0304 08:00:00.000000 1 request.go:697] Waited for 1.2s due to client-side throttling, not priority and fairness',
    '[-]etcd failed: reason withheld',
    'time="2026-03-04T08:00:00Z" level=error msg="Compact failed: failed to compact to revision 9: database is locked"',
  ])('explain %s without the server', async (line) => {
    for (const isRunning of [true, false]) {
      const { server, hover } = setup({ isRunning });
      expect(await hover('yaml', 5, line)).toBeDefined();
      expect(server.asked).toEqual([]);
    }
  });

  it.each([
    'Unauthorized',
    '  return new Response("Unauthorized", { status: 401 });',
    'case http.StatusUnauthorized: // Unauthorized',
    'Unauthorized copies are forbidden.',
    'We should avoid client-side throttling, not priority and fairness.',
    '## Slow SQL and what to do',
  ])('leave %s alone in prose and code', async (line) => {
    expect(await setup().hover('markdown', 5, line)).toBeUndefined();
  });

  it.each([
    ['log', 'skipped: HTTP 429: GET /api/v1/pods', true],
    ['markdown', '08:00:01 skipped: HTTP 429: GET /api/v1/pods', true],
    ['markdown', 'A busy server answers GET /api/v1/pods with HTTP 429.', false],
    ['log', '08:00:01 grpc: received message larger than max (5000000 vs. 4194304)', false],
  ])('in %s, explain %j: %s', async (language, line, isExplained) => {
    const hover = await setup().hover(language, 5, line);
    expect(hover !== undefined).toBe(isExplained);
    expect(JSON.stringify(hover ?? '').includes('Flow control rejects')).toBe(isExplained);
  });

  const DEADLINE = 'context deadline exceeded';
  it.each([
    [`08:00:01 charge failed: ${DEADLINE}`, false],
    [`Post "https://pay.example/api/v1/charges": ${DEADLINE}`, false],
    ['Post "https://pay.example/api/v1/charges": EOF', false],
    ['08:00:01 checkout: http: Handler timeout', false],
    ['08:00:01 Post-timeout activity', true],
    ['08:00:01 kube-apiserver: http: Handler timeout', true],
    [`08:00:01 cannot reach etcd: ${DEADLINE}`, true],
    [`pod=pay-0 namespace=shop statefulset=pay SELECT failed: ${DEADLINE}`, false],
    [`Mar  4 08:00:01 kube-worker-1 pay[7]: SELECT failed: ${DEADLINE}`, false],
    [`Mar  4 08:00:01 k8s-worker-1 pay[7]: SELECT failed: ${DEADLINE}`, false],
    [`{"log":"SELECT failed: ${DEADLINE}","kubernetes":{"pod_name":"pay-0"}}`, false],
    [`k8s.pod.name=pay-0 app.kubernetes.io/name=pay SELECT failed: ${DEADLINE}`, false],
    [`Mar  4 08:00:01 kube-worker-1 kubelet[7]: sync failed: ${DEADLINE}`, true],
    [`08:00:01 kube-scheduler: ${DEADLINE}`, true],
    [`Kubernetes cluster unreachable: ${DEADLINE}`, true],
    [`08:00:01 cannot connect to Kubernetes: ${DEADLINE}`, true],
    [`08:00:01 cannot create the k8s client: ${DEADLINE}`, true],
    [`Get "https://kubernetes:443/version": ${DEADLINE}`, true],
    [`source=kubernetes cluster=prod-k8s SELECT failed: ${DEADLINE}`, false],
    [`kubernetes: {pod: pay-0} SELECT failed: ${DEADLINE}`, false],
    [`Get "https://kubernetes.default.svc/version": ${DEADLINE}`, true],
    [`08:00:01 cannot update leases.coordination.k8s.io: ${DEADLINE}`, true],
    [`E0304 08:00:01.000000 1 sync.go:7] ${DEADLINE}`, true],
    [`client rate limiter Wait returned an error: ${DEADLINE}`, true],
    [`failed to list *v1.Node: ${DEADLINE}`, true],
    [`Get "https://10.0.0.1/api/v1/nodes": ${DEADLINE}`, true],
    [`Get "https://10.0.0.1/apis/example.com/v1/looms": ${DEADLINE}`, true],
  ])('explain a general Go error only beside a sign of Kubernetes: %s', async (line, isShown) => {
    expect((await setup().hover('log', 5, line)) !== undefined).toBe(isShown);
  });

  it('explain a bare error in a log or a text file', async () => {
    const line = 'Waited for 2s due to client-side throttling, not priority and fairness';
    for (const language of ['log', 'plaintext']) {
      expect(await setup().hover(language, 5, line)).toBeDefined();
    }
  });

  it('explain the slow step of a trace, and not that of the trace beside it', () => {
    const step =
      '["Call conversion webhook" custom-resource-definition:gadgets.example.com 900ms (08:00:00.100)]';
    const lines = [
      'Trace[1]: "List" (04-Mar-2026 08:00:00.000) (total time: 1000ms):',
      'Trace[2]: "List" (04-Mar-2026 08:00:00.000) (total time: 9000ms):',
      `Trace[1]: ${step}`,
      `Trace[2]: ${step}`,
    ];
    const lineAt = (line: number) => ({ text: lines[line] });
    const document = { languageId: 'markdown', lineCount: 4, lineAt } as unknown as TextDocument;
    const hasHover = lines.map((_, line) => errorHover(document, line) !== undefined);
    expect(hasHover).toEqual([true, false, true, false]);
  });

  it('link a command in the advice to its page', async () => {
    expect(
      await setup().hover('log', 5, 'etcdserver: mvcc: database space exceeded'),
    ).toMatchObject({
      contents: {
        value: expect.stringContaining(
          String.raw`[etcd\-list usage](command:etcdList.showUsage)`,
        ) as string,
      },
    });
  });

  it('show a name as text, and allow only the commands of our pages', async () => {
    const hover = await setup().hover('log', 5, 'failed calling webhook "www._a_.com": EOF');
    expect(hover).toMatchObject({
      contents: {
        value: expect.stringContaining(String.raw`www\.\_a\_\.com`) as string,
        isTrusted: { enabledCommands: [...ADVICE_PAGES.values()] },
      },
    });
  });
});

describe('hovers of the server', () => {
  it('are the only ones in a YAML file that has another language', async () => {
    const { hovers, at } = setup({ isRunning: true, languages: ['*'] });
    const inAnsible = (character: number) => at('ansible', character, `a: ${token}`, '/a.yml');
    expect(hovers.asksServer(...inAnsible(1))).toBe(true);
    expect(await hovers.provideHover(...inAnsible(5), new FakeSource().token)).toBeUndefined();
  });

  it('are requested at tokens in the configured languages, and wherever selectors can be', () => {
    const { server, hovers, at } = setup({ isRunning: true });
    expect(hovers.asksServer(...at('yaml', 5))).toBe(true);
    expect(hovers.asksServer(...at('yaml', 1))).toBe(true);
    expect(hovers.asksServer(...at('json', 5))).toBe(false);
    hovers.setLanguages(['json']);
    expect(hovers.asksServer(...at('yaml', 5))).toBe(false);
    expect(hovers.asksServer(...at('yaml', 1))).toBe(true);
    expect(hovers.asksServer(...at('json', 5))).toBe(true);
    // Manifests are written in JSON too.
    expect(hovers.asksServer(...at('json', 1))).toBe(true);
    expect(hovers.asksServer(...at('log', 1))).toBe(false);
    server.isRunning = false;
    expect(hovers.asksServer(...at('json', 5))).toBe(false);
  });

  it.each([['*'], ['log', '*'], ['*', 'yaml']])(
    'are requested in every language if the setting contains "*": %s',
    (...ids) => {
      const { hovers, at } = setup({ isRunning: true, languages: ids });
      for (const language of ['yaml', 'json', 'jsonc', 'etcdlist']) {
        expect(hovers.asksServer(...at(language, 5))).toBe(true);
      }
    },
  );

  it('are never requested together with those of the extension host', async () => {
    for (const isRunning of [true, false]) {
      const { hovers, hover, at } = setup({ isRunning, languages: ['yaml'] });
      const byServer = hovers.asksServer(...at('yaml', 5));
      const byHost = (await hover('yaml', 5)) !== undefined;
      expect([byServer, byHost]).toEqual([isRunning, !isRunning]);
    }
  });
});

describe('the setting', () => {
  it('replaces the registration, and removes it when no language is left', () => {
    const dispose = vi.fn();
    registerHoverProvider.mockReturnValueOnce({ dispose });
    const { hovers } = setup();
    expect(registerHoverProvider.mock.calls[0]?.[0]).toEqual([
      { language: 'yaml' },
      { language: 'log' },
    ]);
    hovers.setLanguages(['yaml', 'log']);
    expect(registerHoverProvider).toHaveBeenCalledOnce();
    hovers.setLanguages([]);
    expect(dispose).toHaveBeenCalledOnce();
    expect(registerHoverProvider).toHaveBeenCalledOnce();
  });
});
