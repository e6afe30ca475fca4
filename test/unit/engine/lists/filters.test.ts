/** Every source and front end applies each filter of the table, or refuses it. */
import { Command } from 'commander';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { JSONSchema } from 'zod/v4/core';
import { addFlags } from '#cli/args/flags';
import { getPlan, FLAGS } from '#cli/args/get';
import { TOOLS } from '#cli/mcp/tools';
import { requestArgs, requestFromQuery } from '#cli/run/planForQuery';
import { utf8 } from '#common/cluster/bytes';
import {
  appliedFilters,
  FILTERS,
  LABEL_FILTER,
  TEXT_FILTER,
  type FilterName,
} from '#common/text/listFilters';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { whyNotServed } from '#explain/answer/notAList';
import { commandsFor } from '#lsp/queries/queryCommands';
import { PARAMETER_CHOICES } from '#selectors/language/query/choices';
import { parseQuery } from '#serve/apiRequest';
import { explainRequestOf } from '#explain/ways/explainRequest';
import { requestLine } from '#explain/ways/requestText';
import { toListRequest } from '#lsp/queries/query';
import { findResource } from '#engine/kube/resources/resources';
import { listForTarget } from '#engine/lists/prepare';
import type { ListRequest } from '#engine/lists/request';
import { builtInTarget } from '#engine/lists/targets/target';
import { defaultQuery } from '#protocol/model';
import { selectionText } from '#protocol/wording/queryText';
import { isUnfiltered } from '#engine/store/items/predicate';
import { pod, startFakeCluster } from '#test/apiServer/fakeCluster';
import { range } from '#test/lists/shards';
import { storedPods } from '#test/objects/storedPods';
import { runCommand } from '#test/processes/inProcess';
import { callTool } from '../../../fault/sweep/command';
import { faults, found, request } from '../../selectors/language/query/support';

/** Each matches some of `storedPods(60)`. It drops a Pod that the label selector keeps, and one that the search keeps. */
const EXAMPLES: Record<FilterName, string> = {
  labelSelector: 'rank=d0',
  fieldSelector: 'spec.nodeName!=node-0003',
  shardSelector: range('0', '8').replaceAll(' ', ''),
  contains: 'service-00001:1.4',
};

const pods = builtInTarget(findResource('pods')!, '/registry');

function fromArgs(args: readonly string[]): ListRequest {
  const command = new Command().argument('[resource]').exitOverride();
  addFlags(command, FLAGS);
  command.parse(args, { from: 'user' });
  return getPlan(command.args, command.opts(), {}).request;
}

let etcd: DemoEtcd;

beforeAll(async () => {
  etcd = await startDemoEtcd();
  for (const [key, value] of storedPods(60)) etcd.store.put(utf8(key), value);
});
afterAll(() => etcd.stop());

/** The names of the Pods that `get` lists on etcd. */
async function listed(...args: string[]): Promise<string[]> {
  const argv = ['get', ...args, '-o', 'name', `--endpoints=${etcd.endpoint}`];
  const { code, stdout, stderr } = await runCommand(argv);
  expect(code, stderr).toBe(0);
  return [...(stdout.match(/service-[\w-]+$/gm) ?? [])];
}

const mcpInputs = (): string[] => {
  const { jsonSchema } = TOOLS.run_list.inputSchema['~standard'];
  const schema: JSONSchema.BaseSchema = jsonSchema.input({ target: 'draft-2020-12' });
  return Object.keys(schema.properties ?? {});
};

it('has a row in FILTERS for each member of Filters', () => {
  expect(FILTERS.map(({ name }) => name).sort()).toEqual(Object.keys(EXAMPLES).sort());
});

it('never lets an assistant search the content of objects', () => {
  expect(mcpInputs()).not.toContain('contains');
});

describe.each(FILTERS)('$flag', (filter) => {
  const { name, flag, shortFlag, label, syntax, inApiServer, inMcp } = filter;
  const text = EXAMPLES[name];
  const expected = fromArgs(['pods', '--limit=100', flag, text]);

  it('is parsed by lists/request.ts, and matched by store/items/predicate.ts', async () => {
    expect(isUnfiltered(listForTarget(expected, pods).options.predicate)).toBe(false);
    const names = await listed('pods', flag, text);
    expect(names.length).toBeGreaterThan(0);
    expect(names.length).toBeLessThan(60);
    expect(await listed('pods', flag, text, '--serve-from=watch-cache')).toEqual(names);
    // A prefix has no fields of Pods.
    if (syntax !== 'fields') expect(await listed('/registry/pods/', flag, text)).toEqual(names);
  });

  it('still applies beside a label selector, and beside a search', async () => {
    const own = await listed('pods', flag, text);
    for (const other of [LABEL_FILTER, TEXT_FILTER].filter((each) => each !== filter)) {
      const words = [other.flag, EXAMPLES[other.name]];
      const others = await listed('pods', ...words);
      const both = others.filter((each) => own.includes(each));
      expect(both, `the example must drop a Pod that ${other.flag} keeps`).not.toEqual(others);
      expect(await listed('pods', flag, text, ...words), other.flag).toEqual(both);
    }
  });

  it('is sent to a context only if an API server has it', async () => {
    const { kubeconfig, requests } = await startFakeCluster([]);
    const argv = ['get', 'pods', '-o', 'name', flag, text, `--kubeconfig=${kubeconfig}`];
    const { code } = await runCommand(argv);
    const sent = requests
      .map(({ url }) => new URL(url ?? '', 'http://127.0.0.1'))
      .filter(({ pathname }) => pathname === '/api/v1/pods')
      .map(({ searchParams }) => searchParams.get(name));
    expect([code, sent[0]]).toEqual([0, inApiServer ? text : null]);
  });

  it('is applied by us on a context if an API server lacks it', async () => {
    // This server ignores every filter.
    const { kubeconfig } = await startFakeCluster([pod('plain', {})]);
    const argv = ['get', 'pods', '-o', 'name', flag, text, `--kubeconfig=${kubeconfig}`];
    expect((await runCommand(argv)).stdout).toBe(inApiServer ? 'pod/plain\n' : '');
  });

  it('is a parameter of a URL only if an API server has it', () => {
    const query = new URLSearchParams({ [name]: text });
    const path = { group: '', version: 'v1', namespace: '', resource: 'pods' };
    const served = parseQuery({ ...path, name: undefined, subresource: undefined }, query);
    expect(served.request[name]).toBe(inApiServer ? text : undefined);
    const url = `GET /api/v1/pods?${query.toString()}`;
    expect(request(url)?.[name]).toBe(inApiServer ? text : undefined);
    expect(faults(url).length > 0).toBe(!inApiServer);
    const isCompleted = PARAMETER_CHOICES.some((choice) => choice.text === name);
    expect(isCompleted, 'PARAMETER_CHOICES in query/choices.ts').toBe(inApiServer);
  });

  it("is part of the panel's kubectl command, or there is none", () => {
    const { apiPath, kubectl } = commandsFor(
      { ...defaultQuery, [name]: text },
      pods,
      undefined,
      false,
    );
    expect(new URL(apiPath, 'http://127.0.0.1').searchParams.get(name)).toBe(
      inApiServer ? text : null,
    );
    if (['labelSelector', 'fieldSelector'].includes(name)) {
      expect(kubectl).toContain(` ${shortFlag ?? flag} `);
    } else expect(kubectl).toBe(inApiServer ? `kubectl get --raw '${apiPath}'` : '');
  });

  it('is applied by MCP if the table offers it, and is otherwise no input', async () => {
    expect(mcpInputs().includes(name)).toBe(inMcp);
    if (!inMcp) return;
    const input = { resource: 'pods', limit: 100, [name]: text };
    const { answer } = await callTool([`--endpoints=${etcd.endpoint}`], 'run_list', input);
    expect(answer.match(/service-[\w-]+(?=",?$)/gm)).toEqual(await listed('pods', flag, text));
    // On a context, run_list first asks explain for the size of the list.
    const { code } = await runCommand(['explain', 'pods', flag, text]);
    expect(code, 'LIST_FLAGS in cli/args/get.ts must have the flag').toBe(0);
  });

  it('may be empty only if an API server has it', async () => {
    const { code } = await runCommand(['get', 'pods', `${flag}=`, `--endpoints=${etcd.endpoint}`]);
    expect(code).toBe(inApiServer ? 0 : 2);
    const messages = [found(`list pods ${flag}=""`), found(`resource: pods\n${name}:`, {}, true)];
    for (const each of messages) {
      expect(each.join().includes(`${name} is empty`)).toBe(!inApiServer);
    }
  });

  it('reaches explain, which has no request to explain if an API server lacks it', () => {
    expect(whyNotServed(expected) === undefined).toBe(inApiServer);
    expect(requestLine(explainRequestOf(expected))).toContain(`${label} ${text.slice(0, 30)}`);
  });

  it('makes the same request in both kinds of query file', () => {
    const line = request(`list pods --limit=100 ${flag} "${text}"`);
    const yaml = request(`resource: pods\nlimit: 100\n${name}: ${text}`, {}, true);
    expect(requestFromQuery(line!, '')).toEqual(expected);
    expect(requestFromQuery(yaml!, '')).toEqual(expected);
  });

  it('has the same names and makes the same request in the panel', () => {
    const query = { ...defaultQuery, [name]: text };
    expect(selectionText(query)).toBe(`pods ${shortFlag ?? flag} ${text}`);
    expect(toListRequest(query)).toEqual({ ...expected, readMode: 'auto' });
  });

  it('counts as a filter, unless it is a label or field selector of only spaces', () => {
    expect(appliedFilters(expected)).toEqual([filter]);
    expect(appliedFilters({ ...defaultQuery, [name]: ' ' }).length > 0).toBe(syntax === 'text');
  });

  it('is part of the command that repeats the list', () => {
    expect(fromArgs(requestArgs(expected).slice(1))).toEqual(expected);
  });
});
