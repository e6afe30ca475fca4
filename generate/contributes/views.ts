/** The views, their containers, and what an empty view shows. */
import { hasClientListsContext, hasHistoryContext } from '../../client/common/contextKeys';
import { views } from '../../server/protocol/names';
import { TRUSTED } from './conditions';
import { commandLink, type ViewName } from './names';
import { Text } from './texts';

const EXPLORER = 'etcdList';
const PANEL = 'etcdListHistory';

interface View {
  readonly container: typeof EXPLORER | typeof PANEL;
  readonly title: string;
  readonly initialSize?: number;
  /** Until the user opens the view. */
  readonly visibility?: 'collapsed';
  readonly icon?: string;
  readonly when?: string;
}

const VIEWS: Readonly<Record<ViewName, View>> = {
  connections: { container: EXPLORER, title: 'Connections', initialSize: 4 },
  queries: { container: EXPLORER, title: 'Queries', initialSize: 1, visibility: 'collapsed' },
  recent: { container: EXPLORER, title: 'Recent', initialSize: 1 },
  clientLists: {
    container: EXPLORER,
    title: 'Client lists',
    initialSize: 2,
    when: hasClientListsContext,
  },
  history: { container: PANEL, title: 'etcd history', icon: '$(history)', when: hasHistoryContext },
};

const viewsIn = (id: View['container']): object[] =>
  Object.entries(VIEWS).flatMap(([name, { container, title, ...others }]) =>
    container === id
      ? [{ id: views[name as ViewName], name: new Text(`view.${name}`, title), ...others }]
      : [],
  );

const welcome = (view: ViewName, key: string, lines: readonly string[], when?: string): object => ({
  view: views[view],
  contents: new Text(`welcome.${key}`, lines.join('\n')),
  when,
});

const TRY_DEMO = commandLink('Try the demo cluster', 'runDemoList');
const LEARN_MORE = `To learn more, ${commandLink('read the documentation', 'openDocumentation')}.`;

export const viewContributions = {
  viewsContainers: {
    activitybar: [
      {
        id: EXPLORER,
        title: new Text('viewContainer', 'LIST Explorer'),
        icon: 'client/assets/explorer.svg',
      },
    ],
    panel: [
      { id: PANEL, title: new Text('view.history', VIEWS.history.title), icon: VIEWS.history.icon },
    ],
  },
  views: { [EXPLORER]: viewsIn(EXPLORER), [PANEL]: viewsIn(PANEL) },
  viewsWelcome: [
    welcome(
      'connections',
      'connections',
      [
        'See what a Kubernetes list costs. The extension never writes to your cluster.',
        TRY_DEMO,
        `The contexts of your kubeconfig appear here. None were found: ${commandLink('look again', 'listContext')}.`,
        commandLink('Open kubeconfig', 'openKubeconfig'),
        commandLink('New etcd connection', 'addConnection'),
        commandLink('Import connection', 'importConnection'),
        commandLink('Open etcd snapshot', 'openSnapshot'),
        commandLink('Analyze audit log', 'analyzeAuditLog'),
        LEARN_MORE,
      ],
      TRUSTED,
    ),
    welcome(
      'connections',
      'untrusted',
      [
        'The demo cluster needs no etcd and nothing from this workspace.',
        TRY_DEMO,
        'Trust this workspace to use your kubeconfig contexts, etcd or snapshots.',
        '[Manage workspace trust](command:workbench.trust.manage)',
        LEARN_MORE,
      ],
      `!${TRUSTED}`,
    ),
    welcome('queries', 'queries', [
      'Keep queries in files that end in .etcdlist, and run them from here.',
      commandLink('New query file', 'newQueryFile'),
    ]),
    welcome('recent', 'recent', ['Your last lists appear here, with what they read and returned.']),
  ],
};
