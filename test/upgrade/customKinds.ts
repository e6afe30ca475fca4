/**
 * Three custom kinds, which get a `v1` in the last release. Kettles have no webhook, lose a field and
 * gain a default. Lamps have a webhook, and change their storage version. Ovens have one, and keep
 * storing `v1beta1`.
 */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { json } from 'node:stream/consumers';
import type { Certificates } from '#test/network/certificates';
import { reservePort } from '#test/network/ports';

export const CUSTOM_GROUP = 'home.example.com';

export interface Webhook {
  /** The `spec.conversion` of a definition. */
  readonly conversion: object;
  readonly stop: () => void;
}

interface Review {
  readonly request: {
    readonly uid: string;
    readonly desiredAPIVersion: string;
    readonly objects: readonly { readonly spec: { watts?: number; power?: number } }[];
  };
}

/** `spec.watts` in `v1beta1` is `spec.power` in `v1`. */
function convert({ request, ...review }: Review): object {
  const apiVersion = request.desiredAPIVersion;
  const field = apiVersion.endsWith('/v1') ? 'power' : 'watts';
  const convertedObjects = request.objects.map(({ spec, ...object }) => ({
    ...object,
    apiVersion,
    spec: { [field]: spec.watts ?? spec.power },
  }));
  const response = { uid: request.uid, result: { status: 'Success' }, convertedObjects };
  return { ...review, response };
}

export async function startWebhook({ ca, serverCert, serverKey }: Certificates): Promise<Webhook> {
  const tls = { cert: readFileSync(serverCert), key: readFileSync(serverKey) };
  const server = createServer(tls, (request, response) => {
    response.setHeader('content-type', 'application/json');
    json(request).then(
      (review) => response.end(JSON.stringify(convert(review as Review))),
      () => response.destroy(),
    );
  });
  const port = await reservePort();
  await once(server.listen(port, '127.0.0.1'), 'listening');
  const clientConfig = { url: `https://127.0.0.1:${port}/`, caBundle: readFileSync(ca, 'base64') };
  const webhook = { conversionReviewVersions: ['v1'], clientConfig };
  const stop = (): void => {
    server.close();
    server.closeAllConnections();
  };
  return { conversion: { strategy: 'Webhook', webhook }, stop };
}

function version(name: string, storage: boolean, power: string, more: object = {}): object {
  const spec = { type: 'object', properties: { [power]: { type: 'integer' }, ...more } };
  return {
    name,
    served: true,
    storage,
    additionalPrinterColumns: [
      { name: 'Power', type: 'integer', jsonPath: `.spec.${power}` },
      { name: 'Mode', type: 'string', jsonPath: '.spec.mode' },
    ],
    schema: { openAPIV3Schema: { type: 'object', properties: { spec } } },
  };
}

export interface Definition {
  readonly metadata: { readonly name: string };
  readonly spec: object;
}

function define(kind: string, versions: object[], conversion?: object): Definition {
  const plural = `${kind.toLowerCase()}s`;
  return {
    metadata: { name: `${plural}.${CUSTOM_GROUP}` },
    spec: {
      group: CUSTOM_GROUP,
      scope: 'Namespaced',
      names: { plural, kind },
      versions,
      conversion,
    },
  };
}

export const firstDefinitions = (): Definition[] => [
  define('Kettle', [version('v1beta1', true, 'watts', { colour: { type: 'string' } })]),
  define('Lamp', [version('v1beta1', true, 'watts')]),
  define('Oven', [version('v1beta1', true, 'watts')]),
];

export function lastDefinitions({ conversion }: Webhook): Definition[] {
  const mode = { mode: { type: 'string', default: 'eco' } };
  return [
    define('Kettle', [
      version('v1beta1', false, 'watts', mode),
      version('v1', true, 'watts', mode),
    ]),
    define('Lamp', [version('v1beta1', false, 'watts'), version('v1', true, 'power')], conversion),
    define('Oven', [version('v1beta1', true, 'watts'), version('v1', false, 'power')], conversion),
  ];
}
