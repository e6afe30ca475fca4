import { expect, it } from 'vitest';
import { line, read } from './support';

const base64 = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
const JWT = `${base64({ alg: 'RS256', kid: 'a' })}.${base64({ sub: 'ann' })}.c2lnbmF0dXJl`;
const PAGE = `?continue=${base64({ v: 'meta.k8s.io/v1', rv: 7, start: 'a' })}&limit=5`;

it.each([
  ['?watch=true&access_token=hunter2', '?watch=true'],
  ['?hunter2', ''],
  ['?x=hunter2&limit=5&y=1&label%53elector=a%3Db', '?limit=5&label%53elector=a%3Db'],
  ['?limit=5;key=hunter2&watch=1?key=hunter2#hunter2', '?limit=5&watch=1'],
  [';session=hunter2?limit=5', '?limit=5'],
  ['/web/exec?command=login&command=hunter2', '/web/exec'],
  [`/${JWT}?labelSelector=a%3D${JWT}`, '/***?labelSelector=a%3D***'],
  ['/web%3Faccess_token=hunter2?timeout=5s', '/web%3Faccess_token=***?timeout=5s'],
  ['?resourceVersion=0%26api_key%3Dhunter2&limit=5', '?resourceVersion=0%26api_key%3D***&limit=5'],
  ['/web%23PASSWORD%3dhunter2', '/web%23PASSWORD%3d***'],
  ['/web%3Bclient_secret=hunter2', '/web%3Bclient_secret=***'],
  ['?labelSelector=key%3Da%2Ctoken%3Db', '?labelSelector=key%3Da%2Ctoken%3Db'],
  [PAGE, PAGE],
])('keeps only the options of Kubernetes in %s, in every form of log', async (logged, kept) => {
  const uri = `/api/v1/pods${logged}`;
  const { requests } = await read(
    [
      line('a', { requestURI: uri }),
      JSON.stringify({ Verb: 'list', RequestUri: uri }),
      `I0506 10:00:01.500250 11 httplog.go:134] "HTTP" verb="LIST" URI="${uri}" latency="5ms" userAgent="a" resp=200`,
    ].join('\n'),
  );
  expect(requests.map((each) => each.uri)).toEqual(Array(3).fill(`/api/v1/pods${kept}`));
});

it.each([
  [`heron/${JWT}`, 'heron/***'],
  ['Bearer hunter2', 'Bearer *******'],
  ['heron/1;api_key=hunter2 (linux)', 'heron/1;api_key=*** (linux)'],
  ['https://ann:hunter2@heron', 'https://ann:*******@heron'],
])('masks %s as a user agent and as a user, each time', async (name, masked) => {
  const event = line('a', { userAgent: name, user: { username: name } });
  const { requests } = await read(`${event}\n${event}`);
  expect(requests).toMatchObject(Array(2).fill({ agent: masked, user: masked }));
});

it('masks a token in the name of an object', async () => {
  const { requests } = await read(line('a', { objectRef: { resource: 'secrets', name: JWT } }));
  expect(requests[0]?.objectRef?.name).toBe('***');
});

it.each(['name', 'resource'] as const)(
  'masks a key appended to the %s of an object',
  async (part) => {
    const objectRef = { resource: 'pods', [part]: 'web?access_token=hunter2' };
    const { requests } = await read(line('a', { objectRef }));
    expect(requests[0]?.objectRef?.[part]).toBe('web?access_token=***');
  },
);
