import type { Controller } from '../controller';
import type { PanelState } from '../state/panelState';

/** What a part of the panel gets. The whole panel renders at most once a frame. */
export interface ViewProps {
  readonly state: PanelState;
  readonly controller: Controller;
}

export const focusById = (id: string): void => document.getElementById(id)?.focus();
