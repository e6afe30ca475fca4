/** The page's end of the messages to the extension host. */
import { isMessage, PanelClient, type PanelListeners } from '#protocol/messages/panelRpc';

/** What VS Code gives a page, once. */
export interface VsCodeApi {
  postMessage(message: unknown): void;
  getState(): unknown;
  setState(state: unknown): void;
}

declare global {
  function acquireVsCodeApi(): VsCodeApi;
}

/** Decodes a large message, which the host sends as compressed JSON. */
function unpack(bytes: Uint8Array<ArrayBuffer>): Promise<unknown> {
  const json = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('deflate'));
  return new Response(json).json();
}

export function connectHost(api: VsCodeApi, listeners: PanelListeners): PanelClient {
  const client = new PanelClient((message) => api.postMessage(message), listeners);
  const take = (message: unknown): void => {
    if (isMessage(message)) client.receive(message);
  };

  /** Set while a message is being unpacked, since later ones must not overtake it. */
  let last: Promise<void> | undefined;
  const receive = ({ data }: MessageEvent<unknown>): void => {
    const isPacked = data instanceof Uint8Array;
    if (!isPacked && !last) {
      take(data);
      return;
    }

    const taken = Promise.resolve(last)
      .then(() => (isPacked ? unpack(data as Uint8Array<ArrayBuffer>) : data))
      .then(take)
      .catch(reportError)
      .finally(() => {
        if (last === taken) last = undefined;
      });
    last = taken;
  };

  window.addEventListener('message', receive);
  window.addEventListener(
    'pagehide',
    () => {
      window.removeEventListener('message', receive);
      client.dispose();
    },
    { once: true },
  );
  return client;
}
