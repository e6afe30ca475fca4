/** Tabs with a roving tab stop, after the ARIA tabs pattern; a tab shows its panel when it is focused. */
import type { ComponentChildren, VNode } from 'preact';
import type { PanelTab } from '#protocol/messages/panel';
import { focusById, type ViewProps } from '../view';

interface TabsProps extends ViewProps {
  readonly parts: readonly {
    readonly tab: PanelTab;
    readonly title: string;
    readonly content: VNode;
  }[];
  /** Follows the tabs on their line. */
  readonly children: ComponentChildren;
}

export function Tabs({ state, controller, parts, children }: TabsProps): VNode {
  const show = (index: number | undefined): void => {
    const tab = index === undefined ? undefined : parts.at(index % parts.length)?.tab;
    if (tab === undefined) return;

    controller.store.dispatch({ type: 'tab', tab });
    focusById(`tab-${tab}`);
  };

  const moves = (from: number): Partial<Record<string, number>> => ({
    ArrowRight: from + 1,
    ArrowLeft: from - 1,
    Home: 0,
    End: -1,
  });
  return (
    <section class="results" aria-label="Results">
      <div class="tab-line">
        <div role="tablist" class="tab-list" aria-label="Results">
          {parts.map(({ tab, title }, index) => (
            <button
              type="button"
              role="tab"
              id={`tab-${tab}`}
              class="tab"
              aria-controls={`panel-${tab}`}
              aria-selected={state.tab === tab}
              tabIndex={state.tab === tab ? 0 : -1}
              onClick={() => show(index)}
              onKeyDown={({ key }) => show(moves(index)[key])}
            >
              {title}
            </button>
          ))}
        </div>
        {children}
      </div>
      {parts.map(({ tab, content }) => (
        <div
          role="tabpanel"
          id={`panel-${tab}`}
          class="tab-panel"
          aria-labelledby={`tab-${tab}`}
          hidden={state.tab !== tab}
        >
          {content}
        </div>
      ))}
    </section>
  );
}
