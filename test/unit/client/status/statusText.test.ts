import { describe, expect, it } from 'vitest';
import { menuItems } from '#client/status/menu';
import { StatusStore } from '#client/status/statusStore';
import { escapeTooltip, statusView, TOOLTIP_COMMANDS } from '#client/status/statusText';
import { Emitter } from '#client/common/emitter';
import type { ServerGone } from '#client/lsp/lspClient';
import type { ConnectionStatus, RangeStreamAnswer } from '#protocol/connections/status';
import * as names from '#protocol/names';
import { connected } from '../support';

const now = 1_000_000;
const view = (status: ConnectionStatus, more = {}) =>
  statusView({ status, trusted: true, serverGone: false, ...more });
const answered = (rangeStream: RangeStreamAnswer) => view({ ...connected, rangeStream });

describe('statusView', () => {
  it.each<[RangeStreamAnswer, string]>([
    [{ answer: 'supported' }, 'etcd prod · RangeStream ✓'],
    [{ answer: 'supported', retryAt: now + 492_000 }, 'etcd prod · RangeStream ✓'],
    [{ answer: 'notSupported' }, 'etcd prod · RangeStream not in use'],
    [{ answer: 'unknown', reason: 'HTTP 404' }, 'etcd prod · RangeStream ?'],
    [{ answer: 'gateOff' }, 'etcd prod · RangeStream off'],
  ])('shows %o as %s', (answer, text) => {
    expect(answered(answer).text).toBe(text);
  });

  it('says how a list arrives without RangeStream, and which etcd has it', () => {
    expect(answered({ answer: 'notSupported' }).label).toBe(
      'etcd prod: RangeStream is not supported (it needs etcd 3.7): a list without a limit arrives as one reply',
    );
  });

  it('says which lists stream only where etcd may stream', () => {
    const sentence = 'both a limit and a selector';
    expect(answered({ answer: 'supported' }).tooltip).toContain(sentence);
    expect(answered({ answer: 'notSupported' }).tooltip).not.toContain(sentence);
    expect(answered({ answer: 'gateOff' }).tooltip).not.toContain(sentence);
  });

  it('says from when lists stream after an upgrade', () => {
    expect(answered({ answer: 'supported', retryAt: now }).label).toMatch(/use it from \d\d:\d\d$/);
    expect(answered({ answer: 'supported' }).label).not.toContain('refusal');
  });

  it('links to the main actions of each state, and allows their commands', () => {
    const { listResources, probe, connect, showLog } = names.commands;
    const linked = (status: ConnectionStatus, more = {}) =>
      view(status, more).tooltip.match(/(?<=\]\(command:)[\w.]+/g);
    const snapshot = { ...connected, source: { kind: 'snapshot', id: '/a.db' } } as const;
    expect(linked(connected)).toEqual([listResources, probe, connect]);
    expect(linked(snapshot)).toEqual([listResources, connect]);
    expect(linked({ state: 'disconnected' })).toEqual([connect, listResources, showLog]);
    expect(linked({ state: 'connecting', name: 'prod' })).toEqual([
      connect,
      listResources,
      showLog,
    ]);
    expect(linked(connected, { serverGone: true })).toEqual([connect, listResources, showLog]);
    expect(new Set(TOOLTIP_COMMANDS)).toEqual(new Set([listResources, probe, connect, showLog]));
  });

  it('shows the evidence for RangeStream and the time of the check for a context', () => {
    const status: ConnectionStatus = {
      ...connected,
      source: { kind: 'context', id: 'cluster/prod' },
      cannot: { keys: 'no keys', chooseStream: 'the server decides' },
      members: [],
      kubernetesVersion: 'v1.37.0',
      rangeStream: { answer: 'unknown', reason: 'No metrics.' },
      rangeStreamEvidence: 'No metrics.',
      probeCause: 'connect',
    };
    const { text, tooltip } = view(status);
    expect(text).toBe('prod · RangeStream ?');
    expect(tooltip.replaceAll('\\', '').split('\n\n')).toEqual([
      '**prod** (kubeconfig context), cluster/prod, Kubernetes v1.37.0',
      '- 10.0.0.1&#58;2379',
      'RangeStream support is unknown. No metrics.',
      expect.stringMatching(/^Unless a list has both a limit and a selector, RangeStream/),
      expect.stringMatching(/^Last checked at .*, when you connected/),
      expect.stringMatching(/^\[List resources\]/),
    ]);
    const menu = menuItems({ status, trusted: true, serverGone: false }, true);
    expect(menu.map(({ command }) => command)).not.toContain(names.commands.toggleRangeStream);
  });

  it('tells a screen reader why an API server does not use RangeStream', () => {
    const { text, label } = view({
      ...connected,
      source: { kind: 'context', id: 'prod' },
      rangeStream: { answer: 'gateOff' },
      rangeStreamEvidence: 'Its feature gate is off.',
    });
    expect(text).toBe('prod · RangeStream not in use');
    expect(label).toBe('prod: RangeStream is not in use. Its feature gate is off.');
    expect(answered({ answer: 'gateOff' }).label).toContain('turned off in this extension');
  });

  it('claims nothing about RangeStream for a snapshot', () => {
    const shown = view({ ...connected, name: 'a.db', source: { kind: 'snapshot', id: '/a.db' } });
    expect(shown.text).toBe('a.db · snapshot');
    expect(JSON.stringify(shown)).not.toContain('RangeStream');
  });

  it('keeps warning of a damaged snapshot', () => {
    const source = { kind: 'snapshot', id: '/a.db' } as const;
    const shown = view({ ...connected, name: 'a.db', source, damage: 'Its data may be wrong' });
    expect(shown.text).toBe('$(warning) a.db · damaged snapshot');
    expect(shown.tooltip).toContain('Its data may be wrong');
  });

  it('shows the time of a snapshot, and that it has no checksum', () => {
    const source = { kind: 'snapshot', id: '/db' } as const;
    const facts = { writeTime: 'it is from noon', noChecksum: 'It has no checksum' };
    const { text, tooltip } = view({ ...connected, name: 'db', source, ...facts });
    expect(text).toBe('db · snapshot');
    expect(tooltip).toMatch(
      /It is from noon.* Ages include the time since.*\n\nIt has no checksum/,
    );
  });

  it('shows the disconnected, connecting, checking and stopped states', () => {
    expect(view({ state: 'disconnected' }).text).toBe('etcd LIST: choose a cluster');
    expect(view({ state: 'connecting', name: 'prod' }).text).toBe(
      '$(loading~spin) prod · connecting',
    );
    expect(view({ ...connected, probing: true })).toMatchObject({
      text: '$(loading~spin) etcd prod · checking',
      label: 'etcd prod: checking',
    });
    expect(view({ state: 'disconnected' }, { trusted: false }).tooltip).toContain(
      'trust this workspace',
    );
    expect(view(connected, { serverGone: true }).text).toContain('etcd LIST: stopped');
    const failure = { code: 'internal', sentence: 'It was given up.' } as const;
    const ended = view({ state: 'disconnected', failure }, { serverGone: true });
    expect(ended.tooltip).toContain('It was given up');
    expect(ended.label).toContain('It was given up');
  });

  it("shows each member's endpoint and version or problem, and the reason, in the tooltip", () => {
    const { tooltip, label } = view({
      ...connected,
      members: [...connected.members, { endpoint: 'b:1', version: '', problem: 'refused <b>' }],
      rangeStream: { answer: 'unknown', reason: 'HTTP 404' },
      probedAt: now,
      probeCause: 'reconnect',
    });
    expect(tooltip).toContain('etcd 3\\.7\\.3');
    expect(tooltip).toContain('refused &lt;b\\>');
    expect(tooltip).toContain('HTTP 404');
    expect(tooltip).toMatch(/Last checked at \d\d&#58;\d\d, after reconnecting/);
    expect(label).toContain('HTTP 404');
  });

  it.each<RangeStreamAnswer>([{ answer: 'supported' }, { answer: 'gateOff' }])(
    'shows an outage with a warning icon in place of %o',
    (rangeStream) => {
      const unreachable = { since: now, cause: 'closed', reason: 'It is down.' } as const;
      const { text, label, tooltip } = view({ ...connected, rangeStream, unreachable });
      expect([text, label]).toEqual([
        '$(warning) etcd prod · unreachable',
        'etcd prod: unreachable',
      ]);
      expect(tooltip).toMatch(/Unreachable since \d\d&#58;\d\d&#58; the connection closed/);
      expect(tooltip).not.toContain('RangeStream');
    },
  );

  it('warns of an API server that is not ready, and names the failed checks', () => {
    const { text, tooltip } = view({ ...connected, notReady: ['etcd', 'shutdown'] });
    expect(text).toBe('$(warning) etcd prod · not ready');
    expect(tooltip).toContain('etcd, shutdown');
  });

  it('does not repeat the problem of a member', () => {
    const problem = 'etcd at b:1 cannot be reached: check the address.';
    const { tooltip, label } = view({
      ...connected,
      members: [{ endpoint: 'b:1', version: '', problem }],
      rangeStream: { answer: 'unknown', reason: problem },
    });
    expect(tooltip.match(/cannot be reached/g)).toHaveLength(1);
    expect(tooltip).toContain(String.raw`RangeStream support is unknown\.`);
    expect(label).toContain('cannot be reached');
  });

  it('ends with one period, whether the reason is a sentence or not', () => {
    for (const reason of ['Not checked yet.', 'Not checked yet']) {
      const { tooltip, label } = answered({ answer: 'unknown', reason });
      expect(tooltip).toContain(String.raw`Not checked yet\.` + '\n');
      expect(label).toMatch(/Not checked yet$/);
    }
  });

  it('escapes icons, line breaks, markup and links in a name', () => {
    const name = '$(bug)\n[x](command:y) <img src=x>' + 'n'.repeat(100);
    const { text, tooltip } = view({ ...connected, name });
    expect(text).not.toContain('$(bug)');
    expect(text).not.toContain('\n');
    expect(text.length).toBeLessThan(80);
    expect(tooltip).not.toMatch(/(?<!\\)[[(]x|<img|command:y/);
  });
});

it('escapes Markdown', () => {
  expect(escapeTooltip('a_b*[c](d)`e`\n<f>&#1;')).toBe(
    'a\\_b\\*\\[c\\]\\(d\\)\\`e\\` &lt;f\\>&amp;\\#1;',
  );
});

describe('the menu', () => {
  it('offers only existing commands that fit the connection state', () => {
    const known = Object.values<string>(names.commands);
    const offered = (status: ConnectionStatus) =>
      menuItems({ status, trusted: true, serverGone: false }, true).map(({ command }) => command);
    expect(offered(connected)).toContain(names.commands.probe);
    expect(offered(connected)).toContain(names.commands.disconnect);
    expect(offered({ state: 'disconnected' })).not.toContain(names.commands.probe);
    expect(known).toEqual(expect.arrayContaining(offered(connected)));
  });
});

describe('StatusStore', () => {
  it("follows the server's status, and disconnects when the server ends", () => {
    const lsp = {
      statusChanged: new Emitter<ConnectionStatus>(),
      serverGone: new Emitter<ServerGone>(),
    };
    const store = new StatusStore(lsp, true);
    const seen: string[] = [];
    store.changed.on(({ status, serverGone }) => seen.push(`${status.state} ${serverGone}`));
    lsp.statusChanged.fire(connected);
    lsp.serverGone.fire({ recovered: false });
    lsp.serverGone.fire({ recovered: true });
    store.dispose();
    lsp.statusChanged.fire(connected);
    expect(seen).toEqual(['connected false', 'disconnected true', 'disconnected false']);
    expect(lsp.statusChanged.size + lsp.serverGone.size).toBe(0);
  });
});
