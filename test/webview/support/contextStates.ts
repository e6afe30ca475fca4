/** The states of the page with kubeconfig contexts. */
import type { ListParams } from '#protocol/model';
import type { ServedTotal } from '#protocol/costs/served';
import { emptyQuery } from '../../../webview/panel/query/query';
import type { Panel } from './browser';
import * as data from './data';
import type { ScriptedHost } from './host';
import {
  allPagesCost,
  contextChoice,
  firstPageCost,
  forbidden,
  manySources,
  onContext,
  servedList,
} from './served';
import type { PageState } from './states';

export const withContext =
  (ending: Partial<ServedTotal>) =>
  (host: ScriptedHost): void => {
    host.start = { ...data.start(onContext()), connections: [contextChoice('eks-prod')] };
    host.list = servedList(ending);
    host.handlers.etcdCost = () => {
      const { follow } = host.called('list').at(-1) as ListParams;
      return Promise.resolve(follow ? allPagesCost : firstPageCost);
    };
  };

export const footerSays = (panel: Panel, text: string): Promise<void> =>
  panel.page.locator('.rows-text', { hasText: text }).waitFor();

export async function firstPage(panel: Panel): Promise<void> {
  await panel.textbox('labels').fill('app=nginx');
  await panel.page.getByText('valid selector').first().waitFor({ state: 'attached' });
  await panel.run();
  await footerSays(panel, 'more may follow');
  await panel.settled();
}

export async function allPages(panel: Panel): Promise<void> {
  await firstPage(panel);
  await panel.button('Fetch all pages').click();
  await footerSays(panel, '300 rows · complete');
  await panel.settled();
}

export async function pasteForContext(panel: Panel, text: string): Promise<void> {
  const query = { ...emptyQuery, resource: 'nodes' };
  panel.host.handlers.pastedRequest = ({ text: given }) =>
    Promise.resolve({ query, ...(given.includes('--context') && { context: 'eks-prod' }) });
  await panel.page.evaluate((pasted) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData('text/plain', pasted);
    document.dispatchEvent(new ClipboardEvent('paste', { clipboardData, cancelable: true }));
  }, text);
  await panel.settled();
}

const withManySources = (host: ScriptedHost): void => {
  host.start = { ...data.start({ state: 'disconnected' }), connections: manySources };
};

export const contextStates: readonly PageState[] = [
  { name: 'context', height: 420, prepare: withContext({}), reach: firstPage },
  {
    name: 'context-requests',
    prepare: withContext(forbidden),
    reach: async (panel) => {
      await allPages(panel);
      await panel.unfold('Details');
      await panel.unfold('More');
      await panel.tab('Requests').click();
    },
  },
  {
    name: 'many-sources',
    prepare: withManySources,
    reach: (panel) => panel.page.getByRole('button', { name: /^Connection/ }).click(),
  },
  {
    name: 'pasted-context',
    prepare: (host) => {
      host.start = data.start(data.connected('demo', true));
    },
    reach: (panel) => pasteForContext(panel, 'kubectl get nodes --context eks-prod'),
  },
];
