/** The first step, where there are no rows yet. */
import type { VNode } from 'preact';
import type { Controller } from '../../controller';
import { EXAMPLE_SELECTOR, getsExample } from '../../query/demoExample';
import { DEMO_CHOICE, isOpen } from '../../query/sourceChoices';
import { Actions, connectActions, settingActions, type Action } from '../run/failure';
import { firstListActions } from './firstSteps';
import type { ViewProps } from '../view';

interface Step {
  readonly title: string;
  readonly texts: readonly string[];
  readonly actions: readonly Action[];
}

/** What is read before any list runs. The figures follow the default of `completion.exactUpTo`. */
function readsText(isContext: boolean): string {
  const objects = isContext ? 'the metadata of up to 20,000 objects' : 'up to 5,000 objects';
  return `For suggestions, the panel reads the names of resources and namespaces. Clicking or typing in Labels or Fields reads ${objects} by default.`;
}

/** Connects to the demo, and runs its example unless the user has moved on meanwhile. */
async function tryDemo(controller: Controller): Promise<void> {
  await controller.connect({ source: DEMO_CHOICE });
  const { status, example, run } = controller.store.state;
  if (isOpen(DEMO_CHOICE, status) && example === 'shown' && !run) await controller.lists.run();
}

function stepOf({ state, controller }: ViewProps): Step {
  const { status, trusted, example } = state;
  if (status.state === 'connecting') return { title: 'Connecting…', texts: [], actions: [] };

  if (status.state === 'connected') {
    const texts = [
      'Start with a list below, choose a resource, or paste a kubectl command, a URL, a log line or an error.',
      readsText(status.source.kind === 'context'),
    ];
    if (example === 'shown') {
      texts.unshift(
        `Few Pods here have the label ${EXAMPLE_SELECTOR}. List them to see what etcd reads.`,
      );
    }

    return { title: 'Ready', texts, actions: firstListActions(state, controller) };
  }

  // A query of the user's is kept, and does not run unasked.
  const demo = { text: 'Try the demo cluster', act: () => void tryDemo(controller) };
  const actions = connectActions(controller, getsExample(state) ? demo : undefined);
  if (!trusted) {
    const text = 'Try the demo cluster, or trust this workspace to connect to your own cluster.';
    return { title: 'Restricted Mode', texts: [text], actions };
  }

  if (status.failure) {
    const { sentence } = status.failure;
    return {
      title: 'Not connected',
      texts: [sentence],
      actions: [...actions, ...settingActions(controller, sentence)],
    };
  }

  const text =
    'Connect to a kubeconfig context, an etcd or a snapshot to see what a Kubernetes LIST takes. Read-only.';
  return { title: 'See what a LIST costs', texts: [text], actions };
}

export function Empty(view: ViewProps): VNode | null {
  if (!view.state.ready || view.state.run) return null;

  const { title, texts, actions } = stepOf(view);
  return (
    <div class="empty">
      <p class="empty-title">{title}</p>
      {texts.map((text) => (
        <p>{text}</p>
      ))}
      <Actions actions={actions} hasPrimary />
    </div>
  );
}
