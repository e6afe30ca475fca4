/** What the status bar item's menu offers. */
import type { Command } from '#protocol/names';
import * as names from '#protocol/names';
import { isServer, type StatusFacts } from './statusText';

export interface MenuItem {
  readonly label: string;
  readonly detail?: string;
  readonly command: Command;
}

export function menuItems({ status }: StatusFacts, gateOn: boolean): readonly MenuItem[] {
  const { commands } = names;
  const isConnected = status.state === 'connected';
  const toggle = {
    label: `$(${gateOn ? 'circle-slash' : 'check'}) Turn RangeStream ${gateOn ? 'off' : 'on'}`,
    detail: 'Changes only how this extension reads from etcd, not your cluster',
    command: commands.toggleRangeStream,
  };
  return [
    {
      label: `$(plug) ${isConnected ? 'Switch connection…' : 'Connect…'}`,
      command: commands.connect,
    },
    { label: '$(list-tree) List resources', command: commands.listResources },
    ...(isConnected && isServer(status)
      ? [
          {
            label: '$(refresh) Refresh connection status',
            detail: 'Check the version and RangeStream support',
            command: commands.probe,
          },
        ]
      : []),
    ...(isConnected && status.cannot.chooseStream !== undefined ? [] : [toggle]),
    ...(status.state === 'disconnected'
      ? []
      : [{ label: '$(debug-disconnect) Disconnect', command: commands.disconnect }]),
    { label: '$(output) Show log', command: commands.showLog },
  ];
}
