/** The keys of `package.json` that `npm run docs` writes. All others are edited there. */
import { panelViewType, reportKinds, serverLanguages } from '../../server/protocol/names';
import { defaultSettings } from '../../server/protocol/settings';
import { commandContributions, keybindings } from './commands';
import { languageContributions } from './languages';
import { configuration, restrictedConfigurations } from './settings';
import { suggestKeys } from './suggestKeys';
import { Text } from './texts';
import { viewContributions } from './views';
import { walkthroughs } from './walkthrough';

const PRODUCT = 'etcd LIST Explorer';

const hoverOrServer = new Set([...defaultSettings.hoverLanguages, ...serverLanguages]);

export const manifest = {
  displayName: new Text('displayName', PRODUCT),
  activationEvents: [
    ...[...hoverOrServer].map((language) =>
      language === '*' ? 'onLanguage' : `onLanguage:${language}`,
    ),
    `onWebviewPanel:${panelViewType}`,
    ...reportKinds.map((kind) => `onWebviewPanel:etcdList.${kind}`),
  ],
  capabilities: {
    untrustedWorkspaces: {
      supported: 'limited',
      description: new Text(
        'capability.untrustedWorkspaces',
        'You can decode continue tokens, check selectors and use the demo cluster. Kubeconfig contexts, etcd connections, snapshots and rendering Helm charts need trust.',
      ),
      restrictedConfigurations,
    },
    virtualWorkspaces: {
      supported: 'limited',
      description: new Text(
        'capability.virtualWorkspaces',
        'Use absolute paths for certificates and keys.',
      ),
    },
  },
  contributes: {
    mcpServerDefinitionProviders: [{ id: 'etcdList', label: PRODUCT }],
    ...commandContributions,
    ...viewContributions,
    walkthroughs,
    keybindings: [...keybindings, ...suggestKeys],
    ...languageContributions,
    configuration,
  },
};
