/** A report on usage names the resources, objects and owners that it has read. */
import { describe, expect, it } from 'vitest';
import { usageDocument } from '#cli/usage/etcdFormats';
import { printUsage } from '#cli/usage/printUsage';
import { utf8 } from '#common/cluster/bytes';
import { anonymizeReading } from '#diagnosis/overview/anonymizeReading';
import { etcdReport } from '#diagnosis/usage/etcdReport';
import { originOfValue } from '#engine/sources/usage/cause/origins';
import { summarizeUsage } from '#engine/sources/usage/cause/summarize';
import { UsageTotals, type KeyHistory } from '#engine/sources/usage/cause/totals';
import type { EtcdUsage } from '#protocol/reports/etcdUsage';
import { encodeEnvelope } from '#test/objects/encode';
import { messageField, varintField } from '#test/objects/wire';
import { etcdUsage, resourceUsage } from '#test/reports/etcdUsage';
import { expectShortCards } from '../shortCards';

interface Stored {
  /** `RESOURCE/NAMESPACE/NAME` */
  readonly path: string;
  readonly kB: number;
  readonly object?: object;
  /** The number of objects that it stands for in a sample. */
  readonly weight?: number;
}

const many = (count: number, each: (i: number) => Stored): Stored[] =>
  Array.from({ length: count }, (_, i) => each(i));

const ownedBy = (kind: string, name: string) => ({
  metadata: { ownerReferences: [{ kind, name, uid: '1' }] },
});

const historyOf = (path: string, kB: number, isDeleted = false): KeyHistory => ({
  key: `/registry/${path}`,
  bytes: 1000 * kB,
  oldWrites: 4,
  isDeleted,
});

async function measure(
  objects: Stored[],
  histories: KeyHistory[] = [],
  rest: Partial<EtcdUsage> = {},
) {
  const totals = new UsageTotals('/registry');
  for (const { path, kB, object, weight = 1 } of objects) {
    const key = utf8(`/registry/${path}`);
    totals.addKey(key);
    totals.addObject({ key, value: utf8(JSON.stringify(object ?? {}).padEnd(1000 * kB)) }, weight);
  }

  for (const history of histories) totals.addHistory(history);
  const breakdown = await summarizeUsage(totals, histories, {
    describeWrites: ({ isDeleted }) => Promise.resolve(isDeleted ? {} : { writer: 'kneader' }),
    inspectExample: () => Promise.resolve([]),
  });
  const resources = breakdown.groups.map(({ resource, live }) =>
    resourceUsage(resource, live.bytes),
  );
  const usage = etcdUsage(resources, { ...breakdown, history: { kind: 'exact' }, ...rest });
  const report = etcdReport(usage, { top: rest.isNarrowed ? 10 : undefined });
  expectShortCards(report.findings);
  return {
    usage,
    findings: report.findings,
    titles: report.findings.map(({ title }) => title),
    text: printUsage(report).replace(/\s+/g, ' '),
    json: usageDocument(usage),
  };
}

const oneResource = { isNarrowed: true };

describe('a resource that is larger than the first cause', () => {
  const HELM = 'Helm release till in shop keeps many revisions';
  const release = many(25, (i) => ({
    path: `secrets/shop/sh.helm.release.v1.till.v${i}`,
    kB: 240,
  }));

  /** Objects without a common name or namespace, so that they are no cause of their own. */
  const resource = (name: string, megabytes: number): Stored[] =>
    many(megabytes * 20, (i) => ({ path: `${name}/n${i}/x`, kB: 50 }));

  it.each([
    [{ configmaps: 14, pods: 5 }, ['configmaps make up most of the data', HELM]],
    [{ limitranges: 7, configmaps: 8, pods: 9 }, ['configmaps take much space', HELM]],
    [{ configmaps: 5, pods: 14 }, [HELM]],
    [{ configmaps: 7, secrets: 2, pods: 5 }, [HELM]],
  ])('beside a Helm release of 6 MB and %j gives %j', async (sizes, expected) => {
    const others = Object.entries(sizes).flatMap(([name, size]) => resource(name, size));
    expect((await measure([...release, ...others])).titles).toEqual(expected);
  });

  it.each([
    ['a rewritten object', [], [{ ...historyOf('configmaps/a/hot', 5500), oldWrites: 50 }]],
    ['large objects', many(6, (i) => ({ path: `configmaps/n${i}/huge`, kB: 900 })), []],
  ])('does not come before %s of a still larger resource', async (_, objects, histories) => {
    const others = [...resource('configmaps', 3), ...resource('limitranges', 7)];
    const { titles } = await measure([...objects, ...others], histories);
    expect(titles).toEqual([expect.stringMatching(/configmap/i)]);
  });

  it('is no finding by itself', async () => {
    const { titles } = await measure([...resource('configmaps', 6), ...resource('pods', 5)]);
    expect(titles).toEqual([]);
  });
});

describe('the object that is most of a small history', () => {
  const pods = many(50, (i) => ({ path: `pods/a/p${i}`, kB: 20 }));
  const lease = historyOf('leases/a/lock', 10);

  it.each([
    [
      historyOf('configmaps/a/dough', 90),
      {},
      'ConfigMap a/dough has 90 %, from 5 writes by kneader.',
    ],
    [historyOf('pods/a/old', 90, true), {}, 'the deleted Pod a/old has 90 %, from 4 writes.'],
    [historyOf('pods/a/p1', 90), { history: etcdUsage([]).history }, 'Pod a/p1 has about 90 %'],
  ])('is named without --verbose (%#)', async (history, rest, sentence) => {
    expect((await measure(pods, [history, lease], rest)).text).toContain(`Of that, ${sentence}`);
  });

  it('is not named if it has only half', async () => {
    const { text } = await measure(pods, [historyOf('configmaps/a/dough', 10), lease]);
    expect(text).toContain('The history (replaced and deleted revisions) takes 20.0 kB.');
    expect(text).not.toContain('dough');
  });
});

describe('the object that Events are about', () => {
  const events = (count: number, about: (i: number) => object, field = 'involvedObject') =>
    many(count, (i) => ({
      path: `events/shop/e.${i}`,
      kB: 5,
      object: { reason: 'Retry', source: { component: 'db-operator' }, [field]: about(i) },
    }));
  const database = { kind: 'Database', namespace: 'shop', name: 'orders' };
  const pod = (i: number) => ({ kind: 'Pod', namespace: 'shop', name: `p${i}` });

  it('is in the finding, the table and the JSON of a flood', async () => {
    const flood = events(1050, (i) => (i < 20 ? pod(i) : database));
    const { findings, text, json } = await measure(flood, [], oneResource);
    expect(findings[0]?.figures).toContain('mostly about Database shop/orders');
    expect(findings[0]?.summary).toContain(', mostly about Database shop/orders');
    expect(text).toContain('→ Mostly about Database shop/orders');
    expect(json.families).toMatchObject([{ involvedObject: 'Database shop/orders' }]);
  });

  it.each([
    ['a Node', events(9, () => ({ kind: 'Node', name: 'n1' })), 'Node n1'],
    ['events.k8s.io', events(9, () => database, 'regarding'), 'Database shop/orders'],
    ['half of them', events(10, (i) => (i < 5 ? database : pod(i))), undefined],
    ['no object', events(9, () => ({})), undefined],
  ])('for %s', async (_, objects, name) => {
    const { json } = await measure(objects, [], oneResource);
    expect(json.families.map((each) => each.involvedObject)).toEqual([name]);
  });

  it('is read from protobuf that lacks a reporter and a namespace', () => {
    const text = (field: number, value: string) => messageField(field, utf8(value));
    const node = messageField(2, Buffer.concat([text(1, 'Node'), text(3, 'n1')]));
    const value = encodeEnvelope('v1', 'Event', Buffer.concat([node, text(3, 'Rebooted')]));
    const place = new UsageTotals('/registry').places.find('/registry/events/a/b');
    expect(originOfValue(place, value)).toEqual({
      metadata: { owners: [] },
      family: { kind: 'events', name: 'Rebooted', reporter: '' },
      involvedObject: 'Node n1',
    });
  });
});

describe('owners', () => {
  const atlas = { path: 'configmaps/a/atlas', kB: 1200, object: ownedBy('Map', 'world') };
  const small = { path: 'configmaps/a/small', kB: 1 };

  it('appear beside a single large object, in the terminal, in JSON and on the page', async () => {
    const { text, json, findings, usage } = await measure([atlas, small], [], oneResource);
    expect(text).toContain('SIZE OWNER configmaps a/atlas 1.2 MB Map world configmaps a/small');
    expect(findings[0]?.figures).toContain('owned by Map world');
    expect(findings[0]?.summary).toContain('ConfigMap a/atlas, owned by Map world');
    expect(json.largestObjects.map(({ owner }) => owner)).toEqual(['Map world', null]);
    const notes = etcdReport(usage, { top: 'page' }).objects.map(({ note }) => note);
    expect(notes).toEqual(['owned by Map world', undefined]);
  });

  it('are counted with ~ in a sample', async () => {
    const owned = { ...small, object: ownedBy('Job', 'one'), weight: 10 };
    const { text, json } = await measure(
      [owned, { path: 'configmaps/a/b', kB: 1, weight: 400 }],
      [],
      oneResource,
    );
    expect(text).toContain('~400 of the ~410 configmaps have no ownerReferences');
    expect(json.resources[0]?.contents).toMatchObject({ exact: false, withOwner: 10 });
  });

  it('get no column if no object has one', async () => {
    expect((await measure([small], [], oneResource)).text).not.toContain('OWNER');
  });

  it('split Secrets of one name, and the table says that its rows overlap', async () => {
    const secrets = many(12, (i) => ({
      path: `secrets/a/tok-${1000 + i}`,
      kB: 2,
      object: ownedBy('Issuer', i < 7 ? 'north' : 'south'),
    }));
    const { text } = await measure(secrets, [], oneResource);
    expect(text).toMatch(/named tok-\* in a 12 [^→]*→ Includes objects that also count in their/);
    expect(text).toMatch(/owned by Issuer north in a 7 [^→]*owned by Issuer south in a 5 [^→]*$/);
  });

  it('that are too few for a row overlap with nothing', async () => {
    const secrets = many(12, (i) => ({
      path: `secrets/a/tok-${1000 + i}`,
      kB: 2,
      object: ownedBy('Issuer', `i${i}`),
    }));
    expect((await measure(secrets, [], oneResource)).text).not.toContain('Includes objects');
  });

  it('and the objects of Events are anonymized', async () => {
    const object = { reason: 'Retry', involvedObject: { kind: 'Acme', name: 'acme' } };
    const events = many(3, (i) => ({ path: `events/a/e.${i}`, kB: 1, object }));
    const { usage } = await measure([{ ...atlas, object: ownedBy('Acme', 'acme') }, ...events]);
    expect(JSON.stringify(usage)).toMatch(/"involvedObject":"Acme acme".*"owner":"Acme acme"/);
    expect(JSON.stringify(anonymizeReading({ name: 'a', etcdUsage: usage }))).not.toMatch(/acme/i);
  });

  type Reference = { kind: string; name: string; uid: string; controller?: boolean };
  const asJson = (ownerReferences: Reference[]) =>
    utf8(JSON.stringify({ metadata: { ownerReferences } }));

  function asProtobuf(references: Reference[]): Uint8Array {
    const fields = references.map(({ kind, name, uid, controller }) => {
      const texts = Object.entries({ 1: kind, 3: name, 4: uid });
      const parts = texts.map(([field, text]) => messageField(Number(field), utf8(text)));
      if (controller !== undefined) parts.push(varintField(6, Number(controller)));
      return messageField(13, Buffer.concat(parts));
    });
    return encodeEnvelope('v1', 'Any', messageField(1, Buffer.concat(fields)));
  }

  const shop = { kind: 'App', name: 'shop', uid: '1' };
  const web = { kind: 'Deployment', name: 'web', uid: '2' };
  const overrun = { ...shop, name: 'shop"$hunter2' };

  it.each([
    ['pods', [shop, { ...web, controller: true }], 'Deployment web'],
    ['pods', [shop, { ...web, controller: false }], 'App shop'],
    ['pods', [], undefined],
    ['pods', [overrun], `App ${overrun.name}`],
    ['secrets', [shop], 'App shop'],
    ['secrets', [{ ...shop, kind: 'ClusterRole', name: 'system:a.b' }], 'ClusterRole system:a.b'],
    ['secrets', [overrun], undefined],
    ['secrets', [{ ...shop, uid: '' }], undefined],
  ])('of %s with %j are %s', (resource, references, owner) => {
    const place = new UsageTotals('/registry').places.find(`/registry/${resource}/a/b`);
    const found = [asJson, asProtobuf].map((encode) => originOfValue(place, encode(references)));
    expect(found.map((each) => each.owner)).toEqual([owner, owner]);
  });

  it.each([
    ['/elsewhere/pods/a/b', asJson([shop])],
    ['/registry/pods/a/b', utf8(JSON.stringify({ spec: { ownerReferences: [shop] } }))],
    ['/registry/pods/a/b', encodeEnvelope('v1', 'Pod', new Uint8Array())],
  ])('are not taken from a foreign key, or from outside the metadata (%#)', (key, value) => {
    const place = new UsageTotals('/registry').places.find(key);
    expect(originOfValue(place, value).owner).toBeUndefined();
  });
});

it.each([
  [[900, 400, 350], '550.0 kB on average'],
  [[700, 700, 700, 700, 700, 700, 700, 100], '625.0 kB on average'],
  [[510, 500, 490], '500.0 kB each'],
])('gives objects of %j kB as %s', async (sizes, text) => {
  const objects = sizes.map((kB, i) => ({ path: `configmaps/n${i}/x`, kB }));
  expect((await measure(objects)).findings[0]?.figures[1]).toContain(`configmaps of ${text}`);
});
