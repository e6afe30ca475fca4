/** What survives reload and being hidden; kept by the page through VS Code's state. */
import * as v from 'valibot';
import { queryMembers } from '#protocol/model';
import {
  flag,
  oneOf,
  record,
  recordOr,
  text,
  valueIfValid,
  type TypeOf,
} from '#protocol/messages/schema';
import { TokenOrigin } from '#protocol/messages/token';
import type { VsCodeApi } from '../host/host';
import { canPin, figuresOf } from '../run/pinnedRun';
import { emptyQuery } from '../query/query';
import { restoredRun, SavedRun, savedRun } from '../run/savedRun';
import type { PanelState } from './panelState';

const SavedState = record({
  query: recordOr(queryMembers, emptyQuery),
  tab: v.fallback(oneOf(['rows', 'roundTrips', 'token', 'explain']), 'rows'),
  tokenText: text(),
  tokenOrigin: v.exactOptional(TokenOrigin),
  details: v.fallback(flag, false),
  run: v.fallback(v.optional(SavedRun), undefined),
  pinned: v.fallback(v.optional(SavedRun), undefined),
  isPinAutomatic: v.fallback(v.optional(flag), undefined),
});
export type SavedState = TypeOf<typeof SavedState>;

/** The panel's state from before a reload. Undefined if nothing valid was saved, for example by another version. */
export function readSaved(api: VsCodeApi): SavedState | undefined {
  return valueIfValid(SavedState, api.getState());
}

/** Maximum pasted text to save, in UTF-8 bytes: VS Code writes the state at every edit. */
export const maxSavedText = 100_000;

export function savedState(state: PanelState): SavedState {
  const { query, tab, token, detailsOpen: details, isPinAutomatic } = state;
  const origin = token.origin && { tokenOrigin: token.origin };
  const runs = {
    run: savedRun(state.run, state.view),
    pinned: savedRun(state.pinned?.run ?? null),
  };
  return {
    query,
    tab,
    tokenText: cut(token.text),
    ...origin,
    details,
    ...runs,
    isPinAutomatic,
  };
}

/** The parts of the state that `savedState` depends on. */
export function savedParts(state: PanelState): readonly unknown[] {
  const { query, tab, token, detailsOpen, run, view, pinned } = state;
  return [query, tab, token.text, token.origin, detailsOpen, canPin(run) && run, view, pinned];
}

export function restoredRuns(saved?: SavedState): Pick<PanelState, 'run' | 'pinned'> {
  const run = saved?.run ? restoredRun(saved.run) : null;
  if (!saved?.pinned) return { run, pinned: null };

  // `isPinned` knows the pinned run by its identity.
  const isSame = run !== null && figuresJson(saved.pinned) === figuresJson(saved.run);
  return { run, pinned: figuresOf(isSame ? run : restoredRun(saved.pinned)) };
}

/** The pin, which outlives the panel's tab. */
const KeptPin = record({ run: SavedRun, isAutomatic: flag });

/** Undefined without a pin, or if it is too large to store. */
export function pinToKeep({
  pinned,
  isPinAutomatic,
}: PanelState): TypeOf<typeof KeptPin> | undefined {
  const run = savedRun(pinned?.run ?? null);
  return run && { run, isAutomatic: isPinAutomatic };
}

/** Gives a panel that has no pin that of the last panel. */
export function withKeptPin(state: PanelState, kept: unknown): PanelState {
  const pin = valueIfValid(KeptPin, kept);
  if (state.pinned || !pin) return state;
  return { ...state, pinned: figuresOf(restoredRun(pin.run)), isPinAutomatic: pin.isAutomatic };
}

/** A saved run without its filter and sort, which a pin does not keep. */
const figuresJson = (saved: SavedRun | undefined): string =>
  JSON.stringify({ ...saved, entry: { ...saved?.entry, view: undefined } });

function cut(text: string): string {
  const start = text.slice(0, maxSavedText);
  const { read } = new TextEncoder().encodeInto(start, new Uint8Array(maxSavedText));
  return start.slice(0, read);
}
