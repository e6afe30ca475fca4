/** Fills the query bar from a pasted command, URL or log line. */
import { LONGEST_PASTE } from '../server/protocol/queryFiles';
import type { PanelClient } from '../server/protocol/panelRpc';
import type { Controller } from './controller';
import { attempt } from './failures';
import { emptyQuery } from './query';

/** Followed by an operator, the same words are parts of a selector. */
const COMMAND =
  /(?:^|[\s/\\])(?:kubectl|oc|curl|etcdctl|list|GET)(?:\.exe)?[ \t]+(?!(?:not)?in\b)[^\s=!<>,)]/;
/** No value of a field has one, so it marks any other command. */
const FLAG = /\s--?[a-zA-Z]/;
const API_PATH = /\/api\\?\/v1\\?\/|\/apis\\?\/[\w.-]{1,253}\\?\/v\d\w*\\?\//;
const KEY_PREFIX = /^\/(?!apis?\/|k8s\/clusters\/)[^\s?]*$/;

/** False for the value of one field, such as a selector or a key prefix. */
export function looksLikeRequest(text: string): boolean {
  if (KEY_PREFIX.test(text.trim())) return false;
  return [COMMAND, FLAG, API_PATH, /took too long/].some((pattern) => pattern.test(text));
}

/** The text never enters a field: fields are saved, and a command may hold a token or a password. */
export function listenForPaste(controller: Controller, rpc: PanelClient): void {
  document.addEventListener('paste', (event) => {
    // The token inspector takes URLs itself.
    if (event.target instanceof Element && event.target.closest('.token-paste')) return;
    const text = event.clipboardData?.getData('text/plain').slice(0, LONGEST_PASTE) ?? '';
    if (!looksLikeRequest(text)) return;
    event.preventDefault();
    void fillQuery(controller, rpc, text);
  });
}

async function fillQuery(controller: Controller, rpc: PanelClient, text: string): Promise<void> {
  const { store } = controller;
  const pasted = await attempt(store, () => rpc.call('pastedRequest', { text }));
  if (pasted === undefined) return;
  if ('query' in pasted) {
    store.dispatch({ type: 'trouble', failure: null });
    controller.edit({ ...emptyQuery, ...pasted.query });
  } else {
    const sentence = `Cannot use the pasted text. ${pasted.problem}`;
    store.dispatch({ type: 'trouble', failure: { code: 'badRequest', sentence } });
  }
}
