/** A wrong selector or token gets the same diagnosis, whichever way it comes in. */
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { runApp } from '#cli/app';
import { resultText } from '#cli/mcp/resultText';
import { ToolCall } from '#cli/mcp/toolCall';
import { TOOLS } from '#cli/mcp/tools';
import { verbatimText } from '#common/sourceText/mappedText';
import { explainLoggedError } from '#diagnosis/errorLines/explainErrors';
import { hoverToken } from '#lsp/tokens/tokenHover';
import { explainToken } from '#selectors/language/explainContinueToken';
import { tokenAdvice } from '#selectors/language/query/checks/repairToken';
import { checkSelectorText } from '#selectors/language/selectors/checkSelector';
import { builtInSelectableFields } from '#selectors/language/selectors/selectableFields';
import { startFakeCluster } from '#test/apiServer/fakeCluster';
import { keptContext } from './support';

const SNAPSHOT = `--snapshot=${join(import.meta.dirname, '../../../samples/shop.db')}`;

async function run(argv: string[], input = ''): Promise<{ code: number; text: string }> {
  const { context, rows, notes } = keptContext({
    stdin: Readable.from([Buffer.from(input)]),
    invocation: { program: 'etcd-list', argv },
  });
  const code = await runApp(argv, context, '1.0.0');
  return { code, text: [...notes, ...rows].join(' ').replace(/\s+/g, ' ') };
}

const printed = async (argv: string[], input = ''): Promise<string> =>
  (await run(argv, input)).text;

async function callTool(name: keyof typeof TOOLS, input: Record<string, unknown>): Promise<string> {
  const { context } = keptContext();
  const hasSource = name === 'run_list';
  const call = new ToolCall({
    plan: {
      command: 'mcp',
      source: hasSource ? 'snapshot' : undefined,
      connectionWords: hasSource ? [SNAPSHOT] : [],
      context: undefined,
      byteBudget: 2 ** 24,
      isDemo: false,
    },
    context,
    runApp: (argv, inner) => runApp(argv, inner, '1.0.0'),
    signal: context.signal,
    onProgress: () => undefined,
    findRoots: () => Promise.resolve([]),
  });
  const answer = await TOOLS[name].run(input, call).catch(String);
  return resultText({ answer, ...call.footer() }, {}).replaceAll('\\"', '"');
}

const FLAGS = {
  labelSelector: '--selector',
  fieldSelector: '--field-selector',
  continue: '--continue',
};
type Option = keyof typeof FLAGS;
type Way = (option: Option, value: string) => Promise<string> | string;

const uri = (option: Option, value: string): string =>
  `/api/v1/pods?${new URLSearchParams({ [option]: value }).toString()}`;

function serverError(option: Option, value: string): string {
  if (option === 'continue') return explainToken(value, undefined).upstreamError;
  const kind = option === 'labelSelector' ? 'label' : 'field';
  const checked = checkSelectorText(kind, verbatimText(value, 0), builtInSelectableFields('pods'));
  return checked.diagnostics[0]?.message ?? '';
}

/** kubectl quotes both selectors. A token shows only in a logged URL. */
function clientError(option: Option, value: string): string {
  const cause = serverError(option, value);
  if (option === 'continue') return `error: Get "https://192.0.2.7${uri(option, value)}": ${cause}`;
  const quoted = (name: Option): string => JSON.stringify(name === option ? value : '');
  return `Error from server (BadRequest): Unable to find "/v1, Resource=pods" that match label selector ${quoted('labelSelector')}, field selector ${quoted('fieldSelector')}: ${cause}`;
}

const WAYS: Record<string, Way> = {
  get: (option, value) => printed(['get', 'pods', SNAPSHOT, FLAGS[option], value]),
  explain: (option, value) => printed(['explain', 'pods', FLAGS[option], value]),
  'a pasted URL': (option, value) => printed(['explain', `GET ${uri(option, value)}`]),
  'a pasted error': (option, value) => printed(['explain', '-'], clientError(option, value)),
  'a query file': (option, value) =>
    printed(['run', '-', SNAPSHOT], `list pods ${FLAGS[option]} '${value}'\n`),
  'the hover of an error': (option, value) =>
    explainLoggedError(clientError(option, value))?.advice ?? '',
  "MCP's run_list": (option, value) =>
    callTool('run_list', { resource: 'pods', limit: 1, [option]: value }),
  "MCP's explain": (option, value) => callTool('explain', { query: clientError(option, value) }),
};

const TOKEN_WAYS: Record<string, Way> = {
  'token decode': (_, token) => printed(['token', 'decode', token]),
  'token check': (_, token) => printed(['token', 'check', token]),
  "MCP's decode_token": (_, token) => callTool('decode_token', { token }),
};

const hover: Way = async (_, token) => {
  const place = { line: `continue=${token}`, character: 12, before: '' };
  return (await hoverToken(place, undefined, new AbortController().signal))?.markdown ?? '';
};

const encode = (text: string): string => Buffer.from(text).toString('base64url');
const TOKEN = encode('{"v":"meta.k8s.io/v1","rv":48213,"start":"harbor/crane-17\\u0000"}');
const OTHER_SERVER = /kube.{1,5}apiserver would refuse.*another server may have made/i;
const ALL_WAYS = { ...WAYS, ...TOKEN_WAYS, 'the hover of a token': hover };

describe.each<[Option, string, RegExp, Record<string, Way>]>([
  ['labelSelector', 'dock in north', /Unexpected "north"|parenthes/i, WAYS],
  ['labelSelector', 'dock=a or dock=b', /have no OR/, WAYS],
  ['labelSelector', 'dock=north/2', /not a valid label value/, WAYS],
  ['labelSelector', 'dock="north"', /not a valid label value|quotes/, WAYS],
  ['labelSelector', 'dock>deep', /only with whole numbers/, WAYS],
  ['fieldSelector', 'status.phase in (Failed)', /have no sets/, WAYS],
  ['fieldSelector', 'spec.nodeName', /write field=value/, WAYS],
  ['fieldSelector', 'spec.nodename=pier', /use spec\.nodeName/, WAYS],
  ['continue', TOKEN.slice(0, 72), /cut off.*revision 48213/, ALL_WAYS],
  ['continue', `${TOKEN}=`, /token was altered/, ALL_WAYS],
  ['continue', encode('{"v":"example.com/v2","rv":7,"start":"a"}'), OTHER_SERVER, ALL_WAYS],
  // The hover cannot tell these from any other base64.
  ['continue', encode('{"offset":500}'), OTHER_SERVER, { ...WAYS, ...TOKEN_WAYS }],
  ['continue', encode('berth:500'), OTHER_SERVER, { ...WAYS, ...TOKEN_WAYS }],
])('%s %s', (option, value, diagnosis, ways) => {
  it.each(Object.entries(ways))('is diagnosed by %s', async (_, way) => {
    expect(await way(option, value)).toMatch(diagnosis);
  });
});

const WEB_TOKEN = `${encode('{"alg":"RS256"}')}.${encode('{"sub":"harbor-master"}')}.${encode('the signature')}`;

it.each([
  TOKEN,
  `"${TOKEN}",`,
  encode('{"v":"meta.k8s.io\\/v1","rv":7,"start":"a"}'),
  encode('{"v":"meta.k8s.io/v1","rv":0,"start":"a"}'),
  'two words',
  WEB_TOKEN,
])('does not suggest that another server made %s', (token) => {
  expect(tokenAdvice(token)).toBeUndefined();
});

it.each([TOKEN.slice(0, 40), encode('berth:500')])(
  'refuses %s without a revision',
  async (token) => {
    const { code, text } = await run(['token', 'decode', token]);
    expect(code).toBe(2);
    expect(text).toContain('invalid continue token: continue key is not valid');
    expect(text).not.toContain('revision');
  },
);

it('warns of an unknown format only if the token cannot go to an aggregated server', async () => {
  const crane = { apiVersion: 'harbor.example/v1', kind: 'Crane', metadata: { name: 'north' } };
  const context = `--kubeconfig=${(await startFakeCluster([crane])).kubeconfig}`;
  const get = (resource: string, source: string, token = encode('berth:500')) =>
    printed(['get', resource, source, '-oname', `--continue=${token}`]);
  const listed = await get('cranes', context);
  expect(listed).toContain('/north');
  expect(listed).not.toMatch(OTHER_SERVER);
  expect(await get('cranes', context, '$TOKEN')).toContain('variable was not set');
  expect(await get('pods', context)).toMatch(OTHER_SERVER);
  expect(await get('cranes', SNAPSHOT)).toMatch(OTHER_SERVER);
});

const GENERAL = 'Correct the request; ';
const UNPARSED = 'unable to parse requirement: x';

it.each([
  [clientError('labelSelector', 'dock in north'), 'dock in (north)'],
  [clientError('labelSelector', 'dock in (nor...'), GENERAL],
  [clientError('labelSelector', 'dock=a\\b'), GENERAL],
  [clientError('labelSelector', 'password=hunter2/x'), GENERAL],
  [`error: Get "${uri('labelSelector', 'dock in north')}": ${UNPARSED}`, 'dock in (north)'],
  [`error: Get "${uri('fieldSelector', 'dock\x07')}": ${UNPARSED}`, '\\x07'],
  [`error: ${UNPARSED}: Get "${uri('labelSelector', 'dock in (nor')}`, GENERAL],
  [`error: ${serverError('fieldSelector', 'spec.nodeName')}`, 'write field=value'],
  ['error: sendInitialEvents: Forbidden: it is forbidden for list', "request's sendInitialEvents"],
  ['error: resourceVersionMatch: Unsupported value: "x"', "request's resourceVersionMatch"],
  ['error: invalid resource version: x', "request's resource version"],
])('advises on only what this error shows: %s', (line, advice) => {
  expect(explainLoggedError(line)?.advice).toContain(advice);
});

it.each([
  'helm list -n harbor',
  'helm get values crane',
  'helm upgrade crane ./chart --install',
  'cranectl list -A',
  'kubectl describe pod crane',
  'kubectl describe pod get-crane',
])('says how to see the requests of %s', async (command) => {
  for (const words of [command.split(' '), [command], ['-']]) {
    const { code, text } = await run(['explain', ...words], command);
    expect(code).toBe(2);
    expect(text).toMatch(/If it only reads, .*-v 6 .*explain -.*Do not repeat a command/s);
  }
});

it.each([
  [['helm upgrade failed: etcdserver: mvcc: database space exceeded'], 'quota'],
  [['kubectl get'], 'fix its errors first'],
  [['helm list\nsomething odd'], 'does not know this text'],
])('does not mistake %j for a question about another program', async (words, expected) => {
  expect(await printed(['explain', ...words])).toContain(expected);
});

it.each([
  ['cranes', 'list', true],
  ['cranes', 'north', false],
  ['nodes', 'list', false],
])('explains the object %s %s, with a note on programs: %s', async (resource, name, hasNote) => {
  const { code, text } = await run(['explain', resource, name]);
  expect(text).toContain(`metadata.name=${name}`);
  expect([code, text.includes('If you mean a program')]).toEqual([0, hasNote]);
  expect(text.includes('does not know the word')).toBe(resource === 'cranes');
});

describe.each([
  ['explain', 'pods'],
  ['audit', '-'],
])('--kubernetes-version of %s', (...argv) => {
  const log = JSON.stringify({
    kind: 'Event',
    apiVersion: 'audit.k8s.io/v1',
    auditID: '1',
    stage: 'ResponseComplete',
    verb: 'list',
    requestURI: '/api/v1/pods',
    user: { username: 'crane' },
    objectRef: { resource: 'pods' },
    responseStatus: { code: 200 },
  });

  it.each([
    ['1.29', '1.30'],
    ['v1.27.3-eks-1', '1.30'],
  ])('gives %s the rules of %s', async (version, nearest) => {
    const { code, text } = await run([...argv, `--kubernetes-version=${version}`], log);
    expect(code).toBe(0);
    expect(text.match(/1\.\d+(?=, the nearest )/g)).toEqual([nearest]);
  });

  it('refuses a text that is no version', async () => {
    expect((await run([...argv, '--kubernetes-version=1.29x'], log)).code).toBe(2);
  });
});
