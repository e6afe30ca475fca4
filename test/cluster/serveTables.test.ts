/** The discovery and the tables of `serve`, beside those of the API server. */
import { readFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import type { ServedColumn } from '#engine/kube/columns/tableColumns';
import { decodeObject } from '#engine/kube/decode/object';
import { metadataFields } from '#engine/kube/fields/selectableFields';
import { compactJson } from '#engine/kube/print/json';
import type { ApiResource } from '#serve/apiResources';
import { Discovery } from '#serve/discovery';
import { tableFor } from '#serve/table';
import { openSource } from '#engine/sources/openSource';
import { clusterUnderTest } from './cluster';
import { qualified, resourcePath, type ServedResource } from './discovery';
import { changedColumns } from './tables';

interface Table {
  readonly columnDefinitions: readonly ServedColumn[];
  readonly rows: readonly { readonly cells: readonly unknown[]; readonly object?: object }[];
}

interface Groups {
  readonly groups: readonly { name: string; versions: readonly { version: string }[] }[];
}

interface Resources {
  readonly resources: readonly { readonly name: string }[];
}

interface Schema {
  readonly $ref?: string;
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
}

interface OpenApi {
  readonly paths: Record<string, { get: { responses: { 200: { schema: Schema } } } } | undefined>;
  readonly definitions: Record<string, Schema>;
}

function missingFields(value: unknown, given: Schema, openApi: OpenApi): string[] {
  const schema = given.$ref ? openApi.definitions[given.$ref.split('/').at(-1)!]! : given;
  if (Array.isArray(value)) {
    return value.flatMap((item) => missingFields(item, schema.items!, openApi));
  }
  const members = value as Record<string, unknown>;
  const inner = Object.entries(schema.properties ?? {}).flatMap(([name, property]) =>
    members[name] === undefined ? [] : missingFields(members[name], property, openApi),
  );
  return [...(schema.required ?? []).filter((name) => members[name] === undefined), ...inner];
}

const under = await clusterUnderTest();
const { signal } = new AbortController();

const withoutAge = (cell: unknown): unknown =>
  typeof cell === 'string' ? cell.replace(/\b(\d+[smhdy])+\b/g, 'AGE') : cell;

function comparable({ columnDefinitions, rows }: Table, ignored: readonly string[] = []): object[] {
  return columnDefinitions
    .map(({ name, type, format, priority }, i) => {
      const cells = rows.map((row) => withoutAge(row.cells[i]));
      // Upstream lacks the format `name` on one Name column, and has it on Attacher.
      const isName = ['Name', 'Attacher'].includes(name);
      return { name, type, format: isName ? format || 'name' : format, priority, cells };
    })
    .filter(({ name }) => !ignored.includes(name.toUpperCase()));
}

describe.skipIf(under === undefined)(
  'serve describes resources as the API server does',
  async () => {
    if (under === undefined) return;
    const { cluster, api, resources } = under;
    const tls = {
      rootCertificate: readFileSync(cluster.certificates.ca),
      clientCertificate: readFileSync(cluster.certificates.clientCert),
      clientKey: readFileSync(cluster.certificates.clientKey),
    };
    const config = { endpoints: [cluster.etcdUrl], tls };
    const source = await openSource(
      { kind: 'etcd', config, root: '/registry', encryption: undefined },
      { clock: systemClock },
    );
    const discovery = new Discovery(source);
    const ours = async <T>(path: string) => (await discovery.document(path, signal)) as T;
    const theirs = async <T>(path: string, accept?: string) =>
      JSON.parse((await api.get(path, accept)).text) as T;
    const { groups } = await ours<Groups>('/apis');

    afterAll(() => {
      source.close();
      api.close();
    });

    /** In the newest version that both offer: our current one may be newer than the release. */
    async function preferred({ group, resource }: ServedResource): Promise<ApiResource> {
      const versions = groups.find(({ name }) => name === group)?.versions ?? [{ version: 'v1' }];
      for (const { version } of versions) {
        const path = group === '' ? '/api/v1' : `/apis/${group}/${version}`;
        const lists = [
          await ours<Resources>(path),
          await theirs<Partial<Resources>>(path).catch(() => undefined),
        ];
        if (!lists.every((list) => list?.resources?.some(({ name }) => name === resource))) {
          continue;
        }
        const found = await discovery.find(group, version, resource, signal);
        if (typeof found === 'object') return found;
      }
      throw new Error(`${resource} is not offered`);
    }

    it("has the fields that the API server's OpenAPI requires", async () => {
      const openApi = await theirs<OpenApi>('/openapi/v2');
      for (const path of ['/version', '/api', '/api/v1', '/apis', '/apis/apps', '/apis/apps/v1']) {
        const { schema } = openApi.paths[`${path}/`]!.get.responses[200];
        expect(missingFields({}, schema, openApi), path).not.toEqual([]);
        expect(missingFields(await ours(path), schema, openApi), path).toEqual([]);
      }
    });

    it('lists the groups in the same order', async () => {
      const offered = new Set(resources.map(({ group }) => group)).add('authorization.k8s.io');
      const names = (all: Groups['groups']) =>
        all.map(({ name }) => name).filter((name) => offered.has(name));
      expect(names(groups)).toEqual(names((await theirs<Groups>('/apis')).groups));
    });

    it('offers the access review that it answers, and no other', async () => {
      const group = '/apis/authorization.k8s.io';
      expect(await ours(group)).toEqual(await theirs(group));
      const real = await theirs<Resources>(`${group}/v1`);
      const review = real.resources.find(({ name }) => name === 'selfsubjectaccessreviews');
      expect(await ours(`${group}/v1`)).toEqual({
        ...real,
        resources: [{ shortNames: [], categories: [], ...review }],
      });
    });

    it.each(resources.map((each) => [qualified(each), each] as const))(
      '%s',
      async (name, served) => {
        const { version, word } = await preferred(served);
        const path = resourcePath({ ...served, version });
        const parent = path.slice(0, path.lastIndexOf('/'));
        const entry = (list: Resources) =>
          list.resources.find((each) => each.name === served.resource);
        expect(entry(await ours<Resources>(parent))).toEqual({
          shortNames: [],
          categories: [],
          ...entry(await theirs<Resources>(parent)),
          verbs: ['get', 'list', 'watch'],
          storageVersionHash: undefined,
        });

        const real = await theirs<Table>(
          `${path}?includeObject=Object`,
          'application/json;as=Table;v=v1;g=meta.k8s.io',
        );
        const target = await source.findTarget(
          { resource: word, namespace: '' },
          { signal, notice: () => undefined },
        );
        const { columnDefinitions, row, compareRows } = tableFor(target);
        const rows = real.rows.map(({ object }) =>
          row(decodeObject(utf8(JSON.stringify(object)), metadataFields(true)), Date.now()),
        );
        if (compareRows) rows.sort(compareRows);
        const table = JSON.parse(compactJson({ columnDefinitions, rows })) as Table;
        // Kubernetes 1.34 does not mark the default IngressClass yet.
        const lacksMark = cluster.minor === 34 && served.resource === 'ingressclasses';
        const ignored = lacksMark ? ['NAME'] : changedColumns(cluster.minor)[name];
        expect(comparable(table, ignored)).toEqual(comparable(real, ignored));
      },
    );
  },
);
