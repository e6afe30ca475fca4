// A program for `serve` to run. Prints the answers to four requests, and the path of its kubeconfig.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { json } from 'node:stream/consumers';

const kubeconfig = process.env.KUBECONFIG;
const { clusters, users } = JSON.parse(readFileSync(kubeconfig, 'utf8'));
const [{ cluster }] = clusters;
const ca = Buffer.from(cluster['certificate-authority-data'], 'base64');
const login = { authorization: `Bearer ${users[0].user.token}` };

async function send(method, path, headers = login) {
  const sent = request(cluster.server + path, { method, ca, headers }).end();
  const [reply] = await once(sent, 'response');
  return { status: reply.statusCode, body: await json(reply) };
}

const maps = '/api/v1/namespaces/shop/configmaps';
console.log(
  JSON.stringify({
    kubeconfig,
    discovery: await send('GET', '/api/v1'),
    list: await send('GET', `${maps}?fieldSelector=metadata.name%3Dstock`),
    write: await send('DELETE', `${maps}/stock`),
    withoutToken: await send('GET', maps, {}),
  }),
);
